/**
 * A peer: connects its parts, and gives each message that arrives to the part that handles it. It
 * has no clock, sockets or randomness of its own: these come from the runtime.
 */
import {
  type Address,
  addressOf,
  formatAddress,
  formatEndpoint,
  type NodeId,
} from '@hearsay/common/address';
import type { RecordOf } from '@hearsay/common/log/records';
import { BaseNode } from '@hearsay/common/node/base-node';
import type { Connection } from '@hearsay/common/node/connections';
import type { Timer } from '@hearsay/common/node/timers';
import { decode } from '@hearsay/common/protocol/codec';
import { isFileMessage } from '@hearsay/common/protocol/file-message';
import type { Message } from '@hearsay/common/protocol/message';
import { PeerConsole } from './console/peer-console.js';
import type { PeerContext } from './context.js';
import type { Discovery } from './discovery/discovery.js';
import { FileSharing } from './files/file-sharing.js';
import { Gossip } from './gossip/gossip.js';
import type { GossipTarget } from './gossip/gossip-target.js';
import { MessageList } from './gossip/message-list.js';
import { Repair } from './gossip/repair.js';
import { MessageHashCache } from './gossip/seen-messages.js';
import { Liveness } from './liveness/liveness.js';
import { AddressVerifier } from './liveness/liveness-probe.js';
import { SelfCheck } from './liveness/self-check.js';
import { BanList } from './neighbors/ban-list.js';
import { KnownKeys } from './neighbors/known-keys.js';
import type { Neighbor, NeighborSource, ProtocolExtension } from './neighbors/neighbor.js';
import { ConfirmedFirstSelector } from './neighbors/neighbor-selector.js';
import { Neighbors } from './neighbors/neighbors.js';
import { PeerControl } from './peer-control.js';
import type { PeerParts } from './peer-parts.js';
import { type ReceivedDatagram, UdpGossip } from './udp/udp-gossip.js';

/** The source of a text: a neighbor's connection, another connection, or a datagram. */
type Source =
  | NeighborSource
  | { readonly from: string; readonly connection: Connection; readonly neighbor?: undefined }
  | ReceivedDatagram;

export class Peer extends BaseNode {
  readonly control: PeerControl;
  private readonly context: PeerContext;
  private readonly discovery: Discovery;
  private readonly neighbors: Neighbors;
  private readonly messages: MessageList;
  private readonly gossip: Gossip;
  private readonly repair: Repair;
  private readonly liveness: Liveness;
  private readonly selfCheck: SelfCheck;
  private readonly udpGossip: UdpGossip | undefined;
  private readonly files: FileSharing | undefined;
  private readonly console: PeerConsole;
  private readonly extensions: readonly ProtocolExtension[];
  private readonly statusTimer: Timer;
  private readonly intervalTimer: Timer;
  private readonly leaveTimer: Timer;
  private reports = 0;

