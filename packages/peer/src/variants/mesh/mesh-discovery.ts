/**
 * Discovery in a full mesh. Each peer asks its neighbors for the peers they know, and connects to
 * all of them. So one member is enough to join, and one connection is enough to merge the mesh
 * after a partition.
 *
 * Former neighbors are tried again as long as they are known. Peers that were only named by others
 * are removed after a while, because anyone can name peers that do not exist. A peer is also
 * removed when it is no longer a neighbor, and its address has left the name in `--connect`.
 *
 * With `--profile lan`, the member list tells of new members, so a peer asks only a few neighbors,
 * and ever more rarely. All members that have ended share one slow queue of dials.
 */
import type { NodeId } from '@hearsay/common/address';
import { Backoff } from '@hearsay/common/backoff';
import { withDefaults } from '@hearsay/common/limits';
import type { Contact } from '@hearsay/common/node/host-name';
import type { Timer } from '@hearsay/common/node/timers';
import { encode } from '@hearsay/common/protocol/codec';
import type { Message } from '@hearsay/common/protocol/message';
import { TokenBucket } from '@hearsay/common/token-bucket';
import type { PeerContext } from '../../context.js';
import { failureAt } from '../../liveness/refusals.js';
import type { Discovery, DiscoveryEvents } from '../../neighbors/discovery.js';
import type { Neighbor, ProtocolExtension } from '../../neighbors/neighbor.js';
import { usesRing } from '../../settings/options.js';
import { JoinAddresses } from '../seedless/join-addresses.js';
import { MESH_LIMITS, type MeshLimits } from './limits.js';

const extensionName = 'members';

interface KnownMember {
  /** Whether it was a neighbor, or the user named it. */
  isPermanent: boolean;
  namedAtMs: number;
  /** How long it was a neighbor, not counting a present connection. */
  stayedMs: number;
}

interface PeerListRates {
  readonly requests: TokenBucket;
  /** Lines of peer lists. */
  readonly lines: TokenBucket;
}

export class MeshDiscovery implements Discovery, ProtocolExtension {
  readonly canRefresh = true;
  readonly extension: ProtocolExtension = this;
  readonly registeredSeeds: readonly NodeId[] = [];
  readonly contacts: JoinAddresses;
  private readonly limits: MeshLimits;
  /** Oldest first. */
  private readonly known = new Map<NodeId, KnownMember>();
  /** The known peers that are no neighbors, and some that have become neighbors since. */
  private readonly missing = new Set<NodeId>();
  private readonly listRates = new Map<Neighbor, PeerListRates>();
  private readonly retryTimer: Timer;
  /** Refreshes are frequent at first, because peers that join together do not know each other. */
  private readonly backoff: Backoff;
  /** These limit the requests to the neighbors in the ring: to new ones, and at a refresh. */
  private readonly newNeighborRate: TokenBucket;
  private readonly listBackoff: Backoff;
  private listDueMs = 0;
  private forgetDueMs = 0;

  /** @param members the peers to join through; none for the first peer. */
  constructor(
    private readonly context: PeerContext,
    private readonly events: DiscoveryEvents,
    members: readonly Contact[],
  ) {
    this.limits = withDefaults(MESH_LIMITS, context.limits);
    this.contacts = new JoinAddresses(context, members, {
      neighborIds: () => events.neighborIds(),
      resolved: (added) => {
        for (const id of this.contacts.ids) this.addMember(id, true);
        if (added.length > 0) events.namedByNeighbor(added);
      },
      removed: (id) => this.forgetAddress(id),
    });
    this.backoff = new Backoff(this.limits.refreshBackoffMs, Number.POSITIVE_INFINITY);
    this.listBackoff = new Backoff(this.limits.refreshBackoffMs, Number.POSITIVE_INFINITY);
    this.newNeighborRate = new TokenBucket(this.limits.meshListsMax, 1);
    this.retryTimer = context.timers.create((nowMs) => this.refresh(nowMs));
    const found = context.knownKeys.ids;
    for (const id of [...this.contacts.ids, ...found]) this.addMember(id, true);
  }

