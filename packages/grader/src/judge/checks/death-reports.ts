/**
 * Dead nodes are reported to all seeds after three missed requests, and live ones are not (A11).
 */

import { formatSeconds } from '@hearsay/common/number-format';
import type { NodeName } from '../../history/run-event.js';
import type { RunHistory } from '../../history/run-history.js';
import type { Check, CheckResult } from '../check.js';
import {
  type CheckViolation,
  checkedNodes,
  deathCheck,
  failed,
  formatNames,
  invariantCheck,
  nodesWithRole,
  notObservable,
  omitted,
  passed,
  timingMismatch,
  unsure,
} from '../check-helpers.js';
import { missingOr, missingReport } from '../inactivity.js';
import { availabilityIn, type Downtime } from '../projections/availability.js';
import { cutsIn } from '../projections/cuts.js';
import {
  type DeadNode,
  type DeadNodeReport,
  type DeathClaim,
  deadNodeReportsIn,
  deadNodesOf,
  deathClaimsIn,
  earliestReportMs,
  isSuspicionJustified,
} from '../projections/deaths.js';
import { neighborPeriodsIn } from '../projections/neighbor-periods.js';
import { peerListsIn } from '../projections/peer-lists.js';
import { registrationsIn } from '../projections/registrations.js';
import { unreadReports } from '../projections/unread-messages.js';

/** Connections may be seen to close this long before the process is seen to have exited. */
const disconnectLeadMs = 1_000;
/** Two connections to a neighbor may break one after the other, and each cause a report. */
const reportsMax = 2;
/** The time in which a peer reports a death to all its seeds. */
const reportingMsMax = 2_000;

const reportsDead = deathCheck({
  rules: ['A11'],
  expected: 'A neighbor of a dead node reports it to a seed.',
  judge: (history, parameters) => (death) => {
    const { node, atMs } = death;
    const report = deathClaimsIn(history, atMs).find(({ dead }) => dead === node);
    if (report !== undefined) {
      const after = formatSeconds(report.event.atMs - atMs);
      const to = report.to ?? 'its seeds';
      return passed(
        `${report.by} reported ${node} to ${to}, ${after} after its death`,
        report.event,
      );
    }
    const unnamed = deadNodeReportsIn(history).all.find(
      ({ dead, event }) => dead === undefined && event.atMs >= atMs,
    );
    if (unnamed !== undefined && deadNodesOf(history, parameters).length === 1) {
      return passed('a dead node was reported by its IP, and only one is dead', unnamed.event);
    }
    const neighbors = liveNeighbors(history, death);
    const unread = unreadReports(history, nodesWithRole(history, 'peer', 'no guests'), atMs);
    if (unread.length > 0)
      return unsure(`no report of ${node} was found, but not all messages can be read`, ...unread);
    if (neighbors.length === 0) {
      const question = `${node} had no live neighbor that was seen`;
      return missingOr(missingReport(history, parameters), question);
    }
    const forMs = formatSeconds(history.nowMs - atMs);
    const neighborText = `${formatNames(neighbors)} had ${node} as a neighbor`;
    const saw = `${neighborText}, but no peer reported its death within ${forMs}`;
    if (history.wireComplete) return failed(saw);
    return notObservable(history, 'peer', 'reported') ?? failed(saw);
  },
});

/** The live peers that had a node as a neighbor when it died. */
function liveNeighbors(history: RunHistory, { node, atMs }: DeadNode): NodeName[] {
  return nodesWithRole(history, 'peer', 'no guests').filter(
    (peer) =>
      peer !== node &&
      availabilityIn(history).wasUp(peer, atMs, history.nowMs) &&
      neighborPeriodsIn(history)
        .of(peer, node)
        .some(({ fromMs, toMs }) => fromMs <= atMs && toMs >= atMs - disconnectLeadMs),
  );
}

const reportsToAllItsSeeds = deathCheck({
  rules: ['A11'],
  expected: 'A peer that reports a dead node reports it to every seed that it is registered with.',
  none: 'no peer has reported a dead node',
  judge(history, parameters) {
    const missing = missingReport(history, parameters);
    if (missing !== undefined) return omitted(missing);
    return ({ node, atMs }) => {
      const reports = deathClaimsIn(history, atMs).filter(({ dead }) => dead === node);
      const reporters = new Map(reports.toReversed().map((report) => [report.by, report]));
      return [...reporters.values()].flatMap(
        (first) => judgeReporter(history, first, reports) ?? [],
      );
    };
  },
});

/**
 * Whether a peer reported a death to all its seeds. @param first its first report of this death.
 */
function judgeReporter(
  history: RunHistory,
  { by, dead, event }: DeathClaim,
  reports: readonly DeathClaim[],
): CheckResult | undefined {
  const availability = availabilityIn(history);
  const untilMs = event.atMs + reportingMsMax;
  if (!availability.wasUp(by, event.atMs, Math.min(untilMs, history.nowMs))) return undefined;
  const all = registrationsIn(history).of(by, availability.runStartMs(by, event.atMs));
  const before = all.filter((one) => one.isAnswered && one.event.atMs <= event.atMs);
  const stillOpen = before.filter(({ end }) => end === undefined || end.atMs > event.atMs);
  // Programs that close their connections to the seeds are still registered.
  const registered = (stillOpen.length > 0 ? stillOpen : before).map(({ seed }) => seed);
  const seeds = [...new Set(registered)].filter(
    (seed) =>
      availability.wasUp(seed, event.atMs, Math.min(untilMs, history.nowMs)) &&
      !cutsIn(history).separated(by, seed, event.atMs, untilMs),
  );
  if (seeds.length === 0) return unsure(`${by} was not registered with a live seed`, event);
  const own = reports.filter((report) => report.by === by);
  const missing = seeds.filter((seed) => !own.some(({ to }) => to === seed));
  const saw =
    `${by} reported ${dead} to ` +
    `${formatNames(seeds.filter((seed) => !missing.includes(seed)))}`;
  const events = own.map((report) => report.event);
  if (missing.length === 0) return passed(saw, ...events);
  const isSure = history.nowMs >= untilMs && unreadReports(history, [by], event.atMs).length === 0;
  return (isSure ? failed : unsure)(`${saw}, but not to ${formatNames(missing)}`, ...events);
}

