/**
 * The shared maps as users see them. This class checks and stamps the writes of this peer, and ties
 * ephemeral entries to the member list. It calls `Replication`, and both call `MapCopy`.
 */

import type { NodeId } from '@hearsay/common/address';
import type { MapChange } from '@hearsay/common/api';
import { failure, success } from '@hearsay/common/result';
import { exactBytesText } from '@hearsay/common/sizes';
import { ended, refusal } from '../checks.js';
import type { ServiceContext } from '../context.js';
import type { Links } from '../link/links.js';
import type { Members } from '../members/members.js';
import { detached } from '../text-memory.js';
import { steps } from '../turn.js';
import type { Done, MapWrite } from '../types.js';
import * as deltas from '../wire/map-delta.js';
import type { CatchUp } from './catch-up.js';
import { Confirmations } from './confirmations.js';
import { MapCopy } from './map-copy.js';
import type { MapStore } from './map-file.js';
import { unknownLevel } from './readiness.js';
import { type Change, type Entry, memoryOfWrite } from './replica.js';
import { Replication } from './replication.js';

const notSaved = failure({
  code: 'NOT_SAVED',
  message: 'the change was made, but the data file cannot be written: see the warning of the peer',
  unconfirmed: true,
} as const);

export class Maps {
  readonly copy: MapCopy;
  readonly replication: Replication;
  readonly confirmations: Confirmations;
  /** The last part of each of this peer's two writers, by whether it is ephemeral. */
  private readonly own = new Map<boolean, deltas.Part>();
  /** The writes of this turn travel together. */
  private unsent: { part: deltas.Part; bytes: number } | undefined;
  private readonly writing: { done: Done<undefined>; isLasting: boolean }[] = [];

  constructor(
    private readonly context: ServiceContext,
    members: Members,
    links: Links,
    private readonly catchUp: CatchUp,
    store: MapStore | undefined,
  ) {
    this.copy = new MapCopy(context, members, store);
    const { replica, charge } = this.copy;
    this.confirmations = new Confirmations(context, members, links, replica);
    this.replication = new Replication(context, this.copy, this.confirmations, catchUp);
    charge.share.owners.push(() => replica.countMemory() + this.replication.unmergedBytes);
    context.turn.define(steps.maps, () => this.flush());
    members.list.listeners.add((_, { address }) => this.memberChanged(address));
  }

  /** The entries of a map in the order of their keys, or only that of one key. */
  list(map: string, key?: string): MapChange[] {
    const shown = this.copy.replica.maps.get(map);
    const keys = key === undefined ? [...(shown?.keys() ?? [])].sort() : [key];
    return keys.flatMap((one) => shown?.get(one) ?? []).map((entry) => changeOf(entry));
  }

  /** @returns a function that removes the listener. */
  watch(isWanted: (map: string) => boolean, listener: (changes: MapChange[]) => void): () => void {
    return this.copy.watch(isWanted, (changes) => listener(changes.map(changeOf)));
  }

