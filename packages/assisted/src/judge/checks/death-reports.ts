/**
 * Dead nodes are reported to all seeds after three missed requests, and live ones are not (A11).
 */

import { formatSeconds } from '@hearsay/common/number-format';
import { pluralize } from '@hearsay/common/pluralize';
import { formatNames } from '@hearsay/grader/history/excerpts';
import type { NodeName, RunEvent } from '@hearsay/grader/history/run-event';
import type { CheckResult } from '@hearsay/grader/run/verdict';
import type { Check } from '../check.js';
import { failed, passed, unsure } from '../check-helpers.js';
import { deathCheck, invariantCheck } from '../check-kinds.js';
import { missingReport } from '../inactivity.js';
import type { Downtime } from '../projections/availability.js';
import {
  type DeadNode,
  type DeathClaim,
  deadNodesOf,
  deathClaimsIn,
  isSuspicionJustified,
  latestReportMs,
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
const noReport = 'no peer has reported a dead node';

const reportsDead = deathCheck({
  rules: ['A11'],
  expected: 'A neighbor of a dead node reports it to a seed.',
  judge(run, death) {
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
    const slow = run.peers.flatMap((peer) => slowProbes(run, peer, death));
    if (slow.length > 0)
      return unsure(
        `the peers wait so long for each reply of ${node} that no report is due`,
        ...slow.slice(0, 2),
      );
    const neighbors = liveNeighbors(run, death);
    const unread = run.unreadReports(run.peers, atMs);
    if (neighbors.length === 0 && unread.length === 0)
      return missingReport(run) ?? unsure(`${node} had no live neighbor that was seen`);
    const forMs = formatSeconds(run.nowMs - atMs);
    const had = neighbors.length > 0 ? `${formatNames(neighbors)} had it as a neighbor, but ` : '';
    const saw = `${node} was dead; ${had}no peer reported its death within ${forMs}`;
    return notObservable(run, 'reported') ?? unlessUnread(unread, saw);
  },
});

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

const reportsToAllItsSeeds = deathCheck({
  rules: ['A11'],
  expected: 'A peer that reports a dead node reports it to every seed that it is registered with.',
  showsHabit: true,
  judge(run, death) {
    const reports = deathClaimsIn(run, death.atMs).filter(({ dead }) => dead === death.node);
    if (reports.length === 0) return missingReport(run) ?? unsure(noReport);
    const reporters = new Map(reports.toReversed().map((report) => [report.by, report]));
    return [...reporters.values()].flatMap((first) => judgeReporter(run, first, reports) ?? []);
  },
  none: noReport,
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

type ReportedDeath = DeathClaim & { readonly death: Downtime };

/**
 * The reports about the dead nodes of the check, each with the death that it follows. A report may
 * come before the step that kills the node is over.
 */
function reportedDeaths(run: Run): ReportedDeath[] {
  return deathClaimsIn(run, 0).flatMap((claim) => {
    const { dead, event } = claim;
    const downtimes = run.availability.downtimesIn(dead, event.atMs, event.atMs);
    const death = downtimes.find((one) => one.event.kind !== 'started' && one.toMs > run.sinceMs);
    return death === undefined || run.about?.includes(dead) === false ? [] : { ...claim, death };
  });
}

const reportsOnce = invariantCheck({
  rules: ['A11'],
  expected: 'A peer reports a death to each of its seeds once, not again and again.',
  reads: 'seed',
  takes: { about: 'the dead nodes (default: all)' },
  isLoadIndependent: true,
  inspect(run) {
    const reports = reportedDeaths(run).filter(({ to }) => to !== undefined);
    // A suspended process can be lost again, and a seed that was away must be told again.
    const counted = reports.filter(
      ({ by, to = '', event, death }) =>
        death.hasEnded && run.couldTalk(by, to, death.fromMs, event.atMs),
    );
    const routes = Map.groupBy(
      counted,
      (one) => `${one.by} ${one.to} ${one.dead} ${one.death.fromMs}`,
    );
    const violations = [...routes.values()].flatMap((repeated) => {
      const [first] = repeated;
      if (first === undefined || repeated.length <= reportsMax) return [];
      const saw = `${first.by} reported ${first.dead} to ${first.to} ${repeated.length} times`;
      return failed(saw, ...repeated.map(({ event }) => event));
    });
    const passMessage = reports.length > 0 ? 'no peer reported a death again and again' : undefined;
    return { violations, passMessage, unknownMessage: noReport, missing: missingReport(run) };
  },
});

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
    const passMessage = reports.length > 0 ? complete : undefined;
    const unknownMessage = 'no peer has sent a readable dead-node message';
    return { violations, passMessage, unknownMessage, missing: missingReport(run) };
  },
});

