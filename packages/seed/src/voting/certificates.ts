/**
 * What a majority of the seeds has decided: a causal-length set (Yu and Rostad, "A low-cost set
 * CRDT based on causal lengths", PaPoC 2020). Each peer has a step, odd if it is listed and even if
 * it is removed, and the highest certified step wins. Two certificates of one step say the same, so
 * the seeds need no leader and no common order.
 *
 * Invariant: the step of a peer never goes down. A forgotten removal raises the *floor*, which is
 * the step of all peers without a certificate. So old certificates stay useless.
 */
import { hash } from 'node:crypto';
import type { NodeId } from '@hearsay/common/address';
import { BoundedMap } from '@hearsay/common/bounded-map';
import type { SeedContext } from '../membership/membership.js';
import {
  certificateText,
  digestBuckets,
  isListing,
  type SignedStatement,
} from '../voting-message.js';

interface Removal {
  /** The other seeds that have confirmed it. */
  readonly holders: Set<NodeId>;
  /** The monotonic time at which this seed stored it. */
  readonly atMs: number;
}

export class Certificates {
  /** The oldest decision comes first. */
  private readonly byPeer = new Map<NodeId, SignedStatement>();
  private readonly removals: BoundedMap<NodeId, Removal>;
  /** For each bucket, the XOR of the hashes of its listings. */
  private readonly sums = new Uint32Array(digestBuckets);
  private floor: number;
  highestStep: number;

  constructor(private readonly context: SeedContext) {
    const { store, limits } = context;
    this.removals = new BoundedMap(limits.removalsMax, (_, peer) => this.forget(peer));
    this.floor = store?.data.floor ?? 0;
    this.highestStep = this.floor;
    for (const certificate of store?.data.certificates ?? []) this.hold(certificate);
  }

  get(peer: NodeId): SignedStatement | undefined {
    return this.byPeer.get(peer);
  }

  all(): Iterable<SignedStatement> {
    return this.byPeer.values();
  }

  stepOf(peer: NodeId): number {
    return this.byPeer.get(peer)?.step ?? this.floor;
  }

  get removalCount(): number {
    return this.removals.size;
  }

  /** @param certificate checked by the caller. @returns whether it is news and was stored. */
  add(certificate: SignedStatement): boolean {
    const { peer, step } = certificate;
    const before = this.stepOf(peer);
    const isFull = this.byPeer.size - this.removals.size >= this.context.limits.peersMax;
    if (step <= before || (isFull && isListing(step) && !isListing(before))) return false;
    this.hold(certificate);
    this.context.store?.save('certificate', peer, certificateText(certificate));
    return true;
  }

  /** Checksums of the listings. Removals are left out: each seed forgets them at its own time. */
  digest(): string[] {
    return Array.from(this.sums, (sum) => sum.toString(16).padStart(8, '0'));
  }

  /** The listings in these buckets, and the removals that the seed has not confirmed. */
  *missingAt(seed: NodeId, buckets: ReadonlySet<number>): Generator<SignedStatement> {
    for (const peer of buckets.size > 0 ? this.byPeer.keys() : this.removals.keys()) {
      const removal = this.removals.get(peer);
      const isMissing = removal ? !removal.holders.has(seed) : buckets.has(bucketOf(peer));
      if (isMissing) yield this.byPeer.get(peer) as SignedStatement;
    }
  }

  confirmRemoval(seed: NodeId, peer: NodeId, step: number): void {
    if (step >= this.stepOf(peer)) this.removals.get(peer)?.holders.add(seed);
  }

  /** A seed that has started again may have lost what it confirmed. */
  clearConfirmations(seed: NodeId): void {
    for (const { holders } of this.removals.values()) holders.delete(seed);
  }

  /**
   * Forgets the removals that all other seeds hold, once the seed has stopped probing their peers.
   */
  forgetConfirmed(otherSeedCount: number): void {
    const { runtime, limits } = this.context;
    for (const [peer, { holders, atMs }] of this.removals) {
      if (runtime.monotonicMs() < atMs + limits.recheckMs) return;
      if (holders.size === otherSeedCount) this.forget(peer);
    }
  }

  private hold(certificate: SignedStatement): void {
    const { peer, step } = certificate;
    this.toggleSum(peer);
    this.removals.delete(peer);
    this.byPeer.delete(peer);
    this.byPeer.set(peer, certificate);
    this.toggleSum(peer);
    this.highestStep = Math.max(this.highestStep, step);
    if (isListing(step)) return;
    this.removals.set(peer, { holders: new Set(), atMs: this.context.runtime.monotonicMs() });
  }

  private forget(peer: NodeId): void {
    this.floor = Math.max(this.floor, this.stepOf(peer));
    this.byPeer.delete(peer);
    this.removals.delete(peer);
    this.context.store?.save('own', 'floor', String(this.floor));
    this.context.store?.delete('certificate', peer);
  }

  private toggleSum(peer: NodeId): void {
    const step = this.stepOf(peer);
    if (!isListing(step)) return;
    const bucket = bucketOf(peer);
    this.sums[bucket] = (this.sums[bucket] as number) ^ hashOf(`${peer}:${step}`);
  }
}

function bucketOf(peer: NodeId): number {
  return hashOf(peer) % digestBuckets;
}

function hashOf(text: string): number {
  return hash('sha256', text, 'buffer').readUInt32BE();
}