  /** @param isWrite whether the caller waits only for the neighbors that this peer can reach. */
  whenReady(done: Done<undefined>, isWrite = false): void {
    const { context, catchUp, replication } = this;
    const sinceMs = this.peer.runtime.monotonicMs();
    const mayWrite = () =>
      replication.shortage.isOn ||
      (catchUp.hasAllLinks &&
        replication.links.values().every(({ level }) => level !== unknownLevel));
    let problem: string | undefined;
    const isOver = (nowMs: number) => {
      problem = isWrite && mayWrite() ? undefined : catchUp.whyNotReadable();
      const endMs = Math.max(sinceMs, replication.progressMs) + this.peer.limits.mapReadyMs;
      context.turn.lookAt(endMs);
      return problem === undefined || nowMs >= endMs;
    };
    context.turn.until(isOver, Infinity, (isMet) => {
      if (!isMet) done(failure(ended));
      else if (problem === undefined) done(success(undefined));
      else done(refusal('TIMEOUT', `the maps are not ready: ${problem}`));
    });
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
      const counts = unconfirmed();
      if (counts.size > 0) this.replication.askToConfirm([...counts.keys()], askedMs);
      return counts.values().reduce((sum, one) => sum + one, 0);
    };
    count();
    return count;
  }

  /** Whether the data file has all lasting changes. Those of this turn are saved first. */
  get isSaved(): boolean {
    this.seal();
    this.copy.journal?.sync();
    return this.copy.journal?.isFailing === false;
  }

  // Writing

  /** Applies a checked write at once. It ends when the write is saved, and sent to a neighbor. */
  write({ map, key, value, ephemeral = false }: MapWrite, done: Done<undefined>): void {
    const values = this.copy.replica.entriesAt(map, key).filter(({ write }) => !write.isDeletion);
    const isHeld = values.some(
      ({ writer }) => writer.holder === this.copy.holderAt(this.peer.selfId),
    );
    const isOnlyHeld = isHeld && values.every(({ writer }) => writer.holder !== undefined);
    const isEphemeral = value === undefined ? isOnlyHeld : ephemeral;
    const problem = this.add(map, key, value, isEphemeral);
    if (problem !== undefined) return done(problem);
    // A lasting write also ends the ephemeral entry of this peer.
    if (isHeld && !isEphemeral) this.add(map, key, undefined, true);
    this.replication.flushSoon();
    if (this.writing.push({ done, isLasting: !isEphemeral }) === 1)
      this.context.turn.until(
        () => this.isSent,
        Infinity,
        (isSent) => this.endWrites(isSent),
      );
  }

  private get isSent(): boolean {
    const { replication } = this;
    if (this.unsent !== undefined) return false;
    return replication.isSent || (replication.links.size === 0 && this.catchUp.hasAllLinks);
  }

  private endWrites(isSent: boolean): void {
    this.copy.journal?.sync();
    for (const { done, isLasting } of this.writing.splice(0)) {
      if (!isSent) done(failure({ ...ended, unconfirmed: true }));
      else done(isLasting && this.copy.journal?.isFailing ? notSaved : success(undefined));
    }
  }

  private add(map: string, key: string, value: unknown, isEphemeral: boolean) {
    const replica = this.copy.withPastHorizon();
    const { limits, runtime } = this.peer;
    const { writer, last } = this.positionOf(isEphemeral);
    const rivals = replica.entriesAt(map, key);
    const seen = Math.max(replica.horizon, ...rivals.map(({ write }) => write.stamp));
    const stamp = Math.max(seen + 1, Math.floor(1_000 * runtime.wallMs()));
    if (!Number.isSafeInteger(stamp))
      return refusal('INVALID_ENTRY', 'a member has forged the time of this key: use another key');
    const write = deltas.writeOf(last + 1, stamp, detached(map), detached(key), value);
    const old = rivals.find((one) => one.writer.holder === writer.holder && !one.write.isDeletion);
    const addedBytes = write.bytes - (old?.write.bytes ?? 0);
    const isFull =
      (!old && replica.count >= limits.mapEntriesMax) ||
      (addedBytes > 0 && replica.bytes + addedBytes > limits.mapBytesMax);
    if (isFull && !write.isDeletion) {
      const room = `${limits.mapEntriesMax} entries and ${exactBytesText(limits.mapBytesMax)}`;
      return refusal('MAPS_FULL', `all maps together may have ${room}: delete some keys first`);
    }
    const growth = memoryOfWrite(write) - (old ? memoryOfWrite(old.write) : 0);
    if (growth > 0 && !write.isDeletion && !this.copy.charge.share.fits(growth)) {
      const remedy = 'delete some keys first, or give each member more memory';
      return refusal('MAPS_FULL', `this peer's memory for maps is full: ${remedy}`);
    }
    if (this.unsent?.part.writer !== writer) this.seal();
    const part = { ...deltas.emptyPart(writer, last, last + 1), writes: [write] };
    this.own.set(isEphemeral, part);
    this.unsent ??= { part: deltas.emptyPart(writer, last), bytes: 0 };
    this.unsent.part.writes.push(write);
    this.unsent.bytes += write.bytes;
    this.copy.merge({ parts: [part] });
    if (this.unsent.bytes >= limits.framePartBytesMax) this.seal();
    return undefined;
  }

  /** A new writer also begins if the last one is forgotten, or a neighbor has forged its writes. */
  private positionOf(isEphemeral: boolean): deltas.Part {
    const known = this.own.get(isEphemeral);
    if (known !== undefined && this.copy.replica.lastOf(known.writer) === known.last) return known;
    const nonce = this.peer.random.below(2 ** 31).toString(36);
    const id = `${this.copy.holderAt(this.peer.selfId)}/${nonce}${isEphemeral ? '/e' : ''}`;
    return deltas.emptyPart(deltas.parseWriter(id) as deltas.WriterName, 0);
  }

  private seal(): void {
    if (this.unsent === undefined) return;
    const { after, writes } = this.unsent.part;
    const part = { ...this.unsent.part, last: after + writes.length };
    this.unsent = undefined;
    this.copy.save({ parts: [part] });
    this.replication.push(part);
  }

  private flush(): void {
    this.seal();
    this.replication.flush();
    this.copy.journal?.sync();
  }

  private memberChanged(address: NodeId): void {
    if (this.copy.holderAt(address) && this.copy.absent.delete(address))
      this.replication.fetchFromAll();
    for (const writer of this.copy.replica.writers.values()) {
      if (this.copy.accepts(writer)) continue;
      this.copy.drop(writer);
      this.replication.changed();
    }
  }

  private get peer() {
    return this.context.peer;
  }
}

export function changeOf({ write, writer, isGone }: Entry & Partial<Change>): MapChange {
  const value = isGone ? undefined : deltas.valueIn(write);
  const ephemeral = writer.holder !== undefined;
  return { map: write.map, key: write.key, value, author: writer.author, ephemeral };
}
