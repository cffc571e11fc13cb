/**
 * Finds the lines in which a peer has logged received messages, without a template. A line is about
 * the message with which it shares most values. The rest of the line shows its wording, and whether
 * it has a local time and a sender.
 */

import { type NodeName, roleOf } from '@hearsay/grader/history/run-event';
import { findAddress } from '../../adapters/partial-address.js';
import type { Run } from '../run.js';
import type { LoggedLine } from './log-lines.js';
import type { MessageCopy, MessageTrace } from './message-traces.js';
import { type Token, tokensOf, wordingOf } from './text-tokens.js';

/** `mayHaveTime`: a part of the line may be a local time that the lab cannot read. */
export type Receipt = LoggedLine & { readonly mayHaveTime?: boolean };

/** A message as one peer has received it, or else as it was first sent. */
interface KnownMessage {
  readonly trace: MessageTrace;
  readonly copy: MessageCopy;
  readonly isReceived: boolean;
  /** Its tokens and pairs of tokens, without those that most messages have. */
  readonly values: readonly string[];
}

interface MatchedLine {
  readonly line: LoggedLine;
  /** The messages that fit best. Several do if the line has only a part of a message. */
  readonly messages: readonly [KnownMessage, ...KnownMessage[]];
  /** The share of the message's values that the line has. */
  readonly share: number;
  /** The tokens that are not part of the message. */
  readonly rest: readonly Token[];
}

/** The first row that fits a wording gives its rank. In each file only the best rank counts. */
const ranks = [
  { words: /duplicate|already|ignor|skip|discard|generat|creat/i, rank: undefined },
  { words: /recei|reci|recv|rcvd|\bgot\b|incoming/i, rank: 0 },
  { words: /\bsend(?!er)|\bsent\b(?! by| from)|forward|relay|broadcast|\bto$/i, rank: 2 },
  { words: /\b(?:new|first|from|sender|via)\b/i, rank: 0 },
  { words: /^/, rank: 1 },
] as const;
/** Some programs log a message only when they forward it. */
const forwardingRank = 2;

const senderWord = /^(?:from|sender|via|by|source|src)$/i;
/** A record may go on in lines of its own, such as `From: 127.0.0.1`. */
export const labelPattern =
  /^\W*(?:local |received )?(?:from|at|sender|source|time)[\w ]{0,12}[:=]/i;
/** A time that no two lines have by chance. */
const exactTimePattern = /\.\d{4}|\d{13}/;
/** A peer may log its own message this long before it sends it. */
const ownLineMs = 500;
/** Checks run several times a second, and a flood has the same lines again and again. */
const linesMax = 2_000;
const copiesMax = 12;

/** The logs of a peer's current process. Each has lines of one file, and would be enough alone. */
export function receiptLogsOf(run: Run, peer: NodeName): Receipt[][] {
  const messages = messagesKnownTo(run, peer);
  const index = new Map<string, KnownMessage[]>();
  for (const message of messages)
    for (const value of message.values) index.getOrInsert(value, []).push(message);
  const lines = run.currentLines(peer, 'other').slice(0, linesMax);
  const matched = lines.flatMap((line) => matchOf(line, index) ?? []);
  const labels = lines.filter(({ text }) => labelPattern.test(text));
  const received = messages.filter(({ isReceived }) => isReceived).length;
  return [...Map.groupBy(matched, ({ line }) => line.file).values()].flatMap((ofFile) => {
    const kinds = [...Map.groupBy(ofFile, ({ rest }) => wordingOf(rest))].flatMap(
      ([wording, all]) => {
        const { rank } = ranks.find(({ words }) => words.test(wording)) ?? {};
        const share = all.map((one) => one.share).sort((a, b) => a - b)[all.length >> 1] ?? 0;
        // A line with far fewer values than its like is about a message that was never sent.
        const fitting = all.filter((one) => one.share >= 0.75 * share);
        const receipts = receiptsAmong(run, fitting, labels);
        const count = new Set(receipts.map(({ id }) => id)).size;
        // A single number or word of a message may be in any line.
        const isChance = share < 0.5 && (rank !== 0 || count * 2 < received);
        const isPerNeighbor = rank === forwardingRank && count < receipts.length;
        const isLog = rank !== undefined && !isChance && !isPerNeighbor && count * 4 >= received;
        return isLog && count > 0 ? [{ rank, receipts }] : [];
      },
    );
    const best = Math.min(...kinds.map(({ rank }) => rank));
    return joinDisjoint(kinds.flatMap(({ rank, receipts }) => (rank === best ? [receipts] : [])));
  });
}

