/**
 * Plays users who set and delete keys of shared maps at random. Each value is the number of its
 * write, so the checks need only what users see, and nothing of how the replicas work.
 */
import type { MapChange } from '@hearsay/common/api';
import { Random } from '@hearsay/common/random';
import type { Agent } from '@hearsay/service/agent';
import { isRunning, type PeerMember } from '../cluster/cluster-member.js';
import type { SimulatedCluster } from '../cluster/simulated-cluster.js';
import type { Plan } from '../plans/plan.js';
import type { Property, ReportBreach, UnmetProperty } from '../properties/properties.js';

/** The map `mixed` has both kinds of entries. */
const names = ['lasting', 'ephemeral', 'mixed'];

/** The user of one process. A slot is the name of a map and a key. */
interface User {
  readonly peer: PeerMember;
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
  isConfirmed: boolean;
}

export class MapWorkload {
  private readonly writes: Write[] = [];
  private readonly users = new Map<PeerMember, User>();
  private readonly random: Random;

  constructor(
    private readonly cluster: SimulatedCluster,
    private readonly options: NonNullable<Plan['maps']>,
    private readonly report: ReportBreach,
  ) {
    this.random = new Random(cluster.plan.rng ^ 0x3a95);
    cluster.onPeerStarted.push((peer, { agent }) =>
      this.users.set(peer, { peer, agent, disk: peer.disk, held: new Set(), outdated: new Set() }),
    );
    cluster.onJob.push((peer) => {
      const user = this.users.get(peer) as User;
      this.viewOf(user);
      for (let left = 8; left > 0; left -= 1) this.write(user);
      return () => true;
    });
  }

  /** Whether another write may have replaced this value. */
  readonly isContested = (value: unknown): boolean => {
    const { slot, user } = this.writes[value as number] as Write;
    return this.writes.some(
      (one, n) => one.slot === slot && (one.user !== user || n > (value as number)),
    );
  };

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
    const write: Write = { user, slot, kind, atMs, isConfirmed: false };
    const value = writes.push(write) - 1;
    let isRefused = false;
    const content = kind !== 'deletion' && { value, ephemeral };
    user.agent.writeMap({ map, key, ...content }, ({ ok }) => {
      write.isConfirmed = ok;
      isRefused = !ok;
    });
    if (isRefused) return;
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
        if (user.outdated.has(value))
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

  /** @param hadWrongClock if so, the order of writes that did not see each other is open. */
  unmet(members: readonly PeerMember[], hadWrongClock: boolean): UnmetProperty[] {
    const users = members.map((peer) => this.users.get(peer) as User);
    const [problem] = this.problemsAmong(users, hadWrongClock);
    return problem === undefined ? [] : [{ property: problem[0], members, found: problem[1] }];
  }

  private *problemsAmong(users: User[], hadWrongClock: boolean): Generator<[Property, string]> {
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
    const { mapEntriesMax, mapTombstonesMax } = this.cluster.plan.limits;
    if (mapEntriesMax !== undefined) return;
    for (const slot of users.flatMap(({ held }) => [...held]))
      if (!view.has(slot)) yield ['ephemeral-if-held', `${slot} is held, but missing`];
    for (const { user, slot, atMs, isConfirmed } of writes) {
      const isSaved = isConfirmed && user.disk && users.some(({ disk }) => disk === user.disk);
      if (!slot.startsWith('lasting') || !(users.includes(user) || isSaved)) continue;
      if (!isConfirmed) yield ['maps-agree', `a write to ${slot} has not ended`];
      const later = writes.filter(
        (one) => one.slot === slot && (hadWrongClock || one.atMs >= atMs),
      );
      // A forgotten tombstone no longer beats an older write that its peer has never seen.
      const mayBeDeleted = !view.has(slot) || mapTombstonesMax !== undefined;
      const explains = (one: Write) =>
        one === writes[view.get(slot)] || (mayBeDeleted && one.kind === 'deletion');
      if (!later.some(explains))
        yield ['last-writer-wins', `the write to ${slot} after ${atMs} ms is lost`];
    }
  }
}