  start(): void {
    this.contacts.start();
    this.refresh(this.context.runtime.monotonicMs());
  }

  get knownPeers(): readonly NodeId[] {
    return [...this.known.keys()];
  }

  /** A mesh accepts every peer that can be reached at its address. */
  knows(id: NodeId): boolean {
    return this.context.knownKeys.isVerified(id);
  }

  countMissing(isNeighbor: (id: NodeId) => boolean): number {
    for (const id of this.missing)
      if (isNeighbor(id) || !this.known.has(id)) this.missing.delete(id);
    return this.missing.size;
  }

  describe(): string[] {
    const members = this.contacts.describe().join(' ');
    const how = members === '' ? 'others join through this peer' : `joined through ${members}`;
    return [`no seeds: a full mesh; ${how}`];
  }

  /** A missing member may have moved. */
  setNeedsPeers(isMissing: boolean): void {
    const [neighbor] = this.events.neighborIds();
    this.contacts.setNeedsPeers(isMissing || neighbor === undefined);
  }

  refreshSoon(peerId?: NodeId): void {
    if (peerId !== undefined) this.events.verifyAddress(peerId);
  }

  leave(): void {
    this.retryTimer.clear();
    this.contacts.stop();
  }

  addressVerified(id: NodeId): void {
    this.addMember(id, true);
    this.events.knownPeersChanged();
  }

  introduce(ids: readonly NodeId[]): void {
    if (!usesRing(this.context.settings)) return;
    for (const id of ids) this.addMember(id, false);
    this.events.namedByNeighbor(ids);
  }

  /** Any member may start again after all of its contacts have ended, so none is left out. */
  peerLeft(id: NodeId): void {
    if (!this.context.settings.forgetsFormerNeighbors || this.contacts.ids.includes(id)) return;
    const member = this.known.get(id);
    this.known.delete(id);
    if (member !== undefined) this.events.ended(id, member.stayedMs);
  }

  forgetAddress(id: NodeId): void {
    this.known.delete(id);
  }

  extensionNameFor(): string {
    return extensionName;
  }

  handleExtensions(neighbor: Neighbor, names: readonly string[]): void {
    if (this.knows(neighbor.id) && this.addMember(neighbor.id, true))
      this.events.knownPeersChanged();
    if (!names.includes(extensionName)) return;
    const { runtime } = this.context;
    const { limits } = this;
    const { listRequestsMax, listRequestsPerSecondMax, peersPerListMax, listedPeersPerLineMax } =
      limits;
    const linesMax = Math.ceil(peersPerListMax / listedPeersPerLineMax);
    this.listRates.set(neighbor, {
      requests: new TokenBucket(listRequestsMax, listRequestsPerSecondMax),
      lines: new TokenBucket(linesMax, listRequestsPerSecondMax),
    });
    if (!neighbor.isInRing) this.requestPeers(neighbor);
    else if (neighbor.isDialedByUs && this.newNeighborRate.take(runtime.monotonicMs()))
      this.requestPeers(neighbor);
  }

  handleMessage(neighbor: Neighbor, message: Message): boolean {
    if (message.kind === 'register') this.sendPeers(neighbor);
    else if (message.kind === 'peer-list') this.handlePeerList(neighbor, message.peers);
    else return false;
    return true;
  }

  neighborRemoved(neighbor: Neighbor): void {
    this.listRates.delete(neighbor);
    this.missing.add(neighbor.id);
    const member = this.known.get(neighbor.id);
    if (member !== undefined)
      member.stayedMs += this.context.runtime.monotonicMs() - neighbor.addedAtMs;
  }

  private requestPeers(neighbor: Neighbor): void {
    neighbor.send(encode({ kind: 'register', peer: this.context.self, isTagged: false }));
  }

