/**
 * Selects the peers that a seed sends if there are too many to send all. Each listed peer is in one
 * bucket of each of two hash tables, and gets the members of both buckets. This is a uniform sample
 * in the order of the list, which preserves the power law of the overlay. It is also mutual: if A
 * gets B, then B gets A. The second table keeps the network connected, because it distributes each
 * bucket of the first.
 *
 * The hash includes a secret, so that an attacker cannot choose addresses that fall into one
 * bucket.
 */
import { hash } from 'node:crypto';
import type { NodeId } from '@hearsay/common/address';

/** Average fill of a bucket, because hashing fills some more than others. */
const targetLoad = 0.8;

/** Peers with their insertion numbers, in that order. */
type HashBucket = Map<NodeId, number>;

export class PeerSampler {
  private tables: readonly [readonly HashBucket[], readonly HashBucket[]] = emptyTables(1);
  private size = 0;
  private insertions = 0;

  /** @param sampledMax largest sample. */
  constructor(
    private readonly sampledMax: number,
    private readonly secret: string,
  ) {}

  add(id: NodeId): void {
    this.size += 1;
    this.resize();
    this.insert(id);
  }

  delete(id: NodeId): void {
    const buckets = this.bucketsOf(id);
    if (!buckets[0].delete(id)) return;
    buckets[1].delete(id);
    this.size -= 1;
    this.resize();
  }

  /** In order of insertion. Includes the peer itself if it is listed. */
  sampleFor(id: NodeId): NodeId[] {
    const [firstBucket, secondBucket] = this.bucketsOf(id);
    const sample: NodeId[] = [];
    const rest = secondBucket.entries();
    let next = rest.next();
    for (const [peer, number] of firstBucket) {
      for (; !next.done && next.value[1] < number; next = rest.next()) sample.push(next.value[0]);
      if (!next.done && next.value[0] === peer) next = rest.next();
      sample.push(peer);
    }
    for (; !next.done; next = rest.next()) sample.push(next.value[0]);
    return sample.slice(0, this.sampledMax);
  }

  private insert(id: NodeId): void {
    this.insertions += 1;
    for (const bucket of this.bucketsOf(id)) bucket.set(id, this.insertions);
  }

  private bucketsOf(id: NodeId): [HashBucket, HashBucket] {
    const digest = hash('sha256', `${this.secret} ${id}`, 'hex');
    const [firstTable, secondTable] = this.tables;
    const last = firstTable.length - 1;
    const index = (from: number) => Number.parseInt(digest.slice(from, from + 8), 16) & last;
    return [firstTable[index(0)] as HashBucket, secondTable[index(8)] as HashBucket];
  }

  private resize(): void {
    const targetSize = (targetLoad * this.sampledMax) / 2;
    const count = this.tables[0].length;
    const isFull = this.size > count * targetSize;
    const isEmpty = count > 1 && this.size < (count * targetSize) / 4;
    if (!isFull && !isEmpty) return;
    const all = this.tables[0].flatMap((bucket) => [...bucket]).sort(([, a], [, b]) => a - b);
    this.tables = emptyTables(isFull ? 2 * count : count / 2);
    for (const [id] of all) this.insert(id);
  }
}

function emptyTables(count: number): [HashBucket[], HashBucket[]] {
  const table = (): HashBucket[] => Array.from({ length: count }, () => new Map());
  return [table(), table()];
}
