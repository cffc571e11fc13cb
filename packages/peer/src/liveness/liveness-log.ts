/**
 * Logs each liveness request and reply that a peer sends or receives, with its literal text (A10).
 * It watches the connections, so it also sees the probes of seeds and those to classic peers.
 */
import type { TrafficObserver } from '@hearsay/common/node/connections';
import { TokenBucket } from '@hearsay/common/token-bucket';
import type { PeerContext } from '../context.js';

const livenessPattern = /^ *Liveness +Re(quest|ply)/;

export function livenessLog({ limits, settings, log }: PeerContext): TrafficObserver {
  // Any node can send requests, so the records are limited. The limit leaves room for the four
  // messages that each neighbor causes in an interval.
  const ofNeighbors = (4 * settings.neighborsMax * 1_000) / settings.livenessIntervalMs;
  const perSecond = limits.requiredRecordsPerSecondMax + ofNeighbors;
  const rate = new TokenBucket(limits.requiredRecordsMax, perSecond);
  return (way, connection, message) => {
    if (!livenessPattern.test(message)) return;
    const { nodeId } = connection.handler;
    const other = nodeId ?? connection.from;
    const fields = nodeId === undefined ? { message, connection: 'separate' } : { message };
    if (way === 'sent') log.writeWithin(rate, { event: 'liveness-sent', ...fields, to: other });
    else log.writeWithin(rate, { event: 'liveness-received', ...fields, from: other });
  };
}
