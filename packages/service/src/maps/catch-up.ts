/**
 * Collects the facts by which readiness.ts decides whether this peer has caught up, and acts on the
 * decision. A peer tells its level in the notes of its maps, or in a `level` frame without maps.
 */

import type { NodeId } from '@hearsay/common/address';
import type { Connection } from '@hearsay/common/node/connections';
import type { Neighbor } from '@hearsay/common/node/service';
import type { ServiceContext } from '../context.js';
import type { Link } from '../link/link.js';
import type { Links } from '../link/links.js';
import type { ClassicNeighbors } from '../members/classic-neighbors.js';
import { isLive } from '../members/member-entry.js';
import type { Members } from '../members/members.js';
import { steps } from '../turn.js';
import type { MapCopy } from './map-copy.js';
import type { MapLink } from './map-link.js';
import {
  afterEvent,
  atStart,
  decide,
  type Facts,
  fetching,
  type LinkFacts,
  type ReadinessEvent,
  readyLevel,
  unknownLevel,
} from './readiness.js';
import type { Shortage } from './shortage.js';

/** The levels that the two ends have given without maps. */
interface Levels {
  own?: number | undefined;
  readonly said: number;
}

/** The facts about the maps that count for readiness. */
interface UsedMaps {
  readonly copy: MapCopy;
  readonly links: ReadonlyMap<Link, MapLink>;
  readonly shortage: Shortage;
  readonly progressMs: number;
}

export class CatchUp {
  /** Invariant: this is a result of the pure functions in readiness.ts, and is never edited. */
  private readiness = atStart;
  /** The member list of a closing neighbor may name live members that no neighbor can reach. */
  private hasMetClosing = false;
  private readonly levels = new WeakMap<Link, Levels>();
  /** The connections that have brought a liveness reply. Any offer of streams precedes that. */
  private readonly answered = new WeakSet<Connection>();
  /**
   * The connections whose neighbor has shown at some time that it has no maps. Invariant: that
   * neighbor got all its entries while it was connected, so this peer has missed none of them.
   */
  private readonly begunWithoutMaps = new WeakSet<Connection>();
  /** The time at which this peer offered streams only to hear the levels of its neighbors. */
  private askedMs = Number.NEGATIVE_INFINITY;
  private readonly warnings = new Set<string>();
  private isDue = false;
  private isWatching = false;
  private readonly startMs: number;
  /** The oldest process whose maps this peer has had: at first its own. */
  private eldest: Pick<LinkFacts, 'id' | 'startMs'>;

  /** @param usedMaps gives undefined until the maps are first used. */
  constructor(
    private readonly context: ServiceContext,
    private readonly members: Members,
    private readonly links: Links,
    private readonly classic: ClassicNeighbors,
    private readonly usedMaps: () => UsedMaps | undefined,
  ) {
    this.startMs = this.nowMs;
    this.eldest = { id: context.peer.selfId, startMs: this.startMs };
    context.turn.define(steps.readiness, () => this.flush());
    links.listeners.push({
      activated: () => this.changed(),
      opened: (link) => this.recordLevel(link, unknownLevel),
    });
  }

  get level(): number {
    return this.readiness.level;
  }

  /** The level that this peer names to its neighbors. */
  get namedLevel(): number {
    const { state, level } = this.readiness;
    const own = this.maps === undefined && state === 'caught up' ? readyLevel : level;
    return this.context.isClosing ? Math.min(own, readyLevel - 1) : own;
  }

  /** Why the peer has not caught up, if it has not. This changes nothing. */
  whyNot(): string | undefined {
    if (this.readiness.state === 'caught up')
      return this.context.life.lacksMaps ? fetching : undefined;
    // The last decision may be older than the events of this turn.
    const { state, reason, doubt } = decide(this.readiness, this.factsAt(this.nowMs));
    // A peer that gives up on a member is ready only when it has warned of that.
    return state === 'caught up' ? doubt : reason;
  }

  /** A reader of a map also waits after a reconnection, but not during a partition. */
  whyNotReadable(): string | undefined {
    const { links, maps, context } = this;
    const { level, reason, state, sources } = this.readiness;
    if (level === readyLevel) return undefined;
    if (links.open.size > 0 || !this.hasAllLinks) return reason;
    // A peer may have taken itself for the first member before its contacts were known.
    const [neighbor] = context.neighbors.ids();
    const hasHadNeighbor = neighbor !== undefined || this.members.hasMetAny;
    const isUntouched = !hasHadNeighbor && maps?.copy.replica.sum === 0;
    const problem = isUntouched ? context.neighbors.whyNotFirst() : undefined;
    if (problem !== undefined) return problem;
    // After a restart of the whole cluster, the first member can read its data file.
    const isRestarting =
      maps?.copy.isRestored && sources.size === 0 && context.neighbors.areAllDown();
    return state !== 'new' || isRestarting ? undefined : reason;
  }

