/** What seeds log, and what both sides log about dead nodes (A13, A14). */

import type { NodeName } from '../../history/run-event.js';
import type { Check, CheckResult } from '../check.js';
import {
  deathCheck,
  failed,
  livePeerCheck,
  liveSeedCheck,
  logUnavailable,
  missingLine,
  onePassSuffices,
  passed,
  unsure,
} from '../check-helpers.js';
import { missingOr, missingRegistrations } from '../inactivity.js';
import { type DeadNode, type DeathClaim, deathClaimsIn } from '../projections/deaths.js';
import type { LoggedLine } from '../projections/log-lines.js';
import { overlayGraphOf } from '../projections/overlay-graph.js';
import type { Run } from '../run.js';

/** The time until a line is written and the lab has read it. */
const logDelayMs = 1_000;

/** The log lines of a seed. If one process runs all seeds, they share a log. */
function linesOfSeed(
  run: Run,
  seed: NodeName,
  eventName: 'registered' | 'dead-heard',
): readonly LoggedLine[] {
  const lines = run.lines;
  if (lines.hasAny(seed)) return lines.of(seed, eventName);
  return run.seeds.flatMap((other) => lines.of(other, eventName));
}

/** Whether a line is about a node, or about an address that belongs to no known node. */
function mayBeAbout(run: Run, { about }: LoggedLine, node: NodeName): boolean {
  return about === node || !run.nodes.some(({ name }) => name === about);
}

/** Whether any seed writes its log while it runs; some programs do so only when they end. */
function hasSeedWritten(run: Run): boolean {
  return run.seeds.some((seed) => run.lines.hasAny(seed));
}

/** How long before an event is seen on the wire its log line may have been read. */
const earlyLineMs = 300;

/** Whether a line is from the time of an event or later, and about a node. */
function names(node: NodeName, atMs: number): (line: LoggedLine) => boolean {
  return ({ peers = [], atMs: writtenMs }) =>
    peers.includes(node) && writtenMs >= atMs - earlyLineMs;
}

/** Where no seed has written a known line, a line that is missing may come later. */
function unlessSilent(run: Run, seed: NodeName, missing: CheckResult): CheckResult {
  if (missing.verdict !== 'fail' || hasSeedWritten(run)) return missing;
  return unsure(`${seed} has logged nothing yet; it may write its log later`, ...missing.evidence);
}

const registrationsLogged = liveSeedCheck({
  rules: ['A13'],
  expected: 'Each seed logs every registration.',
  // With few peers a seed may have no registration.
  combine: onePassSuffices,
  judge(run) {
    const unavailable = logUnavailable(run, 'seed', 'registered');
    if (unavailable !== undefined) return unavailable;
    const peers = run.peers;
    return (seed) => {
      const sinceMs = run.startMs(seed);
      const due = [...run.registrations.all].filter(
        (one) =>
          one.seed === seed &&
          peers.includes(one.peer) &&
          // A seed that hangs up without an answer may not have heard it.
          (one.isAnswered || one.end === undefined) &&
          one.event.atMs >= sinceMs &&
          one.event.atMs + logDelayMs <= run.nowMs,
      );
      if (due.length === 0)
        return missingOr(missingRegistrations(run), `no peer has registered with ${seed} yet`);
      const lines = linesOfSeed(run, seed, 'registered');
      const missing = due.find(({ peer }) => !lines.some((line) => mayBeAbout(run, line, peer)));
      if (missing === undefined) return passed(`${seed} logged its registrations`, ...lines);
      const saw = `${seed} did not log the registration of ${missing.peer}`;
      // Where no template knows a line, these may be the registrations of all peers.
      const isUsual = ({ peers = [] }: LoggedLine) =>
        hasSeedWritten(run) &&
        due.some(({ peer }) => peer !== missing.peer && peers.includes(peer));
      const possible = run.lines.possible(seed, names(missing.peer, missing.event.atMs), isUsual);
      return unlessSilent(run, seed, missingLine(saw, possible, missing.event));
    };
  },
});

