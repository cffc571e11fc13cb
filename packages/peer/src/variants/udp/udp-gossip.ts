/**
 * Gossip over UDP (`--transport udp`). Each neighbor gets each message as a datagram that the
 * classic program can read. Hearsay peers also have a TCP connection, for liveness and repair.
 *
 * UDP sender addresses can be forged. So over the TCP connection each peer gives the other a key,
 * which the other adds to its datagrams. A datagram without a key is from a classic program, or
 * from an unknown sender.
 */
import { hash } from 'node:crypto';
import { type Address, formatAddress, type NodeId } from '@hearsay/common/address';
import { encode } from '@hearsay/common/protocol/codec';
import type { Message } from '@hearsay/common/protocol/message';
import type { PeerContext } from '../../context.js';
import type {
  GossipTarget,
  GossipTargets,
  MessageSource,
  OutgoingMessage,
} from '../../gossip/gossip-target.js';
import type { MessageList } from '../../gossip/message-list.js';
import { logIfCutOff } from '../../neighbors/cut-off.js';
import type { Neighbor, ProtocolExtension } from '../../neighbors/neighbor.js';
import type { Neighbors } from '../../neighbors/neighbors.js';
import { recordOffence } from '../../neighbors/offences.js';
import { banKeyOf } from '../../trust/ban-list.js';
import { Acknowledgements } from './acknowledgements.js';
import { decodeDatagram, encodeDatagram, trailerKeyDigits } from './datagram.js';

/** Prefix of the key in the list of extensions. */
const extensionPrefix = 'datagrams/';

export interface ReceivedDatagram extends MessageSource {
  readonly text: string;
  /** Length of the datagram. */
  readonly bytes: number;
  readonly connection?: undefined;
}

export class UdpGossip implements GossipTargets, ProtocolExtension {
  private readonly fixedPeers: ReadonlyMap<NodeId, ClassicUdpPeer>;
  /** Neighbors by the key that they were given. */
  private readonly byKey = new Map<string, Neighbor>();
  private keyCount = 0;
  readonly acknowledgements: Acknowledgements;

  /**
   * @param connected the neighbors that have a TCP connection.
   * @param fixedNeighbors those that the user has named: Hearsay peers or classic programs.
   */
  constructor(
    private readonly context: PeerContext,
    messages: MessageList,
    private readonly connected: Neighbors,
    fixedNeighbors: readonly Address[],
    private readonly secret: string,
    private readonly classicPeerFound: () => void,
  ) {
    this.acknowledgements = new Acknowledgements(context, messages);
    const peers = fixedNeighbors.map((address) => new ClassicUdpPeer(context, address));
    this.fixedPeers = new Map(peers.map((one) => [one.id, one]));
  }

  // Targets of gossip

  /** The neighbors that are known to be present. */
  ids(): NodeId[] {
    return [...this.connected.ids(), ...this.activeClassicPeers()];
  }

  get size(): number {
    return this.connected.size + this.activeClassicPeers().length;
  }

  /** All neighbors, including fixed ones that have not been heard of. */
  list(): Iterable<GossipTarget> {
    return [...this.connected.list(), ...this.classicPeers()];
  }

  get(id: NodeId): GossipTarget | undefined {
    return this.connected.get(id) ?? this.fixedPeers.get(id);
  }

  /** The classic neighbors that are present. */
  activeClassicPeers(): NodeId[] {
    const active = this.classicPeers().filter(({ isPresent }) => isPresent);
    return active.map(({ id }) => id);
  }

  /** Fixed neighbors without a TCP connection are classic programs, or are not running. */
  private classicPeers(): ClassicUdpPeer[] {
    return this.fixedPeers
      .values()
      .filter(({ id }) => this.connected.get(id) === undefined)
      .toArray();
  }

