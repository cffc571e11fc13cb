/**
 * Finds what the release achieves with a program and main does not. Many outcomes depend on a race,
 * so main owes only what the release achieves with every timing. A difference counts if main misses
 * that with the first timing, and with most of all timings.
 */
import type { Achievement, RunRecord } from './record.js';
import { runProgram, type Version } from './run.js';

export interface Versions {
  readonly release: Version;
  readonly main: Version;
}

export interface Difference {
  readonly program: string;
  /** The name of the achievement. */
  readonly name: string;
  readonly kind: Achievement['kind'] | 'stall';
  /** What main did instead, with the first timing. */
  readonly instead: string;
  /** The runs with the first timing. */
  readonly release: RunRecord;
  readonly main: RunRecord;
}

/** A race that both versions win equally often counts less than once in 10,000 cases. */
export const allTimings = 16;

/** Main stalls if a program waits this much longer than it ever does with the release. */
const stallMs = 3_000;

/**
 * Returns the differences in the order in which the release achieves them.
 * @param matters chooses the differences that are worth the runs with the other timings.
 */
export async function findDifferences(
  program: string,
  versions: Versions,
  matters: (difference: Difference) => boolean,
  timings = allTimings,
): Promise<Difference[]> {
  const release = await runProgram(program, versions.release, 0);
  const main = await runProgram(program, versions.main, 0, release);
  const [releaseRuns, mainRuns] = [[release], [main]];
  const missesOf = ({ name }: { name: string }) => {
    const limitMs = Math.max(...releaseRuns.map((run) => waitFor(name, run))) + stallMs;
    return mainRuns.filter((run) => waitFor(name, run) > limitMs);
  };
  const mayCount = (owed: { name: string }) => {
    const misses = missesOf(owed);
    return misses.includes(main) && mainRuns.length - misses.length < timings / 2;
  };
  let differences = [...release.achievements]
    .filter(([name]) => mayCount({ name }) && !isBehindOthers(name, release, main))
    .map(([name, owed]) => ({ program, ...describe(name, owed, release, main) }))
    .filter(matters);
  while (differences.length > 0 && releaseRuns.length < timings) {
    releaseRuns.push(await runProgram(program, versions.release, releaseRuns.length));
    differences = differences.filter(mayCount);
  }
  while (differences.some((one) => missesOf(one).length <= timings / 2)) {
    const timing = mainRuns.length;
    mainRuns.push(await runProgram(program, versions.main, timing, releaseRuns[timing]));
    differences = differences.filter(mayCount);
  }
  return differences;
}

/** A slow reader that gets more messages from main can be killed before it reaches this one. */
function isBehindOthers(name: string, release: RunRecord, main: RunRecord): boolean {
  const [, me = '', reader = ''] = /^(\S+) gets .+( in its \w+)$/.exec(name) ?? [];
  if (!main.killedAtWork.has(me) || main.achievements.has(name)) return false;
  const isOfReader = (other: string) => other.startsWith(`${me} gets `) && other.endsWith(reader);
  const countIn = ({ achievements }: RunRecord) =>
    [...achievements.keys()].filter(isOfReader).length;
  return countIn(main) >= countIn(release);
}

function waitFor(name: string, run: RunRecord): number {
  return run.achievements.get(name)?.waitedMs ?? Number.POSITIVE_INFINITY;
}

function describe(
  name: string,
  owed: Achievement,
  release: RunRecord,
  main: RunRecord,
): Omit<Difference, 'program'> {
  const late = main.achievements.get(name);
  if (late === undefined) {
    const instead = main.failures.get(name) ?? 'that does not happen';
    return { name, kind: owed.kind, instead, release, main };
  }
  const seconds = ({ waitedMs }: Achievement) => `${(waitedMs / 1000).toFixed(1)} s`;
  const instead = `that takes ${seconds(late)} instead of ${seconds(owed)}`;
  return { name, kind: 'stall', instead, release, main };
}
