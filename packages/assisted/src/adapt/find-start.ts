/**
 * Finds out how a submission is built and started by trying the guesses, the likeliest first. A
 * guess that nearly works is repaired and tried again.
 */
import { statSync } from 'node:fs';
import { join } from 'node:path';
import type { NodeRole } from '@hearsay/common/address';
import { failure, type Result, success } from '@hearsay/common/result';
import { setupFailure } from '@hearsay/grader/program/setup-error';
import { type ProjectFiles, readProject } from '@hearsay/grader/program/submission/project-text';
import { system } from '@hearsay/runtime/system/system';
import { adapterSchema } from '../adapters/adapter.js';
import { ProgramBuilds } from '../submission/build.js';
import { missingIn, oldRuntimeWarning } from '../submission/runtime-needs.js';
import { lastLineOf } from './answer-prompt.js';
import { guessBuilds, guessRuns, inShell, quoted } from './project-files.js';
import { repairsOf } from './start-repairs.js';
import { rankOf, type StartKeys, type Trial, type TrialOptions, tryStart } from './start-trial.js';
import * as surroundings from './surroundings.js';

export type { StartKeys };

export interface StartSearch extends Omit<TrialOptions, 'builds' | 'isLikeliest'> {
  readonly name: string;
  /** Reports what is being tried, once for each command. */
  readonly onTry: (what: string) => void;
}

/** The search with one build. */
interface Search extends Omit<TrialOptions, 'isLikeliest'>, StartSearch {
  /** The first command that had each problem. */
  readonly problems: Map<string, string>;
}

const repairsMax = 6;

/** The error says what was tried, as lines. */
export async function findStart(search: StartSearch): Promise<Result<StartKeys, string>> {
  const { files, submission, signal } = search;
  for (const role of ['seed', 'peer'] as const) {
    if (guessRuns(files, role).length === 0) return failure(`no file looks like a ${role}`);
  }
  const problems = new Map<string, string>();
  const compilers = guessBuilds(files);
  const withList = surroundings
    .listWriters(files)
    .flatMap((writer) => compilers.map((one) => (one ? inShell([writer, one]) : writer)));
  for (const [index, build] of [...withList, ...compilers].entries()) {
    const folder = join(search.folder, `${index + 1}`);
    const found = !signal.aborted && (await findWith(build, { ...search, folder, problems }));
    if (found) return success(found);
  }
  const tried = [...problems].map(([problem, command]) => `${command}\n  ${problem}`);
  const cause = missingIn(tried.join('\n')) ?? oldRuntimeWarning(files);
  const first = `${submission} could not be started${cause === undefined ? '' : `: ${cause}`}`;
  if (!system.hasProc) {
    const limit = `On ${system.name}, the grader finds only programs that are told their port`;
    tried.push(`${limit}: for other programs, ${system.linuxAdvice}.`);
  }
  return failure([first, ...tried].join('\n'));
}

/** Gives each node an IP of its own, since the `ping` command knows no ports. */
export function withOwnIps(start: StartKeys, files: ProjectFiles): StartKeys {
  // Such a peer looks for its seed at its own IP address.
  if (JSON.stringify(start).includes('{seed-port}')) return start;
  const { replace = [] } = start;
  const changes = surroundings.loopbackChanges(files, replace);
  return { ...start, 'own-ips': true, replace: [...replace, ...changes] };
}

