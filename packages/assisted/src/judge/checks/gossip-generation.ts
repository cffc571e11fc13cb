/** Each peer generates its own messages, at the right times and in the right number (A7). */

import { medianOf } from '@hearsay/common/averages';
import { formatSeconds } from '@hearsay/common/number-format';
import { pluralize } from '@hearsay/common/pluralize';
import { formatNames } from '@hearsay/grader/history/excerpts';
import type { NodeName, RunEvent } from '@hearsay/grader/history/run-event';
import type { CheckResult } from '@hearsay/grader/run/verdict';
import type { Check } from '../check.js';
import { failed, forbidden, held, onePassSuffices, passed, unsure } from '../check-helpers.js';
import { invariantCheck, livePeerCheck } from '../check-kinds.js';
import { missingGossip } from '../inactivity.js';
import { authorsOf, messagesIndistinct } from '../projections/message-delivery.js';
import type { MessageTrace } from '../projections/message-traces.js';
import type { Run } from '../run.js';
import { notObservable, unlessUnread } from '../unseen.js';

/**
 * How much the median interval may differ, which is less than one second in five. Many programs
 * sleep for the interval and then work; the minimum is for short intervals on slow machines.
 */
const gossipToleranceShare = 0.16;
const gossipToleranceMs = 150;
/** Messages that are needed to judge the interval. */
const intervalMessages = 4;
/** A typed line is sent at once and does not count for the interval. */
const typedMessageMs = 1_000;
/** After this many intervals without a message there will be no more. */
const quietIntervals = 2;
/** A program may log a message a moment before its first neighbor is seen. */
const firstSlackMs = 500;

/**
 * The messages that a peer has generated since its process started, in order of time. Its log
 * counts where it shows more than the wire.
 */
export function generatedMessages(run: Run, peer: NodeName): RunEvent[] {
  const sent = run.showsSenders ? run.traces.madeBy(peer) : [];
  const wire = sent.filter(({ atMs }) => atMs >= run.startMs(peer));
  const lines = new Map(run.currentLines(peer, 'made').map((line, at) => [line.id ?? at, line]));
  // Similar log lines may mean something else, so only the wire can show too many.
  const linesMax = (run.showsSenders && run.expectedTiming.gossipCount) || lines.size;
  const logged = [...lines.values()].slice(0, linesMax);
  return logged.length > wire.length ? logged : wire;
}

const gossipOnTime = livePeerCheck({
  rules: ['A7'],
  expected: 'Each peer generates a message of its own at each gossip interval.',
  showsHabit: true,
  combine: onePassSuffices,
  needs: messagesIndistinct,
  judge(run, peer) {
    const { gossipMs, gossipCount } = run.expectedTiming;
    const needed = gossipCount === 0 ? intervalMessages : Math.min(intervalMessages, gossipCount);
    if (needed < 2) return unsure('one message is not enough to judge the interval');
    const made = generatedMessages(run, peer).filter(
      ({ atMs }) => run.linesTypedAt(peer, atMs - typedMessageMs, atMs) === 0,
    );
    if (made.length < needed) return tooFewMessages(run, peer, needed, made);
    const pausesMs = made.slice(1).map(({ atMs }, index) => atMs - (made[index]?.atMs ?? 0));
    const medianMs = medianOf(pausesMs) ?? 0;
    const saw = `${peer} generated a message every ${formatSeconds(medianMs)}`;
    const toleranceMs = Math.max(gossipToleranceMs, gossipMs * gossipToleranceShare);
    const shown = made.slice(0, needed);
    if (Math.abs(medianMs - gossipMs) <= toleranceMs) return passed(saw, ...shown);
    return failed(`${saw} instead of ${formatSeconds(gossipMs)}`, ...shown);
  },
});

/**
 * Too few messages count only if the peer had a neighbor all the time: without one, a program may
 * generate none, or none that can be seen.
 */
function tooFewMessages(run: Run, peer: NodeName, needed: number, made: RunEvent[]): CheckResult {
  const saw = `${peer} generated ${made.length} of ${pluralize(needed, 'message')}`;
  if (!run.showsSenders) return notObservable(run, 'made', false) ?? failed(saw, ...made);
  const sinceMs = run.nowMs - (needed + 1) * run.timing.gossipMs;
  const hadNeighbor = run.allPeers.some(
    (other) =>
      (run.neighbors.at(peer, other, run.nowMs)?.fromMs ?? run.nowMs) <= sinceMs &&
      run.wasUp(other, sinceMs) &&
      !run.wasInterrupted(peer, sinceMs),
  );
  if (hadNeighbor && isFinished(run, made))
    return unlessUnread(run.unreadTo('peer', [peer]), saw, ...made);
  // Where others gossip, a peer without a neighbor has another fault.
  const cause = hadNeighbor ? 'may generate more' : 'has not been connected all the time';
  return missingGossip(run) ?? unsure(`${saw}, and ${cause}`, ...made);
}

