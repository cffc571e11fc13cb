/**
 * Decides whether this peer has the maps of its network, or knows that there are none.
 *
 * Each peer tells its neighbors a level: in its notes, or in a `level` frame while it has no maps.
 * It reaches `readyLevel` once it has the state of a neighbor at that level. Without one, as in
 * a new network, its level is one above the lowest of its neighbors. So new peers that meet each
 * other first still wait for the state of a member that is up to three hops away. They also wait
 * for a lost source and for contacts that may be running, and warn if they give up on those.
 *
 * The level begins anew with the first use of maps, and whenever the last channel closes. For its
 * users the peer stays caught up, unless it is cut off, or meets a network that it has missed.
 */

import type { NodeId } from '@hearsay/common/address';
import { BoundedMap } from '@hearsay/common/bounded-map';
import type { Connection } from '@hearsay/common/node/connections';
import type { Neighbor } from '@hearsay/common/node/service';
import type { Timer } from '@hearsay/common/node/timers';
import { isAdmissionFailure } from '@hearsay/common/reasons';
import type { ServiceContext } from '../context.js';
import type { Channel } from '../link/channel.js';
import type { Members } from '../members/members.js';
import type { Streams } from '../streams/streams.js';
import type { MapLink } from './map-link.js';
import type { Replica } from './replica.js';
import { pollMs, type Replication, readyLevel } from './replication.js';

const fetching = 'this peer is still fetching the maps';
const awaitingNeighbors = 'this peer waits to hear from a neighbor that has caught up';
const sourceLost = 'this peer has lost the neighbor with the maps before they arrived';

/** The levels that the two ends have given without maps. */
interface Levels {
  own?: number | undefined;
  readonly said: number;
  readonly fromMs: number;
  /** The neighbor exchanges no levels, so `said` is only an assumption. */
  readonly isAssumed?: true;
}

export class CatchUp {
  level = 0;
  /** This is undefined until the maps are first used. */
  private maps: { replica: Replica; replication: Replication; isRestored: boolean } | undefined;
  private state: 'new' | 'caught up' | 'cut off' = 'new';
  private reason = awaitingNeighbors;
  /** Whether the peer declared itself caught up, and has fetched from no older member since. */
  private isFounder = false;
  private wasAlone = false;
  private hasHadNeighbor = false;
  private readonly levels = new WeakMap<Channel, Levels>();
  /** These neighbors had no maps when they connected, so their later entries were not missed. */
  private readonly withoutMaps = new WeakSet<Connection>();
  /** A neighbor has answered over these connections, so any offer of streams has arrived too. */
  private readonly answering = new WeakSet<Connection>();
  /** When each neighbor whose entries have yet to arrive was last connected. */
  private readonly sources: BoundedMap<NodeId, number>;
  /** The time since which the peer has had neighbors without having caught up. */
  private waitingMs: number | undefined;
  /**
   * The time at which this peer became ready although one of its contacts had not answered. A peer
   * without streams does so, because it cannot ask whether its network has maps.
   */
  private contactSkippedMs = Number.NEGATIVE_INFINITY;
  /** The time at which this peer offered streams only to hear the levels of its neighbors. */
  private askedMs = Number.NEGATIVE_INFINITY;
  private readonly warnings = new Set<string>();
  /** The level that all neighbors were told, unless some were told another. */
  private toldLevel: number | undefined;
  private isDue = false;
  private readonly timer: Timer;

  constructor(
    private readonly context: ServiceContext,
    private readonly members: Members,
    private readonly streams: Streams,
    /** These neighbors will never get a channel. */
    private readonly oldNodes: { has(neighbor: Neighbor): boolean },
  ) {
    const { timers, limits } = context.peer;
    this.sources = new BoundedMap(limits.countedNeighborsMax);
    this.timer = timers.create(() => this.changed());
  }

