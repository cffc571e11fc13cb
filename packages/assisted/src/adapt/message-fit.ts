/**
 * Tests the drafted templates on the messages from which they were learned.
 *
 * A draft leaves out a template that matches almost any text, matches messages of another kind,
 * or misses more than a fifth of its own. A comment in the draft then says so.
 */
import { roleOf } from '@hearsay/grader/history/run-event';
import { dialectSchema, type MessageKind, messageKinds } from '../adapters/dialect.js';
import { MessageCodec } from '../adapters/message-codec.js';
import { MessageSplitter } from '../adapters/message-splitter.js';
import { routeOf } from '../values/kinds.js';
import type { Mark } from '../values/marks.js';
import type { LearnedMessages } from './learn-messages.js';
import type { ObservedMessage } from './observed-messages.js';

/** The messages of each wording that are read. */
const sampleMax = 50;
/** A few messages may have been cut off. */
const missedShareMax = 0.2;

/**
 * The kinds whose templates take other messages, or miss their own.
 *
 * @param templates the drafted keys of the dialect.
 */
export function doubtfulKinds(templates: object, { wordings }: LearnedMessages): MessageKind[] {
  const samples = wordings.flatMap(({ kind, route, messages }) =>
    messages.slice(0, kind ? sampleMax : 0).map((message) => ({ kind, route, message })),
  );
  const readWith = (changed: object) => {
    const codec = new MessageCodec(dialectSchema.parse({ ...templates, ...changed }));
    return samples.map((one) => ({ ...one, read: kindsIn(one.message, codec) }));
  };
  const dialect = dialectSchema.parse(templates);
  const first = readWith({});
  const greedy = messageKinds.filter((kind) => {
    // Seeds may probe peers, or talk to each other, in the words that peers use.
    const others = first.filter((one) =>
      one.kind === 'chatter' ? one.route === routeOf(kind) : one.kind !== kind,
    );
    const isVague = [dialect[kind]].flat().some((text) => saysTooLittle(kind, text));
    return isVague || others.some(({ read }) => read.includes(kind));
  });
  // A template that takes the messages of others must not make their templates doubtful, too.
  const second = readWith(Object.fromEntries(greedy.map((kind) => [kind, withoutTemplate(kind)])));
  return messageKinds.filter((kind) => {
    const own = second.filter((one) => one.kind === kind);
    const missed = own.filter(({ read }) => read.join() !== kind);
    return greedy.includes(kind) || missed.length > missedShareMax * own.length;
  });
}

/** The value of a dialect's key that leaves a kind to the reading by values. */
export function withoutTemplate(kind: MessageKind): [] | undefined {
  return kind === 'list' ? undefined : [];
}

/** Whether a template matches almost any text, or cannot tell two gossip messages apart. */
function saysTooLittle(kind: MessageKind, template: string): boolean {
  const isOpen = /^\W*\{\*\}\W*$/.test(template);
  return isOpen || (kind === 'gossip' && !/\{(?:time|clock|number|text)\}/.test(template));
}

/** What a graded run would find in a message. A list counts only if all its peers are found. */
function kindsIn({ from, to, raw, marks }: ObservedMessage, codec: MessageCodec): string[] {
  const splitter = new MessageSplitter(codec, { from: roleOf(from), to: roleOf(to) });
  const ports = marks.filter(({ node }) => node && node !== to && roleOf(node) === 'peer');
  return [...splitter.split(raw), ...splitter.finish()].map(({ parsed }) => {
    const isFound = ({ text }: Mark): boolean =>
      parsed.kind !== 'list' || parsed.peers.some(({ port }) => port === Number(text));
    return ports.every(isFound) ? parsed.kind : 'other';
  });
}
