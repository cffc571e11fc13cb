/**
 * A peer: connects its parts, starts and ends them, and gives each text that it receives to the
 * part that handles it. Its clock, sockets and random numbers come from outside.
 */
import { type Address, formatAddress, formatEndpoint, type NodeId } from '@hearsay/common/address';
import { LIMITS, type Limits } from '@hearsay/common/limits';
import type { RecordOf } from '@hearsay/common/log/records';
import { BaseNode } from '@hearsay/common/node/base-node';
import type { Connection } from '@hearsay/common/node/connections';
import type { Contact } from '@hearsay/common/node/host-name';
import type { PeerStore } from '@hearsay/common/node/peer-store';
import type { Runtime } from '@hearsay/common/node/runtime';
import type { Timer } from '@hearsay/common/node/timers';
import { closedBy } from '@hearsay/common/options/node-options';
import { decode, encodeLivenessReply } from '@hearsay/common/protocol/codec';
import { isFileMessage } from '@hearsay/common/protocol/file-message';
import type { Message } from '@hearsay/common/protocol/message';
import type { Random } from '@hearsay/common/random';
import { Agent } from './agent/agent.js';
import type { AgentOptions } from './agent/agent-context.js';
import { AgentExtension } from './agent/agent-extension.js';
import { PeerConsole } from './console/peer-console.js';
import type { PeerContext } from './context.js';
import { MemberDiscovery } from './discovery/member-discovery.js';
import { MeshDiscovery } from './discovery/mesh-discovery.js';
import { NeighborLists } from './discovery/neighbor-lists.js';
import { SeedDiscovery } from './discovery/seed-discovery.js';
import { FileSharing, type FileSharingOptions } from './files/file-sharing.js';
import { Gossip } from './gossip/gossip.js';
import {
  datedFormat,
  literalFormat,
  numberedFormat,
  signedFormat,
} from './gossip/message-format.js';
import { MessageList } from './gossip/message-list.js';
import { Repair, type WithheldFilter } from './gossip/repair.js';
import { MessageHashCache } from './gossip/seen-messages.js';
import { Liveness } from './liveness/liveness.js';
import { livenessLog } from './liveness/liveness-log.js';
import { SelfCheck } from './liveness/self-check.js';
import { recordRefusedBy } from './neighbors/candidate-pool.js';
import type { Discovery, DiscoveryFactory } from './neighbors/discovery.js';
import type { ConnectionSource, Neighbor, ProtocolExtension } from './neighbors/neighbor.js';
import { Neighbors } from './neighbors/neighbors.js';
import { AddressVerifier } from './neighbors/probe.js';
import { completeSettings, type PeerSettings } from './settings/options.js';
import { limitsFor } from './settings/presets.js';
import { BanList } from './trust/ban-list.js';
import { KnownKeys } from './trust/known-keys.js';
import { type ReceivedDatagram, UdpGossip } from './udp/udp-gossip.js';

export interface PeerOptions extends AgentOptions {
  readonly runtime: Runtime;
  readonly random: Random;
  /** The address that other nodes use. */
  readonly self: Address;
  readonly limits?: Limits;
  /** The path that `/log` shows. */
  readonly logFile?: string | undefined;
  readonly settings?: Partial<PeerSettings>;
  /** Seeds to register with. Without seeds, peers are found through `neighbors` and `connect`. */
  readonly seeds?: readonly Contact[] | undefined;
  /** Peers to join through. */
  readonly connect?: readonly Contact[];
  /** Fixed neighbors. */
  readonly neighbors?: readonly Address[];
  /** Replaces the discovery that follows from the options above. */
  readonly discovery?: DiscoveryFactory;
  readonly peerStore?: PeerStore | undefined;
  /** Required with `transport: 'udp'`. */
  readonly udp?: UdpOptions | undefined;
  readonly files?: FileSharingOptions | undefined;
  /** Number of the last message before a restart. */
  readonly lastMessageNumber?: number | undefined;
  /** Shared by the peers of one process, if there are many. */
  readonly hashCache?: MessageHashCache | undefined;
}