  /** Why the peer has not caught up, if it has not. This sends nothing. */
  whyNot(): string | undefined {
    if (this.state !== 'caught up') this.update();
    return this.state === 'caught up' ? undefined : this.reason;
  }

  /** A reader of a map also waits after a reconnection, but not during a partition. */
  whyNotReadable(): string | undefined {
    const { streams, maps, context } = this;
    if (this.level === readyLevel) return undefined;
    if (streams.senders.size > 0 || !this.hasAllChannels) return this.reason;
    // A peer may have taken itself for the first member before its contacts were known.
    const isUntouched = !this.hasHadNeighbor && maps?.replica.sum === 0;
    const problem = isUntouched ? context.neighbors.whyNotFirst() : undefined;
    if (problem !== undefined) return problem;
    // After a restart of the whole cluster, the first member can read its data file.
    const isRestarting =
      maps?.isRestored && this.sources.size === 0 && context.neighbors.areAllDown();
    return this.state !== 'new' || isRestarting ? undefined : this.reason;
  }

  /** Whether no further neighbor is about to get a channel. */
  get hasAllChannels(): boolean {
    const { context, members, streams, oldNodes } = this;
    return (
      members.isSettled &&
      [...context.neighbors.list()].every((one) => streams.senders.has(one) || oldNodes.has(one))
    );
  }

  // Events

  /** The neighbors or their maps have changed. A peer without streams sets no timer. */
  changed(): void {
    this.isDue = true;
    this.hasHadNeighbor ||= [...this.context.neighbors.ids()].length > 0;
    if (this.streams.isActive) this.context.peer.runtime.requestBatchEnd();
    else if (this.state !== 'caught up' && this.context.hasJoined) this.update();
  }

  /** A user waits for readiness, so a new peer offers streams in order to hear the levels. */
  ask(): void {
    const { streams, context } = this;
    if (streams.isActive || this.nowMs - streams.startMs > context.peer.limits.lostSourceMs) return;
    [this.state, this.level, this.askedMs] = ['new', 0, this.nowMs];
    this.contactSkippedMs = -Infinity;
    streams.activate();
    this.changed();
  }

  /** Maps or streams have come into use, so a contact that was just skipped may have maps. */
  private awaitSkippedContacts(): void {
    if (this.nowMs - this.contactSkippedMs < this.context.peer.limits.lostSourceMs)
      [this.state, this.level] = ['new', 0];
    this.contactSkippedMs = -Infinity;
  }

  mapsStarted(maps: CatchUp['maps']): void {
    this.maps = maps;
    this.awaitSkippedContacts();
    this.level = 0;
    this.wasAlone = false;
    this.changed();
  }

  answered({ connection }: Neighbor): void {
    if (connection !== undefined) this.answering.add(connection);
    if (!this.streams.isActive) this.changed();
  }

  /** A neighbor that offers no streams has no maps. */
  offered(neighbor: Neighbor): void {
    if (neighbor.connection && !this.streams.senders.has(neighbor))
      this.withoutMaps.add(neighbor.connection);
    this.changed();
  }

  /** @param said is undefined for the greeting. */
  heard(channel: Channel, said?: number): void {
    this.awaitSkippedContacts();
    const known = this.levels.get(channel);
    if (said !== undefined) this.levels.set(channel, { own: known?.own, said, fromMs: -Infinity });
    else if (channel.can.exchangeLevels) this.levels.set(channel, { said: -1, fromMs: 0 });
    else {
      // An older version gives no level, but it sends a note at once if it has maps.
      const fromMs = this.nowMs + this.context.peer.limits.memberSettleMs;
      this.levels.set(channel, { said: readyLevel, fromMs, isAssumed: true });
    }
    if (said !== undefined && channel.neighbor.connection)
      this.withoutMaps.add(channel.neighbor.connection);
    this.tell(channel);
    this.changed();
  }

