/**
 * The keys of this peer's topics and patterns, and the log that tells others of their changes.
 *
 * The log must not grow with the number of changes, and no reader should have to read the whole
 * list again. So when the log is much longer than the list, a change also repeats the subscriptions
 * of the oldest pages that still hold, and those pages are dropped.
 */

import { closedBy } from '@hearsay/common/options/node-options';
import { isKey } from '@hearsay/common/protocol/member-profile';
import type { ServiceContext } from '../context.js';
import type { DescribeTopics } from '../members/own-record.js';
import {
  encodePage,
  type Subscription,
  subscriptionOf,
  type Terms,
  topicOf,
} from '../wire/topics-frame.js';
import { TopicLog } from './topic-log.js';

interface Entry {
  subscription: Subscription;
  /** The last page that names the topic. */
  page: number;
}

/** A log may be this much longer than its list before its oldest pages are dropped. */
const slack = { factor: 1.5, bytes: 2_048 };
/** For each byte of a change, at most this many bytes of old pages are repeated. */
const repeatFactor = 2;

const bytesOf = (one: Subscription) =>
  topicOf(one).length + (typeof one === 'string' ? 3 : 48 + (one[1].spelling?.length ?? 0));

/** The members of a closed network trust each other, so their pages need no signature. */
export function signsPages({ peer }: ServiceContext): boolean {
  return closedBy(peer.settings) === undefined;
}

export class OwnTopics {
  /** This grows with each change. It is 0 until the peer has had a topic. */
  version = 0;
  /** The version at which a topic was last added. */
  addedVersion = 0;
  /** The version of the last change that the program has made, and not a client. */
  programVersion = 0;
  log = new TopicLog(1);
  /** These are called when the log has new pages. */
  readonly listeners = new Set<() => void>();
  private readonly entries = new Map<string, Entry>();
  /** The topics whose change is not in the log yet. */
  private readonly unwritten = new Set<string>();
  private listBytes = 0;
  private repeatableBytes = 0;

  constructor(private readonly context: ServiceContext) {}

  get size(): number {
    return this.entries.size;
  }

  termsOf(topic: string): Terms {
    const subscription = this.entries.get(topic)?.subscription;
    return typeof subscription === 'object' ? subscription[1] : {};
  }

  /** The number of subscribers at this peer. */
  countOf(topic: string): number {
    return this.entries.has(topic) ? (this.termsOf(topic).count ?? 1) : 0;
  }

  /** Adds a topic, or replaces its terms. @returns whether that is a change. */
  set(topic: string, terms: Terms): boolean {
    const [entry, subscription] = [this.entries.get(topic), subscriptionOf(topic, terms)];
    if (entry === undefined) {
      this.entries.set(topic, { subscription, page: 0 });
      this.addedVersion = this.version + 1;
    } else {
      if (JSON.stringify(subscription) === JSON.stringify(entry.subscription)) return false;
      this.listBytes -= bytesOf(entry.subscription);
      entry.subscription = subscription;
    }
    this.listBytes += bytesOf(subscription);
    return this.changed(topic);
  }

  /** @returns whether the peer had the topic. */
  delete(topic: string): boolean {
    const entry = this.entries.get(topic);
    if (entry === undefined) return false;
    this.entries.delete(topic);
    this.listBytes -= bytesOf(entry.subscription);
    return this.changed(topic);
  }

  private changed(topic: string): true {
    this.version += 1;
    this.unwritten.add(topic);
    return true;
  }

  /** A member's record has the topics that fit, so that a short list needs no further message. */
  readonly describe: DescribeTopics = (roomBytes) => {
    // The pages must go ahead of a record that names their version.
    this.write();
    const kept: [string, Terms][] = [];
    let bytes = 0;
    for (const topic of this.entries.keys()) {
      const entry: (typeof kept)[number] = [topic, this.termsOf(topic)];
      bytes += Buffer.byteLength(JSON.stringify(entry)) - 1;
      if (bytes > roomBytes || !isKey(topic)) break;
      kept.push(entry);
    }
    const topics = kept.length > 0 ? Object.fromEntries(kept) : undefined;
    const hasMoreTopics = kept.length < this.size || undefined;
    return { topics, hasMoreTopics, topicsVersion: this.version };
  };

  /** Puts the changes since the last call into the log. */
  write(): void {
    const { unwritten } = this;
    if (unwritten.size === 0) return;
    if (unwritten.size > this.size) {
      // The list is shorter than its changes. The missing number makes each reader begin anew.
      this.log = new TopicLog(this.log.next + 1);
      this.writePages(this.entries.keys());
    } else {
      const repeatedBytes = this.dropOldPages();
      const bytesBefore = this.log.bytes;
      this.writePages(unwritten);
      this.repeatableBytes += repeatFactor * (this.log.bytes - bytesBefore - repeatedBytes);
    }
    unwritten.clear();
    for (const listener of this.listeners) listener();
  }

  /** @returns the bytes of the subscriptions that must be repeated. */
  private dropOldPages(): number {
    const { log, unwritten } = this;
    const { topicPageBytes } = this.context.peer.limits;
    let repeatedBytes = 0;
    // What earlier changes have saved up must not make this one large.
    const savedBytesMax = 2 * topicPageBytes + repeatFactor * 256 * unwritten.size;
    this.repeatableBytes = Math.min(this.repeatableBytes, savedBytesMax);
    while (log.bytes + repeatedBytes > slack.factor * this.listBytes + slack.bytes) {
      if (log.first === log.next || log.textAt(log.first).length > this.repeatableBytes) break;
      this.repeatableBytes -= log.textAt(log.first).length;
      for (const one of log.pageAt(log.first).add) {
        if (this.entries.get(topicOf(one))?.page !== log.first) continue;
        unwritten.add(topicOf(one));
        repeatedBytes += bytesOf(one);
      }
      log.dropBefore(log.first + 1);
    }
    return repeatedBytes;
  }

  private writePages(topics: Iterable<string>): void {
    const { log, context, version, size } = this;
    const { run, peer } = context;
    const { selfId: member, limits } = peer;
    const programVersion = this.programVersion < version ? this.programVersion : undefined;
    const [add, remove]: [Subscription[], string[]] = [[], []];
    let bytes = 0;
    const endPage = (first?: number) => {
      const head = { member, run, number: log.next, version, size, programVersion, first };
      const text = encodePage({ ...head, add: add.splice(0), remove: remove.splice(0) });
      log.append(signsPages(context) ? context.signed(text) : text);
      bytes = 0;
    };
    for (const topic of topics) {
      if (bytes >= limits.topicPageBytes) endPage();
      const entry = this.entries.get(topic);
      bytes += bytesOf(entry?.subscription ?? topic);
      if (entry === undefined) remove.push(topic);
      else {
        add.push(entry.subscription);
        entry.page = log.next;
      }
    }
    endPage(log.first);
  }
}
