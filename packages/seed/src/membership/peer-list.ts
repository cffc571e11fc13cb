/**
 * The peer list of a seed (A2), in order of registration. A peer is *listed*, which means sent to
 * others, once it has answered a liveness request of the seed.
 */
import { formatIp, isLoopbackId, type NodeId } from '@hearsay/common/address';
import { BoundedMap } from '@hearsay/common/bounded-map';
import type { Random } from '@hearsay/common/random';
import type { SeedLimits } from '../limits.js';
import { PeerSampler } from './peer-sampler.js';
import type { RegisteredPeer } from './registered-peer.js';

interface ListSnapshot {
  readonly ids: readonly NodeId[];
  readonly text: string;
}

export class PeerList {
  private readonly peers = new Map<NodeId, RegisteredPeer>();
  /** The peer with the oldest answer comes first. */
  private readonly listed = new Set<RegisteredPeer>();
  /** The peer with the oldest registration comes first. */
  private readonly unlisted = new Set<RegisteredPeer>();
  private readonly listedByIp = new Map<string, Set<RegisteredPeer>>();
  /**
   * The lists for this machine (true) and for others are cached, because they are requested more
   * often than they change.
   */
  private readonly snapshots = new Map<boolean, ListSnapshot>();
  private readonly sampler: PeerSampler;
  /** The addresses and the IPs of removed peers. */
  private readonly removed: BoundedMap<string, true>;

  /** @param secret random text for the {@link PeerSampler}. */
  constructor(
    private readonly limits: SeedLimits,
    secret: string,
  ) {
    this.sampler = new PeerSampler(limits.sampledPeersMax, secret);
    this.removed = new BoundedMap(2 * limits.removedPeersMax);
  }

  get(id: NodeId): RegisteredPeer | undefined {
    return this.peers.get(id);
  }

  add(peer: RegisteredPeer): void {
    this.peers.set(peer.id, peer);
    this.unlisted.add(peer);
  }

  markListed(peer: RegisteredPeer): void {
    const { ip } = peer.address;
    peer.isListed = true;
    this.unlisted.delete(peer);
    this.listed.add(peer);
    this.listedByIp.set(ip, this.listedAt(ip).add(peer));
    this.sampler.add(peer.id);
    this.snapshots.clear();
  }

  /** Called after an answer of a listed peer, or a new registration of an unlisted one. */
  refresh(peer: RegisteredPeer): void {
    const peers = peer.isListed ? this.listed : this.unlisted;
    peers.delete(peer);
    peers.add(peer);
  }

  delete(peer: RegisteredPeer): void {
    this.peers.delete(peer.id);
    this.unlisted.delete(peer);
    if (!this.listed.delete(peer)) return;
    const { ip } = peer.address;
    const peersAtIp = this.listedAt(ip);
    peersAtIp.delete(peer);
    if (peersAtIp.size === 0) this.listedByIp.delete(ip);
    this.sampler.delete(peer.id);
    this.snapshots.clear();
    this.removed.setNewest(peer.id, true);
    this.removed.setNewest(formatIp(ip), true);
  }

  /** @param endpoint an address or IP, as in a dead report. */
  wasListed(endpoint: string): boolean {
    return this.removed.has(endpoint);
  }

  get listedCount(): number {
    return this.listed.size;
  }

  get unlistedCount(): number {
    return this.unlisted.size;
  }

  /** The listed peers, in order of registration. */
  get listedIds(): readonly NodeId[] {
    return this.idsFor(true);
  }

  /** @param isLocal whether the requester is on this machine. */
  idsFor(isLocal: boolean): readonly NodeId[] {
    return this.snapshotFor(isLocal).ids;
  }

  /** The oldest listed peers, as many as fit into one list. */
  get firstIds(): readonly NodeId[] {
    return firstIdsOf(this.peers.values(), true, this.limits.peersPerListMax);
  }

  /**
   * The list for a Hearsay peer or a user, with the requester at the end. If too many peers are
   * listed, the requester gets a sample of them.
   */
  listTextFor(requester: NodeId, isLocal: boolean): string {
    const fits = this.listed.size <= this.limits.peersPerListMax;
    const text = fits
      ? this.snapshotFor(isLocal).text
      : joinWithCommas(reachableIds(this.sampler.sampleFor(requester), isLocal));
    return listText(text, requester);
  }

