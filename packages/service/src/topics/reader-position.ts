/**
 * Where this peer's subscriptions begin in one stream. `SubscriptionTable` has the rule.
 *
 * Subscriptions are numbered by a serial, and an older one never begins after a newer one. So one
 * serial says which have begun. In a mesh, an author may have left out messages that a new
 * subscription needs, and then sends them again. Only the subscriptions that existed at that
 * request are owed them, so a peer that keeps subscribing never asks twice for the same messages.
 */

import type { PassReader } from '../streams/stream.js';
import type { Outline } from '../streams/topic-outline.js';
import type { Moment } from './moment.js';
import type { Run } from './sink.js';
import type { Subscriptions } from './subscriptions.js';

export class ReaderPosition implements PassReader {
  /** The subscriptions up to this serial have begun. Invariant: it only grows. */
  private begun = 0;
  private state: 'nothing-delivered' | 'delivering' = 'nothing-delivered';
  /**
   * The author sends the messages up to `last` again. At that request, this peer's topics had this
   * version, and its newest subscription had this serial. Invariant: both only grow.
   */
  private resent = { last: 0, version: 0, serial: 0 };

  constructor(private readonly subscriptions: Pick<Subscriptions, 'own' | 'table'>) {}

  get begunSerial(): number {
    return this.begun;
  }

  /** Whether a sink of this process has had a message of the stream. */
  get hasDelivered(): boolean {
    return this.state === 'delivering';
  }

  /** The serial of the newest subscription that may begin at this message, which arrives now. */
  serialAt(number: number): number {
    return number <= this.resent.last ? this.resent.serial : this.subscriptions.table.serial;
  }

  /** Opens the next run of messages on a topic, at which further subscriptions may begin. */
  openRun(topic: Run['topic'], published: Moment | undefined): Run {
    const run = this.subscriptions.table.match(topic, 'member', this.begun, published);
    this.begun = run.begunSerial;
    return run;
  }

  delivered(): void {
    this.state = 'delivering';
  }

  mayNeed(last: number, topics: Outline, version: number): boolean {
    const { own, table } = this.subscriptions;
    const needed = last <= this.resent.last ? this.resent.version : own.addedVersion;
    return version < needed && table.within(topics, version).length > 0;
  }

  resendRequested(last: number): void {
    const { own, table } = this.subscriptions;
    this.resent = { last, version: own.addedVersion, serial: table.serial };
  }

  resendExtended(last: number): void {
    const { own, table } = this.subscriptions;
    const { resent } = this;
    if (resent.serial === table.serial && resent.version === own.addedVersion)
      resent.last = Math.max(resent.last, last);
  }
}
