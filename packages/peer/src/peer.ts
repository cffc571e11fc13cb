/**
 * A peer: connects its parts, starts and ends them. It has no clock, sockets or randomness of its
 * own: these come from the runtime.
 */
import { type Address, addressOf, formatAddress, type NodeId } from '@hearsay/common/address';
import type { RecordOf } from '@hearsay/common/log/records';
import { BaseNode } from '@hearsay/common/node/base-node';
import type { Connection } from '@hearsay/common/node/connections';
import type { Timer } from '@hearsay/common/node/timers';
import { isFileMessage } from '@hearsay/common/protocol/file-message';
import { AgentExtension } from './agent/agent-extension.js';
import { PeerConsole } from './console/peer-console.js';
import type { PeerContext } from './context.js';
import type { Discovery } from './discovery/discovery.js';
import { NeighborLists } from './discovery/neighbor-lists.js';
import { FileSharing } from './files/file-sharing.js';
import { Gossip } from './gossip/gossip.js';
import type { GossipTarget } from './gossip/gossip-target.js';
import { MessageList } from './gossip/message-list.js';
import { Repair, type WithheldFilter } from './gossip/repair.js';
import { MessageHashCache } from './gossip/seen-messages.js';
import { Liveness } from './liveness/liveness.js';
import { LivenessLog } from './liveness/liveness-log.js';
import { AddressVerifier } from './liveness/liveness-probe.js';
import { SelfCheck } from './liveness/self-check.js';
import { MessageRouter } from './message-router.js';
import { BanList } from './neighbors/ban-list.js';
import { KnownKeys } from './neighbors/known-keys.js';
import type { Neighbor, ProtocolExtension } from './neighbors/neighbor.js';
import { ConfirmedFirstSelector } from './neighbors/neighbor-selector.js';
import { Neighbors } from './neighbors/neighbors.js';
import { PeerControl } from './peer-control.js';
import type { PeerParts } from './peer-parts.js';
import { UdpGossip } from './udp/udp-gossip.js';

export class Peer extends BaseNode {
  readonly control: PeerControl;
  /** Called when the peer ends, before its last records. */
  onStopping: (() => void) | undefined;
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
  private readonly agent: AgentExtension;
  private readonly router: MessageRouter;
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
    if (settings.logsLiveness === true) connections.observer = new LivenessLog(this.context);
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
      received: (text, source) => this.router.receive(text, source),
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
    this.repair = new Repair(this.context, this.messages, (neighbor) =>
      this.withheldFrom(neighbor),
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
      struck: ({ id }) => this.agent.members.list.accuse(id, 'suspect'),
      dead: (neighbor) => this.removeDead(neighbor),
      aliveButDisconnected: (neighbor) =>
        this.neighbors.remove(neighbor, 'connection lost, but the peer answers'),
    });
    this.selfCheck = new SelfCheck(this.context, {
      seeds: () => (this.discovery.canRefresh ? this.discovery.registeredSeeds : []),
      isNeighbor: (id) => this.neighbors.get(id) !== undefined,
    });
    const { context, discovery, neighbors, messages, gossip, repair, udpGossip, files } = this;
    const { liveness, selfCheck } = this;
    const recordOffence = this.recordOffence.bind(this);
    const agentParts = { discovery, neighbors, udpGossip, messages, repair };
    const agent = new AgentExtension(context, agentParts, parts, recordOffence);
    const offered = [udpGossip, liveness.indirectProbes, repair, discovery.extension, files, agent];
    const extensions = offered.filter((one) => one !== undefined);
    this.agent = agent;
    this.extensions = extensions;
    const routed = {
      context,
      neighborLists: new NeighborLists(context, discovery, () => neighbors.ids()),
      neighbors,
      gossip,
      liveness,
      selfCheck,
      agent,
      extensions,
    };
    this.router = new MessageRouter(routed, {
      livenessRequested: (connection, request, neighbor) => {
        if (neighbor === undefined) this.control.probesAnswered += 1;
        this.replyToLivenessRequest(connection, request, self);
      },
      offenceCommitted: recordOffence,
    });
    const sending = { messages, gossip, repair, udpGossip };
    const all = { context, discovery, neighbors, files, liveness, agent, ...sending };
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
    this.agent.start();
    this.intervalTimer.set(nowMs + this.parts.settings.livenessIntervalMs);
    this.writeStatus(nowMs);
  }

  protected resetAfterPause(nowMs: number): void {
    this.liveness.resetAfterPause();
    this.selfCheck.resetAfterPause();
    this.agent.members.list.resetAfterPause();
    this.discovery.resetAfterPause(nowMs);
  }

  protected onStop(reason: string): void {
    this.onStopping?.();
    this.discovery.stop();
    this.files?.stop();
    this.agent.stop();
    this.gossip.flush();
    this.gossip.listLog.writeNewest();
    this.runtime.record({ event: 'stopped', reason });
    this.runtime.exit();
  }

  protected override identityMismatch({ from, fingerprint }: Connection): string | undefined {
    return this.context.knownKeys.acceptDialed(from, fingerprint);
  }

  protected onInputLine(line: string): void {
    const { made } = this.gossip;
    this.console.handleLine(line);
    // A typed message never waits, but the library and the control socket yield to it.
    if (this.gossip.made > made) this.control.allowance.take();
  }

  // Messages

  protected override onBatchEnd(): void {
    this.gossip.forwardPending();
    this.agent.broadcasts.forwardPending();
  }

  protected onMessage(connection: Connection, text: string): void {
    this.router.receive(text, { from: connection.from, connection });
  }

  protected override onDatagram(from: Address, bytes: Uint8Array): void {
    if (this.files !== undefined && isFileMessage(bytes)) {
      return this.files.readDatagram(from, bytes);
    }
    const datagram = this.udpGossip?.read(from, bytes);
    if (datagram !== undefined) this.router.receive(datagram.text, datagram);
  }

  private withheldFrom(neighbor: Neighbor): WithheldFilter {
    const [first, second] = [this.gossip.withheldFrom(neighbor), this.agent.withheldFrom(neighbor)];
    return first && second ? (text) => first(text) || second(text) : (first ?? second);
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
    this.agent.members.neighborGone(neighbor.id, 'dead');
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
    this.agent.leave();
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