  /** Answer to a typed message while no neighbor is known to be present. */
  get silentPeersText(): string | undefined {
    const silentIds = this.classicPeers().map(({ id }) => id);
    return silentIds.length === 0
      ? undefined
      : `sent to ${silentIds.join(' ')}; nothing comes from there: is it running?`;
  }

  /** Lines for `/peers`. */
  describe(): string[] {
    return this.classicPeers().map(
      ({ id, isPresent }) => `${id}  ${isPresent ? 'classic' : 'silent'}  datagrams only`,
    );
  }

  // Keys, exchanged over TCP

  /** Each connection gets a new key: an earlier one may have been given to an impostor. */
  extensionNameFor(neighbor: Neighbor): string {
    this.keyCount += 1;
    const text = `${this.secret} ${this.keyCount}`;
    const key = hash('sha256', text, 'hex').slice(0, trailerKeyDigits);
    this.revokeKey(neighbor);
    this.byKey.set(key, neighbor);
    this.fixedPeers.get(neighbor.id)?.setPresent(false);
    return extensionPrefix + key;
  }

  handleExtensions(neighbor: Neighbor, names: readonly string[]): void {
    const key = names.find((name) => name.startsWith(extensionPrefix));
    if (key === undefined) {
      neighbor.send(encode({ kind: 'connect-refused', reason: 'needs --transport udp' }));
      return this.connected.remove(neighbor, 'it was not started with --transport udp');
    }
    // A neighbor could announce a victim's address to flood it. So datagrams go only to addresses
    // that this peer dialed, or to the IP of the neighbor's connection.
    const isOwnAddress =
      neighbor.isDialedByUs || neighbor.connection?.remote.ip === neighbor.address.ip;
    if (!isOwnAddress) return;
    neighbor.sendDatagram = (text, author) => {
      const bytes = encodeDatagram(text, { key: key.slice(extensionPrefix.length), author });
      const send = () => this.context.runtime.sendDatagram(neighbor.address, bytes);
      send();
      this.acknowledgements.expectAck(neighbor, text, send);
    };
  }

  /** Reads acknowledgements. Repair handles the same message, so this returns false. */
  handleMessage(neighbor: Neighbor, message: Message): boolean {
    if (message.kind === 'offered') this.acknowledgements.acknowledged(neighbor, message.ids);
    return false;
  }

  neighborRemoved(neighbor: Neighbor): void {
    this.acknowledgements.neighborRemoved(neighbor);
    this.revokeKey(neighbor);
  }

  private revokeKey(neighbor: Neighbor): void {
    for (const [key, one] of this.byKey) if (one === neighbor) this.byKey.delete(key);
  }

  // Datagrams

  /** Decodes a datagram; undefined if it was dropped. */
  read(from: Address, bytes: Uint8Array): ReceivedDatagram | undefined {
    const { banList, runtime } = this.context;
    if (banList.isBanned(banKeyOf(from.ip, formatAddress(from)))) return undefined;
    const datagram = this.decode(from, bytes);
    if (datagram === undefined) return undefined;
    const { neighbor, text } = datagram;
    if (neighbor !== undefined && banList.isBanned(neighbor.banKey)) return undefined;
    const classic = neighbor?.kind === 'classic' ? this.fixedPeers.get(neighbor.id) : undefined;
    const isNew = classic?.isPresent === false;
    classic?.datagramReceived(text);
    if (isNew) {
      const { id, kind } = classic;
      runtime.record({ event: 'neighbor', neighbor: id, kind, dialedBy: 'us', from: id });
      this.classicPeerFound();
    }
    return datagram;
  }