  /** Whether no further neighbor is about to get a link. */
  get hasAllLinks(): boolean {
    const { context, members, links, classic } = this;
    return (
      members.isSettled &&
      context.neighbors.list().every((one) => links.open.has(one) || classic.has(one))
    );
  }

  // Events

  /** The neighbors or their maps have changed. A peer without streams does not wait for a turn. */
  changed(): void {
    this.isDue = this.links.isActive;
    if (this.isDue) this.context.turn.request(steps.readiness);
    else if (this.readiness.state !== 'caught up' && this.context.life.isConnected) this.update();
  }

  /** A user waits for readiness, so a new peer offers streams in order to hear the levels. */
  ask(): void {
    const { links, context, nowMs } = this;
    if (links.isActive || nowMs - this.startMs > context.peer.limits.lostSourceMs) return;
    this.askedMs = nowMs;
    this.apply('levels requested');
    links.activate();
  }

  mapsStarted(): void {
    this.apply('maps started');
    this.holdWorkIfBehind();
    this.changed();
  }

  neighborCloses(): void {
    this.hasMetClosing = true;
  }

  neighborAnswered({ connection }: Neighbor): void {
    if (connection !== undefined) this.answered.add(connection);
  }

  /** The neighbor has offered no streams, or has named a level without maps. */
  neighborLacksMaps({ connection }: Neighbor): void {
    if (connection !== undefined) this.begunWithoutMaps.add(connection);
  }

  /** @param said is undefined for the greeting. */
  heard(link: Link, said?: number): void {
    this.apply('neighbor heard');
    if (said !== undefined) {
      this.levels.set(link, { own: this.levels.get(link)?.own, said });
      this.neighborLacksMaps(link.neighbor);
      this.recordLevel(link, said);
    } else this.levels.set(link, { said: unknownLevel });
    this.tell(link);
    // The messages that follow a greeting arrive before the end of this turn.
    if (said === undefined) this.holdWorkIfBehind();
    this.changed();
  }

  /** A request to a role would have to wait at a neighbor that has not caught up. */
  recordLevel({ neighbor }: Link, level: number): void {
    if (level < readyLevel) this.context.starting.add(neighbor);
    else this.context.starting.delete(neighbor);
  }

  // Deciding

  private apply(event: ReadinessEvent): void {
    this.readiness = afterEvent(this.readiness, event, this.nowMs, this.context.peer.limits);
  }

  /** Decides if that is due, and then after each event until the peer is ready. */
  flush(): void {
    if (!this.isDue || this.context.isStopped) return;
    this.isDue = false;
    if (this.update() || this.isWatching) return;
    this.isWatching = true;
    const done = () => {
      this.isWatching = false;
    };
    this.context.turn.until(() => this.context.isStopped || this.update(), Infinity, done);
  }

  /** @returns whether nothing is left to wait for. */
  private update(): boolean {
    const { context, links, maps, nowMs } = this;
    const { turn, peer } = context;
    const before = this.readiness;
    this.readiness = decide(before, this.factsAt(nowMs));
    const { state, level, reason, doubt, waitingMs = Infinity, nextMs } = this.readiness;
    if (doubt !== undefined) this.warn('maps-incomplete', doubt);
    this.holdWorkIfBehind();
    if (level !== before.level && maps) this.context.turn.request(steps.maps);
    if (level !== before.level || state !== before.state)
      for (const link of links.open.values()) this.tell(link);
    const isReady = state === 'caught up' && (level === readyLevel || links.open.size === 0);
    if (isReady) this.warnings.clear();
    if (isReady || !links.isActive) return isReady;
    const progressMs = Math.max(waitingMs, maps?.progressMs ?? -Infinity);
    // Members may start in any order, so one that has found no other is patient for longer.
    const aloneMs = this.members.hasMetAny ? Infinity : this.startMs + peer.limits.lostSourceMs;
    const warningMs = Math.min(progressMs + peer.limits.unreadyWarningMs, aloneMs);
    if (nowMs >= warningMs) this.warn('not-ready', reason);
    for (const atMs of [nextMs, warningMs, this.offersAnsweredMs, context.life.joinEndMs])
      if (atMs !== undefined && atMs > nowMs) turn.lookAt(atMs);
    return false;
  }

