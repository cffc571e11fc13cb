/** How peers choose their seeds and register with them (A3). */

import { pluralize } from '@hearsay/common/pluralize';
import type { NodeName } from '../../history/run-event.js';
import type { Check } from '../check.js';
import {
  type CheckViolation,
  eventualCheck,
  failed,
  formatNames,
  invariantCheck,
  livePeerCheck,
  passed,
  unsure,
} from '../check-helpers.js';
import { missingOr, missingRegistrations } from '../inactivity.js';
import type { Registration } from '../projections/registrations.js';
import { mayBeMissed } from '../projections/unread-messages.js';
import type { Run } from '../run.js';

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
function seedsOf(run: Run, peer: NodeName): Map<NodeName, CheckViolation['evidence'][number]> {
  const sinceMs = run.startMs(peer);
  const found = run.registrations.of(peer, sinceMs);
  const seeds = new Map(found.map(({ seed, event }) => [seed, event] as const));
  if (run.wireComplete) return seeds;
  for (const seed of run.allSeeds) {
    const lines = run.lines.of(seed, 'registered');
    const line = lines.find(({ about, atMs }) => about === peer && atMs >= sinceMs);
    if (line !== undefined && !seeds.has(seed)) seeds.set(seed, line);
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
  none: 'no peer runs',
  judge(run) {
    const { all, needed } = majorityOf(run);
    return (peer) => {
      const seeds = seedsOf(run, peer);
      const saw = `${peer} registered with ${seeds.size} of ${all} seeds`;
      if (seeds.size >= needed) return passed(saw, ...seeds.values());
      const unread = unreadRegistrations(run, peer);
      if (unread.length > 0) {
        const count = pluralize(unread.length, 'message');
        return unsure(`${saw}, and sent them ${count} that the lab cannot read`, ...unread);
      }
      const isSure = run.wireComplete || seedsWriteRegistrations(run);
      const dialed = seedsDialedBy(run, peer);
      const contrast = dialed > seeds.size ? `, though it connected to ${dialed}` : '';
      const sentence = `${saw}${contrast}; a majority is ${needed}`;
      return (isSure ? failed : unsure)(sentence, ...seeds.values());
    };
  },
});

/** Messages to other seeds that may have been registrations. */
function unreadRegistrations(run: Run, peer: NodeName) {
  const seeds = seedsOf(run, peer);
  const sinceMs = run.startMs(peer);
  return run
    .unreadTo('seed', [peer], sinceMs)
    .filter((message) => mayBeMissed(message) && !seeds.has(message.to));
}

function seedsDialedBy(run: Run, peer: NodeName): number {
  const sinceMs = run.startMs(peer);
  return run.allSeeds.filter((seed) => {
    const dial = run.dials.firstFrom(peer, seed);
    return dial !== undefined && dial.atMs >= sinceMs;
  }).length;
}

/** Whether every seed logs registrations, so that a missing line counts. */
function seedsWriteRegistrations(run: Run): boolean {
  const lines = run.lines;
  const seeds = run.allSeeds;
  return seeds.every((seed) => lines.of(seed, 'registered').length > 0);
}

const keepsSeedConnections = invariantCheck({
  rules: ['A3'],
  expected: 'A peer keeps its connections to the seeds open after it has registered.',
  takes: { about: 'the peers (default: all)' },
  inspect(run) {
    const peers = new Set(run.checked('peer'));
    const all = [...run.registrations.all].filter(({ peer }) => peers.has(peer));
    const answered = all.filter(({ isAnswered }) => isAnswered);
    const violations = all.flatMap((one) => {
      const end = unjustifiedClose(run, one, one.peer);
      if (end === undefined || keepsMajority(run, one.peer)) return [];
      // If the seeds hang up, a peer can only register again and again.
      if (hasBeenHungUpOn(run, one.peer)) return [];
      if (run.registrations.hungUpEarly(one)) return [leftEarly(one, end)];
      return one.isAnswered ? [closedBy(one.peer, one.seed, end)] : [];
    });
    const connections = pluralize(answered.length, 'connection');
    return {
      violations,
      passMessage: answered.length > 0 ? `no peer closed any of ${connections}` : undefined,
      unknownMessage: 'no seed has answered a registration',
      missing: missingRegistrations(run),
    };
  },
});

const seedsKeepConnections = invariantCheck({
  rules: ['A3'],
  expected: 'A seed keeps the connections of its registered peers open.',
  takes: { about: 'the seeds (default: all)' },
  inspect(run) {
    const seeds = new Set(run.checked('seed'));
    const answered = [...run.registrations.all].filter(
      ({ seed, isAnswered }) => isAnswered && seeds.has(seed),
    );
    const connections = pluralize(answered.length, 'connection');
    return {
      violations: answered.flatMap((one) => {
        const end = unjustifiedClose(run, one, one.seed);
        return end === undefined ? [] : [closedBy(one.seed, one.peer, end)];
      }),
      passMessage: answered.length > 0 ? `no seed closed any of ${connections}` : undefined,
      unknownMessage: 'no seed has answered a registration',
    };
  },
});