  /** The oldest unlisted peers, as many as a status record shows. */
  get firstUnlistedIds(): readonly NodeId[] {
    return firstIdsOf(this.unlisted, false, this.limits.unlistedPeersShownMax);
  }

  listedAt(ip: string): Set<RegisteredPeer> {
    return this.listedByIp.get(ip) ?? new Set();
  }

  /** The peer that is evicted if the list is full. */
  get longestSilent(): RegisteredPeer | undefined {
    const [silent] = this.listed;
    return silent;
  }

  /** The peer that is evicted if there are too many unlisted peers. */
  get oldestUnlisted(): RegisteredPeer | undefined {
    const [oldest] = this.unlisted;
    return oldest;
  }

  private snapshotFor(isLocal: boolean): ListSnapshot {
    return this.snapshots.getOrInsertComputed(isLocal, () => {
      const ids = reachableIds(firstIdsOf(this.peers.values(), true, this.listed.size), isLocal);
      return { ids, text: joinWithCommas(ids) };
    });
  }
}

/** On another machine, a loopback address would lead to that machine itself. */
function reachableIds(ids: readonly NodeId[], isLocal: boolean): readonly NodeId[] {
  return isLocal ? ids : ids.filter((id) => !isLoopbackId(id));
}

function firstIdsOf(peers: Iterable<RegisteredPeer>, isListed: boolean, count: number): NodeId[] {
  const ids: NodeId[] = [];
  for (const peer of peers) {
    if (ids.length >= count) break;
    if (peer.isListed === isListed) ids.push(peer.id);
  }
  return ids;
}

/** Returns `,a:1,b:2,`, or a single comma if there are no addresses. */
export function joinWithCommas(ids: readonly NodeId[]): string {
  return ids.length === 0 ? ',' : `,${ids.join(',')},`;
}

/**
 * Moves or adds the requester to the end of a list.
 * @param listed the result of {@link joinWithCommas}, since one long text is quick to search.
 */
export function listText(listed: string, requester: NodeId): string {
  const item = `,${requester},`;
  const at = listed.indexOf(item);
  const others = at < 0 ? listed : listed.slice(0, at) + listed.slice(at + item.length - 1);
  return others.slice(1) + requester;
}

/**
 * The list for a classic peer. Some of these programs remove the last item, their own, and others
 * the last two, and take their own IP from the item before the last. So that item is a repetition
 * with the requester's IP. If possible it repeats another peer, since a program that keeps the item
 * might connect to itself. The programs read `bytesMax` bytes once; a longer list is replaced by a
 * random subset.
 */
export function classicListText(
  listed: readonly NodeId[],
  requester: NodeId,
  bytesMax: number,
  random: Random,
): string {
  const others = listed.filter((id) => id !== requester);
  // Reserve space for the repeated item.
  const roomBytes = bytesMax - requester.length - (itemBytesMax + 1);
  const neededBytes = others.reduce((bytes, id) => bytes + id.length + 1, 0);
  const items = neededBytes <= roomBytes ? others : randomSubset(others, roomBytes, random);
  const ipPrefix = requester.slice(0, requester.lastIndexOf(':') + 1);
  const repeated = items.findLast((id) => id.startsWith(ipPrefix)) ?? requester;
  return [...items, repeated, requester].join(',');
}

/** Picks addresses that fit into `roomBytes`, in their order. It never ends if all of them fit. */
function randomSubset(ids: readonly NodeId[], roomBytes: number, random: Random): NodeId[] {
  const indexes = new Set<number>();
  for (let leftBytes = roomBytes; ;) {
    const index = random.below(ids.length);
    if (indexes.has(index)) continue;
    const id = ids[index] as NodeId;
    leftBytes -= id.length + 1;
    if (leftBytes < 0) return [...indexes].sort((a, b) => a - b).map((at) => ids[at] as NodeId);
    indexes.add(index);
  }
}

/** The length of the longest address, `[ffff:ffff:ffff:ffff:ffff:ffff:ffff:ffff]:65535`. */
const itemBytesMax = 47;
