/** How peers choose their seeds and register with them (A3). */

import { pluralize } from '@hearsay/common/pluralize';
import { formatNames } from '@hearsay/grader/history/excerpts';
import type { NodeName, RunEvent, RunEventOf } from '@hearsay/grader/history/run-event';
import type { CheckResult } from '@hearsay/grader/run/verdict';
import type { Check } from '../check.js';
import { failed, held, notApplicable, passed, unsure } from '../check-helpers.js';
import { eventualCheck, invariantCheck, livePeerCheck } from '../check-kinds.js';
import { missingRegistrations } from '../inactivity.js';
import type { Registration } from '../projections/registrations.js';
import type { Run } from '../run.js';
import { unlessUnread } from '../unseen.js';

/**
 * The lab sees a closed connection before it sees why, such as an exited process. In the same time
 * a program may open another connection to the seed.
 */
const explanationMs = 2_000;
/** A seed that was down this recently may have left a request unanswered. */
const seedDownMs = 10_000;
/** A peer that has not registered with another seed for this long has chosen. */
const choiceSettledMs = 2_000;
/**
 * The check fails if all peers choose the same seeds and chance is less likely to explain it than
 * this.
 */
const probabilityMin = 0.000_1;

/**
 * The seeds with which a peer has registered since its process started, from the wire or the seeds'
 * logs.
 */
function seedsOf(run: Run, peer: NodeName): Map<NodeName, RunEvent> {
  const sinceMs = run.startMs(peer);
  const found = run.registrations.of(peer, sinceMs);
  const seeds = new Map<NodeName, RunEvent>(found.map(({ seed, event }) => [seed, event]));
  if (run.wireComplete) return seeds;
  for (const seed of run.allSeeds) {
    const lines = run.lines.of(seed, 'registered');
    const line = lines.find(({ about, atMs }) => about === peer && atMs >= sinceMs);
    if (line !== undefined) seeds.getOrInsert(seed, line);
  }
  return seeds;
}

function majorityOf(run: Run): { readonly all: number; readonly needed: number } {
  const all = run.allSeeds.length;
  return { all, needed: Math.floor(all / 2) + 1 };
}

const registersWithMajority = livePeerCheck({
  rules: ['A3'],
  expected: 'Each peer registers with a majority of the seeds: at least ⌊n/2⌋ + 1 of n.',
  showsHabit: true,
  judge(run, peer) {
    const { all, needed } = majorityOf(run);
    const seeds = seedsOf(run, peer);
    const saw = `${peer} registered with ${seeds.size} of ${all} seeds`;
    if (seeds.size >= needed) return passed(saw, ...seeds.values());
    const dialed = run.allSeeds.filter((seed) => run.dials.of(peer, seed).length > 0).length;
    const contrast = dialed > seeds.size ? `, though it connected to ${dialed}` : '';
    const sentence = `${saw}${contrast}; a majority is ${needed}`;
    // A missing log line counts only if every seed logs registrations.
    const areLogged = run.allSeeds.every((seed) => run.lines.of(seed, 'registered').length > 0);
    if (!run.wireComplete && !areLogged) return unsure(sentence, ...seeds.values());
    const unread = run.unreadTo('seed', [peer], run.startMs(peer));
    return unlessUnread(
      unread.filter(({ to }) => !seeds.has(to)),
      sentence,
      ...seeds.values(),
    );
  },
});

const keepsSeedConnections = invariantCheck({
  rules: ['A3'],
  expected: 'A peer keeps its connections to the seeds open after it has registered.',
  showsHabit: true,
  inspect(run) {
    const all = run.checked('peer').flatMap((peer) => run.registrations.of(peer, 0));
    const violations = all.flatMap((one) => {
      const { peer, seed, event, isAnswered } = one;
      const end = unjustifiedClose(run, one, peer);
      if (end === undefined || keepsMajority(run, peer)) return [];
      // If the seeds hang up, a peer can only register again and again.
      if (all.some((other) => other.peer === peer && unjustifiedClose(run, other, other.seed)))
        return [];
      const saw = `${peer} closed its connection to ${seed}`;
      if (run.registrations.hungUpEarly(one))
        return failed(`${saw} before the list came`, end, event);
      return isAnswered ? failed(saw, end) : [];
    });
    const results = [...violations, ...keptConnections(run, all)];
    return { results, unknownMessage: noneKept(all), missing: missingRegistrations(run) };
  },
});

const seedsKeepConnections = invariantCheck({
  rules: ['A3'],
  expected: 'A seed keeps the connections of its registered peers open.',
  showsHabit: true,
  takes: { about: 'the seeds (default: all)' },
  inspect(run) {
    const seeds = run.checked('seed');
    const all = [...run.registrations.all].filter(({ seed }) => seeds.includes(seed));
    const violations = all.flatMap((one) => {
      const end = one.isAnswered && unjustifiedClose(run, one, one.seed);
      return end ? failed(`${one.seed} closed its connection to ${one.peer}`, end) : [];
    });
    return {
      results: [...violations, ...keptConnections(run, all)],
      unknownMessage: noneKept(all),
    };
  },
});

/** A connection that one end has closed without a reason does not show what the other would do. */
function keptConnections(run: Run, all: readonly Registration[]): CheckResult[] {
  const kept = all.filter(
    (one) => one.isAnswered && (one.end === undefined || isCloseJustified(run, one, one.end)),
  );
  const registrations = `${kept.length} of ${pluralize(all.length, 'registration')}`;
  const saw = `after ${registrations}, a connection stayed open while nothing disturbed it`;
  return held(
    saw,
    kept.map(({ event }) => event),
  );
}

