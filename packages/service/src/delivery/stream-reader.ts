/**
 * Where this peer's subscriptions begin in one stream. `SubscriptionTable` has the rule.
 *
 * Subscriptions are numbered by a serial, and an older one never begins after a newer one. So one
 * serial says which have begun. In a mesh, an author may have left out messages that a new
 * subscription needs, and then sends them again. Only the subscriptions that existed at that
 * request are owed them, so a peer that keeps subscribing never asks twice for the same messages.
 */

import type { NodeId } from '@hearsay/common/address';
import { clockToleranceMs } from '../clock.js';
import type { Batch } from '../wire/batch.js';
import type { Outline } from '../wire/topic-outline.js';
import type { Moment } from './moment.js';
import type { Run } from './sink.js';
import type { SubscriptionTable } from './subscription-table.js';

export class StreamReader {
  /** The subscriptions up to this serial have begun. Invariant: it only grows. */
  private begun = 0;
  private state: 'nothing-delivered' | 'delivering' = 'nothing-delivered';
  /**
   * The author sends the messages up to `last` again. At that request, this peer's topics had this
   * version, and its newest subscription had this serial. Invariant: both only grow.
   */
  private resent = { last: 0, version: 0, serial: 0 };

  constructor(
    private readonly table: SubscriptionTable,
    readonly author: NodeId,
  ) {}

  get begunSerial(): number {
    return this.begun;
  }

  /** Whether a sink of this process has had a message of the stream. */
  get hasDelivered(): boolean {
    return this.state === 'delivering';
  }

  /** The serial of the newest subscription that may begin at this message, which arrives now. */
  serialAt(number: number): number {
    return number <= this.resent.last ? this.resent.serial : this.table.serial;
  }

  /** Whether the batch matches a new subscription that its author's clock dates long after it. */
  mayBeginTooEarly({ sentAt, entries }: Batch): boolean {
    const isMuchLater = ({ serial, wallMs }: Moment) =>
      serial > this.begun && wallMs > sentAt + clockToleranceMs;
    const topics = new Set(entries.map((one) => one?.topic ?? ''));
    return this.table.within([...topics]).some(isMuchLater);
  }

  /** Opens the next run of messages on a topic, at which further subscriptions may begin. */
  openRun(topic: Run['topic'], published: Moment | undefined): Run {
    const run = this.table.match(topic, 'member', this.begun, published);
    this.begun = run.begunSerial;
    return run;
  }

  delivered(): void {
    this.state = 'delivering';
  }

  /**
   * Whether a subscription may need messages that the author has left out.
   * @param version the version of this peer's topics by which the author has chosen.
   */
  mayNeed(last: number, topics: Outline, version: number): boolean {
    const { table } = this;
    const needed = last <= this.resent.last ? this.resent.version : table.addedVersion;
    return version < needed && table.within(topics, version).length > 0;
  }

  /** The author was asked to send the messages up to this one again. */
  resendRequested(last: number): void {
    const { table } = this;
    this.resent = { last, version: table.addedVersion, serial: table.serial };
  }

  /** Further messages were on their way before that request, so they come again too. */
  resendExtended(last: number): void {
    const { table, resent } = this;
    if (resent.serial === table.serial && resent.version === table.addedVersion)
      resent.last = Math.max(resent.last, last);
  }
}
