/**
 * The shared maps as users see them. This class checks and stamps the writes of this peer, saves
 * all writes, and ties ephemeral entries to the member list.
 */

import type { NodeId } from '@hearsay/common/address';
import type { MapChange } from '@hearsay/common/api';
import { BoundedMap } from '@hearsay/common/bounded-map';
import { JournalWriter } from '@hearsay/common/node/journal';
import type { Neighbor } from '@hearsay/common/node/service';
import { failure, success } from '@hearsay/common/result';
import { exactBytesText } from '@hearsay/common/sizes';
import { ended, refusal } from '../checks.js';
import type { ServiceContext } from '../context.js';
import { isLive } from '../members/member-entry.js';
import type { Members } from '../members/members.js';
import type { Streams } from '../streams/streams.js';
import type { Done, MapWrite } from '../types.js';
import * as deltas from '../wire/map-delta.js';
import { Confirmations } from './confirmations.js';
import { deltaText, type MapStore, replicaText } from './map-file.js';
import { type Entry, Replica } from './replica.js';
import { pollMs, Replication, type ReplicationHost } from './replication.js';

/** The data file is not rewritten for fewer outdated characters than this. */
const outdatedCharactersMin = 1_000_000;
const notSaved = failure({
  code: 'NOT_SAVED',
  message: 'the change was made, but the data file cannot be written: see the warning of the peer',
  unconfirmed: true,
} as const);

export interface MapsParts {
  readonly context: ServiceContext;
  readonly members: Members;
  readonly streams: Streams;
  /** These neighbors will never get a channel. */
  readonly oldNodes: { has(neighbor: Neighbor): boolean };
}

export class Maps implements ReplicationHost {
  readonly replica: Replica;
  /** Whether this process alone has some lasting writes, which would end with it. */
  hasOnlyCopy = false;
  readonly replication: Replication;
  readonly confirmations: Confirmations;
  private readonly journal: JournalWriter | undefined;
  private readonly watchers = new Map<(changes: MapChange[]) => void, (map: string) => boolean>();
  /** The last part of each of this peer's two writers, by whether it is ephemeral. */
  private readonly own = new Map<boolean, deltas.Part>();
  /** The writes of this turn travel together. */
  private unsent: { part: deltas.Part; bytes: number } | undefined;
  private readonly writing: { done: Done<undefined>; isLasting: boolean }[] = [];
  private readonly waiting: Done<undefined>[] = [];
  /** The ephemeral entries of these members must be fetched if they turn out to live. */
  private readonly absent: BoundedMap<NodeId, true>;
  private clock = 0;

  constructor(
    private readonly parts: MapsParts,
    store: MapStore | undefined,
  ) {
    const { peer, listeners } = parts.context;
    const replica = store?.data ?? new Replica(peer.limits);
    this.replica = replica;
    this.confirmations = new Confirmations(parts.context, parts.members.list, replica);
    this.replication = new Replication(parts.streams, this);
    this.absent = new BoundedMap(peer.limits.memberPeersMax);
    this.journal =
      store &&
      new JournalWriter(peer, store.file, {
        text: () => replicaText(replica),
        isWorthRewriting: (appended) => appended > replica.bytes + outdatedCharactersMin,
      });
    replica.onEvicted = ({ author }, evicted) =>
      peer.log.write({ event: 'maps-full', evicted, author });
    replica.onChanges = (changes) => {
      for (const [tell, isWanted] of this.watchers) {
        const own = changes.filter(({ write }) => isWanted(write.map));
        if (own.length > 0) tell(own.map((one) => changeOf(one, one.isGone)));
      }
    };
    listeners.add((event) => 'member' in event && this.memberChanged(event.member.address));
  }

  /** The entries of a map in the order of their keys, or only that of one key. */
  list(map: string, key?: string): MapChange[] {
    const shown = this.replica.maps.get(map);
    const keys = key === undefined ? [...(shown?.keys() ?? [])].sort() : [key];
    return keys.flatMap((one) => shown?.get(one) ?? []).map((entry) => changeOf(entry));
  }

