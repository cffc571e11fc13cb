/**
 * Decides whether the manual lets a newcomer be ready without a value. It judges by the plan and by
 * the logs, and never asks a peer whom it expects.
 */
import type { NodeId } from '@hearsay/common/address';
import type { LogRecord } from '@hearsay/common/log/records';
import type { PeerMember } from '../cluster/cluster-member.js';
import type { SimulatedCluster } from '../cluster/simulated-cluster.js';
import type { Excuse } from './excuses.js';
import { stays, valuesOf } from './handover-monitor.js';

export type Process = NonNullable<PeerMember['instance']>;

/** The state of the cluster when a newcomer started. */
export interface Start {
  readonly newcomer: Process;
  /** These processes had all values that the newcomer is owed. */
  readonly holders: readonly Process[];
  /** These processes had caught up, but may have been cut off from later writes. */
  readonly cutOff: readonly Process[];
  /** These processes had yet to get their first neighbor. */
  readonly alone: readonly Process[];
  /** The values of each earlier process. One that had ended has no entry. */
  readonly values: ReadonlyMap<Process, readonly unknown[]>;
}

interface History {
  readonly number: number;
  /** The addresses that its options, its name server or its seeds have last named. */
  contacts: readonly NodeId[];
  readonly neighbors: Set<Process>;
  /** Whether it had no contact at its start, so that it was ready as the first member. */
  readonly isFirst: boolean;
  hasWarned: boolean;
  /** It has become ready without these values, and had an excuse for each. */
  readonly excused: Set<unknown>;
}

export class ReadinessExcuses {
  private readonly histories = new Map<Process, History>();

  constructor(private readonly cluster: SimulatedCluster) {
    cluster.onPeerStarted.push((peer) => {
      const contacts = this.contactsAtStartOf(peer);
      this.histories.set(peer.instance as Process, {
        number: peer.processNumber,
        contacts,
        isFirst: cluster.plan.seeds === 0 && contacts.every((id) => id === peer.id),
        neighbors: new Set(),
        hasWarned: false,
        excused: new Set(),
      });
    });
  }

  recorded({ instance }: PeerMember, record: LogRecord): void {
    const history = instance && this.histories.get(instance);
    if (history === undefined) return;
    if (record.event === 'maps-incomplete') history.hasWarned = true;
    if (record.event === 'union') history.contacts = record.peers;
    if (record.event === 'name-resolved') history.contacts = record.addresses;
    if (record.event === 'name-unresolved') history.contacts = [];
    if (record.event !== 'neighbor') return;
    const other = this.cluster.peers.find(({ id }) => id === record.neighbor)?.instance;
    if (other !== undefined) history.neighbors.add(other);
  }

  /** Finds the excuse for a missing value, and remembers it for the newcomer's own neighbors. */
  grant(start: Start, value: unknown): Excuse | undefined {
    const excuse = this.find(start, value);
    if (excuse !== undefined) this.historyOf(start.newcomer).excused.add(value);
    return excuse;
  }

  private find(start: Start, value: unknown): Excuse | undefined {
    if (this.historyOf(start.newcomer).hasWarned) return 'maps-given-up';
    if (!this.knowsHolder(start)) return 'maps-holder-unknown';
    const isCause = (one: Process) => {
      const { isFirst, hasWarned, excused } = this.historyOf(one);
      return (
        (isFirst && start.alone.includes(one)) ||
        hasWarned ||
        excused.has(value) ||
        start.cutOff.includes(one)
      );
    };
    return this.sourcesWithout(value, start).some(isCause) ? 'maps-of-neighbor' : undefined;
  }

  /** Whether a holder still runs as a neighbor, or at a contact of the newcomer or a neighbor. */
  private knowsHolder({ newcomer, holders }: Start): boolean {
    const { neighbors } = this.historyOf(newcomer);
    // A process still runs for a moment after its goodbye, but then no longer speaks for others.
    const isPresent = (one: Process) =>
      stays(one) || (!one.isDead && newcomer.node.neighbors.get(one.id) !== undefined);
    const group = [newcomer, ...[...neighbors].filter(isPresent)];
    const contacts = group.flatMap((one) => this.historyOf(one).contacts);
    return holders.some((one) => stays(one) && (neighbors.has(one) || contacts.includes(one.id)));
  }

  /** The processes whose maps can have reached the newcomer without the value since its start. */
  private sourcesWithout(value: unknown, { newcomer, values }: Start): Process[] {
    const lacks = (one: Process) =>
      this.historyOf(one).number > this.historyOf(newcomer).number
        ? this.historyOf(one).excused.has(value) || !valuesOf(one).includes(value)
        : values.get(one)?.includes(value) === false;
    const reached = new Set([newcomer]);
    for (const one of reached)
      for (const other of this.historyOf(one).neighbors) if (lacks(other)) reached.add(other);
    return [...reached].slice(1);
  }

  private contactsAtStartOf({ knownPeers }: PeerMember): NodeId[] {
    const { lan, peers } = this.cluster;
    if (lan) return peers.filter(({ address }) => lan.hasRecord(address.ip)).map(({ id }) => id);
    return knownPeers.map(({ id }) => id);
  }

  private historyOf(process: Process): History {
    return this.histories.get(process) as History;
  }
}
