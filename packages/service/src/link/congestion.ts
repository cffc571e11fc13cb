/**
 * Spreads the news that a link is congested, so that no member takes the delay for a death. The
 * peer's `Patience` then waives the strikes (peer/src/neighbors/patience.ts).
 *
 * Only the receiver of data sees a sign of congestion (`Trickle`, `GrowingDelay`), and it tells the
 * sender. To the sender, a busy receiver would look the same.
 *
 * Idle links that share the queue just fall silent, and neither end knows on whose side that queue
 * is. So both ends take a sign as a *hint* about all their neighbors, and those neighbors take it
 * as a hint about both ends. A liveness request follows each hint, and a prompt reply refutes it.
 */

import type { NodeId } from '@hearsay/common/address';
import type { Neighbor } from '@hearsay/common/node/service';
import type { ServiceContext } from '../context.js';
import type { Link } from './link.js';

/** The hints use the narrow link too, so they are rare. */
const repeatMs = 5_000;

export class Congestion {
  private readonly announcedMs = new WeakMap<Neighbor, number>();

  constructor(
    private readonly context: ServiceContext,
    private readonly links: ReadonlyMap<Neighbor, Link>,
  ) {}

  /** The link to this neighbor has shown a sign of congestion. */
  observed(neighbor: Neighbor): void {
    const { health, runtime, settings } = this.context.peer;
    health.recordCongestion();
    if (!settings.waitsOutCongestion) return;
    neighbor.patience.recordSign();
    const nowMs = runtime.monotonicMs();
    if (nowMs < (this.announcedMs.get(neighbor) ?? -Infinity) + repeatMs) return;
    this.announcedMs.set(neighbor, nowMs);
    for (const link of this.links.values()) link.send({ type: 'congested', member: neighbor.id });
    this.hintAtAll();
  }

  /** A neighbor says that its link to a member is congested. */
  reported(by: Neighbor, member: NodeId): void {
    const { neighbors, peer } = this.context;
    if (!peer.settings.waitsOutCongestion) return;
    if (member === peer.selfId) {
      by.patience.recordSign();
      return this.hintAtAll();
    }
    this.hintAt(by);
    const other = neighbors.get(member);
    if (other !== undefined) this.hintAt(other);
  }

  private hintAtAll(): void {
    for (const neighbor of this.context.neighbors.list()) this.hintAt(neighbor);
  }

  private hintAt(neighbor: Neighbor): void {
    if (neighbor.kind === 'hearsay' && neighbor.patience.recordHint())
      this.context.neighbors.requestReply(neighbor);
  }
}
