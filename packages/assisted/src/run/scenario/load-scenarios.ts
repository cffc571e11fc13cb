/**
 * Loads scenario files, and refuses those with mistakes before anything runs. Besides the schema,
 * it checks that the nodes exist, that the rules fit the expectations, and that no step is missing
 * which others need.
 */

import { readdirSync, statSync } from 'node:fs';
import { basename, extname, join, resolve } from 'node:path';
import { attempt, failure, success } from '@hearsay/common/result';
import { suggestNames } from '@hearsay/common/suggest-names';
import { type Checked, type Problem, wholeFileProblem } from '@hearsay/grader/yaml/problem';
import { parseYaml, readYamlFile, type YamlFile } from '@hearsay/grader/yaml/yaml-file';
import type { Check } from '../../judge/check.js';
import { type CheckName, checks } from '../../judge/check-registry.js';
import {
  firstGuest,
  missingNodeFixes,
  type NodeSelection,
  nodeNamesOf,
  nodeNumberMax,
} from './node-selection.js';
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
      const isPipe = file !== path && statSync(file, { throwIfNoEntry: false })?.isFIFO();
      const fix = 'is a named pipe, not a scenario: remove it from the folder';
      const loaded = isPipe ? failure([wholeFileProblem(file, fix)]) : loadScenario(file);
      if (!loaded.ok) problems.push(...loaded.error);
      else if (file === path || loaded.value.scenario.timing !== 'assignment')
        scenarios.push(loaded.value);
      else if (!paths.some((named) => resolve(named) === resolve(file))) skippedFiles.push(file);
    }
  }
  if (problems.length === 0 && scenarios.length === 0) {
    const fix = 'contains no scenario: name a file or a folder with .yaml files';
    problems.push(wholeFileProblem(paths.join(' '), fix));
  }
  return problems.length > 0 ? failure(problems) : success({ scenarios, skippedFiles });
}

function filesAt(path: string): string[] {
  // Anything but a folder is read as a file, which reports the error.
  const names = attempt(() => readdirSync(path))?.filter((name) => /\.ya?ml$/.test(name));
  return names?.toSorted().map((name) => join(path, name)) ?? [path];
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

function* missingKeyProblems(step: Step, { steps }: Scenario): Generator<KeyProblem> {
  const check = checkNamed(step.expect ?? step['wait-for']);
  if (check === undefined) return;
  if (check.takes.text !== undefined && step.text === undefined) {
    const typed = steps.find(({ say }) => say !== undefined)?.say ?? 'good morning';
    yield ['expect', `add ${check.takes.text}: \`text: ${typed}\``];
  }
}

/** Finds what does not fit the expectation. `names` are those of the expectations before it. */
function* expectationProblems(step: Step, names: Set<string>): Generator<KeyProblem> {
  const { expect, name = String(expect), rule } = step;
  const check = checkNamed(expect);
  if (check === undefined) return;
  if (names.has(name))
    yield ['expect', `\`${name}\` is already expected: give this expectation a \`name\``];
  names.add(name);
  if (rule !== undefined && !check.rules.some((one) => one === rule)) {
    const rules = check.rules.map((one) => `\`rule: ${one}\``).join(' or ');
    const advice = rules === '' ? 'leave `rule` out' : `write ${rules}`;
    yield ['rule', `${advice}: \`${expect}\` does not test ${rule}`];
  }
  for (const key of ['about', 'count', 'text'] as const) {
    if (step[key] !== undefined && check.takes[key] === undefined)
      yield [key, `\`${key}\` has no effect on \`${expect}\`: leave it out`];
  }
  if (check.holds === 'always' && step.within !== undefined)
    yield ['within', `\`${expect}\` must hold until the end, so it has no deadline: leave it out`];
}

function* nodeProblems(step: Step, network: Scenario['network']): Generator<KeyProblem> {
  for (const [key, value] of Object.entries(step)) {
    // `cut` and `between` have two selections.
    const selections = [value, ...(Array.isArray(value) ? value : [])].filter(isNodeSelection);
    for (const fix of missingNodeFixes(selections.flat(), network)) yield [key, fix];
  }
  if (step.knowing !== undefined && network.seeds > 0)
    yield ['knowing', 'peers join through seeds here: leave it out, or write `seeds: 0`'];
}

/** Finds files at missing nodes, and files that would fill the disk. */
function fileProblems(network: Scenario['network']): PathProblem[] {
  const { files } = network;
  const missing = files.flatMap(({ at }, index) =>
    missingNodeFixes(at, network).map(
      (fix): PathProblem => [['network', 'files', index, 'at'], fix],
    ),
  );
  if (missing.length > 0) return missing;
  const bytes = files.reduce(
    (sum, one) => sum + one.bytes * nodeNamesOf(one.at, network).length,
    0,
  );
  if (bytes <= filesBytesMax) return [];
  const fix = `the nodes have ${bytes} bytes of files: reduce them to ${filesBytesMax}`;
  return [[['network', 'files'], fix]];
}

function isNodeSelection(value: unknown): value is NodeSelection {
  return Array.isArray(value) && value.every((group) => typeof group?.role === 'string');
}