const deadMessagesLogged = deathCheck({
  rules: ['A13', 'A14'],
  expected:
    'A dead-node message is logged by the peer that sends it and by the seed that receives it.',
  none: 'no peer has reported a dead node',
  // A program that reports no death loses the points for reports, not those for its log.
  judge: (run) => (death) =>
    deathClaimsIn(run, death.atMs)
      .filter(({ dead, event }) => dead === death.node && event.atMs + logDelayMs <= run.nowMs)
      .flatMap((claim) => [judgeReporterLog(run, death, claim), judgeSeedLog(run, death, claim)]),
});

function judgeReporterLog(
  run: Run,
  { node, atMs }: DeadNode,
  { by, event }: DeathClaim,
): CheckResult {
  const lines = run.lines.of(by, 'reported');
  const line = lines.find((one) => one.atMs >= atMs && mayBeAbout(run, one, node));
  if (line !== undefined) return passed(`${by} logged its report of ${node}`, line);
  const unavailable = logUnavailable(run, 'peer', 'reported');
  if (unavailable !== undefined) return unavailable;
  const saw = `${by} did not log its report of ${node}`;
  const missing = missingDeathLine(run, by, node, event, saw);
  if (missing.verdict !== 'fail' || run.lines.hasWrittenSince(by, event.atMs)) return missing;
  return unsure(`${by} has logged nothing since its report of ${node}`, event);
}

function judgeSeedLog(run: Run, { node, atMs }: DeadNode, { to, event }: DeathClaim): CheckResult {
  if (to === undefined)
    return unsure(`it was not seen which seeds got the report of ${node}`, event);
  const lines = linesOfSeed(run, to, 'dead-heard');
  const line = lines.find((one) => one.atMs >= atMs && mayBeAbout(run, one, node));
  if (line !== undefined) return passed(`${to} logged the report of ${node}`, line);
  const unavailable = logUnavailable(run, 'seed', 'dead-heard');
  if (unavailable !== undefined) return unavailable;
  const saw = `${to} did not log the report of ${node}`;
  return unlessSilent(run, to, missingDeathLine(run, to, node, event, saw));
}

/** Fails unless a line that no template knows may be the one. Lines about misses come earlier. */
function missingDeathLine(
  run: Run,
  writer: NodeName,
  dead: NodeName,
  report: DeathClaim['event'],
  saw: string,
): CheckResult {
  const isCandidate = names(dead, report.atMs);
  const isAboutDead = names(dead, Number.NEGATIVE_INFINITY);
  const possible = run.lines.possible(
    writer,
    isCandidate,
    (line) => isAboutDead(line) && !isCandidate(line),
  );
  return missingLine(saw, possible, report);
}

/**
 * When a peer last received a message from a neighbor. It may log the loss of its last neighbor
 * from then on, before the lab notices that the neighbor's process has exited.
 */
function lastReceivedMs(run: Run, peer: NodeName): number {
  const times = [...run.neighbors.allOf(peer).keys()].map((other) => {
    const period = run.neighbors.of(other, peer).at(-1);
    return period?.lastMessage?.atMs ?? period?.fromMs ?? 0;
  });
  return Math.max(0, ...times);
}

const cutOffLogged = livePeerCheck({
  rules: ['A14'],
  expected: 'A peer that has lost its last neighbor logs that it is cut off.',
  takes: { about: 'the peers that are cut off (default: all)' },
  none: 'no peer has lost all neighbors',
  judge(run) {
    const unavailable = logUnavailable(run, 'peer', 'cut-off');
    if (unavailable !== undefined) return unavailable;
    const graph = overlayGraphOf(run);
    return (peer) => {
      const periods = [...run.neighbors.allOf(peer).values()].flat();
      if (graph.get(peer)?.size !== 0 || periods.length === 0) return [];
      const lines = run.lines.of(peer, 'cut-off');
      const receivedMs = lastReceivedMs(run, peer);
      const line = lines.find(({ atMs }) => atMs >= receivedMs);
      if (line !== undefined) return [passed(`${peer} logged that it is cut off`, line)];
      const events = periods.map(({ event }) => event);
      return [failed(`${peer} did not log that it lost its last neighbor`, ...events)];
    };
  },
});

export const membershipLogChecks = {
  'registrations-logged': registrationsLogged,
  'dead-messages-logged': deadMessagesLogged,
  'cut-off-logged': cutOffLogged,
} as const satisfies Record<string, Check>;
