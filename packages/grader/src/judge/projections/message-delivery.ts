/**
 * Which peers a message should have reached, and which it did not. It should reach each peer that
 * has been up and not cut off since the message was made.
 */
import type { NodeName } from '../../history/run-event.js';
import type { RunHistory } from '../../history/run-history.js';
import type { CheckResult } from '../check.js';
import { availabilityIn } from './availability.js';
import { cutsIn } from './cuts.js';
import { logLinesIn } from './log-lines.js';
import {
  isAmbiguous,
  type MessageTrace,
  mayContain,
  messageTracesIn,
  namesAuthor,
} from './message-traces.js';
import { restampingIn } from './restamping.js';
import { unreadMessagesIn } from './unread-messages.js';

export interface MessageDelivery {
  readonly trace: MessageTrace;
  /** Usually one; several if they made the same message, none if unknown. */
  readonly authors: readonly NodeName[];
  /** Without the authors. */
  readonly expectedReceivers: readonly NodeName[];
  readonly missingReceivers: readonly NodeName[];
  /** Those that may have got it in a message that cannot be read. */
  readonly unclearReceivers: readonly NodeName[];
  /** All that got it, expected or not. */
  readonly receivers: readonly NodeName[];
  /** Those that did not get it and need not have. */
  readonly excused: readonly NodeName[];
}

/** Whether the messages on the wire can be read and show their senders. */
export function wireShowsSenders(history: RunHistory): boolean {
  return history.wireComplete && messageTracesIn(history).areSendersKnown;
}

/**
 * The result if peers change the time of messages that they forward, and the messages do not name
 * their authors. Then it is unclear which copies belong together.
 */
export function messagesIndistinct(history: RunHistory): CheckResult | undefined {
  const { changes, areNamed } = restampingIn(history);
  const [first] = changes;
  if (first === undefined || areNamed) return undefined;
  const saw = `${first.peer} changes the time of messages, so it is unclear which are the same`;
  return { verdict: 'unknown', saw, evidence: [first.sent, first.received] };
}

/**
 * The authors of a message. The first sender on the wire is not certain to be the only author of an
 * ambiguous message: a second author may have received it before it sends its own. Then only the
 * logs tell.
 */
export function authorsOf(
  history: RunHistory,
  { id, authors, madeLines }: MessageTrace,
): NodeName[] {
  const wireAuthors = wireShowsSenders(history) ? [...authors.keys()] : [];
  const loggedAuthors = wireAuthors.length > 0 && namesAuthor(id) ? [] : madeLines.keys();
  return [...new Set([...wireAuthors, ...loggedAuthors])];
}

/** The time until a program has logged what it does. */
const logDelayMs = 1_000;

/**
 * Whether a peer may have made a message itself that it had already received. It then sends it to
 * all neighbors again, which is correct. Its log tells, or the sequence numbers of its other
 * messages.
 */
export function mayBeCoAuthor(history: RunHistory, trace: MessageTrace, peer: NodeName): boolean {
  const { id, first, authors, madeLines, copies } = trace;
  if (!isAmbiguous(id) || authors.has(peer)) return false;
  const hasRestarted = availabilityIn(history).runStartMs(peer, history.nowMs) > first.atMs;
  if (madeLines.has(peer) || hasRestarted) return true;
  // Programs may buffer their logs, but a line for this message would come before the later ones.
  const writtenMs = (copies.at(-1)?.atMs ?? 0) + logDelayMs;
  const lastLine = logLinesIn(history).of(peer, 'made').at(-1);
  const isSilent = lastLine !== undefined && lastLine.atMs >= writtenMs;
  return !isSilent && !messageTracesIn(history).usedNumberElsewhere(id, peer);
}

/** @param hasReceived whether a peer has got the message. */
export function deliveryOf(
  history: RunHistory,
  trace: MessageTrace,
  peers: readonly NodeName[],
  hasReceived: (trace: MessageTrace, peer: NodeName) => boolean = hasArrived,
): MessageDelivery {
  const authors = authorsOf(history, trace);
  const { atMs: madeMs } = trace.first;
  const others = peers.filter((peer) => !authors.includes(peer));
  const expectedReceivers = others.filter(
    (peer) =>
      availabilityIn(history).wasUp(peer, madeMs, history.nowMs) &&
      !cutsIn(history).affected(peer, madeMs, history.nowMs),
  );
  const receivers = others.filter((peer) => hasReceived(trace, peer));
  const absent = others.filter((peer) => !receivers.includes(peer));
  const unclearReceivers = absent.filter((peer) => mayHaveUnread(history, trace, peer));
  const missing = absent.filter((peer) => !unclearReceivers.includes(peer));
  return {
    trace,
    authors,
    expectedReceivers,
    missingReceivers: missing.filter((peer) => expectedReceivers.includes(peer)),
    unclearReceivers,
    receivers,
    excused: missing.filter((peer) => !expectedReceivers.includes(peer)),
  };
}

/**
 * Whether a peer may have got a message from another in a form that cannot be read. Guests only
 * send such messages on purpose.
 */
function mayHaveUnread(history: RunHistory, { id, first }: MessageTrace, peer: NodeName): boolean {
  const senders = history.nodes.flatMap(({ name, isGuest }) => (isGuest ? [] : [name]));
  return unreadMessagesIn(history)
    .between(senders, [peer], first.atMs)
    .some(({ text }) => mayContain(text, id));
}

function hasArrived(
  { authors, uncertainAuthors, arrivals, receivedLines }: MessageTrace,
  peer: NodeName,
): boolean {
  return [authors, uncertainAuthors, arrivals, receivedLines].some((known) => known.has(peer));
}
