/**
 * A delta is a piece of the shared maps, on the wire and in the data file. Each of its lines is a
 * JSON array. Reading never throws.
 *
 * - `["writer",NAME,AFTER,LAST,FORGOTTEN]` begins a {@link Part}.
 * - `[NUMBER,STAMP,MAP,KEY,VALUE]` is a {@link Write}. A deletion has no value, and bytes have
 *   `"base64"` as a sixth item.
 * - `["outdated",FIRST,LAST]` says that these earlier writes are replaced or deleted.
 */

import { type NodeId, parseNodeId } from '@hearsay/common/address';
import { BoundedMap } from '@hearsay/common/bounded-map';
import { isBytes } from '@hearsay/common/bytes';
import { isTopicKey } from '@hearsay/common/protocol/member-profile';
import { attempt } from '@hearsay/common/result';
import { SERVICE_LIMITS } from '../limits.js';
import { memoryOfText } from '../text-memory.js';

/** A writer numbers its writes. A process has one for lasting and one for ephemeral entries. */
export interface WriterName {
  /** `ip:port/run/nonce`, followed by `/e` if its entries are ephemeral. */
  readonly id: string;
  readonly author: NodeId;
  /** The start time of its process. */
  readonly run: number;
  /** `ip:port/run` of the member with which its entries end, if they are ephemeral. */
  readonly holder: string | undefined;
}

export interface Write {
  readonly number: number;
  /** Microseconds of a hybrid logical clock. */
  readonly stamp: number;
  readonly map: string;
  readonly key: string;
  readonly isDeletion: boolean;
  /** The value is kept only here, so each reader gets a copy of its own. */
  readonly line: string;
  readonly bytes: number;
}

/** The writes of one writer after the number `after` and up to `last` that are not outdated. */
export interface Part {
  readonly writer: WriterName;
  readonly after: number;
  readonly last: number;
  /** The number of its latest deletion that was forgotten. */
  readonly forgotten: number;
  readonly writes: Write[];
  /** Ranges of earlier writes that are outdated, in ascending order. */
  readonly outdated: (readonly [first: number, last: number])[];
}

export interface Delta {
  readonly parts: readonly Part[];
  /** The highest stamp of a forgotten deletion. */
  readonly horizon?: number | undefined;
}

/** This covers the numbers, the name of the map and the punctuation of a line. */
const overheadBytes = 256;
const writerPattern = /^([^/]{1,60})\/(-?\d{1,15})\/\w{1,8}(\/e)?$/;
/** The same few writers come again and again. */
const recentWriters = new BoundedMap<string, WriterName>(256);

export function parseWriter(id: string): WriterName | undefined {
  if (recentWriters.has(id)) return recentWriters.get(id);
  const [, author = '', run, isHeld] = writerPattern.exec(id) ?? [];
  if (parseNodeId(author) !== author) return undefined;
  const writer = { id, author, run: Number(run), holder: isHeld ? `${author}/${run}` : undefined };
  recentWriters.set(id, writer);
  return writer;
}

export function emptyPart(writer: WriterName, after: number, last = after, forgotten = 0): Part {
  return { writer, after, last, forgotten, writes: [], outdated: [] };
}

/** @param value is undefined for a deletion. */
export function writeOf(number: number, stamp: number, map: string, key: string, value: unknown) {
  const isDeletion = value === undefined;
  const content = isBytes(value) ? [Buffer.from(value).toString('base64'), 'base64'] : [value];
  const line = JSON.stringify([number, stamp, map, key, ...(isDeletion ? [] : content)]);
  return { number, stamp, map, key, isDeletion, line, bytes: Buffer.byteLength(line) };
}

export function valueIn({ line }: Pick<Write, 'line'>): unknown {
  const [, , , , value, encoding] = JSON.parse(line);
  return encoding === undefined ? value : Buffer.from(value, 'base64');
}

export function isMapKey(key: unknown): key is string {
  if (typeof key !== 'string' || key === '' || key.length > SERVICE_LIMITS.mapKeyBytesMax)
    return false;
  // JSON writes at most six bytes for a character, so most keys need not be measured.
  return (
    6 * key.length <= SERVICE_LIMITS.mapKeyBytesMax ||
    bytesIn(key) - 2 <= SERVICE_LIMITS.mapKeyBytesMax
  );
}

export function bytesIn(value: unknown): number {
  return isBytes(value) ? value.length : Buffer.byteLength(JSON.stringify(value));
}

/**
 * Names the first thing in a value that JSON would lose or change, if there is one.
 * @param room loses the least bytes that JSON needs for each part. Below 0, the search ends.
 */
