/**
 * The peer of the assignment. It does five things, and each has a section below:
 *
 * 1. It registers with a majority of the seeds, and merges their lists (`discovery/`).
 * 2. It connects to some of the listed peers, which become its neighbors (`neighbors/`).
 * 3. It gossips: it sends its own messages, and forwards each new message once (`gossip/`).
 * 4. It probes its neighbors with liveness requests (`liveness/`).
 * 5. It reports a neighbor to its seeds when three requests in a row are unanswered.
 *
 * Each text from another peer enters at `receive`. With the assignment's settings, all fields of
 * `variants` are undefined and the `service` is idle, so a reader can skip both. Marks such as A7
 * cite the rules in docs/learn/the-assignment.md.
 */

import { type Address, formatAddress, formatEndpoint, type NodeId } from '@hearsay/common/address';
import { LIMITS } from '@hearsay/common/limits';
import type { RecordOf } from '@hearsay/common/log/records';
import { BaseNode } from '@hearsay/common/node/base-node';
import type { Connection } from '@hearsay/common/node/connections';
import type { ConnectionId, ConnectionInfo } from '@hearsay/common/node/runtime';
import type { Service } from '@hearsay/common/node/service';
import { decode, encodeLivenessReply } from '@hearsay/common/protocol/codec';
import type { LivenessRequest, Message } from '@hearsay/common/protocol/message';
import { PeerConsole } from './console/peer-console.js';
import { createContext, type PeerContext } from './context.js';
import { NeighborLists } from './discovery/neighbor-lists.js';
import { SeedDiscovery } from './discovery/seed-discovery.js';
import { Gossip, type GossipParts } from './gossip/gossip.js';
import {
  literalFormat,
  type MessageFormat,
  numberedFormat,
  signedFormat,
} from './gossip/message-format.js';
import { MessageList } from './gossip/message-list.js';
import { Repair, type WithheldFilter } from './gossip/repair.js';
import { MessageHashCache } from './gossip/seen-messages.js';
import { Liveness } from './liveness/liveness.js';
import { livenessLog } from './liveness/liveness-log.js';
import { SelfCheck } from './liveness/self-check.js';
import { WatchRing } from './liveness/watch-ring.js';
import { recordRefusedBy } from './neighbors/candidate-pool.js';
import type { Discovery, DiscoveryEvents } from './neighbors/discovery.js';
import { Entrance } from './neighbors/entrance.js';
import type { ConnectionSource, Neighbor, ProtocolExtension } from './neighbors/neighbor.js';
import { Neighbors } from './neighbors/neighbors.js';
import { AddressVerifier } from './neighbors/probe.js';
import type { PeerOptions } from './peer-options.js';
import { completeSettings, isMesh, type PeerSettings, usesRing } from './settings/options.js';
import { limitsFor } from './settings/presets.js';
import type { ReceivedDatagram } from './variants/udp/udp-gossip.js';
import { discoveryWithoutSeeds, Variants } from './variants/variants.js';

export class Peer extends BaseNode {
  readonly context: PeerContext;
  readonly discovery: Discovery;
  readonly neighbors: Neighbors;
  readonly messages: MessageList;
  readonly gossip: Gossip;
  readonly repair: Repair;
  readonly liveness: Liveness;
  readonly variants: Variants;
  /** `ServicePeer` plugs the messaging service in here. */
  protected service: Service | undefined;
  /** Counts the liveness requests of nodes that are not neighbors. */
  protected probesAnswered = 0;
  private readonly ring: WatchRing | undefined;
  private readonly verifier: AddressVerifier;
  private readonly selfCheck: SelfCheck;
  private readonly neighborLists: NeighborLists;
  private readonly console: PeerConsole;
  private readonly extensions: readonly ProtocolExtension[];
  private readonly statusTimer = this.timers.create(() => this.writeStatus());
  private readonly intervalTimer = this.timers.create((nowMs) => this.runIntervalTasks(nowMs));
  private readonly leaveTimer = this.timers.create(() => {
    this.connections.closeAll();
    this.stopping('left');
  });
  private reports = 0;

