/**
 * Plays users who set and delete keys of shared maps at random. Each value is the number of its
 * write, so the checks need only what users see, and nothing of how the replicas work.
 */
import type { MapChange } from '@hearsay/common/api';
import type { LogRecord } from '@hearsay/common/log/records';
import { Random } from '@hearsay/common/random';
import type { Agent } from '@hearsay/service/agent';
import { isRunning, type PeerMember } from '../cluster/cluster-member.js';
import type { SimulatedCluster } from '../cluster/simulated-cluster.js';
import type { Plan } from '../plans/plan.js';
import type { Property, ReportBreach, UnmetProperty } from '../properties/properties.js';
import { ReadinessMonitor } from '../properties/readiness-monitor.js';
import type { SafetyChecker } from '../properties/safety-checker.js';

/** The map `mixed` has both kinds of entries. */
const names = ['lasting', 'ephemeral', 'mixed'];

/** The user of one process. A slot is the name of a map and a key. */
interface User {
  readonly peer: PeerMember;
  readonly process: PeerMember['instance'];
  readonly agent: Agent;
  readonly disk: object | undefined;
  /** The value in each slot, as the events have told it. It begins with the user's first call. */
  view?: Map<string, number>;
  readonly held: Set<string>;
  /** The values of the map `lasting` that it has seen replaced or deleted. */
  readonly outdated: Set<unknown>;
}

interface Write {
  readonly user: User;
  readonly slot: string;
  readonly kind: 'lasting' | 'ephemeral' | 'deletion';
  readonly atMs: number;
  readonly hasWrongClock: boolean;
  /** Whether the clock of a neighbor was ahead. The peer may have taken that for the right time. */
  readonly hasNeighborAhead: boolean;
  isConfirmed: boolean;
  isRefused: boolean;
}

export class MapWorkload {
  private readonly writes: Write[] = [];
  private readonly users = new Map<PeerMember, User>();
  private readonly random: Random;
  private readonly report: ReportBreach;
  private hasOverflowed = false;
  readonly readiness: ReadinessMonitor;

  constructor(
    private readonly cluster: SimulatedCluster,
    private readonly options: NonNullable<Plan['maps']>,
    private readonly checker: SafetyChecker,
  ) {
    this.report = checker.report;
    this.readiness = new ReadinessMonitor(cluster, checker, this.isContested);
    checker.handovers.isContested = this.isContested;
    this.random = new Random(cluster.plan.rng ^ 0x3a95);
    cluster.onPeerStarted.push((peer, { agent }) =>
      this.users.set(peer, {
        peer,
        process: peer.instance,
        agent,
        disk: peer.disk,
        held: new Set(),
        outdated: new Set(),
      }),
    );
    cluster.onJob.push((peer) => {
      const user = this.users.get(peer) as User;
      this.viewOf(user);
      for (let left = 8; left > 0; left -= 1) this.write(user);
      return () => true;
    });
  }

  /** Whether another write may have replaced this value. */
  private readonly isContested = (value: unknown): boolean =>
    this.hasOverflowed || this.candidatesFor(this.writes[value as number] as Write).length > 1;

  /** A write and those that may beat it. A wrong clock leaves the order open, for its key only. */
  private candidatesFor({ slot, atMs }: Write): Write[] {
    const all = this.writes.filter((one) => one.slot === slot && !one.isRefused);
    return all.some((one) => one.hasWrongClock) ? all : all.filter((one) => one.atMs >= atMs);
  }

  /** No bounded table remembers all processes. Each has up to two writers. */
  private get mayHaveForgottenWriter(): boolean {
    const { size } = new Set(this.writes.map(({ user }) => user));
    return 2 * size > this.cluster.limits.mapIdleWritersMax;
  }

  recorded(peer: PeerMember, record: LogRecord): void {
    this.readiness.recorded(peer, record);
    if (record.event !== 'maps-full') return;
    // Memory is bounded, but the number of sides that can each fill the maps is not.
    const { mapOverfillMax, mapEntriesMax } = this.cluster.limits;
    const values = this.writes.filter(({ kind, isRefused }) => kind !== 'deletion' && !isRefused);
    this.hasOverflowed ||= values.length > mapOverfillMax * mapEntriesMax;
  }

  makeRandomCalls(): void {
    const user = this.users.get(this.random.pick(this.cluster.running(this.cluster.peers)));
    user?.peer.instance?.run(() => {
      this.viewOf(user);
      for (let left = this.random.pick([1, 1, 8]); left > 0; left -= 1) this.write(user);
    });
  }

