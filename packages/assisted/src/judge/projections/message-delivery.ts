/**
 * Which peers a message should have reached, and which it did not. It should reach each peer that
 * has been up and not cut off since the message was made.
 */

import type { MessageId, NodeName } from '@hearsay/grader/history/run-event';
import type { CheckResult } from '@hearsay/grader/run/verdict';
import { unsure } from '../check-helpers.js';
import type { Run } from '../run.js';
import { logDelayMs } from './log-lines.js';
import { isAmbiguous, type MessageTrace, mayContain, namesAuthor } from './message-traces.js';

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
  /** Those that did not get it and need not have, because they were down or cut off. */
  readonly excused: readonly NodeName[];
  /** Whether it has reached another peer, and all that have been up since it was made. */
  readonly isEverywhere: boolean;
}

/**
 * The result if peers change the time of messages that they forward, and the messages do not name
 * their authors. Then it is unclear which copies belong together.
 */
export function messagesIndistinct(run: Run): CheckResult | undefined {
  const { changes, areNamed } = run.restamping;
  const [first] = changes;
  if (first === undefined || areNamed) return undefined;
  const saw = `${first.peer} changes the time of messages, so it is unclear which are the same`;
  return unsure(saw, first.sent, first.received);
}

/**
 * The authors of a message. The first sender on the wire is not certain to be the only author of an
 * ambiguous message: a second author may have received it before it sends its own. Then only the
 * logs tell.
 */
export function authorsOf(run: Run, { id, authors, madeLines }: MessageTrace): NodeName[] {
  const wireAuthors = run.showsSenders ? [...authors.keys()] : [];
  const loggedAuthors = wireAuthors.length > 0 && namesAuthor(id) ? [] : madeLines.keys();
  return [...new Set([...wireAuthors, ...loggedAuthors])];
}

/**
 * Whether a peer may have made a message itself that it had already received. It then sends it to
 * all neighbors again, which is correct. Its log tells, or the sequence numbers of its other
 * messages.
 */
export function mayBeCoAuthor(run: Run, trace: MessageTrace, peer: NodeName): boolean {
  const { id, first, authors, madeLines, copies } = trace;
  if (!isAmbiguous(id) || authors.has(peer)) return false;
  const hasRestarted = run.startMs(peer) > first.atMs;
  if (madeLines.has(peer) || hasRestarted) return true;
  // Programs may buffer their logs, but a line for this message would come before the later ones.
  const writtenMs = (copies.at(-1)?.atMs ?? 0) + logDelayMs;
  const lastLine = run.lines.of(peer, 'made').at(-1);
  const isSilent = lastLine !== undefined && lastLine.atMs >= writtenMs;
  return !isSilent && !usedNumberElsewhere(run, id, peer);
}

/** Whether a peer that counts its messages has given the number of a message to another one. */
function usedNumberElsewhere(run: Run, id: MessageId, peer: NodeName): boolean {
  const numberOf = (one: MessageId) => (namesAuthor(one) ? undefined : one.split(' ')[2]);
  const own = run.traces.all.filter(({ authors }) => authors.has(peer));
  const numbers = new Set(own.flatMap((one) => numberOf(one.id) ?? []));
  const isRestarted = own.some(({ first }) => first.atMs < run.startMs(peer));
  const counts = numbers.size === own.length && !isRestarted && run.linesTypedAt(peer, 0) === 0;
  return counts && numbers.size > 1 && numbers.has(numberOf(id) ?? '');
}

export function deliveryOf(
  run: Run,
  trace: MessageTrace,
  peers: readonly NodeName[],
): MessageDelivery {
  const authors = authorsOf(run, trace);
  const { atMs: madeMs } = trace.first;
  const others = peers.filter((peer) => !authors.includes(peer));
  const expectedReceivers = others.filter(
    (peer) => run.wasUp(peer, madeMs) && !run.cuts.affectedGossip(peer, madeMs, run.nowMs),
  );
  const receivers = others.filter((peer) => hasArrived(trace, peer));
  const absent = others.filter((peer) => !receivers.includes(peer));
  const unclearReceivers = absent.filter((peer) => mayHaveUnread(run, trace, peer));
  const missing = absent.filter((peer) => !unclearReceivers.includes(peer));
  return {
    trace,
    authors,
    expectedReceivers,
    missingReceivers: missing.filter((peer) => expectedReceivers.includes(peer)),
    unclearReceivers,
    receivers,
    excused: missing.filter((peer) => !expectedReceivers.includes(peer)),
    isEverywhere: receivers.length > 0 && absent.every((peer) => !run.wasUp(peer, madeMs)),
  };
}

/**
 * Whether a peer may have got a message from another in a form that cannot be read. Guests only
 * send such messages on purpose.
 */
function mayHaveUnread(run: Run, { id, first }: MessageTrace, peer: NodeName): boolean {
  return run.unread.between(run.peers, [peer], first.atMs).some(({ text }) => mayContain(text, id));
}

function hasArrived(
  { authors, uncertainAuthors, arrivals, receivedLines }: MessageTrace,
  peer: NodeName,
): boolean {
  return [authors, uncertainAuthors, arrivals, receivedLines].some((known) => known.has(peer));
}
