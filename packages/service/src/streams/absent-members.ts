/** The members that have no link to this peer, and how far each has acknowledged the streams. */

import type { NodeId } from '@hearsay/common/address';
import { clockOffsetOf } from '../clock.js';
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

  constructor(
    private readonly peer: HostContext,
    private readonly members: Members,
    private readonly links: Links,
  ) {}

  flushed(): void {
    this.flushedMs = this.peer.runtime.monotonicMs();
  }

  /** A newcomer never hears of dead members, so its neighbors name them with their time away. */
  get awaited(): [address: NodeId, forMs: number][] {
    const nowMs = this.peer.runtime.monotonicMs();
    return this.stillLost().map(([id, { sinceMs }]) => [id, Math.floor(nowMs - sinceMs)]);
  }

  named(awaited: Hello['awaited'] = []): void {
    const { runtime, selfId, limits } = this.peer;
    for (const [id, forMs] of awaited) {
      const isNews = id !== selfId && !this.links.departed.has(id) && !this.links.to(id);
      if (!isNews || this.links.departed.size >= limits.absentHoldersMax) continue;
      const sinceMs = runtime.monotonicMs() - forMs;
      this.links.departed.set(id, {
        holdings: new Holdings(),
        run: this.members.runAt(id),
        sinceMs,
      });
    }
  }

  /** A dead member counts until the messages that it has missed begin to expire. */
  private stillLost(): [NodeId, Departed][] {
    const { members, peer, flushedMs } = this;
    const oldestMs = peer.runtime.monotonicMs() - peer.settings.retentionMs;
    return [...this.links.departed].filter(
      ([id, { run, sinceMs }]) =>
        Math.max(sinceMs, flushedMs) > oldestMs && members.mayStillRun(id, run),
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
   * Probes all members except a stream's author.
   * @returns whether each that may still run has answered since then.
   */
  probeMembers(sinceMs: number, stream?: Stream): boolean {
    const { members, links } = this;
    const author = stream && !this.hasSuccessor(stream) ? stream.author : undefined;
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
    return [...this.links.departed]
      .filter(([id, { run }]) => this.members.mayStillRun(id, run))
      .map(([, { holdings }]) => holdings.streams.get(stream)?.last ?? 0);
  }

  /** The members that have acknowledged a message. */
  holdersOf(stream: Stream, number: number): NodeId[] {
    return [...this.links.departed]
      .filter(([, { holdings }]) => (holdings.streams.get(stream)?.last ?? 0) >= number)
      .map(([id]) => id);
  }
}
