/**
 * Tells which processes can lie between an author and a subscriber, and whether anything has
 * hindered them. It knows the faults from the plan, and the links from the logs of the peers.
 */
import type { LogRecord } from '@hearsay/common/log/records';
import { faultGraceMs, type PeerMember } from '../cluster/cluster-member.js';
import type { SimulatedCluster } from '../cluster/simulated-cluster.js';
import type { Fault } from '../plans/plan.js';
import type { Excuse } from './excuses.js';
import type { Reachability } from './reachability.js';
import { meetingMs, type Troubles } from './troubles.js';

/** Both ends are virtual times. `untilMs` is infinite while the period lasts. */
interface Period {
  readonly sinceMs: number;
  untilMs: number;
}

/** One process of a peer. */
export class Station {
  readonly instance: PeerMember['instance'];
  readonly address: string;
  readonly startMs: number;
  /** A classic relay forwards only gossip, so it is no part of a path for the service. */
  readonly isClassic: boolean;
  /** The periods for which it has had each other process as a neighbor. */
  readonly links = new Map<Station, Period[]>();
  /** The periods in which its program has read no messages. */
  readonly pauses: Period[] = [];

  constructor(readonly peer: PeerMember) {
    this.instance = peer.instance;
    this.address = peer.id;
    this.startMs = peer.changedAtMs;
    this.isClassic = peer.isClassic;
  }

  get isLiar(): boolean {
    return this.instance?.tamper !== undefined;
  }

  get stays(): boolean {
    return !this.instance?.isDead && !this.instance?.isClosing;
  }

  /** The processes that have been its neighbors at some time since then. */
  neighborsSince(fromMs: number): Station[] {
    return [...this.links].flatMap(([other, periods]) =>
      (periods.at(-1) as Period).untilMs >= fromMs ? other : [],
    );
  }

  /** Its first neighbors. Their clocks tell other peers when this process has started. */
  get witnesses(): Station[] {
    const met = [...this.links].map(([other, [first]]) => [other, first?.sinceMs ?? 0] as const);
    const firstMs = Math.min(...met.map(([, atMs]) => atMs));
    return met.flatMap(([other, atMs]) => (atMs <= firstMs + meetingMs ? other : []));
  }

  /** Whether both processes have been each other's neighbors for that whole time. */
  wasLinkedTo(other: Station, fromMs: number, toMs: number): boolean {
    const covers = ({ sinceMs, untilMs }: Period) => sinceMs <= fromMs && untilMs > toMs;
    return Boolean(this.links.get(other)?.some(covers) && other.links.get(this)?.some(covers));
  }

  get isPaused(): boolean {
    return this.pauses.at(-1)?.untilMs === Infinity;
  }

  setReading(isReading: boolean, nowMs: number): void {
    endLast(this.pauses, nowMs);
    if (!isReading) this.pauses.push({ sinceMs: nowMs, untilMs: Infinity });
  }
}

export class Routes {
  private readonly stations = new Map<PeerMember['instance'], Station>();

  constructor(
    private readonly cluster: SimulatedCluster,
    private readonly troubles: Troubles,
    private readonly reachability: Reachability,
  ) {
    if (!cluster.plan.agent && !cluster.plan.maps && !cluster.lan) return;
    const add = (peer: PeerMember) => this.stations.set(peer.instance, new Station(peer));
    cluster.onPeerStarted.push(add);
    cluster.onClassicRelayStarted.push(add);
  }

  /** All processes that have ever run. This is empty unless the plan has a service. */
  get all(): Station[] {
    return [...this.stations.values()];
  }

  stationOf(instance: PeerMember['instance']): Station {
    return this.stations.get(instance) as Station;
  }

  recorded({ instance }: PeerMember, record: LogRecord): void {
    if (record.event !== 'neighbor' && record.event !== 'neighbor-lost') return;
    const station = this.stations.get(instance);
    if (station === undefined) return;
    for (const [other, periods] of station.links) {
      if (other.address !== record.neighbor) continue;
      endLast(periods, this.nowMs);
      if (other.instance?.isDead) endLast(other.links.get(station), this.nowMs);
    }
    const neighbor = this.cluster.memberAt(record.neighbor) as PeerMember | undefined;
    const other = this.stations.get(neighbor?.instance);
    if (record.event === 'neighbor-lost' || other === undefined) return;
    const period = { sinceMs: this.nowMs, untilMs: Infinity };
    station.links.getOrInsert(other, []).push(period);
  }