  /** This must run at the end of each turn. */
  flush(): void {
    const { streams, context } = this;
    if (!this.isDue || !streams.isActive || context.isStopped) return;
    this.isDue = false;
    this.update();
    if (this.toldLevel !== this.shownLevel) {
      this.toldLevel = this.shownLevel;
      for (const { channel } of streams.senders.values()) this.tell(channel);
    }
    if (streams.senders.size > 0 && this.level < readyLevel) this.timer.after(pollMs);
    else if (this.state !== 'caught up') this.timer.after(context.peer.limits.noteIntervalMs);
    const progressMs = this.maps?.replication.progressMs ?? -Infinity;
    const stalledMs = this.nowMs - Math.max(this.waitingMs ?? Infinity, progressMs);
    if (stalledMs > context.peer.limits.unreadyWarningMs) this.warn('not-ready', this.reason);
  }

  private tell(channel: Channel): void {
    const known = this.levels.get(channel);
    const level = this.shownLevel;
    if (this.maps || !known || known.own === level || known.isAssumed) return;
    if (channel.send({ type: 'level', level })) known.own = level;
    if (known.own !== this.toldLevel) this.toldLevel = undefined;
  }

  private get shownLevel(): number {
    return this.state === 'caught up' ? readyLevel : this.level;
  }

  // Deciding

  private update(): void {
    const { context, streams } = this;
    const [first] = context.neighbors.ids();
    const isAlone = first === undefined;
    if (streams.senders.size === 0) {
      this.wasAlone ||= isAlone || this.level > 0;
      this.level = 0;
    }
    this.noteSources();
    const problem = isAlone ? context.neighbors.whyNotFirst() : undefined;
    if (problem !== undefined && this.state === 'caught up') this.state = 'cut off';
    if (problem !== undefined) this.waitingMs = undefined;
    else if (this.state !== 'caught up') this.waitingMs ??= this.nowMs;
    const reason = problem ?? this.advance();
    this.reason = reason ?? awaitingNeighbors;
    if (reason !== undefined) return;
    this.state = 'caught up';
    this.waitingMs = undefined;
    this.sources.clear();
    this.warnings.clear();
    if (streams.senders.size === 0) return;
    this.level = readyLevel;
    this.wasAlone = false;
  }

  /** A restarted first member is ready but empty, so the oldest source is the one that counts. */
  private noteSources(): void {
    const { maps, streams } = this;
    const links = [...(maps?.replication.links.values() ?? [])];
    for (const { level, channel } of links)
      if (level >= 0) this.sources.delete(channel.neighbor.id);
    const holders = links.filter(({ said }) => said?.sum);
    const awaited = holders.filter(({ level }) => level < 0);
    const startOf = ({ channel }: MapLink) => channel.startMs ?? Infinity;
    const oldestMs = Math.min(...awaited.map(startOf), this.isFounder ? streams.startMs : Infinity);
    if (holders.some((link) => link.level >= readyLevel && startOf(link) <= oldestMs)) {
      this.isFounder = false;
      return this.sources.clear();
    }
    for (const link of awaited) {
      const { id, connection } = link.channel.neighbor;
      const isOlder = this.isFounder && startOf(link) < streams.startMs;
      const isNews = connection !== undefined && !this.withoutMaps.has(connection);
      if (isNews && (isOlder || maps?.replica.sum === 0)) [this.state, this.level] = ['new', 0];
      if (this.state === 'new') this.sources.set(id, this.nowMs);
    }
  }

