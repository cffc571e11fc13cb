/**
 * Network faults between groups of nodes: cut, slow and lossy links. The latest fault wins. The
 * random source is given, so that a run can be repeated.
 */
import type { Random } from '@hearsay/common/random';
import type { NodeName } from '@hearsay/grader/history/run-event';

/** Retransmission timeout of TCP; it doubles with each loss. */
const retransmissionMs = 200;
/** Consecutive losses of one piece. More would delay it beyond any deadline. */
const lossesMax = 6;

/** What a step of a scenario does to links. `healed` cancels their earlier faults. */
export interface LinkChange {
  readonly cut?: true;
  readonly delayMs?: number;
  /** The share of the pieces that is lost. TCP retransmits them, so they arrive late. */
  readonly lossRate?: number;
  readonly healed?: true;
}

interface LinkFault extends LinkChange {
  readonly groups: readonly [ReadonlySet<NodeName>, ReadonlySet<NodeName>];
}

export class LinkConditions {
  /** The oldest comes first. */
  private faults: LinkFault[] = [];

  constructor(private readonly random: Random) {}

  add(one: readonly NodeName[], other: readonly NodeName[], fault: LinkChange): void {
    this.faults.push({ groups: [new Set(one), new Set(other)], ...fault });
  }

  get hasNoFaults(): boolean {
    return this.faults.length === 0;
  }

  clear(): void {
    this.faults = [];
  }

  isCut(a: NodeName, b: NodeName): boolean {
    return this.between(a, b).cut === true;
  }

  /** Delay of the next piece from one node to the other. */
  delayMs(from: NodeName, to: NodeName): number {
    if (this.faults.length === 0) return 0;
    const { lossRate = 0, delayMs: slowMs = 0 } = this.between(from, to);
    let delayMs = slowMs;
    for (let losses = 0; losses < lossesMax && this.random.fraction() < lossRate; losses += 1) {
      delayMs += retransmissionMs * 2 ** losses;
    }
    return delayMs;
  }

  /** Delay of a datagram; undefined if it is lost. */
  datagramDelayMs(from: NodeName, to: NodeName): number | undefined {
    const { cut, lossRate = 0, delayMs = 0 } = this.between(from, to);
    return cut || this.random.fraction() < lossRate ? undefined : delayMs;
  }

  /** All faults of a link since it was last healed. The latest of each kind counts. */
  private between(a: NodeName, b: NodeName): LinkChange {
    const all = this.faults.filter(
      ({ groups: [one, other] }) => (one.has(a) && other.has(b)) || (one.has(b) && other.has(a)),
    );
    return Object.assign({}, ...all.slice(all.findLastIndex(({ healed }) => healed) + 1));
  }
}