  constructor(private readonly parts: PeerParts) {
    const { runtime, random, self, limits, settings, messageFormat, peerStore, signer } = parts;
    super(runtime, limits, limits.peerLinksMax, settings.livenessIntervalMs);
    const { timers, connections, log } = this;
    const selfId = formatAddress(self);
    const banList = new BanList(runtime, limits);
    const knownKeys = new KnownKeys({
      log,
      limits,
      ownFingerprint: signer?.fingerprint,
      peerStore,
      neighborWithKey: (fingerprint) => this.neighbors.neighborWithKey(fingerprint),
      moved: (from, to) => this.peerMoved(from, to),
      addressDisputed: (id) => addressVerifier.verify(addressOf(id)),
    });
    const base = { runtime, timers, connections, log, random, limits, settings, self, selfId };
    this.context = { ...base, messageFormat, banList, knownKeys, peerStore };
    const addressVerifier = new AddressVerifier(this.context, (id) =>
      this.discovery.addressVerified?.(id),
    );
    this.discovery = parts.discovery(this.context, {
      knownPeersChanged: () => this.neighbors.knownPeersChanged(),
      neighborIds: () => this.neighbors.ids(),
      verifyAddress: (id) => addressVerifier.verify(addressOf(id)),
      foundAfterPartition: (peers) => this.neighbors.foundAfterPartition(peers),
      namedByNeighbor: (peers) => this.neighbors.namedByNeighbor(peers),
      majorityOffered: () => this.liveness.indirectProbes.turnOn(this.neighbors.list()),
    });
    const selector = new ConfirmedFirstSelector(parts.neighborSelector, this.discovery);
    this.neighbors = new Neighbors(this.context, selector, this.discovery, {
      received: (text, source) => this.receive(text, source),
      added: (neighbor) => this.neighborAdded(neighbor),
      removed: (neighbor) => this.neighborRemoved(neighbor),
      disconnected: (neighbor) => this.liveness.disconnected(neighbor),
      reconnected: (neighbor) => this.liveness.reconnected(neighbor),
      needsPeers: (needsPeers) => this.discovery.setNeedsPeers(needsPeers),
      extensionsFor: (neighbor) =>
        this.extensions.flatMap((one) => one.extensionNameFor(neighbor) ?? []),
    });
    const hashCache = parts.hashCache ?? new MessageHashCache(limits.recentTextsMin);
    this.messages = new MessageList(limits, hashCache);
    this.repair = new Repair(this.context, this.messages, (neighbor, text) =>
      this.gossip.isWithheld(neighbor, text),
    );
    if (parts.udpGossip !== undefined) {
      const { udpGossip } = parts;
      this.udpGossip = new UdpGossip(this.context, this.messages, this.neighbors, udpGossip, {
        classicPeerFound: () => this.startGossip(),
        offenceCommitted: (offender, reason) => this.recordOffence(offender, reason),
        incompatible: (neighbor, reason) => this.neighbors.remove(neighbor, reason),
      });
    }
    this.files = parts.files && new FileSharing(this.context, parts.files);
    const lastNumber = parts.lastMessageNumber ?? 0;
    const targets = this.udpGossip ?? this.neighbors;
    this.gossip = new Gossip(this.context, this.messages, targets, lastNumber, {
      // The seeds may have listed it since the last peer list.
      unlistedLimitReached: () => this.discovery.refreshSoon(),
      isRequestedHistory: (id, stampMs) => this.repair.isRequestedHistory(id, stampMs),
      messageRefused: (id, offender, author) => {
        this.repair.messageRefused(id, offender?.id);
        this.udpGossip?.messageRefused(offender, author);
      },
      signatureInvalid: (offender) => this.recordOffence(offender, 'forged messages', true),
    });
    this.liveness = new Liveness(this.context, this.udpGossip !== undefined, {
      redial: (neighbor) => this.neighbors.redial(neighbor),
      answered: (neighbor) => {
        this.neighbors.answered(neighbor);
        addressVerifier.verify(neighbor.address);
      },
      dead: (neighbor) => this.removeDead(neighbor),
      aliveButDisconnected: (neighbor) =>
        this.neighbors.remove(neighbor, 'connection lost, but the peer answers'),
    });
    this.selfCheck = new SelfCheck(this.context, {
      seeds: () => (this.discovery.canRefresh ? this.discovery.registeredSeeds : []),
      isNeighbor: (id) => this.neighbors.get(id) !== undefined,
    });
    const { context, discovery, neighbors, messages, gossip, repair, udpGossip, files } = this;
    const { liveness } = this;
    const extensions = [udpGossip, liveness.indirectProbes, repair, discovery.extension, files];
    this.extensions = extensions.filter((one) => one !== undefined);
    const sending = { messages, gossip, repair, udpGossip };
    const all = { context, discovery, neighbors, files, liveness, ...sending };
    const leave = () => this.leave();
    this.console = new PeerConsole(all, parts, { leave, quit: () => this.stopping('quit') });
    this.control = new PeerControl(all, leave, () => this.scheduleWake());
    this.statusTimer = timers.create((nowMs) => this.writeStatus(nowMs));
    this.intervalTimer = timers.create((nowMs) => this.runIntervalTasks(nowMs));
    this.leaveTimer = timers.create(() => this.finishLeaving());
  }

  protected onStart(): void {
    const nowMs = this.runtime.monotonicMs();
    this.discovery.start();
    this.udpGossip?.start();
    this.files?.start();
    this.intervalTimer.set(nowMs + this.parts.settings.livenessIntervalMs);
    this.writeStatus(nowMs);
  }

