/** The links between the nodes of a scenario, as its steps change them. */
import type { EventRecorder } from '../history/event-recorder.js';
import type { NodeName } from '../history/run-event.js';
import type { ProxyNetwork } from './proxy/proxy-network.js';
import { StepError } from './scenario/step-error.js';

type NodeNameList = readonly NodeName[];

export class ScenarioLinks {
  private cuts: (readonly [NodeName, NodeName])[] = [];

  /**
   * @param proxy undefined if the programs connect directly.
   * @param directSeeds seeds that reach each other past the proxy, and so share their endpoints.
   */
  constructor(
    private readonly proxy: ProxyNetwork | undefined,
    private readonly recorder: EventRecorder,
    private readonly directSeeds: NodeNameList,
  ) {}

  /** Resets all connections between two groups, and refuses new ones. */
  async cut(one: NodeNameList, other: NodeNameList): Promise<void> {
    const { changeable, recorder } = this;
    const isSomeSeeds = (group: NodeNameList): boolean =>
      group.length < this.directSeeds.length &&
      group.every((name) => this.directSeeds.includes(name));
    if (isSomeSeeds(one) || isSomeSeeds(other)) {
      const reason = 'the seeds share a folder or a process, so the lab cannot cut off one of them';
      throw new StepError('lab', reason);
    }
    const pairs = one.flatMap((a) => other.map((b): [NodeName, NodeName] => [a, b]));
    this.cuts.push(...pairs);
    for (const between of pairs) recorder.add({ kind: 'cut', between });
    await changeable.cut(one, other);
  }

  /** Restores all links, or those between two groups. */
  async heal(between?: readonly [NodeNameList, NodeNameList]): Promise<void> {
    await this.changeable.heal(between);
    const [one, other] = (between ?? []).map((group) => new Set(group));
    const isHealed = ([a, b]: readonly [NodeName, NodeName]): boolean =>
      one === undefined ||
      other === undefined ||
      (one.has(a) && other.has(b)) ||
      (one.has(b) && other.has(a));
    for (const pair of this.cuts.filter(isHealed)) {
      this.recorder.add({ kind: 'healed', between: pair });
    }
    this.cuts = this.cuts.filter((pair) => !isHealed(pair));
  }

  async slow(one: NodeNameList, other: NodeNameList, delayMs: number): Promise<void> {
    this.changeable.slow(one, other, delayMs);
  }

  async lossy(one: NodeNameList, other: NodeNameList, share: number): Promise<void> {
    this.changeable.lossy(one, other, share);
  }

  private get changeable(): ProxyNetwork {
    if (this.proxy !== undefined) return this.proxy;
    throw new StepError(
      'lab',
      'the programs connect directly, so the lab cannot change their links',
    );
  }
}
