/**
 * Peers forward a message to all their other neighbors, not back, and not twice (A8, A9). Only
 * certain cases count: neighbors that were there before and after, and messages that cannot have
 * arrived in another way.
 */

import { pluralize } from '@hearsay/common/pluralize';
import type { NodeName } from '../../history/run-event.js';
import type { Check } from '../check.js';
import {
  type CheckViolation,
  formatNames,
  type Inspection,
  invariantCheck,
  wireUnreadable,
} from '../check-helpers.js';
import { missingGossip } from '../inactivity.js';
import { authorsOf, mayBeCoAuthor, messagesIndistinct } from '../projections/message-delivery.js';
import {
  isAmbiguous,
  type MessageCopy,
  type MessageTrace,
  namesAuthor,
} from '../projections/message-traces.js';
import type { Run } from '../run.js';

/**
 * Both ends of a link must be there for one gossip interval before a missing message counts. The
 * minimum is for short intervals on busy machines.
 */
const forwardMsMin = 1_000;
const forwardMsMax = 2_000;
/** Both ends know of a new connection by then. */
const newNeighborMs = 300;

interface Participants {
  /** The peers that the check is about. */
  readonly checked: ReadonlySet<NodeName>;
  /** The peers that the lab started. */
  readonly started: ReadonlySet<NodeName>;
  /** All peers, with the guests. */
  readonly all: ReadonlySet<NodeName>;
}

/** Checks each message that was not part of a flood. */
function inspectMessages(
  run: Run,
  violationsOf: (trace: MessageTrace, participants: Participants) => CheckViolation[],
): Inspection {
  const unknownMessage = run.showsSenders ? messagesIndistinct(run)?.saw : wireUnreadable;
  if (unknownMessage !== undefined)
    return { violations: [], passMessage: undefined, unknownMessage };
  const peers = run.checked('peer');
  const started = new Set(run.peers);
  const all = new Set(run.allPeers);
  const traces = run.traces.all.filter(
    ({ first, copies }) => copies.length > 0 && !run.floods.overlap(first.atMs, first.atMs),
  );
  const violations: CheckViolation[] = [];
  let inspectedCount = 0;
  for (const trace of traces) {
    const { id, arrivals, authors } = trace;
    // If several peers seem to have made a message that names its author, it was misread.
    if (!isAmbiguous(id) && authorsOf(run, trace).length !== 1) continue;
    const certainPeers = new Set(peers.filter((peer) => !mayBeCoAuthor(run, trace, peer)));
    violations.push(...violationsOf(trace, { checked: certainPeers, started, all }));
    if ([...certainPeers].some((peer) => arrivals.has(peer) && !authors.has(peer)))
      inspectedCount += 1;
  }
  return {
    violations,
    passMessage:
      inspectedCount > 0 ? `this held for ${pluralize(inspectedCount, 'message')}` : undefined,
    unknownMessage:
      traces.length > 0
        ? 'for no message is it certain which peers forwarded it and which made it'
        : 'no peer sent a message',
    missing: missingGossip(run),
  };
}

const forwardsToNeighbors = invariantCheck({
  rules: ['A8'],
  expected: 'A peer forwards each new message to all its other neighbors.',
  reads: 'peer',
  takes: { about: 'the peers (default: all)' },
  inspect: (run) =>
    inspectMessages(run, (trace, participants) =>
      [...trace.arrivals.values()]
        .filter(({ from, to }) => participants.checked.has(to) && participants.started.has(from))
        .flatMap((arrival) => missingForwards(run, trace, arrival, participants)),
    ),
});

/**
 * The neighbors that a peer did not forward a message to. Messages of guests are excluded: they may
 * be malformed on purpose, and have a check of their own.
 */
function missingForwards(
  run: Run,
  { id, authors, copies }: MessageTrace,
  arrival: MessageCopy,
  { all }: Participants,
): CheckViolation[] {
  const { from: sender, to: peer, atMs } = arrival;
  const { gossipMs } = run.timing;
  const untilMs = atMs + Math.min(forwardMsMax, Math.max(forwardMsMin, gossipMs));
  const isJudged = untilMs <= run.nowMs && !authors.has(peer) && run.wasUp(peer, atMs, untilMs);
  if (!isJudged) return [];
  return [...run.neighbors.allOf(peer)].flatMap(([other, periods]) => {
    if (other === sender || authors.has(other) || !all.has(other)) return [];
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
    return [{ saw, evidence: [arrival, period.lastMessage] }];
  });
}

const notBackToSender = invariantCheck({
  rules: ['A8'],
  expected: 'A peer does not send a message back to the neighbor that it came from.',
  reads: 'peer',
  takes: { about: 'the peers (default: all)' },
  isLoadIndependent: true,
  inspect: (run) =>
    inspectMessages(run, (trace, { checked }) =>
      [...checked].flatMap((peer) => sentBack(run, trace, peer) ?? []),
    ),
});

