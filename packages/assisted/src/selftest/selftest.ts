/**
 * Grades the reference submission and its variations, and compares the items that each lost with
 * those that it had to lose. This shows that the grader finds every defect and reports no other.
 *
 * The references share no code with Hearsay. They are in packages/lab: `reference` for seeds and
 * peers, `reference-graph` for UDP gossip, and `reference-files` for file sharing. Each number in
 * the assignment's rules has a mutant that is off by one.
 */

import { cpSync, readFileSync, writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { failure, success } from '@hearsay/common/result';
import { type Grade, gradeOf } from '@hearsay/grader/grade/grade';
import { failureLines } from '@hearsay/grader/report/scenario-lines';
import type { ScenarioReport } from '@hearsay/grader/run/outcome';
import type { Verdict } from '@hearsay/grader/run/verdict';
import type { Checked, Problem } from '@hearsay/grader/yaml/problem';
import { readYamlFile } from '@hearsay/grader/yaml/yaml-file';
import type { TerminalStyle } from '@hearsay/runtime/cli/colors';
import { printable } from '@hearsay/runtime/cli/printable';
import { type Columns, formatTable } from '@hearsay/runtime/cli/text-table';
import { UsageError } from '@hearsay/runtime/cli/usage-error';
import { projectFolder } from '@hearsay/runtime/project-folder';
import * as z from 'zod';
import { loadAdapter } from '../adapters/load-adapter.js';
import { countedPart, loadRubric, type ScenarioRubric } from '../grading/rubric-file.js';
import { findItem } from '../migrations/shipped-names.js';
import { runSuites, type ScheduleOptions, type SuiteRun } from '../run/suite-run.js';

export interface SelftestOptions extends ScheduleOptions, Pick<SuiteRun, 'folder' | 'rng'> {
  /** The folder of the reference submission. */
  readonly reference: string;
  readonly rubric: ScenarioRubric;
  readonly variations: readonly Variation[];
}

/** The result of one variation. */
export interface VariationResult {
  readonly variation: Variation;
  readonly earned: number;
  /** Items that it lost, and items that are undecided. */
  readonly lost: readonly string[];
  readonly open: readonly string[];
  /** Whether it lost exactly the items that it had to lose. */
  readonly isAsPromised: boolean;
  readonly reports: readonly ScenarioReport[];
}

/** Grades all variations. Throws a `UsageError` if one has an adapter that cannot be read. */
export async function runSelftest(options: SelftestOptions): Promise<VariationResult[]> {
  const { reference, variations, rng } = options;
  const suites = variations.map((variation) => {
    const { name, loses } = variation;
    const folder = join(options.folder, name);
    const submission = join(folder, 'submission');
    makeVariation(reference, variation, submission);
    const adapter = loadAdapter(join(submission, 'adapter.yaml'));
    if (!adapter.ok) throw new UsageError(`${name}: its adapter cannot be read`);
    const rubric = countedPart(variation.rubric ?? options.rubric, loses);
    const { scenarios } = rubric;
    return { variation, rubric, name, submission, folder, scenarios, rng, adapter: adapter.value };
  });
  const allReports = await runSuites(suites, options);
  return suites.map(({ variation, rubric }, index) => {
    const reports = allReports[index] ?? [];
    const grade = gradeOf(variation.name, rubric, reports);
    const [lost, open] = [itemsWith(grade, 'fail'), itemsWith(grade, 'unknown')];
    const isAsPromised = differencesOf(variation, lost, open).length === 0;
    return { variation, earned: grade.earned, lost, open, isAsPromised, reports };
  });
}

/** How the items that a variation lost and left open differ from those that it had to. */
export function differencesOf(
  { loses, hides = [] }: Variation,
  lost: readonly string[],
  open: readonly string[],
): string[] {
  const only = (label: string, some: readonly string[], others: readonly string[]) =>
    some.filter((item) => !others.includes(item)).map((item) => `${label}: ${item}`);
  return [
    ...only('should have lost, but did not', loses, lost),
    ...only('lost, but should not have', lost, loses),
    ...only('open', open, hides),
    ...only('should be open, but is not', hides, open),
  ];
}

/** The titles of the items that have this verdict. */
export function itemsWith({ items }: Grade, verdict: Verdict): string[] {
  return items.filter((item) => item.verdict === verdict).map(({ item }) => item);
}

/** The titles that the named items have in this rubric. `onUnknown` is told of the others. */
export function titlesOf(
  names: readonly string[],
  rubric: ScenarioRubric,
  onUnknown?: (fix: string) => void,
): string[] {
  return names.flatMap((name) => {
    const found = findItem(rubric, name);
    if (found === undefined) onUnknown?.(`the rubric has no item "${name}"`);
    return found?.item ?? [];
  });
}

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
      hides: z.array(text).default([]).describe('the items that its defect must leave open'),
      replace: replacements,
    }),
  ),
  controls: z.array(z.strictObject({ name: text, difference: text, replace: replacements })),
});

