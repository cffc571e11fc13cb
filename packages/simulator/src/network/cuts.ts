/**
 * Network cuts between groups of nodes, in one direction or both. Datagrams and dials are lost
 * during a cut. Stream data is sent once the cut is healed, as TCP retransmits it.
 */
import type { NodeId } from '@hearsay/common/address';

export interface Cut {
  readonly from: ReadonlySet<NodeId>;
  readonly to: ReadonlySet<NodeId>;
  readonly isOneWay: boolean;
}

interface DelayedSend {
  readonly from: NodeId;
  readonly to: NodeId;
  readonly send: () => void;
}

export class Cuts {
  /** A machine that sleeps is cut off from all others. */
  readonly sleeping = new Set<NodeId>();
  private readonly active = new Set<Cut>();
  private delayed: DelayedSend[] = [];

  /** Lets callers skip the other checks in the common case of no cut. */
  get hasAny(): boolean {
    return this.active.size + this.sleeping.size > 0;
  }

  add(cut: Cut): void {
    this.active.add(cut);
  }

  /** Ends one cut, or all cuts. */
  heal(cut?: Cut): void {
    if (cut === undefined) this.active.clear();
    else this.active.delete(cut);
    this.retransmit();
  }

  wake(id: NodeId): void {
    this.sleeping.delete(id);
    this.retransmit();
  }

  private retransmit(): void {
    const delayed = this.delayed;
    this.delayed = [];
    for (const { from, to, send } of delayed) this.whenReachable(from, to, send);
  }

  /** Calls `send` now, or as soon as no cut separates the two nodes. */
  whenReachable(from: NodeId, to: NodeId, send: () => void): void {
    if (this.blocks(from, to)) this.delayed.push({ from, to, send });
    else send();
  }

  blocks(from: NodeId, to: NodeId): boolean {
    if (this.sleeping.has(from) || this.sleeping.has(to)) return true;
    for (const cut of this.active) {
      if (cut.from.has(from) && cut.to.has(to)) return true;
      if (!cut.isOneWay && cut.from.has(to) && cut.to.has(from)) return true;
    }
    return false;
  }
}
