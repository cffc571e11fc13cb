/**
 * A round trip to all neighbors, after which they count this peer's subscribers, and this peer has
 * the messages that they had published. A single Redis server gives both for free, and its clients
 * rely on them. Delivery does not, since the streams bring each message in any case.
 *
 * So the wait is short, and a neighbor that has missed it is not waited for until it answers again.
 * All calls of one turn share a `sync` frame, to which each neighbor answers with `synced`.
 */

import { Fifo } from '@hearsay/common/fifo';
import type { HostContext } from '@hearsay/common/node/service';
import type { Timer } from '@hearsay/common/node/timers';
import type { Sender } from '../streams/sender.js';
import type { Streams } from '../streams/streams.js';
import type { Sync, Synced } from '../wire/stream-message.js';
import type { Subscriptions } from './subscriptions.js';

/** The round trips with one neighbor, by their numbers. */
interface Trips {
  /** All up to this one are complete, or began before the neighbor was connected. */
  completed: number;
  /** These answers name messages that have yet to arrive. */
  readonly answers: Fifo<Synced>;
  /** The neighbor is not waited for until this trip is complete. */
  lateUntil: number;
}

export class RoundTrips {
  private sentNumber = 0;
  private isDue = false;
  private readonly waiting = new Fifo<{ number: number; untilMs: number; done: () => void }>();
  private readonly trips = new WeakMap<Sender, Trips>();
  /** The answers that wait for a version of the neighbor's topics. */
  private readonly owed = new Map<Sender, { version: number; answer: Synced }>();
  private readonly timer: Timer;

  constructor(
    private readonly context: HostContext,
    private readonly streams: Streams,
    private readonly subscriptions: Subscriptions,
  ) {
    this.timer = context.timers.create(() => this.flush());
  }

  get isWaiting(): boolean {
    return this.waiting.length > 0;
  }

  start(done: () => void): void {
    const { runtime, limits } = this.context;
    if (this.streams.senders.size === 0) return done();
    const untilMs = runtime.monotonicMs() + limits.syncMs;
    this.waiting.push({ number: this.sentNumber + 1, untilMs, done });
    this.isDue = true;
    runtime.requestBatchEnd();
  }

  receiveSync(sender: Sender, { number, version }: Sync): void {
    const { own } = this.streams;
    own?.seal();
    if (own !== undefined) sender.hurry(own.stream);
    const answer = { type: 'synced', number, stream: own?.stream.key, next: own?.next } as const;
    this.owed.set(sender, { version, answer });
  }

  receiveSynced(sender: Sender, answer: Synced): void {
    const { answers, completed = Infinity } = this.trips.get(sender) ?? {};
    const last = answers?.at(answers.length - 1)?.number ?? completed;
    if (answer.number <= last || answer.number > this.sentNumber) return;
    if (answers !== undefined && answers.length < this.context.limits.syncsMax)
      answers.push(answer);
  }

  /** This follows the frames of the topics and the streams, at the end of each turn. */
  flush(): void {
    for (const [sender, { version, answer }] of this.owed) {
      const { channel } = sender;
      const isKnown = (this.subscriptions.versionOf(channel) ?? 0) >= version;
      if (channel.isClosed || (isKnown && channel.send(answer))) this.owed.delete(sender);
    }
    if (this.isDue) this.ask();
    for (let next = this.waiting.at(0); next !== undefined; next = this.waiting.at(0)) {
      if (!this.isOver(next.number, next.untilMs)) return this.timer.set(next.untilMs);
      this.waiting.shift()?.done();
      this.timer.clear();
    }
  }

  private ask(): void {
    const { version } = this.subscriptions.own;
    for (const sender of this.streams.senders.values()) {
      if (!sender.channel.can.sync) continue;
      if (!this.trips.has(sender))
        this.trips.set(sender, { completed: this.sentNumber, answers: new Fifo(), lateUntil: 0 });
      sender.channel.send({ type: 'sync', number: this.sentNumber + 1, version });
    }
    this.sentNumber += 1;
    this.isDue = false;
  }

  private isOver(number: number, untilMs: number): boolean {
    for (const sender of this.streams.senders.values()) {
      const trips = this.trips.get(sender);
      if (trips === undefined) continue;
      while (this.hasArrived(trips.answers.at(0)))
        trips.completed = (trips.answers.shift() as Synced).number;
      if (trips.completed >= number || trips.completed < trips.lateUntil) continue;
      if (this.context.runtime.monotonicMs() < untilMs) return false;
      trips.lateUntil = this.sentNumber;
    }
    return true;
  }

  private hasArrived(answer: Synced | undefined): boolean {
    if (answer === undefined) return false;
    const { stream = '', next = 0 } = answer;
    return next <= 1 || (this.streams.table.find(stream)?.stream.nextToRead ?? next) >= next;
  }
}
