/**
 * This peer's copy of all maps, which keeps the invariants in replication.ts. It forgets tombstones
 * as the optimized observed-remove set of Bieniusa et al. (2012) does.
 */

import { hash } from 'node:crypto';
import { sumOf } from '@hearsay/common/averages';
import type { ServiceLimits } from '../limits.js';
import { memoryOfText } from '../text-memory.js';
import {
  type Delta,
  emptyPart,
  type Part,
  type Write,
  type WriterName,
} from '../wire/map-delta.js';

export interface Writer extends WriterName {
  last: number;
  forgotten: number;
  /** These count its values, but not its tombstones. */
  count: number;
  bytes: number;
  /** These are in the order of their numbers. */
  readonly entries: Set<Entry>;
  readonly salt: number;
}

export interface Entry {
  readonly writer: Writer;
  readonly write: Write;
}

/** If the key is gone, the entry is the deletion, or else the last value. */
export interface Change extends Entry {
  readonly isGone: boolean;
}

/** The values of one author that a full replica has given up. */
export interface Eviction {
  readonly evicted: number;
  readonly author: string;
}

/** A forged horizon must leave room for later stamps. */
const horizonMax = 2 ** 52;

const writerBytes = 600;

/** The key is also kept by itself, and in the name of its slot. */
export function memoryOfWrite({ line, key }: Write): number {
  return 400 + memoryOfText(line) + 2 * memoryOfText(key);
}

export class Replica {
  readonly writers = new Map<string, Writer>();
  /** What users see: the newest value of each key, by map. */
  readonly maps = new Map<string, Map<string, Entry>>();
  /** This checksum covers the writes that the replica has seen, and the values that it holds. */
  sum = 0;
  count = 0;
  bytes = 0;
  removedBytes = 0;
  /** An estimate of the memory of all entries, tombstones and writers. */
  memoryBytes = 0;
  /** The random ID of the data file that keeps this replica, if one does. */
  fileId: string | undefined;
  /** A key has at most one lasting entry, and one of each holder. */
  private readonly slots = new Map<string, Entry[]>();
  private readonly tombstones = { lasting: new Set<Entry>(), ephemeral: new Set<Entry>() };
  /** These tombstones were due to be forgotten, but the horizon cannot stand for them yet. */
  private readonly futureTombstones = new Set<Entry>();
  private forgottenStamp = 0;
  /** While the data file is read, the stamp of the last deletion stands for the time. */
  private deletedStamp = 0;
  private readonly touched = new Map<string, Entry>();

  constructor(private readonly limits: ServiceLimits) {}

  /** New writes of all keys must beat this stamp, which stands for the forgotten deletions. */
  get horizon(): number {
    return this.forgottenStamp;
  }

  /** With a horizon in the future, one wrong clock would decide the conflicts of all keys. */
  lowerHorizon(stampNow: number): void {
    this.forgottenStamp = Math.max(0, Math.min(this.forgottenStamp, stampNow));
  }

  lastOf({ id }: WriterName): number {
    return this.writers.get(id)?.last ?? 0;
  }

  entriesAt(map: string, key: string): readonly Entry[] {
    return this.slots.get(slotOf({ map, key })) ?? [];
  }

  /** No part may begin after the last number that this replica has of its writer. */
  merge({ parts, horizon = 0 }: Delta, stampNow = () => this.deletedStamp) {
    const writerCount = this.writers.size;
    this.raiseHorizon(horizon);
    for (const part of parts) {
      const writer = this.writers.get(part.writer.id) ?? this.addWriter(part.writer);
      for (const write of part.writes) if (write.number > writer.last) this.add({ writer, write });
      this.setLast(writer, Math.max(writer.last, part.last));
      writer.forgotten = Math.max(writer.forgotten, part.forgotten);
      if (part.outdated.length > 0) this.removeRanges(writer, part.outdated);
    }
    const evictions = this.isOverfull ? this.evict() : [];
    this.forgetTombstones(this.tombstones.lasting, stampNow);
    this.forgetTombstones(this.tombstones.ephemeral, stampNow);
    this.forgetTombstones(this.futureTombstones, () => Infinity);
    if (this.writers.size > writerCount) this.forgetWriters();
    return { changes: this.show(), evictions };
  }

  /** What `memoryBytes` should be. */
  countMemory(): number {
    const memoryOf = ({ entries }: Writer) => sumOf(entries, ({ write }) => memoryOfWrite(write));
    return this.writers.size * writerBytes + sumOf(this.writers.values(), memoryOf);
  }

