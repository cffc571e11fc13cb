/**
 * The peers that a process in a mesh must remember: those that it was started with, and its former
 * neighbors. A dialer that disappears before its first answer, or leaves before a probe can reach
 * it, does not count. It has not shown that the address is its own, and no peer may keep dialing an
 * address that a stranger has named.
 */
import type { NodeId } from '@hearsay/common/address';
import type { LogRecord } from '@hearsay/common/log/records';

/** The first answer of a dialer and the probe of its address take at most this long. */
const proofMs = 500;

export class MetPeers {
  /** When each neighbor has dialed this peer, if its current connection is its first. */
  private readonly newcomers = new Map<NodeId, number>();

  constructor(readonly ids: Set<NodeId>) {}

  recorded(record: LogRecord, nowMs: number): void {
    if (record.event === 'neighbor' && record.kind === 'hearsay') {
      const { neighbor, dialedBy } = record;
      if (dialedBy === 'it' && !this.ids.has(neighbor)) this.newcomers.set(neighbor, nowMs);
      this.ids.add(neighbor);
    } else if (record.event === 'neighbor-lost') {
      const { neighbor, reason } = record;
      const metMs = this.newcomers.get(neighbor);
      if (metMs === undefined) return;
      this.newcomers.delete(neighbor);
      const hasLeftAtOnce = reason === 'refused: leaving' && nowMs < metMs + proofMs;
      if (hasLeftAtOnce || reason === 'closed before it answered') this.ids.delete(neighbor);
    }
  }
}
