/**
 * Tracks dead peers: when each died, when it was first reported, and when each seed removed it. In
 * a mesh, the lists are those of the neighbors, and there are no reports. All times come from the
 * clock of one machine, so they can be subtracted.
 */
import type { NodeId } from '@hearsay/common/address';

export interface Death {
  readonly peer: NodeId;
  /** `silent`: known only because its log has ended. */
  readonly how: 'killed' | 'ended' | 'stopped' | 'silent';
  /** Milliseconds since the epoch. */
  readonly atMs: number;
  /** The nodes that listed it when it died. */
  readonly listedAt: ReadonlySet<NodeId>;
  /** Time of the first dead-node message about it. */
  reportedMs: number | undefined;
  /** Time of its removal, by the node that removed it. */
  readonly removedMs: Map<NodeId, number>;
  /** Time at which it wrote again, if it had only been suspended. */
  returnedMs: number | undefined;
}

/** Deaths kept; the oldest is dropped first. */
const deathsMax = 1_000;

export class Deaths {
  /** Oldest first, including peers that came back. */
  readonly all: Death[] = [];
  private readonly current = new Map<NodeId, Death>();

  /** The death of a peer that is dead now. */
  of(peer: NodeId): Death | undefined {
    return this.current.get(peer);
  }

  /** Returns the existing record if the death is already known. */
  recordDeath(peer: NodeId, how: Death['how'], atMs: number, listedAt: Iterable<NodeId>): Death {
    const known = this.current.get(peer);
    if (known !== undefined) return known;
    const death: Death = {
      peer,
      how,
      atMs,
      listedAt: new Set(listedAt),
      reportedMs: undefined,
      removedMs: new Map(),
      returnedMs: undefined,
    };
    this.current.set(peer, death);
    this.all.push(death);
    if (this.all.length > deathsMax) this.all.shift();
    return death;
  }

  recordReport(peer: NodeId, wallMs: number): void {
    const death = this.current.get(peer);
    if (death !== undefined) death.reportedMs ??= wallMs;
  }

  recordRemoval(peer: NodeId, listedBy: NodeId, wallMs: number): void {
    const death = this.current.get(peer);
    if (death !== undefined && !death.removedMs.has(listedBy))
      death.removedMs.set(listedBy, wallMs);
  }

  recordReturn(peer: NodeId, wallMs: number): void {
    const death = this.current.get(peer);
    if (death === undefined) return;
    death.returnedMs = wallMs;
    this.current.delete(peer);
  }
}

/**
 * When the last node that listed the peer removed it; undefined while one still lists it.
 *
 * @param isRunning excludes dead nodes, which cannot remove anything.
 */
export function removedEverywhereMs(
  death: Death,
  isRunning: (listedBy: NodeId) => boolean,
): number | undefined {
  const missing = [...death.listedAt].some((node) => isRunning(node) && !death.removedMs.has(node));
  return missing || death.removedMs.size === 0 ? undefined : Math.max(...death.removedMs.values());
}
