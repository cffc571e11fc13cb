/**
 * Network faults between groups of nodes: cut, slow and lossy links. The latest fault wins. The
 * random source is given, so that a run can be repeated.
 */
import type { Random } from '@hearsay/common/random';
import type { NodeName } from '../../history/run-event.js';

/** Retransmission timeout of TCP; it doubles with each loss. */
const retransmissionMs = 200;
/** Consecutive losses of one piece. More would delay it beyond any deadline. */
const lossesMax = 6;

interface LinkFault {
  readonly groups: readonly [ReadonlySet<NodeName>, ReadonlySet<NodeName>];
  readonly cut?: true;
  readonly delayMs?: number;
  readonly lossRate?: number;
  /** Cancels earlier faults of these links. */
  readonly healed?: true;
}

export class LinkConditions {
  /** Newest first. */
  private faults: LinkFault[] = [];

  constructor(private readonly random: Random) {}

  add(
    one: readonly NodeName[],
    other: readonly NodeName[],
    fault: Omit<LinkFault, 'groups'>,
  ): void {
    this.faults.unshift({ groups: [new Set(one), new Set(other)], ...fault });
  }

  get hasNoFaults(): boolean {
    return this.faults.length === 0;
  }

  clear(): void {
    this.faults = [];
  }

  isCut(a: NodeName, b: NodeName): boolean {
    return this.between(a, b).some(({ cut }) => cut);
  }

  /** Delay of the next piece from one node to the other. */
  delayMs(from: NodeName, to: NodeName): number {
    if (this.faults.length === 0) return 0;
    const faults = this.between(from, to);
    const lossRate = faults.find(({ lossRate }) => lossRate !== undefined)?.lossRate ?? 0;
    let delayMs = faults.find(({ delayMs }) => delayMs !== undefined)?.delayMs ?? 0;
    for (let losses = 0; losses < lossesMax && this.random.fraction() < lossRate; losses += 1) {
      delayMs += retransmissionMs * 2 ** losses;
    }
    return delayMs;
  }

  /** Delay of a datagram; undefined if it is lost. */
  datagramDelayMs(from: NodeName, to: NodeName): number | undefined {
    const faults = this.between(from, to);
    const lossRate = faults.find(({ lossRate }) => lossRate !== undefined)?.lossRate ?? 0;
    const isLost = faults.some(({ cut }) => cut) || this.random.fraction() < lossRate;
    return isLost ? undefined : (faults.find(({ delayMs }) => delayMs !== undefined)?.delayMs ?? 0);
  }

  private between(a: NodeName, b: NodeName): LinkFault[] {
    const all = this.faults.filter(
      ({ groups: [one, other] }) => (one.has(a) && other.has(b)) || (one.has(b) && other.has(a)),
    );
    const healedAt = all.findIndex(({ healed }) => healed);
    return healedAt < 0 ? all : all.slice(0, healedAt);
  }
}
