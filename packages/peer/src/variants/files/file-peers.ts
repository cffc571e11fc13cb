/**
 * Other peers that share files. A peer is listed once it has answered a ping, so a made-up address
 * costs a few datagrams. Addresses come from the user (`--connect`), from neighbors, from other
 * file peers, and from nodes that request the list, which is how classic programs join.
 *
 * Neighbors are preferred, so that searches reach every peer that has a neighbor. If there are too
 * many, each node selects different ones, so that no neighbor is left out by all.
 */
import {
  type Address,
  formatAddress,
  isLoopbackIp,
  type NodeId,
  sameAddress,
} from '@hearsay/common/address';
import type { Timer } from '@hearsay/common/node/timers';
import { type FileContext, sendFileMessage } from './file-context.js';
import type { FileReply } from './file-message.js';

interface FilePeer {
  readonly address: Address;
  /** ID of the last request, which the answer must repeat. */
  requestId: string;
  missedPings: number;
  isPresent: boolean;
  /** Peers that the user named are pinged forever. */
  readonly isPermanent: boolean;
}

export interface FilePeersOptions {
  readonly self: Address;
  readonly namedPeers: readonly Address[];
  /** Addresses at which neighbors share files. */
  neighbors(): readonly Address[];
  readonly intervalMs: number;
  readonly strikesMax: number;
}

export class FilePeers {
  private readonly peers = new Map<NodeId, FilePeer>();
  private readonly pingTimer: Timer;

  constructor(
    private readonly context: FileContext,
    private readonly options: FilePeersOptions,
  ) {
    for (const address of options.namedPeers) this.add(address, true);
    this.pingTimer = context.timers.create(() => this.pingAll());
  }

  start(): void {
    this.pingAll();
  }

  list(): Address[] {
    return this.peers
      .values()
      .filter(({ isPresent }) => isPresent)
      .map((one) => one.address)
      .toArray();
  }

  /** Pings an address, and lists it if it answers. */
  addCandidate(address: Address): void {
    const { filePeersPerIpMax } = this.context.limits;
    const ofIp = this.peers
      .values()
      .filter((one) => one.address.ip === address.ip)
      .toArray().length;
    if (ofIp < filePeersPerIpMax || isLoopbackIp(address.ip)) this.add(address);
  }

  /** Adds neighbors, if necessary in place of others. */
  addNeighbors(): void {
    const { filePeersMax, sharingNeighborsMax } = this.context.limits;
    const sortKey = (one: Address): string =>
      this.context.secretTokens.tokenFor(`neighbor ${formatAddress(one)}`);
    const chosen = [...this.options.neighbors()]
      .sort((one, other) => (sortKey(one) < sortKey(other) ? -1 : 1))
      .slice(0, sharingNeighborsMax);
    const missing = chosen.filter((one) => !this.peers.has(formatAddress(one)));
    for (const neighbor of missing) {
      if (this.peers.size >= filePeersMax) this.evictOther(new Set(chosen.map(formatAddress)));
      this.add(neighbor);
    }
  }

  private evictOther(keptIds: ReadonlySet<NodeId>): void {
    for (const [id, { isPermanent }] of this.peers) {
      if (!isPermanent && !keptIds.has(id)) return void this.peers.delete(id);
    }
  }

  handleReply(from: Address, reply: Extract<FileReply, { msgtype: 'pong' | 'peerlist' }>): void {
    const filePeer = this.peers.get(formatAddress(from));
    if (filePeer === undefined || reply.replyto !== filePeer.requestId) return;
    const isNew = !filePeer.isPresent;
    filePeer.isPresent = true;
    filePeer.missedPings = 0;
    if (reply.msgtype === 'peerlist') for (const peer of reply.peers) this.addCandidate(peer);
    // Requesting the list of a new file peer also makes this peer known to it.
    else if (isNew) this.ping(filePeer, 'getpeerlist');
  }

  /** A new address is pinged at once, except those that the user named, which `start` pings. */
  private add(address: Address, isPermanent = false): void {
    const id = formatAddress(address);
    const isFull = !isPermanent && this.peers.size >= this.context.limits.filePeersMax;
    if (isFull || this.peers.has(id) || sameAddress(address, this.options.self)) return;
    const filePeer = { address, isPermanent, requestId: '', missedPings: 0, isPresent: false };
    this.peers.set(id, filePeer);
    if (!isPermanent) this.ping(filePeer);
  }

  private pingAll(): void {
    const { intervalMs, strikesMax } = this.options;
    this.pingTimer.after(intervalMs);
    for (const [id, filePeer] of this.peers) {
      if (filePeer.missedPings >= strikesMax) {
        filePeer.isPresent = false;
        if (!filePeer.isPermanent) this.peers.delete(id);
      }
      if (this.peers.has(id)) this.ping(filePeer);
    }
    this.addNeighbors();
  }

  private ping(filePeer: FilePeer, msgtype: 'ping' | 'getpeerlist' = 'ping'): void {
    filePeer.requestId = this.context.secretTokens.nextToken();
    filePeer.missedPings += 1;
    sendFileMessage(this.context, filePeer.address, { msgtype, msgid: filePeer.requestId });
  }
}
