/**
 * Peers forward a message to all their other neighbors, not back, and not twice (A8, A9). Only
 * certain cases count: neighbors that were there before and after, and messages that cannot have
 * arrived in another way.
 */

import { pluralize } from '@hearsay/common/pluralize';
import { formatNames } from '@hearsay/grader/history/excerpts';
import type { NodeName } from '@hearsay/grader/history/run-event';
import type { CheckResult } from '@hearsay/grader/run/verdict';
import { type Check, evidenceMax } from '../check.js';
import { allMustPass, failed, held, notApplicable, omitted } from '../check-helpers.js';
import { type Inspection, invariantCheck } from '../check-kinds.js';
import { missingGossip } from '../inactivity.js';
import { authorsOf, mayBeCoAuthor, messagesIndistinct } from '../projections/message-delivery.js';
import { isAmbiguous, type MessageCopy, type MessageTrace } from '../projections/message-traces.js';
import type { Run } from '../run.js';
import { wireUnreadable } from '../unseen.js';

/**
 * Both ends of a link must be there for one gossip interval before a missing message counts. The
 * minimum is for short intervals on busy machines.
 */
const forwardMsMin = 1_000;
const forwardMsMax = 2_000;
/** Both ends know of a new connection by then. */
const newNeighborMs = 300;

/** Fewer messages that no peer forwards may be chance. */
const keptMessagesMin = 3;

/**
 * Checks each message that was not part of a flood, at each peer that it reached. The check passes
 * only if a peer has forwarded a message.
 */
function inspectMessages(
  run: Run,
  violationsOf: (trace: MessageTrace, peer: NodeName) => CheckResult | CheckResult[] | undefined,
): Inspection | CheckResult {
  const unobservable = wireUnreadable(run, run.showsSenders) ?? messagesIndistinct(run);
  if (unobservable !== undefined) return unobservable;
  const peers = run.checked('peer');
  const violations: CheckResult[] = [];
  const forwarded: MessageCopy[] = [];
  for (const trace of run.traces.all) {
    const { id, first, authors, copies } = trace;
    if (copies.length === 0 || run.floods.overlap(first.atMs, first.atMs)) continue;
    // If several peers seem to have made a message that names its author, it was misread.
    if (!isAmbiguous(id) && authorsOf(run, trace).length !== 1) continue;
    const certain = peers.filter((peer) => !mayBeCoAuthor(run, trace, peer));
    violations.push(...certain.flatMap((peer) => violationsOf(trace, peer) ?? []));
    const forward = copies.find(({ from }) => certain.includes(from) && !authors.has(from));
    if (forward !== undefined) forwarded.push(forward);
  }
  const count = pluralize(forwarded.length, 'forwarded message');
  return {
    results: [...violations, ...held(`this held for ${count}`, forwarded)],
    unknownMessage: 'for no message is it certain that a peer forwarded it',
    missing: missingGossip(run) ?? missingForwarding(run),
  };
}

/** No peer has ever sent on a message, though some had another neighbor to send it to. */
function missingForwarding(run: Run): CheckResult | undefined {
  const { all } = run.traces;
  if (all.some(({ copies, authors }) => copies.some(({ from }) => !authors.has(from))))
    return undefined;
  const kept = all
    .flatMap(({ arrivals }) => [...arrivals.values()])
    .filter(
      ({ from, to, atMs }) =>
        run.peers.includes(to) &&
        atMs + forwardMsMax <= run.nowMs &&
        run.peers.some((other) => other !== from && run.neighbors.between(to, other, atMs)),
    );
  if (kept.length < keptMessagesMin || run.unreadTo('peer').length > 0) return undefined;
  const saw = `the peers got ${kept.length} messages and forwarded none of them as it came`;
  return omitted(saw, ...kept.slice(0, evidenceMax));
}

const forwardsToNeighbors = invariantCheck({
  rules: ['A8'],
  expected: 'A peer forwards each new message to all its other neighbors.',
  showsHabit: true,
  reads: 'peer',
  inspect: (run) => inspectMessages(run, (trace, peer) => missingForwards(run, trace, peer)),
});

/**
 * The neighbors that a peer did not forward a message to. Messages of guests are excluded: they may
 * be malformed on purpose, and have a check of their own.
 */
function missingForwards(run: Run, trace: MessageTrace, peer: NodeName): CheckResult[] {
  const { id, authors, arrivals, copies } = trace;
  const arrival = arrivals.get(peer);
  if (arrival === undefined || !run.peers.includes(arrival.from)) return [];
  const { from: sender, atMs } = arrival;
  const { gossipMs } = run.timing;
  const untilMs = atMs + Math.min(forwardMsMax, Math.max(forwardMsMin, gossipMs));
  const isJudged = untilMs <= run.nowMs && !authors.has(peer) && run.wasUp(peer, atMs, untilMs);
  if (!isJudged) return [];
  return [...run.neighbors.allOf(peer)].flatMap(([other, periods]) => {
    if (other === sender || authors.has(other) || !run.allPeers.includes(other)) return [];
    const period = periods.find(
      ({ fromMs, lastMessage }) =>
        fromMs + newNeighborMs <= atMs && lastMessage !== undefined && lastMessage.atMs >= untilMs,
    );
    // Late is not never: some programs read a message only when the next one comes.
    const wasSent = copies.some(({ from, to }) =>
      from === peer ? to === other : from === other && to === peer,
    );
    const mayBeUnread = run.traces.mayHaveArrivedUnread(id, other, untilMs);
    if (period?.lastMessage === undefined || wasSent || mayBeUnread) return [];
    if (!run.wasUp(other, atMs, untilMs)) return [];
    const saw = `${peer} got a message from ${sender} and did not forward it to ${other}`;
    return failed(saw, arrival, period.lastMessage);
  });
}

