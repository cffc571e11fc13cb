/**
 * Tells which faults may explain something that happened at a certain time. A property that no
 * design can keep under some fault is excused by that fault alone, and only while its effects last.
 */
import { faultGraceMs, type Member } from '../cluster/cluster-member.js';
import type { SimulatedCluster } from '../cluster/simulated-cluster.js';
import { mayCauseTimeouts } from '../faults/fault-injector.js';
import { faultScheduleOf } from '../plans/fault-schedule.js';
import type { Fault } from '../plans/plan.js';

/** A healthy cluster goes through these without trouble. */
const routine: readonly Fault['kind'][] = ['close', 'deploy', 'job', 'rotate', 'stranger'];
const delaying: readonly Fault['kind'][] = ['cut', 'stop', 'slow', 'sleep', 'narrow', 'weather'];

/** Milliseconds in which new members meet all others, once they know of one. */
export const meetingMs = 3_000;

export class Troubles {
  /** Whether the network or some peers may hold anything up for any time, in the whole run. */
  readonly areConstant: boolean;
  /** When the network was first complete. */
  formedMs: number | undefined;
  private readonly faults: readonly Fault[];

  constructor(private readonly cluster: SimulatedCluster) {
    const { old, lie, busyMs } = cluster.plan.agent ?? {};
    this.areConstant = Boolean(old || lie || busyMs) || mayCauseTimeouts(cluster.simulator.options);
    this.faults = faultScheduleOf(cluster.plan).filter(({ kind }) => !routine.includes(kind));
  }

  /** The faults that have had an effect between that time and now. */
  since(fromMs: number): Fault[] {
    const { nowMs } = this.cluster.simulator;
    return this.faults.filter(
      (one) => one.atMs <= nowMs && this.endOf(one) + faultGraceMs >= fromMs,
    );
  }

  /** Whether any clock has jumped, drifted or stood still so far. */
  get haveClocksDisagreed(): boolean {
    return this.since(0).some(({ kind }) => kind === 'clock' || kind === 'sleep');
  }

  /**
   * Whether a peer may be unable to date a message of that time. A slow author dates its batch long
   * after the call. Only a round trip tells a late frame from a clock that was set back, and on a
   * narrow link or in a slow process the answer is late too. A relay does not know how long its
   * own copy was on the way, and a version without streams cannot be asked.
   */
  mayMisdate(atMs: number): boolean {
    const isSlow = this.since(atMs).some(({ kind }) => kind === 'slow' || kind === 'narrow');
    return isSlow || !this.cluster.isMesh || this.areConstant;
  }

  /** A version without streams lets its liveness replies wait behind data on a narrow link. */
  get mayStarveOldPeers(): boolean {
    const { plan, simulator } = this.cluster;
    return !!plan.agent?.old && this.since(simulator.nowMs).some(({ kind }) => kind === 'narrow');
  }

  /** By how much a peer may misjudge the age of something that happened at that time. */
  ageErrorMs(atMs: number, { peer, startMs }: { peer: Member; startMs: number }): number {
    if (this.areConstant) return Infinity;
    const errorOf = (fault: Fault) => {
      const forMs = this.endOf(fault) - fault.atMs;
      if (fault.kind === 'clock') return Math.abs(fault.jumpMs) + Math.abs(fault.rate - 1) * forMs;
      // A process that starts behind a cut has no connection in which a frame could wait.
      if (fault.kind === 'cut' && `${fault.from}` === peer.name && fault.atMs < startMs) return 0;
      return delaying.includes(fault.kind) ? forMs : 0;
    };
    return this.since(atMs).reduce((sum, fault) => sum + errorOf(fault), 0);
  }

  /**
   * If both clocks of a machine stand still before its peer has met a neighbor, that peer looks
   * exactly like a later one whose clock is behind. A clock that drifts misjudges a start too.
   */
  apparentStartMs({ peer, startMs }: { peer: Member; startMs: number }): number {
    const pause = this.faults.find(
      (one) =>
        one.kind === 'sleep' &&
        one.node === peer.name &&
        one.behindMs > 0 &&
        one.atMs >= startMs &&
        one.atMs < startMs + meetingMs,
    );
    return startMs + (pause ? this.endOf(pause) - pause.atMs : 0) + this.driftMs;
  }

  /** By how much a clock that drifts may misjudge a duration. */
  get driftMs(): number {
    const drifts = this.faults.map((one) =>
      one.kind === 'clock' ? Math.abs(one.rate - 1) * this.cluster.plan.forMs : 0,
    );
    return Math.max(0, ...drifts);
  }

  /** Whether a mesh had formed by that time, and has lost at most one link that others replace. */
  isMeshWhole(fromMs: number): boolean {
    const { cluster } = this;
    const [fault, ...others] = this.since(0);
    if (this.areConstant || !cluster.isMesh || others.length > 0) return false;
    const isOneLink = fault?.kind === 'cut' && fault.from.length + fault.to.length === 2;
    if (fault !== undefined && !(isOneLink && cluster.peers.length > 2)) return false;
    const sinceMs = Math.min(fromMs, fault?.atMs ?? fromMs);
    const { formedMs = Infinity } = this;
    const isSettled = ({ instance, changedAtMs, joinedMs = Infinity }: Member) =>
      !instance?.isClosing && changedAtMs < formedMs && joinedMs + meetingMs <= sinceMs;
    return formedMs <= sinceMs && cluster.peers.every(isSettled);
  }

  private endOf(fault: Fault): number {
    // A clock stays wrong until all faults end.
    const forMs = fault.kind === 'clock' ? Infinity : 'forMs' in fault ? (fault.forMs ?? 0) : 0;
    return Math.min(this.cluster.plan.forMs, fault.atMs + forMs);
  }
}
