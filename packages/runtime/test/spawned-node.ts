/** Starts nodes of a test as processes, run from the sources, and reads what they write. */
import type { ChildProcessWithoutNullStreams } from 'node:child_process';
import { once } from 'node:events';
import { existsSync, readdirSync, readFileSync } from 'node:fs';
import { join } from 'node:path';
import type { Limits } from '@hearsay/common/limits';
import { parseLogLine } from '@hearsay/common/log/log-line';
import { beforeAll } from 'vitest';
import { scratchFolder } from '../../../test/kit/folders.js';
import { Program } from '../../../test/kit/programs.js';
import { until } from '../../../test/kit/until.js';
import type { Behaviour } from './spawned-node-main.js';
import { transpiledPackages } from './transpiled.js';

let packages: string;
beforeAll(() => {
  packages = transpiledPackages('spawned-node-main.ts');
});

/** A process and its output. */
export interface SpawnedNode {
  readonly child: ChildProcessWithoutNullStreams;
  readonly logDir: string;
  /** Starts reading the standard output of an `unread` node. */
  readonly read: () => void;
  readonly out: () => string;
  readonly err: () => string;
  /** The exit code or signal. */
  readonly ended: Promise<number | string | null>;
}

export interface SpawnedNodeOptions {
  readonly role?: 'seed' | 'peer';
  readonly host?: string;
  readonly port?: number;
  readonly quiet?: boolean;
  readonly logDir?: string;
  readonly limits?: Partial<Limits>;
  /** Its standard output is not read until the test calls `read`. */
  readonly unread?: boolean;
  /** Runs the command line by another program, such as a shell. */
  readonly wrapCommand?: (command: string) => readonly [string, ...string[]];
}

/** Limits of a node whose last lines and bytes the test reads, however busy the machine is. */
export const patientLimits = { logFlushMs: 60_000, lingerMs: 60_000 };

/** Starts a node, which is killed when the test ends. */
export function spawnNode(behaviour: Behaviour, options: SpawnedNodeOptions = {}): SpawnedNode {
  const logDir = options.logDir ?? scratchFolder();
  const {
    role = 'peer',
    host = '127.0.0.1',
    port = 0,
    quiet = false,
    limits = {},
    wrapCommand,
  } = options;
  const script = join(packages, 'runtime/test/spawned-node-main.js');
  const limitWords = Object.entries(limits).map(([name, value]) => `${name}=${value}`);
  const words = [script, behaviour, logDir, host, `${port}`, role, quiet ? 'quiet' : ''];
  words.push(...limitWords);
  const direct = [process.execPath, ...words];
  const command = wrapCommand?.(`exec "${direct.join('" "')}"`) ?? direct;
  const program = new Program(command, { variables: { FORCE_COLOR: '0' } });
  const { child } = program;
  if (options.unread) child.stdout.pause();
  // Unlike `program.ended`, this does not wait until the output has been read.
  const ended = once(child, 'exit').then(([code, signal]) => code ?? signal);
  const read = () => void child.stdout.resume();
  return { child, logDir, read, out: () => program.stdout, err: () => program.stderr, ended };
}

/** The path of its log file; undefined before it exists. */
export function logPath({ logDir }: SpawnedNode): string | undefined {
  const name = readdirSync(logDir).find((file) => file.endsWith('.txt'));
  return name === undefined ? undefined : join(logDir, name);
}

export function logOf(node: SpawnedNode): string {
  const path = logPath(node);
  return path === undefined ? '' : readFileSync(path, 'utf8');
}

/** Waits until the node listens, and returns its port. */
export async function untilStarted(node: SpawnedNode): Promise<number> {
  await until(() => logOf(node).includes('reason=start'));
  return Number(/log_(\d+)\.txt/.exec(logPath(node) as string)?.[1]);
}

/** Counts the lines of a log, and those that `left-out` lines say are missing. */
export function countLines(text: string): { there: number; missing: number } {
  const lines = text.trimEnd().split('\n');
  const counts = lines.flatMap((line) => {
    const entry = parseLogLine(line);
    return entry.ok && entry.value.record.event === 'left-out' ? [entry.value.record.count] : [];
  });
  const missing = counts.reduce((sum, count) => sum + count, 0);
  return { there: lines.length - counts.length, missing };
}

const script = '/usr/bin/script';

/** Whether {@link inTerminal} works on this machine. */
export const canOpenTerminal = process.platform === 'linux' && existsSync(script);

/** Runs a command in a new terminal; what is written to its standard input is typed there. */
export function inTerminal(command: string): readonly [string, ...string[]] {
  return [script, '-qfec', command, '/dev/null'];
}