/**
 * A submission that tests the grader: a mutant, which has one defect, or a control, which differs
 * but is correct. Each is a copy of the reference submission with some texts replaced
 * (`reference/mutants.yaml`).
 */
export interface Variation {
  readonly name: string;
  /** The difference, as a sentence. */
  readonly about: string;
  /** Replaces the rubric of the self-test, if only one edition knows the defect. */
  readonly rubric?: ScenarioRubric;
  /** The titles of the items that it must lose: all of these and no others. */
  readonly loses: readonly string[];
  /** The titles of the items that its defect must leave open. */
  readonly hides?: readonly string[];
  readonly replace: Readonly<z.output<typeof replacements>>;
}

/** Reads the variations; the first is the reference itself. */
export function loadVariations(file: string, usualRubric: ScenarioRubric): Checked<Variation[]> {
  const document = readYamlFile(file, variationsSchema);
  if (!document.ok) return document;
  const { value, problemAt } = document.value;
  const mutants: Variation[] = [];
  const problems: Problem[] = [];
  for (const [index, { defect, rubric: name, ...mutant }] of value.mutants.entries()) {
    const own = name === undefined ? undefined : loadRubric(join(projectFolder, 'rubrics', name));
    if (own?.ok === false) return own;
    const rubric = own?.value ?? usualRubric;
    const titlesIn = (key: 'loses' | 'hides'): string[] =>
      titlesOf(mutant[key], rubric, (fix) =>
        problems.push(problemAt(['mutants', index, key], fix)),
      );
    const items = { loses: titlesIn('loses'), hides: titlesIn('hides') };
    mutants.push({ ...mutant, ...items, about: defect, ...(own && { rubric }) });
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
export function makeVariation(
  reference: string,
  { name, replace }: Pick<Variation, 'name' | 'replace'>,
  to: string,
): void {
  cpSync(reference, to, { recursive: true });
  for (const { in: file, find, with: replacement } of replace) {
    const path = join(to, file);
    const pieces = readFileSync(path, 'utf8').split(find);
    if (pieces.length !== 2) {
      throw new Error(`${name}: ${file} must hold this text exactly once: ${find}`);
    }
    writeFileSync(path, pieces.join(replacement));
  }
}

/** The table for a terminal: each variation, its points, and the items that it lost. */
export function selftestTable(
  results: readonly VariationResult[],
  { columns: width, colors }: TerminalStyle,
): string[] {
  const columns: Columns<VariationResult> = {
    verdict: [['', ({ isAsPromised }) => (isAsPromised ? 'good' : 'NOT GOOD')]],
    submission: [['submission', ({ variation }) => variation.name]],
    points: [['points', ({ earned }) => String(earned), 'right']],
    lost: [['lost', ({ lost }) => lost.map(printable).join(' | ') || '-']],
  };
  return formatTable(results, columns, '', width, (cell, name, row) => {
    if (row < 0) return colors.dim(cell);
    if (name !== 'verdict') return cell;
    return results[row]?.isAsPromised ? colors.green(cell) : colors.red(cell);
  }).map((line) => line.trimEnd());
}

/** All differences from what was expected, with the evidence. */
export function selftestFailures(
  results: readonly VariationResult[],
  style: TerminalStyle,
): string[] {
  return results
    .filter(({ isAsPromised }) => !isAsPromised)
    .flatMap(({ variation, lost, open, reports }) => {
      return [
        '',
        style.colors.bold(`${variation.name}: ${variation.about}`),
        ...differencesOf(variation, lost, open).map((difference) => `  ${difference}`),
        ...new Set(
          reports.flatMap(({ notes }) => notes.map((note) => `  note: ${printable(note)}`)),
        ),
        ...failureLines(reports, style),
      ];
    });
}

/** The table as Markdown, with what is different in each variation. */
export function selftestMarkdown(results: readonly VariationResult[]): string[] {
  const rows = results.map(
    ({ variation: { name, about }, lost, earned }) =>
      `| ${name} | ${about} | ${lost.join('; ') || 'nothing'} | ${earned} |`,
  );
  return [
    '| submission | what is different | loses | points |',
    '| --- | --- | --- | ---: |',
    ...rows,
  ];
}
