/**
 * The member list, as in SWIM (Das, Gupta, Motivala, 2002). A member is one run of one process. It
 * describes itself in a record with an incarnation number. A claim is a record with a status, and
 * the list has one claim for each address.
 *
 * Invariants:
 * - Only a member writes its own record, and with TLS it signs it. The incarnation is at least the
 *   time, and above each that the member has heard of for its address.
 * - A claim on the list gives way only to a higher incarnation, or at the same incarnation to a
 *   later status in the order alive, suspect, dead, left.
 * - An incarnation far ahead of the local clock is the exception to both rules. It is refused when
 *   it arrives, and gives way to any other if the clock was set back. A peer that knows its clock
 *   to be behind uses the time of the other members instead (`Clocks`).
 * - Only a live claim adds a member, so peers do not remind each other of dead ones without end.
 *
 * Algorithm:
 * 1. The list sends nothing until the peer's options, its user or a neighbor's offer activates it.
 * 2. A peer spreads each claim that changes its list. Neighbors also compare a checksum of the live
 *    members, and send their claims if it differs (`ListExchange`).
 * 3. A peer suspects a neighbor that misses liveness requests. It also probes all members in random
 *    order, at most one in each interval (`MemberProbes`). If a probe fails and the member is no
 *    answering neighbor, the peer asks for it through the network, and suspects it unless a new
 *    record comes back (`UnreachedMembers`).
 * 4. A member that hears a claim against itself refutes it with a new record (`OwnRecord`).
 * 5. A peer calls a member dead after `strikesMax` intervals of suspicion, when it reports it as a
 *    dead neighbor, or when another run answers at its address. Users still see a suspect for
 *    `refuteMs`, since after a partition each side calls the other dead.
 *    With `trustsOwnConnections`, that lasts for as long as the member answers this peer.
 *    A suspect also stays one while this peer waits out a congested path to it, or while its
 *    neighbors do (`DistantSuspects`). A neighbor that has refuted a suspicion during its strikes
 *    has lost only its link to this peer, so its last strike makes it no more than a suspect.
 * 6. A member that leaves floods `left`. Former members are kept for `formerMemberMs` at most,
 *    and of those that have left only the latest thousand.
 * 7. If a member joins under the name of one other, both are contested, and are probed. An answer
 *    or a new record ends a member's contest. If it is suspected or ends first, its namesake has
 *    replaced it: it is dead at once, and users see an update instead of a death.
 *
 * wire/agent-message.ts has the lines, and the transcripts `member-*.txt` show these steps.
 */

import type { NodeId } from '@hearsay/common/address';
import type { MemberInfo } from '@hearsay/common/api';
import type { Neighbor } from '@hearsay/common/node/service';
import type { Profile } from '@hearsay/common/protocol/member-profile';
import { RateLimiter } from '@hearsay/common/token-bucket';
import type { ServiceContext } from '../context.js';
import type { MemberEventName } from '../types.js';
import {
  encodeAgentMessage,
  type MemberClaim,
  type MemberStatus,
  memberStatuses,
} from '../wire/agent-message.js';
import { ListExchange } from './list-exchange.js';
import {
  changeOf,
  endContest,
  isLive,
  isSameProfile,
  type MemberEntry,
  memberOf,
  NameIndex,
} from './member-entry.js';
import { type DescribeTopics, OwnRecord } from './own-record.js';

/** The memory of an entry with the longest record. */
const entryBytes = 4_000;
/** For this long after a member's end, older claims that it lives may still be on their way. */
const inFlightMs = 10_000;

export interface MemberListOptions {
  readonly profile: Profile;
  readonly describeTopics: DescribeTopics;
  /** How far this clock is known to be behind the other members. */
  readonly lagMs: () => number;
  /** @returns whether a suspect that is no neighbor gets more time. */
  readonly deferVerdict: (entry: MemberEntry) => boolean;
  readonly onActivated: () => void;
  /** This gets each live member that may be the former run of a namesake. */
  readonly onContested: (entry: MemberEntry) => void;
  /** This gets each claim about this peer's address that must be refuted. */
  readonly onOwnClaim: (claim: MemberClaim) => void;
}