  /** About how much `memoryBytes` would grow if these parts were merged. */
  growthBy(parts: readonly Part[]): number {
    const replaced = new Set<Entry>();
    let bytes = 0;
    for (const { writer: name, writes, outdated } of parts) {
      const writer = this.writers.get(name.id);
      if (writer && outdated.length > 0)
        for (const entry of valuesIn(writer, outdated)) replaced.add(entry);
      for (const write of writes) {
        if (write.number <= (writer?.last ?? 0)) continue;
        bytes += memoryOfWrite(write);
        for (const rival of this.entriesAt(write.map, write.key))
          if (rival.writer.holder === name.holder) replaced.add(rival);
      }
    }
    for (const { write } of replaced) bytes -= memoryOfWrite(write);
    return bytes;
  }

  /** Forgets a writer altogether, so that neighbors can send its entries again. */
  drop(writer: Writer): Change[] {
    this.removeWriter(writer);
    return this.show();
  }

  /**
   * What another replica lacks. If it has missed a deletion that is forgotten here, the delta also
   * names all outdated writes.
   * @param seen its last number of each writer.
   * @param isAudit whether it wants the outdated writes in any case.
   */
  deltaAfter(seen: Pick<Map<Writer, number>, 'get'>, isAudit = false): Delta {
    const writers = [...this.writers.values()];
    const needsRanges = isAudit || writers.some((one) => one.forgotten > (seen.get(one) ?? 0));
    const parts = writers.flatMap((writer) => {
      const after = Math.min(seen.get(writer) ?? 0, writer.last);
      if (after === writer.last && !needsRanges) return [];
      const part = emptyPart(writer, after, writer.last, writer.forgotten);
      let next = 1;
      for (const { write } of writer.entries) {
        if (write.number > after) part.writes.push(write);
        else {
          if (needsRanges && write.number > next) part.outdated.push([next, write.number - 1]);
          next = write.number + 1;
        }
      }
      if (needsRanges && next <= after) part.outdated.push([next, after]);
      return part;
    });
    return { parts, horizon: this.horizon };
  }

  private addWriter(name: WriterName): Writer {
    const salt = hash('sha256', name.id, 'buffer').readUInt32BE(0);
    const entries = new Set<Entry>();
    const writer = { ...name, salt, entries, last: 0, forgotten: 0, count: 0, bytes: 0 };
    this.writers.set(name.id, writer);
    this.memoryBytes += writerBytes;
    return writer;
  }

  private removeWriter(writer: Writer): void {
    for (const entry of writer.entries) this.remove(entry);
    this.setLast(writer, 0);
    if (this.writers.delete(writer.id)) this.memoryBytes -= writerBytes;
  }

  private setLast(writer: Writer, last: number): void {
    this.sum = (this.sum ^ hashOf(writer, -writer.last) ^ hashOf(writer, -last)) >>> 0;
    writer.last = last;
  }

  private raiseHorizon(stamp: number): void {
    if (stamp > this.forgottenStamp && stamp < horizonMax) this.forgottenStamp = stamp;
  }

  private add(entry: Entry): void {
    const slot = slotOf(entry.write);
    const rival = this.slots.get(slot)?.find(({ writer }) => writer.holder === entry.writer.holder);
    // A holder that has forgotten its own deletion may have given its next write an earlier stamp.
    const isNextOfHolder = rival?.writer === entry.writer && entry.writer.holder !== undefined;
    if (rival !== undefined && !isNextOfHolder && isNewer(rival, entry)) return;
    if (rival !== undefined) this.remove(rival);
    this.slots.set(slot, this.slots.get(slot)?.concat(entry) ?? [entry]);
    this.touched.set(slot, entry);
    entry.writer.entries.add(entry);
    this.memoryBytes += memoryOfWrite(entry.write);
    if (!entry.write.isDeletion) return this.countValue(entry, 1);
    this.tombstonesLike(entry).add(entry);
    this.deletedStamp = entry.write.stamp;
  }

  private remove(entry: Entry): void {
    const slot = slotOf(entry.write);
    const others = (this.slots.get(slot) as Entry[]).filter((one) => one !== entry);
    if (others.length > 0) this.slots.set(slot, others);
    else this.slots.delete(slot);
    this.touched.set(slot, entry);
    this.removedBytes += entry.write.bytes;
    entry.writer.entries.delete(entry);
    this.memoryBytes -= memoryOfWrite(entry.write);
    if (!entry.write.isDeletion) this.countValue(entry, -1);
    else if (!this.tombstonesLike(entry).delete(entry)) this.futureTombstones.delete(entry);
  }

  private countValue({ writer, write }: Entry, sign: 1 | -1): void {
    writer.count += sign;
    writer.bytes += sign * write.bytes;
    this.count += sign;
    this.bytes += sign * write.bytes;
    this.sum = (this.sum ^ hashOf(writer, write.number)) >>> 0;
  }

