/**
 * Decides whether this peer can hold the writes of other members. They may overdraw the budget, so
 * that members with similar memory can hold each other's maps. Beyond that, the peer leaves a delta
 * out as a whole. Its replica is then only outdated, as in a partition, and destroys nothing.
 *
 * During such a shortage the peer is not ready. It fetches again only from the neighbors whose
 * deltas it has left out, with a backoff, and only if their maps or its own room have changed.
 */

import { Backoff } from '@hearsay/common/backoff';
import type { ServiceContext } from '../context.js';
import { Charge } from '../memory/budget.js';
import type { Part } from '../wire/map-delta.js';
import type { MapLink } from './map-link.js';
import { memoryOfWrite, type Replica } from './replica.js';

/** The part of the budget by which the writes of others may exceed it. */
const overdraft = 1 / 4;
/** An answer of this size is always read, since its deletions may be what frees the memory. */
const smallAnswerBytes = 4_194_304;
/** With this much more free load, another fetch may succeed. */
const growthMin = 1_048_576;
const retryMs = { first: 1_000, max: 30_000 };

export class Shortage {
  /** Each neighbor whose delta was left out, with its checksum at that time. */
  private readonly refused = new Map<MapLink, number | undefined>();
  private readonly backoff = new Backoff(retryMs.first, retryMs.max);
  private nextMs = 0;
  private spareLoad = 0;
  private readonly unmerged: Charge;

  /** @param onChanged is called when a shortage begins or ends. */
  constructor(
    private readonly context: ServiceContext,
    private readonly replica: Replica,
    private readonly onChanged: () => void,
  ) {
    this.unmerged = new Charge(context.memory.shares.maps);
  }

  get isOn(): boolean {
    return this.refused.size > 0;
  }

  concerns(mapLink: MapLink): boolean {
    return this.refused.has(mapLink);
  }

  admits(parts: readonly Part[]): boolean {
    const { freeLoad, objectFactor } = this.context.memory;
    let bytes = 0;
    for (const { writes } of parts) for (const write of writes) bytes += memoryOfWrite(write);
    // Finding the entries that a delta replaces takes longer, and is rarely needed.
    if (objectFactor * bytes <= freeLoad) return true;
    const growth = this.replica.growthBy(parts);
    return growth <= 0 || this.fits(growth);
  }

  private fits(objects: number): boolean {
    const { memory } = this.context;
    const load = memory.objectFactor * objects;
    return memory.frees(load) || load <= memory.freeLoad + overdraft * memory.bytes;
  }

  /** Charges the answers that are not whole yet. @returns false if they do not fit. */
  hold(bytes: number): boolean {
    this.unmerged.set(bytes);
    return bytes <= smallAnswerBytes || this.fits(0);
  }

  /** The memory of the delta must have been released. */
  refuse(mapLink: MapLink): void {
    const { peer, memory } = this.context;
    if (this.isOn) this.backoff.grow();
    else {
      this.backoff.reset();
      this.onChanged();
      const remedy = 'give it more memory, delete keys, or end subscriptions';
      peer.log.writeRequired({
        event: 'maps-outdated',
        peer: mapLink.link.neighbor.id,
        entries: this.replica.count,
        remedy,
      });
    }
    this.refused.set(mapLink, mapLink.said?.sum);
    this.nextMs = peer.runtime.monotonicMs() + this.backoff.pauseMs;
    this.spareLoad = memory.spareLoad;
  }

  /** The neighbor has left out frames, perhaps also the note with its new checksum. */
  missed(mapLink: MapLink): void {
    if (this.refused.has(mapLink)) this.refused.set(mapLink, Number.NaN);
  }

  /** The neighbor's answer has been merged, or its link has closed. */
  end(mapLink: MapLink): void {
    if (!this.refused.delete(mapLink)) return;
    if (!this.isOn) this.onChanged();
    this.nextMs = 0;
    this.spareLoad = -Infinity;
  }

  /** @returns the earliest time for a fetch from the neighbor, or for asking this again. */
  dueMsOf(mapLink: MapLink, nowMs: number): number {
    if (!this.isOn) return -Infinity;
    if (!this.refused.has(mapLink)) return Infinity;
    const hasRoom = this.context.memory.spareLoad > this.spareLoad + growthMin;
    const mayHelp = hasRoom || mapLink.said?.sum !== this.refused.get(mapLink);
    return mayHelp ? this.nextMs : nowMs + retryMs.first;
  }
}
