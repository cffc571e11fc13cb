/** What this peer knows of the topics of one other process. The index holds the topics. */

import type { NodeId } from '@hearsay/common/address';
import type { Timer } from '@hearsay/common/node/timers';
import type { TokenBucket } from '@hearsay/common/token-bucket';
import { type Page, type Subscription, topicOf } from '../wire/topics-frame.js';
import type { Alone, TopicIndex } from './topic-index.js';
import { TopicLog } from './topic-log.js';

type State =
  /** A new member stays off the member list until this version of its topics has arrived. */
  | {
      readonly kind: 'joining';
      readonly version: number;
      readonly incarnation: number;
      readonly untilMs: number;
      /** These merge the claim that each neighbor has sent. */
      readonly merges: Map<NodeId, () => void>;
    }
  | { readonly kind: 'live' }
  /** The list is kept for the retention time, since the member may come back. */
  | { readonly kind: 'dead' };

/** A list that was dropped is read again if this multiple of its size is free. */
const roomFactor = 1.1;

export class MemberTopics {
  state: State = { kind: 'live' };
  /** This is undefined while the list is incomplete. */
  version: number | undefined;
  /** The last version at which the log was complete. */
  loggedVersion = -1;
  /** The highest version that users know of. */
  reportedVersion = 0;
  reportRate: TokenBucket | undefined;
  size = 0;
  /** The topics come either from the member's log, or from its record. */
  log: TopicLog | undefined;
  private recorded: readonly Subscription[] = [];
  /** This tells whether a record has other topics than the one that was read. */
  recordKey: string | undefined;
  lastPage: Pick<Page, 'version' | 'size' | 'programVersion'> | undefined;
  /** The page with which this peer began to read. */
  private firstRead = 0;
  /** If the list was dropped for lack of memory, this is what each of its topics took. */
  refusedBytesPerTopic: number | undefined;
  private readonly alone: Alone;

  /** @param timer ends the state `joining` or `dead`, or reports an update of a live list. */
  constructor(
    readonly member: NodeId,
    readonly run: number | undefined,
    private readonly index: TopicIndex,
    readonly timer: Timer,
  ) {
    this.alone = [member];
  }

  isBehind(version: number): boolean {
    return this.version === undefined || this.version < version;
  }

  /** Whether the list may be read, if it has so many topics. */
  hasRoomFor(size: number): boolean {
    return roomFactor * size * (this.refusedBytesPerTopic ?? 0) <= this.index.share.room;
  }

  /** @returns false if the page does not continue the log. */
  read(page: Page, text: string, isOldest: boolean): boolean {
    if (isOldest && page.number > (this.log?.next ?? 0)) {
      this.clear();
      this.log = new TopicLog(page.number);
      this.firstRead = page.number;
    }
    const { log } = this;
    if (page.number !== log?.next) return false;
    this.add(page.add);
    this.remove(page.remove);
    const bytesBefore = log.bytes;
    log.append(text);
    const isComplete = page.first !== undefined && page.first >= this.firstRead;
    if (isComplete) log.dropBefore(page.first);
    this.index.share.add(log.bytes - bytesBefore);
    this.version = isComplete ? page.version : undefined;
    this.loggedVersion = this.version ?? this.loggedVersion;
    this.lastPage = { version: page.version, size: page.size, programVersion: page.programVersion };
    [this.recordKey, this.refusedBytesPerTopic] = [undefined, undefined];
    return true;
  }

  readRecord(subscriptions: readonly Subscription[], version: number | undefined): void {
    this.clear();
    this.add(subscriptions);
    this.recorded = subscriptions;
    this.version = version;
  }

  clear(): void {
    const { log } = this;
    this.remove(this.recorded);
    for (let number = log?.first ?? 0; log && number < log.next && this.size > 0; number += 1)
      this.remove(log.pageAt(number).add);
    // A log that breaks the rules may have dropped the page of a topic.
    if (this.size > 0) this.remove(this.index.topics());
    if (log !== undefined) this.index.share.add(-log.bytes);
    [this.log, this.recorded, this.version, this.loggedVersion] = [undefined, [], undefined, -1];
  }

  private add(subscriptions: readonly Subscription[]): void {
    for (const one of subscriptions) {
      const terms = typeof one === 'string' ? undefined : one[1];
      if (this.index.add(this.alone, topicOf(one), terms)) this.size += 1;
    }
  }

  private remove(subscriptions: Iterable<Subscription>): void {
    for (const one of subscriptions) {
      if (this.index.remove(this.member, topicOf(one))) this.size -= 1;
    }
  }
}