const reportsOnce = invariantCheck({
  rules: ['A11'],
  expected: 'A peer reports a death to each of its seeds once, not again and again.',
  reads: 'seed',
  takes: { about: 'the dead nodes (default: all)' },
  isLoadIndependent: true,
  inspect(history, parameters) {
    const reports = deathClaimsIn(history, parameters.sinceMs).filter(
      ({ dead, to }) => to !== undefined && parameters.about?.includes(dead) !== false,
    );
    const byRoute = new Map<string, DeathClaim[]>();
    for (const report of reports) {
      const death = deathBefore(history, report);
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
    const missing = missingReport(history, parameters);
    return { violations, passMessage, unknownMessage, missing };
  },
});

/**
 * The exit that a report is about. A suspended process can be found and lost again, and a seed that
 * has been away must be told again.
 */
function deathBefore(
  history: RunHistory,
  { dead, by, to, event }: DeathClaim,
): Downtime | undefined {
  const availability = availabilityIn(history);
  const death = availability
    .downtimesIn(dead, event.atMs, event.atMs)
    .find(({ hasEnded, event: { kind } }) => hasEnded && kind !== 'started');
  if (death === undefined || to === undefined) return undefined;
  const couldHear =
    availability.wasUp(to, death.fromMs, event.atMs) &&
    !cutsIn(history).separated(by, to, death.fromMs, event.atMs);
  return couldHear ? death : undefined;
}

const reportsWellFormed = invariantCheck({
  rules: ['A11'],
  expected:
    'A dead-node message has the dead node as the seeds list it, the time, and the reporter.',
  reads: 'seed',
  takes: {},
  isLoadIndependent: true,
  inspect(history, parameters) {
    const judgedPeers = new Set(nodesWithRole(history, 'peer', 'no guests'));
    const reports = deadNodeReportsIn(history).all.filter(({ reporter }) =>
      judgedPeers.has(reporter),
    );
    const violations = reports.flatMap((report): CheckViolation[] => {
      const error = reportErrorOf(report, history);
      return error === undefined ? [] : [{ saw: error, evidence: [report.event] }];
    });
    return {
      violations,
      passMessage:
        reports.length > 0
          ? 'every dead-node message has the dead node, the time and the reporter'
          : undefined,
      unknownMessage: 'no peer has sent a readable dead-node message',
      missing: missingReport(history, parameters),
    };
  },
});

/** The error in a report; undefined if it is correct. */
function reportErrorOf(
  { reporter, dead, message }: DeadNodeReport,
  history: RunHistory,
): string | undefined {
  // An address that no seed has listed is the ephemeral address of a connection.
  if (dead?.includes(':') === true && !peerListsIn(history).listedPeers.has(dead)) {
    return `${reporter} reported ${dead}, an address that no seed has listed`;
  }
  const { by, lacks } = message;
  const subject = dead ?? 'a node';
  if (lacks !== undefined)
    return `the dead-node message of ${reporter} about ${subject} lacks ${lacks}`;
  const isOther = by !== reporter && history.nodes.some(({ name }) => name === by);
  return isOther ? `${reporter} reported ${subject} in the name of ${by}` : undefined;
}

const threeMissesFirst = invariantCheck({
  rules: ['A11'],
  expected: 'A node is reported dead after three missed liveness requests in a row, not earlier.',
  reads: 'seed',
  takes: { about: 'the dead nodes (default: all)' },
  inspect(history, parameters) {
    const earliestMs = earliestReportMs(history.timing);
    const reports = deathClaimsIn(history, parameters.sinceMs).flatMap((report) => {
      if (parameters.about?.includes(report.dead) === false) return [];
      const { atMs } = report.event;
      const downtimes = availabilityIn(history).downtimesIn(report.dead, atMs, atMs);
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
    const mismatch = timingMismatch(history, 'strikes');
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
      missing: missingReport(history, parameters),
    };
  },
});

const notReported = invariantCheck({
  rules: ['A11'],
  expected: 'No live node is reported dead.',
  reads: 'seed',
  takes: { about: 'the live nodes (default: all peers)' },
  inspect(history, parameters) {
    const liveNodes = checkedNodes(history, parameters, 'peer');
    const violations = deathClaimsIn(history, parameters.sinceMs)
      .filter(
        ({ dead, by, event }) =>
          liveNodes.includes(dead) && !isSuspicionJustified(history, dead, event.atMs, by),
      )
      .map(({ dead, by, event }) => ({ saw: `${by} reported ${dead} as dead`, evidence: [event] }));
    const canTell =
      history.wireComplete || notObservable(history, 'peer', 'reported') === undefined;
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
