/**
 * Builds the parts of a peer from its options, connects them, and starts and stops them. The events
 * that the assignment speaks of go to the abstract methods, which `Peer` implements.
 */
import type { Address } from '@hearsay/common/address';
import { LIMITS, withDefaults } from '@hearsay/common/limits';
import type { RecordOf } from '@hearsay/common/log/records';
import { BaseNode } from '@hearsay/common/node/base-node';
import type { Connection } from '@hearsay/common/node/connections';
import type { ConnectionId, ConnectionInfo } from '@hearsay/common/node/runtime';
import { PeerConsole } from './console/peer-console.js';
import { createContext, type PeerContext } from './context.js';
import { SeedDiscovery } from './discovery/seed-discovery.js';
import { Extensions } from './extensions.js';
import { Gossip, type GossipParts } from './gossip/gossip.js';
import { GossipGuard } from './gossip/gossip-guard.js';
import {
  literalFormat,
  type MessageFormat,
  numberedFormat,
  signedFormat,
} from './gossip/message-format.js';
import { MessageList } from './gossip/message-list.js';
import { Repair } from './gossip/repair.js';
import { MessageHashCache } from './gossip/seen-messages.js';
import { PEER_LIMITS } from './limits.js';
import { ExtendedLiveness } from './liveness/extended-liveness.js';
import { livenessLog } from './liveness/liveness-log.js';
import type { Discovery, DiscoveryEvents } from './neighbors/discovery.js';
import type { ConnectionSource, Neighbor } from './neighbors/neighbor.js';
import { Neighbors } from './neighbors/neighbors.js';
import { AddressVerifier } from './neighbors/probe.js';
import type { PeerOptions } from './peer-options.js';
import { completeSettings, isMesh, type PeerSettings } from './settings/options.js';
import { limitsFor } from './settings/presets.js';
import { DiffusingGossip } from './variants/udp/diffusing-gossip.js';
import { discoveryWithoutSeeds, Variants } from './variants/variants.js';

export abstract class WiredPeer extends BaseNode {
  readonly context: PeerContext;
  readonly discovery: Discovery;
  readonly neighbors: Neighbors;
  readonly messages: MessageList;
  readonly gossip: Gossip;
  readonly repair: Repair;
  readonly liveness: ExtendedLiveness;
  readonly variants: Variants;
  protected readonly extensions: Extensions;
  protected reports = 0;
  private readonly verifier: AddressVerifier;
  private readonly console: PeerConsole;
  private readonly statusTimer = this.timers.create(() => this.writeStatus());
  private readonly leaveTimer = this.timers.create(() => {
    this.connections.closeAll();
    this.stopping('left');
  });

  protected abstract register(): void;
  protected abstract knownPeersChanged(): void;
  protected abstract neighborAdded(neighbor: Neighbor): void;
  protected abstract reconnected(neighbor: Neighbor): void;
  protected abstract neighborRemoved(neighbor: Neighbor): void;
  protected abstract receive(text: string, source: ConnectionSource): void;
  protected abstract reportDead(neighbor: Neighbor): void;

