/** The settings that all subcommands running scenarios share. */

import { terminalStyleOf } from '@hearsay/grader/report/scenario-lines';
import { formatProblem, type Problem } from '@hearsay/grader/yaml/problem';
import type { TerminalStyle } from '@hearsay/runtime/cli/colors';
import { endNow, onInterrupt } from '@hearsay/runtime/cli/interrupt';
import { integer, oneOf, path } from '@hearsay/runtime/cli/option-values';
import { setting } from '@hearsay/runtime/cli/settings';

export const runsSetting = setting({
  flag: '--runs-dir',
  value: 'DIR',
  meaning: 'folder for the reports, with a subfolder for each run',
  parse: path,
  fallback: 'runs',
  fallbackText: 'runs',
});

export const processesSetting = setting<number | undefined>({
  flag: '--processes',
  value: 'N',
  meaning: 'maximum number of processes at once',
  parse: integer({ min: 1, max: 2_000, example: 40 }),
  fallback: undefined,
  fallbackText: 'depends on the machine',
});

export function decideSetting(meaning: string) {
  return setting<'alone' | 'majority' | undefined>({
    flag: '--decide',
    value: 'HOW',
    meaning,
    parse: oneOf(['alone', 'majority']),
    fallback: undefined,
    fallbackText: 'alone',
  });
}

export const threadsSetting = setting<number | undefined>({
  flag: '--threads',
  value: 'N',
  meaning: 'number of threads',
  parse: integer({ min: 1, max: 512, example: 4 }),
  fallback: undefined,
  fallbackText: 'one for each processor',
});

export const rngSetting = setting({
  flag: '--rng',
  value: 'N',
  meaning: 'random seed of the lab',
  parse: integer({ min: 0, max: 2 ** 31 - 1, example: 7 }),
  fallback: 1,
  fallbackText: '1',
});

export const jsonSetting = {
  flag: '--json',
  meaning: 'print the results as JSON on stdout, and all else on stderr',
} as const;

/** Where a command prints its text output. */
export interface CommandOutput {
  readonly style: TerminalStyle;
  print(lines: readonly string[]): void;
}

/** Text goes to stdout, or to stderr if stdout is used for JSON. */
export function commandOutput(json: boolean): CommandOutput {
  const out = json ? process.stderr : process.stdout;
  return {
    style: terminalStyleOf(out, process.env),
    print: (lines) => void out.write(lines.map((line) => `${line}\n`).join('')),
  };
}

/**
 * Runs a task that Ctrl-C stops cleanly, with exit code 130. A second Ctrl-C stops it at once; the
 * watchdog then ends the remaining processes.
 */
export async function interruptible(
  run: (signal: AbortSignal) => Promise<number>,
): Promise<number> {
  const abortController = new AbortController();
  const stopHandling = onInterrupt((isRepeated) =>
    isRepeated ? endNow() : abortController.abort(),
  );
  const code = await run(abortController.signal);
  stopHandling();
  return abortController.signal.aborted ? 130 : code;
}

/** Prints why a command cannot do its work. Returns the exit code. */
export function failWith(why: string): number {
  process.stderr.write(`lab: ${why}\n`);
  return 2;
}

/**
 * Prints the problems found in files.
 *
 * @returns the exit code.
 */
export function printProblems(problems: readonly Problem[]): number {
  for (const problem of problems) process.stderr.write(`${formatProblem(problem)}\n`);
  return 2;
}
