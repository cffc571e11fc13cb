/**
 * Discovery through seeds. The peer registers with ⌊n/2⌋+1 of n seeds, chosen at random (A3). If
 * one fails, it is replaced by another, and retried with growing pauses. The merged lists of the
 * seeds are the known peers (A4).
 */
import { addressOf, formatEndpoint, type NodeId } from '@hearsay/common/address';
import { Backoff } from '@hearsay/common/backoff';
import type { Contact } from '@hearsay/common/node/host-name';
import { SeedAddress } from '@hearsay/common/node/seed-address';
import type { Timer } from '@hearsay/common/node/timers';
import { encode } from '@hearsay/common/protocol/codec';
import {
  type DeadNodeMessage,
  deadReport,
  type LivenessRequest,
} from '@hearsay/common/protocol/message';
import type { SeedLoss } from '@hearsay/common/reasons';
import type { PeerContext } from '../context.js';
import { confirmedIds, type Discovery, type DiscoveryEvents } from '../neighbors/discovery.js';
import { MergedPeerList, PeerListLog } from './peer-lists.js';
import { Registration, type RegistrationState } from './registration.js';

export class SeedDiscovery implements Discovery {
  readonly usesSeeds = true;
  /** The number of seeds to register with. */
  readonly needed: number;
  private readonly mergedList: MergedPeerList;
  private readonly registrations: readonly Registration[];
  private readonly refreshTimer: Timer;
  private readonly earlyRefreshTimer: Timer;
  private refreshedAtMs = Number.NEGATIVE_INFINITY;
  private readonly unionLog: PeerListLog;
  private hasMerged = false;
  /** Undefined until all seeds that were asked first have answered or failed. */
  private hasMajority: boolean | undefined;
  /** The known peers while fewer seeds than a majority answered. */
  private minorityList: ReadonlySet<NodeId> | undefined;
  /** Whether any seed has said that the seeds decide by majority. */
  private comparesLists = false;
  private hasLeft = false;
  private needsPeers = false;
  /** The pause between refreshes while the peer needs more neighbors. */
  private readonly backoff: Backoff;
  /** Dead peers found while no seed was reachable. */
  private unreportedDead: NodeId[] = [];

  constructor(
    private readonly context: PeerContext,
    private readonly events: DiscoveryEvents,
    seeds: readonly Contact[],
  ) {
    this.needed = Math.floor(seeds.length / 2) + 1;
    this.registrations = context.random
      .shuffle(SeedAddress.allOf(context, seeds))
      .map((seed) => new Registration(context, seed, this));
    this.backoff = new Backoff(context.limits.refreshFirstMs, context.limits.refreshFewMs);
    this.refreshTimer = context.timers.create((nowMs) => this.refreshAll(nowMs));
    this.earlyRefreshTimer = context.timers.create((nowMs) => this.refreshAll(nowMs));
    this.mergedList = new MergedPeerList(context.selfId, context.limits.peersMax);
    this.unionLog = new PeerListLog(context, (peers) => ({ event: 'union', peers }));
  }

  start(): void {
    for (const registration of this.registrations.slice(0, this.needed)) registration.start();
  }

  get knownPeers(): readonly NodeId[] {
    return this.mergedList.ids;
  }

  knows(id: NodeId): boolean {
    return this.mergedList.has(id);
  }

  get listsToCompare(): readonly (readonly NodeId[])[] {
    return this.comparesLists ? this.mergedList.lists : [];
  }

  /** Only a Hearsay seed can be asked again; a classic seed sends its list once. */
  get canRefresh(): boolean {
    return this.registrations.some(({ kind }) => kind === 'hearsay');
  }

  get rejectsTag(): boolean {
    return !this.canRefresh && this.registrations.some(({ readsPlainLines }) => readsPlainLines);
  }

  get isJoining(): boolean {
    return this.hasMajority === undefined;
  }

  get registeredSeeds(): readonly NodeId[] {
    return this.inState('registered').map(({ seed }) => seed);
  }

