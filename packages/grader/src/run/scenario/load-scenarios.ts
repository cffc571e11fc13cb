/**
 * Loads scenario files, and refuses those with mistakes before anything runs. Besides the schema,
 * it checks that the nodes exist, that the rules fit the expectations, and that no step is missing
 * which others need.
 */

import { readdirSync, statSync } from 'node:fs';
import { basename, extname, join } from 'node:path';
import { failure, success } from '@hearsay/common/result';
import { suggestNames } from '@hearsay/common/suggest-names';
import type { Check } from '../../judge/check.js';
import { type CheckName, checks } from '../../judge/check-registry.js';
import { type Checked, type Problem, wholeFileProblem } from '../../yaml/problem.js';
import { parseYaml, readYamlFile, type YamlFile } from '../../yaml/yaml-file.js';
import { firstGuest, type NodeSelection, nodeNamesOf, nodeNumberMax } from './node-selection.js';
import {
  isFileRequestKind,
  type Scenario,
  type Step,
  scenarioCharactersMax,
  scenarioSchema,
} from './scenario.js';

export interface NamedScenario {
  /** File name without its extension. */
  readonly id: string;
  readonly scenario: Scenario;
}

export function loadScenario(file: string): Checked<NamedScenario> {
  return checkScenario(file, readYamlFile(file, checkedSchema, scenarioCharactersMax));
}

/** `file` is only used in error messages. */
export function parseScenario(file: string, text: string): Checked<NamedScenario> {
  return checkScenario(file, parseYaml(file, text, checkedSchema, scenarioCharactersMax));
}

function checkScenario(
  file: string,
  document: Checked<YamlFile<Scenario>>,
): Checked<NamedScenario> {
  if (!document.ok) return document;
  const { value: scenario, problemAt } = document.value;
  const problems = missingStepProblems(scenario).map(([path, fix]) => problemAt(path, fix));
  if (problems.length > 0) return failure(problems);
  return success({ id: basename(file, extname(file)), scenario });
}

export interface LoadedScenarios {
  readonly scenarios: readonly NamedScenario[];
  /**
   * Scenarios in folders that use the assignment's intervals and take minutes. They run only if
   * they are named.
   */
  readonly skippedFiles: readonly string[];
}

/** Loads files, and the quick scenarios of folders, in the order of their names. */
export function loadScenarios(paths: readonly string[]): Checked<LoadedScenarios> {
  const scenarios: NamedScenario[] = [];
  const skippedFiles: string[] = [];
  const problems: Problem[] = [];
  for (const path of paths) {
    for (const file of filesAt(path)) {
      if (file !== path && statSync(file, { throwIfNoEntry: false })?.isFIFO()) {
        const fix = 'is a named pipe, not a scenario: remove it from the folder';
        problems.push(wholeFileProblem(file, fix));
        continue;
      }
      const loaded = loadScenario(file);
      if (!loaded.ok) problems.push(...loaded.error);
      else if (file !== path && loaded.value.scenario.timing === 'assignment')
        skippedFiles.push(file);
      else scenarios.push(loaded.value);
    }
  }
  if (problems.length === 0 && scenarios.length === 0) {
    const fix = 'contains no scenario: name a file or a folder with .yaml files';
    problems.push(wholeFileProblem(paths.join(' '), fix));
  }
  return problems.length > 0 ? failure(problems) : success({ scenarios, skippedFiles });
}

function filesAt(path: string): string[] {
  try {
    if (!statSync(path).isDirectory()) return [path];
    const names = readdirSync(path).filter((name) => /\.ya?ml$/.test(name));
    return names.toSorted().map((name) => join(path, name));
  } catch {
    return [path]; // Reading it reports the error.
  }
}

/** Limit for the shared files of all nodes, which the lab writes for each run. */
const filesBytesMax = 2_000_000_000;

type PathProblem = readonly [path: readonly PropertyKey[], fix: string];
type KeyProblem = readonly [key: string, fix: string];

/**
 * The schema, with checks that compare parts. They also run if other parts are wrong, so that all
 * mistakes are reported together.
 */
const checkedSchema = scenarioSchema.superRefine(
  (scenario, { issues, addIssue }) => {
    const wrongPaths = new Set(issues.map(({ path = [] }) => path.join('/')));
    const isWrong = (...path: PropertyKey[]): boolean => wrongPaths.has(path.join('/'));
    const isNetworkWrong = issues.some(({ path = [] }) => path[0] === 'network');
    const names = new Set<string>();
    const steps: Step[] = Array.isArray(scenario.steps) ? scenario.steps.map(Object) : [];
    const stepProblems = steps.flatMap((step, index) => {
      // What seems to be missing may be misspelt, or follow as a step of its own.
      const isComplete =
        !isNetworkWrong && !isWrong('steps', index) && !isWrong('steps', index + 1);
      const problems = [
        ...(isNetworkWrong ? [] : nodeProblems(step, scenario.network)),
        ...expectationProblems(step, names),
        ...(isComplete ? missingKeyProblems(step, { ...scenario, steps }) : []),
      ];
      return problems.map(([key, fix]): PathProblem => [['steps', index, key], fix]);
    });
    const networkProblems = isNetworkWrong ? [] : fileProblems(scenario.network);
    for (const [path, message] of [...networkProblems, ...stepProblems]) {
      if (!isWrong(...path)) addIssue({ code: 'custom', path: [...path], message });
    }
  },
  // Anything but a list or a text has a network, at least the default one.
  { when: ({ value }) => Object(value).network !== undefined },
);