  constructor(options: PeerOptions) {
    const { runtime, random, self, peerStore } = options;
    const settings = completeSettings(options.settings ?? {});
    const limits = limitsFor(settings, options.limits ?? LIMITS);
    super(runtime, limits, limits.peerLinksMax, settings.livenessIntervalMs);
    const { timers, connections, lookups, health, log, networkGate } = this;
    const node = { runtime, timers, connections, lookups, health, log, random, limits, self };
    const context = createContext(node, settings, {
      ownFingerprint: options.signer?.fingerprint,
      peerStore,
      neighborWithKey: (fingerprint) => this.neighbors.neighborWithKey(fingerprint),
      moved: (from, to) => this.peerMoved(from, to),
      addressDisputed: (id) => this.verifier.verify(id),
    });
    this.context = context;
    networkGate.name = settings.network;
    networkGate.allowsUnnamedSeeds = settings.network !== undefined && options.seeds !== undefined;
    this.verifier = new AddressVerifier(context, (id) => this.discovery.addressVerified?.(id));

    this.discovery = this.createDiscovery(options);
    this.neighbors = this.createNeighbors();
    this.liveness = this.createLiveness();
    const hashCache = options.hashCache ?? new MessageHashCache(limits.recentTextsMin);
    this.messages = new MessageList(limits, hashCache, peerStore);
    const { discovery, neighbors, liveness, messages } = this;
    this.variants = new Variants(context, messages, neighbors, options, () => this.startGossip());
    const format = this.variants.format ?? formatOf(settings, options);
    this.repair = new Repair(context, messages, format, (neighbor) => this.withheldFrom(neighbor));
    this.gossip = this.createGossip(format, options.lastMessageNumber);

    this.neighborLists = new NeighborLists(context, discovery, neighbors);
    this.selfCheck = new SelfCheck(context, discovery, neighbors);
    this.console = new PeerConsole(this, options.logFile);
    const indirectProbes = liveness.suspicions ?? liveness.udpWitnesses;
    const { udp, files } = this.variants;
    this.ring = usesRing(settings) ? new WatchRing(context, liveness) : undefined;
    const extensions = [udp, indirectProbes, this.ring, this.repair, discovery.extension, files];
    this.extensions = extensions.filter((one) => one !== undefined);
  }

  // 1. Register

  /** `discovery.start` sends the registrations. */
  protected onStart(): void {
    const everyMs = this.context.settings.livenessIntervalMs;
    if (this.ring) this.timers.beat = { firstMs: this.runtime.monotonicMs(), everyMs };
    this.discovery.start();
    this.variants.files?.start();
    this.service?.peerChanged('started');
    this.intervalTimer.aboutAfter(everyMs);
    this.writeStatus();
  }

  private createDiscovery(options: PeerOptions): Discovery {
    const { context } = this;
    const events: DiscoveryEvents = {
      // The lists of the seeds have been merged, so the peer can choose its neighbors.
      knownPeersChanged: () => this.neighbors.knownPeersChanged(),
      neighborIds: () => this.neighbors.ids(),
      verifyAddress: (id) => this.verifier.verify(id),
      foundAfterPartition: (peers) => this.neighbors.foundAfterPartition(peers),
      ended: (id) => this.neighbors.retryRarely(id),
      namedByNeighbor: (peers) => this.neighbors.namedByNeighbor(peers),
      majorityOffered: () => this.liveness.suspicions?.turnOn(this.neighbors.list()),
    };
    if (options.discovery !== undefined) return options.discovery(context, events);
    return options.seeds === undefined || isMesh(context.settings)
      ? discoveryWithoutSeeds(context, events, options)
      : new SeedDiscovery(context, events, options.seeds);
  }

  // 2. Connect

  private createNeighbors(): Neighbors {
    return new Neighbors(this.context, this.discovery, {
      received: (text, source) => this.receive(text, source),
      added: (neighbor) => this.neighborAdded(neighbor),
      removed: (neighbor) => this.neighborRemoved(neighbor),
      disconnected: (neighbor) => {
        this.service?.neighborChanged(neighbor, 'disconnected');
        this.liveness.disconnected(neighbor);
      },
      stalled: (id, hasClosed) => this.service?.dialStalled(id, hasClosed),
      doubted: (neighbor) => this.liveness.ask(neighbor),
      reconnected: (neighbor) => this.liveness.reconnected(neighbor),
      extensionsFor: (neighbor) => [
        ...this.extensions.flatMap((one) => one.extensionNameFor(neighbor) ?? []),
        ...(this.service?.extensionsFor(neighbor) ?? []),
      ],
    });
  }

  /** The peer probes each neighbor, and begins to gossip when it has the first. */
  private neighborAdded(neighbor: Neighbor): void {
    this.liveness.watch(neighbor);
    this.service?.neighborChanged(neighbor, 'added');
    this.startGossip();
    if (!this.context.settings.startsEarly || this.neighbors.isConnecting) return;
    // The first message still waits if a neighbor is a classic program, which answers before it is
    // ready, or has dialed this peer, as more such peers may follow.
    const isReady = ({ kind, isDialedByUs }: Neighbor) => kind === 'hearsay' && isDialedByUs;
    if ([...this.neighbors.list()].every(isReady)) this.gossip.skipFirstWait();
  }

  private neighborRemoved(neighbor: Neighbor): void {
    this.liveness.unwatch(neighbor);
    for (const one of this.extensions) one.neighborRemoved(neighbor);
    this.service?.neighborChanged(neighbor, 'removed');
    this.variants.neighborRemoved(neighbor);
  }

