/**
 * The phase of the service, all decisions about whether the peer has joined its network, and the
 * order in which it closes.
 *
 * - `joining`: the first member list has yet to arrive, or has not been asked for. Topics, queries
 *   and requests wait.
 * - `settled`: the peer knows the other members and their subscriptions.
 * - `closing`: it hands its messages and maps over, and takes no more.
 * - `stopped`: it has said goodbye.
 *
 * Closing has one order, and all of it shares one timeout:
 *
 * 1. The peer takes no new work, and tells its neighbors so. Its readers still get the messages
 *    that the neighbors have published so far.
 * 2. The work in hand finishes. The phase stays as it is, so that work can still make any call.
 *    The handover begins meanwhile, since a supervisor may not wait for that work.
 * 3. The peer completes the handover, in the phase `closing`.
 * 4. It leaves.
 *
 * In any phase, the program gets no messages, requests or keys while the peer lacks the maps of an
 * older network that it has met. It would compute with empty maps, and overwrite the true values.
 * maps/catch-up.ts decides that.
 */

import type { Neighbor, ServiceHost } from '@hearsay/common/node/service';
import type { ServiceLimits } from './limits.js';
import type { Turn } from './turn.js';

/** The longest wait for silent seeds and peers. The peer goes on trying them afterwards. */
const joinMs = 3_000;
/** For this long after the start, messages wait for a neighbor, so that new peers can meet. */
const meetingMs = 2_000;

/** Work that does not finish leaves this part of the timeout for the handover. */
const handoverReserve = { share: 1 / 5, msMax: 2_000 };
/** The work of a program ends outside of the peer's events, so a closing peer checks this often. */
const workCheckMs = 5;

/** Something that a closing peer lets finish. */
export interface Work {
  isRunning(): boolean;
  /** Whether it would read a further message. */
  readsMessages?(): boolean;
  /** The peer waits no longer, and takes no more calls. @returns what is unfinished, in words. */
  end?(): readonly string[];
}

export interface ClosingSteps {
  /** Tells the neighbors that have not heard it yet that this peer takes no new work. */
  announce(): void;
  /** Calls back when the messages that the neighbors have published so far have arrived. */
  takeLastMessages(done: () => void): void;
  /** Hands over what this peer has now. This is repeated while the work in hand runs. */
  handOverEarly(): void;
  handOver(timeoutMs: number): void;
}

export interface FirstList {
  /** Whether each peer that the neighbors and the seeds have named is on the list. */
  hasAllNamed(): boolean;
  /** Whether a neighbor exchanges members, and all records that have come are on the list. */
  hasAllReceived(): boolean;
}

type Phase = 'joining' | 'settled' | 'closing' | 'stopped';

export class Lifecycle {
  /** Invariant: the phase never returns to `joining`, and never leaves `stopped`. */
  private current: Phase = 'joining';
  /** These neighbors have a link, and have yet to send this peer's record back. */
  private readonly unconfirmed = new Set<Neighbor>();
  /**
   * Whether `isConnected` has held at some time. Only the first attempts to connect count, since a
   * peer retries dead members for as long as it runs.
   */
  private hasConnected = false;
  /** Once a message has found a neighbor or the time is up, no later message waits for one. */
  private isMeetingOver = false;
  /** The peer stops waiting for its first connections at this time. */
  readonly joinEndMs: number;
  private readonly meetingEndMs: number;
  /** If no member joins until this time, the first list may be complete. */
  private quietMs = 0;
  private readonly waiting: (() => void)[] = [];
  readonly work = new Set<Work>();
  /** Whether the peer accepts requests and queries for its program. */
  takesWork = true;
  /** The same for messages. Invariant: this does not end before `takesWork`. */
  takesMessages = true;
  /** The work that closing has cut off. */
  readonly unfinished: string[] = [];
  /** While this is set, accepted work waits. Only `setLacksMaps` changes it. */
  lacksMaps = false;
  /** These are called after each step of closing, and after each change of `lacksMaps`. */
  readonly workListeners = new Set<() => void>();

  constructor(
    private readonly host: ServiceHost,
    private readonly limits: ServiceLimits,
    private readonly turn: Turn,
  ) {
    this.joinEndMs = this.nowMs + joinMs;
    this.meetingEndMs = this.nowMs + meetingMs;
  }

  get phase(): Phase {
    return this.current;
  }

  /** Whether the first lists have arrived, and each chosen neighbor knows this peer or failed. */
  get isConnected(): boolean {
    const { neighbors } = this.host;
    if (neighbors.isJoining() || this.unconfirmed.size > 0) return false;
    return neighbors.list().every((one) => one.hasAnswered || one.kind === 'classic');
  }

