/** Finds how a program frames its messages, and divides what its nodes sent into messages. */

import { type NodeName, roleOf } from '@hearsay/grader/history/run-event';
import { type Dialect, dialectSchema } from '../adapters/dialect.js';
import { type EnvelopedMessage, hasEnvelope } from '../adapters/envelope.js';
import { MessageCodec } from '../adapters/message-codec.js';
import { MessageSplitter } from '../adapters/message-splitter.js';
import { findAddresses } from '../adapters/partial-address.js';
import { marksIn } from '../values/marks.js';
import type { MarkedMessage } from '../values/wordings.js';
import type { Observation, TimedPiece } from './observation.js';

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

/** Whether a seed has sent a list with a line for each peer, and maybe a title and a last line. */
function isListInLines({ from, text }: TimedPiece): boolean {
  const lines = roleOf(from) === 'seed' ? text.trim().split('\n') : [];
  return /^0?1{2,}0?$/.test(lines.map((line) => Math.min(2, findAddresses(line).length)).join(''));
}

/** Parts of one message follow each other within a delayed acknowledgment. */
const continuedMs = 60;

interface JoinedPiece extends TimedPiece {
  /** Whether its sender goes on at once. */
  readonly isContinued: boolean;
}

/** Joins two parts if their words arrive together more often than those of the second alone. */
function joined(pieces: readonly TimedPiece[]): JoinedPiece[] {
  const wordsOf = (text: string): string => text.replace(/[^a-z]/gi, '');
  const alike = Map.groupBy(pieces, ({ text }) => wordsOf(text));
  const countOf = (text: string): number => alike.get(wordsOf(text))?.length ?? 0;
  const next = new Map<number, JoinedPiece>();
  const all = new Set<JoinedPiece>();
  for (const piece of pieces.toReversed()) {
    const later = next.get(piece.connection);
    const isContinued =
      later?.isFromDialer === piece.isFromDialer && later.atMs - piece.atMs < continuedMs;
    const whole = piece.text + later?.text;
    // A list without words may follow a confirmation.
    const mayBeCut =
      wordsOf(later?.text ?? '') !== '' || /[a-z].*[\d.:]$/i.test(piece.text.slice(-64));
    const isPart = isContinued && mayBeCut && countOf(whole) > countOf(later.text);
    if (isPart) all.delete(later);
    const one = isPart ? { ...later, atMs: piece.atMs, text: whole } : { ...piece, isContinued };
    next.set(piece.connection, one);
    all.add(one);
  }
  return [...all].reverse();
}

/** A piece between peers that is longer, without its padding, shows no single message. */
const pieceCharactersMax = 1_000;
/** For each direction between the roles; five peers need a third of it. */
const piecesMax = 3_000;

/** Learning must take a bounded time, also for a program that floods its network. */
function withoutFlood(pieces: readonly TimedPiece[]): TimedPiece[] {
  const counts = new Map<string, number>();
  return pieces.filter(({ from, to, text }) => {
    const route = `${roleOf(from)} ${roleOf(to)}`;
    if (route === 'peer peer' && text.replace(/[ \0]/g, '').length > pieceCharactersMax)
      return false;
    counts.set(route, (counts.get(route) ?? 0) + 1);
    return (counts.get(route) ?? 0) <= piecesMax;
  });
}

/** Finds no message of its own, so that only ends and lengths separate them. */
export const silentDialect = {
  ...{ register: [], connect: [], accepted: [], refused: [], gossip: [], 'dead-node': [] },
  ...{ 'liveness-request': [], 'liveness-reply': [] },
};

/** @param dialect the framing, and the templates that separate messages without an end. */
export function messagesIn(
  { pieces, nodes, beganWallMs }: Pick<Observation, 'pieces' | 'nodes' | 'beganWallMs'>,
  dialect: object,
): ObservedMessage[] {
  const codec = new MessageCodec(dialectSchema.parse({ ...silentDialect, ...dialect }));
  const splitters = new Map<string, MessageSplitter>();
  return joined(withoutFlood(pieces)).flatMap((piece) => {
    const { connection, isFromDialer, from, to, atMs } = piece;
    const key = `${connection} ${isFromDialer}`;
    const splitter = splitters.getOrInsertComputed(
      key,
      () => new MessageSplitter(codec, { from: roleOf(from), to: roleOf(to) }),
    );
    const isList =
      roleOf(from) === 'seed' &&
      codec.spansLines &&
      /\n./.test(piece.text) &&
      !hasEnvelope(piece.text);
    const found = isList
      ? [{ text: piece.text.trimEnd(), raw: piece.text }]
      : splitter.split(piece.text);
    // Programs that end most messages often leave the first ones of a connection without an end.
    if (!piece.isContinued) found.push(...splitter.finish());
    const single = found.flatMap((one) => repetitionsIn(one.text, from) ?? one);
    return single.map(({ text, raw }) => ({
      ...{ atMs, isFromDialer, from, to, text },
      // A piece with one message shows how it ends.
      raw: single.length === 1 ? piece.text : raw,
      marks: marksIn(text, { nodes, wallMs: beganWallMs + atMs }),
    }));
  });
}

/** A peer may send several reports at once, so that none ever arrives alone. */
function repetitionsIn(text: string, from: NodeName): EnvelopedMessage[] | undefined {
  const [lead = ''] = /^.*?(?=\d|localhost|$)/s.exec(text) ?? [];
  const rests = roleOf(from) === 'peer' && /[a-z].{5}/i.test(lead) ? text.split(lead).slice(1) : [];
  return rests.length > 1
    ? rests.map((rest) => ({ text: lead + rest, raw: lead + rest }))
    : undefined;
}