  /** With TLS, the key of a known peer was found at another address. */
  private peerMoved(before: NodeId, peer: NodeId): void {
    const fingerprint = this.context.knownKeys.keyAt(peer) as string;
    this.runtime.record({ event: 'moved', peer, before, fingerprint });
    this.discovery.forgetAddress?.(before);
    const neighbor = this.neighbors.get(before);
    if (neighbor !== undefined) this.neighbors.remove(neighbor, 'moved');
  }

  // 3. Gossip

  private createGossip(format: MessageFormat, lastNumber: number | undefined): Gossip {
    const { messages, repair, discovery, neighbors, variants } = this;
    const parts: GossipParts = {
      messages,
      repair,
      discovery,
      neighbors,
      format,
      targets: variants.udp ?? neighbors,
      diffusion: variants.diffusion,
      delivered: (message, line, sender) => this.service?.gossipReceived(message, line, sender),
    };
    return new Gossip(this.context, parts, lastNumber);
  }

  private startGossip(): void {
    this.gossip.startAutomaticMessages();
    this.repair.join();
  }

  /** Sends a text that the user has typed. @returns the problem if it cannot be sent. */
  sendTyped(text: string): string | undefined {
    // If the peer has no neighbors, repair spreads the message later.
    this.repair.join();
    const problem = this.gossip.publish(text);
    if (problem === undefined) this.service?.peerChanged('typed');
    return problem;
  }

  /** All input that had arrived is read, so it is known which neighbors lack the new messages. */
  protected override onBatchEnd(): void {
    this.gossip.forwardPending();
    this.service?.peerChanged('turn-ended');
  }

  /** Repair must not show a neighbor what diffusion still holds back, or the service hides. */
  private withheldFrom(neighbor: Neighbor): WithheldFilter {
    const { diffusion } = this.variants;
    const isHidden = this.service?.withheldFrom(neighbor);
    if (diffusion === undefined) return isHidden;
    return (text) => diffusion.isWaiting(neighbor, text) || isHidden?.(text) === true;
  }

  // 4. Probe

  private createLiveness(): Liveness {
    const { context } = this;
    if (context.settings.logsLiveness) this.connections.observer = livenessLog(context);
    return new Liveness(context, this.neighbors, this.verifier, {
      struck: (neighbor) => this.service?.neighborChanged(neighbor, 'suspect'),
      dead: (neighbor) => this.reportDead(neighbor),
    });
  }

  private answerProbe(request: LivenessRequest, source: ConnectionSource): void {
    const { self, settings } = this.context;
    this.selfCheck.livenessRequested(request, source);
    if (source.neighbor === undefined) this.probesAnswered += 1;
    this.connections.send(source.connection, encodeLivenessReply(request, self, settings.format));
    if (source.neighbor !== undefined) this.ring?.requested(source.neighbor);
  }

  private probeAnswered(neighbor: Neighbor, claimedAddress: NodeId): void {
    this.context.knownKeys.recordClaim(claimedAddress, neighbor.fingerprint);
    this.liveness.answered(neighbor);
    this.ring?.answered(neighbor);
    this.service?.neighborChanged(neighbor, 'answered');
  }

  protected resetAfterPause(): void {
    this.liveness.resetAfterPause();
    this.selfCheck.resetAfterPause();
    this.service?.peerChanged('resumed');
    this.discovery.resetAfterPause?.();
  }

  private runIntervalTasks(nowMs: number): void {
    this.intervalTimer.aboutAfter(this.context.settings.livenessIntervalMs);
    this.ring?.runRound(nowMs);
    this.variants.udp?.checkSilentPeers();
    this.neighbors.retryLost();
    this.selfCheck.runChecks(nowMs);
  }

  // 5. Report

  /** Removes a neighbor after its last strike, and lets `SeedDiscovery` send `Dead Node:…`. */
  private reportDead(neighbor: Neighbor): void {
    this.reports += 1;
    this.service?.neighborChanged(neighbor, 'dead');
    this.neighbors.removeDead(neighbor);
    this.discovery.reportDead?.(neighbor.id);
  }

  // Input

  protected onInputLine(line: string): void {
    this.console.handleLine(line);
  }

  override opened(id: ConnectionId, info: ConnectionInfo): void {
    super.opened(id, info);
    const connection = info.isAtEntrance ? this.connections.get(id) : undefined;
    if (connection === undefined) return;
    connection.handler = new Entrance(this.context, {
      connectRequested: (from) => this.neighbors.invite(from),
      listRequested: (one, from) => this.neighborLists.answer(one, from),
    });
  }

  /** A connection delivers here until `Neighbors.attach` makes it that of a neighbor. */
  protected onMessage(connection: Connection, text: string): void {
    this.receive(text, { from: connection.from, connection });
  }

