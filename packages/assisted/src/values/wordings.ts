/**
 * Sorts messages by their wording, which is what remains without addresses, times and numbers. Each
 * wording collects what its messages did: which ones they followed, and how many were passed on.
 */
import type { NodeRole } from '@hearsay/common/address';
import { type NodeName, roleOf } from '@hearsay/grader/history/run-event';
import type { MessageKind } from '../adapters/dialect.js';
import { isTime, type Mark } from './marks.js';

/** `chatter` is certainly none of the assignment's messages, such as a question for a degree. */
export type ValueKind = MessageKind | 'chatter';

export interface MarkedMessage {
  readonly atMs: number;
  readonly from: NodeName;
  readonly to: NodeName;
  readonly isFromDialer: boolean;
  readonly text: string;
  readonly marks: readonly Mark[];
  /** The kind that a template has given it. */
  readonly kind?: MessageKind | undefined;
}

export interface Wording<M extends MarkedMessage = MarkedMessage> {
  readonly route: `${NodeRole} ${NodeRole}`;
  readonly messages: readonly [M, ...M[]];
  kind: ValueKind | undefined;
  /** How often it came soon after another wording in the opposite direction. */
  readonly follows: Map<Wording, number>;
  /** How often the other wording was the last one that its sender had got from its receiver. */
  readonly answers: Map<Wording, number>;
  /** How often a peer passed values from one neighbor on to another, from or in this wording. */
  relays: number;
  /** The number of messages that return a value to the node that sent it in another wording. */
  echoes: number;
}

/** A later message is no answer, unless it comes from a seed: seeds may vote first. */
const answerMsMax = 1_500;
/** Gossip may come between a request and its answer. */
const followedMax = 3;

/** In the order of their first messages. */
export function wordingsOf<M extends MarkedMessage>(messages: readonly M[]): Wording<M>[] {
  const wordings = new Map<string, Wording<M> & { messages: M[] }>();
  const latest = new Map<string, { wording: Wording; atMs: number }[]>();
  const sources = new Map<string, Map<NodeName, Wording>>();
  for (const message of messages) {
    const { from, to, atMs, kind } = message;
    const key = wordingKey(message);
    const known = wordings.get(key);
    known?.messages.push(message);
    const wording = known ?? {
      ...{ route: `${roleOf(from)} ${roleOf(to)}` as const, messages: [message] as [M], kind },
      ...{ follows: new Map(), answers: new Map(), relays: 0, echoes: 0 },
    };
    wordings.set(key, wording);

    const opposite = latest.get(`${to} ${from}`) ?? [];
    const recent = opposite.filter((one) => atMs - one.atMs < answerMsMax);
    for (const other of new Set(recent.map((one) => one.wording))) count(wording.follows, other);
    const [last] = roleOf(from) === 'seed' ? opposite : recent;
    if (last !== undefined) count(wording.answers, last.wording);
    const own = latest.get(`${from} ${to}`) ?? [];
    latest.set(`${from} ${to}`, [{ wording, atMs }, ...own.slice(0, followedMax - 1)]);

    const stamps = stampsOf(message);
    const givers = stamps.flatMap((stamp) => [...(sources.get(`${from} ${stamp}`) ?? [])]);
    if (givers.some(([giver, other]) => giver === to && other !== wording)) wording.echoes += 1;
    else {
      const passed = givers.flatMap(([giver, other]) => (giver === to ? [] : [other, wording]));
      for (const one of new Set(passed)) one.relays += 1;
    }
    for (const stamp of stamps) {
      const place = `${to} ${stamp}`;
      sources.getOrInsertComputed(place, () => new Map()).set(from, wording);
    }
  }
  return [...wordings.values()];
}

function count(counts: Map<Wording, number>, wording: Wording): void {
  counts.set(wording, (counts.get(wording) ?? 0) + 1);
}

const keys = new WeakMap<MarkedMessage, string>();

/** Messages with the same key have the same marks in the same order, except for lists. */
export function wordingKey(message: MarkedMessage): string {
  return keys.getOrInsertComputed(message, () => keyOf(message));
}

function keyOf({ from, to, marks, kind }: MarkedMessage): string {
  const isList = roleOf(from) === 'seed' && marks.some(({ node }) => node && node !== from);
  const parts = marks.map(({ kind: one, text }, place) =>
    one === 'words' || isTypeCode(marks, place) ? text.replace(/ +/g, ' ') : [one],
  );
  return JSON.stringify([roleOf(from), roleOf(to), kind, isList, isList ? wordsIn(marks) : parts]);
}

/** Lists of any length have the same words. */
export function wordsIn(marks: readonly Mark[]): string[] {
  const words = marks.map(({ kind, text }) => (kind === 'words' && text.match(/[a-z]+/gi)) || []);
  return [...new Set(words.flat())];
}

/** Some programs give each kind of message a number instead of a name. */
export function isTypeCode(marks: readonly Mark[], place: number): boolean {
  const { kind, text = '' } = marks[place] ?? {};
  if (kind !== 'number' || text.length > 4) return false;
  const before = marks[place - 1]?.text.slice(-12);
  return before === undefined
    ? /^[^-/.]/.test(marks[1]?.text ?? '')
    : /(?:type|code|kind|op)\W{1,4}$/i.test(before);
}

/** Whether no two messages have this value by chance: a hash, or a time below a second. */
export function isUnique(mark: Mark): boolean {
  return mark.kind === 'hash' || (isTime(mark) && /(?:\d{10}|:\d\d)[.,]?\d{3}/.test(mark.text));
}

/** What may stay the same from hop to hop, whatever each node adds or changes. */
function stampsOf({ from, to, marks, text }: MarkedMessage): string[] {
  if (roleOf(from) === 'seed' || roleOf(to) === 'seed') return [];
  const numbers = marks.flatMap(({ kind, text }, place) =>
    kind === 'number' && !isTypeCode(marks, place) ? text : [],
  );
  // A small number alone may be a degree, which many peers have in common.
  const isTelling = marks.some(isTime) || numbers.some(({ length }) => length > 3);
  const authors =
    numbers.length > 0 ? marks.flatMap(({ node }) => (node && node !== to ? node : [])) : [];
  return [
    ...marks.filter(isUnique).map((mark) => mark.text),
    ...(isTelling ? [text] : []),
    ...authors.map((author) => `${author} ${numbers.join()}`),
  ];
}