  private decode(from: Address, bytes: Uint8Array): ReceivedDatagram | undefined {
    const { limits, log } = this.context;
    const id = formatAddress(from);
    // A datagram without a key in the name of a connected neighbor is not from that neighbor.
    const classic = this.connected.get(id) === undefined ? this.fixedPeers.get(id) : undefined;
    const drop = (reason: string) => {
      log.recordDropped(reason, Buffer.from(bytes).toString('latin1'), id, bytes.length);
      return undefined;
    };
    const datagram = decodeDatagram(bytes);
    const isTooLong = Buffer.byteLength(datagram?.text ?? '') > limits.messageBytesMax;
    if (datagram === undefined || isTooLong) {
      recordOffence(this.context, this.connected, classic, 'invalid messages');
      return drop(isTooLong ? 'too long' : 'not text');
    }
    const { text, trailer } = datagram;
    if (trailer === undefined) return { text, from: id, neighbor: classic, bytes: bytes.length };
    const neighbor = this.byKey.get(trailer.key);
    // The key may be from an earlier run. Then the sender gets a new one when it reconnects.
    if (neighbor === undefined) return drop('unknown datagram key');
    this.acknowledgements.messageReceived(neighbor, text);
    return { text, from: neighbor.id, neighbor, author: trailer.author, bytes: bytes.length };
  }

  // Missing and misbehaving neighbors

  /** A message over a rate limit counts as an offence if the neighbor itself is its author. */
  messageRefused(sender: GossipTarget | undefined, author: NodeId | undefined): void {
    const isItsOwn = author === undefined ? sender?.kind === 'classic' : author === sender?.id;
    if (isItsOwn) recordOffence(this.context, this.connected, sender, 'too many messages');
  }

  /** Called once a liveness interval. */
  checkSilentPeers(): void {
    const silent = this.classicPeers().filter((one) => one.checkGone());
    for (const { id } of silent) {
      this.context.runtime.record({ event: 'neighbor-lost', neighbor: id, reason: 'silent' });
    }
    const last = silent.at(-1);
    if (last !== undefined) logIfCutOff(this.context, this.size, last.id);
  }
}

/**
 * A fixed neighbor that is not a Hearsay peer: a classic program, or not running. It gets each
 * message once, as a datagram. The classic program sends messages back, so if it stops doing so, it
 * is gone.
 */
class ClassicUdpPeer implements GossipTarget {
  readonly id: NodeId;
  readonly kind = 'classic';
  readonly isUnlisted = false;
  readonly isDialedByUs = true;
  /** UDP senders can be forged, so a ban applies only to datagrams in its name. */
  readonly banKey: string;
  isPresent = false;
  /** Monotonic time of the first message without an answer. */
  private silentSinceMs: number | undefined;
  private unansweredCount = 0;
  private lastSent = '';
  /** Silence means something only if it has sent messages back before. */
  private echoesMessages = false;

  constructor(
    private readonly context: PeerContext,
    private readonly address: Address,
  ) {
    this.id = formatAddress(address);
    this.banKey = `datagrams ${this.id}`;
  }

  sendGossip({ text }: OutgoingMessage): boolean {
    this.context.runtime.sendDatagram(this.address, encodeDatagram(text));
    this.silentSinceMs ??= this.context.runtime.monotonicMs();
    this.unansweredCount += 1;
    this.lastSent = text;
    return true;
  }

  datagramReceived(text: string): void {
    this.echoesMessages ||= text === this.lastSent;
    this.setPresent(true);
  }

  /** Also forgets the messages that are unanswered so far. */
  setPresent(isPresent: boolean): void {
    this.isPresent = isPresent;
    this.silentSinceMs = undefined;
    this.unansweredCount = 0;
  }

  /** Whether it has just gone. Several messages must be unanswered, because one may be lost. */
  checkGone(): boolean {
    const { runtime, settings } = this.context;
    const silenceMaxMs = settings.strikesMax * settings.livenessIntervalMs;
    const silentForMs = runtime.monotonicMs() - (this.silentSinceMs ?? Number.NaN);
    const isSilent = silentForMs >= silenceMaxMs && this.unansweredCount >= settings.strikesMax;
    if (!this.isPresent || !this.echoesMessages || !isSilent) return false;
    this.isPresent = false;
    return true;
  }
}
