/**
 * When the lab had cut the connection between two nodes. What is lost then is not the nodes' fault.
 */
import type { NodeName, RunEvent } from '../../history/run-event.js';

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
      for (const cut of this.all) {
        if (isBetween(cut, ...event.between)) cut.toMs = Math.min(cut.toMs, event.atMs);
      }
    }
  }

  separated(one: NodeName, other: NodeName, fromMs: number, toMs: number): boolean {
    return this.all.some((cut) => isBetween(cut, one, other) && overlaps(cut, fromMs, toMs));
  }

  separatedThroughout(one: NodeName, other: NodeName, fromMs: number, toMs: number): boolean {
    return this.all.some(
      (cut) => isBetween(cut, one, other) && cut.fromMs <= fromMs && cut.toMs > toMs,
    );
  }

  /** Whether any connection of a node was cut; without a node, any connection at all. */
  affected(node: NodeName | undefined, fromMs: number, toMs: number): boolean {
    return this.all.some(
      (cut) => (node === undefined || cut.between.includes(node)) && overlaps(cut, fromMs, toMs),
    );
  }
}

function isBetween({ between }: Cut, one: NodeName, other: NodeName): boolean {
  return between.includes(one) && between.includes(other);
}

function overlaps(cut: Cut, fromMs: number, toMs: number): boolean {
  return cut.fromMs <= toMs && cut.toMs > fromMs;
}
