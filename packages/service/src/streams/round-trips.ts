/**
 * A round trip to the neighbors, after which they count this peer's subscribers, and this peer has
 * the messages that they had published. A single Redis server gives both for free, and its clients
 * rely on them. So does a closing peer, which takes no later messages.
 *
 * So a caller waits long only for a neighbor that concerns it: one whose messages it gets, or one
 * that is sending. Any other neighbor may be frozen, so the caller waits for it only until it has
 * been silent for 100 ms, or for 5 ms if that has happened in the last ten seconds.
 * All calls of one turn share a `sync` frame, to which each neighbor answers with `synced`.
 */

import type { NodeId } from '@hearsay/common/address';
import { Fifo } from '@hearsay/common/fifo';
import type { ServiceContext } from '../context.js';
import type { Link } from '../link/link.js';
import { type Producer, ranks } from '../link/producer.js';
import { type Frame, frameOf, type Sync, type Synced } from '../wire/stream-message.js';
import type { Streams } from './streams.js';

/** A caller stops waiting for any other neighbor after its round trip and this silence. */
const silenceMs = { usual: 100, afterMiss: 5 };
/** A member that was too busy to answer will probably be so again, so that counts for this long. */
const missMs = 10_000;

/** The round trips with one neighbor, by their numbers. */
interface Trips extends Producer {
  readonly link: Link;
  asked: number;
  /** All up to this one are complete, or began before the neighbor was connected. */
  completed: number;
  /** These answers name messages that have yet to arrive. */
  readonly answers: Fifo<Synced>;
  /** The neighbor has used up `syncMs`, and is not waited for until this trip is complete. */
  lateUntil: number;
  missedMs: number;
  /** This peer's answer, which waits for a version of the neighbor's topics. */
  owed: { readonly version: number; readonly answer: Synced } | undefined;
}

/** The members whose messages a caller gets. */
type Authors = Pick<ReadonlySet<NodeId>, 'has'>;

export class RoundTrips {
  private number = 0;
  /** Whether a frame has carried the present number, so that a further call needs the next one. */
  private isNumberUsed = true;
  private readonly trips = new WeakMap<Link, Trips>();

  constructor(
    private readonly context: ServiceContext,
    private readonly streams: Streams,
  ) {}

  start(done: () => void, authors?: Authors): void {
    const { turn, peer } = this.context;
    let open = Array.from(this.streams.links.open.values(), (link) => this.tripsOf(link));
    if (open.length === 0) return done();
    if (this.isNumberUsed) this.number += 1;
    this.isNumberUsed = false;
    for (const trips of open) trips.link.wake(trips);
    const [{ number }, startMs] = [this, peer.runtime.monotonicMs()];
    const isOver = (nowMs: number) => {
      open = open.filter((trips) => this.continueWait(trips, number, { startMs, nowMs, authors }));
      return open.length === 0;
    };
    turn.until(isOver, Infinity, done);
  }

  /** This goes on beyond the round trip, for as long as the messages of an answer keep arriving. */
  takeLastMessages(done: () => void): void {
    const { turn, peer } = this.context;
    const { table, links, transfers } = this.streams;
    const authors = new Set(table.values().map(({ stream }) => stream.author));
    const marks = new Map<Link, { position: number; sinceMs: number }>();
    const isArriving = (link: Link, nowMs: number) => {
      const { answers } = this.tripsOf(link);
      const answer = answers.at(answers.length - 1);
      if (answer?.stream === undefined || this.hasArrived(answer)) return false;
      const next = table.find(answer.stream)?.stream.nextToRead ?? 0;
      const position = next + (transfers.resumeOf(answer.stream, next, link)?.[1] ?? 0);
      const mark = marks.get(link);
      const sinceMs = mark?.position === position && !link.isHeldBack ? mark.sinceMs : nowMs;
      marks.set(link, { position, sinceMs });
      turn.lookAt(sinceMs + peer.limits.stallMs);
      return nowMs < sinceMs + peer.limits.stallMs;
    };
    const isOver = (nowMs: number) =>
      ![...links.open.values()].filter((one) => isArriving(one, nowMs)).length;
    this.start(
      () => (links.open.size === 0 ? done() : turn.until(isOver, Infinity, done)),
      authors,
    );
  }

