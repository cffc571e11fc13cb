/** Finds what a call of `publish` may have to wait for. `Flow` has the rule. */

import type { NodeId } from '@hearsay/common/address';
import type { SubscriptionTable } from '../delivery/subscription-table.js';
import type { HostContext } from '../host-context.js';
import type { Members } from '../members/members.js';
import type { OwnStream } from '../streams/own-stream.js';
import type { Sender } from '../streams/sender.js';
import type { Streams } from '../streams/streams.js';
import type { TopicLists } from '../topic-lists/topic-lists.js';
import { isPatternKey } from '../wire/topic-key.js';
import type { SlowReader } from './reports.js';

/** A message, and the end of this peer's stream behind it. */
export interface Place {
  /** The key of its topic, which is empty for none, and the name. */
  readonly key: string;
  readonly name: string;
  readonly isOfClient: boolean;
  readonly offset: number;
  readonly next: number;
}

/** A slow reader, or a neighbor that is behind in this peer's stream. */
export interface Obstacle extends Omit<SlowReader, 'keys'> {
  readonly kind: 'reader' | 'neighbor';
  readonly member: NodeId;
  /** The bytes that this peer has yet to send to the neighbor. */
  readonly unsentBytes?: number;
  holds(place: Place): boolean;
}

export interface ObstacleParts {
  readonly members: Members;
  readonly table: SubscriptionTable;
  readonly topicLists: TopicLists;
  readonly streams: Streams;
}

export class Obstacles {
  constructor(
    private readonly peer: HostContext,
    private readonly parts: ObstacleParts,
  ) {}

  /** @param echo whether the reader gets the messages of this peer's program. */
  ofOwnReader(reader: SlowReader, echo: boolean): Obstacle {
    const { live } = this.parts.table;
    const isRead = ({ key, name }: Place) => {
      if (key === '') return reader.keys?.includes(key) ?? true;
      const all = live.matching(name);
      const isNamed = (keys: readonly string[]) =>
        keys.includes(key) || all.some((one) => keys.includes(one.key));
      return all.length > 0 && (reader.keys === undefined || isNamed(reader.keys));
    };
    const holds = (place: Place) => (echo || place.isOfClient) && isRead(place);
    return { ...reader, kind: 'reader', member: this.peer.selfId, holds };
  }

  ofMember(member: NodeId, readers: readonly SlowReader[]): Obstacle[] {
    const { members, topicLists } = this.parts;
    const { list } = members;
    if (list.entries.has(member) && list.liveAt(member) === undefined) return [];
    return readers.map((reader) => {
      const keys = reader.keys && new Set(reader.keys);
      const hasPatterns = reader.keys?.some(isPatternKey) === true;
      const holds = ({ key, name }: Place) => {
        if (keys === undefined) return topicLists.subscribes(member, key);
        if (keys.has(key) || !hasPatterns || key === '') return keys.has(key);
        return topicLists.index.patterns.matching(name).some((one) => keys.has(one));
      };
      return { ...reader, kind: 'reader', member, holds };
    });
  }

  /**
   * A neighbor holds the messages on its topics once it lacks more than the send buffer. It holds
   * all messages once the accepted ones that it lacks fill the retention.
   * @param readers the slow readers of that neighbor.
   * @param waitingBytes gives the size of the messages whose calls have not ended.
   */
  ofNeighbor(
    own: OwnStream,
    sender: Sender,
    readers: readonly SlowReader[],
    waitingBytes: () => number,
  ): Obstacle | undefined {
    const lag = sender.lagIn(own.stream, this.peer.limits.stuckMs);
    if (lag === undefined) return undefined;
    const { offset, first } = lag.batch;
    const isBeyondBuffer = (place: Pick<Place, 'offset' | 'next'>) =>
      place.offset - offset > own.bufferBytes ||
      place.next - first > this.peer.limits.sendBufferMessages;
    if (!isBeyondBuffer(own)) return undefined;
    const { id: member } = sender.link.neighbor;
    const { acceptedBytesMax } = this;
    // A neighbor that has another source tells its position too rarely for the send buffer.
    const isServed = sender.unsentIn(own.stream) !== undefined;
    const holds = (place: Place) =>
      own.offset - waitingBytes() - offset > acceptedBytesMax ||
      (isServed && isBeyondBuffer(place) && this.parts.topicLists.subscribes(member, place.key));
    const waitsFor = readers.flatMap((one) => [one.id, ...one.waitsFor]);
    const unsentBytes = own.offset - offset;
    const { progressMs } = lag;
    return { kind: 'neighbor', id: member, member, progressMs, waitsFor, unsentBytes, holds };
  }

  get acceptedBytesMax(): number {
    return Math.max(this.parts.streams.retention.sizeBytes, 4 * this.peer.limits.sendBufferBytes);
  }
}