  protected override onDatagram(from: Address, bytes: Uint8Array): void {
    const datagram = this.variants.readDatagram(from, bytes);
    if (datagram !== undefined) this.receive(datagram.text, datagram);
  }

  /**
   * Handles texts from neighbors, from connections without a neighbor, and from datagrams.
   * Gossip comes first, because most texts are gossip.
   */
  private receive(text: string, source: Source): void {
    if (this.gossip.receiveCopy(text, source.neighbor)) return;
    if (source.connection !== undefined && this.service?.receive(text, source)) return;
    const decoded = decode(text);
    if (!decoded.ok) {
      this.log.recordDropped(decoded.error, text, source.from);
      return this.handleInvalid(source);
    }
    const message = decoded.value;
    if (this.gossip.receive(text, message, source)) return;
    if (source.connection === undefined) {
      this.log.recordDropped(`${message.kind} in a datagram`, text, source.from, source.bytes);
      return this.handleInvalid(source);
    }
    if (message.kind === 'liveness-request') return this.answerProbe(message, source);
    const isHandled =
      source.neighbor === undefined
        ? this.handleRequest(source.connection, message)
        : this.handleNeighborMessage(source.neighbor, message);
    if (isHandled || message.kind === 'extensions') return;
    this.log.recordDropped(`${message.kind} at a peer`, text, source.from);
  }

  /** Handles a message over a connection that belongs to no neighbor. */
  private handleRequest(connection: Connection, message: Message): boolean {
    if (message.kind === 'connect-request') {
      this.neighbors.handleRequest(connection, message);
    } else if (message.kind === 'connect-refused') {
      // The other end knows this address by another key, and says so before it closes.
      recordRefusedBy(this.context, connection.from, message.reason);
    } else if (message.kind === 'register') {
      this.neighborLists.answer(connection, formatAddress(message.peer));
    } else {
      return false;
    }
    return true;
  }

  private handleNeighborMessage(neighbor: Neighbor, message: Message): boolean {
    if (message.kind === 'liveness-reply') {
      this.probeAnswered(neighbor, formatEndpoint(message.ownIp, message.ownPort));
    } else if (message.kind === 'connect-refused') {
      if (message.reason === 'leaving') this.service?.neighborChanged(neighbor, 'left');
      this.neighbors.remove(neighbor, `refused: ${message.reason}`);
      if (message.reason === 'leaving') this.discovery.peerLeft?.(neighbor.id);
    } else if (message.kind === 'extensions') {
      for (const one of [...this.extensions, this.service]) {
        // An extension can remove the neighbor.
        const isNeighbor = this.neighbors.get(neighbor.id) === neighbor;
        if (isNeighbor) one?.handleExtensions(neighbor, message.names);
      }
    } else {
      // Forward first: otherwise a message that is both requested and pending is sent twice (A9).
      if (message.kind === 'wanted') this.gossip.forwardPending();
      return this.extensions.some((one) => one.handleMessage?.(neighbor, message));
    }
    return true;
  }

  private handleInvalid({ connection, neighbor }: Source): void {
    if (connection === undefined) this.neighbors.recordOffence(neighbor, 'invalid messages');
    // A classic program would wait minutes for an answer.
    else if (neighbor === undefined && !connection.isLineFramed) this.connections.close(connection);
  }

  // Ending

  /** `/leave`: tells the seeds, closes all connections, and ends. */
  leave(): void {
    if (this.leaveTimer.isSet) return;
    this.gossip.flush();
    this.runtime.stopListening();
    this.runtime.record({ event: 'left', seeds: this.discovery.registeredSeeds });
    this.discovery.leave();
    this.service?.peerChanged('leaving');
    this.neighbors.leave();
    this.leaveTimer.after(this.limits.leaveMs);
  }

  protected onStop(reason: string): void {
    if (this.context.settings.leavesOnStop) this.leave();
    this.discovery.stop?.();
    this.variants.files?.stop();
    this.service?.peerChanged('stopped');
    this.gossip.flush();
    this.gossip.listLog.writeNewest();
    this.runtime.record({ event: 'stopped', reason });
    this.runtime.exit();
  }

  // Status

  private writeStatus(): void {
    this.statusTimer.aboutAfter(this.context.settings.statusIntervalMs);
    this.recordStatus(this.status());
  }

  status(): RecordOf<'peer-status'> {
    const { made, received, duplicates, refused, sent } = this.gossip;
    return {
      event: 'peer-status',
      seeds: this.discovery.registeredSeeds,
      neighbors: [...this.gossip.targets.ids()],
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

type Source = ConnectionSource | ReceivedDatagram;

function formatOf({ format }: PeerSettings, { signer, readSigned }: PeerOptions): MessageFormat {
  if (signer !== undefined) return signedFormat(signer, readSigned);
  return format === 'literal' ? literalFormat : numberedFormat;
}