  /** Lists only verified peers. */
  private sendPeers(neighbor: Neighbor): void {
    const { runtime, knownKeys } = this.context;
    const { limits } = this;
    if (this.listRates.get(neighbor)?.requests.take(runtime.monotonicMs()) !== true) return;
    const others = [...this.events.neighborIds()].filter(
      (id) => id !== neighbor.id && knownKeys.isVerified(id),
    );
    for (let at = 0; at < others.length; at += limits.listedPeersPerLineMax) {
      const peers = [...others.slice(at, at + limits.listedPeersPerLineMax), neighbor.id];
      neighbor.send(encode({ kind: 'peer-list', peers }));
    }
  }

  private handlePeerList(neighbor: Neighbor, ids: readonly NodeId[]): void {
    const { runtime, selfId, log } = this.context;
    if (this.listRates.get(neighbor)?.lines.take(runtime.monotonicMs()) !== true) return;
    const peers = ids.filter((id) => id !== selfId);
    const newIds = peers.filter((id) => this.addMember(id, false));
    if (newIds.length > 0) log.writeRequired({ event: 'list', peers, from: neighbor.id });
    this.events.namedByNeighbor(peers);
  }

  /** @returns whether the peer is new. */
  private addMember(id: NodeId, isPermanent: boolean): boolean {
    const { runtime, selfId } = this.context;
    const { limits } = this;
    const namedAtMs = runtime.monotonicMs();
    const before = this.known.get(id);
    if (before !== undefined) {
      before.isPermanent ||= isPermanent;
      before.namedAtMs = namedAtMs;
      return false;
    }
    if (id === selfId || (this.known.size >= limits.peersPerListMax && !this.evictMember()))
      return false;
    this.known.set(id, { isPermanent, namedAtMs, stayedMs: 0 });
    this.missing.add(id);
    return true;
  }

  /** Evicts a peer that was only named by others, or else the newest that is not a neighbor. */
  private evictMember(): boolean {
    const neighbors = new Set(this.events.neighborIds());
    const others = this.known
      .entries()
      .filter(([id]) => !neighbors.has(id))
      .toArray();
    const [id] = others.find(([, { isPermanent }]) => !isPermanent) ?? others.at(-1) ?? [];
    return id !== undefined && this.known.delete(id);
  }

  /** Failed peers may be back, and a neighbor may know new ones. */
  private refresh(nowMs: number): void {
    const { settings, random } = this.context;
    const { limits } = this;
    const [neighbor] = this.events.neighborIds();
    const longestMs =
      neighbor === undefined ? limits.refreshBackoffMsMax : settings.livenessIntervalMs;
    this.retryTimer.aboutAfter(random.jitter(this.backoff.next(longestMs)));
    if (nowMs >= this.listDueMs) this.requestFromAny(nowMs);
    if (nowMs >= this.forgetDueMs) this.forgetOld(nowMs);
    this.events.knownPeersChanged();
  }

  private requestFromAny(nowMs: number): void {
    const { random } = this.context;
    const { limits } = this;
    const all = random.shuffle([...this.listRates.keys()]);
    if (all[0] === undefined) return;
    this.requestPeers(all[0]);
    if (!all.every(({ isInRing }) => isInRing)) return;
    // A longer list is requested more rarely, so that the bytes per second stay the same.
    const lines = Math.ceil(all.length / limits.listedPeersPerLineMax);
    this.listDueMs = nowMs + lines * this.listBackoff.next(limits.repairIntervalMs);
  }

  private forgetOld(nowMs: number): void {
    const { settings } = this.context;
    const { limits } = this;
    const { forgetsFormerNeighbors } = settings;
    if (forgetsFormerNeighbors) {
      this.forgetDueMs = nowMs + limits.candidateBackoffMs;
      for (const id of [...this.contacts.ids, ...this.events.neighborIds()]) {
        if (this.known.has(id)) this.addMember(id, false);
      }
    }
    const permanentMs = forgetsFormerNeighbors ? limits.lostNeighborMs : Number.POSITIVE_INFINITY;
    for (const [id, { isPermanent, namedAtMs }] of this.known) {
      if (nowMs - namedAtMs > (isPermanent ? permanentMs : limits.namedPeerMs))
        this.forgetAddress(id);
      else if (isPermanent && namedAtMs < nowMs && failureAt(this.context, id) === 'refused')
        this.peerLeft(id);
    }
  }
}