  /**
   * The two ends, and the relays through which a message of that time can have passed. A subscriber
   * takes a stream from its author if their link is sound. Otherwise any path can serve.
   */
  between(author: Station, reader: Station, sinceMs: number): Station[] {
    const ends = [author, reader];
    const isDirect =
      author.wasLinkedTo(reader, sinceMs - meetingMs, this.nowMs) &&
      ends.every((one) => one.stays) &&
      !this.isHindered(ends, sinceMs - faultGraceMs);
    // A liar can draw a subscriber away from any source.
    const liars = reader.neighborsSince(sinceMs).filter(({ isLiar }) => isLiar);
    if (isDirect) return [...ends, ...liars];
    const graph = this.graphSince(sinceMs);
    // A relay lies on a path between the ends unless one process separates it from both of them.
    let route = [...reachedFrom(ends, (one) => graph.get(one) ?? [])];
    for (const removed of route) {
      const reached = reachedFrom(ends, (one) => (one === removed ? [] : (graph.get(one) ?? [])));
      route = route.filter((one) => reached.has(one));
    }
    return [...new Set([...route, ...liars])];
  }

  /** A link counts for both ends, since a neighbor that restarts in time leaves no new record. */
  private graphSince(sinceMs: number): Map<Station, Station[]> {
    const graph = new Map(this.all.map((one) => [one, one.neighborsSince(sinceMs)]));
    for (const [one, neighbors] of graph)
      for (const other of neighbors)
        if (!graph.get(other)?.includes(one)) graph.get(other)?.push(one);
    return graph;
  }

  /**
   * The relays on the shortest path of honest processes with the service that has connected the two
   * for that whole time. This is undefined if there is no such path.
   */
  relayCount(author: Station, reader: Station, sinceMs: number): number | undefined {
    const counts = new Map([[author, -1]]);
    for (const [one, count] of counts) {
      for (const other of one.links.keys()) {
        if (counts.has(other) || !other.stays || other.isClassic || other.isLiar) continue;
        if (one.wasLinkedTo(other, sinceMs, this.nowMs)) counts.set(other, count + 1);
      }
    }
    return counts.get(reader);
  }

  /** Whether paths have connected the two processes, and each has led through a classic relay. */
  areSplitByClassicRelays(one: Station, other: Station): boolean {
    if (!this.cluster.plan.agent?.classic) return false;
    const graph = this.graphSince(0);
    const neighborsOf = (station: Station) => graph.get(station) ?? [];
    const withService = (station: Station) => (station.isClassic ? [] : neighborsOf(station));
    return (
      reachedFrom([one], neighborsOf).has(other) && !reachedFrom([one], withService).has(other)
    );
  }

  /** The excuse for two processes that classic relays alone may have connected since that time. */
  mayHaveOnlyLines(author: Station, reader: Station, sinceMs: number): Excuse | undefined {
    if (!this.cluster.plan.agent?.classic) return undefined;
    const route = this.between(author, reader, sinceMs);
    const others = route.filter(({ isClassic }) => !isClassic);
    if (others.length === route.length) return undefined;
    const hasOwnPath =
      this.relayCount(author, reader, sinceMs) !== undefined && !this.isHindered(others, sinceMs);
    return hasOwnPath ? undefined : 'only-classic-path';
  }

  /** The faults that have acted on these processes, or between them, within that time. */
  faultsOn(route: readonly Station[], fromMs: number, toMs = this.nowMs): Fault[] {
    return this.troubles.among(
      route.map(({ peer }) => peer),
      fromMs,
      toMs,
    );
  }

  /** Whether a fault, a late packet or a program that does not read has held these processes up. */
  isHindered(route: readonly Station[], fromMs: number, toMs = this.nowMs): boolean {
    if (this.faultsOn(route, fromMs, toMs).length > 0 || this.pausedMs(route, fromMs) > 0)
      return true;
    if (this.troubles.isNetworkBad && fromMs <= this.cluster.plan.forMs) return true;
    return route.some((one) =>
      route.some((other) => this.reachability.lateUntilMs(one.address, other.address) >= fromMs),
    );
  }

  /** For how long the programs of these processes have not read since that time, all together. */
  pausedMs(route: readonly Station[], fromMs: number): number {
    const lengthOf = ({ sinceMs, untilMs }: Period) =>
      Math.max(0, Math.min(untilMs, this.nowMs + 1) - Math.max(sinceMs, fromMs));
    return route.flatMap(({ pauses }) => pauses).reduce((sum, one) => sum + lengthOf(one), 0);
  }

  private get nowMs(): number {
    return this.cluster.simulator.nowMs;
  }
}

function endLast(periods: readonly Period[] | undefined, nowMs: number): void {
  const last = periods?.at(-1);
  if (last?.untilMs === Infinity) last.untilMs = nowMs;
}

function reachedFrom(starts: readonly Station[], nextOf: (one: Station) => readonly Station[]) {
  const reached = new Set(starts);
  for (const one of reached) for (const next of nextOf(one)) reached.add(next);
  return reached;
}