type HangUp = NonNullable<Registration['end']>;

function closedBy(closer: NodeName, other: NodeName, end: HangUp): CheckViolation {
  return { saw: `${closer} closed its connection to ${other}`, evidence: [end] };
}

function leftEarly({ peer, seed, event }: Registration, end: HangUp): CheckViolation {
  const saw = `${peer} closed its connection to ${seed} before the list came`;
  return { saw, evidence: [end, event] };
}

/** Whether a peer has enough open connections, and may close those to other seeds. */
function keepsMajority(run: Run, peer: NodeName): boolean {
  const all = run.registrations.of(peer, run.startMs(peer));
  const kept = all.filter(({ isAnswered, end }) => isAnswered && end === undefined);
  return new Set(kept.map(({ seed }) => seed)).size >= majorityOf(run).needed;
}

/** Whether a seed has closed a connection that this peer wanted to keep. */
function hasBeenHungUpOn(run: Run, peer: NodeName): boolean {
  return run.registrations
    .of(peer, Number.NEGATIVE_INFINITY)
    .some((one) => unjustifiedClose(run, one, one.seed) !== undefined);
}

/** The closing of a registration's connection by one of its ends, if nothing excuses it. */
function unjustifiedClose(
  run: Run,
  { peer, seed, end }: Registration,
  closer: NodeName,
): HangUp | undefined {
  if (end?.from !== closer || run.nowMs < end.atMs + explanationMs) return undefined;
  const untilMs = end.atMs + explanationMs;
  const sinceMs = end.atMs - seedDownMs;
  // Many programs register before they listen, so a start is no excuse.
  const wasDown = (node: NodeName, fromMs: number): boolean =>
    run.availability
      .downtimesIn(node, fromMs, untilMs)
      .some(({ event, hasEnded }) => hasEnded || event.kind !== 'started');
  const isExcused =
    wasDown(peer, closer === peer ? end.atMs : sinceMs) ||
    wasDown(seed, sinceMs) ||
    run.cuts.separated(peer, seed, sinceMs, untilMs) ||
    // A seed hangs up on a peer that was reported dead; other checks ask whether it was.
    (closer === seed && wasReported(run, peer, seed, untilMs));
  const another = run.registrations.of(peer, run.availability.runStartMs(peer, end.atMs)).some(
    (other) =>
      other.seed === seed &&
      // What a peer opens after a seed has hung up does not excuse the seed.
      other.event.atMs <= (closer === seed ? end.atMs : untilMs) &&
      (other.end === undefined || other.end.atMs > untilMs),
  );
  return isExcused || another ? undefined : end;
}

function wasReported(run: Run, peer: NodeName, seed: NodeName, untilMs: number): boolean {
  const reports = run.reports.all.some(
    ({ dead, event }) => (dead === peer || dead === undefined) && event.atMs <= untilMs,
  );
  const lines = run.lines.of(seed, 'removed');
  return reports || lines.some(({ about, atMs }) => about === peer && atMs <= untilMs);
}

const choosesSeedsAtRandom = eventualCheck({
  rules: ['A3'],
  expected: 'Each peer chooses its seeds at random, so that not all choose the same.',
  takes: { about: 'the peers (default: all)' },
  isLoadIndependent: true,
  judge(run) {
    const { all, needed } = majorityOf(run);
    const choices = run.checked('peer').flatMap((peer) => {
      const seeds = seedsOf(run, peer);
      // A peer that registers with all seeds makes no choice, nor does one while a seed is down.
      // One that registers with too few has chosen once it stops.
      const latestMs = Math.max(...[...seeds.values()].map(({ atMs }) => atMs));
      const isDone =
        seeds.size >= needed || (seeds.size > 0 && latestMs + choiceSettledMs < run.nowMs);
      const isChoice = isDone && seeds.size < all && wereAllSeedsUp(run, peer, seeds);
      return isChoice ? [{ peer, seeds }] : [];
    });
    const [first, ...others] = choices;
    if (first === undefined)
      return missingOr(missingRegistrations(run), 'no peer had a choice among the seeds');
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
    return failed(saw, ...choices.flatMap(({ seeds }) => [...seeds.values()].slice(0, 1)));
  },
});

type SeedChoice = ReadonlyMap<NodeName, { readonly atMs: number }>;

function wereAllSeedsUp(run: Run, peer: NodeName, seeds: SeedChoice): boolean {
  const times = [...seeds.values()].map(({ atMs }) => atMs);
  const fromMs = run.availability.runStartMs(peer, Math.max(...times));
  return run.allSeeds.every((seed) => run.wasUp(seed, fromMs, Math.max(...times)));
}

/** Whether each has a seed that the other lacks; otherwise one of them may not be done yet. */
function differ(one: SeedChoice, other: SeedChoice): boolean {
  const lacks = (a: SeedChoice, b: SeedChoice): boolean =>
    [...a.keys()].some((seed) => !b.has(seed));
  return lacks(one, other) && lacks(other, one);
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
