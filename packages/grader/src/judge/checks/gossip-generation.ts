/** Each peer generates its own messages, at the right times and in the right number (A7). */

import { medianOf } from '@hearsay/common/averages';
import { formatSeconds } from '@hearsay/common/number-format';
import { pluralize } from '@hearsay/common/pluralize';
import type { NodeName, RunEvent } from '../../history/run-event.js';
import type { Check, CheckResult } from '../check.js';
import {
  type CheckViolation,
  failed,
  forbidden,
  formatNames,
  invariantCheck,
  livePeerCheck,
  notObservable,
  passed,
  timingMismatch,
  unsure,
} from '../check-helpers.js';
import { missingGossip, wasAlwaysAlone } from '../inactivity.js';
import { authorsOf, messagesIndistinct } from '../projections/message-delivery.js';
import type { MessageTrace } from '../projections/message-traces.js';
import { mayBeMissed } from '../projections/unread-messages.js';
import type { Run } from '../run.js';

/**
 * How much the median interval may differ. Many programs sleep for the interval and then work; the
 * minimum is for short intervals on slow machines.
 */
const gossipToleranceShare = 0.25;
const gossipToleranceMs = 150;
/** Messages that are needed to judge the interval. */
const intervalMessages = 4;
/** A typed line is sent at once and does not count for the interval. */
const typedMessageMs = 1_000;
/** After this many intervals without a message there will be no more. */
const quietIntervals = 2;
/** A program may log a message a moment before its first neighbor is seen. */
const firstSlackMs = 500;

/** The messages that a peer has generated since its process started, in order of time. */
export function generatedMessages(
  run: Run,
  peer: NodeName,
): { wire: RunEvent[]; lines: RunEvent[] } {
  const sinceMs = run.startMs(peer);
  const isOfThisRun = ({ atMs }: RunEvent): boolean => atMs >= sinceMs;
  const ids = new Map(
    run.currentLines(peer, 'made').map((line, index) => [line.id ?? index, line]),
  );
  return {
    wire: run.showsSenders ? run.traces.madeBy(peer).filter(isOfThisRun) : [],
    lines: [...ids.values()],
  };
}

const gossipOnTime = livePeerCheck({
  rules: ['A7'],
  expected: 'Each peer generates a message of its own at each gossip interval.',
  judge(run) {
    const mismatch = timingMismatch(run, 'gossipMs');
    if (mismatch !== undefined) return mismatch;
    const indistinct = messagesIndistinct(run);
    if (indistinct !== undefined) return indistinct;
    const { gossipMs, gossipCount } = run.timing;
    const needed = gossipCount === 0 ? intervalMessages : Math.min(intervalMessages, gossipCount);
    if (needed < 2) return unsure('one message is not enough to judge the interval');
    return (peer) => {
      const { wire, lines } = generatedMessages(run, peer);
      const made = (wire.length >= lines.length ? wire : lines).filter(
        ({ atMs }) => run.processes.linesTypedAt(peer, atMs - typedMessageMs, atMs) === 0,
      );
      if (made.length < needed) {
        return tooFewMessages(
          run,
          peer,
          needed,
          `${peer} generated ${pluralize(made.length, 'message')}`,
          made,
        );
      }
      const pausesMs = made.slice(1).map(({ atMs }, index) => atMs - eventTime(made, index));
      const medianMs = medianOf(pausesMs) ?? 0;
      const saw = `${peer} generated a message every ${formatSeconds(medianMs)}`;
      const toleranceMs = Math.max(gossipToleranceMs, gossipMs * gossipToleranceShare);
      if (Math.abs(medianMs - gossipMs) <= toleranceMs)
        return passed(saw, ...made.slice(0, needed));
      return failed(`${saw} instead of ${formatSeconds(gossipMs)}`, ...made.slice(0, needed));
    };
  },
});

function eventTime(events: readonly RunEvent[], index: number): number {
  return (events[index] as RunEvent).atMs;
}

/**
 * Too few messages count only if the peer had a neighbor all the time: without one, a program may
 * generate none, or none that can be seen.
 */
