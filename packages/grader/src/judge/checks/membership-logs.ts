/**
 * What nodes log about registrations, lists and dead nodes (A13, A14). Without a template, a line
 * counts if it names the right node at the right time.
 */

import { pluralize } from '@hearsay/common/pluralize';
import { type NodeName, type RunEvent, roleOf } from '../../history/run-event.js';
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
import { isByValue, noLineFound } from '../missing-lines.js';
import { type DeadNode, type DeathClaim, deathClaimsIn } from '../projections/deaths.js';
import { type LoggedLine, wordsIn } from '../projections/log-lines.js';
import { receiptLogsOf } from '../projections/logged-receipts.js';
import { overlayGraphOf } from '../projections/overlay-graph.js';
import type { SentPeerList } from '../projections/peer-lists.js';
import type { Registration } from '../projections/registrations.js';
import type { Run } from '../run.js';
import { listsSentTo, seedsLeftAtOnce } from './peer-lists.js';

/** The time until a line is written and the lab has read it. */
const logDelayMs = 1_000;

const registrationWords = /regist|connect|join|added|new (?:peer|node)/i;
const deathWords = /dead|death|died|down|report|remov|delet/i;
const listWords = /list(?!en)|peers|nodes|union|\bPL\b/i;
/** Lines that name a listed peer for another reason than the list. */
const trafficWords =
  /connect|neighbo|accept|added|live|ping|pong|beat|gossip|message|sen[dt]|fail|error|dead|remov/i;

