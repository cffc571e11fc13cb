/** Dead nodes are reported to all seeds, once, and in the right form (A11). */

import { formatSeconds } from '@hearsay/common/number-format';
import { formatNames } from '@hearsay/grader/history/excerpts';
import type { NodeName, RunEvent } from '@hearsay/grader/history/run-event';
import type { CheckResult } from '@hearsay/grader/run/verdict';
import type { Check } from '../check.js';
import { failed, held, passed, unsure } from '../check-helpers.js';
import { invariantCheck, reportCheck } from '../check-kinds.js';
import { missingReport } from '../inactivity.js';
import {
  type DeadNode,
  type DeathClaim,
  deathClaimsIn,
  deathText,
  latestReportMs,
  noDeathReported,
  type ReportedDeath,
  reportedDeaths,
} from '../projections/deaths.js';
import { missesOf } from '../projections/misses.js';
import type { Run } from '../run.js';
import { notObservable, unlessUnread } from '../unseen.js';

/** Connections may be seen to close this long before the process is seen to have exited. */
const disconnectLeadMs = 1_000;
/** Two connections to a neighbor may break one after the other, and each cause a report. */
const reportsMax = 2;
/** The time in which a peer reports a death to all its seeds. */
const reportingMsMax = 2_000;
/** A pause between two requests that is longer than this share of the interval has a timeout. */
const slowProbeShare = 1.5;

const reportsDead = reportCheck({
  rules: ['A11'],
  expected: 'A neighbor of a dead node reports it to a seed.',
  judge(run, death) {
    const { node, atMs, downtime } = death;
    const report = deathClaimsIn(run, atMs).find(({ dead }) => dead === node);
    if (report !== undefined) {
      const after = formatSeconds(report.event.atMs - atMs);
      const to = report.to ?? 'its seeds';
      return passed(
        `${report.by} reported ${node} to ${to}, ${after} after ${deathText(downtime)}`,
        report.event,
      );
    }
    const slow = run.peers.flatMap((peer) => slowProbes(run, peer, death));
    if (slow.length > 0)
      return unsure(
        `the peers wait so long for each reply of ${node} that no report is due`,
        ...slow.slice(0, 2),
      );
    if (cameBackEarly(run, death)) return unsure(`${node} came back before a report was due`);
    const neighbors = liveNeighbors(run, death);
    const unread = run.unreadReports(run.peers, atMs);
    if (neighbors.length === 0 && unread.length === 0)
      return missingReport(run) ?? unsure(`${node} had no live neighbor that was seen`);
    const forMs = formatSeconds(run.nowMs - atMs);
    const had =
      neighbors.length > 0 ? `, though ${formatNames(neighbors)} had it as a neighbor` : '';
    const when = `in the ${forMs} after ${deathText(downtime)}`;
    const saw = `no seed got a report of ${node} ${when}${had}`;
    return notObservable(run, 'reported') ?? unlessUnread(unread, saw);
  },
});

/** A report is due once a neighbor has gone on to the round after its last strike. */
function cameBackEarly(run: Run, { node, downtime }: DeadNode): boolean {
  if (downtime === undefined || downtime.toMs > run.nowMs) return false;
  return run.peers.every((peer) => {
    const { requests, atLeast } = missesOf(run, peer, node, downtime, downtime.toMs);
    return Math.max(requests.length, atLeast) <= run.timing.strikes;
  });
}

/** The requests of a peer that waits for each reply, and so needs longer for its strikes. */
function slowProbes(run: Run, peer: NodeName, { node, atMs }: DeadNode): RunEvent[] {
  const events = run.probes.of(peer, node).flatMap(({ event }) => (event.atMs > atMs ? event : []));
  const [first, second] = events;
  const livenessMs = first && second ? second.atMs - first.atMs : 0;
  const dueMs = atMs + latestReportMs({ ...run.timing, livenessMs });
  return livenessMs > slowProbeShare * run.timing.livenessMs && run.nowMs < dueMs ? events : [];
}

/** The live peers that had a node as a neighbor when it died. */
function liveNeighbors(run: Run, { node, atMs }: DeadNode): NodeName[] {
  return run.peers.filter(
    (peer) =>
      peer !== node &&
      run.wasUp(peer, atMs) &&
      run.neighbors
        .of(peer, node)
        .some(({ fromMs, toMs }) => fromMs <= atMs && toMs >= atMs - disconnectLeadMs),
  );
}

const reportsToAllItsSeeds = reportCheck({
  rules: ['A11'],
  expected: 'A peer that reports a dead node reports it to every seed that it is registered with.',
  showsHabit: true,
  judge(run, death) {
    const reports = deathClaimsIn(run, death.atMs).filter(({ dead }) => dead === death.node);
    if (reports.length === 0) return missingReport(run) ?? unsure(noDeathReported);
    const reporters = new Map(reports.toReversed().map((report) => [report.by, report]));
    return [...reporters.values()].flatMap((first) => judgeReporter(run, first, reports) ?? []);
  },
  none: noDeathReported,
});

/**
 * Whether a peer reported a death to all its seeds. @param first its first report of this death.
 */
