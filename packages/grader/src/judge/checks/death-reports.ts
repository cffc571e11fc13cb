/**
 * Dead nodes are reported to all seeds after three missed requests, and live ones are not (A11).
 */

import { formatSeconds } from '@hearsay/common/number-format';
import type { NodeName } from '../../history/run-event.js';
import type { Check, CheckResult } from '../check.js';
import {
  type CheckViolation,
  deathCheck,
  failed,
  formatNames,
  invariantCheck,
  notObservable,
  omitted,
  passed,
  timingMismatch,
  unsure,
} from '../check-helpers.js';
import { missingOr, missingReport } from '../inactivity.js';
import type { Downtime } from '../projections/availability.js';
import {
  type DeadNode,
  type DeadNodeReport,
  type DeathClaim,
  deadNodesOf,
  deathClaimsIn,
  earliestReportMs,
  isSuspicionJustified,
} from '../projections/deaths.js';
import type { Run } from '../run.js';

/** Connections may be seen to close this long before the process is seen to have exited. */
const disconnectLeadMs = 1_000;
/** Two connections to a neighbor may break one after the other, and each cause a report. */
const reportsMax = 2;
/** The time in which a peer reports a death to all its seeds. */
const reportingMsMax = 2_000;

const reportsDead = deathCheck({
  rules: ['A11'],
  expected: 'A neighbor of a dead node reports it to a seed.',
  judge: (run) => (death) => {
    const { node, atMs } = death;
    const report = deathClaimsIn(run, atMs).find(({ dead }) => dead === node);
    if (report !== undefined) {
      const after = formatSeconds(report.event.atMs - atMs);
      const to = report.to ?? 'its seeds';
      return passed(
        `${report.by} reported ${node} to ${to}, ${after} after its death`,
        report.event,
      );
    }
    const unnamed = run.reports.all.find(
      ({ dead, event }) => dead === undefined && event.atMs >= atMs,
    );
    if (unnamed !== undefined && deadNodesOf(run).length === 1) {
      return passed('a dead node was reported by its IP, and only one is dead', unnamed.event);
    }
    const neighbors = liveNeighbors(run, death);
    const unread = run.unreadReports(run.peers, atMs);
    if (unread.length > 0)
      return unsure(`no report of ${node} was found, but not all messages can be read`, ...unread);
    if (neighbors.length === 0) {
      const question = `${node} had no live neighbor that was seen`;
      return missingOr(missingReport(run), question);
    }
    const forMs = formatSeconds(run.nowMs - atMs);
    const neighborText = `${formatNames(neighbors)} had ${node} as a neighbor`;
    const saw = `${neighborText}, but no peer reported its death within ${forMs}`;
    if (run.wireComplete) return failed(saw);
    return notObservable(run, 'peer', 'reported') ?? failed(saw);
  },
});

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

