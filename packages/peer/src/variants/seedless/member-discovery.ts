/**
 * Discovery without seeds: fixed neighbors (`--neighbors`), and members of the network
 * (`--connect`). A member answers a registration like a seed, with its own neighbors, which can be
 * asked in turn. With fixed neighbors only, the peer looks for no others.
 */
import {
  type Address,
  addressOf,
  formatAddress,
  type NodeId,
  parseNodeIds,
} from '@hearsay/common/address';
import type { Contact } from '@hearsay/common/node/host-name';
import { OneShotRequest, type OneShotRequestOutcome } from '@hearsay/common/node/one-shot-request';
import type { Timer } from '@hearsay/common/node/timers';
import { encode } from '@hearsay/common/protocol/codec';
import type { PeerContext } from '../../context.js';
import type { Discovery, DiscoveryEvents } from '../../neighbors/discovery.js';
import { IslandBridges } from './island-bridges.js';
import { JoinAddresses } from './join-addresses.js';

export class MemberDiscovery implements Discovery {
  readonly canRefresh = true;
  readonly registeredSeeds: readonly NodeId[] = [];
  readonly fixedIds: readonly NodeId[];
  private readonly members: JoinAddresses;
  private readonly bridges: IslandBridges;
  private readonly bridgeTimer: Timer;
  private readonly known: Set<NodeId>;
  private readonly retryTimer: Timer;
  private readonly earlyRetryTimer: Timer;
  private askedAtMs = Number.NEGATIVE_INFINITY;
  private request: OneShotRequest | undefined;
  /** Only the first of several failures is logged. */
  private wasUnanswered = false;
  private needsPeers = true;

  /** @param members the peers to join through. */
  constructor(
    private readonly context: PeerContext,
    private readonly events: DiscoveryEvents,
    fixedNeighbors: readonly Address[],
    members: readonly Contact[],
  ) {
    const { timers } = context;
    this.members = new JoinAddresses(context, members, {
      neighborIds: () => events.neighborIds(),
      resolved: (added) => this.resolved(added),
      removed: (id) => {
        this.reportDead(id);
        this.bridges.forget(id);
      },
    });
    this.bridges = new IslandBridges(context, events);
    this.bridgeTimer = timers.create(() => this.bridges.build(this.members.idsByName));
    // A member must first be asked for its neighbors. Otherwise all new peers would connect to it
    // alone.
    this.known = new Set(fixedNeighbors.map(formatAddress));
    this.fixedIds = [...this.known];
    this.retryTimer = timers.create(() => this.retry());
    this.earlyRetryTimer = timers.create(() => this.requestPeers());
  }

  start(): void {
    this.members.start();
    this.retry();
  }

  get knownPeers(): readonly NodeId[] {
    return [...this.known];
  }

  get contacts() {
    const { ids, isAnswered, missingName } = this.members;
    return { ids: [...this.fixedIds, ...ids], isAnswered, missingName };
  }

  get isJoining(): boolean {
    return this.request !== undefined && this.known.size === 0;
  }

  knows(id: NodeId): boolean {
    return this.known.has(id);
  }

  describe(): string[] {
    const members = this.members.describe();
    const named = new Set([...this.fixedIds, ...members]);
    if (named.size === 0) return ['no seeds: others join through this peer'];
    const how = members.length > 0 ? 'joined through' : 'fixed neighbors';
    return [`no seeds: ${how} ${[...named].join(' ')}`];
  }

  setNeedsPeers(needsPeers: boolean): void {
    if (needsPeers === this.needsPeers) return;
    this.needsPeers = needsPeers;
    this.members.setNeedsPeers(needsPeers);
    this.schedule();
  }

  /** Other peers can trigger a refresh, so it comes no sooner than a regular one could. */
  refreshSoon(): void {
    const { runtime, limits } = this.context;
    const soonMs = Math.max(runtime.monotonicMs(), this.askedAtMs + limits.refreshBackoffMsMax);
    if (!this.earlyRetryTimer.isSet) this.earlyRetryTimer.set(soonMs);
  }

