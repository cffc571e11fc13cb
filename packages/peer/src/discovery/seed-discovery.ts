/**
 * What a peer does with its seeds. It registers with ⌊n/2⌋+1 of the n seeds in config.txt, chosen
 * at random (A3). The union of their Peer Lists gives the known peers (A4). It also sends them its
 * dead-node reports (A11).
 *
 * A `Registration` is the connection to one seed, which stays open. It sends this peer's address,
 * logs the list that comes back, and calls `listReceived`. If a seed fails, the peer registers with
 * another one, and retries the failed seed with growing pauses.
 */
import { addressOf, type NodeId } from '@hearsay/common/address';
import type { Contact } from '@hearsay/common/node/host-name';
import { SeedAddress } from '@hearsay/common/node/seed-address';
import { encode } from '@hearsay/common/protocol/codec';
import { deadReport } from '@hearsay/common/protocol/message';
import type { SeedLoss } from '@hearsay/common/reasons';
import type { PeerContext } from '../context.js';
import type { Discovery, DiscoveryEvents } from '../neighbors/discovery.js';
import { ListRefresh } from './list-refresh.js';
import { literalReport } from './literal-report.js';
import { MergedPeerList, PeerListLog } from './peer-lists.js';
import { Registration } from './registration.js';
import { SeedTable } from './seed-table.js';

export class SeedDiscovery extends SeedTable implements Discovery {
  /** The number of seeds to register with. */
  readonly needed: number;
  protected readonly registrations: readonly Registration[];
  /** This asks the seeds for new lists from time to time. */
  protected readonly refresh: ListRefresh;
  protected readonly mergedList: MergedPeerList;
  private readonly unionLog: PeerListLog;
  private hasMerged = false;
  /** Undefined until the first seeds and their substitutes have answered or failed. */
  private hasMajority: boolean | undefined;
  private hasLeft = false;
  /** Dead peers found while no seed was reachable. */
  private unreportedDead: NodeId[] = [];

  constructor(context: PeerContext, peer: DiscoveryEvents, seeds: readonly Contact[]) {
    super(context, peer);
    this.needed = Math.floor(seeds.length / 2) + 1;
    this.registrations = context.random
      .shuffle(SeedAddress.allOf(context, seeds))
      .map((seed) => new Registration(context, seed, this));
    this.refresh = new ListRefresh(context, peer, this.registrations);
    this.mergedList = new MergedPeerList(context.selfId, context.limits.peersMax);
    this.unionLog = new PeerListLog(context, (peers) => ({ event: 'union', peers }));
  }

  // Registering (A3)

  start(): void {
    for (const registration of this.registrations.slice(0, this.needed)) registration.start();
  }

  get isJoining(): boolean {
    return this.hasMajority === undefined;
  }

  /** @param isFirst whether the peer was not registered with that seed before. */
  listReceived(isFirst: boolean): void {
    // One seed has become reachable, so the others may be reachable now too.
    if (isFirst && this.registeredSeeds.length < this.needed)
      for (const registration of this.registrations) registration.retrySoon();
    this.checkMajority();
    for (const deadPeer of this.unreportedDead.splice(0)) this.sendDeadReport(deadPeer);
    this.mergeLists();
    this.refresh.start();
  }

  /** @param reason undefined if the seed's name has no address, which is logged elsewhere. */
  registrationLost({ seed }: Registration, reason: SeedLoss | undefined, retryMs: number): void {
    // The seeds close the connection of a leaving peer.
    if (this.hasLeft) return;
    if (reason) this.context.runtime.record({ event: 'seed-lost', seed, reason, retryMs });
    this.context.connectFailures.setNewest(seed, reason ?? 'no address');
    // An unused seed steps in, unless enough registrations are complete or under way.
    const activeCount = this.registrations.filter(({ countsAsActive }) => countsAsActive).length;
    if (activeCount < this.needed) this.inState('unused')[0]?.start();
    this.checkMajority();
    this.mergeLists();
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

  // Merging the lists (A4)

  /** Waits for all pending lists, because merging long lists is slow. */
  private mergeLists(): void {
    this.refresh.checkAnswers();
    if (this.hasLeft || this.isJoining || this.refresh.isRefreshing) return;
    if (this.updateMergedList()) this.peer.knownPeersChanged();
    // When a lost majority returns, the peer also tries some of the peers that it could not see.
    this.connectAcrossPartition(this.hasMajority === true);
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

  // Reporting (A11)

  /** If no seed is reachable, the newest reports wait for the next list. */
  reportDead(deadPeer: NodeId): void {
    const { limits } = this.context;
    if (this.registeredSeeds.length > 0) return this.sendDeadReport(deadPeer);
    this.unreportedDead = [...this.unreportedDead, deadPeer].slice(-limits.reportsPendingMax);
  }

  /**
   * Sends `Dead Node:<dead peer>:<timestamp>:<this peer>` to every seed with which the peer is
   * registered. Each seed then probes that peer itself, in `Membership.examineReport`. If no reply
   * comes within a second, it removes the peer (A12) and forwards the report to the other seeds.
   */
  private sendDeadReport(deadPeer: NodeId): void {
    const { runtime, self, selfId, settings } = this.context;
    const seeds = this.inState('registered');
    let report = deadReport(addressOf(deadPeer), self, runtime.wallMs());
    if (settings.format === 'literal') {
      const others = [...this.knownPeers, ...this.peer.neighborIds()];
      report = literalReport(report, selfId, others, seeds);
    }
    const message = encode(report);
    for (const seed of seeds) seed.send(message);
    const informedSeeds = seeds.map(({ seed }) => seed);
    runtime.record({ event: 'dead-reported', peer: deadPeer, message, seeds: informedSeeds });
  }

  // Ending

  /** A peer that leaves reports itself, because the assignment has no other message for that. */
  leave(): void {
    // The seeds will now remove this peer and close the connections, which must not be restored.
    this.mergeFinalLists();
    this.hasLeft = true;
    this.reportDead(this.context.selfId);
  }

  stop(): void {
    this.refresh.endWaiting();
    for (const { peerList } of this.registrations) peerList.log.flush();
    if (!this.hasLeft) this.mergeFinalLists();
    this.unionLog.flush();
  }

  /** Merges the lists that have arrived, although others are pending. */
  private mergeFinalLists(): void {
    if (this.registeredSeeds.length > 0) this.updateMergedList();
  }
}