/**
 * Whether a peer sent a message back. Copies from several neighbors may arrive before it sends its
 * first, in another order than the lab sees. One of them was first, so a peer that sends the
 * message to all of them has certainly sent it back.
 */
function sentBack(run: Run, trace: MessageTrace, peer: NodeName): CheckViolation | undefined {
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
      !run.dials.areParallel(copy.connection, sources.get(copy.to)?.connection ?? 0) &&
      sources.has(copy.to) &&
      isFirstForwarding(trace, copy, sources),
  );
  const [back] = returned;
  const isCertain =
    back !== undefined &&
    // A restarted peer has forgotten which messages it had.
    run.wasUp(peer, before[0]?.atMs ?? 0, back.atMs) &&
    [...sources.keys()].every((source) => returned.some(({ to }) => to === source)) &&
    before.every((copy) => isSenderKnown(run, trace, copy)) &&
    !run.traces.mayHaveArrivedUnread(id, peer, back.atMs);
  if (!isCertain) return undefined;
  const from = formatNames([...sources.keys()]);
  const saw = `${peer} sent a message back to ${from}, where it came from`;
  return { saw, evidence: [back, ...[sources.get(back.to) ?? []].flat()] };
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

/**
 * Whether the receiver of a copy knew which neighbor to leave out: the connection was identified,
 * or the message names its author or its sender.
 */
function isSenderKnown(run: Run, trace: MessageTrace, copy: MessageCopy): boolean {
  return (
    (trace.authors.has(copy.from) && namesAuthor(trace.id)) ||
    run.dials.isSenderKnown(copy) ||
    doTextsNameSenders(trace)
  );
}

/**
 * Whether each sender puts its own address in front of the message. Then the copies of one sender
 * are the same, and those of different senders begin differently.
 */
function doTextsNameSenders({ copies }: MessageTrace): boolean {
  const texts = new Map(copies.map(({ from, text }) => [from, text]));
  const starts = [...texts.values()].map((text) => /^\D{0,9}([\d.]+:\d{4,5})\D/.exec(text)?.[1]);
  return (
    texts.size > 1 &&
    !starts.includes(undefined) &&
    new Set(starts).size === texts.size &&
    copies.every(({ from, text }) => texts.get(from) === text)
  );
}

const oncePerLink = invariantCheck({
  rules: ['A9'],
  expected: 'A message crosses a connection at most once in each direction.',
  reads: 'peer',
  takes: { about: 'the peers that send (default: all)' },
  isLoadIndependent: true,
  inspect: (run) =>
    inspectMessages(run, ({ copies }, participants) => {
      const latest = new Map<string, MessageCopy>();
      return copies.flatMap((copy): CheckViolation[] => {
        const { from, to, atMs, text } = copy;
        if (!participants.checked.has(from)) return [];
        // Messages are only the same if their texts are, whatever their fields.
        const route = `${from} > ${to} ${text}`;
        const earlier = latest.get(route);
        latest.set(route, copy);
        // After a restart or a cut the first copy may have been lost or forgotten.
        const isSame =
          earlier !== undefined &&
          [from, to].every((node) => run.wasUp(node, earlier.atMs, atMs)) &&
          !earlier.lost &&
          !run.dials.areParallel(earlier.connection, copy.connection) &&
          !run.cuts.separated(from, to, earlier.atMs, atMs);
        if (!isSame) return [];
        return [{ saw: `${from} sent the same message to ${to} twice`, evidence: [copy, earlier] }];
      });
    }),
});

const forwardsUnchanged = invariantCheck({
  rules: ['A8'],
  expected: 'A peer forwards a message as it came, with the time of its author.',
  reads: 'peer',
  takes: { about: 'the peers (default: all)' },
  isLoadIndependent: true,
  inspect(run) {
    const peers = new Set(run.checked('peer'));
    const changed = run.restamping.changes.filter(({ peer }) => peers.has(peer));
    const first = new Map(changed.toReversed().map((one) => [one.peer, one]));
    // Whether a peer forwards messages at all is another question.
    const arrived = run.traces.all.filter(({ arrivals }) => arrivals.size > 0);
    const isReadable = run.showsSenders;
    return {
      violations: [...first.values()].map(({ peer, received, sent }) => {
        const change = `it got "${received.text}" and sent "${sent.text}"`;
        const saw = `${peer} changes the time of a message that it forwards: ${change}`;
        return { saw, evidence: [sent, received] };
      }),
      passMessage:
        isReadable && arrived.length > 0
          ? `no peer changed the time of any of ${pluralize(arrived.length, 'message')}`
          : undefined,
      unknownMessage: isReadable ? 'no peer sent a message' : wireUnreadable,
      missing: missingGossip(run),
    };
  },
});

export const forwardingChecks = {
  'forwards-to-neighbors': forwardsToNeighbors,
  'not-back-to-sender': notBackToSender,
  'once-per-link': oncePerLink,
  'forwards-unchanged': forwardsUnchanged,
} as const satisfies Record<string, Check>;
