/**
 * The record in which this peer describes itself to the other members. Its incarnation is the time,
 * so it beats the records of earlier runs. If the clock is set, the record is written anew.
 */

import type { Timer } from '@hearsay/common/node/timers';
import type { Profile } from '@hearsay/common/protocol/member-profile';
import { TokenBucket } from '@hearsay/common/token-bucket';
import type { ServiceContext } from '../context.js';
import { encodeAgentMessage, type MemberClaim } from '../wire/agent-message.js';
import { encodeProfile } from '../wire/member-record.js';

/** Gives the fields of a record that describe this peer's topics in so many bytes. */
export type DescribeTopics = (
  roomBytes: number,
) => Pick<Profile, 'topics' | 'topicsVersion' | 'hasMoreTopics'>;

export class OwnRecord {
  /** Only this class changes the claim. Its profile may be newer than its record. */
  claim: MemberClaim;
  /** The highest incarnation of this peer that others may know. */
  private knownIncarnation = 0;
  private readonly announceRate: TokenBucket;
  private readonly announceTimer: Timer;
  private readonly clockTimer: Timer;
  /** The clock's distance from the monotonic time, and its lag, when either last changed. */
  private checked = { offsetMs: 0, lagMs: 0 };

  /**
   * @param lagMs says how far this clock is known to be behind the other members.
   * @param onClockSet is called after the new record has been sent.
   */
  constructor(
    private readonly context: ServiceContext,
    profile: Profile,
    private readonly describeTopics: DescribeTopics,
    private readonly lagMs: () => number,
    private readonly onClockSet: () => void,
  ) {
    const { timers, limits, selfId: address } = context.peer;
    this.claim = { kind: 'member', status: 'alive', incarnation: 0, record: '', address, profile };
    this.announceRate = new TokenBucket(limits.ownClaimsMax, limits.ownClaimsPerSecondMax);
    this.announceTimer = timers.create(() => this.announce());
    this.clockTimer = timers.create(() => this.checkClock());
  }

  /** Floods a new record. @param beaten an incarnation of this peer that others know. */
  announce(beaten = 0): void {
    const { runtime, selfId, limits } = this.context.peer;
    if (this.claim.status === 'left') return;
    this.knownIncarnation = Math.max(this.knownIncarnation, beaten);
    const nowMs = runtime.monotonicMs();
    if (!this.announceRate.take(nowMs))
      return this.announceTimer.set(this.announceRate.readyAtMs(nowMs));
    this.announceTimer.clear();
    // The clock was set back. Other members refuse its earlier time, so that need not be beaten.
    if (this.isFromFuture(this.knownIncarnation)) this.knownIncarnation = 0;
    const incarnation = Math.max(this.knownIncarnation + 1, Math.floor(runtime.wallMs()));
    const profile = { ...this.claim.profile, ...this.describeTopics(this.topicRoomBytes) };
    const recordOf = (one: Profile) =>
      this.context.signed(
        `${selfId}:${incarnation}:${encodeProfile({ ...one, run: this.context.run })}`,
      );
    let record = recordOf(profile);
    // The longest address and tags leave no room, so readers then take the version from the log.
    if (Buffer.byteLength(`Member:suspect:${record}`) > limits.messageBytesMax)
      record = recordOf({ ...profile, topicsVersion: 0, hasMoreTopics: true });
    this.knownIncarnation = incarnation;
    this.claim = { ...this.claim, incarnation, record, profile };
    this.context.sendToPartners(encodeAgentMessage(this.claim));
    if (this.clockTimer.isSet) return;
    this.checked = { offsetMs: runtime.wallMs() - nowMs, lagMs: 0 };
    this.clockTimer.after(limits.clockCheckMs);
  }

  /** The other members learn of the profile with the next record. */
  setProfile(profile: Profile): void {
    this.claim = { ...this.claim, profile };
  }

  leave(): void {
    this.claim = { ...this.claim, status: 'left' };
    this.context.sendToPartners(encodeAgentMessage(this.claim));
  }

  /** A member could never refute a claim whose incarnation is far ahead of its clock. */
  isFromFuture(incarnation: number): boolean {
    const { runtime, limits } = this.context.peer;
    return incarnation > runtime.wallMs() + this.lagMs() + limits.clockSkewMs;
  }

  private get topicRoomBytes(): number {
    const { version, name, tags } = this.claim.profile;
    const others = Buffer.byteLength(JSON.stringify({ version, name, tags, topics: {} })) - 1;
    return this.context.peer.limits.profileBytesMax - others;
  }

  private checkClock(): void {
    const { runtime, limits } = this.context.peer;
    this.clockTimer.aboutAfter(limits.clockCheckMs);
    const now = { offsetMs: runtime.wallMs() - runtime.monotonicMs(), lagMs: this.lagMs() };
    const hasStepped = (key: keyof typeof now) =>
      Math.abs(now[key] - this.checked[key]) >= limits.clockStepMs;
    if (!hasStepped('offsetMs') && !hasStepped('lagMs')) return;
    this.checked = now;
    this.announce();
    this.onClockSet();
  }
}
