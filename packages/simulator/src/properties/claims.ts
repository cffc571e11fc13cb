/**
 * The rule for what a sink is owed. A subscription is owed each matching message that is published
 * after its call, for as long as it lasts. It may begin about a second earlier, or at any earlier
 * time with `history`. From its first message of an author on, it is owed all later ones.
 *
 * The rule has these exceptions:
 *
 * - If clocks disagree, a peer cannot tell for how long its machine has slept. A subscription may
 *   then begin at any earlier time.
 * - If a peer cannot date a message (`Troubles.mayMisdate`, `User.undated`), a subscription may
 *   begin earlier by the time for which faults have delayed frames.
 * - Messages without a topic need no subscription. They may precede the start of a process by two
 *   seconds, and by the time for which faults have delayed frames or changed clocks.
 * - If a peer's wall clock and monotonic clock both stand still in its first three seconds, the
 *   peer may miss the messages of that time. It may also miss those that a drifting clock dates
 *   before its start, or before the call.
 */
import type { Plan } from '../plans/plan.js';
import type { Troubles } from './troubles.js';
import type { Interval, Publication, Sink, User } from './user.js';

/**
 * Milliseconds by which a message may precede a subscriber's start. Without a common clock, peers
 * can order the two only up to the time that their frames take, and faults add to that time.
 */
const beforeStartMsMax = 2_000;
/** Milliseconds by which a message may precede the call of `subscribe`, if the clocks agree. */
const beforeCallMsMax = 1_500;
/** A process gets the history for the subscriptions that it makes this soon after its start. */
const historyCallMsMax = 5_000;

export class Claims {
  private readonly wantsHistory: boolean;

  constructor(
    plan: Plan,
    private readonly troubles: Troubles,
  ) {
    this.wantsHistory = plan.agent?.subscriptions?.history === true;
  }

  /** Whether a sink must now hear of a message, may hear of it, or must not. */
  of({ user, intervals }: Sink, message: Publication): 'owed' | 'allowed' | 'none' {
    const { topic, calledMs, isRefused, author, index } = message;
    const interval = intervals.get(topic);
    if (interval === undefined || isRefused || author.address === user.address) return 'none';
    const hasBegun = index > (interval.firsts.get(author) ?? Infinity);
    if (!hasBegun && this.isTooOld(user, interval, message)) return 'none';
    if (user.ignores(message) || calledMs <= user.unknownGapMs) return 'allowed';
    const { troubles } = this;
    const sinceMs = Math.max(interval.calledMs + troubles.driftMs, troubles.apparentStartMs(user));
    return hasBegun || calledMs > sinceMs ? 'owed' : 'allowed';
  }

  /** By how much a process may misjudge whether something at that time preceded its start. */
  doubtMs(user: User, atMs: number): number {
    return beforeStartMsMax + this.troubles.ageErrorMs(atMs, user);
  }

  isBeforeStart(user: User, { endedMs }: Publication): boolean {
    if (this.wantsHistory || endedMs >= user.startMs) return false;
    return endedMs < user.startMs - this.doubtMs(user, endedMs);
  }

  private isTooOld(user: User, { earliestCallMs }: Interval, message: Publication): boolean {
    if (message.topic === '') return this.isBeforeStart(user, message);
    const earlyMs = earliestCallMs - message.endedMs;
    if (earlyMs <= beforeCallMsMax || this.troubles.haveClocksDisagreed) return false;
    const errorMs = (atMs: number) =>
      this.troubles.mayMisdate(atMs) || user.undated.has(message.author)
        ? this.doubtMs(user, atMs)
        : 0;
    const historyUntilMs = user.startMs + historyCallMsMax + errorMs(user.startMs);
    if (this.wantsHistory && earliestCallMs <= historyUntilMs) return false;
    return earlyMs > errorMs(message.endedMs);
  }
}