  describe(): string[] {
    const lines = this.registrations.map(({ seed, state, kind, peerList }) => {
      if (state !== 'registered') return `${seed}  ${state}`;
      const others = peerList.ids.filter((id) => id !== this.context.selfId);
      return `${seed}  registered  ${kind}  lists ${others.length}`;
    });
    return [`${this.registeredSeeds.length} registered, ${this.needed} needed`, ...lines];
  }

  setNeedsPeers(needsPeers: boolean): void {
    if (needsPeers === this.needsPeers) return;
    this.needsPeers = needsPeers;
    this.backoff.reset();
    this.scheduleRefresh();
  }

  refreshSoon(): void {
    if (this.earlyRefreshTimer.isSet) return;
    const { runtime, random, limits } = this.context;
    const soonMs = runtime.monotonicMs() + random.jitter(limits.refreshFirstMs);
    // Other peers can trigger a refresh, so it comes no sooner than a regular one could.
    this.earlyRefreshTimer.set(Math.max(soonMs, this.refreshedAtMs + limits.refreshFewMs));
  }

  probedBy({ ip, port }: LivenessRequest): readonly NodeId[] {
    const name = formatEndpoint(ip, port);
    const named = this.registrations.filter(({ seed }) =>
      port === undefined ? seed.startsWith(`${name}:`) : seed === name,
    );
    for (const registration of named) registration.probed();
    return named.filter(({ state }) => state === 'registered').map(({ seed }) => seed);
  }

  reportDead(deadPeer: NodeId): void {
    const { limits } = this.context;
    if (this.registeredSeeds.length > 0) return this.sendDeadReport(deadPeer);
    this.unreportedDead = [...this.unreportedDead, deadPeer].slice(-limits.reportsPendingMax);
  }

  leave(): void {
    // The seeds will now remove this peer and close the connections, which must not be restored.
    this.mergeFinalLists();
    this.hasLeft = true;
    this.reportDead(this.context.selfId);
  }

  stop(): void {
    for (const { peerList } of this.registrations) peerList.log.flush();
    if (!this.hasLeft) this.mergeFinalLists();
    this.unionLog.flush();
  }

  resetAfterPause(): void {
    for (const registration of this.registrations) registration.resetAfterPause();
  }

  /** @param isFirst whether the peer was not registered with that seed before. */
  listReceived(isFirst: boolean): void {
    if (isFirst && this.registeredSeeds.length < this.needed)
      for (const registration of this.registrations) registration.retrySoon();
    this.checkMajority();
    for (const deadPeer of this.unreportedDead.splice(0)) this.sendDeadReport(deadPeer);
    this.mergeLists();
    if (!this.refreshTimer.isSet) this.scheduleRefresh();
  }

  /** A seed runs with `--decide majority`. */
  majorityOffered(): void {
    this.comparesLists = true;
    this.events.majorityOffered();
  }

  /** @param reason undefined if the seed's name has no address, which is logged elsewhere. */
  registrationLost({ seed }: Registration, reason: SeedLoss | undefined, retryMs: number): void {
    // The seeds close the connection of a leaving peer.
    if (this.hasLeft) return;
    if (reason) this.context.runtime.record({ event: 'seed-lost', seed, reason, retryMs });
    this.context.connectFailures.setNewest(seed, reason ?? 'no address');
    const activeCount = this.registrations.filter(({ countsAsActive }) => countsAsActive).length;
    if (activeCount < this.needed) this.inState('unused')[0]?.start();
    this.checkMajority();
    this.mergeLists();
  }

  private inState(...states: readonly RegistrationState[]): Registration[] {
    return this.registrations.filter(({ state }) => states.includes(state));
  }

  /** Logs when a majority is reached, or cannot be reached. */
  private checkMajority(): void {
    const registered = this.registeredSeeds;
    const isPending = this.inState('connecting', 'registering').length > 0;
    const hasMajority = registered.length >= this.needed;
    if (!hasMajority && isPending) return;
    if (hasMajority === this.hasMajority) return;
    this.hasMajority = hasMajority;
    const event = hasMajority ? 'majority-reached' : 'majority-lacking';
    const { needed } = this;
    this.context.runtime.record({
      event,
      registered: registered.length,
      needed,
      seeds: registered,
    });
  }

