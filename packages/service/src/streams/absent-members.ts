/**
 * The members that have no channel to this peer, and what those that were lost without closing have
 * acknowledged. A peer that is cut off has only their word, and each may have crashed since.
 */

import type { NodeId } from '@hearsay/common/address';
import { BoundedMap } from '@hearsay/common/bounded-map';
import type { HostContext } from '@hearsay/common/node/service';
import { isLive } from '../members/member-entry.js';
import type { Members } from '../members/members.js';
import type { Sender } from './sender.js';
import type { Stream } from './stream.js';

interface Lost {
  readonly held: Sender['held'];
  readonly run: number | undefined;
  readonly sinceMs: number;
}

interface Channels {
  readonly channelRevision: number;
  senderTo(address: NodeId): Sender | undefined;
}

export class AbsentMembers {
  private readonly lost: BoundedMap<NodeId, Lost>;
  /** The live members without a channel, as of a revision of the member list and the channels. */
  private unconnected = { revision: -1, addresses: [] as NodeId[] };

  constructor(
    private readonly context: HostContext,
    private readonly members: Members,
    private readonly channels: Channels,
  ) {
    this.lost = new BoundedMap(context.limits.absentHoldersMax);
  }

  add({ channel: { neighbor }, held }: Sender): void {
    const sinceMs = this.context.runtime.monotonicMs();
    this.lost.setNewest(neighbor.id, { held, run: this.members.runAt(neighbor.id), sinceMs });
  }

  /**
   * The members without a channel, and the last message that each has acknowledged. A dead member
   * is awaited until the messages that it has missed begin to expire.
   */
  awaitedIn(stream: Stream): Map<NodeId, number | undefined> {
    const { members, channels, context } = this;
    const revision = members.list.revision + channels.channelRevision;
    if (revision !== this.unconnected.revision) {
      const addresses = [...members.list.entries]
        .filter(([id, { status }]) => isLive(status) && id !== context.selfId)
        .flatMap(([id]) => (channels.senderTo(id) ? [] : id));
      this.unconnected = { revision, addresses };
    }
    const awaited = new Map<NodeId, number | undefined>();
    for (const id of this.unconnected.addresses) awaited.set(id, undefined);
    const oldestMs = context.runtime.monotonicMs() - context.settings.retentionMs;
    for (const [id, { held, run, sinceMs }] of this.lost) {
      const isAwaited =
        sinceMs > oldestMs && !channels.senderTo(id) && members.mayStillRun(id, run);
      if (isAwaited) awaited.set(id, held.get(stream)?.last);
    }
    return awaited;
  }

  /** The last message that each of them has acknowledged, unless its process has ended. */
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
