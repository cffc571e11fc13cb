/**
 * Watches the peers that close. A peer that exits without a warning promises that another
 * member has what it had accepted. This monitor checks the promise for map entries at the exit. A
 * message shows only at a subscriber, so the `SequenceChecker` asks who must have inherited it.
 */
import type { Loss } from '@hearsay/common/api';
import type { LogRecord } from '@hearsay/common/log/records';
import { contactsOf } from '@hearsay/peer/with-service/expected-peers';
import type { MessagingService } from '@hearsay/service/service';
import {
  faultGraceMs,
  isRunning,
  type PeerMember,
  servicePeerOf,
} from '../cluster/cluster-member.js';
import type { SimulatedCluster } from '../cluster/simulated-cluster.js';
import type { Excuse } from './excuses.js';
import type { Judging } from './judging.js';
import type { UnmetProperty } from './properties.js';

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
  /** Whether an honest neighbor with the service has stayed, and nothing has hindered the two. */
  hasSoundHeir?: boolean;
}

/** A healthy close takes a few round trips. A peer that has just started may join first. */
const healthyCloseMs = 3_000;
/** The manual's wait for a copy, which is in vain if the copy does not fit into the retention. */
const copyWaitMs = 2_500;
/** The default of `--close-timeout`, and the time to leave. */
export const closeMsMax = 22_000;

export class HandoverMonitor {
  /** Whether a write of another process may have replaced this value of the map `lasting`. */
  isContested = (_value: unknown) => true;
  private readonly closes = new Map<Process, Close>();
  private readonly processes: Process[] = [];

  constructor(
    private readonly cluster: SimulatedCluster,
    private readonly checker: Judging,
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
    close.heirs = this.processes.filter(
      (one) => one !== peer.instance && mayConfirm(one) && !this.isUnknownTo(peer.instance, one),
    );
    close.hasSoundHeir = close.neighbors.some((one) => this.isSound(one, peer.instance, close));
    this.checkLoss(peer, close);
    this.checkDuration(peer, close);
    this.checkEntries(peer, close);
  }

  /** Whether one of these processes must have what that one has handed over. */
  isInherited(what: keyof Loss, process: Process, group: readonly Process[]): boolean {
    return this.mayLose(what, process, group) === undefined;
  }

  /** The excuse for a group that lacks what this process has accepted before its end. */
  mayLose(what: keyof Loss, process: Process, group: readonly Process[]): Excuse | undefined {
    const { routes } = this.checker;
    const chain = new Set([process]);
    for (const one of chain) {
      if (group.includes(one)) continue;
      const station = routes.stationOf(one);
      if (station.isLiar) return 'liar-miscounts';
      const { heirs, told } = this.closes.get(one) ?? {};
      if (told?.[what]) return 'close-warned';
      if (heirs === undefined) return one === process ? 'author-crashed' : 'holders-gone';
      for (const heir of heirs) chain.add(heir);
    }
    return group.some((one) => chain.has(one)) ? undefined : 'holders-gone';
  }

  /** When a process was asked to close. */
  closedMsOf(process: Process): number {
    return this.closes.get(process)?.sinceMs ?? Infinity;
  }

  unfinished(): UnmetProperty[] {
    const members = this.cluster.peers.filter((one) => isRunning(one) && one.instance?.isClosing);
    if (members.length === 0) return [];
    return [{ property: 'closes-in-time', members, found: 'it has not exited' }];
  }

  /**
   * The other may still list the former process at this address as its neighbor. The new process
   * cannot know of it if the name server or the seeds have not named it.
   */
  private canFind(process: Process, other: Process): boolean {
    if (!process || areNeighbors(process, other)) return true;
    return contactsOf(servicePeerOf(process)).includes(other?.id ?? '');
  }

  /**
   * A member, and those that close with it, cannot hand over to a process without a connection that
   * none of them could have found. No member list names a process behind a classic relay.
   */
  private isUnknownTo(process: Process, other: Process): boolean {
    const { routes } = this.checker;
    const station = routes.stationOf(process);
    if (routes.areSplitByClassicRelays(station, routes.stationOf(other))) return true;
    const neighbors = station.neighborsSince(this.closedMsOf(process));
    const closing = neighbors.map(({ instance }) => instance).filter((one) => this.closes.has(one));
    if (neighbors.length === 0 || routes.stationOf(other).links.size > 0) return false;
    return ![process, ...closing].some((one) => this.canFind(one, other));
  }