function tooFewMessages(
  run: Run,
  peer: NodeName,
  needed: number,
  saw: string,
  made: readonly RunEvent[],
): CheckResult {
  if (!run.showsSenders) return notObservable(run, 'peer', 'made') ?? failed(saw, ...made);
  const unread = run.unreadTo('peer', [peer]).filter(mayBeMissed);
  if (unread.length > 0) {
    const count = pluralize(unread.length, 'message');
    return unsure(`${saw}, and sent ${count} that the lab cannot read`, ...unread);
  }
  const neededMs = (needed + 1) * run.timing.gossipMs;
  const sinceMs = run.nowMs - neededMs;
  const hadNeighbor = [...run.neighbors.allOf(peer)].some(
    ([other, periods]) =>
      periods.some(({ fromMs, toMs }) => fromMs <= sinceMs && toMs > run.nowMs) &&
      run.wasUp(other, sinceMs),
  );
  if (hadNeighbor) return failed(saw, ...made);
  // Where others gossip, a peer without a neighbor has another fault.
  if (wasAlwaysAlone(run, peer, neededMs) && missingGossip(run) !== undefined)
    return failed(`${saw}, and never had a neighbor`, ...made);
  return unsure(`${saw}, but has not had a neighbor for long enough`, ...made);
}

const gossipCount = livePeerCheck({
  rules: ['A7'],
  expected: 'Each peer generates exactly as many messages as configured.',
  none: 'no peer has had a neighbor since it started',
  judge(run) {
    const mismatch = timingMismatch(run, 'gossipCount');
    if (mismatch !== undefined) return mismatch;
    const indistinct = messagesIndistinct(run);
    if (indistinct !== undefined) return indistinct;
    const { gossipMs, gossipCount: wanted } = run.timing;
    if (wanted === 0) return unsure('the peers have no limit for their messages');
    return (peer) => {
      const { wire, lines } = generatedMessages(run, peer);
      const made = wire.length < wanted && lines.length > wire.length ? lines : wire;
      // Similar log lines may mean something else, so they cannot show too many where messages are
      // observed.
      const linesMax = run.showsSenders ? wanted : Number.POSITIVE_INFINITY;
      const number = made === lines ? Math.min(lines.length, linesMax) : wire.length;
      const typed = run.processes.linesTypedAt(peer, run.startMs(peer));
      const saw = `${peer} generated ${number} of ${pluralize(wanted, 'message')}`;
      const last = made.at(-1);
      if (number < wanted || last === undefined) {
        // Other peers run the same program and show it better.
        if (mayHaveUnseenMessages(run, peer, wanted - number)) return [];
        return tooFewMessages(run, peer, wanted, saw, made);
      }
      if (number > wanted + typed) return forbidden(`${saw}, which is too many`, last, ...made);
      const silentMs = run.nowMs - last.atMs;
      if (silentMs >= quietIntervals * gossipMs) return passed(`${saw} and no more`, last);
      return unsure(`${saw}, and may generate more`, last);
    };
  },
});

/**
 * Whether a peer may have generated messages that could not be observed: the first peer of a
 * network has no neighbor, and many programs gossip all the same.
 */
function mayHaveUnseenMessages(run: Run, peer: NodeName, missing: number): boolean {
  if (!run.showsSenders) return false;
  const [first] = run.allPeers
    .flatMap((other) => run.neighbors.of(peer, other)[0] ?? [])
    .sort((a, b) => a.fromMs - b.fromMs);
  if (first === undefined || hasDialed(run, peer, first.fromMs)) return false;
  const aloneMs = first.fromMs - run.startMs(peer);
  return missing <= 1 + Math.floor(aloneMs / run.timing.gossipMs);
}

/** Whether a peer had dialed another by then. */
function hasDialed(run: Run, peer: NodeName, untilMs: number): boolean {
  return run.allPeers.some((other) => {
    const dial = run.dials.firstFrom(peer, other);
    return dial !== undefined && dial.atMs <= untilMs;
  });
}