export class MemberList {
  /** This peer comes first. */
  readonly entries = new Map<NodeId, MemberEntry>();
  /** The entries that are alive or suspect, with this peer first. */
  readonly live = new Set<MemberEntry>();
  /** The other entries, in the order of their ends. */
  readonly former = new Set<MemberEntry>();
  isActive = false;
  /** The number of accepted claims that are still being prepared. */
  pendingCount = 0;
  /** This number grows whenever an entry changes in more than its topics. */
  revision = 0;
  /** The parts of the service that follow the members. A change of topics never reaches them. */
  readonly listeners = new Set<(change: MemberEventName, member: MemberInfo) => void>();
  readonly own: OwnRecord;
  readonly exchange: ListExchange;
  readonly names = new NameIndex();
  private readonly changeRates: RateLimiter;

  constructor(
    private readonly context: ServiceContext,
    private readonly options: MemberListOptions,
  ) {
    const { timers, limits, selfId: address } = context.peer;
    const { profile, describeTopics, lagMs } = options;
    // The entry of this peer is not charged.
    context.memory.shares.members.owners.push(() => (this.entries.size - 1) * entryBytes);
    // While the clock was behind, this peer has refused the records of all others.
    const own = new OwnRecord(context, profile, describeTopics, lagMs, () => {
      for (const neighbor of context.partners) {
        this.exchange.sendSum(neighbor);
        context.neighbors.check(neighbor);
      }
    });
    this.own = own;
    const self: MemberEntry = {
      get claim() {
        return own.claim;
      },
      get status() {
        return own.claim.status;
      },
      statusMs: Number.NEGATIVE_INFINITY,
      identity: 'current',
      rttMs: 0,
      timer: timers.create(() => {}),
    };
    this.entries.set(address, self);
    this.live.add(self);
    this.names.add(self);
    const { memberClaimsMax: burst, memberClaimsPerSecondMax, countedNeighborsMax } = limits;
    this.changeRates = new RateLimiter(burst, memberClaimsPerSecondMax, countedNeighborsMax);
    this.exchange = new ListExchange(context, own, this.entries, this.live, this.former);
  }

  get profile(): Profile {
    return this.own.claim.profile;
  }

  /** The entry of a member that is alive or suspect. */
  liveAt(address: NodeId): MemberEntry | undefined {
    const entry = this.entries.get(address);
    return entry !== undefined && isLive(entry.status) ? entry : undefined;
  }

  setProfile(profile: Profile): void {
    this.own.setProfile(profile);
    this.revision += 1;
    if (this.isActive) this.own.announce();
    else this.activate();
  }

  /** This does not activate the list. */
  setHasClassicNeighbor(hasClassicNeighbor: boolean): void {
    if (hasClassicNeighbor === (this.profile.hasClassicNeighbor === true)) return;
    const profile = { ...this.profile, hasClassicNeighbor: hasClassicNeighbor || undefined };
    if (this.isActive) this.setProfile(profile);
    else this.own.setProfile(profile);
  }

  activate(): void {
    if (this.isActive) return;
    this.isActive = true;
    this.own.announce();
    this.exchange.start();
    this.options.onActivated();
  }

  leave(): void {
    if (this.isActive) this.own.leave();
  }

  /** This peer has found a member suspect or dead. */
  accuse(address: NodeId, status: 'suspect' | 'dead'): void {
    const entry = this.entries.get(address);
    const isOther = entry !== undefined && address !== this.context.peer.selfId;
    if (isOther) this.merge({ ...entry.claim, status });
  }

