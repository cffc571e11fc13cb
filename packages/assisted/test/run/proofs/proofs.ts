/**
 * The real runs that prove the checks of the judge, from the YAML files beside this one.
 *
 * A run has the `network` and the `steps` of a scenario. Each expectation also has `pass`, `fail`
 * or `open`, with a pattern that its whole sentence must match. The program is either Hearsay, with
 * an `adapter` and further `flags`, or a `reference` solution, with `mutants`. `replace` changes
 * further texts in the adapter or the solution.
 */

import { readdirSync, readFileSync } from 'node:fs';
import { join } from 'node:path';
import type { Verdict } from '@hearsay/grader/run/verdict';
import { type Checked, formatProblem } from '@hearsay/grader/yaml/problem';
import { parse } from 'yaml';
import * as z from 'zod';
import { root } from '../../../../../test/kit/folders.js';
import { loadAdapter, parseAdapter } from '../../../src/adapters/load-adapter.js';
import { parseScenario } from '../../../src/run/scenario/load-scenarios.js';
import type { SuiteRun } from '../../../src/run/suite-run.js';
import { makeVariation } from '../../../src/selftest/selftest.js';

const pattern = z.string().optional();
const replacements = z.array(z.object({ in: z.string(), find: z.string(), with: z.string() }));

const runSchema = z.strictObject({
  title: z.string(),
  adapter: z.string().default('hearsay'),
  flags: z
    .strictObject({ seed: z.string().default(''), peer: z.string().default('') })
    .prefault({}),
  reference: z.string().optional(),
  mutants: z.array(z.string()).default([]),
  replace: replacements.default([]),
  network: z.unknown(),
  steps: z.array(z.looseObject({ pass: pattern, fail: pattern, open: pattern })),
});

export type ProofRun = z.output<typeof runSchema>;

export const proofRuns: readonly ProofRun[] = readdirSync(import.meta.dirname)
  .filter((file) => file.endsWith('.yaml'))
  .flatMap((file) => z.array(runSchema).parse(readYaml(join(import.meta.dirname, file))));

export interface Proof {
  readonly check: string;
  /** The name of its outcome. */
  readonly name: string;
  readonly verdict: Verdict;
  readonly sentence: RegExp;
}

export function proofsOf({ steps }: ProofRun): Proof[] {
  return steps.flatMap(({ expect, name = expect, pass, fail, open }) => {
    if (expect === undefined) return [];
    const verdict = pass ? 'pass' : fail ? 'fail' : 'unknown';
    const part = `(?:${pass ?? fail ?? open})`;
    // A result has up to three sentences, about different nodes.
    const sentence = new RegExp(`^${part}(?:; ${part})*(?:; and \\d+ more)?$`);
    return { check: String(expect), name: String(name), verdict, sentence };
  });
}

/** @param folder gets the logs, and the copy of a reference solution. */
export function suiteOf(run: ProofRun, folder: string): Omit<SuiteRun, 'rng'> {
  const { title, network } = run;
  const steps = run.steps.map(({ pass, fail, open, ...step }) => step);
  const scenario = valueIn(parseScenario('proof.yaml', JSON.stringify({ title, network, steps })));
  const program = run.reference ? mutantOf(run, run.reference, folder) : hearsayOf(run);
  return { ...program, name: title, folder, scenarios: [scenario] };
}

/** Of a flag that is given twice, the last counts. */
function hearsayOf({ adapter: name, flags, replace }: ProofRun) {
  const file = join(root, 'adapters', `${name}.yaml`);
  let text = readFileSync(file, 'utf8');
  for (const change of replace) text = text.replace(change.find, change.with);
  const adapter = parse(text);
  for (const role of ['seed', 'peer'] as const)
    if (flags[role] !== '') adapter[role].run += ` ${flags[role]}`;
  return { submission: root, adapter: valueIn(parseAdapter(file, JSON.stringify(adapter))) };
}

function mutantOf(run: ProofRun, name: string, folder: string) {
  const reference = join(root, 'packages/lab', name);
  const known: { name: string; replace: unknown }[] = readYaml(
    join(reference, 'mutants.yaml'),
  ).mutants;
  const defects = run.mutants.flatMap((mutant) =>
    replacements.parse(known.find((one) => one.name === mutant)?.replace),
  );
  const submission = join(folder, 'submission');
  makeVariation(reference, { name: run.title, replace: [...defects, ...run.replace] }, submission);
  return { submission, adapter: valueIn(loadAdapter(join(submission, 'adapter.yaml'))) };
}

function readYaml(file: string) {
  return parse(readFileSync(file, 'utf8'));
}

function valueIn<T>(checked: Checked<T>): T {
  if (!checked.ok) throw new Error(checked.error.map(formatProblem).join('\n'));
  return checked.value;
}