function isFinished(run: Run, made: readonly RunEvent[]): boolean {
  return run.nowMs - (made.at(-1)?.atMs ?? 0) >= quietIntervals * run.timing.gossipMs;
}

const gossipCount = livePeerCheck({
  rules: ['A7'],
  expected: 'Each peer generates exactly as many messages as configured.',
  none: 'no peer has had a neighbor since it started',
  combine: onePassSuffices,
  needs: messagesIndistinct,
  judge(run, peer) {
    const wanted = run.expectedTiming.gossipCount;
    if (wanted === 0) return unsure('the peers have no limit for their messages');
    const made = generatedMessages(run, peer);
    if (made.length < wanted) {
      // Other peers run the same program and show it better.
      if (mayHaveUnseenMessages(run, peer, wanted - made.length)) return [];
      return tooFewMessages(run, peer, wanted, made);
    }
    const saw = `${peer} generated ${made.length} of ${pluralize(wanted, 'message')}`;
    const last = made.slice(-1);
    if (made.length > wanted + run.linesTypedAt(peer, run.startMs(peer))) {
      const why = run.timing.gossipCount === 0 ? 'and has no limit' : 'which is too many';
      return forbidden(`${saw}, ${why}`, ...last, ...made);
    }
    if (isFinished(run, made)) return passed(`${saw} and no more`, ...last);
    return unsure(`${saw}, and may generate more`, ...last);
  },
});

/**
 * Whether a peer may have generated messages that could not be observed: the first peer of a
 * network has no neighbor, and many programs gossip all the same.
 */
function mayHaveUnseenMessages(run: Run, peer: NodeName, missing: number): boolean {
  const fromMs = Math.min(
    ...run.allPeers.flatMap((other) => run.neighbors.of(peer, other)[0]?.fromMs ?? []),
  );
  if (!run.showsSenders || fromMs > run.nowMs) return false;
  const dials = run.allPeers.flatMap((other) => run.dials.firstFrom(peer, other) ?? []);
  const unseenMax = 1 + Math.floor((fromMs - run.startMs(peer)) / run.timing.gossipMs);
  return missing <= unseenMax && dials.every(({ atMs }) => atMs > fromMs);
}

const gossipAfterConnecting = invariantCheck({
  rules: ['A7'],
  expected: 'A peer that knows other peers connects to one before it generates its first message.',
  showsHabit: true,
  inspect(run) {
    const firsts = run.checked('peer').flatMap((peer) => {
      const lines = run.lines.of(peer, 'made');
      const [first] = [...run.traces.madeBy(peer).slice(0, 1), ...lines.slice(0, 1)].sort(
        (a, b) => a.atMs - b.atMs,
      );
      // Lines of an earlier run may be read late, and typed lines may be sent at any time.
      const isClear =
        first !== undefined &&
        run.startMs(peer) <= first.atMs &&
        run.linesTypedAt(peer, 0, first.atMs) === 0;
      return isClear ? [{ peer, first }] : [];
    });
    return {
      results: firsts.flatMap(({ peer, first }) => judgeFirstMessage(run, peer, first) ?? []),
      unknownMessage: 'no peer was seen to get a neighbor and to generate a message',
      missing: missingGossip(run),
    };
  },
});

