/**
 * The peer list of a seed (A2), in order of registration. A peer is *listed*, which means sent to
 * others, once it has answered a liveness request of the seed.
 */
import { type Address, formatIp, type NodeId } from '@hearsay/common/address';
import type { Fingerprint } from '@hearsay/common/fingerprint';
import type { Connection } from '@hearsay/common/node/connections';
import type { Timer } from '@hearsay/common/node/timers';
import type { DeadNodeMessage } from '@hearsay/common/protocol/message';
import type { Random } from '@hearsay/common/random';
import type { TokenBucket } from '@hearsay/common/token-bucket';
import { PeerSampler } from './peer-sampler.js';

/** A dead report against one peer, or against all peers at an IP. */
export interface Accusation {
  readonly reporter: string;
  readonly from: string;
  readonly report: DeadNodeMessage;
  isPassedOn: boolean;
}

export interface RegisteredPeer {
  readonly id: NodeId;
  readonly address: Address;
  kind: 'hearsay' | 'classic';
  /**
   * Fingerprint of the key that answered at the address. Undefined before that, and without TLS.
   */
  fingerprint: Fingerprint | undefined;
  isListed: boolean;
  /** Whether it registered with an earlier run of the seed, so that it has no connection. */
  isRestored: boolean;
  /** Open connections over which it registered, oldest first. */
  readonly connections: Set<Connection>;
  /** Limits its `registered` records. */
  readonly logBudget: TokenBucket;
  /** Monotonic time of its last answer. */
  answeredAtMs: number;
  /** Unanswered probes in a row, without a report. */
  missedProbes: number;
  /** Reports that wait for the result of a probe. */
  accusations: Accusation[];
  readonly probeTimer: Timer;
  dialBackPauseMs: number;
  dialBackUntilMs: number;
}

/** Whether a key may belong to the peer. */
export function matchesKey(peer: RegisteredPeer, fingerprint: Fingerprint | undefined): boolean {
  return peer.fingerprint === undefined || peer.fingerprint === fingerprint;
}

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
  /** Cached: the list is requested more often than it changes. */
  private snapshot: ListSnapshot | undefined;
  private readonly sampler: PeerSampler;
  /** Addresses and IPs of removed peers, oldest first. */
  private readonly removed = new Set<string>();

  /**
   * @param namedMax peers in a list. @param sampledMax peers in a sample, if there are more. @param
   * removedMax removed peers that are remembered.
   */
  constructor(
    private readonly namedMax: number,
    sampledMax: number,
    secret: string,
    private readonly removedMax: number,
  ) {
    this.sampler = new PeerSampler(sampledMax, secret);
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
    this.snapshot = undefined;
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
    this.snapshot = undefined;
    this.rememberRemoved(peer.id);
    this.rememberRemoved(formatIp(ip));
  }

  /** @param endpoint an address or IP, as in a dead report. */
  wasListed(endpoint: string): boolean {
    return this.removed.has(endpoint);
  }

  private rememberRemoved(endpoint: string): void {
    this.removed.delete(endpoint);
    this.removed.add(endpoint);
    if (this.removed.size <= 2 * this.removedMax) return;
    const [oldest = ''] = this.removed;
    this.removed.delete(oldest);
  }

  get listedCount(): number {
    return this.listed.size;
  }

  get unlistedCount(): number {
    return this.unlisted.size;
  }

  /** In order of registration. */
  get listedIds(): readonly NodeId[] {
    return this.currentSnapshot.ids;
  }

  /** As many as fit into one list. */
  get firstIds(): readonly NodeId[] {
    if (this.listed.size <= this.namedMax) return this.listedIds;
    const ids: NodeId[] = [];
    for (const { id, isListed } of this.peers.values()) {
      if (ids.length === this.namedMax) break;
      if (isListed) ids.push(id);
    }
    return ids;
  }

  /**
   * The list for a Hearsay peer or a user, with the requester at the end. A sample if the list is
   * too long.
   */
  listTextFor(requester: NodeId): string {
    if (this.listed.size <= this.namedMax) return listText(this.currentSnapshot.text, requester);
    return listText(joinWithCommas(this.sampler.sampleFor(requester)), requester);
  }

  unlistedIds(countMax: number): NodeId[] {
    const ids: NodeId[] = [];
    for (const { id } of this.unlisted) {
      if (ids.length >= countMax) break;
      ids.push(id);
    }
    return ids;
  }

  listedAt(ip: string): Set<RegisteredPeer> {
    return this.listedByIp.get(ip) ?? new Set();
  }

  /** Evicted first if the list is full. */
  get longestSilent(): RegisteredPeer | undefined {
    const [silent] = this.listed;
    return silent;
  }

  /** Evicted first if there are too many unlisted peers. */
  get oldestUnlisted(): RegisteredPeer | undefined {
    const [oldest] = this.unlisted;
    return oldest;
  }

  private get currentSnapshot(): ListSnapshot {
    if (this.snapshot === undefined) {
      const ids: NodeId[] = [];
      for (const { id, isListed } of this.peers.values()) if (isListed) ids.push(id);
      this.snapshot = { ids, text: joinWithCommas(ids) };
    }
    return this.snapshot;
  }
}

/** `,a:1,b:2,`; a single comma if there are none. */
export function joinWithCommas(ids: readonly NodeId[]): string {
  return ids.length === 0 ? ',' : `,${ids.join(',')},`;
}

/**
 * @param listed the addresses as {@link joinWithCommas} returns them: searching one long text is
 * quick.
 */
export function listText(listed: string, requester: NodeId): string {
  const item = `,${requester},`;
  const at = listed.indexOf(item);
  const others = at < 0 ? listed : listed.slice(0, at) + listed.slice(at + item.length - 1);
  return others.slice(1) + requester;
}

/**
 * The list for a classic peer. Some of these programs remove the last item, their own, and others
 * the last two. So the item before the last is sent twice. They read `bytesMax` bytes once; a
 * longer list is replaced by a random subset.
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
  return [...items, items.at(-1) ?? requester, requester].join(',');
}

/** Keeps the order. All addresses together must be too long. */
function randomSubset(ids: readonly NodeId[], roomBytes: number, random: Random): NodeId[] {
  const indexes = new Set<number>();
  for (let leftBytes = roomBytes; ; ) {
    const index = random.below(ids.length);
    if (indexes.has(index)) continue;
    const id = ids[index] as NodeId;
    leftBytes -= id.length + 1;
    if (leftBytes < 0) return [...indexes].sort((a, b) => a - b).map((at) => ids[at] as NodeId);
    indexes.add(index);
  }
}

/** `[ffff:ffff:ffff:ffff:ffff:ffff:ffff:ffff]:65535` */
const itemBytesMax = 47;
