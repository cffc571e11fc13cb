/** The members that have no link to this peer, and how far each has acknowledged the streams. */

import type { NodeId } from '@hearsay/common/address';
import type { HostContext } from '../host-context.js';
import { Holdings } from '../link/holdings.js';
import type { Departed, Links } from '../link/links.js';
import type { Members } from '../members/members.js';
import type { Hello } from '../wire/stream-message.js';
import type { Stream } from './stream.js';

export class AbsentMembers {
  /** When the program last asked that its messages be safe. */
  flushedMs = Number.NEGATIVE_INFINITY;
  /** The live members without a link, as of a revision of the member list and the links. */
  private unconnected = { revision: -1, addresses: [] as NodeId[] };

  constructor(
    private readonly context: HostContext,
    private readonly members: Members,
    private readonly links: Links,
  ) {}

  /** A newcomer never hears of dead members, so its neighbors name them with their time away. */
  get awaited(): [address: NodeId, forMs: number][] {
    const nowMs = this.context.runtime.monotonicMs();
    return this.stillLost().map(([id, { sinceMs }]) => [id, Math.floor(nowMs - sinceMs)]);
  }

  named(awaited: Hello['awaited'] = []): void {
    const { runtime, selfId, limits } = this.context;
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
    const { members, context, flushedMs } = this;
    const oldestMs = context.runtime.monotonicMs() - context.settings.retentionMs;
    return [...this.links.departed].filter(
      ([id, { run, sinceMs }]) =>
        Math.max(sinceMs, flushedMs) > oldestMs && members.mayStillRun(id, run),
    );
  }

  /** The members without a link, and the last message that each has acknowledged. */
  awaitedIn(stream: Stream): Map<NodeId, number | undefined> {
    const { members, links, context } = this;
    const revision = members.list.revision + links.revision;
    if (revision !== this.unconnected.revision) {
      const addresses = [...members.list.live]
        .map(({ claim }) => claim.address)
        .filter((id) => id !== context.selfId && !links.to(id));
      this.unconnected = { revision, addresses };
    }
    const awaited = new Map<NodeId, number | undefined>();
    for (const id of this.unconnected.addresses) awaited.set(id, undefined);
    for (const [id, { holdings }] of this.stillLost())
      awaited.set(id, holdings.streams.get(stream)?.last);
    return awaited;
  }

  hasAuthorEnded({ author, authorRun = this.members.runAt(author) }: Stream): boolean {
    return !this.members.mayStillRun(author, authorRun);
  }

  /** Probes the members. @returns whether each that may still run has answered since then. */
  probeMembers({ author }: Stream, sinceMs: number): boolean {
    const { members, links } = this;
    const silent = [...links.open.values()].filter((link) => !link.probe(sinceMs));
    const absent = [...members.list.entries.keys()]
      .filter((id) => id !== author && id !== this.context.selfId && !links.to(id))
      .filter((id) => members.mayStillRun(id, members.runAt(id)));
    return silent.length + absent.length === 0;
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
