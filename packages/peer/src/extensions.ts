/**
 * Passes a peer's events and messages to everything that goes beyond the assignment: repair, the
 * witnesses, the ring of a mesh, the variants, the peer's checks of itself, and the service.
 */
import { type Address, formatAddress, type NodeId } from '@hearsay/common/address';
import type { Connection } from '@hearsay/common/node/connections';
import type { Service } from '@hearsay/common/node/service';
import type { Timer } from '@hearsay/common/node/timers';
import { decode } from '@hearsay/common/protocol/codec';
import type { LivenessRequest, Message } from '@hearsay/common/protocol/message';
import type { PeerContext } from './context.js';
import { NeighborLists } from './discovery/neighbor-lists.js';
import type { Gossip } from './gossip/gossip.js';
import type { Repair, WithheldFilter } from './gossip/repair.js';
import type { ExtendedLiveness } from './liveness/extended-liveness.js';
import { SelfCheck } from './liveness/self-check.js';
import { WatchRing } from './liveness/watch-ring.js';
import { recordRefusedBy } from './neighbors/candidate-pool.js';
import type { Discovery } from './neighbors/discovery.js';
import { Entrance } from './neighbors/entrance.js';
import type { ConnectionSource, Neighbor, ProtocolExtension } from './neighbors/neighbor.js';
import type { Neighbors } from './neighbors/neighbors.js';
import { recordOffence } from './neighbors/offences.js';
import { usesRing } from './settings/options.js';
import type { Variants } from './variants/variants.js';

interface ExtendedParts {
  readonly discovery: Discovery;
  readonly neighbors: Neighbors;
  readonly gossip: Gossip;
  readonly repair: Repair;
  readonly liveness: ExtendedLiveness;
  readonly variants: Variants;
}

export class Extensions {
  /** `ServicePeer` plugs the messaging service in here. */
  service: Service | undefined;
  /** Counts the liveness requests of nodes that are not neighbors. */
  probesAnswered = 0;
  readonly ring: WatchRing | undefined;
  private readonly selfCheck: SelfCheck;
  private readonly neighborLists: NeighborLists;
  /** The extensions that this peer offers to its neighbors. */
  private readonly offered: readonly ProtocolExtension[];
  private readonly intervalTimer: Timer;

  constructor(
    private readonly context: PeerContext,
    private readonly parts: ExtendedParts,
  ) {
    const { discovery, neighbors, liveness, repair } = parts;
    const { udp, files } = parts.variants;
    this.neighborLists = new NeighborLists(context, discovery, neighbors);
    this.selfCheck = new SelfCheck(context, discovery, neighbors);
    this.ring = usesRing(context.settings) ? new WatchRing(context, liveness) : undefined;
    const indirectProbes = liveness.suspicions ?? liveness.udpWitnesses;
    const offered = [udp, indirectProbes, this.ring, repair, discovery.extension, files];
    this.offered = offered.filter((one) => one !== undefined);
    this.intervalTimer = context.timers.create((nowMs) => this.runIntervalTasks(nowMs));
  }

  start(): void {
    this.parts.variants.files?.start();
    this.service?.peerChanged('started');
    this.intervalTimer.aboutAfter(this.context.settings.livenessIntervalMs);
  }

  stop(): void {
    this.parts.variants.files?.stop();
    this.service?.peerChanged('stopped');
  }

  resetAfterPause(): void {
    this.selfCheck.resetAfterPause();
    this.service?.peerChanged('resumed');
  }

  private runIntervalTasks(nowMs: number): void {
    this.intervalTimer.aboutAfter(this.context.settings.livenessIntervalMs);
    this.ring?.runRound(nowMs);
    this.parts.variants.udp?.checkSilentPeers();
    this.parts.neighbors.dialer.retryLost();
    this.selfCheck.runChecks(nowMs);
  }

  // Neighbors

  namesFor(neighbor: Neighbor): string[] {
    return [
      ...this.offered.flatMap((one) => one.extensionNameFor(neighbor) ?? []),
      ...(this.service?.extensionsFor(neighbor) ?? []),
    ];
  }

  neighborAdded(neighbor: Neighbor): void {
    this.service?.neighborChanged(neighbor, 'added');
    this.parts.repair.join();
  }

  neighborRemoved(neighbor: Neighbor): void {
    for (const one of this.offered) one.neighborRemoved(neighbor);
    this.service?.neighborChanged(neighbor, 'removed');
    this.parts.variants.neighborRemoved(neighbor);
  }

