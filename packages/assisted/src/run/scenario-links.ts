/** Carries out the steps that cut, slow and heal links, and throws a `StepError` if it cannot. */
import type { NodeName } from '@hearsay/grader/history/run-event';
import type { Adapter } from '../adapters/adapter.js';
import type { EventRecorder } from './event-recorder.js';
import type { LinkChange } from './proxy/link-conditions.js';
import type { ProxyNetwork } from './proxy/proxy-network.js';
import { StepError } from './scenario/scenario.js';

type Groups = readonly [readonly NodeName[], readonly NodeName[]];

export class ScenarioLinks {
  /** The pairs of nodes whose link is cut. */
  private cuts: (readonly [NodeName, NodeName])[] = [];

  constructor(
    private readonly run: { adapter: Adapter; seeds: readonly NodeName[]; recorder: EventRecorder },
    private readonly network: ProxyNetwork,
  ) {}

  async change(groups: Groups, how: LinkChange): Promise<void> {
    await this.proxy.changeLinks(...groups, how);
  }

  /** Resets all connections between two groups, and refuses new ones. */
  async cut([one, other]: Groups): Promise<void> {
    const { proxy } = this;
    const { adapter, seeds, recorder } = this.run;
    const isSomeSeeds = (group: readonly NodeName[]): boolean =>
      group.length < seeds.length && group.every((name) => seeds.includes(name));
    // Such seeds know each other by their own addresses.
    const areDirect = adapter.folder === 'shared' || adapter['one-process-for-all-seeds'];
    if (areDirect && [one, other].some(isSomeSeeds)) {
      const reason =
        'the seeds share a folder or a process, so the grader cannot cut off one of them';
      throw new StepError('lab', reason);
    }
    const pairs = one.flatMap((a) => other.map((b) => [a, b] as const));
    this.cuts.push(...pairs);
    for (const between of pairs) recorder.add({ kind: 'cut', between });
    await proxy.changeLinks(one, other, { cut: true });
  }

  /** Restores all links, or those between two groups. */
  async heal(groups?: Groups): Promise<void> {
    await (groups === undefined ? this.proxy.heal() : this.change(groups, { healed: true }));
    const joins = (a: NodeName, b: NodeName) =>
      !groups || (groups[0].includes(a) && groups[1].includes(b));
    const healed = this.cuts.filter(([a, b]) => joins(a, b) || joins(b, a));
    for (const between of healed) this.run.recorder.add({ kind: 'healed', between });
    this.cuts = this.cuts.filter((pair) => !healed.includes(pair));
  }

  private get proxy(): ProxyNetwork {
    if (this.run.adapter.relayed) return this.network;
    throw new StepError(
      'lab',
      'the programs connect directly, so the grader cannot change their links',
    );
  }
}