  protected resetAfterPause(nowMs: number): void {
    this.liveness.resetAfterPause();
    this.selfCheck.resetAfterPause();
    this.discovery.resetAfterPause(nowMs);
  }

  protected onStop(reason: string): void {
    this.discovery.stop();
    this.files?.stop();
    this.gossip.flush();
    this.gossip.logMessageList();
    this.runtime.record({ event: 'stopped', reason });
    this.runtime.exit();
  }

  protected override identityMismatch({ from, fingerprint }: Connection): string | undefined {
    return this.context.knownKeys.acceptDialed(from, fingerprint);
  }

  protected onInputLine(line: string): void {
    this.console.handleLine(line);
  }

  // Messages

  protected override onBatchEnd(): void {
    this.gossip.forwardPending();
  }

  protected onMessage(connection: Connection, text: string): void {
    this.receive(text, { from: connection.from, connection });
  }

  protected override onDatagram(from: Address, bytes: Uint8Array): void {
    if (this.files !== undefined && isFileMessage(bytes)) {
      return this.files.readDatagram(from, bytes);
    }
    const datagram = this.udpGossip?.read(from, bytes);
    if (datagram !== undefined) this.receive(datagram.text, datagram);
  }

  /**
   * Handles texts from neighbors, from connections without a neighbor, and from datagrams.
   * Gossip comes first, because most texts are gossip.
   */
  private receive(text: string, source: Source): void {
    if (this.gossip.receiveCopy(text, source.neighbor)) return;
    const decoded = decode(text);
    if (!decoded.ok) {
      this.drop(decoded.error.reason, text, source.from);
      return this.handleInvalid(source);
    }
    const message = decoded.value;
    if (this.gossip.receive(text, message, source)) return;
    if (source.connection === undefined) {
      this.drop(`${message.kind} in a datagram`, text, source.from, source.bytes);
      return this.handleInvalid(source);
    }
    const isHandled =
      source.neighbor === undefined
        ? this.handleRequest(source.connection, message)
        : this.handleNeighborMessage(source.neighbor, message);
    if (isHandled || message.kind === 'extensions') return;
    if (message.kind !== 'liveness-request') {
      return this.drop(`${message.kind} at a peer`, text, source.from);
    }
    if (source.neighbor === undefined) this.control.probesAnswered += 1;
    this.selfCheck.livenessRequested(formatEndpoint(message.ip, message.port), message);
    this.replyToLivenessRequest(source.connection, message, this.parts.self);
  }

  /** Handles a message over a connection that belongs to no neighbor. */
  private handleRequest(connection: Connection, message: Message): boolean {
    if (message.kind === 'connect-request') {
      this.neighbors.handleRequest(connection, message);
    } else if (message.kind === 'connect-refused') {
      // The other end knows this address by another key, and says so before it closes.
      const { from: by } = connection;
      const { reason } = message;
      this.log.write({ event: 'neighbor-refused', neighbor: by, reason, by });
    } else if (message.kind === 'register' && this.discovery.sendPeerList !== undefined) {
      this.discovery.sendPeerList(connection, message.peer);
    } else {
      return false;
    }
    return true;
  }

  private handleNeighborMessage(neighbor: Neighbor, message: Message): boolean {
    if (message.kind === 'liveness-reply') {
      const own = formatEndpoint(message.ownIp, message.ownPort);
      this.context.knownKeys.recordClaim(own, neighbor.fingerprint);
      this.liveness.answered(neighbor);
    } else if (message.kind === 'connect-refused') {
      this.neighbors.remove(neighbor, `refused: ${message.reason}`);
    } else if (message.kind === 'extensions') {
      for (const one of this.extensions) {
        // An extension can remove the neighbor.
        const isNeighbor = this.neighbors.get(neighbor.id) === neighbor;
        if (isNeighbor) one.handleExtensions(neighbor, message.names);
      }
    } else {
      // Forward first: otherwise a message that is both requested and pending is sent twice (A9).
      if (message.kind === 'wanted') this.gossip.forwardPending();
      return this.extensions.some((one) => one.handleMessage(neighbor, message));
    }
    return true;
  }

  private handleInvalid({ connection, neighbor }: Source): void {
    if (connection === undefined) this.recordOffence(neighbor, 'invalid messages');
    // A classic program would wait minutes for an answer.
    else if (neighbor === undefined && !connection.isLineFramed) this.connections.close(connection);
  }