  private isSound(heir: Process, process: Process, { sinceMs }: Close): boolean {
    const { routes } = this.checker;
    const station = routes.stationOf(heir);
    const closing = routes.stationOf(process);
    // A liar's own frames can keep its neighbors from confirming.
    if (!station.stays || station.isLiar || closing.isLiar) return false;
    // A process that has neighbors of its own need not find those of the former one at its address.
    if (closing.links.size > 0 && !closing.links.has(station)) return false;
    return !routes.isHindered([station, closing], sinceMs - faultGraceMs);
  }

  /** A neighbor whose table of streams is full cannot take over more of them. */
  private get mayLackRoom(): Excuse | undefined {
    return this.processes.length > this.cluster.limits.streamsMax ? 'streams-forgotten' : undefined;
  }

  private checkLoss(peer: PeerMember, { told, hasSoundHeir }: Close): void {
    const { excuses, report } = this.checker;
    if (told && hasSoundHeir && !excuses.accept(this.mayLackRoom))
      report('closes-in-time', [peer], 'it reports a loss although a neighbor stays');
  }

  private checkDuration(peer: PeerMember, { sinceMs, hasSoundHeir }: Close): void {
    const { routes, excuses, report } = this.checker;
    const tookMs = this.cluster.simulator.nowMs - sinceMs;
    const station = routes.stationOf(peer.instance);
    // A peer waits for each neighbor that is behind, so all of them must be sound.
    const around = [station, ...station.neighborsSince(sinceMs - faultGraceMs)];
    const isHealthy =
      hasSoundHeir &&
      !around.some(({ isLiar }) => isLiar) &&
      !routes.isHindered(around, sinceMs - faultGraceMs);
    if (tookMs <= (isHealthy ? healthyCloseMs : closeMsMax)) return;
    // A process that stands still or has a slow clock cannot keep a deadline.
    const faults = routes.faultsOn([station], sinceMs);
    if (faults.some(({ kind }) => ['stop', 'slow', 'sleep', 'clock'].includes(kind))) return;
    if (excuses.accept(tookMs <= closeMsMax && this.mayLackRoom)) return;
    const isSmall = this.cluster.plan.agent?.settings?.retentionBytes !== undefined;
    const mayHaveWaited = isSmall && this.cluster.isMesh && tookMs <= healthyCloseMs + copyWaitMs;
    if (excuses.accept(mayHaveWaited && 'copy-lacks-room')) return;
    report('closes-in-time', [peer], `it has taken ${tookMs} ms`);
  }

  private checkEntries(peer: PeerMember, { values, told, neighbors, heirs = [] }: Close): void {
    // The entries end with their cluster.
    if (told?.entries || !heirs.some(stays)) return;
    const held = new Set(heirs.flatMap(valuesOf));
    const lost = valuesOf(peer.instance).filter(
      (value) => values.includes(value) && !held.has(value) && !this.isContested(value),
    );
    if (lost.length === 0) return;
    const { excuses, report } = this.checker;
    // A peer that knows of no other member leaves its entries in its data file.
    if (!excuses.accept(peer.disk && !neighbors.some(stays) && 'entries-in-data-file'))
      report('handed-over', [peer], `no other peer has the writes ${lost}`);
  }
}

export const stays = (process: Process) => !process?.isDead && !process?.isClosing;

function areNeighbors(one: Process, other: Process): boolean {
  return one?.node.neighbors.get(other?.id ?? '') !== undefined;
}

/** `useMaps` would start the exchange that is being checked, so this goes around the agent. */
export function serviceOf(process: Process): MessagingService | undefined {
  return process && servicePeerOf(process).service;
}

export function valuesOf(process: Process): unknown[] {
  return (
    serviceOf(process)
      ?.maps?.list('lasting')
      .map(({ value }) => value) ?? []
  );
}
