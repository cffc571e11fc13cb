/**
 * The member list, as in SWIM (Das, Gupta, Motivala, 2002). Each member describes itself in a
 * record with an incarnation number. Any peer may claim that a record is suspect or dead, and the
 * member refutes that with a higher number. Changes are flooded; neighbors compare a checksum when
 * they connect, and now and then.
 *
 * The list sends nothing until it is activated: by a user of this peer, or by a neighbor's offer.
 */
import { hash } from 'node:crypto';
import type { NodeId } from '@hearsay/common/address';
import type { MemberInfo, NamedMember } from '@hearsay/common/api';
import type { Timer } from '@hearsay/common/node/timers';
import {
  encodeAgentMessage,
  type MemberClaim,
  type MemberStatus,
  memberStatuses,
  type Profile,
} from '@hearsay/common/protocol/agent-message';
import { RateLimiter, TokenBucket } from '@hearsay/common/token-bucket';
import type { Neighbor } from '../neighbors/neighbor.js';
import type { AgentContext } from './agent-context.js';
import type { MemberEventName } from './types.js';

export interface MemberEntry {
  claim: MemberClaim;
  /** Users see this status. A member that is called dead stays a suspect while it may refute. */
  status: MemberStatus;
  rttMs: number | undefined;
  /** This timer declares a suspect dead, or forgets a former member. */
  readonly timer: Timer;
}

export function isLive(status: MemberStatus): boolean {
  return status === 'alive' || status === 'suspect';
}

export function nameOf({ claim: { address, profile } }: MemberEntry): NamedMember {
  return { address, name: profile.name ?? address };
}

export function memberOf(entry: MemberEntry): MemberInfo {
  const { tags, version } = entry.claim.profile;
  return { ...nameOf(entry), tags: { ...tags }, status: entry.status, rttMs: entry.rttMs, version };
}

export class MemberList {
  /** This peer comes first. */
  readonly entries = new Map<NodeId, MemberEntry>();
  isActive = false;
  /** This number grows whenever an entry changes. */
  revision = 0;
  private readonly own: MemberEntry;
  /** The highest incarnation of this peer that others may know. */
  private knownIncarnation = 0;
  private readonly announceRate: TokenBucket;
  private readonly compareTimer: Timer;
  private readonly changeRates: RateLimiter;
  private readonly listRates: RateLimiter;

  constructor(
    private readonly context: AgentContext,
    profile: Profile,
    private readonly onActivated: () => void,
  ) {
    const { timers, limits, selfId: address } = context.peer;
    const claim = { kind: 'member', status: 'alive', incarnation: 0, record: '' } as const;
    const timer = timers.create(() => this.announce());
    this.own = { claim: { ...claim, address, profile }, status: 'alive', rttMs: 0, timer };
    this.entries.set(address, this.own);
    this.announceRate = new TokenBucket(limits.ownClaimsMax, limits.ownClaimsPerSecondMax);
    const { memberClaimsMax: burst, memberClaimsPerSecondMax, countedNeighborsMax } = limits;
    this.changeRates = new RateLimiter(burst, memberClaimsPerSecondMax, countedNeighborsMax);
    this.listRates = new RateLimiter(2, 1, countedNeighborsMax);
    this.compareTimer = timers.create(() => this.compareNext());
  }

  get profile(): Profile {
    return this.own.claim.profile;
  }

  setProfile(profile: Profile): void {
    this.own.claim = { ...this.own.claim, profile };
    this.revision += 1;
    if (this.isActive) this.announce();
    else this.activate();
  }

  activate(): void {
    if (this.isActive) return;
    this.isActive = true;
    const { random, limits } = this.context.peer;
    this.announce();
    this.compareTimer.after(random.jitter(limits.repairIntervalMs));
    this.onActivated();
  }

  leave(): void {
    if (!this.isActive) return;
    this.own.timer.clear();
    this.own.status = 'left';
    this.context.sendToPartners(encodeAgentMessage({ ...this.own.claim, status: 'left' }));
  }

  /** This peer has found a member suspect or dead. */
  accuse(address: NodeId, status: 'suspect' | 'dead'): void {
    const entry = this.entries.get(address);
    if (entry !== undefined && entry !== this.own) this.merge({ ...entry.claim, status });
  }

  /** The process was paused, so refutations may still be unread. */
  resetAfterPause(): void {
    for (const entry of this.entries.values()) if (entry.status === 'suspect') this.setTimer(entry);
  }

  // Neighbors

  receiveSum(neighbor: Neighbor, sum: string): void {
    const nowMs = this.context.peer.runtime.monotonicMs();
    if (sum === this.sum() || !this.listRates.take(neighbor.id, nowMs)) return;
    for (const { claim } of this.entries.values()) {
      neighbor.forwardByConnection(encodeAgentMessage(claim));
    }
  }

  /** @returns why the claim was refused, if it was. */
  receive(neighbor: Neighbor, claim: MemberClaim): string | undefined {
    const { runtime, limits, selfId } = this.context.peer;
    if (!this.isNews(claim)) return undefined;
    // A member could never refute a claim whose incarnation is far ahead of its clock.
    if (claim.incarnation > runtime.wallMs() + limits.clockSkewMs) return 'member from the future';
    if (claim.address === selfId) {
      this.knownIncarnation = Math.max(this.knownIncarnation, claim.incarnation);
      this.announce();
      return undefined;
    }
    const nowMs = runtime.monotonicMs();
    if (!this.changeRates.take(neighbor.id, nowMs)) return 'too many changes of members';
    const isVerified = claim.record === this.entries.get(claim.address)?.claim.record;
    const forgery = isVerified
      ? undefined
      : this.context.forgeryReason(claim.record, claim.address, neighbor);
    if (forgery !== undefined) return forgery;
    if (!this.entries.has(claim.address) && !this.makeRoom()) return 'too many members';
    this.merge(claim, neighbor);
    return undefined;
  }

