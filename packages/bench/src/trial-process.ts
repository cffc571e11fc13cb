/**
 * Runs each trial in a process of its own: its CPU time and memory can be measured separately, and
 * no system slows the next one. The process ends with its parent.
 */
import { fork } from 'node:child_process';
import { once } from 'node:events';
import type { Row } from '@hearsay/lab/studies/study';
import type { Size } from './benchmark.js';
import { searchPath } from './installed.js';

/** Names one trial of a benchmark for `child.ts`. */
export interface TrialName {
  readonly name: string;
  readonly size: Size;
  readonly point: Row;
}

/** The longest trial needs six minutes. */
const trialMinutesMax = 20;
/** This many characters are kept from the end of the child's stderr. */
const stderrCharactersMax = 4_096;

/**
 * Measures a trial in a child process. Rejects with the child's error message or last output if it
 * ends without an answer.
 * @param module replaces the child's program in tests.
 */
export async function measureInChild(
  trial: TrialName,
  module = new URL('./child.js', import.meta.url),
): Promise<readonly Row[]> {
  const child = fork(module, [JSON.stringify(trial)], {
    stdio: ['ignore', 'ignore', 'pipe', 'ipc'],
    env: { ...process.env, PATH: searchPath },
  });
  const limit = setTimeout(() => {
    stderr = `it was not done within ${trialMinutesMax} minutes`;
    child.disconnect();
  }, trialMinutesMax * 60_000);
  let stderr = '';
  let rows: readonly Row[] | undefined;
  child.stderr?.setEncoding('utf8').on('data', (text: string) => {
    stderr = (stderr + text).slice(-stderrCharactersMax);
  });
  child.on('message', (value) => {
    rows = value as Row[];
  });
  await once(child, 'close').finally(() => clearTimeout(limit));
  if (rows !== undefined) return rows;
  throw new Error(errorMessageIn(stderr) || 'the process ended without an error message');
}

/** The message of an error, without the source lines that Node prints around it. */
function errorMessageIn(stderr: string): string {
  return /^\w*Error: (.*)$/m.exec(stderr)?.[1] ?? stderr.trim();
}
