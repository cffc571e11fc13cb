/**
 * Decides whether this peer has the maps of its network, or knows that there are none. The decision
 * is a pure function of the last one and of the present facts, which `CatchUp` collects.
 *
 * Each peer tells its neighbors a level. It reaches `readyLevel` once it has the state of a
 * neighbor at that level. Without one, as in a new network, its level is one above the lowest of
 * its neighbors. So new peers that meet each other first still wait for the state of a member that
 * is up to three hops away. They also wait for a lost source and for contacts that may be running,
 * and warn if they give up on those.
 *
 * A closing peer names at most the level below `readyLevel`. Its neighbors close with it, so it may
 * have been cut off from later writes. A newcomer takes its state, but also hears all others.
 *
 * The level begins anew with the first use of maps, and whenever the last link closes. For its
 * users the peer stays caught up, unless it is cut off, meets a network that it has missed, or
 * is short of memory.
 */

import type { NodeId } from '@hearsay/common/address';
import { isAdmissionFailure } from '@hearsay/common/reasons';
import type { ServiceLimits } from '../limits.js';

/** A peer at this level has caught up. */
export const readyLevel = 3;
/** A neighbor has this level until this peer has its state. It is one below the lowest level. */
export const unknownLevel = -1;

export const fetching = 'this peer is still fetching the maps';
const awaitingNeighbors = 'this peer waits to hear from a neighbor that has caught up';
const sourceLost = 'this peer has lost the neighbor with the maps before they arrived';
const memoryShort = "this peer's memory cannot hold the maps";

export interface LinkFacts {
  readonly id: NodeId;
  readonly startMs: number;
  /** The neighbor's level when this peer last had its state, or else `unknownLevel`. */
  readonly level: number;
  readonly hasEntries: boolean;
  /** Whether the neighbor may have had those before it connected, so that this peer missed them. */
  readonly mayHaveBrought: boolean;
  /** Whether this peer has left out entries of the neighbor, for lack of memory. */
  readonly isLeftOut?: boolean | undefined;
}

export interface Facts {
  readonly nowMs: number;
  readonly startMs: number;
  readonly limits: ServiceLimits;
  readonly usesStreams: boolean;
  readonly maps: 'unused' | 'empty' | 'filled';
  readonly links: readonly LinkFacts[];
  /** Whether no further neighbor is about to name a level. */
  readonly hasHeardAll: boolean;
  readonly isAlone: boolean;
  /** Why a peer that is alone cannot be the first member. */
  readonly whyNotFirst: string | undefined;
  /** A name among the contacts that has no address. */
  readonly missingName: string | undefined;
  /** Why each contact that is not reached has failed, if it has, and whether those are all. */
  readonly contactFailures: readonly string[];
  readonly reachesNoContact: boolean;
  readonly hasUntriedContact: boolean;
  /** Whether a much older contact is alive but no neighbor. It may be over three hops away. */
  readonly hasDistantElder: boolean;
}

export interface Readiness {
  /**
   * - `new`: the peer may lack maps that its network had before it joined.
   * - `caught up`: it has those maps, or knows that there are none.
   * - `cut off`: it had caught up, and has since lost all neighbors while it expects some.
   */
  readonly state: 'new' | 'caught up' | 'cut off';
  /** Invariant: only a peer that has caught up has `readyLevel`. */
  readonly level: number;
  /** Why the peer has not caught up, or has not reached `readyLevel`. */
  readonly reason: string;
  /** Without an event, the next decision is due at this time. */
  readonly nextMs: number;
  /** The peer has just given up on a member that may have the maps, for this reason. */
  readonly doubt: string | undefined;
  /** Whether the peer declared itself caught up, and has fetched from no older member since. */
  readonly isFounder: boolean;
  /** Whether the peer has lost all links, or had no neighbor, since it last had `readyLevel`. */
  readonly wasAlone: boolean;
  /** When each neighbor whose entries have yet to arrive was last connected. */
  readonly sources: ReadonlyMap<NodeId, number>;
  /** The time since which the peer has had neighbors without having caught up. */
  readonly waitingMs: number | undefined;
  /**
   * The time at which this peer became ready although one of its contacts had not answered. A peer
   * without streams does so, because it cannot ask whether its network has maps.
   */
  readonly contactSkippedMs: number;
}

export const atStart: Readiness = {
  state: 'new',
  level: 0,
  reason: awaitingNeighbors,
  nextMs: Infinity,
  doubt: undefined,
  isFounder: false,
  wasAlone: false,
  sources: new Map(),
  waitingMs: undefined,
  contactSkippedMs: -Infinity,
};

export type ReadinessEvent =
  /** A user waits for readiness, and the peer has offered streams in order to hear the levels. */
  | 'levels requested'
  /** A neighbor has greeted this peer or has named its level, so streams are in use. */
  | 'neighbor heard'
  | 'maps started';

/** These events can make an earlier decision void. The next decision must follow soon. */
export function afterEvent(
  before: Readiness,
  event: ReadinessEvent,
  nowMs: number,
  { lostSourceMs }: ServiceLimits,
): Readiness {
  // Now that maps or streams are in use, a contact that was just skipped may have maps.
  const beginsAnew = event === 'levels requested' || nowMs - before.contactSkippedMs < lostSourceMs;
  const next: Readiness = beginsAnew
    ? { ...before, state: 'new', level: 0, contactSkippedMs: -Infinity }
    : before;
  return event === 'maps started' ? { ...next, level: 0, wasAlone: false } : next;
}

type Draft = { -readonly [Name in keyof Readiness]: Readiness[Name] };

