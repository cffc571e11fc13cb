/**
 * An *outline* covers the topics of some messages, so that a peer which does not get them can tell
 * whom they concern. Each entry is a key, or the beginning of any number of keys with a `*` after
 * it. An outline may cover too much, but never too little.
 */

import { LIMITS } from '@hearsay/common/limits';
import type { Base, Pass } from './stream-message.js';
import { sumOf } from './totals.js';

export type Outline = readonly string[];

export const anyTopic: Outline = ['*'];

export const isPrefix = (entry: string): boolean => entry.endsWith('*');

/** The topics of the messages in a `pass` frame, if its counts name them all. */
export function countedTopicsOf({ counts = [], since, from, next }: Pass): Outline | undefined {
  const first = Math.min(from, since ?? from);
  return sumOf(counts) === next - first ? counts.map(([topic]) => topic) : undefined;
}

/** The bytes that an outline may add to a frame. */
export function roomIn(frame: Base | Pass): number {
  const fieldNamesBytes = 256;
  return LIMITS.frameBytesMax - Buffer.byteLength(JSON.stringify(frame)) - fieldNamesBytes;
}

/** Cuts the entries to the greatest length at which they fit. */
export function outlineOf(entries: Iterable<string>, countMax: number, bytesMax = Infinity) {
  const kept = new Set<string>();
  let [length, longest, bytes] = [Infinity, 0, 0];
  const add = (entry: string) => {
    const cut = entry.length < length ? entry : `${entry.slice(0, length - 1)}*`;
    if (kept.has(cut)) return;
    kept.add(cut);
    longest = Math.max(longest, cut.length);
    bytes += cut.length + '"",'.length;
  };
  for (const entry of entries) {
    add(entry);
    while ((kept.size > countMax || bytes > bytesMax) && length > 1) {
      const before = [...kept];
      [length, bytes] = [Math.min(length - 1, longest), 0];
      kept.clear();
      before.forEach(add);
    }
  }
  return [...kept];
}

/** A peer remembers at least this many of a stream's latest topics by their keys. */
export const recentTopicsMax = 2_048;
const olderEntriesMax = 32;
const noTopics: ReadonlyMap<string, number> = new Map();

/** The last message on each topic, among the messages of a stream that a peer does not hold. */
export class PastTopics {
  private newest = new Map<string, number>();
  private previous = noTopics;
  private older = { outline: [] as Outline, last: 0 };
  /** The last message whose topic is unknown. In `older`, it would hide all that is known. */
  lastUnknown = 0;

  get size(): number {
    return this.newest.size + this.previous.size + this.older.outline.length;
  }

  add(entry: string, last: number): void {
    if (entry === '*') this.lastUnknown = last;
    else if (this.newest.set(entry, last).size >= recentTopicsMax) this.age();
  }

  /** Leaves only a short outline of all topics. */
  condense(): void {
    while (this.newest.size + this.previous.size > olderEntriesMax) this.age();
  }

  private age(): void {
    const { older, previous } = this;
    const outline = outlineOf([...older.outline, ...previous.keys()], olderEntriesMax);
    this.older = { outline, last: Math.max(older.last, ...previous.values()) };
    this.previous = this.newest;
    this.newest = new Map();
  }

  since(first: number): string[] {
    if (this.lastUnknown >= first) return [...anyTopic];
    const entries = this.older.last >= first ? [...this.older.outline] : [];
    for (const generation of [this.previous, this.newest])
      for (const [entry, last] of generation) if (last >= first) entries.push(entry);
    return entries;
  }
}
