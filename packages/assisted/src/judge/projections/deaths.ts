/** Dead nodes, who reported them to which seed, and when a report about a live node is excused. */

import type { NodeName, RunEvent } from '@hearsay/grader/history/run-event';
import type { Timing } from '@hearsay/grader/history/run-history';
import type { Run } from '../run.js';
import type { Downtime } from './availability.js';
import { missesOf } from './misses.js';

/** A node that has ended or is suspended. */
export interface DeadNode {
  readonly node: NodeName;
  readonly atMs: number;
  /** A guest that stays silent has none. */
  readonly downtime?: Downtime;
}

/**
 * The dead nodes among those that a check is about, which are all peers by default. A guest that a
 * scenario names stays silent, and counts as dead from the moment at which the check begins.
 */
export function deadNodesOf(run: Run): DeadNode[] {
  const { about, sinceMs } = run;
  return run.nodes.flatMap(({ name: node, role, isGuest }): DeadNode[] => {
    const isChecked = about === undefined ? role === 'peer' && !isGuest : about.includes(node);
    if (!isChecked) return [];
    const downtime = run.availability.currentDowntime(node);
    if (downtime !== undefined) {
      return downtime.event.kind === 'started' ? [] : [{ node, atMs: downtime.fromMs, downtime }];
    }
    return isGuest ? [{ node, atMs: sinceMs }] : [];
  });
}

/** The dead nodes, and the last death of each node that the check names and that came back. */
export function deathsOf(run: Run): DeadNode[] {
  const dead = deadNodesOf(run);
  const returned = (run.about ?? []).flatMap((node) => {
    const all = run.availability.downtimesIn(node, 0, run.nowMs);
    const downtime = all.findLast(({ event }) => event.kind !== 'started');
    const isDead = dead.some((one) => one.node === node);
    return downtime === undefined || isDead ? [] : { node, atMs: downtime.fromMs, downtime };
  });
  return [...dead, ...returned];
}

/** How a node went down, as the end of `2.4 s after …`. */
export function deathText(downtime: Downtime | undefined): string {
  if (downtime === undefined) return 'it fell silent';
  return downtime.event.kind === 'stopped' ? 'it was frozen' : 'its death';
}

export const noDeathReported = 'no seed got a report of a node that was dead';

/** A peer's claim that a node is dead, seen on the wire or in the peer's log. */
export interface DeathClaim {
  readonly dead: NodeName;
  readonly by: NodeName;
  /** The seed that was told; undefined if only the reporter's log shows the claim. */
  readonly to?: NodeName;
  readonly event: RunEvent;
}

/**
 * The claims of the peers under test since a time; guests may lie on purpose. The peers' logs count
 * only where the wire cannot be read.
 */
export function deathClaimsIn(run: Run, sinceMs: number): DeathClaim[] {
  const sent = run.reports.flatMap((event) => {
    const { from: by, to } = event;
    const dead = reportedNode(run, event);
    const isClaim = dead !== undefined && dead !== by && !run.allSeeds.includes(by);
    return isClaim && !run.guests.includes(by) ? [{ dead, by, to, event }] : [];
  });
  const logged = (run.wireComplete ? [] : run.peers)
    .flatMap((peer) => run.lines.of(peer, 'reported'))
    .flatMap((event) => (event.about ? [{ dead: event.about, by: event.node, event }] : []));
  return [...sent, ...logged].filter(({ event }) => event.atMs >= sinceMs);
}

/** A report with an IP alone can only mean the one peer that is dead. */
export function reportedNode(run: Run, { message, atMs }: Run['reports'][number]) {
  const dead = run.peers.filter((peer) => run.wasInterrupted(peer, atMs, atMs));
  return message.dead ?? (dead.length === 1 ? dead[0] : undefined);
}

export type ReportedDeath = DeathClaim & { readonly death: Downtime };

/**
 * The reports about the dead nodes of the check, each with the death that it follows. A report may
 * come before the step that kills the node is over.
 */