export function notJsonIn(
  value: unknown,
  room = { bytes: Infinity },
  depth = 0,
): string | undefined {
  room.bytes -= typeof value === 'string' ? value.length + 2 : 1;
  if (value === null || typeof value === 'string' || typeof value === 'boolean') return undefined;
  if (typeof value === 'number') return Number.isFinite(value) ? undefined : String(value);
  if (typeof value !== 'object') return `the type ${typeof value}`;
  if (depth === SERVICE_LIMITS.mapValueLevelsMax) return `a cycle or more than ${depth} levels`;
  // Test runners have their own `Object`, so the prototype is not compared with ours.
  const isPlain = Object.getPrototypeOf(Object.getPrototypeOf(value) ?? value) === null;
  if (!isPlain && !Array.isArray(value)) return `the class ${value.constructor?.name}`;
  for (const key of isPlain ? Object.keys(value) : (value as []).keys()) {
    const item = Reflect.get(value, key);
    if (isPlain && item === undefined) continue;
    if (typeof key === 'string') room.bytes -= key.length;
    const found = notJsonIn(item, room, depth + 1);
    if (found !== undefined || room.bytes < 0) return found;
  }
  return undefined;
}

/** Each line comes with its line feed. */
export function* linesOf(parts: readonly Part[]): Generator<string> {
  for (const { writer, after, last, forgotten, writes, outdated } of parts) {
    yield `["writer","${writer.id}",${after},${last},${forgotten}]\n`;
    for (const { line } of writes) yield `${line}\n`;
    for (const [first, end] of outdated) yield `["outdated",${first},${end}]\n`;
  }
}

/** Each line is decoded alone, since a slice would keep the whole text in memory. */
export function* linesIn(bytes: Buffer): Generator<string> {
  for (let start = 0; start < bytes.length;) {
    const next = bytes.indexOf(0x0a, start) + 1 || bytes.length + 1;
    yield bytes.toString('utf8', start, next - 1);
    start = next;
  }
}

type WriterRow = [kind: string, id: string, after: number, last: number, forgotten: number];

const isFrom = (min: number, value: unknown) => Number.isSafeInteger(value) && Number(value) >= min;

/** Besides the values, a delta has writers, tombstones and ranges. */
export function fitsDelta(lines: number, bytes: number): boolean {
  const { mapOverfillMax, mapEntriesMax, mapBytesMax } = SERVICE_LIMITS;
  return lines <= 4 * mapOverfillMax * mapEntriesMax && bytes <= (mapOverfillMax + 1) * mapBytesMax;
}

/** The memory of a write that no replica holds yet. */
export function memoryOfUnmerged({ line, key }: Write): number {
  return 130 + memoryOfText(line) + memoryOfText(key);
}

/** Collects the lines of one delta. It accepts no more than full maps can need. */
export class DeltaReader {
  readonly parts: Part[] = [];
  private readonly ids = new Set<string>();
  private lineCount = 0;
  bytes = 0;
  /** An estimate of the memory of its writes. */
  memoryBytes = 0;

  /** @returns false if the line is invalid. */
  add(line: string): boolean {
    const bytes = Buffer.byteLength(line);
    this.lineCount += 1;
    this.bytes += bytes;
    if (!fitsDelta(this.lineCount, this.bytes)) return false;
    const row: unknown = attempt(() => JSON.parse(line));
    if (!Array.isArray(row)) return false;
    if (row[0] === 'writer') return this.addPart(row as WriterRow);
    const part = this.parts.at(-1);
    if (part === undefined) return false;
    if (row[0] !== 'outdated') {
      const isValid = addWrite(part, row, line, bytes);
      if (isValid) this.memoryBytes += memoryOfUnmerged(part.writes.at(-1) as Write);
      return isValid;
    }
    const [, first, last] = row;
    if (!isFrom((part.outdated.at(-1)?.[1] ?? 0) + 1, first) || !isFrom(first, last)) return false;
    part.outdated.push([first, last]);
    return true;
  }

  private addPart([, id, after, last, forgotten]: WriterRow) {
    const writer = typeof id === 'string' ? parseWriter(id) : undefined;
    const hasNumbers = isFrom(0, after) && isFrom(after, last) && isFrom(0, forgotten);
    if (writer === undefined || !hasNumbers || this.ids.has(id)) return false;
    this.ids.add(id);
    this.parts.push(emptyPart(writer, after, last, forgotten));
    return true;
  }
}

function addWrite({ writes, after, last }: Part, row: unknown[], line: string, bytes: number) {
  const [number, stamp, map, key, value, encoding] = row as [number, number, ...unknown[]];
  const { mapKeyBytesMax, mapValueBytesMax } = SERVICE_LIMITS;
  const isDeletion = value === undefined;
  const isInOrder = isFrom((writes.at(-1)?.number ?? after) + 1, number) && number <= last;
  if (!isInOrder || !isFrom(0, stamp) || !isTopicKey(map) || !isMapKey(key)) return false;
  const isBytes = encoding === 'base64' && typeof value === 'string';
  if (encoding === undefined ? !isDeletion && notJsonIn(value) : !isBytes) return false;
  const valueRoom = isDeletion ? 0 : (4 * mapValueBytesMax) / 3;
  if (bytes > overheadBytes + mapKeyBytesMax + valueRoom) return false;
  if (bytes > mapValueBytesMax && bytesIn(valueIn({ line })) > mapValueBytesMax) return false;
  writes.push({ number, stamp, map, key, isDeletion, line, bytes });
  return true;
}