  /** Whether the peer still waits for its first connections. */
  get isConnecting(): boolean {
    return !this.hasConnected && this.nowMs < this.joinEndMs && !this.isConnected;
  }

  /** The service calls this after each event that may have completed the first connections. */
  recordConnections(): void {
    this.hasConnected ||= !this.isConnecting;
  }

  /** This peer has sent its record to the neighbor. */
  awaitConfirmation(neighbor: Neighbor): void {
    this.unconfirmed.add(neighbor);
  }

  /** The neighbor has sent that record back, or has gone. */
  endConfirmation(neighbor: Neighbor): void {
    this.unconfirmed.delete(neighbor);
  }

  /**
   * Holds a message back while a new peer waits for its first neighbor.
   * @returns whether the message must wait. Only then is `resume` called.
   */
  holdForMeeting(resume: () => void): boolean {
    if (this.isMeetingOver) return false;
    const { neighbors } = this.host;
    const endMeetingIfOver = () => {
      this.isMeetingOver ||=
        this.nowMs >= this.meetingEndMs || (this.isConnected && [...neighbors.ids()].length > 0);
      return this.isMeetingOver;
    };
    if (endMeetingIfOver()) return false;
    this.turn.until(endMeetingIfOver, this.meetingEndMs, resume);
    return true;
  }

  /** A peer that begins to close calls back too. */
  whenSettled(done: () => void): void {
    if (this.phase === 'joining') this.waiting.push(done);
    else done();
  }

  /** The peer has begun to exchange members. */
  awaitList(list: FirstList): void {
    const deadlineMs = this.nowMs + this.limits.memberSettleMsMax;
    this.memberJoined();
    const isOver = (nowMs: number) => this.phase !== 'joining' || this.checkList(list, nowMs);
    this.turn.until(isOver, deadlineMs, () => this.phase === 'joining' && this.enter('settled'));
  }

  memberJoined(): void {
    this.quietMs = this.nowMs + this.limits.memberSettleMs;
  }

  setLacksMaps(lacksMaps: boolean): void {
    if (lacksMaps === this.lacksMaps) return;
    this.lacksMaps = lacksMaps;
    for (const listener of this.workListeners) listener();
  }

  /** Runs the first three steps of closing. A further call can shorten the wait. */
  close(timeoutMs: number, steps: ClosingSteps): void {
    const endMs = this.nowMs + timeoutMs;
    const workEndMs = endMs - Math.min(handoverReserve.share * timeoutMs, handoverReserve.msMax);
    const isFirstCall = this.takesWork;
    this.takesWork = false;
    for (const listener of this.workListeners) listener();
    const hasReaders = timeoutMs > 0 && this.work.values().some((one) => one.readsMessages?.());
    if (isFirstCall && hasReaders) steps.takeLastMessages(() => this.endMessages());
    else if (isFirstCall) this.endMessages();
    const hasWork = () => this.work.values().some((one) => one.isRunning());
    const handOver = (leftMs: number) => {
      if (this.takesMessages) this.unfinished.push('the messages that were on their way');
      for (const one of this.work) this.unfinished.push(...(one.end?.() ?? []));
      this.work.clear();
      this.endMessages();
      this.enter('closing');
      steps.handOver(leftMs);
    };
    if (timeoutMs === 0 || !(this.takesMessages || hasWork())) return handOver(timeoutMs);
    const isOver = (nowMs: number) => {
      steps.announce();
      this.turn.lookAt(nowMs + workCheckMs);
      if (!this.takesMessages && !hasWork()) return true;
      steps.handOverEarly();
      return false;
    };
    this.turn.until(isOver, workEndMs, () => handOver(Math.max(0, endMs - this.nowMs)));
  }

  private endMessages(): void {
    if (!this.takesMessages) return;
    this.takesMessages = false;
    for (const listener of this.workListeners) listener();
  }

  enter(phase: Phase): void {
    if (this.phase !== 'stopped') this.current = phase;
    for (const done of this.waiting.splice(0)) done();
    if (phase === 'closing') for (const listener of this.workListeners) listener();
  }

  /** Arranges the next check. @returns whether the first list has arrived. */
  private checkList(list: FirstList, nowMs: number): boolean {
    const { neighbors, context } = this.host;
    // Such a neighbor sends its list before it confirms this peer's record, so no pause is needed.
    const isConfirmed =
      context.settings.announcesAtStart && list.hasAllReceived() && this.isConnected;
    const isQuiet = nowMs >= this.quietMs;
    if ((isConfirmed || isQuiet) && !neighbors.isJoining() && list.hasAllNamed()) return true;
    if (isQuiet) this.memberJoined();
    this.turn.lookAt(this.quietMs);
    return false;
  }

  private get nowMs(): number {
    return this.host.context.runtime.monotonicMs();
  }
}