  /** @returns a function that removes the listener. */
  watch(isWanted: (map: string) => boolean, listener: (changes: MapChange[]) => void): () => void {
    this.watchers.set(listener, isWanted);
    return () => this.watchers.delete(listener);
  }

  whenReady(done: Done<undefined>): void {
    if (this.parts.context.isStopped) return done(failure(ended));
    this.waiting.push(done);
    this.peer.runtime.requestBatchEnd();
  }

  /**
   * Notes the present state, and asks the neighbors to confirm it.
   * @returns a function that counts the lasting changes in it that no staying member has confirmed.
   * Calling it at the end of each turn also asks the neighbors that connect later.
   */
  handOver(): () => number {
    const unconfirmed = this.confirmations.track();
    const askedMs = new WeakMap<object, number>();
    const count = () => {
      this.seal();
      this.replication.updateLinks();
      const counts = unconfirmed();
      if (counts.size > 0) this.replication.askToConfirm([...counts.keys()], askedMs);
      return [...counts.values()].reduce((sum, one) => sum + one, 0);
    };
    count();
    return count;
  }

  /** Whether the data file has all lasting changes. Those of this turn are saved first. */
  get isSaved(): boolean {
    this.seal();
    this.journal?.sync();
    return this.journal?.isFailing === false;
  }

  // Writing

  get isSent(): boolean {
    return this.writing.length === 0;
  }

  /** Applies a checked write at once. It ends when the write is saved, and sent to a neighbor. */
  write({ map, key, value, ephemeral = false }: MapWrite, done: Done<undefined>): void {
    const values = this.replica.entriesAt(map, key).filter(({ write }) => !write.isDeletion);
    const isHeld = values.some(({ writer }) => writer.holder === this.holderAt(this.peer.selfId));
    const isOnlyHeld = isHeld && values.every(({ writer }) => writer.holder !== undefined);
    const isEphemeral = value === undefined ? isOnlyHeld : ephemeral;
    const problem = this.add(map, key, value, isEphemeral);
    if (problem !== undefined) return done(problem);
    // A lasting write also ends the ephemeral entry of this peer.
    if (isHeld && !isEphemeral) this.add(map, key, undefined, true);
    this.hasOnlyCopy ||= !isEphemeral && this.journal === undefined;
    this.writing.push({ done, isLasting: !isEphemeral });
    this.peer.runtime.requestBatchEnd();
  }

  private add(map: string, key: string, value: unknown, isEphemeral: boolean) {
    const { replica } = this;
    const { limits, runtime } = this.peer;
    const { writer, last } = this.positionOf(isEphemeral);
    const rivals = replica.entriesAt(map, key);
    const seen = Math.max(this.clock, replica.horizon, ...rivals.map(({ write }) => write.stamp));
    const stamp = Math.max(seen + 1, Math.floor(1_000 * runtime.wallMs()));
    if (!Number.isSafeInteger(stamp))
      return refusal('INVALID_ENTRY', 'a member has forged the time of this key: use another key');
    const write = deltas.writeOf(last + 1, stamp, map, key, value);
    const old = rivals.find((one) => one.writer.holder === writer.holder && !one.write.isDeletion);
    const isFull =
      replica.count + (old ? 0 : 1) > limits.mapEntriesMax ||
      replica.bytes + write.bytes - (old?.write.bytes ?? 0) > limits.mapBytesMax;
    if (isFull && !write.isDeletion) {
      const room = `${limits.mapEntriesMax} entries and ${exactBytesText(limits.mapBytesMax)}`;
      return refusal('MAPS_FULL', `all maps together may have ${room}: delete some keys first`);
    }
    if (this.unsent?.part.writer !== writer) this.seal();
    const part = { ...deltas.emptyPart(writer, last, last + 1), writes: [write] };
    this.own.set(isEphemeral, part);
    this.unsent ??= { part: deltas.emptyPart(writer, last), bytes: 0 };
    this.unsent.part.writes.push(write);
    this.unsent.bytes += write.bytes;
    this.apply({ parts: [part] });
    if (this.unsent.bytes >= limits.framePartBytesMax) this.seal();
    return undefined;
  }