  private drop(reason: string, text: string, from: string, bytes = Buffer.byteLength(text)): void {
    this.log.recordDropped(reason, bytes, text, from);
  }

  // Neighbors

  private neighborAdded(neighbor: Neighbor): void {
    this.liveness.watch(neighbor);
    this.startGossip();
    if (this.parts.settings.startsEarly !== true || this.neighbors.isConnecting) return;
    // A classic program answers before it is ready, and a peer that dialed may be one of many.
    const isReady = ({ kind, isDialedByUs }: Neighbor) => kind === 'hearsay' && isDialedByUs;
    if ([...this.neighbors.list()].every(isReady)) this.gossip.skipFirstWait();
  }

  private startGossip(): void {
    this.gossip.startAutomaticMessages();
    this.repair.join();
  }

  private neighborRemoved(neighbor: Neighbor): void {
    this.liveness.unwatch(neighbor);
    this.gossip.neighborRemoved(neighbor);
    for (const one of this.extensions) one.neighborRemoved(neighbor);
    if (!this.neighbors.hasLeft) this.udpGossip?.neighborLost(neighbor.id);
  }

  /** The key of a known peer was found at another address. */
  private peerMoved(before: NodeId, peer: NodeId): void {
    const fingerprint = this.context.knownKeys.keyAt(peer) as string;
    this.runtime.record({ event: 'moved', peer, before, fingerprint });
    this.discovery.forgetAddress?.(before);
    const neighbor = this.neighbors.get(before);
    if (neighbor !== undefined) this.neighbors.remove(neighbor, 'moved');
  }

  /** Bans a neighbor after too many offences, or after one severe offence. */
  private recordOffence(offender: GossipTarget | undefined, reason: string, isSevere = false) {
    if (offender === undefined) return;
    const forMs = this.context.banList.recordOffence(offender.banKey, isSevere);
    if (forMs === undefined) return;
    this.runtime.record({ event: 'shut-out', peer: offender.id, reason, forMs });
    const neighbor = this.neighbors.get(offender.id);
    if (neighbor !== undefined) this.neighbors.remove(neighbor, 'shut out');
  }

  private removeDead(neighbor: Neighbor): void {
    this.reports += 1;
    this.neighbors.removeDead(neighbor);
    this.discovery.reportDead(neighbor.id);
  }

  private runIntervalTasks(nowMs: number): void {
    this.intervalTimer.set(nowMs + this.parts.settings.livenessIntervalMs);
    this.neighbors.retryLost();
    this.selfCheck.runChecks(nowMs);
  }

  // Leaving

  /** `/leave`: tells the seeds, closes all connections, and ends. */
  private leave(): void {
    if (this.leaveTimer.atMs !== undefined) return;
    this.gossip.flush();
    this.runtime.stopListening();
    this.runtime.record({ event: 'left', seeds: this.discovery.registeredSeeds });
    this.discovery.leave();
    this.neighbors.leave();
    this.leaveTimer.set(this.runtime.monotonicMs() + this.limits.leaveMs);
  }

  private finishLeaving(): void {
    this.connections.closeAll();
    this.stopping('left');
  }

  // Status

  /** Number of the last own message, to continue from after a restart. */
  get lastMessageNumber(): number {
    return this.gossip.lastNumber;
  }

  get neighborIds(): Iterable<NodeId> {
    return this.neighbors.ids();
  }

  private writeStatus(nowMs: number): void {
    this.statusTimer.set(nowMs + this.parts.settings.statusIntervalMs);
    this.recordStatus(this.status());
  }

  status(): RecordOf<'peer-status'> {
    const { made, received, duplicates, refused, sent } = this.gossip;
    return {
      event: 'peer-status',
      seeds: this.discovery.registeredSeeds,
      neighbors: [...this.neighbors.ids(), ...(this.udpGossip?.activeClassicPeers() ?? [])],
      struck: this.liveness.neighborsWithStrikes(),
      made,
      received,
      duplicates,
      refused,
      sent,
      ml: this.messages.size,
      reports: this.reports,
      links: this.connections.count,
      dropped: this.log.dropped,
      lost: this.connections.lostMessages,
    };
  }
}
