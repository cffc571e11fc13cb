/**
 * What nodes log about registrations, lists and dead nodes (A13, A14). Without a template, a line
 * counts if it names the right node at the right time.
 */

import { pluralize } from '@hearsay/common/pluralize';
import type { SentPeerList } from '@hearsay/grader/history/peer-lists';
import { type NodeName, type RunEvent, roleOf } from '@hearsay/grader/history/run-event';
import type { CheckResult } from '@hearsay/grader/run/verdict';
import type { Check } from '../check.js';
import { failed, onePassSuffices, passed, unsure } from '../check-helpers.js';
import { livePeerCheck, liveSeedCheck, reportCheck } from '../check-kinds.js';
import { missingRegistrations } from '../inactivity.js';
import { type DeadNode, deathClaimsIn, noDeathReported } from '../projections/deaths.js';
import { type LoggedLine, logDelayMs, wordsIn } from '../projections/log-lines.js';
import { receiptLogsOf } from '../projections/logged-receipts.js';
import { overlayGraphOf } from '../projections/overlay-graph.js';
import type { Registration } from '../projections/registrations.js';
import type { Run } from '../run.js';
import { isByValue, lineUnfindable, logUnavailable, missingLine, noLineFound } from '../unseen.js';
import { listsSentTo, seedsLeftAtOnce } from './peer-lists.js';

const registrationWords = /regist|connect|join|added|new (?:peer|node)/i;
const deathWords = /dead|death|died|down|report|remov|delet/i;
const listWords = /list(?!en)|peers|nodes|union|\bPL\b|(?:rec[ei]|got|from).*seed|seed.*sent/i;
/** Lines that name a listed peer for another reason than the list. */
const trafficWords =
  /connect|neighbo|select|chos|added|live|p[io]ng|beat|gossip|message|sen[dt]|fail|error|dead/i;

/** If one process runs all seeds, they share a log. */
function linesOf(run: Run, node: NodeName, eventName: LoggedLine['event']): readonly LoggedLine[] {
  const { lines, seeds } = run;
  const hasOwn =
    !seeds.includes(node) || lines.hasWrittenSince(node) || lines.of(node, 'other').length > 0;
  return (hasOwn ? [node] : seeds).flatMap((writer) => lines.of(writer, eventName));
}

/** Whether a line is about a node, or about an address that belongs to no known node. */
function mayBeAbout(run: Run, { about }: LoggedLine, node: NodeName): boolean {
  return about === node || !run.isNode(about);
}

