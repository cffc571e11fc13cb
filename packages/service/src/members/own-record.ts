/**
 * The record in which this peer describes itself to the other members. Its incarnation is the time,
 * so it beats the records of earlier runs. If the clock is set, the record is written anew.
 */

import { hash } from 'node:crypto';
import type { Timer } from '@hearsay/common/node/timers';
import { isKey, type Profile } from '@hearsay/common/protocol/member-profile';
import { TokenBucket } from '@hearsay/common/token-bucket';
import type { ServiceContext } from '../context.js';
import { encodeAgentMessage, type MemberClaim } from '../wire/agent-message.js';
import { encodeProfile } from '../wire/compat/member-record.js';

export const hashOfTopics = (text: string) => hash('sha256', text, 'base64url').slice(0, 22);

export class OwnRecord {
  claim: MemberClaim;
  /** Tells this process from others that have had its address. */
  readonly run: number;
  /** The highest incarnation of this peer that others may know. */
  private knownIncarnation = 0;
  private readonly announceRate: TokenBucket;
  private readonly announceTimer: Timer;
  private readonly clockTimer: Timer;
  private clockOffsetMs = 0;

  /** @param onClockSet is called after the new record has been sent. */
  constructor(
    private readonly context: ServiceContext,
    profile: Profile,
    private readonly onClockSet: () => void,
  ) {
    const { timers, limits, runtime, selfId: address } = context.peer;
    this.claim = { kind: 'member', status: 'alive', incarnation: 0, record: '', address, profile };
    this.run = Math.floor(runtime.wallMs());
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
    const { topics: kept, topicsText } = this.shortenTopics();
    const profile = { ...this.claim.profile, topicsHash: topicsText && hashOfTopics(topicsText) };
    const json = encodeProfile({ ...profile, topics: kept, run: this.run });
    const record = this.context.signed(`${selfId}:${incarnation}:${json}`);
    this.knownIncarnation = incarnation;
    this.claim = { ...this.claim, incarnation, record, profile, topicsText };
    this.context.sendToPartners(encodeAgentMessage(this.claim));
    if (this.clockTimer.isSet) return;
    this.clockOffsetMs = runtime.wallMs() - nowMs;
    this.clockTimer.after(limits.clockCheckMs);
  }

  leave(): void {
    this.claim = { ...this.claim, status: 'left' };
    this.context.sendToPartners(encodeAgentMessage(this.claim));
  }

  /** A member could never refute a claim whose incarnation is far ahead of its clock. */
  isFromFuture(incarnation: number): boolean {
    const { runtime, limits } = this.context.peer;
    return incarnation > runtime.wallMs() + limits.clockSkewMs;
  }

  /** A record has only the first topics, and only those that older versions accept. */
  private shortenTopics(): Pick<Profile, 'topics'> & { topicsText?: string } {
    const { limits, selfId } = this.context.peer;
    const { version, name, tags, topics = {} } = this.claim.profile;
    const fitting = (bytesMax: number) => {
      let kept: Profile['topics'];
      for (const topic of Object.keys(topics).filter(isKey)) {
        const more = { version, name, tags, topics: { ...kept, [topic]: topics[topic] ?? {} } };
        if (Buffer.byteLength(JSON.stringify(more)) > bytesMax) break;
        kept = more.topics;
      }
      return kept;
    };
    const kept = fitting(limits.profileBytesMax);
    if (Object.keys(kept ?? {}).length === Object.keys(topics).length) return { topics: kept };
    // Beyond 29 characters of the address, the hash would not fit into a signed message.
    const bytesMax = limits.profileBytesMax - Math.max(0, selfId.length - 29);
    return { topics: fitting(bytesMax), topicsText: JSON.stringify(topics) };
  }

  private checkClock(): void {
    const { runtime, limits } = this.context.peer;
    this.clockTimer.after(limits.clockCheckMs);
    const offsetMs = runtime.wallMs() - runtime.monotonicMs();
    if (Math.abs(offsetMs - this.clockOffsetMs) < limits.clockStepMs) return;
    this.clockOffsetMs = offsetMs;
    this.announce();
    this.onClockSet();
  }
}