function judgeFirstMessage(run: Run, peer: NodeName, first: RunEvent): CheckResult | undefined {
  if (!run.showsSenders) return judgeFirstLine(run, peer);
  // A peer whose seeds have listed no other peer need not wait.
  const lists = run.lists.all.filter(
    ({ requester, event }) => requester === peer && event.atMs <= first.atMs,
  );
  const knewNoPeers = lists.every(({ peers }) => peers.every((one) => one === peer));
  if (lists.length > 0 && knewNoPeers) return undefined;
  const [contact] = run.allPeers
    .flatMap((other) => [...run.neighbors.of(peer, other), ...run.neighbors.of(other, peer)])
    .map(({ event }) => event)
    .sort((a, b) => a.atMs - b.atMs);
  if (contact === undefined) return undefined;
  const inOrder = passed(`${peer} had a neighbor for its first message`, contact, first);
  if (contact.atMs < first.atMs) return inOrder;
  if (contact.kind === 'said' && contact.from === peer && contact.message.kind === 'gossip') {
    // For programs without connect requests the first message makes the neighbor.
    const request = run.index.messages('connect').find(({ from }) => from === peer);
    if (request === undefined || request.atMs <= contact.atMs) return inOrder;
    return failed(`${peer} sent gossip before its connect request`, contact, request);
  }
  if (contact.atMs <= first.atMs + firstSlackMs) return inOrder;
  const early = formatSeconds(contact.atMs - first.atMs);
  return failed(`${peer} generated a message ${early} before it had a neighbor`, first, contact);
}

function judgeFirstLine(run: Run, peer: NodeName): CheckResult | undefined {
  const [made] = run.lines.of(peer, 'made');
  const [neighbor] = run.lines.of(peer, 'neighbor');
  if (made === undefined || neighbor === undefined || made.file !== neighbor.file) return undefined;
  if (made.line > neighbor.line)
    return passed(`${peer} logged a neighbor before its first message`, neighbor, made);
  return failed(`${peer} logged a message of its own before its first neighbor`, made, neighbor);
}

const messagesDistinct = invariantCheck({
  rules: ['A7', 'A8'],
  expected: 'No two peers generate the same message: it would be dropped as a duplicate.',
  showsHabit: true,
  reads: 'peer',
  takes: {},
  isLoadIndependent: true,
  inspect(run) {
    const firsts = new Map<NodeName, RunEvent>();
    const violations = run.traces.all.flatMap((trace) => {
      const own = authorsOf(run, trace).filter((author) => run.peers.includes(author));
      for (const author of own) firsts.getOrInsert(author, trace.first);
      if (own.length < 2 || doTextsDiffer(trace, own)) return [];
      const events = own.flatMap((one) => trace.madeLines.get(one) ?? trace.authors.get(one) ?? []);
      return failed(`${formatNames(own)} generated the same message`, ...events);
    });
    const different = `the messages of ${firsts.size} peers are all different`;
    const results = [
      ...violations,
      ...sameButForTheSecond(run),
      ...held(different, firsts.size > 1 ? [...firsts.values()] : []),
    ];
    const unknownMessage = 'fewer than two peers generated messages';
    return { results, unknownMessage, missing: missingGossip(run) };
  },
});

/** Times without a fraction of a second. */
const wholeSeconds = /(?<![\d.])(?:\d\d([:.-])\d\d\1\d\d|\d{10})(?!\d|[.,]\d)/g;

/**
 * Messages that have neither their author nor a number, so that only the second tells them apart.
 * Whether two are the same in one run is chance.
 */
function sameButForTheSecond(run: Run): CheckResult[] {
  const made = run.showsSenders ? run.peers.flatMap((peer) => run.traces.madeBy(peer)) : [];
  const whole = made.filter(({ text }) => !text.endsWith('…'));
  const byRest = Map.groupBy(whole, ({ text }) => text.replace(wholeSeconds, ''));
  return [...byRest.values()].flatMap((copies) => {
    const byAuthor = new Map(copies.map((copy) => [copy.from, copy]));
    // A peer that puts its own time into a forwarded message only seems to be its author.
    const isUnnumbered = copies.length >= byAuthor.size + 2 && run.restamping.changes.length === 0;
    if (byAuthor.size < 2 || !isUnnumbered) return [];
    const names = formatNames([...byAuthor.keys()]);
    const saw = `the messages of ${names} differ only in a whole second`;
    return failed(`${saw}, so those of the same second are equal`, ...byAuthor.values());
  });
}

/** Whether the authors of what looks like one message have sent different texts. */
function doTextsDiffer({ copies }: MessageTrace, authors: readonly NodeName[]): boolean {
  const texts = authors.map(
    (author) => new Set(copies.filter(({ from }) => from === author).map(({ text }) => text)),
  );
  const all = texts.flatMap((own) => [...own]);
  return texts.filter(({ size }) => size > 0).length > 1 && new Set(all).size === all.length;
}

export const gossipGenerationChecks = {
  'gossip-on-time': gossipOnTime,
  'gossip-count': gossipCount,
  'gossip-after-connecting': gossipAfterConnecting,
  'messages-distinct': messagesDistinct,
} as const satisfies Record<string, Check>;