const threeMissesFirst = invariantCheck({
  rules: ['A11'],
  expected:
    'A node is reported dead after three missed liveness requests in a row, not fewer or more.',
  reads: 'seed',
  takes: { about: 'the dead nodes (default: all)' },
  inspect(run) {
    const { timing, expectedTiming } = run;
    const reports = reportedDeaths(run);
    // Later reporters may have heard of the death from the first.
    const firsts = new Map(reports.toReversed().map((report) => [report.death, report]));
    const results = [...firsts.values()].map((report) => judgeMisses(run, report));
    const violations = results.filter(({ verdict }) => verdict === 'fail');
    if (timing.strikes !== expectedTiming.strikes && reports.length > 0) {
      const wrong = `the program allows ${timing.strikes} misses, not ${expectedTiming.strikes}`;
      violations.push(failed(wrong, ...reports.map(({ event }) => event)));
    }
    // A program that never notices a frozen node loses other points for that.
    const frozen = deadNodesOf(run).find(
      ({ node }) => run.availability.currentDowntime(node)?.hasEnded === false,
    );
    const passMessage = results[0]?.saw ?? (frozen && `no peer reported ${frozen.node} too early`);
    return { violations, passMessage, unknownMessage: noReport, missing: missingReport(run) };
  },
});

function judgeMisses(run: Run, { by, dead, event, death }: ReportedDeath): CheckResult {
  const { strikes } = run.expectedTiming;
  const { atLeast, atMost, requests } = missesOf(run, by, dead, death, event.atMs);
  const after = formatSeconds(event.atMs - death.fromMs);
  const saw = `${by} reported ${dead} ${after} after its death`;
  const wrong = (count: string): CheckResult =>
    failed(`${saw}, after ${count} instead of ${strikes}`, event, ...requests, death.event);
  const misses = (count: number): string => pluralize(count, 'unanswered request');
  if (atMost < strikes)
    return wrong(`${atMost > requests.length ? 'at most ' : ''}${misses(atMost)}`);
  // In the edition of 2026, a peer asks others before it reports, and may go on probing meanwhile.
  const suspectedMs = requests[strikes - 1]?.atMs ?? event.atMs;
  const hasAskedOthers = [...run.index.messages('chatter'), ...run.index.messages('other')].some(
    ({ from, atMs }) => from === by && atMs > suspectedMs && atMs < event.atMs,
  );
  return atLeast > strikes && !hasAskedOthers ? wrong(misses(atLeast)) : passed(saw);
}

const notReported = invariantCheck({
  rules: ['A11'],
  expected: 'No live node is reported dead.',
  reads: 'seed',
  takes: { about: 'the live nodes (default: all peers)' },
  needs: (run) => notObservable(run, 'reported'),
  inspect(run) {
    const nodes = run.checked('peer');
    const violations = deathClaimsIn(run, run.sinceMs)
      .filter(
        ({ dead, by, event }) =>
          nodes.includes(dead) && !isSuspicionJustified(run, dead, event.atMs, by),
      )
      .map(({ dead, by, event }) => failed(`${by} reported ${dead} as dead`, event));
    for (const report of run.about === undefined ? run.reports : []) {
      if (report.atMs >= run.sinceMs && isFalseWithoutPort(run, report))
        violations.push(
          failed(`${report.from} reported a death while all peers were alive`, report),
        );
    }
    const passMessage = nodes.length > 0 ? `no peer reported ${formatNames(nodes)}` : undefined;
    return { violations, passMessage, unknownMessage: 'no peer runs' };
  },
});

/** A report that names only an IP is false if its sender could suspect no peer at all. */
function isFalseWithoutPort(
  run: Run,
  { from, atMs, message, byValue }: Run['reports'][number],
): boolean {
  if (message.dead !== undefined || byValue || !run.peers.includes(from)) return false;
  // A guest may be silent on purpose, and a typed command may make a peer report itself.
  const mayBeMeant = (node: NodeName): boolean =>
    run.guests.includes(node)
      ? run.registrations.of(node, 0).some(({ event }) => event.atMs < atMs)
      : isSuspicionJustified(run, node, atMs, from);
  return !run.allPeers.some(mayBeMeant) && run.linesTypedAt(from, 0, atMs) === 0;
}

export const deathReportChecks = {
  'reports-dead': reportsDead,
  'reports-to-all-its-seeds': reportsToAllItsSeeds,
  'reports-once': reportsOnce,
  'reports-well-formed': reportsWellFormed,
  'three-misses-first': threeMissesFirst,
  'not-reported': notReported,
} as const satisfies Record<string, Check>;
