/**
 * Moves a node to a new IP after the machine has lost the old one, or when the name of the other
 * nodes has only IPs of the other family. The node ends and starts again in the same process,
 * unless the cause disappears first.
 */
import { setTimeout as elapsed } from 'node:timers/promises';
import type { LogRecord } from '@hearsay/common/log/records';

/** The event that may call for a move. It is also the reason with which the node stops. */
export type MoveCause = 'address-lost' | 'name-unresolved';

interface MovableNode {
  canMove(cause: MoveCause): Promise<boolean>;
  /** Stops the node, and finds its new address. */
  leave(cause: MoveCause): Promise<void>;
  startAgain(): Promise<void>;
}

export class NodeMover {
  /** The causes that still hold, by the IP or the name that they concern. */
  private readonly causes = new Map<string, MoveCause>();
  private isWatching = false;
  /** While this is true, the end of the node must not end the process. */
  isMoving = false;

  constructor(
    private readonly node: MovableNode,
    private readonly retryMs: number,
  ) {}

  notice(record: LogRecord): void {
    if (record.event === 'address-restored') this.causes.delete(record.ip);
    else if (record.event === 'name-resolved') this.causes.delete(record.name);
    else if (record.event === 'address-lost') this.causes.set(record.ip, record.event);
    else if (record.event === 'name-unresolved') this.causes.set(record.name, record.event);
    if (this.causes.size > 0 && !this.isWatching) void this.watch();
  }

  private async watch(): Promise<void> {
    this.isWatching = true;
    while (this.causes.size > 0) {
      await elapsed(this.retryMs);
      for (const [subject, cause] of this.causes) {
        if (!(await this.node.canMove(cause)) || !this.causes.has(subject)) continue;
        await this.move(cause);
        break;
      }
    }
    this.isWatching = false;
  }

  private async move(cause: MoveCause): Promise<void> {
    this.isMoving = true;
    await this.node.leave(cause);
    this.isMoving = false;
    this.causes.clear();
    await this.node.startAgain();
  }
}
