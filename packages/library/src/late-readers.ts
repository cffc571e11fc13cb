/**
 * Messages for which the program had no reader wait in the queue of the loops. When it adds a
 * handler or a listener, that gets them too, ahead of all that waits in the inbox.
 */
import type { Entry } from '@hearsay/service/memory/reader';
import type { Inbox, Sequel } from './inbox.js';
import type { MessageQueue, Queued, Unclaimed } from './message-queue.js';
import type { Message } from './types.js';

interface Claimants {
  hasListener(): boolean;
  /** @returns a function that delivers the message, if a handler or a listener is owed it. */
  claim(message: Message, unclaimed: Unclaimed): (() => Sequel) | undefined;
}

export class LateReaders {
  /** The next entry to look at. */
  private next: Entry<Queued> | undefined;
  /** Without a new handler, the search ends with the last listener, such as one of `once`. */
  private hasNewHandler = false;

  constructor(
    private readonly queue: MessageQueue,
    private readonly inbox: Inbox,
    private readonly claimants: Claimants,
  ) {}

  get isRunning(): boolean {
    return this.inbox.prelude !== undefined;
  }

  added(kind: 'handler' | 'listener'): void {
    const { queue, inbox } = this;
    // The messages without a reader are the newest, unless a loop has begun meanwhile.
    if (queue.length === 0 || (queue.hasReaders && !queue.items.oldest?.item.unclaimed)) return;
    this.next = queue.items.oldest;
    this.hasNewHandler ||= kind === 'handler';
    if (this.isRunning) return;
    queue.setClaimed(true);
    inbox.prelude = this.deliverNext;
    inbox.add(() => {});
  }

  private readonly deliverNext = (): Sequel | undefined => {
    const { queue, claimants } = this;
    // The memory may have been needed meanwhile.
    if (this.next !== undefined && this.next.content === undefined) this.next = queue.items.oldest;
    while (this.next !== undefined && (this.hasNewHandler || claimants.hasListener())) {
      const entry = this.next;
      const { message, unclaimed } = entry.item;
      const deliver = unclaimed && claimants.claim(message, unclaimed);
      this.next = entry.newer;
      if (deliver === undefined) continue;
      entry.item.unclaimed = undefined;
      if (!queue.hasReaders) queue.remove(entry);
      queue.reportLosses();
      return deliver();
    }
    this.next = undefined;
    this.hasNewHandler = false;
    this.inbox.prelude = undefined;
    queue.setClaimed(false);
    return undefined;
  };
}
