/**
 * Runs the build commands of a program, and decides whose fault a failure is. A `StartFailure`
 * costs the student points, and a `MachineFault` leaves the hand-in without a grade.
 */

import { existsSync, readFileSync } from 'node:fs';
import { join, sep } from 'node:path';
import { stripVTControlCharacters } from 'node:util';
import { system } from '@hearsay/runtime/system/system';
import { courseEnvironment } from '../program/sandbox/environment.js';
import { limitsSchema } from '../program/sandbox/limits.js';
import {
  failedConnections,
  failedDownloadIn,
  MachineFault,
  missingCommandIn,
} from '../program/sandbox/machine-fault.js';
import { computedText, firstErrorIn, waitedText } from '../program/sandbox/one-shot-command.js';
import type { ProcessSupervisor } from '../program/sandbox/process-supervisor.js';
import { splitVariables } from '../program/shell-words.js';
import { missedFiles, type Source, withFiles } from '../program/submission/source.js';
import {
  type BuildPlace,
  outputFileOf,
  prepareBuild,
  runBuild,
} from '../program/submission/source-build.js';
import { buildFailed } from '../run/outcome.js';
import { expanded, StartFailure } from './start-command.js';

type Command = readonly string[];

export interface CourseBuild {
  readonly source: Source;
  readonly commands: readonly Command[];
  readonly folder: string;
  readonly mayLinkLibraries: boolean;
  readonly supervisor: ProcessSupervisor;
  readonly signal: AbortSignal;
  /** The command as it works in the folder. */
  resolve(command: Command): Promise<Command>;
}

interface FailedStep {
  readonly command: Command;
  readonly lines: readonly string[];
}

/** Compilers and package managers need much more than a node. */
const limits = limitsSchema.parse({
  memory: 4_096,
  disk: 4_096,
  processes: 256,
  'open-files': 8_192,
});
const compilerErrorPattern = /\.\w+:\d+(:\d+)?: (fatal )?error/;
const networkPollMs = 100;

/**
 * Fills the folder with the built program. A script may go on after a failed download. The result
 * is then the fault to throw if the program does not start.
 */
export async function buildProgram(build: CourseBuild): Promise<MachineFault | undefined> {
  const { folder } = build;
  let { source } = build;
  let { failed, download, withheld } = await tryBuild(build);
  const missing = withheld.filter(({ path }) => !existsSync(join(folder, path)));
  const kept = missing.filter(({ path }) => mayBeNeeded(path, source, failed));
  if (kept.length > 0) {
    source = withFiles(source, kept);
    ({ failed, download } = await tryBuild({ ...build, source }));
  }
  if (failed === undefined) return download;
  const { command, lines } = failed;
  const fault = lines.includes(computedText)
    ? undefined
    : (download ?? (await faultOfMachine(failed, { ...build, source })));
  if (fault !== undefined) throw fault;
  const problem = [`${buildFailed}: ${command.join(' ')}`, ...missedFiles(source, lines)];
  throw new StartFailure(problem.join('; '), 'Correct the first error.', lines);
}

/** Whether a file that looks built, but that the build has not made, deserves a second build. */
function mayBeNeeded(path: string, { doubtful }: Source, failed: FailedStep | undefined): boolean {
  if (failed === undefined) return !/\.(o|obj|a|lib)$/.test(path);
  if (failed.lines.includes(computedText)) return false;
  if (!failed.lines.some((line) => compilerErrorPattern.test(line))) return true;
  // An old product must not hide an error in its source. Only Java compiles against binaries.
  return /\.(jar|class)$/.test(path) && doubtful.some((one) => one.path === path);
}

async function tryBuild(build: CourseBuild, isOffline = false) {
  const { source, commands, folder, supervisor, signal } = build;
  const steps = commands.map(splitVariables);
  const placeOf = (variables = {}): BuildPlace => {
    const environment = { ...courseEnvironment(), ...variables };
    return { folder, limits, supervisor, signal, environment, isOffline };
  };
  const { words: first = [], variables } = steps[0] ?? {};
  const withheld = await prepareBuild(source, first, placeOf(variables), build.mayLinkLibraries);
  let download: MachineFault | undefined;
  for (const { words: command, variables } of steps) {
    // The same file then builds on the student's Windows and on the Linux of staff.
    const libraries = /^(gcc|g\+\+|clang)/.test(command[0] ?? '') ? system.socketLibraries : [];
    const words = [...command.flatMap((word) => expanded(word, folder)), ...libraries];
    const printed = await runBuild(source, await build.resolve(words), placeOf(variables));
    signal.throwIfAborted();
    const linesOf = (text: string) =>
      stripVTControlCharacters(text)
        .replaceAll(folder + sep, '')
        .split('\n');
    const line = failedDownloadIn(linesOf(readFileSync(outputFileOf(folder), 'utf8')));
    if (line !== undefined) download ??= new MachineFault('a download of the build failed', [line]);
    if (printed !== undefined)
      return { withheld, download, failed: { command, lines: linesOf(printed) } };
  }
  return { withheld, download, failed: undefined };
}

async function faultOfMachine({ lines }: FailedStep, build: CourseBuild) {
  const error = [firstErrorIn(lines) ?? []].flat();
  const command = missingCommandIn(lines.join('\n'));
  if (command !== undefined) return new MachineFault(`this machine has no \`${command}\``, error);
  const canBuildOffline = build.supervisor.runOutside !== undefined;
  const mayBeNetwork = canBuildOffline ? await needsNetwork(build) : lines.includes(waitedText);
  if (!mayBeNetwork) return undefined;
  return new MachineFault('the build failed, and a download may be the cause', error);
}

/**
 * Repeats a failed build in the nodes' network namespace, with what it has downloaded so far. If it
 * tries no connection there, no download has caused the failure, whatever tool it uses. No node
 * runs meanwhile, so the namespace counts only the connections of the build.
 */
async function needsNetwork(build: CourseBuild): Promise<boolean> {
  const before = failedConnections();
  const hasTried = () => failedConnections() > before;
  // A package manager would try again for minutes.
  const tried = new AbortController();
  const timer = setInterval(() => hasTried() && tried.abort(), networkPollMs);
  const commands = build.commands.map((one) => ['npm_config_prefer_offline=true', ...one]);
  try {
    const signal = AbortSignal.any([build.signal, tried.signal]);
    const { failed } = await tryBuild({ ...build, commands, signal }, true);
    // A build that succeeds now has had a passing fault.
    return failed === undefined || hasTried();
  } catch (error) {
    if (tried.signal.aborted) return true;
    throw error;
  } finally {
    clearInterval(timer);
  }
}