  /** With TLS, the key of a known peer was found at another address. */
  peerMoved(before: NodeId, peer: NodeId): void {
    if (this.context.ways.has(before)) return;
    const fingerprint = this.context.knownKeys.keyAt(peer) as string;
    this.context.runtime.record({ event: 'moved', peer, before, fingerprint });
    this.parts.discovery.forgetAddress?.(before);
    const neighbor = this.parts.neighbors.get(before);
    if (neighbor !== undefined) this.parts.neighbors.remove(neighbor, 'moved');
  }

  /** Repair must not show a neighbor what diffusion still holds back, or the service hides. */
  withheldFrom(neighbor: Neighbor): WithheldFilter {
    const { diffusion } = this.parts.variants;
    const isHidden = this.service?.withheldLines;
    if (diffusion === undefined) return isHidden;
    return (text) => diffusion.isWaiting(neighbor, text) || isHidden?.(text) === true;
  }

  // Liveness

  requestAnswered(request: LivenessRequest, source: ConnectionSource): void {
    this.selfCheck.livenessRequested(request, source);
    if (source.neighbor !== undefined) return this.ring?.requested(source.neighbor);
    this.probesAnswered += 1;
    this.parts.neighbors.dialer.ways.requestArrived(request.timestamp);
  }

  /** With TLS, a reply ties the address in it to the neighbor's key. */
  addressClaimed(neighbor: Neighbor, address: NodeId): void {
    this.context.knownKeys.recordClaim(address, neighbor.fingerprint);
  }

  replyReceived(neighbor: Neighbor): void {
    this.ring?.answered(neighbor);
    this.service?.neighborChanged(neighbor, 'answered');
  }

  // Input

  /** Handles a message that the assignment does not have. @returns false if it is unexpected. */
  receive(message: Message, { neighbor, connection }: ConnectionSource): boolean {
    if (neighbor !== undefined) return this.handleNeighborMessage(neighbor, message);
    if (message.kind === 'connect-refused') {
      // The other end knows this address by another key, and says so before it closes.
      const { from, fingerprint } = connection;
      const refuser = this.context.knownKeys.addressOf(fingerprint) ?? from;
      recordRefusedBy(this.context, refuser, message.reason, from);
    } else if (message.kind === 'register') {
      this.neighborLists.answer(connection, formatAddress(message.peer));
    } else if (message.kind === 'extensions') {
      this.parts.neighbors.dialer.formerMembers.announced(connection, message.names);
    } else {
      return false;
    }
    return true;
  }

  private handleNeighborMessage(neighbor: Neighbor, message: Message): boolean {
    if (message.kind === 'connect-refused') {
      if (message.reason === 'leaving') this.service?.neighborChanged(neighbor, 'left');
      this.parts.neighbors.remove(neighbor, `refused: ${message.reason}`);
      if (message.reason === 'leaving') this.parts.discovery.peerLeft?.(neighbor.id);
    } else if (message.kind === 'extensions') {
      this.parts.neighbors.dialer.formerMembers.offered(neighbor.id, message.names);
      for (const one of [...this.offered, this.service]) {
        // An extension can remove the neighbor.
        const isNeighbor = this.parts.neighbors.get(neighbor.id) === neighbor;
        if (isNeighbor) one?.handleExtensions(neighbor, message.names);
      }
    } else {
      // Forward first: otherwise a message that is both requested and pending is sent twice (A9).
      if (message.kind === 'wanted') this.parts.gossip.forwardPending();
      return this.offered.some((one) => one.handleMessage?.(neighbor, message));
    }
    return true;
  }

  /** A datagram that the variants do not handle themselves must be gossip. */
  receiveDatagram(from: Address, bytes: Uint8Array): void {
    const { variants, gossip, neighbors } = this.parts;
    const datagram = variants.readDatagram(from, bytes);
    if (datagram === undefined) return;
    const { text, neighbor } = datagram;
    if (gossip.receiveCopy(text, neighbor)) return;
    const decoded = decode(text);
    if (decoded.ok && gossip.receive(text, decoded.value, datagram)) return;
    const { log } = this.context;
    if (decoded.ok)
      log.recordDropped(`${decoded.value.kind} in a datagram`, text, datagram.from, datagram.bytes);
    else log.recordDropped(decoded.error, text, datagram.from);
    recordOffence(this.context, neighbors, neighbor, 'invalid messages');
  }

  openedAtEntrance(connection: Connection): void {
    connection.handler = new Entrance(this.context, (one, from) =>
      this.neighborLists.answer(one, from),
    );
  }
}