function noneKept(all: readonly Registration[]): string {
  const isAnswered = all.some((one) => one.isAnswered);
  return isAnswered ? 'no connection to a seed stayed open' : 'no seed has answered a registration';
}

/** Whether a peer has enough open connections, and may close those to other seeds. */
function keepsMajority(run: Run, peer: NodeName): boolean {
  const all = run.registrations.of(peer, run.startMs(peer));
  const kept = all.filter(({ isAnswered, end }) => isAnswered && end === undefined);
  return new Set(kept.map(({ seed }) => seed)).size >= majorityOf(run).needed;
}

/** The closing of a registration's connection by one of its ends, if nothing excuses it. */
function unjustifiedClose(run: Run, one: Registration, closer: NodeName): RunEvent | undefined {
  const { end } = one;
  if (end?.from !== closer || run.nowMs < end.atMs + explanationMs) return undefined;
  return isCloseJustified(run, one, end) ? undefined : end;
}

function isCloseJustified(run: Run, { peer, seed }: Registration, end: RunEventOf<'hung-up'>) {
  const closer = end.from;
  const [sinceMs, untilMs] = [end.atMs - seedDownMs, end.atMs + explanationMs];
  const isExcused =
    run.wasInterrupted(peer, closer === peer ? end.atMs : sinceMs, untilMs) ||
    run.wasInterrupted(seed, sinceMs, untilMs) ||
    run.cuts.separated(peer, seed, sinceMs, untilMs) ||
    // A seed hangs up on a peer that was reported dead; other checks ask whether it was.
    (closer === seed && wasReported(run, peer, seed, untilMs));
  // A program may register over one connection and keep another.
  const isAnotherKept = run.dials.of(peer, seed).some(({ dial, end: otherEnd }) => {
    const keptMs = Math.max(untilMs, dial.atMs + explanationMs);
    // That a peer registers again after a seed has hung up does not excuse the seed.
    const isRetry =
      closer === seed &&
      run.registrations
        .of(peer, end.atMs)
        .some(({ event }) => event.connection === dial.connection);
    return (
      (otherEnd?.atMs ?? run.nowMs) >= keptMs && (!otherEnd || dial.atMs <= untilMs) && !isRetry
    );
  });
  return isExcused || isAnotherKept;
}

function wasReported(run: Run, peer: NodeName, seed: NodeName, untilMs: number): boolean {
  const reports = run.reports.some(
    ({ message: { dead = peer }, atMs }) => dead === peer && atMs <= untilMs,
  );
  const lines = run.lines.of(seed, 'removed');
  return reports || lines.some(({ about, atMs }) => about === peer && atMs <= untilMs);
}

const choosesSeedsAtRandom = eventualCheck({
  rules: ['A3'],
  expected: 'Each peer chooses its seeds at random, so that not all choose the same.',
  showsHabit: true,
  takes: { about: 'the peers (default: all)' },
  isLoadIndependent: true,
  judge(run) {
    const { all, needed } = majorityOf(run);
    const choices = run.checked('peer').flatMap((peer) => {
      const seeds = seedsOf(run, peer);
      // A peer that registers with all seeds makes no choice, nor does one while a seed is away.
      // One that registers with too few has chosen once it stops.
      const latestMs = Math.max(...[...seeds.values()].map(({ atMs }) => atMs));
      const isDone =
        seeds.size >= needed || (seeds.size > 0 && latestMs + choiceSettledMs < run.nowMs);
      const startMs = run.startMs(peer);
      const isFree = run.allSeeds.every(
        (seed) =>
          run.wasUp(seed, startMs, latestMs) && !run.cuts.separated(peer, seed, startMs, latestMs),
      );
      return isDone && seeds.size < all && isFree ? [{ peer, seeds }] : [];
    });
    const [first, ...others] = choices;
    if (run.peers.every((peer) => seedsOf(run, peer).size === all))
      return notApplicable('each peer registers with all seeds, and so makes no choice');
    if (first === undefined)
      return missingRegistrations(run) ?? unsure('no peer had a choice among the seeds');
    const different = others.find(({ seeds }) => differ(first.seeds, seeds));
    if (different !== undefined) {
      const saw = [first, different].map(
        ({ peer, seeds }) => `${peer} chose ${formatNames([...seeds.keys()])}`,
      );
      return passed(saw.join(', '), ...first.seeds.values(), ...different.seeds.values());
    }
    const chosen = formatNames([...first.seeds.keys()]);
    const saw = `${pluralize(choices.length, 'peer')} chose ${chosen}`;
    const probability = combinations(all, first.seeds.size) ** -others.length;
    if (probability > probabilityMin) return unsure(`${saw}, which may be chance`);
    if (run.oldRuntime !== undefined) return unsure(`${run.oldRuntime}; ${saw}`);
    return failed(saw, ...choices.flatMap(({ seeds }) => [...seeds.values()].slice(0, 1)));
  },
});

/** Whether each has a seed that the other lacks; otherwise one of them may not be done yet. */
function differ(one: ReadonlyMap<NodeName, unknown>, other: typeof one): boolean {
  return new Set([...one.keys(), ...other.keys()]).size > Math.max(one.size, other.size);
}

/** The number of ways to choose some of all seeds. */
function combinations(all: number, some: number): number {
  return some === 0 ? 1 : (combinations(all - 1, some - 1) * all) / some;
}

export const registrationChecks = {
  'registers-with-majority': registersWithMajority,
  'keeps-seed-connections': keepsSeedConnections,
  'seeds-keep-connections': seedsKeepConnections,
  'chooses-seeds-at-random': choosesSeedsAtRandom,
} as const satisfies Record<string, Check>;
