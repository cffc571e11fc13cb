/**
 * Watches the peers that close. A peer that exits without a warning promises that another
 * member has what it had accepted. This monitor checks the promise for map entries at the exit. A
 * message shows only at a subscriber, so the `SequenceChecker` asks who must have inherited it.
 */
import type { Loss } from '@hearsay/common/api';
import type { LogRecord } from '@hearsay/common/log/records';
import { contactsOf } from '@hearsay/peer/with-service/expected-peers';
import type { MessagingService } from '@hearsay/service/service';
import { isRunning, type PeerMember } from '../cluster/cluster-member.js';
import type { SimulatedCluster } from '../cluster/simulated-cluster.js';
import type { ReportBreach, UnmetProperty } from './properties.js';
import type { Troubles } from './troubles.js';

type Process = PeerMember['instance'];

interface Close {
  readonly sinceMs: number;
  readonly neighbors: readonly Process[];
  /** These processes had ended before, and the peer had noticed that. */
  readonly ended: readonly Process[];
  readonly values: readonly unknown[];
  /** What the peer has reported as lost or doubtful. */
  told?: Loss;
  /** The processes that may have confirmed the handover. They are known at the exit. */
  heirs?: readonly Process[];
}

/** A healthy close takes a few round trips. A peer that has just started may join first. */
const healthyCloseMs = 3_000;
/** The default of `--close-timeout`, and the time to leave. */
export const closeMsMax = 22_000;

export class HandoverMonitor {
  /** Whether a write of another process may have replaced this value of the map `lasting`. */
  isContested = (_value: unknown) => true;
  private readonly closes = new Map<Process, Close>();
  private readonly processes: Process[] = [];

  constructor(
    private readonly cluster: SimulatedCluster,
    private readonly troubles: Troubles,
    private readonly report: ReportBreach,
  ) {
    if (!cluster.plan.agent && !cluster.plan.maps && !cluster.lan) return;
    cluster.onPeerStarted.push(({ instance }) => this.processes.push(instance));
    cluster.onClosing.push(({ instance }) =>
      this.closes.set(instance, {
        sinceMs: cluster.simulator.nowMs,
        neighbors: this.processes.filter(
          (one) => stays(one) && areNeighbors(one, instance) && this.canFind(instance, one),
        ),
        ended: this.processes.filter((one) => one?.isDead && !areNeighbors(instance, one)),
        values: valuesOf(instance),
      }),
    );
  }

  recorded(peer: PeerMember, record: LogRecord): void {
    const close = this.closes.get(peer.instance);
    if (close === undefined) return;
    if (record.event === 'handover-failed' || record.event === 'handover-doubtful')
      close.told = record;
    if (record.event !== 'stopped') return;
    // A neighbor may have confirmed and then crashed, which the peer cannot know in time.
    const mayConfirm = (one: Process) =>
      !one?.isDead ||
      close.neighbors.includes(one) ||
      (!one.hasExited && !close.ended.includes(one) && areNeighbors(one, peer.instance));
    close.heirs = this.processes.filter((one) => one !== peer.instance && mayConfirm(one));
    this.checkDuration(peer, close);
    this.checkEntries(peer, close);
  }

  /** Whether one of these processes must have what that one has handed over. */
  isInherited(what: keyof Loss, process: Process, group: readonly Process[]): boolean {
    // A version without streams confirms nothing, and hands nothing over.
    if (this.cluster.plan.agent?.old) return false;
    const chain = new Set([process]);
    for (const one of chain) {
      if (group.includes(one)) continue;
      const { heirs, told } = this.closes.get(one) ?? {};
      if (heirs === undefined || told?.[what]) return false;
      for (const heir of heirs) chain.add(heir);
    }
    return group.some((one) => chain.has(one));
  }

  unfinished(): UnmetProperty[] {
    const members = this.cluster.peers.filter((one) => isRunning(one) && one.instance?.isClosing);
    if (members.length === 0) return [];
    return [{ property: 'closes-in-time', members, found: 'it has not exited' }];
  }

  /**
   * The other may still list the former process at this address as its neighbor. The new process
   * cannot know of it if the name server does not have its IP yet.
   */
  private canFind(process: Process, other: Process): boolean {
    if (!this.cluster.lan || !process || areNeighbors(process, other)) return true;
    return contactsOf(process.node).includes(other?.id ?? '');
  }

  private checkDuration(peer: PeerMember, { sinceMs, neighbors, told }: Close): void {
    const tookMs = this.cluster.simulator.nowMs - sinceMs;
    const faults = this.troubles.since(sinceMs);
    // A process that stands still or has a slow clock cannot keep a deadline.
    const isHeldUp = faults.some(({ kind }) => ['stop', 'slow', 'sleep', 'clock'].includes(kind));
    // A neighbor whose table of streams is full cannot take over more of them.
    const hasRoom = this.processes.length <= this.cluster.limits.streamsMax;
    const isHealthy =
      hasRoom && faults.length === 0 && !this.troubles.areConstant && neighbors.some(stays);
    if (isHealthy && told)
      this.report('closes-in-time', [peer], 'it reports a loss although a neighbor stays');
    else if (!isHeldUp && tookMs > (isHealthy ? healthyCloseMs : closeMsMax))
      this.report('closes-in-time', [peer], `it has taken ${tookMs} ms`);
  }

  private checkEntries(peer: PeerMember, { values, told, heirs = [] }: Close): void {
    // A data file keeps the entries, and they end with a cluster.
    if (told?.entries || peer.disk || !heirs.some(stays)) return;
    const held = new Set(heirs.flatMap(valuesOf));
    const lost = valuesOf(peer.instance).filter(
      (value) => values.includes(value) && !held.has(value) && !this.isContested(value),
    );
    if (lost.length > 0) this.report('handed-over', [peer], `no other peer has the writes ${lost}`);
  }
}

export const stays = (process: Process) => !process?.isDead && !process?.isClosing;

function areNeighbors(one: Process, other: Process): boolean {
  return one?.node.neighbors.get(other?.id ?? '') !== undefined;
}

/** `useMaps` would start the exchange that is being checked, so this goes around the agent. */
export function serviceOf(process: Process): MessagingService | undefined {
  return process?.node.service;
}

export function valuesOf(process: Process): unknown[] {
  return (
    serviceOf(process)
      ?.maps?.list('lasting')
      .map(({ value }) => value) ?? []
  );
}
