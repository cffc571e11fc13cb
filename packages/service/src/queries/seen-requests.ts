/**
 * Lets a request run at most once, although it may arrive in several ways. Each process numbers its
 * requests. When the table forgets a number, it refuses all up to that number from the process.
 */

import { BoundedMap } from '@hearsay/common/bounded-map';
import { Fifo } from '@hearsay/common/fifo';
import type { Limits } from '@hearsay/common/limits';

type Author = { forgotten: number; readonly numbers: Set<number> };

export class SeenRequests {
  private readonly authors: BoundedMap<string, Author>;
  private readonly order = new Fifo<readonly [Author, number]>();

  constructor(private readonly limits: Limits) {
    this.authors = new BoundedMap(limits.memberPeersMax);
  }

  add(process: string, number: number): 'new' | 'seen' | 'forgotten' {
    const author = this.authors.get(process) ?? { forgotten: 0, numbers: new Set() };
    if (author.numbers.has(number)) return 'seen';
    if (number <= author.forgotten) return 'forgotten';
    this.authors.setNewest(process, author);
    author.numbers.add(number);
    this.order.push([author, number]);
    if (this.order.length > this.limits.seenRequestsMax) {
      const [owner, oldest] = this.order.shift() as [Author, number];
      owner.numbers.delete(oldest);
      owner.forgotten = Math.max(owner.forgotten, oldest);
    }
    return 'new';
  }
}