const notBackToSender = invariantCheck({
  rules: ['A8'],
  expected: 'A peer does not send a message back to the neighbor that it came from.',
  showsHabit: true,
  reads: 'peer',
  isLoadIndependent: true,
  inspect(run) {
    const found = inspectMessages(run, (trace, peer) => sentBack(run, trace, peer));
    const isMutual = (one: NodeName, other: NodeName): boolean =>
      run.neighbors.of(one, other).length > 0 && run.neighbors.of(other, one).length > 0;
    const isOneWay = !run.peers.some((one) => run.allPeers.some((other) => isMutual(one, other)));
    return isOneWay && 'results' in found && found.results.length > 0
      ? notApplicable('each link carries messages in one direction only')
      : found;
  },
});

/**
 * Whether a peer sent a message back. Copies from several neighbors may arrive before it sends its
 * first, in another order than the lab sees. One of them was first, so a peer that sends the
 * message to all of them has certainly sent it back.
 */
function sentBack(run: Run, trace: MessageTrace, peer: NodeName): CheckResult | undefined {
  const { id, authors, uncertainAuthors, arrivals, copies } = trace;
  if (!arrivals.has(peer) || authors.has(peer) || uncertainAuthors.has(peer)) return undefined;
  const firstSent = copies.findIndex(({ from }) => from === peer);
  const before = copies
    .slice(0, Math.max(0, firstSent))
    .filter(({ to, lost }) => to === peer && !lost);
  const sources = new Map(before.toReversed().map((copy) => [copy.from, copy]));
  const returned = copies.filter(
    (copy) =>
      copy.from === peer &&
      !run.traces.wasRequested(copy) &&
      !run.dials.areParallel(copy.connection, sources.get(copy.to)?.connection ?? 0) &&
      sources.has(copy.to) &&
      isFirstForwarding(trace, copy, sources),
  );
  const [back] = returned;
  const isCertain =
    back !== undefined &&
    // A restarted peer has forgotten which messages it had.
    run.wasUp(peer, before[0]?.atMs ?? 0, back.atMs) &&
    sources.keys().every((source) => returned.some(({ to }) => to === source)) &&
    !run.traces.mayHaveArrivedUnread(id, peer, back.atMs);
  if (!isCertain) return undefined;
  const from = formatNames([...sources.keys()]);
  const saw = `${peer} sent a message back to ${from}, where it came from`;
  return failed(saw, back, sources.get(back.to) ?? back);
}

/**
 * Whether a peer sent a copy when it first forwarded the message. A program that forwards each copy
 * that arrives has another defect, and may rightly send a later one to its first source.
 */
function isFirstForwarding(
  { copies }: MessageTrace,
  { from: peer, atMs }: MessageCopy,
  sources: ReadonlyMap<NodeName, MessageCopy>,
): boolean {
  const sent = copies.filter(({ from }) => from === peer);
  const forwardsEachCopy = new Set(sent.map(({ to }) => to)).size < sent.length;
  const cameAgain = copies.some(
    (copy) => copy.to === peer && !sources.has(copy.from) && copy.atMs < atMs,
  );
  return !(forwardsEachCopy && cameAgain);
}

const oncePerLink = invariantCheck({
  rules: ['A9'],
  expected: 'A message crosses a connection at most once in each direction.',
  showsHabit: true,
  reads: 'peer',
  takes: { about: 'the peers that send (default: all)' },
  isLoadIndependent: true,
  inspect: (run) =>
    inspectMessages(run, ({ copies, authors }, peer) => {
      // Its own message and that of another peer can be alike only because they share an IP.
      if (authors.size > 1 && authors.has(peer)) return undefined;
      const latest = new Map<string, MessageCopy>();
      return copies.flatMap((copy) => {
        const { from, to, atMs, text } = copy;
        if (from !== peer) return [];
        // Messages are only the same if their texts are, whatever their fields.
        const route = `${to} ${text}`;
        const earlier = latest.get(route);
        latest.set(route, copy);
        // After a restart or a cut the first copy may have been lost or forgotten, and a neighbor
        // that requests the message lacks it.
        const isSame =
          earlier !== undefined &&
          run.couldTalk(from, to, earlier.atMs, atMs) &&
          !earlier.lost &&
          !run.traces.wasRequested(copy) &&
          !run.dials.areParallel(earlier.connection, copy.connection);
        return isSame ? failed(`${from} sent the same message to ${to} twice`, copy, earlier) : [];
      });
    }),
});

const forwardsUnchanged = invariantCheck({
  rules: ['A8'],
  expected: 'A peer forwards a message as it came, with the time of its author.',
  showsHabit: true,
  reads: 'peer',
  isLoadIndependent: true,
  inspect(run) {
    const violations = run.checked('peer').flatMap((peer) => {
      const { received, sent } = run.restamping.changes.find((one) => one.peer === peer) ?? {};
      if (received === undefined || sent === undefined) return [];
      const change = `it got "${received.text}" and sent "${sent.text}"`;
      return failed(
        `${peer} changes the time of a message that it forwards: ${change}`,
        sent,
        received,
      );
    });
    return violations.length > 0
      ? allMustPass(violations, '')
      : inspectMessages(run, () => undefined);
  },
});

export const forwardingChecks = {
  'forwards-to-neighbors': forwardsToNeighbors,
  'not-back-to-sender': notBackToSender,
  'once-per-link': oncePerLink,
  'forwards-unchanged': forwardsUnchanged,
} as const satisfies Record<string, Check>;
