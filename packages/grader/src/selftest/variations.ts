/**
 * Creates the submissions that test the grader: mutants, which have one defect each, and controls,
 * which differ but are correct. Each is a copy of the reference submission with some texts replaced
 * (`reference/mutants.yaml`).
 */
import { cpSync, readFileSync, writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { failure, type Result, success } from '@hearsay/common/result';
import { projectFolder } from '@hearsay/runtime/project-folder';
import { z } from 'zod';
import { loadRubric, type Rubric } from '../grade/rubric.js';
import type { Problem } from '../yaml/problem.js';
import { readYamlFile } from '../yaml/yaml-file.js';

const text = z.string().min(1);

const replacements = z
  .array(z.strictObject({ in: text, find: text, with: z.string() }))
  .min(1)
  .describe('texts that occur exactly once in the reference, with their replacements');

const variationsSchema = z.strictObject({
  mutants: z.array(
    z.strictObject({
      name: text,
      defect: text,
      rubric: text.optional().describe('a file in rubrics/ that it is always graded by'),
      loses: z.array(text).min(1).describe('the items of the rubric that it must lose'),
      replace: replacements,
    }),
  ),
  controls: z.array(z.strictObject({ name: text, difference: text, replace: replacements })),
});

/** One submission of the self-test. */
export interface Variation {
  readonly name: string;
  /** The difference, as a sentence. */
  readonly about: string;
  /** Replaces the rubric of the self-test, if only one edition knows the defect. */
  readonly rubric?: Rubric;
  /** The items of the rubric that it must lose: all of these and no others. */
  readonly loses: readonly string[];
  readonly replace: readonly {
    readonly in: string;
    readonly find: string;
    readonly with: string;
  }[];
}

/** Reads the variations; the first is the reference itself. */
export function loadVariations(
  file: string,
  usualRubric: Rubric,
): Result<Variation[], readonly Problem[]> {
  const document = readYamlFile(file, variationsSchema);
  if (!document.ok) return document;
  const { value, problemAt } = document.value;
  const mutants: Variation[] = [];
  const problems: Problem[] = [];
  for (const [index, { defect, rubric: name, ...mutant }] of value.mutants.entries()) {
    const own = name === undefined ? undefined : loadRubric(join(projectFolder, 'rubrics', name));
    if (own?.ok === false) return own;
    const known = (own?.value ?? usualRubric).items.map(({ item }) => item);
    for (const item of mutant.loses.filter((one) => !known.includes(one)))
      problems.push(problemAt(['mutants', index, 'loses'], `the rubric has no item "${item}"`));
    mutants.push({ ...mutant, about: defect, ...(own && { rubric: own.value }) });
  }
  if (problems.length > 0) return failure(problems);
  const about = 'the reference submission, as it is';
  return success([
    { name: 'reference', about, loses: [], replace: [] },
    ...value.controls.map(({ difference, ...control }) => ({
      ...control,
      about: difference,
      loses: [],
    })),
    ...mutants,
  ]);
}

/**
 * Creates the variation in a new folder. Throws if a text to replace is not in the file exactly
 * once.
 */
export function makeVariation(reference: string, { name, replace }: Variation, to: string): void {
  cpSync(reference, to, { recursive: true });
  for (const { in: file, find, with: replacement } of replace) {
    const path = join(to, file);
    const before = readFileSync(path, 'utf8');
    if (before.split(find).length !== 2) {
      throw new Error(`${name}: ${file} must hold this text exactly once: ${find}`);
    }
    writeFileSync(
      path,
      before.replace(find, () => replacement),
    );
  }
}
