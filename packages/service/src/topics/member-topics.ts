/** What this peer knows of the topics of one other process. The index holds the topics. */

import type { NodeId } from '@hearsay/common/address';
import { type Page, type Subscription, topicOf } from '../wire/topics-frame.js';
import type { Alone, TopicIndex } from './topic-index.js';
import { TopicLog } from './topic-log.js';

export class MemberTopics {
  /** This is undefined while the list is incomplete, and for an old node. */
  version: number | undefined;
  /** The last version at which the log was complete. */
  loggedVersion = -1;
  size = 0;
  /** The topics come either from the member's log, or from its record. */
  log: TopicLog | undefined;
  private recorded: readonly Subscription[] = [];
  /** The page with which this peer began to read. */
  private firstRead = 0;
  /** If the list was dropped for lack of memory, this is what each of its topics took. */
  refusedBytesPerTopic: number | undefined;
  private readonly alone: Alone;

  /** @param memory counts the bytes of all logs. */
  constructor(
    readonly member: NodeId,
    readonly run: number | undefined,
    private readonly index: TopicIndex,
    private readonly memory: { logBytes: number },
  ) {
    this.alone = [member];
  }

  isBehind(version: number): boolean {
    return this.version === undefined || this.version < version;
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
    this.memory.logBytes -= log.bytes;
    log.append(text);
    const isComplete = page.first !== undefined && page.first >= this.firstRead;
    if (isComplete) log.dropBefore(page.first);
    this.memory.logBytes += log.bytes;
    this.version = isComplete ? page.version : undefined;
    this.loggedVersion = this.version ?? this.loggedVersion;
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
    this.memory.logBytes -= log?.bytes ?? 0;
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
