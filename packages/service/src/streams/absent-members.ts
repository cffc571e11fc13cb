/**
 * Says who may still run without a link to this peer, and how far each of them has acknowledged the
 * streams. A peer that is lost counts whether or not its member record has come.
 */

import type { NodeId } from '@hearsay/common/address';
import type { Neighbor } from '@hearsay/common/node/service';
import { clockOffsetOf } from '../clock.js';
import type { ServiceContext } from '../context.js';
import type { HostContext } from '../host-context.js';
import { Holdings } from '../link/holdings.js';
import type { Departed, Links } from '../link/links.js';
import type { Members } from '../members/members.js';
import type { Hello } from '../wire/stream-message.js';
import type { Stream } from './stream.js';

export class AbsentMembers {
  /** When the program last asked that its messages be safe. */
  private flushedMs = Number.NEGATIVE_INFINITY;
  /** The live members without a link, as of a revision of the member list and the links. */
  private unconnected = { revision: -1, addresses: [] as NodeId[] };
  private readonly peer: HostContext;

  constructor(
    private readonly context: ServiceContext,
    private readonly members: Members,
    private readonly links: Links,
  ) {
    this.peer = context.peer;
  }

  /**
   * Whether a peer may run that is neither a neighbor nor among these. A peer that knows no other
   * also expects some while it cannot ask for them.
   */
  areAnyBesides(except: Iterable<NodeId> = []): boolean {
    const { members, peer } = this;
    const { neighbors } = this.context;
    const present = new Set([peer.selfId, ...except, ...neighbors.ids()]);
    // Map entries never expire, so a lost peer counts for as long as the list keeps a dead one.
    const lost = this.lostWithin(peer.limits.formerMemberMs).map(([id]) => id);
    const known = [...members.all().map(({ address }) => address), ...lost];
    if (known.length === 1 && present.size === 1)
      return (neighbors.whyNotFirst() ?? neighbors.missingName()) !== undefined;
    // Once a peer has met its network, it no longer waits for contacts that are not running.
    const contacts = neighbors.contacts().filter((id) => neighbors.failureAt(id) !== 'refused');
    return members.withoutEnded([...contacts, ...known]).some((id) => !present.has(id));
  }

  /** A neighbor can be given up before it has had a link. */
  neighborDied(neighbor: Neighbor): void {
    if (neighbor.kind !== 'classic' && !this.context.closing.has(neighbor))
      this.addLost(neighbor.id, 0);
  }

  flushed(): void {
    this.flushedMs = this.peer.runtime.monotonicMs();
  }

  /** A newcomer never hears of dead members, so its neighbors name them with their time away. */
  get awaited(): [address: NodeId, forMs: number][] {
    const nowMs = this.peer.runtime.monotonicMs();
    return this.stillLost().map(([id, { sinceMs }]) => [id, Math.floor(nowMs - sinceMs)]);
  }

  named(awaited: Hello['awaited'] = []): void {
    const { selfId, limits } = this.peer;
    for (const [id, forMs] of awaited)
      if (id !== selfId && this.links.departed.size < limits.absentHoldersMax)
        this.addLost(id, forMs);
  }

  private addLost(id: NodeId, forMs: number): void {
    const { links, members } = this;
    if (links.departed.has(id) || links.to(id)) return;
    const sinceMs = this.peer.runtime.monotonicMs() - forMs;
    links.departed.set(id, { holdings: new Holdings(), run: members.runAt(id), sinceMs });
  }

  /** A dead member counts until the messages that it has missed begin to expire. */
  private stillLost(): [NodeId, Departed][] {
    const { runtime, settings } = this.peer;
    const hasFlushed = runtime.monotonicMs() - this.flushedMs < settings.retentionMs;
    return this.lostWithin(hasFlushed ? Infinity : settings.retentionMs);
  }

  private lostWithin(ms: number): [NodeId, Departed][] {
    const oldestMs = this.peer.runtime.monotonicMs() - ms;
    return [...this.links.departed].filter(
      ([id, { run, sinceMs }]) => sinceMs > oldestMs && this.members.mayStillRun(id, run),
    );
  }

  /** The members without a link, and the last message that each has acknowledged. */
  awaitedIn(stream: Stream): Map<NodeId, number | undefined> {
    const { members, links, peer } = this;
    const revision = members.list.revision + links.revision;
    if (revision !== this.unconnected.revision) {
      const addresses = [...members.list.live]
        .map(({ claim }) => claim.address)
        .filter((id) => id !== peer.selfId && !links.to(id));
      this.unconnected = { revision, addresses };
    }
    const awaited = new Map<NodeId, number | undefined>();
    for (const id of this.unconnected.addresses) awaited.set(id, undefined);
    for (const [id, { holdings }] of this.stillLost())
      awaited.set(id, holdings.streams.get(stream)?.last);
    return awaited;
  }

  hasAuthorEnded({ author, facts }: Stream): boolean {
    return !this.members.mayStillRun(author, facts.authorRun ?? this.members.runAt(author));
  }

  /**
   * Probes all members except a stream's author that counts as gone. A live one will connect again.
   * @returns whether each that may still run has answered since then.
   */
  probeMembers(sinceMs: number, stream?: Stream): boolean {
    const { members, links } = this;
    const isGone = stream && !this.hasSuccessor(stream) && !members.list.liveAt(stream.author);
    const author = isGone ? stream.author : undefined;
    const silent = [...links.open.values()].filter((link) => !link.pacer.probe(sinceMs));
    // A newcomer's list lacks the members that its neighbors take for dead.
    const absent = [...members.list.entries.keys(), ...this.stillLost().map(([id]) => id)]
      .filter((id) => id !== author && id !== this.peer.selfId && !links.to(id))
      .filter((id) => members.mayStillRun(id, members.runAt(id)));
    return silent.length + absent.length === 0;
  }

  /** Whether the member at the author's address is a later process, which may hold a copy. */
  private hasSuccessor({ author, facts }: Stream): boolean {
    const beganAt = (facts.beganMs ?? Infinity) + clockOffsetOf(this.peer.runtime);
    return (this.members.runAt(author) ?? -Infinity) > beganAt;
  }

  /** The last message that each lost member has acknowledged, unless its process has ended. */
  positionsIn(stream: Stream): number[] {
    return this.lostWithin(Infinity).map(([, one]) => one.holdings.streams.get(stream)?.last ?? 0);
  }

  /** The members that have acknowledged a message. */
  holdersOf(stream: Stream, number: number): NodeId[] {
    return [...this.links.departed]
      .filter(([, { holdings }]) => (holdings.streams.get(stream)?.last ?? 0) >= number)
      .map(([id]) => id);
  }
}
