/** Sorts the messages of a watched program by their kinds, and finds how it frames them. */
import { groupBy } from '@hearsay/common/group-by';
import { type MessageKind, messageKinds } from '../program/adapters/dialect.js';
import { assignKinds } from '../values/kinds.js';
import { type Wording, wordingsOf } from '../values/wordings.js';
import type { Observation } from './observation.js';
import {
  type Framing,
  learnFraming,
  messagesIn,
  type ObservedMessage,
} from './observed-messages.js';

/** All messages of one kind, in order of time. */
export interface MessageGroup {
  readonly messages: readonly ObservedMessage[];
}

export interface LearnedMessages {
  readonly framing: Framing;
  readonly groups: ReadonlyMap<MessageKind, MessageGroup>;
  /** The most frequent first, also those without a kind. */
  readonly wordings: readonly Wording<ObservedMessage>[];
}

export function learnMessages(
  observation: Omit<Observation, 'lines' | 'tookMs' | 'choosesPorts' | 'pings'>,
): LearnedMessages {
  const { killed, killedAtMs, pieces } = observation;
  const framing = learnFraming(pieces);
  const wordings = wordingsOf(messagesIn(observation, framing));
  assignKinds(wordings, (node, atMs) => node === killed && atMs > killedAtMs);
  const byKind = groupBy(wordings, ({ kind }) => kind);
  const groups = new Map<MessageKind, MessageGroup>();
  for (const kind of messageKinds) {
    const messages = byKind.get(kind)?.flatMap((one) => one.messages);
    if (messages) groups.set(kind, { messages: messages.sort((a, b) => a.atMs - b.atMs) });
  }
  // Some programs open a connection for their answers, too.
  const answers = groups.get('accepted') ?? groups.get('liveness-reply');
  const isOneWay =
    framing.connections !== 'kept' && answers?.messages.every((one) => one.isFromDialer);
  return {
    framing: isOneWay ? { ...framing, connections: 'one-way' } : framing,
    groups,
    wordings: wordings.sort((a, b) => b.messages.length - a.messages.length),
  };
}
