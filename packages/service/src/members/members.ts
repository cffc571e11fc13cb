/**
 * The members as users see them: the member list, and peers that are not on it, such as classic
 * programs.
 */

import type { NodeId } from '@hearsay/common/address';
import type { MemberInfo, NamedMember } from '@hearsay/common/api';
import { BoundedMap } from '@hearsay/common/bounded-map';
import type { Connection } from '@hearsay/common/node/connections';
import type { Neighbor } from '@hearsay/common/node/service';
import type { Profile } from '@hearsay/common/protocol/member-profile';
import type { ServiceContext } from '../context.js';
import type { Links } from '../link/links.js';
import { probeAnswers } from '../wire/agent-message.js';
import { Clocks } from './clocks.js';
import { DistantSuspects } from './distant-suspects.js';
import { isLive, type MemberEntry, memberOf, nameOf } from './member-entry.js';
import { MemberList, type MemberListOptions } from './member-list.js';
import { MemberProbes } from './member-probes.js';
import { UnreachedMembers } from './unreached-members.js';

/** What this peer has last seen of a neighbor. */
interface Sighting {
  readonly status: 'alive' | 'dead' | 'left';
  readonly sinceMs: number;
}

export class Members {
  readonly list: MemberList;
  readonly clocks: Clocks;
  readonly unreached: UnreachedMembers;
  readonly distantSuspects: DistantSuspects;
  private readonly probes: MemberProbes;
  /** The present and the former neighbors. */
  private readonly sightings: BoundedMap<NodeId, Sighting>;

  constructor(
    private readonly context: ServiceContext,
    links: Links,
    options: Pick<MemberListOptions, 'profile' | 'describeTopics' | 'onActivated'>,
  ) {
    this.sightings = new BoundedMap(context.peer.limits.removedPeersMax);
    const start = () => {
      options.onActivated();
      this.probes.start();
      context.life.awaitList({
        hasAllNamed: () => this.knownAddresses().every((one) => this.list.entries.has(one)),
        hasAllReceived: () => context.partners.size > 0 && this.list.pendingCount === 0,
      });
    };
    this.list = new MemberList(context, {
      ...options,
      lagMs: () => this.clocks.lagMs,
      deferVerdict: (entry) => this.distantSuspects.deferVerdict(entry),
      onActivated: start,
      onContested: (entry) => this.probes.probeNow(entry),
      onOwnClaim: (claim) => this.unreached.ownClaimReceived(claim),
    });
    this.clocks = new Clocks(context, this.list);
    this.unreached = new UnreachedMembers(context, this.list);
    this.list.listeners.add((change, { address }) => {
      if (change === 'join') context.life.memberJoined();
      const { run, name } = this.list.entries.get(address)?.claim.profile ?? {};
      const identity = { run, name };
      if (change === 'dead' || change === 'left') context.neighbors.memberEnded(address, identity);
      else if (change !== 'suspect') context.neighbors.memberIsAlive(address, identity);
    });
    this.probes = new MemberProbes(context, this.list, this.unreached);
    this.distantSuspects = new DistantSuspects(context, this.list, links);
  }

  /** Whether the wait for the first list is over. */
  get isSettled(): boolean {
    return this.context.life.phase !== 'joining';
  }

  all(): MemberInfo[] {
    const entries = [...this.list.entries.values()].filter((one) => one.identity !== 'replaced');
    return [...entries.map((one) => this.infoOf(one)), ...this.withoutRecord()];
  }

  /** This takes no time for former members. */
  live(): MemberInfo[] {
    const all = [...[...this.list.live].map((one) => this.infoOf(one)), ...this.withoutRecord()];
    return all.filter(({ status }) => isLive(status));
  }

  /** A neighbor in the ring is rarely probed, so its time is that of a liveness request. */
  private infoOf(entry: MemberEntry): MemberInfo {
    if (entry.rttMs === undefined && isLive(entry.status)) {
      const neighbor = this.context.neighbors.get(entry.claim.address);
      if (neighbor?.isInRing) return { ...memberOf(entry), rttMs: neighbor.rttMs };
    }
    return memberOf(entry);
  }

