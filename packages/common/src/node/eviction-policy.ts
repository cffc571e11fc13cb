/**
 * Decides which connection is closed when a limit is reached, and how long a connection may be
 * silent. Unidentified connections are evicted first, the longest silent one before the others.
 */
import type { Limits } from '../limits.js';

/** Evicted in this order: never sent anything, sent something, retained by the node. */
export type EvictionClass = 'neverSent' | 'unidentified' | 'retained';

interface Evictable {
  readonly lastActiveMs: number;
  evictionClass: EvictionClass;
}

/**
 * Unidentified connections are ordered by last activity. Retained connections carry most traffic
 * and are rarely evicted, so they are not reordered: their longest silent one is searched for.
 */
export class EvictionPolicy<Connection extends Evictable> {
  private readonly byClass: Record<EvictionClass, Set<Connection>> = {
    neverSent: new Set(),
    unidentified: new Set(),
    retained: new Set(),
  };

  constructor(private readonly limits: Limits) {}

  /** Moves a connection to the end of a class. */
  assign(connection: Connection, evictionClass: EvictionClass): void {
    this.delete(connection);
    connection.evictionClass = evictionClass;
    this.byClass[evictionClass].add(connection);
  }

  delete(connection: Connection): void {
    this.byClass[connection.evictionClass].delete(connection);
  }

  /** Includes those that never sent anything. */
  get unidentifiedCount(): number {
    return this.byClass.neverSent.size + this.byClass.unidentified.size;
  }

  /** Makes room for a connection that the node dials. Retained connections stay. */
  victimForOutgoing(): Connection | undefined {
    return this.longestSilent('neverSent') ?? this.longestSilent('unidentified');
  }

  /**
   * Makes room for an incoming connection. Those that never sent anything are evicted first, but
   * only after a short grace period: otherwise a flood could evict every new client before its
   * first message.
   */
  victimForIncoming(nowMs: number): Connection | undefined {
    const first = this.longestSilent('neverSent');
    const isGraceOver =
      first !== undefined && first.lastActiveMs + this.limits.evictionGraceMs <= nowMs;
    if (isGraceOver) return first;
    return this.longestSilent('unidentified') ?? first ?? this.longestSilentRetained();
  }

  /** The monotonic time at which an unidentified connection is closed if it stays silent. */
  silenceEndMs({ lastActiveMs, evictionClass }: Connection): number {
    const { firstBytesMs, unidentifiedSilenceMs } = this.limits;
    return lastActiveMs + (evictionClass === 'neverSent' ? firstBytesMs : unidentifiedSilenceMs);
  }

  longestSilent(evictionClass: 'neverSent' | 'unidentified'): Connection | undefined {
    const [first] = this.byClass[evictionClass];
    return first;
  }

  private longestSilentRetained(): Connection | undefined {
    let longest: Connection | undefined;
    for (const connection of this.byClass.retained) {
      if (longest === undefined || connection.lastActiveMs < longest.lastActiveMs)
        longest = connection;
    }
    return longest;
  }
}