  /** There are no seeds to notify; the peer is only removed from the list. */
  reportDead(deadPeer: NodeId): void {
    if (!this.isNamedByUser(deadPeer)) this.known.delete(deadPeer);
  }

  leave(): void {
    this.retryTimer.clear();
    this.earlyRetryTimer.clear();
    this.bridgeTimer.clear();
    this.members.stop();
    this.request?.cancel();
  }

  private isNamedByUser(id: NodeId): boolean {
    return this.fixedIds.includes(id) || this.members.ids.includes(id);
  }

  private resolved(added: readonly NodeId[]): void {
    if (added.length > 0 && this.needsPeers) this.requestPeers();
    // The last bridge needs an interval or two to become a neighbor.
    if (!this.bridgeTimer.isSet)
      this.bridgeTimer.after(2 * this.context.settings.livenessIntervalMs);
  }

  private requestPeers(): void {
    const members = this.members.ids;
    if (members.length === 0 || this.request !== undefined) return;
    const { random, self, runtime, limits } = this.context;
    this.askedAtMs = runtime.monotonicMs();
    // A stranger at the address of a former member would name the peers of its own cluster.
    const known = this.known.values().filter((id) => !this.events.mayBeStranger(id));
    const isFirst = members.every((id) => !this.known.has(id));
    const [chosen] = random.shuffle(isFirst ? members : [...members, ...known]);
    const id = chosen as NodeId;
    const request = {
      to: addressOf(id),
      text: encode({ kind: 'register', peer: self, isTagged: true }),
      isLineFramed: true,
      answerTimeoutMs: limits.registerAnswerMs,
      isAnswer: (text: string) => parseNodeIds(text) !== undefined,
    };
    this.request = new OneShotRequest(this.context, request, (outcome) => {
      this.request = undefined;
      this.handleAnswer(id, outcome);
    });
  }

  private handleAnswer(from: NodeId, outcome: OneShotRequestOutcome): void {
    const { selfId, log, runtime } = this.context;
    const list = outcome.kind === 'answered' ? parseNodeIds(outcome.text) : undefined;
    if (list === undefined) {
      const reason = outcome.kind === 'failed' ? outcome.reason : 'unanswered';
      if (!this.wasUnanswered) log.write({ event: 'connect-failed', neighbor: from, reason });
      this.wasUnanswered = true;
      this.context.connectFailures.setNewest(from, reason);
      // A classic peer sends no list, but accepts neighbors.
      const isSilent = reason === 'unanswered' || reason === 'handshake-timed-out';
      if (isSilent && this.known.size === 0) this.addPeers([from]);
      return;
    }
    this.wasUnanswered = false;
    if (this.known.size === 0) this.bridges.markJoined(from);
    const peers = list.filter((id) => id !== selfId);
    const newIds = [from, ...peers].filter((id) => id !== selfId && !this.known.has(id));
    if (newIds.length === 0) return;
    runtime.record({ event: 'list', peers, from });
    this.addPeers(newIds);
  }

  private addPeers(ids: readonly NodeId[]): void {
    for (const id of ids) this.known.add(id);
    this.forgetOldest(this.known.size - this.context.limits.peersPerListMax);
    this.events.knownPeersChanged();
  }

  /** Forgets the peers that were named first, because these are the most likely to be gone. */
  private forgetOldest(count: number): void {
    const neighbors = new Set(this.events.neighborIds());
    const others = this.known
      .values()
      .filter((id) => !this.isNamedByUser(id) && !neighbors.has(id))
      .toArray();
    for (const id of others.slice(0, Math.max(0, count))) this.known.delete(id);
  }

  private retry(): void {
    if (this.needsPeers) this.requestPeers();
    this.schedule();
    this.events.knownPeersChanged();
  }

  private schedule(): void {
    const { limits, settings, random } = this.context;
    const pauseMs = this.needsPeers ? limits.refreshBackoffMsMax : settings.livenessIntervalMs;
    this.retryTimer.after(random.jitter(pauseMs));
  }
}
