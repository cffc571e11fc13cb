/**
 * Lets a request run at most once, although it may arrive in several ways. Each process numbers its
 * requests, and one entry of the table has a bit for each of 30 consecutive numbers. When the table
 * forgets an entry, it refuses all numbers up to that entry's from the process.
 */

import type { NodeId } from '@hearsay/common/address';
import { BoundedMap } from '@hearsay/common/bounded-map';
import { Fifo } from '@hearsay/common/fifo';
import type { ServiceLimits } from '../limits.js';

/** So many bits fit into an integer that needs no memory of its own. */
const groupSize = 30;

interface Author {
  readonly key: string;
  readonly address: NodeId;
  readonly run: number;
  /** The highest group that was forgotten. */
  forgotten: number;
  readonly groups: Map<number, number>;
  highest: number;
}

export class SeenRequests {
  private readonly authors: BoundedMap<string, Author>;
  private readonly order = new Fifo<readonly [Author, number]>();
  /** Requests come in runs from one author. */
  private last: Author | undefined;

  constructor(private readonly limits: ServiceLimits) {
    this.authors = new BoundedMap(limits.memberPeersMax);
  }

  add(address: NodeId, run: number, number: number): 'new' | 'seen' | 'forgotten' {
    const author = this.authorOf(address, run);
    const group = Math.floor(number / groupSize);
    const bit = 1 << (number - group * groupSize);
    const bits = author.groups.get(group) ?? 0;
    if ((bits & bit) !== 0) return 'seen';
    if (group <= author.forgotten) return 'forgotten';
    author.groups.set(group, bits | bit);
    if (number > author.highest) author.highest = number;
    if (bits !== 0) return 'new';
    this.authors.setNewest(author.key, author);
    this.order.push([author, group]);
    if (this.order.length > this.limits.seenRequestsMax) {
      const [owner, oldest] = this.order.shift() as [Author, number];
      owner.groups.delete(oldest);
      owner.forgotten = Math.max(owner.forgotten, oldest);
    }
    return 'new';
  }

  /** The highest number of a process, or undefined if the table may have forgotten that. */
  highestOf(address: NodeId, run: number): number | undefined {
    const hasForgotten = this.authors.size >= this.limits.memberPeersMax;
    return hasForgotten ? undefined : (this.authors.get(`${address} ${run}`)?.highest ?? 0);
  }

  private authorOf(address: NodeId, run: number): Author {
    if (this.last?.address === address && this.last.run === run) return this.last;
    const key = `${address} ${run}`;
    this.last = this.authors.get(key) ?? {
      key,
      address,
      run,
      forgotten: -1,
      groups: new Map(),
      highest: 0,
    };
    return this.last;
  }
}
