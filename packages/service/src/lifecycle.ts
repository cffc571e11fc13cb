/**
 * The phase of the service, and all decisions about whether the peer has joined its network.
 *
 * - `joining`: the first member list has yet to arrive, or has not been asked for. Topics, queries
 *   and requests wait.
 * - `settled`: the peer knows the other members and their subscriptions.
 * - `closing`: it hands its messages and maps over, and takes no more.
 * - `stopped`: it has said goodbye.
 *
 * Whether the peer also has the maps of its network follows in maps/readiness.ts.
 */

import type { Neighbor, ServiceHost } from '@hearsay/common/node/service';
import type { ServiceLimits } from './limits.js';
import type { Turn } from './turn.js';

/** The longest wait for silent seeds and peers. The peer goes on trying them afterwards. */
const joinMs = 3_000;
/** For this long after the start, messages wait for a neighbor, so that new peers can meet. */
const meetingMs = 2_000;

export interface FirstList {
  /** Whether each peer that the neighbors and the seeds have named is on the list. */
  hasAllNamed(): boolean;
  /** Whether a neighbor exchanges members, and all records that have come are on the list. */
  hasAllReceived(): boolean;
}

export class Lifecycle {
  phase: 'joining' | 'settled' | 'closing' | 'stopped' = 'joining';
  /** These neighbors have yet to send this peer's record back. */
  readonly unconfirmed = new Set<Neighbor>();
  /** Each of these times becomes 0 when its wait is over. */
  joinEndMs: number;
  meetingEndMs: number;
  /** If no member joins until this time, the first list may be complete. */
  private quietMs = 0;
  private readonly waiting: (() => void)[] = [];

  constructor(
    private readonly host: ServiceHost,
    private readonly limits: ServiceLimits,
    private readonly turn: Turn,
  ) {
    this.joinEndMs = this.nowMs + joinMs;
    this.meetingEndMs = this.nowMs + meetingMs;
  }

  /** Whether the first lists have arrived, and each chosen neighbor knows this peer or failed. */
  get isConnected(): boolean {
    const { neighbors } = this.host;
    if (neighbors.isJoining() || this.unconfirmed.size > 0) return false;
    return [...neighbors.list()].every((one) => one.hasAnswered || one.kind === 'classic');
  }

  /** Only the first attempts count, since a peer retries dead members for as long as it runs. */
  isConnecting(): boolean {
    if (this.joinEndMs === 0) return false;
    if (this.nowMs >= this.joinEndMs || this.isConnected) this.joinEndMs = 0;
    return this.joinEndMs > 0;
  }

  /** Whether a message should still wait for the peer's first neighbor. */
  isMeeting(): boolean {
    const hasMet = this.isConnected && [...this.host.neighbors.ids()].length > 0;
    if (hasMet || this.nowMs >= this.meetingEndMs) this.meetingEndMs = 0;
    return this.meetingEndMs > 0;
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
    const isOver = (nowMs: number) => this.phase !== 'joining' || this.hasArrived(list, nowMs);
    this.turn.until(isOver, deadlineMs, () => this.phase === 'joining' && this.enter('settled'));
  }

  memberJoined(): void {
    this.quietMs = this.nowMs + this.limits.memberSettleMs;
  }

  enter(phase: Lifecycle['phase']): void {
    if (this.phase !== 'stopped') this.phase = phase;
    for (const done of this.waiting.splice(0)) done();
  }

  private hasArrived(list: FirstList, nowMs: number): boolean {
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