  receiveSync(link: Link, { number, version }: Sync): void {
    const { own, senders } = this.streams;
    const trips = this.tripsOf(link);
    own?.seal();
    if (own !== undefined) senders.get(link.neighbor)?.hurry(own.stream);
    const answer = { type: 'synced', number, stream: own?.stream.key, next: own?.next } as const;
    trips.owed = { version, answer };
    link.wake(trips);
  }

  receiveSynced(link: Link, answer: Synced): void {
    const { answers, completed, asked } = this.tripsOf(link);
    const last = answers.at(answers.length - 1)?.number ?? completed;
    const hasRoom = answers.length < this.context.peer.limits.syncsMax;
    if (answer.number > last && answer.number <= asked && hasRoom) answers.push(answer);
  }

  private tripsOf(link: Link): Trips {
    const known = this.trips.get(link);
    if (known !== undefined) return known;
    const sent = this.isNumberUsed ? this.number : this.number - 1;
    const trips: Trips = {
      rank: ranks.roundTrips,
      next: () => this.nextFrame(trips),
      link,
      asked: sent,
      completed: sent,
      answers: new Fifo(),
      lateUntil: 0,
      missedMs: -Infinity,
      owed: undefined,
    };
    this.trips.set(link, trips);
    return trips;
  }

  private nextFrame(trips: Trips): Frame | undefined {
    const { link, owed } = trips;
    const { number } = this;
    const { topicLists } = this.streams;
    if (trips.asked < number) {
      trips.asked = number;
      this.isNumberUsed = true;
      return frameOf({ type: 'sync', number, version: topicLists.own.version });
    }
    if (owed === undefined) return undefined;
    if ((topicLists.versionOf(link) ?? 0) < owed.version) return void link.wakeWhenHeard(trips);
    trips.owed = undefined;
    return frameOf(owed.answer);
  }

  /** @returns whether the call still waits for this neighbor. */
  private continueWait(
    trips: Trips,
    number: number,
    call: { startMs: number; nowMs: number; authors: Authors | undefined },
  ): boolean {
    const { link, answers } = trips;
    const { startMs, nowMs, authors } = call;
    while (this.hasArrived(answers.at(0))) trips.completed = (answers.shift() as Synced).number;
    if (trips.completed >= number || trips.completed < trips.lateUntil || link.isClosed)
      return false;
    const lateMs = startMs + this.context.peer.limits.syncMs;
    const isAnswered = (answers.at(answers.length - 1)?.number ?? 0) >= number;
    const isConcerned = authors !== undefined && (isAnswered || authors.has(link.neighbor.id));
    const quietMs = nowMs < trips.missedMs + missMs ? silenceMs.afterMiss : silenceMs.usual;
    const heardMs = Math.max(startMs, link.connection.lastActiveMs);
    const silentMs = heardMs + 2 * link.pacer.usualRoundTripMs + quietMs;
    // Without a wish for the messages, the answer alone says that the neighbor has counted.
    if (isAnswered && !isConcerned) return false;
    const endMs = isConcerned ? lateMs : Math.min(lateMs, silentMs);
    if (nowMs < endMs) this.context.turn.lookAt(endMs);
    else if (nowMs < lateMs) trips.missedMs = nowMs;
    else trips.lateUntil = this.number;
    return nowMs < endMs;
  }

  private hasArrived(answer: Synced | undefined): boolean {
    if (answer === undefined) return false;
    const { stream = '', next = 0 } = answer;
    return next <= 1 || (this.streams.table.find(stream)?.stream.nextToRead ?? next) >= next;
  }
}
