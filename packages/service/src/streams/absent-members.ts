/**
 * The members that have no channel to this peer, and what those that were lost without closing have
 * acknowledged. A peer that is cut off has only their word, and each may have crashed since.
 */

import type { NodeId } from '@hearsay/common/address';
import { BoundedMap } from '@hearsay/common/bounded-map';
import type { HostContext } from '@hearsay/common/node/service';
import type { Members } from '../members/members.js';
import type { Hello } from '../wire/stream-message.js';
import type { Sender } from './sender.js';
import type { Senders } from './senders.js';
import type { Stream } from './stream.js';

interface Lost {
  readonly held: Sender['held'];
  readonly run: number | undefined;
  readonly sinceMs: number;
}

export class AbsentMembers {
  /** When the program last asked that its messages be safe. */
  flushedMs = Number.NEGATIVE_INFINITY;
  private readonly lost: BoundedMap<NodeId, Lost>;
  /** The live members without a channel, as of a revision of the member list and the channels. */
  private unconnected = { revision: -1, addresses: [] as NodeId[] };

  constructor(
    private readonly context: HostContext,
    private readonly members: Members,
    private readonly senders: Senders,
  ) {
    this.lost = new BoundedMap(context.limits.absentHoldersMax);
  }

  add({ channel: { neighbor }, held }: Sender): void {
    const sinceMs = this.context.runtime.monotonicMs();
    this.lost.setNewest(neighbor.id, { held, run: this.members.runAt(neighbor.id), sinceMs });
  }

  /** A newcomer never hears of dead members, so its neighbors name them with their time away. */
  get awaited(): [address: NodeId, forMs: number][] {
    const nowMs = this.context.runtime.monotonicMs();
    return this.stillLost().map(([id, { sinceMs }]) => [id, Math.floor(nowMs - sinceMs)]);
  }

  named(awaited: Hello['awaited'] = []): void {
    const { runtime, selfId, limits } = this.context;
    for (const [id, forMs] of awaited) {
      const isNews = id !== selfId && !this.lost.has(id) && !this.senders.to(id);
      if (!isNews || this.lost.size >= limits.absentHoldersMax) continue;
      const sinceMs = runtime.monotonicMs() - forMs;
      this.lost.set(id, { held: new WeakMap(), run: this.members.runAt(id), sinceMs });
    }
  }

  /** A dead member counts until the messages that it has missed begin to expire. */
  private stillLost(): [NodeId, Lost][] {
    const { members, senders, context, flushedMs } = this;
    const oldestMs = context.runtime.monotonicMs() - context.settings.retentionMs;
    return [...this.lost].filter(
      ([id, { run, sinceMs }]) =>
        Math.max(sinceMs, flushedMs) > oldestMs && !senders.to(id) && members.mayStillRun(id, run),
    );
  }

  /** The members without a channel, and the last message that each has acknowledged. */
  awaitedIn(stream: Stream): Map<NodeId, number | undefined> {
    const { members, senders, context } = this;
    const revision = members.list.revision + senders.revision;
    if (revision !== this.unconnected.revision) {
      const addresses = [...members.list.live]
        .map(({ claim }) => claim.address)
        .filter((id) => id !== context.selfId && !senders.to(id));
      this.unconnected = { revision, addresses };
    }
    const awaited = new Map<NodeId, number | undefined>();
    for (const id of this.unconnected.addresses) awaited.set(id, undefined);
    for (const [id, { held }] of this.stillLost()) awaited.set(id, held.get(stream)?.last);
    return awaited;
  }

  hasAuthorEnded({ author, authorRun = this.members.runAt(author) }: Stream): boolean {
    return !this.members.mayStillRun(author, authorRun);
  }

  /** Probes the members. @returns whether each that may still run has answered since then. */
  probeMembers({ author }: Stream, sinceMs: number): boolean {
    const { members, senders } = this;
    const silent = [...senders.values()].filter(({ channel }) => !channel.probe(sinceMs));
    const absent = [...members.list.entries.keys()]
      .filter((id) => id !== author && id !== this.context.selfId && !senders.to(id))
      .filter((id) => members.mayStillRun(id, members.runAt(id)));
    return silent.length + absent.length === 0;
  }

  /** The last message that each lost member has acknowledged, unless its process has ended. */
  positionsIn(stream: Stream): number[] {
    return [...this.lost]
      .filter(([id, { run }]) => this.members.mayStillRun(id, run))
      .map(([, { held }]) => held.get(stream)?.last ?? 0);
  }

  /** The members that have acknowledged a message. */
  holdersOf(stream: Stream, number: number): NodeId[] {
    return [...this.lost]
      .filter(([, { held }]) => (held.get(stream)?.last ?? 0) >= number)
      .map(([id]) => id);
  }
}