/** Wordings that never name the same message belong together, such as one for each sender. */
function joinDisjoint(kinds: readonly Receipt[][]): Receipt[][] {
  const logs: Receipt[][] = [];
  for (const receipts of kinds) {
    const ids = new Set(receipts.map(({ id }) => id));
    const log = logs.find((one) => !one.some(({ id }) => ids.has(id)));
    if (log === undefined) logs.push(receipts);
    else log.push(...receipts);
  }
  return logs;
}

function messagesKnownTo({ traces }: Run, peer: NodeName): KnownMessage[] {
  const counts = new Map<string, number>();
  const all = traces.all.flatMap((trace) => {
    const copy = trace.arrivals.get(peer) ?? trace.copies[0];
    if (copy === undefined) return [];
    const values = [...new Set(tokensOf(copy).flatMap(({ text, pair }) => [text, pair]))];
    for (const value of values) counts.set(value, (counts.get(value) ?? 0) + 1);
    return { trace, copy, values, isReceived: copy.to === peer && !trace.authors.has(peer) };
  });
  const isTelling = (value: string): boolean =>
    all.length === 1 ? /\d/.test(value) : (counts.get(value) ?? 0) * 2 <= all.length;
  return all.map((one) => ({ ...one, values: one.values.filter(isTelling) }));
}

function matchOf(
  line: LoggedLine,
  index: ReadonlyMap<string, readonly KnownMessage[]>,
): MatchedLine | undefined {
  const tokens = tokensOf(line);
  const scores = new Map<KnownMessage, number>();
  for (const value of new Set(tokens.flatMap(({ text, pair }) => [text, pair])))
    for (const message of index.get(value) ?? [])
      scores.set(message, 1 + (scores.get(message) ?? 0));
  // Lines about anything have ports and the current second, so these alone show no message.
  const telling = tokens.flatMap(({ kind, text, pair }, at) => {
    const isCommon = kind === 'time' ? !exactTimePattern.test(text) : kind === 'ip';
    const isBesideTime = at > 0 && (kind === 'time' || tokens[at - 1]?.kind === 'time');
    return [...(isCommon || line.ports?.[text] ? [] : [text]), ...(isBesideTime ? [pair] : [])];
  });
  const candidates = [...new Set(telling.flatMap((value) => index.get(value) ?? []))].filter(
    ({ copy, isReceived }) => copy.atMs <= line.atMs + (isReceived ? 0 : ownLineMs),
  );
  const best = Math.max(...candidates.map((one) => scores.get(one) ?? 0));
  const [first, ...others] = candidates
    .filter((one) => scores.get(one) === best)
    .sort((a, b) => Number(b.isReceived) - Number(a.isReceived) || a.copy.atMs - b.copy.atMs);
  if (first === undefined) return undefined;
  const share = best / first.values.length;
  return { line, messages: [first, ...others], share, rest: restOf(line, first) };
}

/** A port that differs between the copies of a message names their sender, and stays. */
function restOf(line: LoggedLine, { copy, trace }: KnownMessage): Token[] {
  const used = new Map<string, number>();
  return tokensOf(line).filter(({ text }) => {
    const copies = line.ports?.[text] === undefined ? [copy] : trace.copies.slice(0, copiesMax);
    const count = (used.get(text) ?? 0) + 1;
    used.set(text, count);
    return copies.some(
      (one) => tokensOf(one).filter((token) => token.text === text).length < count,
    );
  });
}

