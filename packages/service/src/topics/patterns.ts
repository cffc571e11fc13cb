/**
 * Patterns for topics, with the rules of Redis: `*` matches any bytes, `?` one byte, `[a-c]` and
 * `[^a-c]` one byte of a class, and `\` takes the next byte literally. Every text is a pattern.
 *
 * All members must agree on these rules, and the time of a match must have a small bound. The usual
 * glob libraries meet neither need, since they treat `/` and `.` as parts of a path and compile to
 * regular expressions that backtrack.
 */

import type { TopicSelector } from '@hearsay/common/api';
import { BoundedMap } from '@hearsay/common/bounded-map';
import { type ByteString, bytesOfName } from '@hearsay/common/protocol/topic-name';

const code = { star: 42, dash: 45, any: 63, open: 91, escape: 92, close: 93, not: 94 };
/** The results for so many topics are kept. */
const recentTopicsMax = 1_024;

/** The text between two stars, or between a star and an end. It matches `length` bytes. */
interface Part {
  readonly start: number;
  readonly end: number;
  readonly length: number;
}

export function matchesTopic(pattern: string, topic: string): boolean {
  return matchesBytes(bytesOfName(pattern), bytesOfName(topic));
}

/** For two patterns, this compares only the bytes before their first wildcards. */
export function mayOverlap(pattern: string, other: TopicSelector): boolean {
  if (typeof other === 'string') return matchesTopic(pattern, other);
  const [start, otherStart] = [startOf(pattern), startOf(other.pattern)];
  return start.startsWith(otherStart) || otherStart.startsWith(start);
}

/**
 * The first and the last part have fixed places. Each other part takes its earliest place, which
 * leaves the most room for the rest, so no choice is ever undone.
 */
export function matchesBytes(pattern: ByteString, name: ByteString): boolean {
  if (name === '') return pattern === '';
  let read = 0;
  for (let part = partAt(pattern, 0); ; part = partAt(pattern, part.end + 1)) {
    const [isFirst, isLast] = [part.start === 0, part.end === pattern.length];
    const latest = name.length - part.length;
    let at = isLast ? Math.max(read, latest) : read;
    const limit = isFirst ? Math.min(0, latest) : latest;
    while (at <= limit && !fitsAt(pattern, part, name, at)) at += 1;
    if (at > limit || isLast) return at <= limit;
    read = at + part.length;
  }
}

/** The steps that a match may take for each byte of a name: its longest text between two stars. */
export function weightOf(pattern: string): number {
  return weightOfBytes(bytesOfName(pattern));
}

export function weightOfBytes(bytes: ByteString): number {
  let weight = 1;
  for (let part = partAt(bytes, 0); part.end < bytes.length; part = partAt(bytes, part.end + 1))
    if (part.start > 0) weight = Math.max(weight, part.end - part.start);
  return weight;
}

function partAt(pattern: ByteString, start: number): Part {
  let end = start;
  let length = 0;
  for (; end < pattern.length && pattern.charCodeAt(end) !== code.star; length += 1)
    end = Math.abs(step(pattern, end, 0));
  return { start, end, length };
}

function fitsAt(pattern: ByteString, { start, end }: Part, name: ByteString, from: number) {
  let at = start;
  for (let read = from; at >= 0 && at < end; read += 1)
    at = step(pattern, at, name.charCodeAt(read));
  return at === end;
}

/** @returns the position after the element at `at`, negated unless it matches the byte. */
function step(pattern: ByteString, at: number, byte: number): number {
  const first = pattern.charCodeAt(at);
  if (first === code.any) return at + 1;
  if (first === code.open) return stepOverClass(pattern, at + 1, byte);
  if (first !== code.escape || at + 1 === pattern.length) return first === byte ? at + 1 : -at - 1;
  return pattern.charCodeAt(at + 1) === byte ? at + 2 : -at - 2;
}

/** A class without its `]` ends with the pattern. */
function stepOverClass(pattern: ByteString, start: number, byte: number): number {
  const isNegated = pattern.charCodeAt(start) === code.not;
  let isIn = false;
  let at = isNegated ? start + 1 : start;
  while (at < pattern.length && pattern.charCodeAt(at) !== code.close) {
    const first = pattern.charCodeAt(at);
    const isEscape = first === code.escape && at + 1 < pattern.length;
    const isRange =
      !isEscape && at + 2 < pattern.length && pattern.charCodeAt(at + 1) === code.dash;
    at += isRange ? 2 : Number(isEscape);
    const last = pattern.charCodeAt(at);
    isIn ||= isRange ? (byte - first) * (byte - last) <= 0 : byte === last;
    at += 1;
  }
  const end = Math.min(at + 1, pattern.length);
  return isIn === isNegated ? -end : end;
}

interface Entry<V> {
  readonly bytes: ByteString;
  readonly value: V;
}

const none: readonly never[] = [];

/** A value for each pattern. A search tries only the patterns that begin like the topic. */
export class PatternMap<V> {
  size = 0;
  /** The sum of the patterns' weights. */
  weight = 0;
  /** The patterns by the bytes before their first wildcard. */
  private readonly groups = new Map<ByteString, Map<string, Entry<V>>>();
  /** The number of groups with each length of those bytes. */
  private readonly lengths = new Map<number, number>();
  private readonly recent = new BoundedMap<string, readonly V[]>(recentTopicsMax);

  get(pattern: string): V | undefined {
    return this.groups.get(startOf(pattern))?.get(pattern)?.value;
  }

  set(pattern: string, value: V): void {
    const start = startOf(pattern);
    const group = this.groups.get(start) ?? new Map<string, Entry<V>>();
    if (group.size === 0) this.countGroup(start, 1);
    if (!group.has(pattern)) this.count(pattern, 1);
    this.groups.set(start, group.set(pattern, { bytes: bytesOfName(pattern), value }));
    this.recent.clear();
  }

  delete(pattern: string): void {
    const start = startOf(pattern);
    const group = this.groups.get(start);
    if (!group?.delete(pattern)) return;
    this.count(pattern, -1);
    this.recent.clear();
    if (group.size > 0) return;
    this.groups.delete(start);
    this.countGroup(start, -1);
  }

  *values(): Iterable<V> {
    for (const group of this.groups.values()) for (const { value } of group.values()) yield value;
  }

  /** The values of the patterns that match a topic. */
  matching(topic: string): readonly V[] {
    if (this.size === 0) return none;
    return this.recent.get(topic) ?? this.search(topic);
  }

  private search(topic: string): readonly V[] {
    const name = bytesOfName(topic);
    const found: V[] = [];
    for (const length of this.lengths.keys()) {
      const group = length > name.length ? undefined : this.groups.get(name.slice(0, length));
      for (const { bytes, value } of group?.values() ?? none)
        if (matchesBytes(bytes, name)) found.push(value);
    }
    this.recent.set(topic, found);
    return found;
  }

  private count(pattern: string, change: number): void {
    this.size += change;
    this.weight += change * weightOf(pattern);
  }

  private countGroup({ length }: ByteString, change: number): void {
    const count = (this.lengths.get(length) ?? 0) + change;
    if (count === 0) this.lengths.delete(length);
    else this.lengths.set(length, count);
  }
}

function startOf(pattern: string): ByteString {
  return bytesOfName(pattern).replace(/[*?[\\].*/s, '');
}
