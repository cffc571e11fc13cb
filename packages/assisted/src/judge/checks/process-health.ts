/** Programs start, keep running, and leave the processor to others. */

import { formatSeconds } from '@hearsay/common/number-format';
import { formatNames } from '@hearsay/grader/history/excerpts';
import {
  type NodeName,
  type RunEventOf,
  spinningCpuShare,
} from '@hearsay/grader/history/run-event';
import type { Rule } from '@hearsay/grader/run/verdict';
import type { Check } from '../check.js';
import { failed, held, passed, unsure } from '../check-helpers.js';
import { eachCheck, invariantCheck } from '../check-kinds.js';
import type { Run } from '../run.js';

/** Every scenario needs running programs. */
const allRules: readonly Rule[] = Array.from({ length: 16 }, (_, index): Rule => `A${index + 1}`);
/** Three measurements of about a second each. */
const busyMsMin = 2_900;
/** Threads that spin for a shared lock wait in part. They must show their lower load for longer. */
const contended = { share: 0.5, ms: 4_900 };
/** Interpreters and compilers use much processor time at first. */
const warmUpMs = 2_000;

function checkedSeedsAndPeers(run: Run): NodeName[] {
  return [...run.checked('seed'), ...run.checked('peer')];
}

const listens = eachCheck(
  'the nodes (default: all started)',
  () => 'no node was started',
  checkedSeedsAndPeers,
)({
  rules: allRules,
  expected: 'The programs start and listen on their ports.',
  judge(run, node) {
    const downtime = run.availability.currentDowntime(node);
    if (!run.availability.wasStarted(node)) return failed(`${node} was not started`);
    const listening = run.index.of('listening').filter((event) => event.node === node);
    if (downtime === undefined) return passed(`${node} listens`, ...listening.slice(-1));
    // It may have been suspended or ended since it listened.
    if (downtime.event.kind !== 'started') return unsure(`${node} is not running`, downtime.event);
    const what = downtime.hasEnded ? 'exited before it listened' : 'does not listen';
    return failed(`${node} ${what}`, downtime.event);
  },
});

const keepsRunning = invariantCheck({
  rules: allRules,
  expected: 'No program exits by itself, except after a refusal, or exceeds a resource limit.',
  takes: { about: 'the nodes (default: all)' },
  isConclusive: true,
  inspect(run) {
    const nodes = checkedSeedsAndPeers(run);
    const violations = run.crashes
      .filter(({ node }) => nodes.includes(node))
      .map((event) => {
        const what = event.kind === 'ended' ? `ended (${event.how})` : `used ${event.limit}`;
        return failed(`${event.node} ${what}`, event);
      });
    const startsOf = (some: readonly NodeName[]) =>
      run.index.of('started').filter(({ node }) => some.includes(node));
    const ended = nodes.filter((node) => run.index.of('ended').some((one) => one.node === node));
    const lasting = nodes.filter((node) => !ended.includes(node));
    const results = [
      ...violations,
      ...held(`${formatNames(lasting)} ran until the end`, startsOf(lasting)),
      ...held(`${formatNames(ended)} ended only when told to or when refused`, startsOf(ended)),
    ];
    return { results, unknownMessage: 'no node was started' };
  },
});

const staysCalm = invariantCheck({
  rules: allRules,
  expected: 'No program keeps a processor busy without much to do.',
  takes: { about: 'the nodes (default: all)' },
  isLoadIndependent: true,
  isConclusive: true,
  inspect(run) {
    const loads = checkedSeedsAndPeers(run).map((node) => loadsOf(run, node));
    const measured = loads.filter((some) => totalMs(some) >= busyMsMin);
    const violations = measured.flatMap((some) => {
      const events =
        busyPeriod(some, spinningCpuShare, busyMsMin) ??
        busyPeriod(some, contended.share, contended.ms) ??
        [];
      const [first] = events;
      if (first === undefined) return [];
      const percent = Math.round(Math.min(...events.map(({ share }) => share)) * 100);
      const saw = `for ${formatSeconds(totalMs(events))} ${first.node} used a processor`;
      return failed(`${saw} ${percent} % of the time, without much to do`, ...events);
    });
    const firsts = measured.flatMap((some) => some.slice(0, 1));
    const calm = `${formatNames(firsts.map(({ node }) => node))} kept no processor busy for long`;
    return {
      results: [...violations, ...held(calm, firsts)],
      unknownMessage: 'the processor use was not measured for long enough',
    };
  },
});

type LoadEvent = RunEventOf<'load'>;

function totalMs(loads: readonly LoadEvent[]): number {
  return loads.reduce((sum, { overMs }) => sum + overMs, 0);
}

/** The measurements of a node when there was little to do. */
function loadsOf(run: Run, node: NodeName): LoadEvent[] {
  return run.index.of('load').filter(({ node: measured, atMs, overMs }) => {
    if (measured !== node) return false;
    const fromMs = atMs - overMs;
    const isWarm = fromMs >= run.availability.runStartMs(node, atMs) + warmUpMs;
    return atMs >= run.sinceMs && isWarm && !run.floods.overlap(fromMs, atMs);
  });
}

/** The longest sequence of measurements above a share, if it lasts long enough. */
function busyPeriod(loads: readonly LoadEvent[], share: number, msMin: number) {
  let longest: LoadEvent[] = [];
  let row: LoadEvent[] = [];
  for (const load of loads) {
    row = load.share > share ? [...row, load] : [];
    if (totalMs(row) > totalMs(longest)) longest = row;
  }
  return totalMs(longest) >= msMin ? longest : undefined;
}

export const processHealthChecks = {
  listens,
  'keeps-running': keepsRunning,
  'stays-calm': staysCalm,
} as const satisfies Record<string, Check>;