/** Whether any seed writes its log while it runs; some programs do so only when they end. */
function hasSeedWritten(run: Run): boolean {
  return run.seeds.some((seed) => run.lines.hasWrittenSince(seed));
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

/** A line with neither a word nor an address, such as a debug counter, records no event. */
function mayRecord(line: LoggedLine, event: RunEvent): boolean {
  return isAt(line, event) && !namesPeer(line) && /\p{L}|[\d.]{4}/u.test(line.text);
}

function notYet(node: NodeName, ...evidence: readonly RunEvent[]): CheckResult {
  return unsure(`${node} has logged nothing yet; it may write its log later`, ...evidence);
}

const registrationsLogged = liveSeedCheck({
  rules: ['A13'],
  expected: 'Each seed logs every registration.',
  showsHabit: true,
  // With few peers a seed may have no registration.
  combine: onePassSuffices,
  needs: (run) => lineUnfindable(run, 'seed', 'registered'),
  judge(run, seed) {
    const sinceMs = run.startMs(seed);
    const due = [...run.registrations.all].filter(
      (one) =>
        one.seed === seed &&
        run.peers.includes(one.peer) &&
        // A seed that hangs up without an answer may not have heard it.
        (one.isAnswered || one.end === undefined) &&
        one.event.atMs >= sinceMs &&
        one.event.atMs + logDelayMs <= run.nowMs,
    );
    if (due.length === 0)
      return missingRegistrations(run) ?? unsure(`no peer has registered with ${seed} yet`);
    if (isByValue(run, 'seed', 'registered')) return due.map((one) => judgeRegistration(run, one));
    const lines = linesOf(run, seed, 'registered');
    const missing = due.find(({ peer }) => !lines.some((line) => mayBeAbout(run, line, peer)));
    if (missing === undefined) return passed(`${seed} logged its registrations`, ...lines);
    const saw = `${seed} did not log the registration of ${missing.peer}`;
    // Where no template knows a line, these may be the registrations of all peers.
    const isUsual = ({ peers = [] }: LoggedLine) =>
      hasSeedWritten(run) && due.some(({ peer }) => peer !== missing.peer && peers.includes(peer));
    const possible = run.lines.possible(seed, names(missing.peer, missing.event.atMs), isUsual);
    if (possible === undefined && !hasSeedWritten(run)) return notYet(seed, missing.event);
    return missingLine(saw, possible, missing.event);
  },
});

function judgeRegistration(run: Run, { seed, peer, event }: Registration): CheckResult {
  const lines = linesOf(run, seed, 'other');
  const line =
    lines.find(names(peer, run.startMs(peer))) ??
    lines.find((one) => mayRecord(one, event) && registrationWords.test(one.text));
  if (line !== undefined) return passed(`${seed} logged its registrations`, line);
  const possible = lines.find((one) => mayRecord(one, event));
  const saw = `${seed} did not log the registration of ${peer}`;
  return noLineFound(run, 'seed', saw, possible, event);
}

const deadMessagesLogged = reportCheck({
  rules: ['A13', 'A14'],
  expected:
    'A dead-node message is logged by the peer that sends it and by the seed that receives it.',
  showsHabit: true,
  none: noDeathReported,
  // A program that reports no death loses the points for reports, not those for its log.
  judge: (run, death) =>
    deathClaimsIn(run, death.atMs)
      .filter(({ dead, event }) => dead === death.node && event.atMs + logDelayMs <= run.nowMs)
      .flatMap(({ by, to, event }) => {
        const unseen = unsure(`it was not seen which seeds got the report of ${death.node}`, event);
        return [by, to].flatMap((one) => (one ? judgeDeathLog(run, one, death, event) : unseen));
      }),
});

function judgeDeathLog(
  run: Run,
  writer: NodeName,
  death: DeadNode,
  report: RunEvent,
): CheckResult | [] {
  const { node, atMs } = death;
  const role = roleOf(writer);
  const eventName = role === 'seed' ? 'dead-heard' : 'reported';
  const subject = `${role === 'seed' ? 'the' : 'its'} report of ${node}`;
  const saw = `${writer} did not log ${subject}`;
  const found = isByValue(run, role, eventName)
    ? deathLinesOf(run, writer, death, report)
    : undefined;
  const line =
    found?.line ??
    linesOf(run, writer, eventName).find((one) => one.atMs >= atMs && mayBeAbout(run, one, node));
  if (line !== undefined) return passed(`${writer} logged ${subject}`, line);
  if (found !== undefined) {
    // Many seeds log only the deaths of the peers that they have listed.
    const isDue =
      role === 'peer' || run.registrations.of(node, 0).some(({ seed }) => seed === writer);
    return isDue ? noLineFound(run, role, saw, found.possible, report) : [];
  }
  const unavailable = logUnavailable(run, role, eventName);
  if (unavailable !== undefined) return unavailable;
  // Lines about misses come earlier.
  const isCandidate = names(node, report.atMs);
  const isMiss = (one: LoggedLine) =>
    names(node, Number.NEGATIVE_INFINITY)(one) && !isCandidate(one);
  const possible = run.lines.possible(writer, isCandidate, isMiss);
  const isLive =
    role === 'seed' ? hasSeedWritten(run) : run.lines.hasWrittenSince(writer, report.atMs);
  return possible || isLive ? missingLine(saw, possible, report) : notYet(writer, report);
}

/** A wording that a node has used before the death, such as that of its list, tells of none. */
function deathLinesOf(run: Run, writer: NodeName, { node, atMs }: DeadNode, report: RunEvent) {
  const lines = [...linesOf(run, writer, 'removed'), ...linesOf(run, writer, 'other')];
  const isEarlier = (line: LoggedLine): boolean => line.atMs < atMs - earlyLineMs;
  const usual = new Set(lines.filter(isEarlier).map(wordsIn));
  const later = lines.filter((line) => !isEarlier(line));
  const isNamed = ({ about, peers = [] }: LoggedLine) => about === node || peers.includes(node);
  const isPossible = (line: LoggedLine) => isNamed(line) || mayRecord(line, report);
  // A peer reports what it has just noticed, whatever it calls that.
  const isNotice = (line: LoggedLine) =>
    roleOf(writer) === 'peer' && isNamed(line) && isAt(line, report) && !usual.has(wordsIn(line));
  return {
    line: later.find((one) => isNotice(one) || (isPossible(one) && deathWords.test(one.text))),
    possible: later.find((one) => isPossible(one) && !usual.has(wordsIn(one))),
  };
}

const listsLogged = livePeerCheck({
  rules: ['A14'],
  expected: 'Each peer logs the list of each of its seeds.',
  showsHabit: true,
  none: 'no peer got a list',
  judge(run, peer) {
    const lines = run.currentLines(peer, 'list');
    // Programs need not log an empty list.
    const lists = listsSentTo(run, peer).filter(({ peers }) => peers.some((one) => one !== peer));
    const seeds = new Map(lists.map(({ seed, event }) => [seed, event]));
    if (seeds.size === 0 && lines.length === 0) return missingRegistrations(run) ?? [];
    const seedCount = pluralize(seeds.size, 'seed');
    const saw = `${peer} got lists from ${seedCount} and logged ${lines.length}`;
    const left = seedsLeftAtOnce(run, peer);
    const certain = [...seeds.keys()].filter((seed) => !left.has(seed));
    if (lines.length >= (certain.length || seeds.size)) return passed(saw, ...lines);
    // One line may have the peers of all lists.
    const written = new Set(lines.flatMap((line) => line.peers ?? []));
    const areThere = lists.every(({ peers }) =>
      peers.every((one) => one === peer || written.has(one)),
    );
    if (areThere) return passed(`${peer} logged the peers of all its lists`, ...lines);
    if (isByValue(run, 'peer', 'list')) return judgeListLines(run, peer, lists);
    const unavailable = logUnavailable(run, 'peer', 'list');
    if (unavailable !== undefined) return unavailable;
    if (!run.lines.hasWrittenSince(peer)) return notYet(peer, ...seeds.values());
    const hasList = ({ peers: named = [] }: LoggedLine) =>
      lists.some(({ peers }) => peers.every((one) => one === peer || named.includes(one)));
    return missingLine(saw, run.lines.of(peer, 'other').find(hasList), ...seeds.values());
  },
});

function judgeListLines(run: Run, peer: NodeName, lists: readonly SentPeerList[]): CheckResult {
  const listed = lists.flatMap(({ peers }) =>
    peers.filter((one) => one !== peer && run.isNode(one)),
  );
  const receipts = new Set(receiptLogsOf(run, peer).flatMap((log) => log.map(wordsIn)));
  const events = lists.map(({ event }) => event);
  const sinceMs = Math.min(...events.map(({ atMs }) => atMs));
  const lines = [...run.lines.of(peer, 'union'), ...run.lines.of(peer, 'other')].filter(
    (line) =>
      listed.some((one) => names(one, sinceMs)(line)) &&
      (listWords.test(line.text) || !(trafficWords.test(line.text) || receipts.has(wordsIn(line)))),
  );
  const isLogged = (one: NodeName) => lines.some(({ peers }) => peers?.includes(one));
  if (lines.length > 0 && listed.every(isLogged))
    return passed(`${peer} logged the peers of all its lists`, ...lines);
  // A peer may log its lists only when it has them all and begins to dial.
  const dials = listed.flatMap((one) => run.dials.firstFrom(peer, one) ?? []);
  if (!dials.some(({ atMs }) => atMs + logDelayMs <= run.nowMs))
    return unsure(`${peer} has neither logged nor dialed the peers of its lists`, ...events);
  const saw = `${peer} did not log the lists of its seeds`;
  return noLineFound(run, 'peer', saw, lines[0], ...events);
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
  needs: (run) => logUnavailable(run, 'peer', 'cut-off'),
  judge(run, peer) {
    const periods = [...run.neighbors.allOf(peer).values()].flat();
    if (overlayGraphOf(run).get(peer)?.size !== 0 || periods.length === 0) return [];
    const lines = run.lines.of(peer, 'cut-off');
    const receivedMs = lastReceivedMs(run, peer);
    const line = lines.find(({ atMs }) => atMs >= receivedMs);
    if (line !== undefined) return [passed(`${peer} logged that it is cut off`, line)];
    const events = periods.map(({ event }) => event);
    return [failed(`${peer} did not log that it lost its last neighbor`, ...events)];
  },
});

export const membershipLogChecks = {
  'registrations-logged': registrationsLogged,
  'dead-messages-logged': deadMessagesLogged,
  'lists-logged': listsLogged,
  'cut-off-logged': cutOffLogged,
} as const satisfies Record<string, Check>;
