/**
 * Logs each liveness request and reply that a peer sends or receives, with its literal text (A10).
 * It watches the connections, so it also sees the probes of seeds and those to classic peers.
 */
import type { Connection, TrafficObserver } from '@hearsay/common/node/connections';
import { TokenBucket } from '@hearsay/common/token-bucket';
import type { PeerContext } from '../context.js';

const livenessPattern = /^ *Liveness +Re(quest|ply)/;

export class LivenessLog implements TrafficObserver {
  private readonly rate: TokenBucket;

  constructor(private readonly context: PeerContext) {
    const { limits, settings } = context;
    // Any node can send requests, so the records are limited. The limit leaves room for the four
    // messages that each neighbor causes in an interval.
    const ofNeighbors = (4 * settings.neighborsMax * 1_000) / settings.livenessIntervalMs;
    const perSecond = limits.wantedRecordsPerSecondMax + ofNeighbors;
    this.rate = new TokenBucket(limits.wantedRecordsMax, perSecond);
  }

  sent(connection: Connection, message: string): void {
    if (!livenessPattern.test(message)) return;
    const to = otherEndOf(connection);
    this.context.log.writeWithin(this.rate, { event: 'liveness-sent', message, to });
  }

  received(connection: Connection, message: string): void {
    if (!livenessPattern.test(message)) return;
    const from = otherEndOf(connection);
    this.context.log.writeWithin(this.rate, { event: 'liveness-received', message, from });
  }
}

function otherEndOf({ handler, from }: Connection): string {
  return handler.nodeId ?? from;
}