interface UdpOptions {
  /** Random text from which the keys of the neighbors are derived. */
  readonly secret: string;
  /** Name in automatic messages. */
  readonly name: string;
  /** Offset of the local time zone from UTC at a time. */
  readonly utcOffsetMsAt: (wallMs: number) => number;
}

type Source = ConnectionSource | ReceivedDatagram;

export class Peer extends BaseNode {
  readonly agent: Agent;
  /** Called when the peer ends, before its last records. */
  onStopping: (() => void) | undefined;
  // The higher parts get this peer, and name in an interface which of these parts they use.
  readonly context: PeerContext;
  readonly discovery: Discovery;
  readonly neighbors: Neighbors;
  readonly messages: MessageList;
  readonly gossip: Gossip;
  readonly repair: Repair;
  readonly liveness: Liveness;
  readonly udpGossip: UdpGossip | undefined;
  readonly files: FileSharing | undefined;
  private readonly selfCheck: SelfCheck;
  private readonly agentExtension: AgentExtension;
  private readonly neighborLists: NeighborLists;
  private readonly console: PeerConsole;
  private readonly extensions: readonly ProtocolExtension[];
  private readonly statusTimer: Timer;
  private readonly intervalTimer: Timer;
  private readonly leaveTimer: Timer;
  private reports = 0;

  constructor(options: PeerOptions) {
    const { runtime, random, self, peerStore, signer, readSigned } = options;
    const settings = completeSettings(options.settings ?? {});
    const isLan = settings.preset === 'lan';
    const limits = limitsFor(settings, options.limits ?? LIMITS);
    super(runtime, limits, limits.peerLinksMax, settings.livenessIntervalMs);
    const udp = settings.transport === 'udp' ? options.udp : undefined;
    if (settings.transport === 'udp' && !udp) throw new Error("transport 'udp' needs `udp`");
    const { timers, connections, lookups, health, log } = this;
    const selfId = formatAddress(self);
    const banList = new BanList(runtime, limits);
    const knownKeys: KnownKeys = new KnownKeys({
      log,
      limits,
      ownFingerprint: signer?.fingerprint,
      isClosed: closedBy(settings) !== undefined,
      peerStore,
      neighborWithKey: (fingerprint) => this.neighbors.neighborWithKey(fingerprint),
      moved: (from, to) => this.peerMoved(from, to),
      addressDisputed: (id) => verifier.verify(id),
    });
    // With a spread, V8 would give each peer's context a shape of its own. That slows down every
    // message in a process with many peers.
    const context = {
      runtime,
      timers,
      connections,
      lookups,
      health,
      log,
      random,
      limits,
      settings,
      self,
      selfId,
      banList,
      knownKeys,
      peerStore,
    };
    this.context = context;
    if (isLan) health.scoreIntervalMs = settings.livenessIntervalMs;
    this.networkGate.name = settings.network;
    this.networkGate.allowsUnnamedSeeds =
      settings.network !== undefined && options.seeds !== undefined;
    connections.identityMismatch = (one) => knownKeys.acceptDialed(one.from, one.fingerprint);
    if (settings.logsLiveness) connections.observer = livenessLog(context);
    const verifier = new AddressVerifier(context, (id) => this.discovery.addressVerified?.(id));
    const createDiscovery = options.discovery ?? discoveryFor(options);
    this.discovery = createDiscovery(context, {
      knownPeersChanged: () => this.neighbors.knownPeersChanged(),
      neighborIds: () => this.neighbors.ids(),
      verifyAddress: (id) => verifier.verify(id),
      foundAfterPartition: (peers) => this.neighbors.foundAfterPartition(peers),
      namedByNeighbor: (peers) => this.neighbors.namedByNeighbor(peers),
      majorityOffered: () => this.liveness.suspicions?.turnOn(this.neighbors.list()),
    });
    this.neighbors = new Neighbors(context, this.discovery, {
      received: (text, source) => this.receive(text, source),
      added: (neighbor) => this.neighborAdded(neighbor),
      removed: (neighbor) => this.neighborRemoved(neighbor),
      disconnected: (neighbor) => {
        this.agentExtension.streams.neighborRemoved(neighbor);
        this.liveness.disconnected(neighbor);
      },
      reconnected: (neighbor) => this.liveness.reconnected(neighbor),
      extensionsFor: (neighbor) =>
        this.extensions.flatMap((one) => one.extensionNameFor(neighbor) ?? []),
    });
    const { discovery, neighbors } = this;
    this.neighborLists = new NeighborLists(context, discovery, neighbors);
    this.selfCheck = new SelfCheck(context, discovery, neighbors);
    this.liveness = new Liveness(context, neighbors, verifier, {
      struck: ({ id }) => this.agentExtension.members.list.accuse(id, 'suspect'),
      dead: (neighbor) => this.removeDead(neighbor),
    });

    const plainFormat = settings.format === 'literal' ? literalFormat : numberedFormat;
    const streamFormat = signer === undefined ? plainFormat : signedFormat(signer, readSigned);
    const format = udp === undefined ? streamFormat : datedFormat(udp.utcOffsetMsAt, udp.name);
    const hashCache = options.hashCache ?? new MessageHashCache(limits.recentTextsMin);
    const messages = new MessageList(limits, hashCache, peerStore);
    this.messages = messages;
    this.repair = new Repair(context, messages, format, (neighbor) => this.withheldFrom(neighbor));
    const fixed = options.neighbors ?? [];
    this.udpGossip =
      udp &&
      new UdpGossip(context, messages, neighbors, fixed, udp.secret, () => this.startGossip());
    this.files = options.files && new FileSharing(context, options.files);
    const { liveness, repair, udpGossip, files } = this;
    const targets = udpGossip ?? neighbors;
    this.gossip = new Gossip(context, this, format, targets, options.lastMessageNumber);

    const agent = new AgentExtension(this, options);
    const indirectProbes = liveness.suspicions ?? liveness.udpWitnesses;
    const offered = [udpGossip, indirectProbes, repair, discovery.extension, files];
    // The agent's `handleExtensions` needs to know whether the neighbor has streams.
    const all = [...offered, agent.streams, agent];
    this.agentExtension = agent;
    this.extensions = all.filter((one) => one !== undefined);
    const leave = () => this.leave();
    this.agent = new Agent(this, agent, leave, () => this.scheduleWake());
    this.console = new PeerConsole(this, options.logFile);
    this.statusTimer = timers.create(() => this.writeStatus());
    this.intervalTimer = timers.create((nowMs) => this.runIntervalTasks(nowMs));
    this.leaveTimer = timers.create(() => {
      connections.closeAll();
      this.stopping('left');
    });
  }

