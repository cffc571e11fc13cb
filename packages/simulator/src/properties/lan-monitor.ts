/**
 * Checks what the members of a `lan` cluster tell their users about each other, and that they send
 * nothing to strangers.
 */
import type { MemberInfo } from '@hearsay/common/api';
import { isLive } from '@hearsay/service/members/member-entry';
import type { MemberEventName } from '@hearsay/service/types';
import {
  faultGraceMs,
  isRunning,
  type Member,
  type PeerMember,
  servicePeerOf,
} from '../cluster/cluster-member.js';
import type { SimulatedCluster } from '../cluster/simulated-cluster.js';
import type { SimulatedSocket } from '../network/simulated-socket.js';
import type { Excuse } from './excuses.js';
import type { Judging } from './judging.js';
import type { Property, UnmetProperty } from './properties.js';
import type { Reachability } from './reachability.js';
import type { Station } from './routes.js';
import { meetingMs } from './troubles.js';

/** The manual's time by which a congested link can delay the report of a death. */
export const congestionWaitMs = 120_000;

export class LanMonitor {
  /** For the current process of each member: the last event about each name. */
  private readonly lastEvents = new Map<PeerMember, Map<string, MemberEventName>>();
  /** For the same processes: when the last event about each address came. */
  private readonly eventMs = new Map<PeerMember, Map<string, number>>();

  constructor(
    private readonly cluster: SimulatedCluster,
    private readonly reachability: Reachability,
    private readonly checker: Judging,
  ) {
    cluster.onPeerStarted.push((peer, { agent }) => {
      this.lastEvents.set(peer, new Map());
      this.eventMs.set(peer, new Map());
      agent.listen((one) => {
        if ('member' in one) this.checkEvent(peer, one.event, one.member);
      });
    });
  }

  /** The name of the network is all that a stranger with the secret may learn. */
  sent({ owner, direction, counterpart }: SimulatedSocket, bytes: Uint8Array): void {
    const { cluster } = this;
    if (counterpart === undefined || !cluster.strangers.has(counterpart.owner)) return;
    const sender = cluster.memberAt(owner.id);
    const text = Buffer.from(bytes).toString().trim().slice(0, 50);
    if (sender === undefined || /^Network:[a-z]*$/.test(text)) return;
    // A member without a network name does not greet, so it sends its request before it is refused.
    const dialsUnaware = direction === 'out' && cluster.plan.lan?.network === undefined;
    if (dialsUnaware && cluster.strangers.get(counterpart.owner) === 'other-network') return;
    this.checker.report(
      'strangers-stay-out',
      [sender],
      `it sent "${text}" to ${counterpart.owner.id}`,
    );
  }

  /**
   * Member lists and last events that differ from the peers that run.
   * @param spared addresses of ended members that may still count as alive.
   */
  wrongLists(spared: readonly string[] = []): UnmetProperty[] {
    const living = this.cluster.running(this.cluster.peers);
    const expected = living.map(({ memberName, id }) => `${memberName} ${id} alive`).sort();
    return living.flatMap((peer): UnmetProperty[] => {
      const listed = servicePeerOf(peer.instance)
        .agent.members()
        .filter(({ status, address }) => isLive(status) && !spared.includes(address))
        .map(({ name, address, status }) => `${name} ${address} ${status}`);
      const lacking = expected.filter((one) => !listed.includes(one));
      const surplus = listed.filter((one) => !expected.includes(one));
      if (lacking.length + surplus.length === 0) return this.wrongLastEvents(peer, spared);
      const found = `its list lacks [${lacking.join(', ')}] and has [${surplus.join(', ')}]`;
      return [{ property: 'members-agree', members: [peer], found }];
    });
  }

  /** The addresses of ended members whose strikes a peer waives, if a narrow link explains that. */
  awaitedBehindNarrowLinks(): string[] {
    const { cluster } = this;
    const living = cluster.running(cluster.peers);
    return living.flatMap((peer) =>
      [...(peer.instance?.node.neighbors.list() ?? [])]
        .filter(({ id, patience }) => patience.isWaiting && !living.some((one) => one.id === id))
        .map(({ id }) => id)
        .filter((id) => this.mayShareNarrowLink(peer, id)),
    );
  }