export function decide(before: Readiness, facts: Facts): Readiness {
  const { nowMs, links, whyNotFirst } = facts;
  const next: Draft = { ...before, nextMs: Infinity, doubt: undefined };
  if (links.length === 0) {
    next.wasAlone ||= facts.isAlone || next.level > 0;
    next.level = 0;
  }
  if (facts.maps !== 'unused') noteSources(next, facts);
  const leftOut = links.filter(({ isLeftOut }) => isLeftOut).map(({ id }) => [id, nowMs] as const);
  if (leftOut.length > 0) {
    const sources = new Map([...next.sources, ...leftOut]);
    return { ...next, state: 'new', level: 0, reason: memoryShort, sources };
  }
  if (whyNotFirst !== undefined && next.state === 'caught up') next.state = 'cut off';
  if (whyNotFirst !== undefined) next.waitingMs = undefined;
  else if (next.state !== 'caught up') next.waitingMs ??= nowMs;
  const reason = whyNotFirst ?? advance(next, facts);
  next.reason = reason ?? awaitingNeighbors;
  if (reason !== undefined) return next;
  const linked = links.length > 0 && { level: readyLevel, wasAlone: false };
  return { ...next, state: 'caught up', waitingMs: undefined, sources: new Map(), ...linked };
}

/** A restarted first member is ready but empty, so the oldest source is the one that counts. */
function noteSources(next: Draft, { links, startMs, maps, nowMs, limits }: Facts): void {
  const sources = new Map([...next.sources].slice(-limits.countedNeighborsMax));
  next.sources = sources;
  for (const { level, id } of links) if (level !== unknownLevel) sources.delete(id);
  const holders = links.filter(({ hasEntries }) => hasEntries);
  const awaited = holders.filter(({ level }) => level === unknownLevel);
  const oldestMs = Math.min(
    ...awaited.map((one) => one.startMs),
    next.isFounder ? startMs : Infinity,
  );
  if (holders.some((link) => link.level >= readyLevel && link.startMs <= oldestMs)) {
    next.isFounder = false;
    return sources.clear();
  }
  for (const link of awaited) {
    const isOlder = next.isFounder && link.startMs < startMs;
    if (link.mayHaveBrought && (isOlder || maps === 'empty')) [next.state, next.level] = ['new', 0];
    if (next.state === 'new') sources.set(link.id, nowMs);
  }
}

/** Raises the level. @returns why the peer cannot reach `readyLevel` now. */
function advance(next: Draft, facts: Facts): string | undefined {
  const { links, maps, limits, nowMs } = facts;
  if (next.level === readyLevel || (next.state === 'caught up' && maps === 'unused'))
    return undefined;
  if (links.some(({ id }) => next.sources.has(id))) return fetching;
  if (next.sources.size > 0) {
    if (waitUntil(next, Math.max(...next.sources.values()) + limits.lostSourceMs, nowMs))
      return sourceLost;
    next.doubt = sourceLost;
  }
  const levels = links.map(({ level }) => level);
  if (Math.max(...levels) >= readyLevel) return undefined;
  const absence = next.state === 'new' ? awaitContacts(next, facts) : undefined;
  if (absence !== undefined) return absence;
  const lowest = facts.hasHeardAll ? Math.min(...levels) : unknownLevel;
  // The neighbors may wait for contacts that this peer has already outlived.
  const isBack = next.state !== 'new' && next.wasAlone && lowest !== unknownLevel;
  if (!isBack && lowest + 1 < readyLevel) {
    next.level = Math.max(next.level, lowest + 1);
    return awaitingNeighbors;
  }
  next.isFounder ||= next.state === 'new';
  return undefined;
}

/** @returns the reason while the peer waits for a contact that may be running with the maps. */
function awaitContacts(next: Draft, facts: Facts): string | undefined {
  const { limits, nowMs, missingName } = facts;
  // A misspelled name must not found an empty cluster, which a rolling update would take for whole.
  if (missingName !== undefined) {
    const fix = "correct the name, or list the first member's own address in its --connect";
    return `this peer cannot find its cluster, because ${missingName} has no address: ${fix}`;
  }
  const failures = facts.contactFailures.filter(
    (failure) => !['refused', 'self', 'classic'].includes(failure),
  );
  const waitFor = (forMs: number) => waitUntil(next, (next.waitingMs as number) + forMs, nowMs);
  // Outside a mesh, a peer tries its contacts one after another, and may never need them all.
  if (failures.length === 0)
    return (facts.hasUntriedContact || facts.hasDistantElder) && waitFor(limits.memberSettleMsMax)
      ? awaitingNeighbors
      : undefined;
  const reason = `this peer cannot connect to a peer that may have the maps (${failures[0]})`;
  if (!facts.usesStreams) {
    // A contact that refuses a duplicate is usually dialing this peer itself.
    if (failures.includes('duplicate') && waitFor(limits.stallMs)) return reason;
    if (failures.some((failure) => failure !== 'full')) next.contactSkippedMs = nowMs;
    return undefined;
  }
  const isShutOut = facts.reachesNoContact || failures.some(isAdmissionFailure);
  if (waitFor(isShutOut ? limits.lostSourceMs : limits.silentContactMs)) return reason;
  next.doubt ??= reason;
  return undefined;
}

/** Schedules the next decision for the end of a wait. @returns whether the wait goes on. */
function waitUntil(next: Draft, endMs: number, nowMs: number): boolean {
  if (nowMs < endMs) next.nextMs = endMs;
  return nowMs < endMs;
}