  constructor(options: PeerOptions) {
    const { runtime, random, self, peerStore } = options;
    const settings = completeSettings(options.settings ?? {});
    const limits = limitsFor(settings, withDefaults(PEER_LIMITS, options.limits ?? LIMITS));
    super(runtime, limits, limits.peerConnectionsMax, settings.livenessIntervalMs);
    const { timers, connections, lookups, health, log, networkGate } = this;
    const node = { runtime, timers, connections, lookups, health, log, random, limits, self };
    const context = createContext(node, settings, {
      ownFingerprint: options.signer?.fingerprint,
      peerStore,
      neighborWithKey: (fingerprint) => this.neighbors.neighborWithKey(fingerprint),
      moved: (from, to) => this.extensions.peerMoved(from, to),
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
    const { neighbors, messages } = this;
    const now = { monotonicMs: runtime.monotonicMs(), wallMs: runtime.wallMs() };
    messages.restore(peerStore?.messages ?? [], now);
    this.variants = new Variants(context, messages, neighbors, options, () => {
      this.gossip.startAutomaticMessages();
      this.repair.join();
    });
    const format = this.variants.format ?? formatOf(settings, options);
    this.repair = new Repair(context, messages, format, (one) => this.extensions.withheldFrom(one));
    this.gossip = this.createGossip(format, options.lastMessageNumber);
    this.extensions = new Extensions(context, this);
    this.console = new PeerConsole(this, options.logFile);
  }

  private createDiscovery(options: PeerOptions): Discovery {
    const { context } = this;
    const events: DiscoveryEvents = {
      knownPeersChanged: () => this.knownPeersChanged(),
      neighborIds: () => this.neighbors.ids(),
      mayBeStranger: (id) =>
        !this.neighbors.has(id) && this.neighbors.dialer.formerMembers.soughtAt(id) !== undefined,
      verifyAddress: (id) => this.verifier.verify(id),
      foundAfterPartition: (peers) => this.neighbors.dialer.foundAfterPartition(peers),
      ended: (id, stayedMs) => this.neighbors.dialer.retryRarely(id, stayedMs),
      namedByNeighbor: (peers) => this.neighbors.dialer.namedByNeighbor(peers),
      majorityOffered: () => this.liveness.suspicions?.turnOn(this.neighbors.list()),
    };
    if (options.discovery !== undefined) return options.discovery(context, events);
    return options.seeds === undefined || isMesh(context.settings)
      ? discoveryWithoutSeeds(context, events, options)
      : new SeedDiscovery(context, events, options.seeds);
  }

  private createNeighbors(): Neighbors {
    return new Neighbors(this.context, this.discovery, {
      receive: (text, source) => this.receive(text, source),
      neighborAdded: (neighbor) => this.neighborAdded(neighbor),
      neighborRemoved: (neighbor) => this.neighborRemoved(neighbor),
      disconnected: (neighbor) => {
        this.extensions.service?.neighborChanged(neighbor, 'disconnected');
        this.liveness.disconnected(neighbor);
      },
      stalled: (id, hasClosed) => this.extensions.service?.dialStalled(id, hasClosed),
      doubted: (neighbor) => this.liveness.ask(neighbor),
      reconnected: (neighbor) => this.reconnected(neighbor),
      extensionsFor: (neighbor) => this.extensions.namesFor(neighbor),
    });
  }

  private createGossip(format: MessageFormat, lastNumber: number | undefined): Gossip {
    const { context, messages, repair, discovery, neighbors, variants } = this;
    // With UDP, the targets include the classic programs, which have no connection.
    const targets = variants.udp ?? neighbors;
    const parts: GossipParts = {
      messages,
      guard: new GossipGuard(context, { messages, repair, discovery, neighbors, targets }),
      format,
      targets,
      delivered: (message, line, sender) =>
        this.extensions.service?.gossipReceived(message, line, sender),
    };
    return variants.diffusion === undefined
      ? new Gossip(context, parts, lastNumber)
      : new DiffusingGossip(context, parts, lastNumber, variants.diffusion);
  }

  private createLiveness(): ExtendedLiveness {
    const { context } = this;
    if (context.settings.logsLiveness) this.connections.observer = livenessLog(context);
    const events = { reportDead: (neighbor: Neighbor) => this.reportDead(neighbor) };
    return new ExtendedLiveness(context, this.neighbors, events, this.verifier, (neighbor) =>
      this.extensions.service?.neighborChanged(neighbor, 'suspect'),
    );
  }

  // Events of the runtime

  protected onStart(): void {
    const everyMs = this.context.settings.livenessIntervalMs;
    if (this.extensions.ring) this.timers.beat = { firstMs: this.runtime.monotonicMs(), everyMs };
    this.register();
    this.extensions.start();
    this.writeStatus();
  }

  override opened(id: ConnectionId, info: ConnectionInfo): void {
    super.opened(id, info);
    const connection = info.isAtEntrance ? this.connections.get(id) : undefined;
    if (connection !== undefined) this.extensions.openedAtEntrance(connection);
  }

  /** A connection delivers here until `Neighbors.attach` makes it that of a neighbor. */
  protected onMessage(connection: Connection, text: string): void {
    this.receive(text, { from: connection.from, connection });
  }

  protected override onDatagram(from: Address, bytes: Uint8Array): void {
    this.extensions.receiveDatagram(from, bytes);
  }

  protected resetAfterPause(): void {
    this.liveness.resetAfterPause();
    this.extensions.resetAfterPause();
    this.discovery.resetAfterPause?.();
  }

  protected onInputLine(line: string): void {
    this.console.handleLine(line);
  }

  /** Sends a text that the user has typed. @returns the problem if it cannot be sent. */
  sendTyped(text: string): string | undefined {
    // If the peer has no neighbors, repair spreads the message later.
    this.repair.join();
    const problem = this.gossip.publish(text);
    if (problem === undefined) this.extensions.service?.peerChanged('typed');
    return problem;
  }

  // Ending

  /** `/leave`: tells the seeds, closes all connections, and ends. */
  leave(): void {
    if (this.leaveTimer.isSet) return;
    this.gossip.flush();
    this.runtime.stopListening();
    this.runtime.record({ event: 'left', seeds: this.discovery.registeredSeeds });
    this.discovery.leave();
    this.extensions.service?.peerChanged('leaving');
    this.neighbors.leave();
    this.leaveTimer.after(this.limits.leaveMs);
  }

  protected onStop(reason: string): void {
    if (this.context.settings.leavesOnStop) this.leave();
    this.discovery.stop?.();
    this.extensions.stop();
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

function formatOf({ format }: PeerSettings, { signer, readSigned }: PeerOptions): MessageFormat {
  if (signer !== undefined) return signedFormat(signer, readSigned);
  return format === 'literal' ? literalFormat : numberedFormat;
}