const gossipAfterConnecting = invariantCheck({
  rules: ['A7'],
  expected: 'A peer generates its first message after it has connected to a neighbor.',
  takes: { about: 'the peers (default: all)' },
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
        run.processes.linesTypedAt(peer, Number.NEGATIVE_INFINITY, first.atMs) === 0;
      return isClear ? [{ peer, first }] : [];
    });
    return {
      violations: firsts.flatMap(({ peer, first }) => judgeFirstMessage(run, peer, first) ?? []),
      passMessage:
        firsts.length > 0 ? 'every peer had a neighbor before its first message' : undefined,
      unknownMessage: 'no peer generated a message',
      missing: missingGossip(run),
    };
  },
});

function judgeFirstMessage(run: Run, peer: NodeName, first: RunEvent): CheckViolation | undefined {
  if (!run.showsSenders) return judgeFirstLine(run, peer);
  // A peer whose seeds have listed no other peer need not wait.
  const lists = run.lists.all.filter(
    ({ requester, event }) => requester === peer && event.atMs <= first.atMs,
  );
  const knewNoPeers = lists.every(({ peers }) => peers.every((one) => one === peer));
  if (lists.length > 0 && knewNoPeers) return undefined;
  const others = run.allPeers;
  const contacts = others
    .flatMap((other) => [
      run.neighbors.of(peer, other)[0]?.event,
      run.neighbors.of(other, peer)[0]?.event,
    ])
    .filter((event) => event !== undefined)
    .sort((a, b) => a.atMs - b.atMs);
  const [firstContact] = contacts;
  if (firstContact === undefined || firstContact.atMs < first.atMs) return undefined;
  if (
    firstContact.kind === 'said' &&
    firstContact.from === peer &&
    firstContact.message.kind === 'gossip'
  ) {
    // For programs without connect requests the first message makes the neighbor.
    const request = run.neighbors.firstConnectRequests.get(peer);
    if (request === undefined || request.atMs <= firstContact.atMs) return undefined;
    return {
      saw: `${peer} sent gossip before its connect request`,
      evidence: [firstContact, request],
    };
  }
  if (firstContact.atMs <= first.atMs + firstSlackMs) return undefined;
  const saw =
    `${peer} generated a message ` +
    `${formatSeconds(firstContact.atMs - first.atMs)} before it had a neighbor`;
  return { saw, evidence: [first, firstContact] };
}

function judgeFirstLine(run: Run, peer: NodeName): CheckViolation | undefined {
  const [made] = run.lines.of(peer, 'made');
  const [neighbor] = run.lines.of(peer, 'neighbor');
  if (made === undefined || neighbor === undefined || made.file !== neighbor.file) return undefined;
  if (made.line > neighbor.line) return undefined;
  const saw = `${peer} logged a message of its own before its first neighbor`;
  return { saw, evidence: [made, neighbor] };
}

const messagesDistinct = invariantCheck({
  rules: ['A7', 'A8'],
  expected: 'No two peers generate the same message: it would be dropped as a duplicate.',
  reads: 'peer',
  takes: {},
  isLoadIndependent: true,
  inspect(run) {
    const peers = new Set(run.peers);
    const authors = new Set<NodeName>();
    const violations = run.traces.all.flatMap((trace): CheckViolation[] => {
      const events = authorsOf(run, trace)
        .filter((author) => peers.has(author))
        .map(
          (author) => [author, trace.madeLines.get(author) ?? trace.authors.get(author)] as const,
        );
      for (const [author] of events) authors.add(author);
      if (
        events.length < 2 ||
        doTextsDiffer(
          trace,
          events.map(([author]) => author),
        )
      )
        return [];
      const saw = `${formatNames(events.map(([peer]) => peer))} generated the same message`;
      return [{ saw, evidence: events.flatMap(([, event]) => event ?? []) }];
    });
    const passMessage =
      authors.size > 1 ? `the messages of ${authors.size} peers are all different` : undefined;
    const unknownMessage = 'fewer than two peers generated messages';
    return { violations, passMessage, unknownMessage, missing: missingGossip(run) };
  },
});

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
