/**
 * Tells which faults may explain something that happened at a certain time. A property that no
 * design can keep under some fault is excused by that fault alone, and only while its effects last.
 */
import { faultGraceMs, type Member } from '../cluster/cluster-member.js';
import type { SimulatedCluster } from '../cluster/simulated-cluster.js';
import { mayCauseTimeouts } from '../faults/fault-injector.js';
import { faultScheduleOf } from '../plans/fault-schedule.js';
import { type Fault, nodesIn } from '../plans/plan.js';

/** A healthy cluster goes through these without trouble. */
const routine: readonly Fault['kind'][] = ['close', 'deploy', 'job', 'rotate', 'stranger'];
const delaying: readonly Fault['kind'][] = ['cut', 'stop', 'slow', 'sleep', 'narrow', 'weather'];

/** Milliseconds in which new members meet all others, once they know of one. */
export const meetingMs = 3_000;

/** A process of this member, and the time of its start. */
interface Started {
  readonly peer: Member;
  readonly startMs: number;
}

export const isClockFault = ({ kind }: Fault) => kind === 'clock' || kind === 'sleep';

export class Troubles {
  /** Whether the network may delay any packet until the faults end. */
  readonly isNetworkBad: boolean;
  /** Whether the network or some peers may hold anything up for any time, in the whole run. */
  readonly areConstant: boolean;
  /** When the network was first complete. */
  formedMs: number | undefined;
  private readonly faults: readonly Fault[];

  constructor(private readonly cluster: SimulatedCluster) {
    const { lie, busyMs } = cluster.plan.agent ?? {};
    this.isNetworkBad = mayCauseTimeouts(cluster.simulator.options);
    this.areConstant = Boolean(lie || busyMs) || this.isNetworkBad;
    this.faults = faultScheduleOf(cluster.plan).filter(({ kind }) => !routine.includes(kind));
  }

  /** The faults that have had an effect between that time and now. */
  since(fromMs: number): Fault[] {
    const { nowMs } = this.cluster.simulator;
    return this.faults.filter(
      (one) => one.atMs <= nowMs && this.endOf(one) + faultGraceMs >= fromMs,
    );
  }

  /** The faults that have acted on these members, or between them, within that time. */
  among(members: readonly Member[], fromMs: number, toMs = this.cluster.simulator.nowMs): Fault[] {
    const hasAny = (names: readonly string[]) => members.some(({ name }) => names.includes(name));
    return this.faults.filter((fault) => {
      // The next process at this place is not affected by the time for which its place was empty.
      const isEnd = fault.kind === 'crash' || fault.kind === 'leave';
      if (fault.atMs > toMs || (isEnd ? fault.atMs : this.endOf(fault)) < fromMs) return false;
      if (fault.kind === 'cut') return hasAny(fault.from) && hasAny(fault.to);
      if (fault.kind === 'disconnect') return hasAny([fault.node]) && hasAny([fault.other]);
      return fault.kind === 'weather' || hasAny(nodesIn(fault));
    });
  }

  /**
   * By how much these faults can make a process misjudge the age of a message.
   * @param author matters if it is an earlier process of the same member.
   */
  ageErrorMs(faults: readonly Fault[], { peer, startMs }: Started, author?: Started): number {
    const errorOf = (fault: Fault) => {
      if (fault.kind === 'clock') return Math.abs(fault.jumpMs) + this.driftMs([fault]);
      // A process that starts behind a cut has no connection in which a frame could wait.
      // Its predecessor had one, and the system delivers what a killed process has written.
      const isAround = fault.kind === 'cut' && `${fault.from}` === peer.name;
      if (isAround && fault.atMs < startMs && author?.peer !== peer) return 0;
      return delaying.includes(fault.kind) ? this.endOf(fault) - fault.atMs : 0;
    };
    return faults.reduce((sum, fault) => sum + errorOf(fault), 0);
  }

  /**
   * If both clocks of a machine stand still before its peer has met a neighbor, that peer looks
   * exactly like a later one whose clock is behind. @returns the length of such a pause, or 0.
   */
  pauseAtStartMs({ peer, startMs }: Started): number {
    const pause = this.faults.find(
      (one) =>
        one.kind === 'sleep' &&
        one.node === peer.name &&
        one.behindMs > 0 &&
        one.atMs >= startMs &&
        one.atMs < startMs + meetingMs,
    );
    return pause ? this.endOf(pause) - pause.atMs : 0;
  }

  /** By how much the clocks that these faults make drift have gone wrong so far. */
  driftMs(faults: readonly Fault[]): number {
    const untilMs = Math.min(this.cluster.simulator.nowMs, this.cluster.plan.forMs);
    const driftOf = (one: Fault) =>
      one.kind === 'clock' ? Math.abs(one.rate - 1) * (untilMs - one.atMs) : 0;
    return faults.reduce((sum, one) => sum + driftOf(one), 0);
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
    return Math.min(this.cluster.plan.forMs, fault.atMs + lengthOf(fault));
  }
}

function lengthOf(fault: Fault): number {
  // Only a jump of a clock can be undone before all faults end.
  if (fault.kind === 'clock') return (fault.rate === 1 ? fault.forMs : undefined) ?? Infinity;
  if (fault.kind === 'sleep') return fault.forMs + fault.behindMs;
  return 'forMs' in fault ? (fault.forMs ?? 0) : 0;
}
