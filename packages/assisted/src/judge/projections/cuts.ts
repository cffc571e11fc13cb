/**
 * When the lab had cut the connection between two nodes. What is lost then is not the nodes' fault.
 */
import { type NodeName, type RunEvent, roleOf } from '@hearsay/grader/history/run-event';

interface Cut {
  readonly between: readonly [NodeName, NodeName];
  readonly fromMs: number;
  /** Infinity until it is healed. */
  toMs: number;
}

export class Cuts {
  private readonly all: Cut[] = [];

  apply(event: RunEvent): void {
    if (event.kind === 'cut') {
      const { between, atMs: fromMs } = event;
      this.all.push({ between, fromMs, toMs: Number.POSITIVE_INFINITY });
    } else if (event.kind === 'healed') {
      for (const cut of this.of(...event.between)) cut.toMs = Math.min(cut.toMs, event.atMs);
    }
  }

  separated(one: NodeName, other: NodeName, fromMs: number, toMs: number): boolean {
    return during(this.of(one, other), fromMs, toMs).length > 0;
  }

  /** Whether any connection of a node was cut; without a node, any connection at all. */
  affected(node: NodeName | undefined, fromMs: number, toMs: number): boolean {
    return during(this.at(node), fromMs, toMs).length > 0;
  }

  /** Whether a peer was cut off from another. Cuts that only concern seeds leave gossip alone. */
  affectedGossip(peer: NodeName | undefined, fromMs: number, toMs: number): boolean {
    const cuts = during(this.at(peer), fromMs, toMs);
    return cuts.some(({ between }) => between.every((node) => roleOf(node) === 'peer'));
  }

  of(...nodes: readonly NodeName[]): Cut[] {
    return this.all.filter(({ between }) => nodes.every((node) => between.includes(node)));
  }

  private at(node: NodeName | undefined): readonly Cut[] {
    return node === undefined ? this.all : this.of(node);
  }
}

function during(cuts: readonly Cut[], fromMs: number, toMs: number): Cut[] {
  return cuts.filter((cut) => cut.fromMs <= toMs && cut.toMs > fromMs);
}