  /** This peer has given up a neighbor. A refused connection shows that its process has ended. */
  neighborStruckOut(address: NodeId): void {
    const { peer, neighbors } = this.context;
    const refutedMs = this.entries.get(address)?.refutedMs ?? -Infinity;
    const hasRefuted = peer.runtime.monotonicMs() < refutedMs + this.suspicionMs;
    const mayLive = hasRefuted && neighbors.failureAt(address) !== 'refused';
    this.accuse(address, mayLive ? 'suspect' : 'dead');
  }

  /** A suspect that answers lives, even if no neighbor can tell it of the suspicion yet. */
  probeAnswered(entry: MemberEntry): void {
    endContest(entry);
    if (entry.status === 'suspect' && entry.claim.status === 'suspect') this.setTimer(entry);
  }

  /** The process was paused, so refutations may still be unread. */
  resetAfterPause(): void {
    for (const entry of this.live) if (entry.status === 'suspect') this.setTimer(entry);
  }

  // Neighbors

  /** `prepare` may delay the merge. @returns why the claim was refused, if it was. */
  receive(neighbor: Neighbor, claim: MemberClaim, prepare: (merge: () => void) => void) {
    const { runtime, selfId } = this.context.peer;
    // A member learns from this echo that its neighbor knows it.
    const echo = () => claim.address === neighbor.id && this.exchange.send(neighbor, claim);
    if (claim.record === this.own.claim.record) this.context.life.endConfirmation(neighbor);
    if (!this.isNews(claim)) {
      if (claim.address === neighbor.id) this.exchange.correct(neighbor, claim);
      return void echo();
    }
    if (this.own.isFromFuture(claim.incarnation)) return 'member from the future';
    if (claim.address === selfId) {
      this.own.announce(claim.incarnation);
      this.options.onOwnClaim(claim);
      // The link to the accuser may be cut, and this end would not notice that while it rests.
      for (const one of this.context.partners) this.context.neighbors.check(one);
      return undefined;
    }
    const nowMs = runtime.monotonicMs();
    if (!this.changeRates.take(neighbor.id, nowMs)) return 'too many changes of members';
    const isVerified = claim.record === this.entries.get(claim.address)?.claim.record;
    const forgery = isVerified
      ? undefined
      : this.context.forgeryReason(claim.record, claim.address, neighbor);
    if (forgery !== undefined) return forgery;
    if (!this.makeRoomFor(claim)) {
      this.exchange.compareAgain(neighbor);
      return 'too many members';
    }
    this.pendingCount += 1;
    prepare(() => {
      this.pendingCount -= 1;
      if (this.makeRoomFor(claim)) this.merge(claim, neighbor);
      echo();
    });
    return undefined;
  }

  // Changes

  /** An unknown member that is dead is no news: peers would bring it back to each other forever. */
  private isNews({ address, incarnation, status }: MemberClaim): boolean {
    const known = this.entries.get(address)?.claim;
    if (known === undefined) return isLive(status);
    // A record is from the future if it was accepted before this peer's clock was set back.
    if (incarnation !== known.incarnation)
      return incarnation > known.incarnation || this.own.isFromFuture(known.incarnation);
    return memberStatuses.indexOf(status) > memberStatuses.indexOf(known.status);
  }

  private merge(claim: MemberClaim, from?: Neighbor): void {
    if (!this.isNews(claim)) return;
    this.exchange.spread(encodeAgentMessage(claim), from);
    const neighbor = this.context.neighbors.get(claim.address);
    const isAccused = claim.status === 'suspect' || claim.status === 'dead';
    if (isAccused && neighbor !== undefined) this.context.neighbors.check(neighbor);
    if (claim.status === 'dead' && neighbor && from)
      this.context.neighbors.accusedByOthers(neighbor);
    const entry = this.entries.get(claim.address) ?? this.add(claim);
    const [before, after] = [entry.claim.profile, claim.profile];
    const staysAlive = entry.status === 'alive' && claim.status === 'alive';
    if (entry.status === 'suspect' && claim.status === 'alive')
      entry.refutedMs = this.context.peer.runtime.monotonicMs();
    const isSame = isSameProfile(before, after);
    // Another process has taken over the address.
    if (before.run !== after.run && before.name !== after.name)
      this.setStatus(entry, 'dead', true, from?.id);
    if (claim.incarnation > entry.claim.incarnation && this.endsContest(entry, claim))
      endContest(entry);
    if (before.name !== after.name) this.names.delete(entry);
    entry.claim = claim;
    this.names.add(entry);
    if (staysAlive && isSame && before.hasClassicNeighbor === after.hasClassicNeighbor) return;
    // After a partition each side calls the other dead, which must not run a `dead` handler.
    const mayRefute = claim.status === 'dead' && isLive(entry.status);
    this.setStatus(entry, mayRefute ? 'suspect' : claim.status, isSame, from?.id);
    // A restart at a former address is no join, but may also have left a run behind.
    if (before.run !== after.run) this.lookForFormerRun(entry);
  }

