/**
 * Live nodes are not reported (A11). A frozen node and one behind a cut are alive, so a report that
 * the scenario's own step has caused fails the check too.
 */

import { formatSeconds } from '@hearsay/common/number-format';
import { formatNames } from '@hearsay/grader/history/excerpts';
import type { NodeName } from '@hearsay/grader/history/run-event';
import { shortestDeadlineOf } from '@hearsay/grader/run/host-load';
import type { CheckResult } from '@hearsay/grader/run/verdict';
import type { Check } from '../check.js';
import { failed, held, unsure } from '../check-helpers.js';
import { invariantCheck } from '../check-kinds.js';
import type { Downtime } from '../projections/availability.js';
import {
  type DeathClaim,
  deathClaimsIn,
  isSuspicionJustified,
  latestReportMs,
  reportedNode,
} from '../projections/deaths.js';
import { missesOf, roundsText } from '../projections/misses.js';
import type { Run } from '../run.js';
import { notObservable } from '../unseen.js';

const notReported = invariantCheck({
  rules: ['A11'],
  expected: 'No live node is reported dead.',
  reads: 'seed',
  takes: { about: 'the nodes that no peer may report (default: all live peers)' },
  needs: (run) => notObservable(run, 'reported'),
  inspect(run) {
    const nodes = run.about ?? run.checked('peer');
    const all = deathClaimsIn(run, 0).filter(({ dead }) => nodes.includes(dead));
    const claims = all.filter(({ event }) => event.atMs >= run.sinceMs);
    const unreported = nodes.filter((node) => claims.every(({ dead }) => dead !== node));
    const since = all.length > claims.length ? ` after ${formatSeconds(run.sinceMs)}` : '';
    const lives = run.index.of('listening').filter(({ node }) => unreported.includes(node));
    const results = [
      ...claims.flatMap((claim) => judgeClaim(run, claim)),
      ...run.reports.flatMap((report) => judgeWithoutPort(run, report)),
      ...unsentReports(run, unreported),
      ...held(`no peer reported ${formatNames(unreported)}${since}`, lives),
    ];
    return { results, unknownMessage: 'no peer has stayed alive' };
  },
});

/** There is no result for a node that was dead, unless the scenario names it. */
function judgeClaim(run: Run, claim: DeathClaim): CheckResult | [] {
  const { dead, by, event } = claim;
  const saw = `${by} reported ${dead} as dead`;
  const sinceMs = event.atMs - latestReportMs(run.timing);
  const downtimes = run.availability.downtimesIn(dead, sinceMs, event.atMs);
  const exit = downtimes.findLast(({ hasEnded }) => hasEnded);
  if (exit !== undefined)
    return run.about ? failed(`${saw}, after its process had ended`, event, exit.event) : [];
  if (run.cuts.separated(dead, by, sinceMs, event.atMs))
    return failed(`${saw}, after the grader had cut their connection`, event);
  const freeze = downtimes.findLast((downtime) => downtime.event.kind === 'stopped');
  if (freeze !== undefined) return judgeFrozen(run, claim, freeze);
  if (isSuspicionJustified(run, dead, event.atMs, by))
    return unsure(`${saw}, which had registered long before it listened`, event);
  return failed(saw, event);
}

/** The result stays open if only the end of the freeze allowed the last miss: it may be late. */
function judgeFrozen(run: Run, { dead, by, event }: DeathClaim, freeze: Downtime): CheckResult {
  const { strikes } = run.expectedTiming;
  const { atMost, requests } = missesOf(run, by, dead, freeze, event.atMs);
  const shorter = { ...freeze, toMs: freeze.toMs - shortestDeadlineOf(run.timing) };
  const isNarrow =
    atMost >= strikes && missesOf(run, by, dead, shorter, event.atMs).atMost < strikes;
  const after = `${formatSeconds(event.atMs - freeze.fromMs)} after the grader had frozen it`;
  const saw = `${by} reported ${dead} as dead ${after}`;
  const evidence = [event, ...requests, freeze.event];
  if (isNarrow) return unsure(`${saw}, but the grader may have resumed it too late`, ...evidence);
  const rounds = roundsText(atMost);
  return failed(atMost < strikes ? `${saw}, after at most ${rounds}` : saw, ...evidence);
}

/** A report that names only an IP is false if its sender could suspect no peer at all. */
function judgeWithoutPort(run: Run, report: Run['reports'][number]): CheckResult | [] {
  const { from, atMs, byValue } = report;
  if (reportedNode(run, report) !== undefined || atMs < run.sinceMs) return [];
  // A typed command may make a peer report itself.
  if (!run.peers.includes(from) || run.linesTypedAt(from, 0, atMs) > 0) return [];
  // A guest may be silent on purpose.
  const mayBeMeant = (node: NodeName): boolean =>
    run.guests.includes(node)
      ? run.registrations.of(node, 0).some(({ event }) => event.atMs < atMs)
      : isSuspicionJustified(run, node, atMs, from);
  if (run.about !== undefined || byValue || run.allPeers.some(mayBeMeant))
    return unsure(`${from} reported a death, and the grader cannot tell whose`, report);
  return failed(`${from} reported a death while all peers were alive`, report);
}

/** A cut may keep a report from the seeds, and so from the wire. */
function unsentReports(run: Run, nodes: readonly NodeName[]): CheckResult[] {
  return run.peers
    .flatMap((peer) => run.lines.of(peer, 'reported'))
    .filter(({ about = '', atMs }) => nodes.includes(about) && atMs >= run.sinceMs)
    .filter(({ node, atMs }) => run.allSeeds.some((seed) => !run.couldTalk(node, seed, atMs, atMs)))
    .map((line) => unsure(`${line.node} logged a report of ${line.about} that no seed got`, line));
}

export const falseReportChecks = {
  'not-reported': notReported,
} as const satisfies Record<string, Check>;