  /**
   * A newcomer holds its program's work back until it has caught up. So does a peer that has taken
   * its network for the first, from the greeting of an older member until it has that one's maps.
   * A peer without room for the maps would wait forever, and has warned of that.
   */
  private holdWorkIfBehind(): void {
    const { context, links, maps, members } = this;
    const isOlder = ({ id, startMs }: LinkFacts) =>
      startMs < this.eldest.startMs && id !== this.eldest.id;
    const all = [...links.open.values()].map((link) => this.factsOf(link));
    for (const link of all) if (link.level >= readyLevel && isOlder(link)) this.eldest = link;
    const awaitsElder = all.some(
      (link) => link.level === unknownLevel && link.mayHaveBrought && isOlder(link),
    );
    const isNewcomer = maps !== undefined && this.readiness.state === 'new' && members.hasMetAny;
    context.life.setLacksMaps((awaitsElder || isNewcomer) && maps?.shortage.isOn !== true);
  }

  private factsAt(nowMs: number): Facts {
    const { context, links, maps, startMs } = this;
    const { neighbors } = context;
    const { entries, isActive } = this.members.list;
    const [first] = neighbors.ids();
    const contacts = neighbors.contacts();
    const isReached = (id: NodeId) => {
      const status = entries.get(id)?.status ?? 'dead';
      return neighbors.get(id) || status === 'left' || (isLive(status) && !this.hasMetClosing);
    };
    const absent = contacts.filter((id) => !isReached(id));
    // The connection to a former neighbor has cleared its failures, but it is not untried.
    const isSilent = (id: NodeId) => neighbors.isJoining() || this.members.hasMet(id);
    return {
      nowMs,
      startMs,
      limits: context.peer.limits,
      usesStreams: links.isActive,
      maps: maps === undefined ? 'unused' : maps.copy.replica.sum === 0 ? 'empty' : 'filled',
      links: [...links.open.values()].map((link) => this.factsOf(link)),
      hasHeardAll:
        maps && links.open.size > 0
          ? this.hasAllLinks
          : neighbors.list().every((one) => this.isHeard(one, nowMs)),
      isAlone: first === undefined,
      whyNotFirst: first === undefined ? this.whyNotFirst() : undefined,
      missingName: neighbors.missingName(),
      contactFailures: absent.flatMap(
        (id) => neighbors.failureAt(id) ?? (isSilent(id) ? 'no answer' : []),
      ),
      reachesNoContact: absent.length === contacts.length,
      hasUntriedContact: isActive && absent.some((id) => neighbors.failureAt(id) === undefined),
      hasDistantElder: contacts.some((id) => !neighbors.get(id) && this.isElder(id)),
    };
  }

  /** Whether a live member started so long before this peer that it has probably caught up. */
  private isElder(id: NodeId): boolean {
    const { list } = this.members;
    const run = list.liveAt(id)?.claim.profile.run ?? Infinity;
    return run < this.context.run - this.context.peer.limits.memberSettleMsMax;
  }

  /** A restarted peer without contacts may still be dialing the members that it remembers. */
  private whyNotFirst(): string | undefined {
    const { neighbors, life } = this.context;
    const isDialing = life.isConnecting && neighbors.isJoining();
    return (
      neighbors.whyNotFirst() ??
      (isDialing ? 'this peer is still looking for other peers' : undefined)
    );
  }

  private factsOf(link: Link): LinkFacts {
    const ofMaps = this.maps?.links.get(link);
    return {
      id: link.neighbor.id,
      startMs: link.startMs ?? Infinity,
      level: (this.maps ? ofMaps?.level : this.levels.get(link)?.said) ?? unknownLevel,
      hasEntries: Boolean(ofMaps?.said?.sum),
      mayHaveBrought: !this.begunWithoutMaps.has(link.connection),
      isLeftOut: ofMaps && this.maps?.shortage.concerns(ofMaps),
    };
  }

  /** Whether a neighbor has a link, or has shown that it will name no level. */
  private isHeard(neighbor: Neighbor, nowMs: number): boolean {
    const { links } = this;
    const { connection } = neighbor;
    if (neighbor.kind === 'classic' || links.open.has(neighbor)) return true;
    if (connection === undefined || nowMs < this.offersAnsweredMs) return false;
    if (this.begunWithoutMaps.has(connection)) return true;
    const isForUse = links.isActive && this.askedMs === -Infinity;
    return isForUse ? this.classic.has(neighbor) : this.answered.has(connection);
  }

  private get offersAnsweredMs(): number {
    return this.askedMs + this.context.peer.limits.memberSettleMs;
  }

  private tell(link: Link): void {
    const known = this.levels.get(link);
    const level = this.namedLevel;
    if (this.maps || !known || known.own === level) return;
    link.send({ type: 'level', level });
    known.own = level;
  }

  private warn(event: 'not-ready' | 'maps-incomplete', reason: string): void {
    if (this.warnings.has(event)) return;
    this.warnings.add(event);
    this.context.peer.runtime.record({ event, reason });
  }

  private get maps(): UsedMaps | undefined {
    return this.usedMaps();
  }

  private get nowMs(): number {
    return this.context.peer.runtime.monotonicMs();
  }
}