  private write(user: User): void {
    const { random, writes } = this;
    const map = random.pick(names);
    const key = `key-${random.below(this.options.keys)}`;
    const ephemeral = map === 'mixed' ? random.pick([true, false]) : map === 'ephemeral';
    const kind = random.below(3) === 0 ? 'deletion' : ephemeral ? 'ephemeral' : 'lasting';
    const slot = `${map} ${key}`;
    const atMs = this.cluster.simulator.nowMs;
    const { wallMs } = this.cluster.simulator;
    const neighbors = this.checker.routes.stationOf(user.process).neighborsSince(atMs);
    const write = {
      user,
      slot,
      kind,
      atMs,
      hasWrongClock: user.process?.clock.wallMs() !== wallMs,
      hasNeighborAhead: neighbors.some(({ instance }) => (instance?.clock.wallMs() ?? 0) > wallMs),
      isConfirmed: false,
      isRefused: false,
    } as Write;
    const value = writes.push(write) - 1;
    const content = kind !== 'deletion' && { value, ephemeral };
    user.agent.writeMap({ map, key, ...content }, (result) => {
      write.isConfirmed = result.ok;
      write.isRefused = !result.ok && !result.error.unconfirmed;
    });
    if (write.isRefused) return;
    if (kind === 'ephemeral') user.held.add(slot);
    else user.held.delete(slot);
    if (kind !== 'deletion' && user.view?.get(slot) !== value)
      this.report('last-writer-wins', [user.peer], `its write ${value} has not changed ${slot}`);
  }

  private viewOf(user: User): Map<string, number> {
    if (user.view !== undefined) return user.view;
    const maps = user.agent.useMaps();
    const view = new Map<string, number>();
    if (!maps.ok) throw new Error(maps.error.message);
    const apply = (changes: MapChange[]) => {
      for (const { map, key, value } of changes) {
        const slot = `${map} ${key}`;
        if (user.outdated.has(value) && !this.mayHaveForgottenWriter)
          this.report('deleted-stays-deleted', [user.peer], `${slot} has ${value} again`);
        if (map === 'lasting' && view.has(slot)) user.outdated.add(view.get(slot));
        if (value === undefined) view.delete(slot);
        else view.set(slot, value as number);
      }
    };
    apply(names.flatMap((name) => maps.value.list(name)));
    maps.value.watch(() => true, apply);
    user.view = view;
    return view;
  }

  unmet(members: readonly PeerMember[]): UnmetProperty[] {
    const users = members.map((peer) => this.users.get(peer) as User);
    const [problem] = this.problemsAmong(users);
    return problem === undefined ? [] : [{ property: problem[0], members, found: problem[1] }];
  }

  private *problemsAmong(users: User[]): Generator<[Property, string]> {
    const { writes } = this;
    const [view = new Map(), ...others] = users.map((user) => this.viewOf(user));
    const other = others.find((one) => `${[...one].sort()}` !== `${[...view].sort()}`);
    if (other !== undefined) yield ['maps-agree', `one has ${[...view]}, another ${[...other]}`];
    for (const [slot, value] of view) {
      const { user, kind } = writes[value] as Write;
      const lives = isRunning(user.peer) && this.users.get(user.peer) === user;
      const isHeld = lives && (user.held.has(slot) || !users.includes(user));
      if (kind === 'ephemeral' && !isHeld)
        yield ['ephemeral-if-held', `${slot} stays, though ${user.peer.name} does not hold it`];
    }
    if (this.hasOverflowed) return;
    for (const slot of users.flatMap(({ held }) => [...held]))
      if (!view.has(slot)) yield ['ephemeral-if-held', `${slot} is held, but missing`];
    const processes = users.map(({ process }) => process);
    const deletions = writes.filter(({ kind }) => kind === 'deletion').length;
    const mayForget = deletions > this.cluster.limits.mapTombstonesMax;
    for (const [value, write] of writes.entries()) {
      const { user, slot, atMs, isConfirmed, isRefused } = write;
      if (isRefused || !slot.startsWith('lasting')) continue;
      if (users.includes(user) && !isConfirmed)
        yield ['maps-agree', `a write to ${slot} has not ended`];
      // Only a crash, a reported loss or a discarded data file can end an unread write.
      const isSaved = user.disk && users.some(({ disk }) => disk === user.disk);
      const isInherited =
        !user.disk && this.checker.handovers.isInherited('entries', user.process, processes);
      const wasRead = users.some(({ outdated }) => outdated.has(value));
      if (!wasRead && !(isConfirmed && (isSaved || isInherited))) continue;
      // A forgotten tombstone no longer beats an older write that its peer has never seen.
      const mayBeDeleted = !view.has(slot) || mayForget;
      const explains = (one: Write) =>
        one === writes[view.get(slot)] || (mayBeDeleted && one.kind === 'deletion');
      if (this.candidatesFor(write).some(explains)) continue;
      const ahead = writes.filter((one) => one.slot === slot && one.hasNeighborAhead);
      const mayBeOvertaken = mayForget && ahead.some(explains);
      if (!this.checker.excuses.accept(mayBeOvertaken && 'order-by-wrong-neighbor'))
        yield ['last-writer-wins', `the write to ${slot} after ${atMs} ms is lost`];
    }
  }
}
