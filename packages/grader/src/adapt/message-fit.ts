/** Tests the drafted templates on the messages from which they were learned. */
import { escapeControlCharacters } from '@hearsay/common/control-characters';
import { roleOf } from '../history/run-event.js';
import {
  type Dialect,
  dialectSchema,
  type MessageKind,
  messageKinds,
} from '../program/adapters/dialect.js';
import { MessageCodec } from '../program/adapters/message-codec.js';
import { MessageSplitter } from '../program/adapters/message-splitter.js';
import { routeOf } from '../values/kinds.js';
import type { Mark } from '../values/marks.js';
import type { LearnedMessages } from './learn-messages.js';
import type { ObservedMessage } from './observed-messages.js';

/** Without these, most scenarios cannot be judged. */
const necessaryKinds: readonly MessageKind[] = ['register', 'list', 'gossip', 'dead-node'];

/** The messages of each wording that are read. */
const sampleMax = 50;
/** A few messages may have been cut off. */
const missedShareMax = 0.2;
const quotedCharactersMax = 120;

/**
 * The kinds whose templates cannot be relied on, each with a sentence about what to look at.
 *
 * @param templates the drafted keys of the dialect.
 */
export function doubtfulKinds(
  templates: object,
  learned: LearnedMessages,
): Map<MessageKind, string> {
  // A template that takes the messages of others must not make their templates doubtful, too.
  const first = doubtsAbout(dialectSchema.parse(templates), learned);
  const greedy = messageKinds.filter((kind) => kind !== 'list' && first(kind).isGreedy);
  const dropped = Object.fromEntries(greedy.map((kind) => [kind, []]));
  const second = doubtsAbout(dialectSchema.parse({ ...templates, ...dropped }), learned);
  return new Map(
    messageKinds.flatMap((kind) => {
      const { line } = (greedy.includes(kind) ? first : second)(kind);
      return line === undefined ? [] : [[kind, line] as const];
    }),
  );
}

function doubtsAbout(dialect: Dialect, { wordings, groups }: LearnedMessages) {
  const codec = new MessageCodec(dialect);
  const readings = wordings.flatMap(({ kind, route, messages }) =>
    messages.slice(0, kind ? sampleMax : 0).map((one) => {
      // Seeds may probe peers, or talk to each other, in the words that peers use.
      const counts = (read: MessageKind) => kind !== 'chatter' || routeOf(read) === route;
      return { kind, text: one.text, read: kindsIn(one, codec), counts };
    }),
  );
  return (kind: MessageKind): { line?: string; isGreedy?: true } => {
    const templates = [dialect[kind]].flat();
    const subject = `The \`${kind}\` template ${templates.map(quoted).join(' or ')}`;
    if (templates.some((text) => text.includes('{*}') && !/\w/.test(text)))
      return { line: `${subject} matches almost any message.`, isGreedy: true };
    if (kind === 'gossip' && templates.some((text) => !/\{(?:time|clock|number)\}/.test(text)))
      return { line: `${subject} has neither a time nor a number.`, isGreedy: true };
    const taken = readings.find(
      (one) => one.kind !== kind && one.read.includes(kind) && one.counts(kind),
    );
    if (taken !== undefined)
      return {
        line: `${subject} also matches another message: ${quoted(taken.text)}`,
        isGreedy: true,
      };
    const own = readings.filter((one) => one.kind === kind);
    const missed = own.filter(({ read }) => read.join() !== kind);
    if (missed[0] && missed.length > missedShareMax * own.length)
      return { line: `${subject} does not match this message: ${quoted(missed[0].text)}` };
    const unknown = wordings.find((one) => !one.kind && one.route === routeOf(kind));
    if (groups.has(kind) || !necessaryKinds.includes(kind) || unknown === undefined) return {};
    const { from, to, text } = unknown.messages[0];
    return {
      line: `No \`${kind}\` message was found, but ${from} sent ${to} this: ${quoted(text)}`,
    };
  };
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

function quoted(text: string): string {
  const end = text.length > quotedCharactersMax ? '…' : '';
  return `\`${escapeControlCharacters(text.slice(0, quotedCharactersMax))}${end}\``;
}