  /** The narrow link of a third member counts only if the ended one could not refute the hint. */
  private mayShareNarrowLink(peer: PeerMember, address: string): boolean {
    // The member may have restarted at another address since.
    const ended = this.checker.routes.all.findLast((one) => one.address === address)?.peer;
    if (ended === undefined) return false;
    const { peers, simulator } = this.cluster;
    return (
      this.wasNarrow([peer, ended], simulator.nowMs - congestionWaitMs) ||
      this.wasNarrow(peers, ended.changedAtMs - faultGraceMs)
    );
  }

  private wasNarrow(members: readonly Member[], fromMs: number): boolean {
    return this.checker.troubles.among(members, fromMs).some(({ kind }) => kind === 'narrow');
  }

  private wrongLastEvents(peer: PeerMember, spared: readonly string[]): UnmetProperty[] {
    return this.cluster.peers.flatMap((other): UnmetProperty | [] => {
      if (spared.includes(other.id)) return [];
      const last = this.lastEvents.get(peer)?.get(other.memberName);
      const saysAlive = last === 'join' || last === 'update';
      if (other === peer || saysAlive === isRunning(other)) return [];
      const state = isRunning(other) ? 'runs' : 'has ended';
      const found = `${other.name} ${state}, but the last event about it is ${last ?? 'missing'}`;
      return { property: 'last-event-true', members: [peer, other], found };
    });
  }

  /** Whether a peer has heard of a member's present process, and lists it as alive. */
  private listsAsAlive(peer: PeerMember, other: PeerMember): boolean {
    // The entry may describe an earlier process of the member at the same address.
    const heardMs = this.eventMs.get(peer)?.get(other.id) ?? -Infinity;
    if (!isRunning(other) || heardMs < this.checker.routes.stationOf(other.instance).startMs)
      return false;
    const entry = servicePeerOf(peer.instance)
      .agent.members()
      .find(({ address }) => address === other.id);
    return entry?.name === other.memberName && entry.status === 'alive';
  }

  /** A firewall has dropped the peer's dials to the other, and it has had no neighbor to ask. */
  private isShutOut(peer: PeerMember, other: PeerMember): boolean {
    const { routes, troubles } = this.checker;
    const { nowMs } = this.cluster.simulator;
    const sinceMs = nowMs - meetingMs;
    const hasFirewall = troubles.among([other], sinceMs).some(({ kind }) => kind === 'firewall');
    const [station, hidden] = [routes.stationOf(peer.instance), routes.stationOf(other.instance)];
    // Only the peer may still count the two as neighbors, if their first connection has broken.
    const isGone = (one: Station) => one === hidden && !one.neighborsSince(nowMs).includes(station);
    return hasFirewall && station.neighborsSince(sinceMs).every(isGone);
  }

  private checkEvent(peer: PeerMember, event: MemberEventName, about: MemberInfo): void {
    const { peers, simulator } = this.cluster;
    this.lastEvents.get(peer)?.set(about.name, event);
    this.eventMs.get(peer)?.set(about.address, simulator.nowMs);
    const other = peers.find(({ memberName }) => memberName === about.name);
    const found = `it reports ${event} for ${about.name} at ${about.address}`;
    if (other === undefined) return this.checker.report('strangers-stay-out', [peer], found);
    const isCurrent = isRunning(other) && other.id === about.address;
    if (event === 'dead' && !isCurrent && this.listsAsAlive(peer, other))
      return this.checker.report('last-event-true', [peer, other], `${found}, which has moved`);
    // Silence looks like death, unless a third member still hears both.
    const { troubles, excuses } = this.checker;
    const mayMiss = this.reachability.mayMissEachOther(peer, other);
    if (!isCurrent || (mayMiss && !troubles.isMeshWhole(simulator.nowMs))) return;
    const fail = (property: Property, ownExcuse?: Excuse | false) => {
      const excuse = this.isShutOut(peer, other) ? 'alone-before-firewall' : ownExcuse;
      if (!excuses.accept(excuse)) this.checker.report(property, [peer, other], found);
    };
    if (event === 'dead') return fail('dead-if-unreachable');
    if (event !== 'suspect' || !simulator.firewalled.has(other.id)) return;
    // Any member may have raised the suspicion, and a short pause is enough for one.
    const maySuspect = (one: PeerMember) =>
      one.pausedUntilMs + faultGraceMs > simulator.nowMs ||
      this.reachability.mayMissEachOther(one, other);
    const hasQueue = this.wasNarrow(peers, simulator.nowMs - faultGraceMs);
    if (!peers.some(maySuspect)) fail('no-flapping', hasQueue && 'suspected-behind-firewall');
  }
}