/** The log lines of a seed. If one process runs all seeds, they share a log. */
function linesOfSeed(
  run: Run,
  seed: NodeName,
  eventName: 'registered' | 'dead-heard' | 'removed' | 'other',
): readonly LoggedLine[] {
  const lines = run.lines;
  if (lines.hasAny(seed) || lines.unknownOf(seed).length > 0) return lines.of(seed, eventName);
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

function isAt({ atMs }: LoggedLine, event: RunEvent): boolean {
  return atMs >= event.atMs - earlyLineMs && atMs <= event.atMs + logDelayMs;
}

/** Otherwise a line may name a peer by its IP or by a name of its own. */
function namesPeer({ node, peers = [] }: LoggedLine): boolean {
  return peers.some((one) => one !== node && roleOf(one) === 'peer');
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
    const hasNoTemplate = isByValue(run, 'seed', 'registered');
    const unavailable = logUnavailable(run, 'seed', 'registered');
    if (unavailable !== undefined && !hasNoTemplate) return unavailable;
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
      if (hasNoTemplate) return due.map((one) => judgeRegistration(run, one));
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

function judgeRegistration(run: Run, { seed, peer, event }: Registration): CheckResult {
  const lines = linesOfSeed(run, seed, 'other');
  const line =
    lines.find(names(peer, run.startMs(peer))) ??
    lines.find((one) => isAt(one, event) && !namesPeer(one) && registrationWords.test(one.text));
  if (line !== undefined) return passed(`${seed} logged its registrations`, line);
  const possible = lines.find((one) => isAt(one, event) && !namesPeer(one));
  const saw = `${seed} did not log the registration of ${peer}`;
  return noLineFound(run, 'seed', saw, possible, event);
}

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
  const saw = `${by} did not log its report of ${node}`;
  if (isByValue(run, 'peer', 'reported'))
    return judgeDeathLines(run, by, run.lines.unknownOf(by), { node, atMs }, event);
  const unavailable = logUnavailable(run, 'peer', 'reported');
  if (unavailable !== undefined) return unavailable;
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
  if (isByValue(run, 'seed', 'dead-heard')) {
    const all = [...linesOfSeed(run, to, 'removed'), ...linesOfSeed(run, to, 'other')];
    return judgeDeathLines(run, to, all, { node, atMs }, event);
  }
  const unavailable = logUnavailable(run, 'seed', 'dead-heard');
  if (unavailable !== undefined) return unavailable;
  const saw = `${to} did not log the report of ${node}`;
  return unlessSilent(run, to, missingDeathLine(run, to, node, event, saw));
}

/** A wording that a node has used before the death, such as that of its list, tells of none. */
function judgeDeathLines(
  run: Run,
  writer: NodeName,
  lines: readonly LoggedLine[],
  { node, atMs }: DeadNode,
  report: RunEvent,
): CheckResult {
  const isEarlier = (line: LoggedLine): boolean => line.atMs < atMs - earlyLineMs;
  const usual = new Set(lines.filter(isEarlier).map(wordsIn));
  const later = lines.filter((line) => !isEarlier(line));
  const isNamed = ({ about, peers = [] }: LoggedLine) => about === node || peers.includes(node);
  const isPossible = (line: LoggedLine) =>
    isNamed(line) || (isAt(line, report) && !namesPeer(line));
  // A peer reports what it has just noticed, whatever it calls that.
  const isNotice = (line: LoggedLine) =>
    roleOf(writer) === 'peer' && isNamed(line) && isAt(line, report) && !usual.has(wordsIn(line));
  const line = later.find((one) => isNotice(one) || (isPossible(one) && deathWords.test(one.text)));
  if (line !== undefined) return passed(`${writer} logged the report of ${node}`, line);
  const possible = later.find((one) => isPossible(one) && !usual.has(wordsIn(one)));
  const saw = `${writer} did not log the report of ${node}`;
  return noLineFound(run, roleOf(writer), saw, possible, report);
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

/** A line that no template knows and that has all peers of a list. */
function possibleList(
  run: Run,
  peer: NodeName,
  lists: readonly SentPeerList[],
): LoggedLine | undefined {
  return run.lines.possible(
    peer,
    ({ peers: written = [] }) =>
      lists.some(({ peers }) => peers.every((one) => one === peer || written.includes(one))),
    () => false,
  );
}

const listsLogged = livePeerCheck({
  rules: ['A14'],
  expected: 'Each peer logs the list of each of its seeds.',
  none: 'no peer got a list',
  judge: (run) => (peer) => {
    const lines = run.currentLines(peer, 'list');
    // Programs need not log an empty list.
    const lists = listsSentTo(run, peer).filter(({ peers }) => peers.some((one) => one !== peer));
    const seeds = new Map(lists.map(({ seed, event }) => [seed, event]));
    if (seeds.size === 0 && lines.length === 0) {
      const missing = missingRegistrations(run);
      return missing === undefined ? [] : missingOr(missing, `${peer} got no list`);
    }
    const seedCount = pluralize(seeds.size, 'seed');
    const saw = `${peer} got lists from ${seedCount} and logged ${lines.length}`;
    if (lines.length >= seeds.size) return passed(saw, ...lines);
    const left = seedsLeftAtOnce(run, peer);
    const certain = [...seeds.keys()].filter((seed) => !left.has(seed));
    if (certain.length > 0 && lines.length >= certain.length) return passed(saw, ...lines);
    // One line may have the peers of all lists.
    const written = new Set(lines.flatMap((line) => line.peers ?? []));
    const areThere = lists.every(({ peers }) =>
      peers.every((one) => one === peer || written.has(one)),
    );
    if (areThere) return passed(`${peer} logged the peers of all its lists`, ...lines);
    if (isByValue(run, 'peer', 'list')) return judgeListLines(run, peer, lists);
    const unavailable = logUnavailable(run, 'peer', 'list');
    if (unavailable !== undefined) return unavailable;
    if (!run.lines.hasAny(peer))
      return unsure(`${saw}; it may write its log later`, ...seeds.values());
    return missingLine(saw, possibleList(run, peer, lists), ...seeds.values());
  },
});

function judgeListLines(run: Run, peer: NodeName, lists: readonly SentPeerList[]): CheckResult {
  const listed = new Set(lists.flatMap(({ peers }) => peers.filter((one) => one !== peer)));
  const receipts = new Set(receiptLogsOf(run, peer).flatMap((log) => log.map(wordsIn)));
  const events = lists.map(({ event }) => event);
  const sinceMs = Math.min(...events.map(({ atMs }) => atMs)) - earlyLineMs;
  const later = run.currentLines(peer, 'other').filter(({ atMs }) => atMs >= sinceMs);
  const lines = [...run.currentLines(peer, 'union'), ...later].filter(
    (line) =>
      line.peers?.some((one) => listed.has(one)) &&
      (listWords.test(line.text) || !(trafficWords.test(line.text) || receipts.has(wordsIn(line)))),
  );
  const missing = [...listed].filter((one) => !lines.some(({ peers }) => peers?.includes(one)));
  if (missing.length === 0) return passed(`${peer} logged the peers of all its lists`, ...lines);
  const possible =
    lines[0] ??
    possibleList(
      run,
      peer,
      lists.filter(({ peers }) => peers.length > 2),
    );
  return noLineFound(
    run,
    'peer',
    `${peer} did not log the lists of its seeds`,
    possible,
    ...events,
  );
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
  'lists-logged': listsLogged,
  'cut-off-logged': cutOffLogged,
} as const satisfies Record<string, Check>;