  private withoutRecord(): MemberInfo[] {
    const { runtime, limits, settings } = this.context.peer;
    // The next list of the seeds may have been made before they removed the peer.
    const twoListsMs = 2 * limits.refreshIntervals * settings.livenessIntervalMs;
    const others = this.knownAddresses().filter((address) => !this.list.entries.has(address));
    return others.map((address) => {
      const seen = this.sightings.get(address);
      const isRecent = seen !== undefined && runtime.monotonicMs() < seen.sinceMs + twoListsMs;
      const status = isRecent ? seen.status : 'alive';
      return { address, name: address, tags: {}, status, rttMs: undefined, version: undefined };
    });
  }

  /** The start time by which the record of a member names its process. */
  runAt(address: NodeId): number | undefined {
    return this.list.entries.get(address)?.claim.profile.run;
  }

  /** Whether a member has started after this peer, which is then owed all its messages. */
  isYounger(address: NodeId): boolean {
    return (this.runAt(address) ?? 0) >= this.context.run;
  }

  /** A process that is out of reach has ended if it has left, was replaced or has no listener. */
  mayStillRun(address: NodeId, run: number | undefined): boolean {
    const entry = this.list.entries.get(address);
    const isReplaced = entry && (entry.identity === 'replaced' || entry.claim.profile.run !== run);
    const isRefused = this.context.neighbors.failureAt(address) === 'refused';
    const { status } = entry ?? this.sightings.get(address) ?? {};
    return !isReplaced && status !== 'left' && !isRefused;
  }

  /** A dead member may be alive behind a partition, unless its machine refuses connections. */
  withoutEnded(addresses: readonly NodeId[]): NodeId[] {
    const ended = new Set<NodeId>();
    for (const { address, status } of this.all()) {
      const isRefused = this.context.neighbors.failureAt(address) === 'refused';
      if (status === 'left' || (isRefused && !isLive(status))) ended.add(address);
    }
    return addresses.filter((address) => !ended.has(address));
  }

  hasMet(address: NodeId): boolean {
    return this.sightings.has(address);
  }

  get hasMetAny(): boolean {
    return this.sightings.size > 0;
  }

  /** Selects members by their status and profile. The result may include this peer. */
  select(status: 'live' | 'dead', isWanted: (profile: Profile) => boolean): NamedMember[] {
    return [...(status === 'live' ? this.list.live : this.list.former)]
      .filter((entry) => entry.status !== 'left' && entry.identity !== 'replaced')
      .filter(({ claim }) => isWanted(claim.profile))
      .map(nameOf);
  }

  /** Live peers that are known only by their address. */
  withoutAgent(): NamedMember[] {
    return this.withoutRecord()
      .filter(({ status }) => status === 'alive')
      .map(({ address, name }) => ({ address, name }));
  }

  refresh(done: () => void): void {
    // Only the seeds know whether peers without a record are still there.
    if (this.withoutAgent().length > 0) this.context.neighbors.refreshLists();
    this.whenSettled(() => this.probes.measureAll(done));
  }

  /** Activates the list, and calls back when it is complete. Only the first calls must wait. */
  whenSettled(callback: () => void): void {
    this.list.activate();
    this.context.life.whenSettled(callback);
  }

  neighborSeen({ id }: Neighbor, status: Sighting['status']): void {
    this.sightings.setNewest(id, { status, sinceMs: this.context.peer.runtime.monotonicMs() });
    if (status === 'dead') this.list.neighborStruckOut(id);
  }

  resetAfterPause(): void {
    this.list.resetAfterPause();
    this.unreached.forgetOwnFailures();
  }

  /** Answers whether a run of a member listens here. */
  answerProbe(connection: Connection, run: number): void {
    const isHere = run === this.context.run;
    this.context.peer.connections.send(connection, probeAnswers[isHere ? 'here' : 'absent']);
    if (isHere) this.unreached.forgetOwnFailures();
  }

  /** Calls back all callers that still wait. */
  stop(): void {
    this.probes.endMeasuring();
  }

  /** Without seeds, no node checks whether the other known peers are alive. */
  private knownAddresses(): NodeId[] {
    const { neighbors } = this.context;
    return [...new Set([...neighbors.ids(), ...neighbors.listed()])];
  }
}
