/** Peer lists (A4): the list of one seed, the merged list of all seeds, and their log records. */
import { type NodeId, parseNodeIds } from '@hearsay/common/address';
import type { LogRecord } from '@hearsay/common/log/records';
import type { Timer } from '@hearsay/common/node/timers';
import { normalizeList } from '@hearsay/common/protocol/spellings';
import type { PeerContext } from '../context.js';
import { haveSameItems } from '../same-items.js';

/**
 * The list of one seed. A Hearsay seed sends a whole list each time; a classic seed sends one list,
 * possibly in several pieces.
 */
export class ReceivedPeerList {
  /** The addresses without duplicates. This stays the same array while the list does not change. */
  ids: readonly NodeId[] = [];
  /** The addresses as they were received. */
  private rawIds: readonly NodeId[] = [];
  /** The text of the list, unless it came in pieces. */
  private text: string | undefined;
  private startedAtMs = 0;
  private pieces = 0;
  readonly log: PeerListLog;

  constructor(
    private readonly context: PeerContext,
    private readonly seed: { readonly id: NodeId },
  ) {
    this.log = new PeerListLog(context, (peers) => ({ event: 'list', peers, from: seed.id }));
  }

  /** Reads a whole list. False if the text is not a list. */
  replace(text: string): boolean {
    const { runtime, limits } = this.context;
    this.startedAtMs = runtime.monotonicMs();
    this.pieces = 1;
    if (text === this.text) return true;
    // A seed that does not name the receiver has no address for the first peer.
    const isEmpty = text === '' || text === '[]';
    const ids = isEmpty
      ? []
      : (this.idsIn(text, limits.peersMax) ??
        this.idsIn(normalizeList(text) ?? '', limits.peersMax));
    if (ids === undefined) return false;
    this.text = text;
    this.store(ids);
    return true;
  }

  /** Reads a further piece, which may start within an address. */
  extend(text: string): boolean {
    const room = this.context.limits.peersMax - this.rawIds.length;
    const ids = this.idsIn(listBeginning(text) ?? '', room);
    if (ids === undefined) return false;
    this.pieces += 1;
    this.text = undefined;
    this.store([...this.rawIds, ...ids]);
    return true;
  }

  get namesSelfTwice(): boolean {
    const { selfId } = this.context;
    return this.ids !== this.rawIds && this.rawIds.filter((id) => id === selfId).length > 1;
  }

  get isExtensible(): boolean {
    const { runtime, limits } = this.context;
    return (
      this.pieces < limits.classicPiecesMax &&
      this.rawIds.length < limits.peersMax &&
      runtime.monotonicMs() < this.startedAtMs + limits.classicListMs
    );
  }

  /** The first list of a registration is always logged (A4). */
  write(isFirst: boolean): void {
    if (isFirst) this.log.write(this.rawIds);
    else this.log.update(this.rawIds);
  }

  private store(rawIds: readonly NodeId[]): void {
    const ids = new Set(rawIds);
    this.rawIds = rawIds;
    this.ids = ids.size === rawIds.length ? rawIds : [...ids];
  }

  /** The first `idsMax` addresses of a list; undefined if the text is not a list. */
  private idsIn(text: string, idsMax: number): readonly NodeId[] | undefined {
    const beginning = firstItems(text, idsMax);
    const ids = parseNodeIds(beginning);
    if (ids === undefined) return undefined;
    const rest = text.slice(beginning.length);
    if (/[^,]/.test(rest)) {
      const bytes = Buffer.byteLength(rest);
      this.context.log.recordDropped('peer list too long', rest, this.seed.id, bytes);
    }
    return ids;
  }
}

/** Judges a text by its beginning, since it may be very long. */
export function looksLikeList(text: string): boolean {
  return listBeginning(text) !== undefined;
}

/** The text from its first whole address on. */
function listBeginning(text: string): string | undefined {
  const rest = text.slice(text.indexOf(',') + 1);
  return [text, rest].find((list) => parseNodeIds(firstItems(list, 1)) !== undefined);
}

/** The first `count` items of a comma-separated list. */
function firstItems(text: string, count: number): string {
  let end = -1;
  for (let n = 0; n < count; n += 1) {
    end = text.indexOf(',', end + 1);
    if (end < 0) return text;
  }
  return text.slice(0, end);
}

/** The lists of all seeds, merged: by the smallest position in any of them, then by address. */
export class MergedPeerList {
  ids: readonly NodeId[] = [];
  /** The lists that were merged last. */
  lists: readonly (readonly NodeId[])[] = [];

  /** @param selfId this peer, which is left out of the merged list. */
  constructor(
    private readonly selfId: NodeId,
    private readonly idsMax: number,
  ) {}

  /** This is rarely called, and a Set would use more memory than the rest of the peer. */
  has(id: NodeId): boolean {
    return this.ids.includes(id);
  }

  /**
   * Unchanged lists are the same arrays as before, so that they cost nothing. @returns whether the
   * merged list has changed.
   */
  merge(lists: readonly (readonly NodeId[])[]): boolean {
    if (haveSameItems(lists, this.lists)) return false;
    this.lists = lists;
    const merged = new Set<NodeId>();
    const longest = Math.max(0, ...lists.map(({ length }) => length));
    for (let position = 0; position < longest && merged.size < this.idsMax; position += 1) {
      const next: NodeId[] = [];
      for (const list of lists) {
        const id = list[position];
        if (id === undefined || id === this.selfId) continue;
        // Most addresses are in several lists, but each is taken only once.
        if (!merged.has(id) && !next.includes(id)) next.push(id);
      }
      if (next.length > 1) next.sort();
      for (const id of next) if (merged.size < this.idsMax) merged.add(id);
    }
    const ids = [...merged];
    if (haveSameItems(ids, this.ids)) return false;
    this.ids = ids;
    return true;
  }
}

/**
 * Logs a list when it changes (A4). A long list can have megabytes, so it is logged at most once a
 * liveness interval.
 */
export class PeerListLog {
  private lastList: readonly NodeId[] = [];
  private writtenAtMs = Number.NEGATIVE_INFINITY;
  private readonly writeTimer: Timer;

  constructor(
    private readonly context: PeerContext,
    private readonly recordOf: (peers: readonly NodeId[]) => LogRecord,
  ) {
    this.writeTimer = context.timers.create(() => this.write(this.lastList));
  }

  write(peers: readonly NodeId[]): void {
    const { runtime } = this.context;
    this.writeTimer.clear();
    this.lastList = peers;
    this.writtenAtMs = runtime.monotonicMs();
    runtime.record(this.recordOf(peers));
  }

  /** Logs a list if it has changed, which the caller shows by passing a different array. */
  update(peers: readonly NodeId[]): void {
    if (peers === this.lastList) return;
    const { runtime, limits, settings } = this.context;
    const dueMs = this.writtenAtMs + settings.livenessIntervalMs;
    const isLong = () => peers.join(',').length > limits.listRecordCharactersMax;
    if (dueMs <= runtime.monotonicMs() || !isLong()) return this.write(peers);
    this.lastList = peers;
    this.writeTimer.set(dueMs);
  }

  flush(): void {
    if (this.writeTimer.isSet) this.write(this.lastList);
  }
}
