/**
 * Patterns for topics, with the rules of Redis: `*` matches any bytes, `?` one byte, `[a-c]` and
 * `[^a-c]` one byte of a class, and `\` takes the next byte literally. Every text is a pattern.
 *
 * All members must agree on these rules, and the time of a match must have a small bound. The usual
 * glob libraries meet neither need, since they treat `/` and `.` as parts of a path and compile to
 * regular expressions that backtrack.
 */

import { type ByteString, bytesOfName } from '@hearsay/common/protocol/topic-name';
import { NameCache } from '../text-memory.js';

const code = { star: 42, dash: 45, any: 63, open: 91, escape: 92, close: 93, not: 94 };

/** The text between two stars, or between a star and an end. It matches `length` bytes. */
interface Part {
  readonly start: number;
  readonly end: number;
  readonly length: number;
}

export function matchesTopic(pattern: string, topic: string): boolean {
  return matchesBytes(bytesOfName(pattern), bytesOfName(topic));
}

/** Whether a pattern may match a name that begins with one of these texts. */
export function mayMatchStarts(pattern: string, starts: readonly ByteString[]): boolean {
  const fixed = bytesOfName(pattern).replace(/[*?[\\].*/s, '');
  return starts.some((start) => start.startsWith(fixed) || fixed.startsWith(start));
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

/**
 * The byte, class or wildcard at a position, or `''` at the end. The last star also names the
 * length of the part behind it, so all patterns that share it have that part at the same place.
 */
function elementAt(pattern: ByteString, at: number): string {
  if (pattern.charCodeAt(at) !== code.star)
    return pattern.slice(at, Math.abs(step(pattern, at, 0)));
  const { end, length } = partAt(pattern, at + 1);
  return end === pattern.length ? `*${length}` : '*';
}

/** A node of a radix tree. It has a value, or at least two children. */
interface TreeNode<V> {
  /** One of the patterns at or below this node. They all have the same elements up to `end`. */
  path: ByteString;
  readonly end: number;
  value: V | undefined;
  /** The key of a child is its element at `end`. */
  children: Map<string, TreeNode<V>> | undefined;
}

/** @returns what replaces a node that begins at `start`. An undefined value removes the path. */
function withValue<V>(before: TreeNode<V> | undefined, start: number, path: ByteString, value?: V) {
  if (before === undefined) return { path, end: path.length, value, children: undefined };
  let [node, end] = [before, start];
  while (end < node.end && elementAt(path, end) === elementAt(node.path, end))
    end = Math.abs(step(path, end, 0));
  if (end < node.end)
    node = { path, end, value: undefined, children: new Map([[elementAt(node.path, end), node]]) };
  if (end === path.length) [node.path, node.value] = [path, value];
  else {
    const key = elementAt(path, end);
    node.children ??= new Map();
    const child: TreeNode<V> | undefined = withValue(node.children.get(key), end, path, value);
    if (child !== undefined) node.children.set(key, child);
    else if (node.children.size > 1) node.children.delete(key);
    else node.children = undefined;
  }
  if (node.value !== undefined) return node;
  const [first, second] = node.children?.values() ?? none;
  if (first === undefined || second === undefined) return first;
  // The node may hold the path of a removed pattern, whose memory must be released.
  node.path = first.path;
  return node;
}

class Search<V> {
  readonly found: V[] = [];
  steps = 0;
  /** The last star reached in each node. As in `matchesBytes`, its earliest place wins. */
  private readonly stars = new Map<TreeNode<V>, number>();

  constructor(private readonly name: ByteString) {}

  /**
   * Matches the patterns of a node from `start` on with the name from `from` on.
   * @returns whether a star came before any branch, so that no later place need be tried.
   */
  follow(node: TreeNode<V>, start: number, from: number): boolean {
    const { name } = this;
    const { path, end, value, children } = node;
    let read = from;
    for (let at = start; at < end; read += 1) {
      const next = step(path, at, read < name.length ? name.charCodeAt(read) : 0);
      this.steps += Math.abs(next) - at;
      if (path.charCodeAt(at) === code.star) {
        if (at > (this.stars.get(node) ?? -1)) this.followStar(node, at, read);
        return true;
      }
      if (next < 0 || read === name.length) return false;
      at = next;
    }
    // In Redis, not even a star matches the empty name.
    const isMatch = name === '' ? end === 0 : read === name.length;
    if (isMatch && value !== undefined) this.found.push(value);
    if (children !== undefined)
      for (const child of children.values()) this.follow(child, end, read);
    return false;
  }

  private followStar(node: TreeNode<V>, at: number, from: number): void {
    const { name } = this;
    const { start, end, length } = partAt(node.path, at + 1);
    this.stars.set(node, at);
    this.steps += end - start;
    if (end < node.path.length) {
      for (let read = from; read <= name.length; read += 1)
        if (this.follow(node, start, read)) return;
    } else if (name.length - length >= from) this.follow(node, start, name.length - length);
  }
}

const none: readonly never[] = [];

/**
 * A value for each pattern. The patterns form a tree in which wildcards are edges like bytes, so a
 * search reads their common text once, and enters only the branches that fit the topic.
 */
export class PatternMap<V> {
  size = 0;
  /** The sum of the patterns' weights. */
  weight = 0;
  /** The bytes of patterns that searches have read since `MatchingBudget` has reset this. */
  steps = 0;
  private root: TreeNode<V> | undefined;
  private readonly recent = new NameCache<readonly V[]>();

  get(pattern: string): V | undefined {
    const path = bytesOfName(pattern);
    let node = this.root;
    while (node && node.end < path.length) node = node.children?.get(elementAt(path, node.end));
    return node?.path === path ? node.value : undefined;
  }

  set(pattern: string, value: V): void {
    this.change(pattern, value, this.get(pattern) === undefined ? 1 : 0);
  }

  delete(pattern: string): void {
    if (this.get(pattern) !== undefined) this.change(pattern, undefined, -1);
  }

  *values(): Iterable<V> {
    const nodes = this.root ? [this.root] : [];
    for (const { value, children } of nodes) {
      if (value !== undefined) yield value;
      for (const child of children?.values() ?? none) nodes.push(child);
    }
  }

  /** The values of the patterns that match a topic. */
  matching(topic: string): readonly V[] {
    if (this.root === undefined) return none;
    return this.recent.get(topic) ?? this.search(this.root, topic);
  }

  private search(root: TreeNode<V>, topic: string): readonly V[] {
    const search = new Search<V>(bytesOfName(topic));
    search.follow(root, 0, 0);
    this.steps += search.steps;
    return this.recent.add(topic, search.found);
  }

  private change(pattern: string, value: V | undefined, growth: number): void {
    this.root = withValue(this.root, 0, bytesOfName(pattern), value);
    this.size += growth;
    this.weight += growth * weightOf(pattern);
    this.recent.clear();
  }
}
