/**
 * Notices that text lines alone are more than a narrow link carries. Peers pace only their frames,
 * and each neighbor forwards a flooded line, so liveness replies may wait behind many copies.
 */
import type { NodeId } from '@hearsay/common/address';
import { binaryMark } from '@hearsay/common/protocol/framing';
import type { Member } from '../cluster/cluster-member.js';
import type { SimulatedCluster } from '../cluster/simulated-cluster.js';
import type { Lane } from '../network/bottleneck.js';
import type { SimulatedSocket } from '../network/simulated-socket.js';
import type { Excuse } from './excuses.js';

export class LineLoad {
  /** When each lane would be free again if it carried nothing but lines. */
  private readonly freeAtMs = new Map<Lane, number>();
  /** When the lines on a node's link last queued for half a liveness interval. */
  private readonly overloadedMs = new Map<NodeId, number>();

  constructor(private readonly cluster: SimulatedCluster) {}

  /** @param bytes one message. */
  sent({ owner, counterpart }: SimulatedSocket, bytes: Uint8Array): void {
    const { simulator, plan } = this.cluster;
    if (simulator.narrowLinks.size === 0 || !counterpart || bytes[0] === binaryMark) return;
    const { nowMs } = simulator;
    const lane = simulator.laneBetween(owner.id, counterpart.owner.id);
    if (lane === undefined) return;
    const startMs = Math.max(nowMs, this.freeAtMs.get(lane) ?? 0);
    this.freeAtMs.set(lane, startMs + (1_000 * bytes.length) / lane.bytesPerSecond);
    if (startMs < nowMs + plan.peer.livenessIntervalMs / 2) return;
    for (const { node, up, down } of simulator.narrowLinks)
      if (lane === up || lane === down) this.overloadedMs.set(node.id, nowMs);
  }

  /** Whether lines have overloaded the link of either member while the strikes were counted. */
  mayStarve(one: Member, other: Member): Excuse | undefined {
    const { livenessIntervalMs, strikesMax } = this.cluster.plan.peer;
    const sinceMs = this.cluster.simulator.nowMs - (strikesMax + 1) * livenessIntervalMs;
    const wasOverloaded = ({ id }: Member) => (this.overloadedMs.get(id) ?? -Infinity) > sinceMs;
    return [one, other].some(wasOverloaded) ? 'starved-by-lines' : undefined;
  }
}
