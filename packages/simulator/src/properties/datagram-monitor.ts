/**
 * Checks that gossip datagrams are not repeated too early. A lost datagram is sent again, but only
 * after its acknowledgement has timed out.
 */
import type { NodeId } from '@hearsay/common/address';
import { decodeDatagram } from '@hearsay/peer/variants/udp/datagram';
import type { SimulatedCluster } from '../cluster/simulated-cluster.js';
import { clockRateMax } from '../plans/plan.js';
import type { ReportBreach } from './properties.js';

/** More processes than any run has. */
const processesMax = 2 ** 26;

/** When a datagram was last sent between each pair of processes, in ms of the simulator's time. */
interface TrackedDatagram {
  readonly sentMsByPair: Map<number, number>;
  lastSentMs: number;
}

export class DatagramMonitor {
  /** Gossip datagrams sent, each copy counted. */
  copies = 0;
  /** By text, in the order of the last sending. */
  private readonly tracked = new Map<string, TrackedDatagram>();

  constructor(
    private readonly cluster: SimulatedCluster,
    private readonly report: ReportBreach,
  ) {}

  sent(fromId: NodeId, toId: NodeId, bytes: Uint8Array): void {
    const { nowMs } = this.cluster.simulator;
    const [from, to] = [this.cluster.memberAt(fromId), this.cluster.memberAt(toId)];
    if (from === undefined || to === undefined) return;
    const text = decodeDatagram(bytes)?.text ?? '';
    this.copies += 1;
    // No process has run there yet, so there is nothing to compare with.
    if (to.processNumber < 0) return;
    const pair = from.processNumber * processesMax + to.processNumber;
    const datagram = this.tracked.get(text) ?? { sentMsByPair: new Map(), lastSentMs: nowMs };
    const previousMs = datagram.sentMsByPair.get(pair) ?? Number.NEGATIVE_INFINITY;
    if (nowMs - previousMs < Math.floor(this.cluster.limits.resendMs / clockRateMax))
      this.report('once-a-link', [from, to], `${text} was sent again`);
    datagram.sentMsByPair.set(pair, nowMs);
    datagram.lastSentMs = nowMs;
    this.tracked.delete(text);
    this.tracked.set(text, datagram);
    this.removeExpired(nowMs);
  }

  private removeExpired(nowMs: number): void {
    for (const [text, { lastSentMs }] of this.tracked) {
      if (nowMs - lastSentMs < clockRateMax * this.cluster.limits.resendForMs) return;
      this.tracked.delete(text);
    }
  }
}