/** Finds steps that are missing: without them, others or the whole scenario have no effect. */
function missingStepProblems({ steps }: Scenario): PathProblem[] {
  if (steps.every(({ start }) => start === undefined)) {
    return [[['steps', 0], 'nothing runs yet: add `- start: everything` before this step']];
  }
  const typedTexts = steps.flatMap(({ say }) => say ?? []);
  return steps.flatMap((step, index): PathProblem[] => {
    const { text, send, by = firstGuest } = step;
    if (text !== undefined && !typedTexts.some((typed) => typed.includes(text))) {
      // Another text may be one that the programs send by themselves.
      const [similar] = suggestNames(text, typedTexts);
      const fix = `no step says this text; did you mean \`${similar}\`?`;
      if (similar !== undefined) return [[['steps', index, 'text'], fix]];
    }
    if (send === undefined || isFileRequestKind(send)) return [];
    const invited = steps
      .slice(0, index)
      .flatMap(({ invite = [] }) => nodeNamesOf(invite, { guests: nodeNumberMax }));
    const absent = nodeNamesOf(by, { guests: 1 }).find((guest) => !invited.includes(guest));
    if (absent === undefined) return [];
    return [[['steps', index, 'send'], `add \`- invite: ${absent}\` before this step`]];
  });
}

/** Returns undefined if there is no such check: the name may be wrong. */
function checkNamed(name: CheckName | undefined): Check | undefined {
  return Object.hasOwn(checks, String(name)) ? checks[name as CheckName] : undefined;
}

function missingKeyProblems(step: Step, { network, steps }: Scenario): KeyProblem[] {
  const check = checkNamed(step.expect ?? step['wait-for']);
  if (check === undefined) return [];
  const problems: KeyProblem[] = [];
  // The assignment has no rules about files.
  const needsRule =
    step.expect !== undefined && network.files.length === 0 && check.rules.length > 0;
  if (needsRule && step.rule === undefined) {
    problems.push(['expect', `add the rule that it tests: \`rule: ${check.rules[0]}\``]);
  }
  if (check.takes.text !== undefined && step.text === undefined) {
    const typed = steps.find(({ say }) => say !== undefined)?.say ?? 'good morning';
    problems.push(['expect', `add ${check.takes.text}: \`text: ${typed}\``]);
  }
  return problems;
}

/**
 * Finds what does not fit the expectation.
 *
 * @param names of the expectations before it.
 */
function expectationProblems(step: Step, names: Set<string>): KeyProblem[] {
  const check = checkNamed(step.expect);
  if (check === undefined) return [];
  const problems: KeyProblem[] = [];
  const name = step.name ?? String(step.expect);
  if (names.has(name)) {
    problems.push(['expect', `\`${name}\` is already expected: give this expectation a \`name\``]);
  }
  names.add(name);
  if (step.rule !== undefined && !check.rules.includes(step.rule as (typeof check.rules)[number])) {
    const rules = check.rules.map((rule) => `\`rule: ${rule}\``).join(' or ');
    const advice = rules === '' ? 'leave `rule` out' : `write ${rules}`;
    problems.push(['rule', `${advice}: \`${step.expect}\` does not test ${step.rule}`]);
  }
  for (const key of ['about', 'count', 'text'] as const) {
    if (step[key] !== undefined && check.takes[key] === undefined) {
      problems.push([key, `\`${key}\` has no effect on \`${step.expect}\`: leave it out`]);
    }
  }
  if (check.holds === 'always' && step.within !== undefined) {
    problems.push([
      'within',
      `\`${step.expect}\` must hold until the end, so it has no deadline: leave it out`,
    ]);
  }
  return problems;
}

function nodeProblems(step: Step, network: Scenario['network']): KeyProblem[] {
  const problems = Object.entries(step).flatMap(([key, value]) => {
    // `cut` and `between` have two selections.
    const selections = [value, ...(Array.isArray(value) ? value : [])].filter(isNodeSelection);
    return selections.flatMap((selection) =>
      missingNodeProblems(network, selection).map((fix): KeyProblem => [key, fix]),
    );
  });
  if (step.knowing !== undefined && network.seeds > 0) {
    const fix = 'peers join through seeds here: leave it out, or write `seeds: 0`';
    problems.push(['knowing', fix]);
  }
  return problems;
}

function missingNodeProblems(network: Scenario['network'], selection: NodeSelection): string[] {
  return selection.flatMap(({ role, to = 0 }) =>
    role !== 'guest' && to > network[`${role}s`]
      ? `there is no ${role} ${to}: the network has ${network[`${role}s`]} ${role}s`
      : [],
  );
}

/** Finds files at missing nodes, and files that would fill the disk. */
function fileProblems(network: Scenario['network']): PathProblem[] {
  const { files } = network;
  const missing = files.flatMap(({ at }, index) =>
    missingNodeProblems(network, at).map(
      (fix): PathProblem => [['network', 'files', index, 'at'], fix],
    ),
  );
  if (missing.length > 0) return missing;
  const bytesOf = ({ bytes, at }: (typeof files)[number]): number =>
    bytes * nodeNamesOf(at, network).length;
  const bytes = files.reduce((sum, file) => sum + bytesOf(file), 0);
  if (bytes <= filesBytesMax) return [];
  const fix = `the nodes have ${bytes} bytes of files: reduce them to ${filesBytesMax}`;
  return [[['network', 'files'], fix]];
}

function isNodeSelection(value: unknown): value is NodeSelection {
  return Array.isArray(value) && value.every((group) => typeof group?.role === 'string');
}
