/**
 * Tells which nodes may rightly take each other for dead although both run: those that a fault
 * affects, and pairs between which a packet was late a moment ago.
 */
import type { NodeId } from '@hearsay/common/address';
import { faultGraceMs, type Member } from '../cluster/cluster-member.js';
import type { Simulator } from '../simulator.js';

/** Milliseconds for which a late packet is remembered. No check looks back further. */
const memoryMs = 30_000;

export class Reachability {
  /** When the last late packet between each pair of nodes arrives, the oldest entry first. */
  private readonly untilMs = new Map<string, number>();

  constructor(private readonly simulator: Simulator) {
    simulator.delayTap = (one, other, arrivalMs) => this.addDelay(pairOf(one, other), arrivalMs);
  }

  mayMissEachOther(one: Member, other: Member): boolean {
    const { nowMs } = this.simulator;
    // A peer that leaves stops listening, and still runs while the others remove it.
    const isAffected = (member: Member) =>
      member.activeFaults > 0 || member.suspectUntilMs >= nowMs || member.instance?.isClosing;
    if (isAffected(one) || isAffected(other)) return true;
    return this.lateUntilMs(one.id, other.id) + faultGraceMs >= nowMs;
  }

  lateUntilMs(one: NodeId, other: NodeId): number {
    return this.untilMs.get(pairOf(one, other)) ?? -Infinity;
  }

  private addDelay(pair: string, arrivalMs: number): void {
    const laterMs = Math.max(this.untilMs.get(pair) ?? 0, arrivalMs);
    this.untilMs.delete(pair);
    for (const [old, untilMs] of this.untilMs) {
      if (untilMs + memoryMs >= this.simulator.nowMs) break;
      this.untilMs.delete(old);
    }
    this.untilMs.set(pair, laterMs);
  }
}

function pairOf(one: NodeId, other: NodeId): string {
  return one < other ? `${one} ${other}` : `${other} ${one}`;
}
