/** Divides what nodes sent into messages, from how they end and how they are worded. */

import { roleOf } from '../history/run-event.js';
import { type Dialect, dialectSchema } from '../program/adapters/dialect.js';
import { MessageCodec } from '../program/adapters/message-codec.js';
import { MessageSplitter } from '../program/adapters/message-splitter.js';
import { findAddresses } from '../program/adapters/partial-address.js';
import { type Mark, marksIn } from '../values/marks.js';
import type { MarkedMessage } from '../values/wordings.js';
import type { Observation, TimedPiece } from './observation.js';
import { tellerApart } from './tell-apart.js';

export interface ObservedMessage extends MarkedMessage {
  /** As it was sent, with its length or its end. */
  readonly raw: string;
}

export type Framing = Pick<Dialect, 'ends-with' | 'connections' | 'list-joint'>;

const endShare = 0.9;
/** Messages of one side on a connection, above which it is kept open. */
const keptMessages = 1.5;

export function learnFraming(pieces: readonly TimedPiece[]): Framing {
  const shareWith = (end: string): number =>
    pieces.filter(({ text }) => text.endsWith(end)).length / Math.max(1, pieces.length);
  const ends = shareWith('\n') > endShare ? 'newline' : 'nothing';
  const between = pieces.filter(({ from, to }) => roleOf(from) === 'peer' && roleOf(to) === 'peer');
  const connections = new Set(between.map(({ connection }) => connection)).size;
  const dialed = between.filter(({ isFromDialer }) => isFromDialer).length;
  const hasLongLists = pieces.some(isListInLines);
  return {
    'ends-with': shareWith('\0') > endShare ? 'zero-byte' : ends,
    'list-joint': hasLongLists ? '\n' : ',',
    connections: dialed > keptMessages * connections ? 'kept' : 'one-message',
  };
}

/** Whether a seed has sent a list with an address in each line. */
function isListInLines({ from, text }: TimedPiece): boolean {
  const lines = text.trim().split('\n');
  const isList = lines.length > 1 && lines.every((line) => findAddresses(line).length === 1);
  return roleOf(from) === 'seed' && isList;
}

/** Parts of one message follow each other faster than a node can answer. */
const continuedMs = 20;

/**
 * The pieces whose last message is complete without an end. Programs that end most messages often
 * leave the first ones of a connection without.
 */
function unendedAmong(pieces: readonly TimedPiece[], end: string): ReadonlySet<TimedPiece> {
  const next = new Map<number, TimedPiece>();
  const unended = new Set<TimedPiece>();
  for (const piece of pieces.toReversed()) {
    const { connection, isFromDialer, atMs, text } = piece;
    const later = next.get(connection);
    next.set(connection, piece);
    const isContinued = later?.isFromDialer === isFromDialer && later.atMs - atMs < continuedMs;
    if (end !== '' && !text.endsWith(end) && !isContinued) unended.add(piece);
  }
  return unended;
}

/** A piece between peers that is longer shows no single message. */
const pieceCharactersMax = 1_000;
/** For each direction between the roles; five peers need a third of it. */
const piecesMax = 3_000;

/** Learning must take a bounded time, also for a program that floods its network. */
function withoutFlood(pieces: readonly TimedPiece[]): TimedPiece[] {
  const counts = new Map<string, number>();
  return pieces.filter(({ from, to, text }) => {
    const route = `${roleOf(from)} ${roleOf(to)}`;
    if (route === 'peer peer' && text.length > pieceCharactersMax) return false;
    counts.set(route, (counts.get(route) ?? 0) + 1);
    return (counts.get(route) ?? 0) <= piecesMax;
  });
}

/** Finds no message of its own, so that only ends and lengths separate them. */
export const silentDialect = {
  ...{ register: [], connect: [], accepted: [], refused: [], gossip: [], 'dead-node': [] },
  ...{ 'liveness-request': [], 'liveness-reply': [] },
};

/** With the end or the length of each message learned, and glued ones told apart. */
export function messagesIn(
  { pieces, nodes, beganWallMs }: Pick<Observation, 'pieces' | 'nodes' | 'beganWallMs'>,
  framing: Framing,
): ObservedMessage[] {
  const codec = new MessageCodec(dialectSchema.parse({ ...silentDialect, ...framing }));
  const marksAt = (text: string, atMs: number): Mark[] =>
    marksIn(text, { nodes, wallMs: beganWallMs + atMs });
  const splitters = new Map<string, MessageSplitter>();
  const sample = withoutFlood(pieces);
  const unended = unendedAmong(sample, codec.terminator);
  const messages = sample.flatMap((piece) => {
    const { connection, isFromDialer, from, to, atMs } = piece;
    const key = `${connection} ${isFromDialer}`;
    const splitter =
      splitters.get(key) ?? new MessageSplitter(codec, { from: roleOf(from), to: roleOf(to) });
    splitters.set(key, splitter);
    const found = isListInLines(piece)
      ? [{ text: piece.text.trimEnd(), raw: piece.text }]
      : splitter.split(piece.text);
    if (unended.has(piece)) found.push(...splitter.finish());
    // A piece with one message shows how it ends.
    return found.map(({ text, raw }) => ({
      ...{ atMs, isFromDialer, from, to, text },
      raw: found.length === 1 ? piece.text : raw,
      marks: marksAt(text, atMs),
    }));
  });
  const tellApart = tellerApart(messages, nodes);
  return messages.flatMap((message) => {
    const texts = repetitionsIn(message).flatMap((text) => tellApart(text));
    if (texts.length === 1) return message;
    return texts.map((text) => ({
      ...message,
      ...{ text, raw: text, marks: marksAt(text, message.atMs) },
    }));
  });
}

/** A peer may send several reports at once, so that none ever arrives alone. */
function repetitionsIn({ from, text, marks: [first] }: ObservedMessage): string[] {
  const isLead =
    roleOf(from) === 'peer' && first?.kind === 'words' && /[a-z].{5}/i.test(first.text);
  if (!isLead) return [text];
  return text
    .split(first.text)
    .slice(1)
    .map((rest) => first.text + rest);
}