/** Builds the program, and finds the command of the seeds and then that of the peers. */
async function findWith(build: string | undefined, search: Search) {
  const { name, files, submission, folder, supervisor, signal } = search;
  const replace = surroundings.portableChanges(files, surroundings.guessSeedList(files));
  const { limits } = adapterSchema.parse({ name, peer: { run: 'x' } });
  if (build !== undefined) search.onTry(build);
  const builds = build && new ProgramBuilds(submission, build, limits, folder, supervisor, signal);
  const anySeed = { ip: '127.0.0.1', seeds: '127.0.0.1:1' };
  const made = builds ? await builds.folderFor(replace, anySeed) : success(submission);
  if (!made.ok) {
    search.problems.set(made.error.fix.replace(`: ${build}`, ':'), build ?? '');
    return undefined;
  }
  // A build may write the list of seeds, or copy it into the folder from which the program runs.
  const all = new Map([...readProject(made.value), ...[...files].filter(([, text]) => text)]);
  const config = surroundings.guessSeedList(all);
  const executables = [...all.keys()].filter((file) => {
    const now = statSync(join(made.value, file), { throwIfNoEntry: false });
    const isProgram = all.get(file) === '' && !/\.(?!bin|out|exe)\w+$|CMakeFiles/.test(file);
    const canRun = !system.hasFileModes || ((now?.mode ?? 0) & 0o100) !== 0;
    // A program that came compiled may not be that of the sources.
    return isProgram && canRun && build !== undefined;
  });
  const built = { executables, homes: surroundings.homesOf(all, config) };
  const folders = surroundings.missingFolders(all).map(quoted);
  const keys: StartKeys = {
    ...{ name, peer: { run: 'x' }, ...(build && { build }), ...(config && { config }) },
    ...(folders.length > 0 && { prepare: `mkdir -p ${folders.join(' ')}` }),
    ...(replace.length > 0 && { replace }),
  };
  const ready = { ...search, files: all, builds: builds || undefined };
  const seed = await findRun('seed', keys, guessRuns(all, 'seed', built), ready);
  const peer = seed && (await findRun('peer', seed.keys, guessRuns(all, 'peer', built), ready));
  return peer && (peer.isAtOwnPort ? peer.keys : { ...peer.keys, 'chooses-ports': true });
}

/** The trial of the first command that works, or else of the best that can be used. */
async function findRun(role: NodeRole, base: StartKeys, runs: readonly string[], search: Search) {
  let best: Trial | undefined;
  for (const run of runs) {
    if (search.signal.aborted) return undefined;
    search.onTry(run);
    const options = { ...search, isLikeliest: run === runs[0] };
    const trial = await tryRepaired(role, { ...base, [role]: { run } }, options);
    if (trial?.role !== role || rankOf(trial) < 0) continue;
    // If a later peer fails, the first has shown that the command is right.
    if (trial.flaw !== 'complains') return trial;
    best ??= trial;
  }
  return best;
}

/** Tries the repairs of the best trial so far, and then those of earlier ones. */
async function tryRepaired(role: NodeRole, guess: StartKeys, options: Search & TrialOptions) {
  const { problems, files, signal } = options;
  const tried = new Set<string>();
  const waiting = [guess];
  let best: Trial | undefined;
  while (tried.size <= repairsMax && !signal.aborted) {
    const keys = waiting.find((one) => !tried.has(JSON.stringify(one)));
    if (keys === undefined) break;
    tried.add(JSON.stringify(keys));
    const trial = await tryStart(role, keys, options).catch((error) => setupFailure(error).error);
    const problem = 'fix' in trial ? trial.fix : rankOf(trial) < 0 && problemOf(trial);
    if (problem && !problems.has(problem))
      problems.set(problem, keys['fix' in trial ? role : trial.role]?.run ?? '');
    if ('fix' in trial || (best !== undefined && !isProgress(trial, best))) continue;
    best = trial;
    waiting.unshift(...repairsOf(trial, files));
  }
  return best;
}

/** A start that fails may need several repairs. One that works is changed only for a gain. */
function isProgress(trial: Trial, best: Trial): boolean {
  if (trial.flaw !== best.flaw) return rankOf(trial) > rankOf(best);
  return rankOf(trial) <= 0 || (trial.isAtOwnPort && !best.isAtOwnPort);
}

function problemOf({ flaw, ports, said, hasEnded }: Trial): string {
  const cause = said.split('\n').findLast((line) => missingIn(line)) ?? lastLineOf(said);
  if (hasEnded) return `ended: ${cause || 'without a word'}`;
  if (flaw === 'is-down') return `does not listen: ${cause || 'it says nothing'}`;
  if (flaw === 'runs-many') return 'runs several peers in one process, but the grader needs one';
  if (flaw === 'is-alone')
    return `connects to none of the grader's seeds: ${cause || 'it says nothing'}`;
  return `listens on port ${ports.join(', ')} instead of the port that it was given`;
}