  protected onStart(): void {
    this.discovery.start();
    this.files?.start();
    this.agentExtension.start();
    this.intervalTimer.after(this.context.settings.livenessIntervalMs);
    this.writeStatus();
  }

  protected resetAfterPause(): void {
    this.liveness.resetAfterPause();
    this.selfCheck.resetAfterPause();
    this.agentExtension.members.list.resetAfterPause();
    this.agentExtension.members.unreached.forgetOwnFailures();
    this.discovery.resetAfterPause?.();
  }

  protected onStop(reason: string): void {
    this.onStopping?.();
    if (this.context.settings.preset === 'lan') this.leave();
    this.discovery.stop?.();
    this.files?.stop();
    this.agentExtension.stop();
    this.gossip.flush();
    this.gossip.listLog.writeNewest();
    this.runtime.record({ event: 'stopped', reason });
    this.runtime.exit();
  }

  protected onInputLine(line: string): void {
    this.console.handleLine(line);
  }

  // Messages

  protected override onBatchEnd(): void {
    this.gossip.forwardPending();
    this.agentExtension.flush();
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
    if (source.connection !== undefined && this.agentExtension.receive(text, source)) return;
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
    const isHandled =
      source.neighbor === undefined
        ? this.handleRequest(source.connection, message)
        : this.handleNeighborMessage(source.neighbor, message);
    if (isHandled || message.kind === 'extensions') return;
    if (message.kind !== 'liveness-request') {
      return this.log.recordDropped(`${message.kind} at a peer`, text, source.from);
    }
    this.selfCheck.livenessRequested(message, source);
    if (source.neighbor === undefined) this.agent.probesAnswered += 1;
    const { self, settings } = this.context;
    this.connections.send(source.connection, encodeLivenessReply(message, self, settings.format));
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
      const own = formatEndpoint(message.ownIp, message.ownPort);
      this.context.knownKeys.recordClaim(own, neighbor.fingerprint);
      this.liveness.answered(neighbor);
      this.agentExtension.oldNodes.look(neighbor);
    } else if (message.kind === 'connect-refused') {
      if (message.reason === 'leaving')
        this.agentExtension.members.neighborGone(neighbor.id, 'left');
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
      return this.extensions.some((one) => one.handleMessage?.(neighbor, message));
    }
    return true;
  }

  private handleInvalid({ connection, neighbor }: Source): void {
    if (connection === undefined) this.neighbors.recordOffence(neighbor, 'invalid messages');
    // A classic program would wait minutes for an answer.
    else if (neighbor === undefined && !connection.isLineFramed) this.connections.close(connection);
  }

  /** Repair must not show a neighbor what diffusion still holds back, or the agent hides. */
  private withheldFrom(neighbor: Neighbor): WithheldFilter {
    const { diffusion } = this.gossip;
    const isHidden = this.agentExtension.withheldFrom(neighbor);
    if (diffusion === undefined) return isHidden;
    return (text) => diffusion.isWaiting(neighbor, text) || isHidden?.(text) === true;
  }

  // Neighbors

  private neighborAdded(neighbor: Neighbor): void {
    this.liveness.watch(neighbor);
    this.agentExtension.oldNodes.look(neighbor);
    this.startGossip();
    if (!this.context.settings.startsEarly || this.neighbors.isConnecting) return;
    // The first message still waits if a neighbor is a classic program, which answers before it is
    // ready, or has dialed this peer, as more such peers may follow.
    const isReady = ({ kind, isDialedByUs }: Neighbor) => kind === 'hearsay' && isDialedByUs;
    if ([...this.neighbors.list()].every(isReady)) this.gossip.skipFirstWait();
  }

  private startGossip(): void {
    this.gossip.startAutomaticMessages();
    this.repair.join();
  }

  private neighborRemoved(neighbor: Neighbor): void {
    this.liveness.unwatch(neighbor);
    this.gossip.diffusion?.neighborRemoved(neighbor);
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

  private removeDead(neighbor: Neighbor): void {
    this.reports += 1;
    this.agentExtension.members.neighborGone(neighbor.id, 'dead');
    this.neighbors.removeDead(neighbor);
    this.discovery.reportDead?.(neighbor.id);
  }

  private runIntervalTasks(nowMs: number): void {
    this.intervalTimer.after(this.context.settings.livenessIntervalMs);
    this.udpGossip?.checkSilentPeers();
    this.neighbors.retryLost();
    this.selfCheck.runChecks(nowMs);
  }

  // Leaving

  /** `/leave`: tells the seeds, closes all connections, and ends. */
  private leave(): void {
    if (this.leaveTimer.isSet) return;
    this.gossip.flush();
    this.runtime.stopListening();
    this.runtime.record({ event: 'left', seeds: this.discovery.registeredSeeds });
    this.discovery.leave();
    this.agentExtension.leave();
    this.neighbors.leave();
    this.leaveTimer.after(this.limits.leaveMs);
  }

  // Status

  private writeStatus(): void {
    this.statusTimer.after(this.context.settings.statusIntervalMs);
    this.recordStatus(this.status());
  }

  status(): RecordOf<'peer-status'> {
    const { made, received, duplicates, refused, sent } = this.gossip;
    return {
      event: 'peer-status',
      seeds: this.discovery.registeredSeeds,
      neighbors: [...(this.udpGossip ?? this.neighbors).ids()],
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

function discoveryFor(options: PeerOptions): DiscoveryFactory {
  const { seeds, neighbors = [], connect = [] } = options;
  return (context, events) => {
    if (context.settings.overlay === 'mesh') return new MeshDiscovery(context, events, connect);
    if (seeds === undefined) return new MemberDiscovery(context, events, neighbors, connect);
    return new SeedDiscovery(context, events, seeds);
  };
}