const reportsToAllItsSeeds = deathCheck({
  rules: ['A11'],
  expected: 'A peer that reports a dead node reports it to every seed that it is registered with.',
  none: 'no peer has reported a dead node',
  judge(run) {
    const missing = missingReport(run);
    if (missing !== undefined) return omitted(missing);
    return ({ node, atMs }) => {
      const reports = deathClaimsIn(run, atMs).filter(({ dead }) => dead === node);
      const reporters = new Map(reports.toReversed().map((report) => [report.by, report]));
      return [...reporters.values()].flatMap((first) => judgeReporter(run, first, reports) ?? []);
    };
  },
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
  if (!run.wasUp(by, event.atMs, Math.min(untilMs, run.nowMs))) return undefined;
  const all = run.registrations.of(by, run.availability.runStartMs(by, event.atMs));
  const before = all.filter((one) => one.isAnswered && one.event.atMs <= event.atMs);
  const stillOpen = before.filter(({ end }) => end === undefined || end.atMs > event.atMs);
  // Programs that close their connections to the seeds are still registered.
  const registered = (stillOpen.length > 0 ? stillOpen : before).map(({ seed }) => seed);
  const seeds = [...new Set(registered)].filter(
    (seed) =>
      run.wasUp(seed, event.atMs, Math.min(untilMs, run.nowMs)) &&
      !run.cuts.separated(by, seed, event.atMs, untilMs),
  );
  if (seeds.length === 0) return unsure(`${by} was not registered with a live seed`, event);
  const own = reports.filter((report) => report.by === by);
  const missing = seeds.filter((seed) => !own.some(({ to }) => to === seed));
  const saw =
    `${by} reported ${dead} to ` +
    `${formatNames(seeds.filter((seed) => !missing.includes(seed)))}`;
  const events = own.map((report) => report.event);
  if (missing.length === 0) return passed(saw, ...events);
  const isSure = run.nowMs >= untilMs && run.unreadReports([by], event.atMs).length === 0;
  return (isSure ? failed : unsure)(`${saw}, but not to ${formatNames(missing)}`, ...events);
}

const reportsOnce = invariantCheck({
  rules: ['A11'],
  expected: 'A peer reports a death to each of its seeds once, not again and again.',
  reads: 'seed',
  takes: { about: 'the dead nodes (default: all)' },
  isLoadIndependent: true,
  inspect(run) {
    const reports = deathClaimsIn(run, run.sinceMs).filter(
      ({ dead, to }) => to !== undefined && run.about?.includes(dead) !== false,
    );
    const byRoute = new Map<string, DeathClaim[]>();
    for (const report of reports) {
      const death = deathBefore(run, report);
      if (death === undefined) continue;
      const route = `${report.by} ${report.to} ${report.dead} ${death.fromMs}`;
      byRoute.set(route, [...(byRoute.get(route) ?? []), report]);
    }
    const violations = [...byRoute.values()].flatMap((repeated): CheckViolation[] => {
      const [first] = repeated;
      if (first === undefined || repeated.length <= reportsMax) return [];
      const saw = `${first.by} reported ${first.dead} to ${first.to} ${repeated.length} times`;
      return [{ saw, evidence: repeated.map(({ event }) => event) }];
    });
    const passMessage = reports.length > 0 ? 'no peer reported a death again and again' : undefined;
    const unknownMessage = 'no peer has reported a dead node';
    const missing = missingReport(run);
    return { violations, passMessage, unknownMessage, missing };
  },
});

/**
 * The exit that a report is about. A suspended process can be found and lost again, and a seed that
 * has been away must be told again.
 */
function deathBefore(run: Run, { dead, by, to, event }: DeathClaim): Downtime | undefined {
  const death = run.availability
    .downtimesIn(dead, event.atMs, event.atMs)
    .find(({ hasEnded, event: { kind } }) => hasEnded && kind !== 'started');
  if (death === undefined || to === undefined) return undefined;
  const couldHear =
    run.wasUp(to, death.fromMs, event.atMs) &&
    !run.cuts.separated(by, to, death.fromMs, event.atMs);
  return couldHear ? death : undefined;
}

const reportsWellFormed = invariantCheck({
  rules: ['A11'],
  expected:
    'A dead-node message has the dead node as the seeds list it, the time, and the reporter.',
  reads: 'seed',
  takes: {},
  isLoadIndependent: true,
  inspect(run) {
    const judgedPeers = new Set(run.peers);
    const reports = run.reports.all.filter(({ reporter }) => judgedPeers.has(reporter));
    const violations = reports.flatMap((report): CheckViolation[] => {
      const error = reportErrorOf(report, run);
      return error === undefined ? [] : [{ saw: error, evidence: [report.event] }];
    });
    return {
      violations,
      passMessage:
        reports.length > 0
          ? 'every dead-node message has the dead node, the time and the reporter'
          : undefined,
      unknownMessage: 'no peer has sent a readable dead-node message',
      missing: missingReport(run),
    };
  },
});

/** The error in a report; undefined if it is correct. */
function reportErrorOf({ reporter, dead, message }: DeadNodeReport, run: Run): string | undefined {
  // An address that no seed has listed is the ephemeral address of a connection.
  if (dead?.includes(':') === true && !run.lists.listedPeers.has(dead)) {
    return `${reporter} reported ${dead}, an address that no seed has listed`;
  }
  const { by, lacks } = message;
  const subject = dead ?? 'a node';
  if (lacks !== undefined)
    return `the dead-node message of ${reporter} about ${subject} lacks ${lacks}`;
  const isOther = by !== reporter && run.nodes.some(({ name }) => name === by);
  return isOther ? `${reporter} reported ${subject} in the name of ${by}` : undefined;
}

const threeMissesFirst = invariantCheck({
  rules: ['A11'],
  expected: 'A node is reported dead after three missed liveness requests in a row, not earlier.',
  reads: 'seed',
  takes: { about: 'the dead nodes (default: all)' },
  inspect(run) {
    const earliestMs = earliestReportMs(run.timing);
    const reports = deathClaimsIn(run, run.sinceMs).flatMap((report) => {
      if (run.about?.includes(report.dead) === false) return [];
      const { atMs } = report.event;
      const downtimes = run.availability.downtimesIn(report.dead, atMs, atMs);
      const death = downtimes.find(({ event }) => event.kind !== 'started');
      return death === undefined ? [] : [{ report, afterMs: atMs - death.fromMs, death }];
    });
    const violations = reports
      .filter(({ afterMs }) => afterMs < earliestMs)
      .map(({ report, afterMs, death }) => ({
        saw: `${report.by} reported ${report.dead} only ${formatSeconds(afterMs)} after its death`,
        evidence: [report.event, death.event],
      }));
    const earliestReportAfterMs = Math.min(...reports.map(({ afterMs }) => afterMs));
    const mismatch = timingMismatch(run, 'strikes');
    if (mismatch !== undefined && reports.length > 0) {
      const events = reports.map(({ report }) => report.event);
      violations.push({ saw: mismatch.saw, evidence: events });
    }
    return {
      violations,
      passMessage:
        reports.length > 0
          ? `the first report came ${formatSeconds(earliestReportAfterMs)} after the death`
          : undefined,
      unknownMessage: 'no peer has reported a dead node',
      missing: missingReport(run),
    };
  },
});

const notReported = invariantCheck({
  rules: ['A11'],
  expected: 'No live node is reported dead.',
  reads: 'seed',
  takes: { about: 'the live nodes (default: all peers)' },
  inspect(run) {
    const liveNodes = run.checked('peer');
    const violations = deathClaimsIn(run, run.sinceMs)
      .filter(
        ({ dead, by, event }) =>
          liveNodes.includes(dead) && !isSuspicionJustified(run, dead, event.atMs, by),
      )
      .map(({ dead, by, event }) => ({ saw: `${by} reported ${dead} as dead`, evidence: [event] }));
    const canTell = run.wireComplete || notObservable(run, 'peer', 'reported') === undefined;
    return {
      violations,
      passMessage:
        canTell && liveNodes.length > 0 ? `no peer reported ${formatNames(liveNodes)}` : undefined,
      unknownMessage: canTell
        ? 'no peer runs'
        : 'neither the messages nor the logs show which nodes are reported',
    };
  },
});

export const deathReportChecks = {
  'reports-dead': reportsDead,
  'reports-to-all-its-seeds': reportsToAllItsSeeds,
  'reports-once': reportsOnce,
  'reports-well-formed': reportsWellFormed,
  'three-misses-first': threeMissesFirst,
  'not-reported': notReported,
} as const satisfies Record<string, Check>;