  private removeRanges(writer: Writer, ranges: Part['outdated']): void {
    for (const entry of valuesIn(writer, ranges)) this.remove(entry);
  }

  /** Users see only the result of a merge, and none of its steps. */
  private show(): Change[] {
    const changes: Change[] = [];
    for (const [slot, cause] of this.touched) {
      const { map, key } = cause.write;
      let newest: Entry | undefined;
      for (const entry of this.slots.get(slot) ?? [])
        if (!entry.write.isDeletion && (!newest || isNewer(entry, newest))) newest = entry;
      const shown = this.maps.get(map) ?? new Map<string, Entry>();
      if (newest === shown.get(key)) continue;
      if (newest === undefined) shown.delete(key);
      else shown.set(key, newest);
      if (shown.size > 0) this.maps.set(map, shown);
      else this.maps.delete(map);
      const { writer, write } = newest ?? cause;
      changes.push({ writer, write, isGone: newest === undefined });
    }
    this.touched.clear();
    return changes;
  }

  // Limits

  private get isOverfull(): boolean {
    return this.hasTooMany || this.bytes > this.limits.mapOverfillMax * this.limits.mapBytesMax;
  }

  private get hasTooMany(): boolean {
    return this.count > this.limits.mapOverfillMax * this.limits.mapEntriesMax;
  }

  /** The largest writer loses its newest values, so a flood does not push the others out. */
  private evict(): Eviction[] {
    const evictions: Eviction[] = [];
    const measure = this.hasTooMany ? 'count' : 'bytes';
    for (const writer of highestFirst(this.writers.values(), measure)) {
      if (!this.isOverfull) break;
      const values = [...writer.entries].filter(({ write }) => !write.isDeletion);
      const before = this.count;
      while (this.isOverfull && values.length > 0) this.remove(values.pop() as Entry);
      const evicted = before - this.count;
      if (evicted > 0) evictions.push({ evicted, author: writer.author });
    }
    return evictions;
  }

  /** The many deletions of a presence list must not push those of lasting keys out. */
  private tombstonesLike({ writer }: Entry): Set<Entry> {
    return this.tombstones[writer.holder === undefined ? 'lasting' : 'ephemeral'];
  }

  private forgetTombstones(all: Set<Entry>, stampNow: () => number): void {
    if (all.size <= this.limits.mapTombstonesMax) return;
    const stampMax = stampNow();
    for (const entry of all) {
      if (entry.write.stamp > stampMax) {
        all.delete(entry);
        this.futureTombstones.add(entry);
      } else {
        entry.writer.forgotten = Math.max(entry.writer.forgotten, entry.write.number);
        this.raiseHorizon(entry.write.stamp);
        this.remove(entry);
      }
      if (all.size === this.limits.mapTombstonesMax) return;
    }
  }

  /** All peers forget in the same order. Otherwise they would remind each other without end. */
  private forgetWriters(): void {
    const { mapIdleWritersMax } = this.limits;
    if (this.writers.size <= mapIdleWritersMax) return;
    const idle = [...this.writers.values()].filter(({ entries }) => entries.size === 0);
    for (const writer of highestFirst(idle, 'run').slice(mapIdleWritersMax))
      this.removeWriter(writer);
  }
}

function* valuesIn(writer: Writer, ranges: Part['outdated']): Generator<Entry> {
  let index = 0;
  for (const entry of writer.entries) {
    const { number, isDeletion } = entry.write;
    while ((ranges[index]?.[1] ?? Infinity) < number) index += 1;
    if (!isDeletion && (ranges[index]?.[0] ?? Infinity) <= number) yield entry;
  }
}

function highestFirst(writers: Iterable<Writer>, field: 'count' | 'bytes' | 'run'): Writer[] {
  return [...writers].sort((a, b) => b[field] - a[field] || (a.id < b.id ? 1 : -1));
}

function slotOf({ map, key }: Pick<Write, 'map' | 'key'>): string {
  return `${map} ${key}`;
}

function isNewer(a: Entry, b: Entry): boolean {
  if (a.write.stamp !== b.write.stamp) return a.write.stamp > b.write.stamp;
  return a.writer === b.writer ? a.write.number > b.write.number : a.writer.id > b.writer.id;
}

/** This mixes with the constants of MurmurHash3, since SHA-256 for each write would be slow. */
function hashOf({ salt }: Writer, number: number): number {
  const first = Math.imul(salt + number, 0x85ebca6b);
  const second = Math.imul(first ^ (first >>> 13) ^ salt, 0xc2b2ae35);
  return second ^ (second >>> 16);
}
