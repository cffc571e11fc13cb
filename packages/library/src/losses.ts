/**
 * The messages that a queue has dropped, and that no gap has reported yet. They wait for a reader,
 * which may never come. So when they take too much memory, their gaps become less detailed.
 */
import type { Gap, Message } from '@hearsay/common/api';
import { memoryOfText } from '@hearsay/service/text-memory';

/** The bytes that the losses of all queues take. */
export type LossMemory = { bytes: number };

const bytesMax = 2_097_152;
const overheadBytes = { author: 400, topic: 80 };

const unknownGap: Gap = {
  author: '',
  missed: 0,
  exact: false,
  unknown: true,
  topics: {},
  reason: 'unread',
};

export class Losses {
  /** `topics` is undefined once one of them could not be named. */
  private readonly byAuthor = new Map<
    string,
    { missed: number; topics: Map<string, number> | undefined }
  >();
  private hasOtherAuthors = false;
  private bytes = 0;

  constructor(private readonly memory: LossMemory) {}

  add({ receivedFrom, author = receivedFrom, topic = '' }: Message): void {
    // The authors have twice the room, so that topics cannot crowd them out.
    if (!this.byAuthor.has(author) && this.claim(overheadBytes.author, 2 * bytesMax))
      this.byAuthor.set(author, { missed: 0, topics: new Map() });
    const loss = this.byAuthor.get(author);
    if (loss === undefined) this.hasOtherAuthors = true;
    else loss.missed += 1;
    if (loss?.topics === undefined) return;
    const count = loss.topics.get(topic) ?? 0;
    if (count > 0 || this.claim(overheadBytes.topic + memoryOfText(topic), bytesMax))
      loss.topics.set(topic, count + 1);
    else loss.topics = undefined;
  }

  /** Ends this object's life. */
  take(): Gap[] {
    this.memory.bytes -= this.bytes;
    const gaps = [...this.byAuthor].map(([author, { missed, topics }]): Gap => {
      const exact = topics !== undefined;
      return { author, missed, exact, topics: Object.fromEntries(topics ?? []), reason: 'unread' };
    });
    return this.hasOtherAuthors ? [...gaps, { ...unknownGap }] : gaps;
  }

  private claim(bytes: number, totalMax: number): boolean {
    if (this.memory.bytes + bytes > totalMax) return false;
    this.memory.bytes += bytes;
    this.bytes += bytes;
    return true;
  }
}