  /** A new writer also begins if the last one is forgotten, or a neighbor has forged its writes. */
  private positionOf(isEphemeral: boolean): deltas.Part {
    const known = this.own.get(isEphemeral);
    if (known !== undefined && this.replica.lastOf(known.writer) === known.last) return known;
    const nonce = this.peer.random.below(2 ** 31).toString(36);
    const id = `${this.holderAt(this.peer.selfId)}/${nonce}${isEphemeral ? '/e' : ''}`;
    return deltas.emptyPart(deltas.parseWriter(id) as deltas.WriterName, 0);
  }

  private seal(): void {
    if (this.unsent === undefined) return;
    const { after, writes } = this.unsent.part;
    const part = { ...this.unsent.part, last: after + writes.length };
    this.unsent = undefined;
    this.save({ parts: [part] });
    this.replication.push(part);
  }

  /** A clock that is far ahead affects only the keys that it has written. */
  private apply(delta: deltas.Delta): void {
    const stampMax = 1_000 * (this.peer.runtime.wallMs() + this.peer.limits.clockSkewMs);
    for (const { writes } of delta.parts)
      for (const { stamp } of writes)
        if (stamp > this.clock && stamp < stampMax) this.clock = stamp;
    this.replica.merge(delta);
  }

  private save(delta: deltas.Delta): void {
    if (delta.parts.some(({ writer }) => writer.holder === undefined))
      this.journal?.append(deltaText(delta));
  }

  /** This runs at the end of each turn. */
  flush(): void {
    const { replication, writing, waiting, journal } = this;
    this.seal();
    replication.flush();
    journal?.sync();
    if (writing.length + waiting.length === 0 && !this.hasOnlyCopy) return;
    const { isHandedOver } = replication;
    if (isHandedOver) this.hasOnlyCopy = false;
    if (isHandedOver || (replication.links.size === 0 && replication.isReady)) {
      for (const { done, isLasting } of writing.splice(0))
        done(isLasting && journal?.isFailing ? notSaved : success(undefined));
    }
    if (replication.isReady) for (const done of waiting.splice(0)) done(success(undefined));
    if (writing.length + waiting.length > 0)
      replication.lookAt(this.peer.runtime.monotonicMs() + pollMs);
  }

  stop(): void {
    for (const { done } of this.writing.splice(0)) done(failure({ ...ended, unconfirmed: true }));
    for (const done of this.waiting.splice(0)) done(failure(ended));
  }

  // Neighbors and members

  merge(delta: deltas.Delta): void {
    this.apply(delta);
    this.save(delta);
  }

  hasAllChannels(): boolean {
    const { context, members, streams, oldNodes } = this.parts;
    return (
      members.isSettled &&
      [...context.neighbors.list()].every((one) => streams.senders.has(one) || oldNodes.has(one))
    );
  }

  accepts({ author, holder }: deltas.WriterName): boolean {
    if (holder === undefined || holder === this.holderAt(author)) return true;
    this.absent.set(author, true);
    return false;
  }

  /** Names the live process at an address, if there is one. */
  private holderAt(address: NodeId): string | undefined {
    const { entries, own } = this.parts.members.list;
    if (address === this.peer.selfId) return `${address}/${own.run}`;
    const entry = entries.get(address);
    return entry && isLive(entry.status) ? `${address}/${entry.claim.profile.run}` : undefined;
  }

  private memberChanged(address: NodeId): void {
    if (this.holderAt(address) && this.absent.delete(address)) this.replication.fetchFromAll();
    for (const writer of this.replica.writers.values()) {
      if (this.accepts(writer)) continue;
      this.replica.drop(writer);
      this.replication.changed();
    }
  }

  private get peer() {
    return this.parts.context.peer;
  }
}

function changeOf({ write, writer }: Entry, isGone = false): MapChange {
  const value = isGone ? undefined : deltas.valueIn(write);
  const ephemeral = writer.holder !== undefined;
  return { map: write.map, key: write.key, value, author: writer.author, ephemeral };
}