  private compareNext(): void {
    const { random, limits } = this.context.peer;
    this.compareTimer.after(random.jitter(limits.repairIntervalMs));
    const [neighbor] = random.shuffle([...this.context.partners]);
    if (neighbor !== undefined) this.sendSum(neighbor);
  }

  sendSum(neighbor: Neighbor): void {
    neighbor.forwardByConnection(encodeAgentMessage({ kind: 'members', sum: this.sum() }));
  }

  /** The checksum covers only live members, since peers forget the others at different times. */
  private sum(): string {
    const lines = [...this.entries.values()]
      .filter(({ claim }) => isLive(claim.status))
      .map(({ claim }) => `${claim.address} ${claim.incarnation} ${claim.status}`);
    return hash('sha256', lines.sort().join('\n'), 'hex').slice(0, 8);
  }

  // Changes

  /** Floods a new record of this peer. Its incarnation is the time, so it beats earlier runs. */
  private announce(): void {
    const { runtime, selfId } = this.context.peer;
    const { own } = this;
    if (own.status === 'left') return;
    const nowMs = runtime.monotonicMs();
    if (!this.announceRate.take(nowMs)) return own.timer.set(this.announceRate.readyAtMs(nowMs));
    own.timer.clear();
    const incarnation = Math.max(this.knownIncarnation + 1, Math.floor(runtime.wallMs()));
    const record = this.context.signed(`${selfId}:${incarnation}:${JSON.stringify(this.profile)}`);
    this.knownIncarnation = incarnation;
    own.claim = { ...own.claim, incarnation, record };
    this.context.sendToPartners(encodeAgentMessage(own.claim));
  }

  /** An unknown member that is dead is no news: peers would bring it back to each other forever. */
  private isNews({ address, incarnation, status }: MemberClaim): boolean {
    const known = this.entries.get(address)?.claim;
    if (known === undefined) return isLive(status);
    if (incarnation !== known.incarnation) return incarnation > known.incarnation;
    return memberStatuses.indexOf(status) > memberStatuses.indexOf(known.status);
  }

  private merge(claim: MemberClaim, from?: Neighbor): void {
    if (!this.isNews(claim)) return;
    this.context.sendToPartners(encodeAgentMessage(claim), (neighbor) => neighbor === from);
    const entry = this.entries.get(claim.address) ?? this.add(claim);
    const isSame = JSON.stringify(entry.claim.profile) === JSON.stringify(claim.profile);
    entry.claim = claim;
    // After a partition each side calls the other dead, which must not run a `dead` handler.
    const mayRefute = claim.status === 'dead' && isLive(entry.status);
    this.setStatus(entry, mayRefute ? 'suspect' : claim.status, isSame, from?.id);
  }

  private add(claim: MemberClaim): MemberEntry {
    const timer = this.context.peer.timers.create(() => {
      if (!isLive(entry.status)) this.entries.delete(claim.address);
      else if (entry.claim.status === 'dead') this.setStatus(entry, 'dead', true);
      else this.accuse(claim.address, 'dead');
    });
    // The entry begins as a former member, so that its first status is a join.
    const entry: MemberEntry = { claim, status: 'left', rttMs: undefined, timer };
    this.entries.set(claim.address, entry);
    return entry;
  }

  private makeRoom(): boolean {
    if (this.entries.size < this.context.peer.limits.memberPeersMax) return true;
    const former = [...this.entries.values()].find(({ status }) => !isLive(status));
    former?.timer.clear();
    return former !== undefined && this.entries.delete(former.claim.address);
  }

  private setStatus(entry: MemberEntry, status: MemberStatus, isSame: boolean, from = 'self') {
    const change = changeOf(entry.status, status, isSame);
    entry.status = status;
    if (!isLive(status)) entry.rttMs = undefined;
    this.revision += 1;
    this.setTimer(entry);
    if (change === undefined) return;
    const { address: peer, profile } = entry.claim;
    const tags = Object.entries(profile.tags ?? {}).map((pair) => pair.join('='));
    this.context.peer.log.writeRequired({
      event: 'member',
      peer,
      change,
      ...(profile.name !== undefined && { name: profile.name }),
      ...(tags.length > 0 && { tags: tags.join(',') }),
      from,
    });
    this.context.emit({ event: change, member: memberOf(entry) });
  }

  private setTimer({ status, claim, timer }: MemberEntry): void {
    const { limits, settings } = this.context.peer;
    if (status === 'alive') return timer.clear();
    const suspicionMs = settings.strikesMax * settings.livenessIntervalMs;
    const suspectMs = claim.status === 'dead' ? limits.refuteMs : suspicionMs;
    timer.after(isLive(status) ? suspectMs : limits.formerMemberMs);
  }
}

function changeOf(
  before: MemberStatus,
  after: MemberStatus,
  isSameProfile: boolean,
): MemberEventName | undefined {
  if (!isLive(before)) return isLive(after) ? 'join' : undefined;
  if (after !== before) return after === 'alive' ? 'update' : after;
  return isSameProfile ? undefined : 'update';
}