function judgeReporter(
  run: Run,
  { by, dead, event }: DeathClaim,
  reports: readonly DeathClaim[],
): CheckResult | undefined {
  const untilMs = event.atMs + reportingMsMax;
  if (!run.wasUp(by, event.atMs, untilMs)) return undefined;
  const all = run.registrations.of(by, run.availability.runStartMs(by, event.atMs));
  const sent = all.filter((one) => one.event.atMs <= event.atMs);
  const answered = sent.filter(({ isAnswered }) => isAnswered);
  // The lab may have read no answer. A peer that tells every seed that it has asked is still right.
  const before = answered.length > 0 ? answered : sent;
  const stillOpen = before.filter(({ end }) => end === undefined || end.atMs > event.atMs);
  // Programs that close their connections to the seeds are still registered.
  const registered = new Set((stillOpen.length > 0 ? stillOpen : before).map(({ seed }) => seed));
  const seeds = [...registered].filter((seed) => run.couldTalk(by, seed, event.atMs, untilMs));
  if (seeds.length === 0) return unsure(`${by} was not registered with a live seed`, event);
  const own = reports.filter((report) => report.by === by);
  const told = seeds.filter((seed) => own.some(({ to }) => to === seed));
  const saw = `${by} reported ${dead} to ${formatNames(told)}`;
  const events = own.map((report) => report.event);
  if (told.length === seeds.length) return passed(saw, ...events);
  const gap = `${saw}, but not to ${formatNames(seeds.filter((seed) => !told.includes(seed)))}`;
  if (run.nowMs < untilMs || !run.wireComplete || answered.length === 0)
    return unsure(gap, ...events);
  return unlessUnread(run.unreadReports([by], event.atMs), gap, ...events);
}

const reportsOnce = invariantCheck({
  rules: ['A11'],
  expected: 'A peer reports a death to each of its seeds once, not again and again.',
  reads: 'seed',
  takes: { about: 'the dead nodes (default: all)' },
  isLoadIndependent: true,
  inspect(run) {
    const reports = reportedDeaths(run).filter(({ to }) => to !== undefined);
    const routes = Map.groupBy(
      reports,
      (one) => `${one.by} ${one.to} ${one.dead} ${one.death.fromMs}`,
    );
    const results = [...routes.values()].flatMap((repeated) => judgeRepeats(run, repeated));
    const unknownMessage = reports.length > 0 ? 'the run ended with the reports' : noDeathReported;
    return { results, unknownMessage, missing: missingReport(run) };
  },
});

/** @param reports those of one peer to one seed about one death. */
function judgeRepeats(run: Run, reports: readonly ReportedDeath[]): CheckResult | [] {
  const { by, to = '', dead, event, death } = reports[0] as ReportedDeath;
  const events = reports.map((report) => report.event);
  const times = reports.length === 1 ? 'once' : `${reports.length} times`;
  const saw = `${by} reported ${dead} to ${to} ${times}`;
  if (reports.length <= reportsMax) {
    // A repetition would come with the next round.
    const isSettled = event.atMs + run.timing.livenessMs < Math.min(run.nowMs, death.toMs);
    return isSettled ? passed(saw, ...events) : [];
  }
  if (!death.hasEnded)
    return unsure(`${saw}, but a frozen node can be found and lost again`, ...events);
  const needless = events.filter(({ atMs }) => run.couldTalk(by, to, death.fromMs, atMs));
  if (needless.length > reportsMax) return failed(saw, ...needless);
  return unsure(`${saw}, but their connection was interrupted in between`, ...events);
}

const reportsWellFormed = invariantCheck({
  rules: ['A11'],
  expected: "A dead-node message contains the dead node's address, the time and the reporter.",
  showsHabit: true,
  reads: 'seed',
  takes: {},
  isLoadIndependent: true,
  inspect(run) {
    const reports = run.reports.filter(({ from }) => run.peers.includes(from));
    const violations = reports.flatMap((report) => {
      const {
        from,
        message: { dead, by, lacks },
      } = report;
      const subject = dead ?? 'a node';
      // An address that no seed has listed is the ephemeral address of a connection.
      if (dead?.includes(':') === true && !run.lists.all.some(({ peers }) => peers.includes(dead)))
        return failed(`${from} reported ${dead}, an address that no seed has listed`, report);
      if (lacks !== undefined)
        return failed(`the dead-node message of ${from} about ${subject} lacks ${lacks}`, report);
      const isOther = by !== from && run.isNode(by);
      return isOther ? failed(`${from} reported ${subject} in the name of ${by}`, report) : [];
    });
    const complete = 'every dead-node message has the dead node, the time and the reporter';
    const results = [...violations, ...held(complete, reports)];
    const unknownMessage = 'no peer has sent a readable dead-node message';
    return { results, unknownMessage, missing: missingReport(run) };
  },
});

export const deathReportChecks = {
  'reports-dead': reportsDead,
  'reports-to-all-its-seeds': reportsToAllItsSeeds,
  'reports-once': reportsOnce,
  'reports-well-formed': reportsWellFormed,
} as const satisfies Record<string, Check>;