  /** Waits for all pending lists, because merging long lists is slow. */
  private mergeLists(): void {
    if (this.hasLeft || this.isJoining || this.isRefreshing) return;
    if (this.updateMergedList()) this.events.knownPeersChanged();
    if (this.hasMajority === false) this.minorityList ??= new Set(this.knownPeers);
    else this.connectAcrossPartition();
  }

  /**
   * During a partition, peers may join on both sides and find enough neighbors there. Afterwards
   * all seeds list all of them, but no peer would look for others. So some are tried now.
   */
  private connectAcrossPartition(): void {
    const minorityList = this.minorityList;
    if (minorityList === undefined) return;
    this.minorityList = undefined;
    const found = this.knownPeers.filter((id) => !minorityList.has(id));
    const confirmed = confirmedIds(this.listsToCompare);
    const preferred = found.filter((id) => confirmed.has(id));
    this.events.foundAfterPartition(preferred.length > 0 ? preferred : found);
  }

  /** Merges the lists that have arrived, although others are pending. */
  private mergeFinalLists(): void {
    if (this.registeredSeeds.length > 0) this.updateMergedList();
  }

  /** @returns whether the merged list has changed. */
  private updateMergedList(): boolean {
    const registered = this.inState('registered');
    // While no seed is reachable, the peer keeps using the lists that it received last.
    const sources = registered.length > 0 ? registered : this.registrations;
    const isNew = this.mergedList.merge(sources.map(({ peerList }) => peerList.ids));
    if (!isNew && this.hasMerged) return false;
    this.unionLog.update(this.knownPeers);
    this.hasMerged = true;
    return true;
  }

  private get isRefreshing(): boolean {
    return this.registrations.some(({ isRefreshing }) => isRefreshing);
  }

  private scheduleRefresh(): void {
    const { random, limits, settings } = this.context;
    const pauseMs = this.needsPeers
      ? this.backoff.pauseMs
      : limits.refreshIntervals * settings.livenessIntervalMs;
    this.refreshTimer.after(random.jitter(pauseMs));
  }

  private refreshAll(nowMs: number): void {
    if (this.isRefreshing) {
      // Wait for the pending answers. Otherwise two slow seeds could delay the merge forever.
      this.earlyRefreshTimer.set(nowMs + this.context.limits.refreshFewMs);
    } else {
      this.earlyRefreshTimer.clear();
      this.refreshedAtMs = nowMs;
      for (const registration of this.registrations) registration.refresh();
    }
    this.backoff.grow();
    this.scheduleRefresh();
    // Even without a new list, failed candidates may be back.
    this.events.knownPeersChanged();
  }

  private reportAbout(deadPeer: NodeId, seeds: readonly Registration[]): DeadNodeMessage {
    const { runtime, self, selfId, settings } = this.context;
    const dead = addressOf(deadPeer);
    const report = deadReport(dead, self, runtime.wallMs());
    if (settings.format !== 'literal') return report;
    const peers = [selfId, ...this.knownPeers, ...this.events.neighborIds()];
    const isIpShared = peers.some((id) => id !== deadPeer && addressOf(id).ip === dead.ip);
    // Only the ports tell a peer that leaves from a peer that reports another one at its IP.
    if (isIpShared && deadPeer === selfId) return report;
    // A seed that does not probe would remove live peers at a shared IP, so it needs the port.
    const needsPort = isIpShared && !seeds.every((one) => one.kind === 'hearsay' && one.hasProbed);
    return { ...report, port: needsPort ? dead.port : undefined, reporterPort: undefined };
  }

  private sendDeadReport(deadPeer: NodeId): void {
    const { runtime } = this.context;
    const seeds = this.inState('registered');
    const message = encode(this.reportAbout(deadPeer, seeds));
    for (const seed of seeds) seed.send(message);
    const informedSeeds = seeds.map(({ seed }) => seed);
    runtime.record({ event: 'dead-reported', peer: deadPeer, message, seeds: informedSeeds });
  }
}