  /** A record from before the start of a namesake may be the last one of a former run. */
  private endsContest(entry: MemberEntry, { incarnation }: MemberClaim): boolean {
    if (entry.identity !== 'contested') return false;
    const runOf = ({ claim }: MemberEntry) =>
      claim === this.own.claim ? this.context.run : (claim.profile.run ?? 0);
    return this.names.namesakesOf(entry).every((one) => runOf(one) <= incarnation);
  }

  private add(claim: MemberClaim): MemberEntry {
    const timer = this.context.peer.timers.create(() => {
      if (!isLive(entry.status)) this.forget(entry);
      else if (this.waitsOutCongestion(entry)) this.setTimer(entry);
      else if (entry.claim.status !== 'dead') this.accuse(claim.address, 'dead');
      else if (this.isStillAnswering(claim.address)) this.setTimer(entry);
      else this.declareDead(entry);
    });
    // The entry begins as a former member, so that its first status is a join.
    const entry: MemberEntry = {
      claim,
      status: 'left',
      statusMs: Number.NEGATIVE_INFINITY,
      identity: 'current',
      rttMs: undefined,
      timer,
    };
    this.entries.set(claim.address, entry);
    this.context.memory.shares.members.add(entryBytes);
    this.forgetLeft();
    return entry;
  }

  private waitsOutCongestion(entry: MemberEntry): boolean {
    const neighbor = this.context.neighbors.get(entry.claim.address);
    return neighbor ? neighbor.patience.isWaiting : this.options.deferVerdict(entry);
  }

  private declareDead(entry: MemberEntry): void {
    this.setStatus(entry, 'dead', true);
    const neighbor = this.context.neighbors.get(entry.claim.address);
    if (neighbor !== undefined) this.context.neighbors.confirmDead(neighbor);
  }

  private forget(entry: MemberEntry): void {
    entry.timer.clear();
    this.former.delete(entry);
    this.names.delete(entry);
    this.entries.delete(entry.claim.address);
    this.context.memory.shares.members.add(-entryBytes);
    this.revision += 1;
  }

  /** The streams have the other half of this memory. A dead member may return, so it stays. */
  private forgetLeft(): void {
    for (const entry of this.former) {
      if (this.former.size * entryBytes <= this.context.peer.limits.endedBytesMax / 2) return;
      if (entry.status === 'left') this.forget(entry);
    }
  }

  private isStillAnswering(address: NodeId): boolean {
    return this.context.peer.settings.trustsOwnConnections && this.context.isAnswering(address);
  }

  /**
   * A member that has just ended is kept beyond the limit. Otherwise a late claim would bring it
   * back in place of another one, and the peers would pass such claims around forever.
   */
  private makeRoomFor({ address }: MemberClaim): boolean {
    const { limits, runtime } = this.context.peer;
    if (this.entries.has(address)) return true;
    for (const entry of this.former) {
      if (this.entries.size < limits.memberPeersMax) break;
      const isRecent = entry.statusMs > runtime.monotonicMs() - inFlightMs;
      if (isRecent && this.former.size <= limits.memberPeersMax) break;
      this.forget(entry);
    }
    return this.live.size < limits.memberPeersMax;
  }

