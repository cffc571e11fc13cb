/**
 * The peers that a process in a mesh must remember: those that it was started with, and its former
 * neighbors. A dialer that disappears before its first answer does not count. It has not shown that
 * the address is its own, and no peer may keep dialing an address that a stranger has named.
 */
import type { NodeId } from '@hearsay/common/address';
import type { LogRecord } from '@hearsay/common/log/records';

export class MetPeers {
  /** The neighbors whose current connection, which they have dialed, is their first. */
  private readonly newcomers = new Set<NodeId>();

  constructor(readonly ids: Set<NodeId>) {}

  recorded(record: LogRecord): void {
    if (record.event === 'neighbor' && record.kind === 'hearsay') {
      const { neighbor, dialedBy } = record;
      if (dialedBy === 'it' && !this.ids.has(neighbor)) this.newcomers.add(neighbor);
      this.ids.add(neighbor);
    } else if (record.event === 'neighbor-lost') {
      const wasNew = this.newcomers.delete(record.neighbor);
      if (wasNew && record.reason === 'closed before it answered') this.ids.delete(record.neighbor);
    }
  }
}
