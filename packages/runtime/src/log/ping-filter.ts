/**
 * Chooses the received pings that a terminal shows. A neighbor decides how often it pings, so the
 * terminal shows only as many of its pings as round trips to it.
 */
import type { LogRecord } from '@hearsay/common/log/records';
import { decode } from '@hearsay/common/protocol/codec';

/** Two peers with the same period do not strictly take turns. */
const spareLinesMax = 2;

/** Whether the record is a liveness request that came over a neighbor's link. */
export function isReceivedPing(record: LogRecord): boolean {
  if (record.event !== 'liveness-received' || record.connection !== undefined) return false;
  const message = decode(record.message);
  return message.ok && message.value.kind === 'liveness-request';
}

/** Follows the records of one peer. */
export class PingFilter {
  /** How many more pings of each neighbor may be shown. */
  private readonly spareLines = new Map<string, number>();

  isSurplus(record: LogRecord): boolean {
    const { spareLines } = this;
    if (record.event === 'neighbor-lost') spareLines.delete(record.neighbor);
    if (record.event === 'neighbor' || record.event === 'ping') {
      const spare = spareLines.get(record.neighbor) ?? 0;
      spareLines.set(record.neighbor, Math.min(spare + 1, spareLinesMax));
    }
    if (record.event !== 'liveness-received' || !isReceivedPing(record)) return false;
    const spare = spareLines.get(record.from) ?? 0;
    if (spare > 0) spareLines.set(record.from, spare - 1);
    return spare === 0;
  }
}
