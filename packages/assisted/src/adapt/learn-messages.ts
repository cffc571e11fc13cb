/** Sorts the messages of a watched program by their kinds, and writes their templates. */
import { type MessageKind, messageKinds } from '../adapters/dialect.js';
import { assignKinds, routeOf } from '../values/kinds.js';
import { type Wording, wordingsOf } from '../values/wordings.js';
import { templatesOf } from './message-template.js';
import type { Observation } from './observation.js';
import {
  type Framing,
  learnFraming,
  messagesIn,
  type ObservedMessage,
} from './observed-messages.js';

export type Traffic = Omit<Observation, 'lines' | 'tookMs' | 'choosesPorts' | 'pinged'>;

export interface LearnedMessages {
  readonly framing: Framing;
  /** All messages of each kind that was seen, in order of time. */
  readonly groups: ReadonlyMap<MessageKind, readonly ObservedMessage[]>;
  /** The most frequent first, also those without a kind. */
  readonly wordings: readonly Wording<ObservedMessage>[];
}

/** Only messages between peers follow each other without an answer in between. */
const gluedKinds = messageKinds.filter((kind) => routeOf(kind) === 'peer peer');

export function learnMessages(traffic: Traffic): LearnedMessages {
  const framing = learnFraming(traffic.pieces);
  const first = sortMessages(traffic, framing);
  // The templates of the messages that arrived alone separate the others, as in a graded run.
  const templates = gluedKinds.map((kind) => [
    kind,
    templatesOf(kind, first.groups.get(kind) ?? []),
  ]);
  const isFramed = framing['ends-with'] !== 'nothing';
  const { groups, wordings } = isFramed
    ? first
    : sortMessages(traffic, { ...framing, ...Object.fromEntries(templates) });
  // Some programs open a connection for their answers, too.
  const answers = groups.get('accepted') ?? groups.get('liveness-reply');
  const isOneWay = framing.connections !== 'kept' && answers?.every((one) => one.isFromDialer);
  return { framing: isOneWay ? { ...framing, connections: 'one-way' } : framing, groups, wordings };
}

function sortMessages(traffic: Traffic, dialect: object): Omit<LearnedMessages, 'framing'> {
  const wordings = wordingsOf(messagesIn(traffic, dialect));
  assignKinds(wordings, (node, atMs) => node === traffic.killed && atMs > traffic.killedAtMs);
  const byKind = Map.groupBy(wordings, ({ kind }) => kind);
  const groups = new Map<MessageKind, ObservedMessage[]>();
  for (const kind of messageKinds) {
    const messages = byKind.get(kind)?.flatMap((one) => one.messages);
    if (messages)
      groups.set(
        kind,
        messages.sort((a, b) => a.atMs - b.atMs),
      );
  }
  return { groups, wordings: wordings.sort((a, b) => b.messages.length - a.messages.length) };
}