export function reportedDeaths(run: Run): ReportedDeath[] {
  return deathClaimsIn(run, 0).flatMap((claim) => {
    const { dead, event } = claim;
    const downtimes = run.availability.downtimesIn(dead, event.atMs, event.atMs);
    const death = downtimes.find((one) => one.event.kind !== 'started' && one.toMs > run.sinceMs);
    return death === undefined || run.about?.includes(dead) === false ? [] : { ...claim, death };
  });
}

/** A late timer makes the next interval shorter by up to this share, or this many milliseconds. */
const intervalToleranceShare = 0.05;
const intervalToleranceMs = 100;
/** A report may still be on its way this long after the last strike. */
const reportDelayIntervals = 2;
const reportDelayMs = 2_000;

/**
 * The shortest time from a death to its report: the first missed request may go out right after the
 * death, and the last one (strikes - 1) intervals later.
 */
export function earliestReportMs({ strikes, livenessMs }: Timing): number {
  return Math.max(
    0,
    (strikes - 1) * livenessMs * (1 - intervalToleranceShare) - intervalToleranceMs,
  );
}

/** The longest time from a death to its report. */
export function latestReportMs({ strikes, livenessMs }: Timing): number {
  return (strikes + reportDelayIntervals) * livenessMs + reportDelayMs;
}

/**
 * Whether peers could rightly suspect a live node at a time: it had missed enough requests, or
 * its connections had been cut. If the requests of a peer cannot be counted, the time decides.
 *
 * @param reporter the node that suspects it, if known.
 */
export function isSuspicionJustified(
  run: Run,
  node: NodeName,
  atMs: number,
  reporter?: NodeName,
): boolean {
  const sinceMs = atMs - latestReportMs(run.timing);
  const wasDown = run.availability.downtimesIn(node, sinceMs, atMs).some((downtime) => {
    const { toMs, hasEnded, event } = downtime;
    if (hasEnded) return true;
    if (event.kind === 'stopped' && reporter !== undefined && run.peers.includes(reporter))
      return missesOf(run, reporter, node, downtime, atMs).atMost >= run.timing.strikes;
    const durationMs = Math.min(toMs, atMs) - detectableSinceMs(run, node, event);
    return durationMs >= earliestReportMs(run.timing);
  });
  const cuts = run.cuts;
  const wasCut =
    reporter === undefined
      ? cuts.affected(node, sinceMs, atMs)
      : cuts.separated(node, reporter, sinceMs, atMs);
  return wasDown || wasCut;
}

/** A node that is slow to start is only missed if it registers before it listens. */
function detectableSinceMs(run: Run, node: NodeName, startEvent: Downtime['event']): number {
  if (startEvent.kind !== 'started' || !run.wireComplete) return startEvent.atMs;
  const [first] = run.registrations.of(node, startEvent.atMs);
  return first?.event.atMs ?? Number.POSITIVE_INFINITY;
}

/** The time in which a seed may probe a reported node before it removes it. */
export const removalMs = 2_000;

/**
 * A report of the program's own peers about a live peer, which may be frozen. A12 tells a seed to
 * obey it, so the seed is not at fault. That excuse ends where the lab's guests accuse the same
 * peer, since such a scenario asks whether the seeds resist false reports.
 */
export function mistakenReport(run: Run, peer: NodeName, untilMs: number) {
  const reports = run.reports.filter((report) => {
    const { atMs } = report;
    const hasEnded = run.availability.downtimesIn(peer, atMs, atMs).some((one) => one.hasEnded);
    if (atMs > untilMs || hasEnded) return false;
    const dead = reportedNode(run, report);
    // While no peer is dead, a report with an IP alone may mean any of them.
    return dead ? dead === peer : !run.peers.some((one) => run.wasInterrupted(one, atMs, atMs));
  });
  const isForged = reports.some(({ from }) => run.guests.includes(from));
  return isForged ? undefined : reports.find(({ from }) => run.peers.includes(from));
}