  /** Raises the level. @returns why the peer cannot reach `readyLevel` now. */
  private advance(): string | undefined {
    const { context, streams, maps } = this;
    if (this.level === readyLevel || (this.state === 'caught up' && !maps)) return undefined;
    const channels = [...streams.senders.values()].map(({ channel }) => channel);
    if (channels.some(({ neighbor }) => this.sources.has(neighbor.id))) return fetching;
    if (this.sources.size > 0) {
      const lostMs = this.nowMs - Math.max(...this.sources.values());
      if (lostMs < context.peer.limits.lostSourceMs) return sourceLost;
      this.warn('maps-incomplete', sourceLost);
    }
    const levels = channels.map((channel) => this.levelAt(channel));
    if (Math.max(...levels) >= readyLevel) return undefined;
    const absence = this.state === 'new' ? this.awaitContacts() : undefined;
    if (absence !== undefined) return absence;
    const hasHeardAll =
      maps && channels.length > 0
        ? this.hasAllChannels
        : [...context.neighbors.list()].every((one) => this.hasOffered(one));
    const lowest = hasHeardAll ? Math.min(...levels) : -1;
    // The neighbors may wait for contacts that this peer has already outlived.
    const isBack = this.state !== 'new' && this.wasAlone && lowest >= 0;
    if (!isBack && lowest + 1 < readyLevel) {
      this.level = Math.max(this.level, lowest + 1);
      return awaitingNeighbors;
    }
    this.isFounder ||= this.state === 'new';
    return undefined;
  }

  private levelAt(channel: Channel): number {
    const { maps } = this;
    if (maps) return maps.replication.links.get(channel)?.level ?? -1;
    const { said = -1, fromMs = 0 } = this.levels.get(channel) ?? {};
    return this.nowMs >= fromMs ? said : -1;
  }

  private hasOffered(neighbor: Neighbor): boolean {
    const { streams, oldNodes, context } = this;
    if (streams.senders.has(neighbor) || neighbor.kind === 'classic') return true;
    if (neighbor.connection === undefined) return false;
    if (this.nowMs < this.askedMs + context.peer.limits.memberSettleMs) return false;
    if (this.withoutMaps.has(neighbor.connection)) return true;
    return streams.isActive && this.askedMs === -Infinity
      ? oldNodes.has(neighbor)
      : this.answering.has(neighbor.connection);
  }

  /** @returns the reason while the peer waits for a contact that may be running with the maps. */
  private awaitContacts(): string | undefined {
    const { neighbors, peer } = this.context;
    const { entries, isActive } = this.members.list;
    const contacts = neighbors.contacts();
    const isReached = (id: NodeId) =>
      neighbors.get(id) || (entries.get(id)?.status ?? 'dead') !== 'dead';
    const absent = contacts.filter((id) => !isReached(id));
    const failures = absent
      .flatMap((id) => neighbors.failureAt(id) ?? (neighbors.isJoining() ? 'no answer' : []))
      .filter((failure) => !['refused', 'self', 'classic'].includes(failure));
    const waitedMs = this.nowMs - (this.waitingMs as number);
    // Outside a mesh, a peer tries its contacts one after another, and may never need them all.
    const isUntried = isActive && absent.some((id) => neighbors.failureAt(id) === undefined);
    if (failures.length === 0)
      return isUntried && waitedMs < peer.limits.memberSettleMsMax ? awaitingNeighbors : undefined;
    const reason = `this peer cannot connect to a peer that may have the maps (${failures[0]})`;
    if (!this.streams.isActive) {
      // A contact that refuses a duplicate is usually dialing this peer itself.
      if (failures.includes('duplicate') && waitedMs < peer.limits.stallMs) return reason;
      if (failures.some((failure) => failure !== 'full')) this.contactSkippedMs = this.nowMs;
      return undefined;
    }
    const isShutOut = absent.length === contacts.length || failures.some(isAdmissionFailure);
    const patienceMs = isShutOut ? peer.limits.lostSourceMs : peer.limits.silentContactMs;
    if (waitedMs < patienceMs) return reason;
    return void this.warn('maps-incomplete', reason);
  }

  private warn(event: 'not-ready' | 'maps-incomplete', reason: string): void {
    if (this.warnings.has(event)) return;
    this.warnings.add(event);
    this.context.peer.runtime.record({ event, reason });
  }

  private get nowMs(): number {
    return this.context.peer.runtime.monotonicMs();
  }
}