  private setStatus(entry: MemberEntry, status: MemberStatus, isSame: boolean, from = 'self') {
    const mayEnd = status !== 'alive' && isLive(entry.status) && entry.identity === 'contested';
    const successor = mayEnd && this.names.namesakesOf(entry).find((one) => one.status === 'alive');
    if (successor) return this.replace(entry, successor);
    const change = changeOf(entry.status, status, isSame);
    this.place(entry, status);
    if (!isLive(status)) entry.rttMs = undefined;
    else if (entry.identity === 'replaced') entry.identity = 'current';
    if (change !== undefined) this.report(change, entry, from);
    if (change === 'join') this.lookForFormerRun(entry);
  }

  private place(entry: MemberEntry, status: MemberStatus): void {
    entry.status = status;
    entry.statusMs = this.context.peer.runtime.monotonicMs();
    (isLive(status) ? this.former : this.live).delete(entry);
    (isLive(status) ? this.live : this.former).add(entry);
    this.revision += 1;
    this.setTimer(entry);
  }

  /** If several other members surely live under the name of a new one, it identifies none. */
  private lookForFormerRun(joined: MemberEntry): void {
    const others = this.names.namesakesOf(joined);
    if (others.filter((one) => one.status === 'alive' && one.identity === 'current').length > 1)
      return;
    // A member that restarts again and again leaves several former runs.
    for (const other of others) if (isLive(joined.status)) this.compareRuns(joined, other);
  }

  private compareRuns(joined: MemberEntry, other: MemberEntry): void {
    if (!isLive(other.status)) other.identity = 'replaced';
    else if (other.status === 'suspect' && joined.status === 'alive') this.replace(other, joined);
    else if (joined.status === 'suspect' && other.status === 'alive') this.replace(joined, other);
    else {
      // Clocks may be wrong, so only a probe can tell which of the two is the former run.
      for (const entry of [other, joined]) {
        if (entry.identity === 'contested' || entry.claim.address === this.context.peer.selfId)
          continue;
        entry.identity = 'contested';
        this.options.onContested(entry);
      }
    }
  }

  private replace(former: MemberEntry, successor: MemberEntry): void {
    const { address } = former.claim;
    this.place(former, 'dead');
    former.identity = 'replaced';
    // The claim must end too, or this peer would tell newcomers that the former run lives.
    this.accuse(address, 'dead');
    this.report('update', successor, 'self', address);
  }

  private report(change: MemberEventName, entry: MemberEntry, from: string, before?: NodeId): void {
    const member = this.tellUsers(change, entry, from, before);
    for (const listener of this.listeners) listener(change, member);
  }

  tellUsers(change: MemberEventName, entry: MemberEntry, from: string, before?: NodeId) {
    const { address: peer, profile } = entry.claim;
    const tags = Object.entries(profile.tags ?? {}).map((pair) => pair.join('='));
    this.context.peer.log.writeRequired({
      event: 'member',
      peer,
      change,
      ...(profile.name !== undefined && { name: profile.name }),
      ...(tags.length > 0 && { tags: tags.join(',') }),
      ...(before !== undefined && { before }),
      from,
    });
    const member = { ...memberOf(entry), ...(before !== undefined && { previousAddress: before }) };
    this.context.emit({ event: change, member });
    return member;
  }

  private setTimer({ status, claim, timer }: MemberEntry): void {
    const { limits, health } = this.context.peer;
    if (status === 'alive') return timer.clear();
    const suspectMs = claim.status === 'dead' ? health.stretch(limits.refuteMs) : this.suspicionMs;
    timer.after(isLive(status) ? suspectMs : limits.formerMemberMs);
  }

  /** A member must be silent for this long before it is called dead. */
  private get suspicionMs(): number {
    const { settings, health } = this.context.peer;
    return health.stretch(settings.strikesMax * settings.livenessIntervalMs);
  }
}
