/** A node is reported after exactly three missed liveness requests (A11). */

import { formatSeconds } from '@hearsay/common/number-format';
import type { NodeName } from '@hearsay/grader/history/run-event';
import type { CheckResult } from '@hearsay/grader/run/verdict';
import type { Check } from '../check.js';
import { failed, passed, unsure } from '../check-helpers.js';
import { invariantCheck } from '../check-kinds.js';
import { missingReport } from '../inactivity.js';
import {
  type DeadNode,
  deadNodesOf,
  deathClaimsIn,
  deathText,
  noDeathReported,
  type ReportedDeath,
  reportedDeaths,
} from '../projections/deaths.js';
import { missesOf, roundsText } from '../projections/misses.js';
import { tokensOf, wordingOf } from '../projections/text-tokens.js';
import type { Run } from '../run.js';

const threeMissesFirst = invariantCheck({
  rules: ['A11'],
  expected:
    'A node is reported dead after three missed liveness requests in a row, not fewer or more.',
  reads: 'seed',
  takes: { about: 'the dead nodes (default: all)' },
  inspect(run) {
    // Later reporters may have heard of the death from the first.
    const reports = reportedDeaths(run).toReversed();
    const firsts = new Map(reports.map((report) => [report.death, report]));
    const results = [
      ...firsts.values().map((report) => judgeMisses(run, report)),
      ...deadNodesOf(run).flatMap((dead) => judgeUnreported(run, dead)),
    ];
    return { results, unknownMessage: noDeathReported, missing: missingReport(run) };
  },
});

function judgeMisses(run: Run, { by, dead, event, death }: ReportedDeath): CheckResult {
  const { strikes } = run.expectedTiming;
  const { atLeast, atMost, seen, requests } = missesOf(run, by, dead, death, event.atMs);
  const after = `${formatSeconds(event.atMs - death.fromMs)} after ${deathText(death)}`;
  const reported = `${by} reported ${dead} ${after}`;
  const evidence = [event, ...requests, death.event];
  if (atMost < strikes) {
    const rounds = `${atMost > atLeast ? 'at most ' : ''}${roundsText(atMost)}`;
    return failed(`${reported}, after ${rounds} instead of ${strikes}`, ...evidence);
  }
  const saw = `${reported}, after ${roundsText(atLeast)}`;
  if (atLeast === strikes) return passed(saw, ...evidence);
  const suspectedMs = requests[strikes - 1]?.atMs ?? event.atMs;
  const question = questionOf(run, by, death.fromMs, suspectedMs, event.atMs);
  if (atLeast > strikes && question !== undefined)
    return passed(`${saw}; after ${strikes} it had asked ${question.to}`, question, ...evidence);
  if (seen > strikes) return failed(`${saw} instead of ${strikes}`, ...evidence);
  const fewest = Math.min(atLeast, strikes);
  const more = atMost > fewest + 1 ? `up to ${atMost}` : atMost;
  const doubt = `the run does not show whether it had missed ${fewest} or ${more} requests`;
  return { ...unsure(`${reported}, and ${doubt}`, ...evidence), isUncounted: true };
}

/** A frozen node that no peer reports. One round more than the strikes may precede a report. */
function judgeUnreported(run: Run, { node, atMs, downtime }: DeadNode): CheckResult | [] {
  const isReported = deathClaimsIn(run, atMs).some(({ dead }) => dead === node);
  if (downtime?.hasEnded !== false || isReported) return [];
  const isReadable = run.unreadReports(run.peers, atMs).length === 0;
  for (const peer of isReadable ? run.peers : []) {
    const { seen, requests } = missesOf(run, peer, node, downtime, run.nowMs);
    if (seen <= run.expectedTiming.strikes + 1) continue;
    if (questionOf(run, peer, atMs, atMs, run.nowMs) !== undefined) continue;
    const saw = `${peer} has not reported ${node} after ${roundsText(seen)}`;
    return { ...failed(saw, ...requests), isUncounted: true };
  }
  const saw = `the grader has seen no report of ${node}, and so could not count the misses`;
  return { ...unsure(saw, downtime.event), isUncounted: true };
}

/**
 * A message with which a peer may have asked others about a suspect, as the edition of 2026
 * demands. It may go on probing meanwhile. A wording that was usual before the death is no such
 * question.
 */
function questionOf(run: Run, peer: NodeName, diedMs: number, fromMs: number, toMs: number) {
  const all = [...run.index.messages('chatter'), ...run.index.messages('other')];
  const earlier = all.filter(({ atMs }) => atMs < diedMs);
  const usual = new Set(earlier.map((message) => wordingOf(tokensOf(message))));
  const unusual = all.filter((message) => !usual.has(wordingOf(tokensOf(message))));
  const inquiries = run.index.messages('extension').filter(({ message }) => message.isInquiry);
  return [...inquiries, ...unusual].find(
    ({ from, atMs }) => from === peer && atMs > fromMs && atMs < toMs,
  );
}

export const strikeChecks = {
  'three-misses-first': threeMissesFirst,
} as const satisfies Record<string, Check>;
