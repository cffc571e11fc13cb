/** Divides a log line into its wording and the things that it is about. */
import type { NodeName } from '../history/run-event.js';
import { type Mark, marksIn } from '../values/marks.js';
import type { Observation, ObservedLine } from './observation.js';

export type LinePart =
  | { readonly kind: 'words'; readonly text: string }
  /** When the line was written, or another time. */
  | { readonly kind: 'clock' }
  /** One or several addresses in a row. */
  | { readonly kind: 'addresses'; readonly nodes: readonly NodeName[]; readonly hasIp: boolean }
  | { readonly kind: 'gossip'; readonly message: KnownGossip; readonly text: string }
  | { readonly kind: 'value' };

export interface KnownGossip {
  /** Different for each message. */
  readonly key: string;
  readonly author: NodeName;
  /** As it was first sent. */
  readonly text: string;
  readonly time: string;
  readonly number: string;
}

/** By time and number. Two authors can send the same in one second. */
export type GossipIndex = ReadonlyMap<string, readonly KnownGossip[]>;

export function indexGossip(all: readonly KnownGossip[]): GossipIndex {
  const index = new Map<string, KnownGossip[]>();
  for (const message of all) {
    const key = `${message.time} ${message.number}`;
    index.set(key, [...(index.get(key) ?? []), message]);
  }
  return index;
}

export function partsOf(
  { text }: ObservedLine,
  { nodes, beganWallMs, tookMs }: Observation,
  gossip: GossipIndex,
): LinePart[] {
  const known = { nodes, wallMs: beganWallMs + tookMs / 2 };
  const found = gossipIn(text, marksIn(text, known), gossip);
  if (found === undefined) return joinAddresses(marksIn(text, known).map(partFor));
  const { from, to, message } = found;
  return joinAddresses([
    ...marksIn(text.slice(0, from), known).map(partFor),
    { kind: 'gossip', message, text: text.slice(from, to) },
    ...marksIn(text.slice(to), known).map(partFor),
  ]);
}

function partFor({ kind, text, node }: Mark): LinePart {
  if (kind === 'words') return { kind, text };
  if (kind === 'time' || kind === 'clock') return { kind: 'clock' };
  if (kind === 'port' && node !== undefined)
    return { kind: 'addresses', nodes: [node], hasIp: false };
  return kind === 'ip' ? { kind: 'addresses', nodes: [], hasIp: true } : { kind: 'value' };
}

/** Between an IP and its port. */
const portSeparatorPattern = /^(?:[^A-Za-z\d]{1,6}|\W{1,4}port\W{1,4})$/;
/** Between the addresses of a list. */
const listSeparatorPattern = /^[^A-Za-z\d]{0,8}$/;

/** Joins IPs with their ports, and then lists; seeds and peers never stand in one. */
function joinAddresses(parts: readonly LinePart[]): LinePart[] {
  const withPorts = joinWhere(parts, (one, words, next) => {
    const isAddress = one.hasIp && one.nodes.length === 0 && !next.hasIp;
    return isAddress && portSeparatorPattern.test(words);
  });
  return joinWhere(withPorts, (one, words, next) => {
    const roles = new Set([...one.nodes, ...next.nodes].map((node) => node.slice(0, 4)));
    const areNodes = one.nodes.length > 0 && next.nodes.length > 0;
    return areNodes && roles.size === 1 && listSeparatorPattern.test(words);
  });
}

type Addresses = Extract<LinePart, { kind: 'addresses' }>;

function joinWhere(
  parts: readonly LinePart[],
  belongTogether: (one: Addresses, separator: string, next: Addresses) => boolean,
): LinePart[] {
  const joined: LinePart[] = [];
  for (const part of parts) {
    const [before, separator] = joined.slice(-2);
    if (
      part.kind === 'addresses' &&
      separator?.kind === 'words' &&
      before?.kind === 'addresses' &&
      belongTogether(before, separator.text, part)
    ) {
      const nodes = [...before.nodes, ...part.nodes];
      joined.splice(-2, 2, { kind: 'addresses', nodes, hasIp: before.hasIp || part.hasIp });
    } else {
      joined.push(part);
    }
  }
  return joined;
}

interface FoundGossip {
  readonly from: number;
  readonly to: number;
  readonly message: KnownGossip;
}

/**
 * Finds the message in a line. What surrounds its values is part of it as far as both texts agree;
 * a program may also write the values in another way than it sends them.
 */
function gossipIn(
  text: string,
  marks: readonly Mark[],
  gossip: GossipIndex,
): FoundGossip | undefined {
  const places: number[] = [];
  let at = 0;
  for (const mark of marks) {
    places.push(at);
    at += mark.text.length;
  }
  let best: (FoundGossip & { readonly likeness: number }) | undefined;
  for (const [first, { kind, text: time }] of marks.entries()) {
    if (kind !== 'time' && kind !== 'clock') continue;
    for (const [last, { kind: other, text: number }] of marks.entries()) {
      if (other !== 'number' || last < first) continue;
      const [timeAt = 0, numberAt = 0] = [places[first], places[last]];
      for (const message of gossip.get(`${time} ${number}`) ?? []) {
        const [from, to] = commonPart(text, timeAt, message.text, message.text.indexOf(time));
        const isWhole = to >= numberAt + number.length;
        // Of several possible starts, the last one is nearest to the number.
        const likeness = isWhole ? to - from : first / marks.length;
        if (best !== undefined && best.likeness >= likeness) continue;
        best = isWhole
          ? { from, to, message, likeness }
          : { from: timeAt, to: numberAt + number.length, message, likeness };
      }
    }
  }
  return best;
}

/** The part of `text` around a place that agrees with the other text around its own place. */
function commonPart(
  text: string,
  at: number,
  other: string,
  otherAt: number,
): [from: number, to: number] {
  let before = 0;
  while (before < Math.min(at, otherAt) && text[at - before - 1] === other[otherAt - before - 1]) {
    before += 1;
  }
  let behind = 0;
  while (at + behind < text.length && text[at + behind] === other[otherAt + behind]) behind += 1;
  return [at - before, at + behind];
}