/** A line that fits several messages is about the first one that has no such line yet. */
function receiptsAmong(
  run: Run,
  matched: readonly MatchedLine[],
  labels: readonly LoggedLine[],
): Receipt[] {
  const logged = new Set<KnownMessage>();
  const isForwarded = run.traces.all.some(({ copies, authors }) =>
    copies.some(({ from }) => !authors.has(from)),
  );
  const numbersIn = ({ line, rest }: MatchedLine): string =>
    rest
      .filter(({ text }) => /^\d[\d.]{2,}$/.test(text) && !line.ports?.[text])
      .map(textOf)
      .join();
  const hasCounter = new Set(matched.map(numbersIn)).size * 2 > Math.max(2, matched.length);
  return matched.flatMap(({ line, messages, rest }) => {
    const message = messages.find((one) => !logged.has(one)) ?? messages[0];
    logged.add(message);
    if (!message.isReceived) return [];
    const beside = labels.filter(
      (one) => one !== line && one.file === line.file && Math.abs(one.line - line.line) <= 2,
    );
    const others = [...rest, ...beside.flatMap(tokensOf)];
    const from =
      senderIn([line, ...beside], others, message.trace) ??
      (isForwarded ? undefined : authorIn(line, message.copy));
    const time = others.find(({ kind }) => kind === 'time')?.text;
    const mayHaveTime = hasCounter || run.restamping.areNamed || isTimeDetached(line, message.copy);
    const found = { ...(from !== undefined && { from }), ...(time !== undefined && { time }) };
    return { ...line, ...found, id: message.trace.id, mayHaveTime };
  });
}

const textOf = ({ text }: Token): string => text;

/** Whether the message's second has other neighbors in the line, and so may be the local time. */
function isTimeDetached(line: LoggedLine, copy: MessageCopy): boolean {
  const pairs = new Set(tokensOf(copy).flatMap(({ pair }, at) => (at > 0 ? pair : [])));
  const tokens = tokensOf(line);
  return tokens.some(({ kind, text }, at) => {
    const start = tokens[at - 1]?.kind === 'date' ? at - 1 : at;
    const isAttached = [start, at + 1].some((place) => pairs.has(tokens[place]?.pair ?? ''));
    return kind === 'time' && !exactTimePattern.test(text) && !isAttached;
  });
}

/** Where no peer forwards, the author's address in a message is also that of its sender. */
function authorIn({ peers = [], text }: LoggedLine, { from }: MessageCopy): NodeName | undefined {
  const isNamed = peers.length === 0 ? findAddress(text) !== undefined : peers.includes(from);
  return isNamed ? from : undefined;
}

/** The node or the IP that a record names besides the message and its writer. */
function senderIn(
  record: readonly [LoggedLine, ...LoggedLine[]],
  rest: readonly Token[],
  { copies }: MessageTrace,
): NodeName | undefined {
  const [{ node: writer }] = record;
  const nodesOf = (tokens: readonly Token[]): NodeName[] =>
    tokens.flatMap(({ text }) => record.flatMap(({ ports }) => ports?.[text] ?? []).slice(0, 1));
  const all = record.flatMap(tokensOf);
  // If a line has only a part of the message, its sender may look like the missing author.
  const announced = all.flatMap((token, at) =>
    senderWord.test(token.text) && rest.includes(token) ? all.slice(at + 1, at + 4) : [],
  );
  const named = nodesOf([...announced, ...rest]).filter(
    (node) => node !== writer && roleOf(node) === 'peer',
  );
  const real = named.find((node) => copies.some(({ from, to }) => from === node && to === writer));
  const ipsIn = (tokens: readonly Token[]) =>
    tokens.filter(({ kind }) => kind === 'ip').map(textOf);
  return real ?? named[0] ?? ipsIn(announced)[0] ?? ipsIn(rest)[nodesOf(rest).length];
}
