/** A peer with the messaging service plugged in, as the command and the library run it. */

import { formatAddress, type NodeId } from '@hearsay/common/address';
import type { ServiceHost } from '@hearsay/common/node/service';
import type { Result } from '@hearsay/common/result';
import { Agent } from '@hearsay/service/agent';
import type { RedisServer } from '@hearsay/service/redis/redis-server';
import { MessagingService, type ServiceOptions } from '@hearsay/service/service';
import { failureAt } from '../liveness/refusals.js';
import type { Neighbor } from '../neighbors/neighbor.js';
import { recordOffence } from '../neighbors/offences.js';
import { livenessRequest, probeAddress } from '../neighbors/probe.js';
import { Peer } from '../peer.js';
import type { PeerOptions } from '../peer-options.js';
import { type PeerStart, preparePeer } from '../prepare-peer.js';
import type { PeerValues } from '../settings/options.js';
import { areAllDown, contactsOf, whyNotFirst } from './expected-peers.js';
import { InputLines } from './input-lines.js';
import { PeerFlood } from './peer-flood.js';
import { UnusableNames } from './unusable-names.js';

export type ServicePeerOptions = PeerOptions & ServiceOptions;

export function startPeer(values: PeerValues, start: PeerStart & ServiceOptions): ServicePeer {
  return new ServicePeer({ ...start, ...preparePeer(values, start) });
}

export class ServicePeer extends Peer {
  readonly service: MessagingService;
  readonly agent: Agent;
  readonly unusableNames: UnusableNames;
  readonly input = new InputLines(this);
  readonly siblings: readonly NodeId[];
  /** Called when the peer ends, before its last records. */
  onStopping: (() => void) | undefined;
  redis: RedisServer | undefined;
  private hasStopped = false;

  constructor(options: ServicePeerOptions) {
    super(options);
    this.unusableNames = new UnusableNames(options.connect ?? [], options.self.ip);
    this.siblings = options.siblings?.map(formatAddress) ?? [];
    this.service = new MessagingService(this.createHost(options), options);
    this.extensions.service = this.service;
    this.neighbors.dialer.formerMembers.own = {
      run: this.service.context.run,
      name: options.profile?.name,
      dataFile: options.mapStore?.data.fileId,
    };
    this.agent = new Agent(this.service);
  }

  private createHost({ listsItself }: PeerOptions): ServiceHost {
    const { context, discovery, neighbors, gossip, liveness } = this;
    const { formerMembers } = neighbors.dialer;
    return {
      context,
      neighbors: {
        get: (id) => neighbors.get(id),
        list: () => neighbors.list(),
        ids: () => gossip.targets.ids(),
        isJoining: () => discovery.isJoining === true || neighbors.isConnecting,
        whyNotFirst: () => whyNotFirst(this),
        missingName: () => (listsItself ? undefined : discovery.contacts?.missingName),
        areAllDown: () => areAllDown(this),
        contacts: () => contactsOf(this),
        failureAt: (id) => failureAt(context, id),
        registeredSeeds: () => discovery.registeredSeeds,
        listed: () => (discovery.usesSeeds === true ? discovery.knownPeers : []),
        refreshLists: () => discovery.refreshSoon(),
        introduce: (ids) => discovery.introduce?.(ids),
        ownMarks: () => formerMembers.ownMarks(),
        memberEnded: (id, identity) => formerMembers.ended(id, identity),
        memberIsAlive: (id, identity) => neighbors.has(id) || formerMembers.succeeded(id, identity),
        check: (neighbor: Neighbor) => liveness.ask(neighbor),
        requestReply: (neighbor: Neighbor) =>
          neighbor.sendLivenessRequest(livenessRequest(context)),
        accusedByOthers: (neighbor: Neighbor) => liveness.accusedByOthers(neighbor),
        confirmDead: (neighbor: Neighbor) => liveness.confirmDead(neighbor),
        probe: (to, answerTimeoutMs, done) => probeAddress(context, to, done, { answerTimeoutMs }),
      },
      flood: new PeerFlood(this),
      trust: {
        maySignFor: (author, key) => context.knownKeys.maySignFor(author, key),
        recordOffence: (neighbor: Neighbor, ...rest) =>
          recordOffence(context, neighbors, neighbor, ...rest),
        forgetKey: (address) => neighbors.dialer.forgetKey(address),
      },
      watchEvents: (isOn) => {
        this.isWatched = isOn;
      },
      leave: () => this.leave(),
    };
  }

  override lookedUp(host: string, ips: Result<readonly string[], string>): void {
    this.unusableNames.lookedUp(host, ips);
    super.lookedUp(host, ips);
  }

  override leave(): void {
    this.agent.handOver(() => super.leave());
  }

  protected override onStop(reason: string): void {
    const stop = () => {
      if (this.hasStopped) return;
      this.hasStopped = true;
      this.onStopping?.();
      super.onStop(reason);
    };
    // A peer that moves to another IP can reach no other member from the old one.
    const isMoving = reason === 'address-lost' || reason === 'name-unresolved';
    this.agent.handOver(stop, isMoving ? 0 : undefined);
  }

  // The library needs the rest to join and to leave without losing a message.

  /** Requests new peer lists if they lack this neighbor, whose rate limit is low until then. */
  lookUp(neighbor: NodeId): void {
    if (this.neighbors.get(neighbor)?.isUnlisted === true) this.discovery.refreshSoon();
  }

  /** Whether each seed has dialed back. Only after that does it name this peer to others. */
  get isListed(): boolean {
    return this.extensions.probesAnswered >= this.discovery.registeredSeeds.length;
  }

  /** Sends the messages that diffusion holds back. */
  flushGossip(): void {
    this.gossip.flush();
  }

  /** Whether the neighbors have acknowledged all datagrams. */
  get isAcknowledged(): boolean {
    return this.variants.udp?.acknowledgements.areOutstanding !== true;
  }

  get hasConnections(): boolean {
    return this.connections.count > 0;
  }
}
