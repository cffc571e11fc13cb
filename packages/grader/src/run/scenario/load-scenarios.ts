/** Loads scenario files, and refuses those with mistakes before anything runs. */
import { readdirSync, statSync } from 'node:fs';
import { basename, extname, join } from 'node:path';
import { failure, type Result, success } from '@hearsay/common/result';
import { type Problem, wholeFileProblem } from '../../yaml/problem.js';
import { parseYaml, readYamlFile, type YamlFile } from '../../yaml/yaml-file.js';
import { type Scenario, scenarioCharactersMax } from './scenario.js';
import { consistentScenarioSchema, missingStepProblems } from './scenario-problems.js';

export interface NamedScenario {
  /** File name without its extension. */
  readonly id: string;
  readonly scenario: Scenario;
}

export function loadScenario(file: string): Result<NamedScenario, readonly Problem[]> {
  return checkScenario(file, readYamlFile(file, consistentScenarioSchema, scenarioCharactersMax));
}

/** `file` is only used in error messages. */
export function parseScenario(
  file: string,
  text: string,
): Result<NamedScenario, readonly Problem[]> {
  return checkScenario(
    file,
    parseYaml(file, text, consistentScenarioSchema, scenarioCharactersMax),
  );
}

function checkScenario(
  file: string,
  document: Result<YamlFile<Scenario>, readonly Problem[]>,
): Result<NamedScenario, readonly Problem[]> {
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
export function loadScenarios(
  paths: readonly string[],
): Result<LoadedScenarios, readonly Problem[]> {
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
