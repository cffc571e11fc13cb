/**
 * Moves a node to a new IP after the machine has lost the old one. The node ends and starts again
 * in the same process, unless its IP returns first.
 */
import { setTimeout as elapsed } from 'node:timers/promises';
import type { LogRecord } from '@hearsay/common/log/records';

interface MovableNode {
  canMove(): Promise<boolean>;
  /** Stops the node, and finds its new address. */
  leave(): Promise<void>;
  startAgain(): Promise<void>;
}

export class NodeMover {
  private hasLostAddress = false;
  /** While this is true, the end of the node must not end the process. */
  isMoving = false;

  constructor(
    private readonly node: MovableNode,
    private readonly retryMs: number,
  ) {}

  notice({ event }: LogRecord): void {
    if (event === 'address-restored') this.hasLostAddress = false;
    if (event === 'address-lost' && !this.hasLostAddress) void this.moveWhenPossible();
  }

  private async moveWhenPossible(): Promise<void> {
    this.hasLostAddress = true;
    do {
      await elapsed(this.retryMs);
      if (!this.hasLostAddress) return;
    } while (!(await this.node.canMove()));
    if (!this.hasLostAddress) return;
    this.isMoving = true;
    await this.node.leave();
    this.isMoving = false;
    this.hasLostAddress = false;
    await this.node.startAgain();
  }
}
