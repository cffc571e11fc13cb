/**
 * Warns of a link that connects again and again, but carries next to nothing. Each single failure
 * looks like a death or a restart, from which the peer recovers in silence.
 */

import type { NodeId } from '@hearsay/common/address';
import { BoundedMap } from '@hearsay/common/bounded-map';
import type { Connection } from '@hearsay/common/node/connections';
import type { Neighbor } from '@hearsay/common/node/service';
import { slowHandshakeRemedy } from '@hearsay/common/reasons';
import type { HostContext } from '../host-context.js';

/** A connection that closes is tried again at once, so more of those failures are usual. */
const symptoms = {
  'connections get no answer': {
    failuresMin: 3,
    remedy: 'check that its process is not frozen, any proxy in between, and the MTU of the path',
  },
  'connections fall silent': {
    failuresMin: 2,
    remedy: 'large packets may be lost: lower the MTU or clamp the TCP MSS, and check any proxy',
  },
  'connections close at once': {
    failuresMin: 4,
    remedy: 'check any proxy or firewall in between, and the log of that member',
  },
};

/** A connection works if the neighbor gives signs of life for so many liveness intervals. */
const workingIntervals = 3;

export class StalledLinks {
  private readonly open = new WeakMap<Neighbor, { connection: Connection; sinceMs: number }>();
  /** Counts the failures with one process since a connection to it has worked. */
  private readonly failures: BoundedMap<NodeId, { run: number | undefined; count: number }>;
  private readonly warnedMs: BoundedMap<NodeId, number>;

  constructor(
    private readonly peer: HostContext,
    private readonly runAt: (address: NodeId) => number | undefined,
  ) {
    this.failures = new BoundedMap(peer.limits.countedNeighborsMax);
    this.warnedMs = new BoundedMap(peer.limits.countedNeighborsMax);
  }

  connected(neighbor: Neighbor): void {
    const { connection } = neighbor;
    const sinceMs = this.peer.runtime.monotonicMs();
    if (connection !== undefined) this.open.set(neighbor, { connection, sinceMs });
  }

  ended(neighbor: Neighbor): void {
    const { connection, sinceMs = 0 } = this.open.get(neighbor) ?? {};
    if (connection === undefined) return;
    this.open.delete(neighbor);
    const restedMs = neighbor.isResting ? this.peer.runtime.monotonicMs() : 0;
    const workedMs = Math.max(neighbor.answeredMs, connection.progressMs, restedMs) - sinceMs;
    // One of the two has ended a connection on purpose if the neighbor still answers.
    if (neighbor.isAnswering) return void this.failures.delete(neighbor.id);
    const { settings, runtime } = this.peer;
    const workingMs = workingIntervals * settings.livenessIntervalMs;
    if (workedMs >= workingMs) return void this.failures.delete(neighbor.id);
    const isSilent = runtime.monotonicMs() - sinceMs >= workingMs;
    this.failed(neighbor.id, isSilent ? 'connections fall silent' : 'connections close at once');
  }

  failed(neighbor: NodeId, reason: keyof typeof symptoms): void {
    const { runtime, limits, log, health } = this.peer;
    if (health.isOverloaded) return;
    const run = this.runAt(neighbor);
    const before = this.failures.get(neighbor);
    const count = before !== undefined && before.run === run ? before.count + 1 : 1;
    this.failures.setNewest(neighbor, { run, count });
    const { failuresMin } = symptoms[reason];
    const quietMs = runtime.monotonicMs() - (this.warnedMs.get(neighbor) ?? -Infinity);
    if (count < failuresMin || quietMs < limits.unreachableWarningMs) return;
    this.warnedMs.setNewest(neighbor, runtime.monotonicMs());
    log.write({ event: 'link-stalled', neighbor, reason, remedy: this.remedy(neighbor, reason) });
  }

  private remedy(neighbor: NodeId, reason: keyof typeof symptoms): string {
    const { connections } = this.peer;
    if (connections.failedHandshakes.isSlow(neighbor)) return slowHandshakeRemedy;
    return symptoms[reason].remedy;
  }
}
