/**
 * The stream that this peer writes. A single message leaves at the end of its turn. If messages
 * follow each other closely, a batch stays open while the next turns bring more, so that they share
 * one write.
 */

import type { ServiceContext } from '../context.js';
import type { HostContext } from '../host-context.js';
import { steps } from '../turn.js';
import type { NewEntry } from '../wire/batch.js';
import { add } from '../wire/totals.js';
import { Timeline } from './ages.js';
import type { LateMembers } from './late-members.js';
import { OpenBatch } from './open-batch.js';
import type { Retention } from './retention.js';
import type { Schedule } from './schedule.js';
import type { Stream } from './stream.js';
import type { Stored } from './stream-log.js';

/** This is told how many more bytes of a message a neighbor has acknowledged. */
export type SentListener = (bytes: number) => void;

interface OwnStreamParts {
  readonly retention: Retention;
  readonly schedule: Schedule;
  /** This is undefined outside of a mesh. */
  readonly lateMembers: LateMembers | undefined;
}

/** An open batch leaves when so many turns in a row have brought no message. */
const idleTurnsMax = 3;
/** If waiting brings no message, ever more batches leave without it, up to so many in a row. */
const unheldBatchesMax = 256;
/** After a longer pause, no further message is expected soon. The last writes count towards it. */
const closeMs = 10;
/** A long batch reads the clock only once for so many messages. */
const messagesPerReading = 16;

export class OwnStream {
  /** Whether this turn has brought much or lasted long, so that the sockets need it to end. */
  isTurnFull = false;
  /** The time of day on the latest batch. */
  sentAt = 0;
  /** The number of the next message. */
  next = 1;
  readonly timeline = new Timeline();
  private readonly peer: HostContext;
  private readonly batch: OpenBatch;
  private topics: Stored['topics'] = '';
  private listeners: { bytes: number; onSent: SentListener }[] = [];
  private openedMs = 0;
  private sealedMs = Number.NEGATIVE_INFINITY;
  private idleTurns = 0;
  /** So many batches have left at once since the last one has waited, and so many should. */
  private unheld = { count: 0, countMax: 0 };
  private turnBytes = 0;
  /** When this turn brought its first message. */
  private turnStartMs: number | undefined;
  /** A subscriber may lack this much before the publisher waits. */
  readonly bufferBytes: number;
  /** A small retention needs small batches, because it evicts them whole. */
  private readonly batchBytes: number;

  constructor(
    private readonly service: ServiceContext,
    private readonly parts: OwnStreamParts,
    readonly stream: Stream,
  ) {
    const { peer, turn, signer } = service;
    const { limits, settings } = peer;
    const { ring } = parts.retention.own;
    this.peer = peer;
    this.bufferBytes = Math.min(limits.sendBufferBytes, settings.retentionBytes / 8);
    const fittingBytes = Math.max(this.bufferBytes / 8, limits.framePartBytesMax);
    this.batchBytes = Math.min(limits.batchBytesMax, fittingBytes);
    this.batch = new OpenBatch(ring, stream.author, signer && ((text) => service.signed(text)));
    turn.define(steps.batch, () => this.endTurn());
  }

  /** The bytes of all messages so far. */
  get offset(): number {
    return this.stream.log.offset + this.batch.bytes;
  }

  beginTurn(): void {
    this.isTurnFull = false;
    this.turnBytes = 0;
    this.turnStartMs = undefined;
  }

  /** Copies a message into the open batch. @param bytes the size of the content. */
  add(entry: NewEntry, bytes: number, onSent?: SentListener): void {
    const { runtime, limits } = this.peer;
    const { batch } = this;
    const { topic = '' } = entry;
    // A long message never shares its batch.
    const roomBytes = bytes < limits.framePartBytesMax ? this.batchBytes - bytes : -1;
    if (batch.count > 0 && batch.bytes > roomBytes) this.sealFull();
    if (batch.count === 0) {
      this.sentAt = Math.round(runtime.wallMs());
      this.openedMs = runtime.monotonicMs();
      this.turnStartMs ??= this.openedMs;
      this.topics = topic;
      this.service.turn.request(steps.batch);
    } else if (topic !== this.topics) {
      if (typeof this.topics === 'string') this.topics = new Map([[this.topics, batch.count]]);
      add(this.topics, topic, 1);
    }
    batch.add(entry, bytes);
    this.next += 1;
    if (this.idleTurns > 0) this.unheld.countMax = 0;
    this.idleTurns = 0;
    if (onSent !== undefined) this.listeners.push({ bytes, onSent });
    // The next message probably has the same size, and should not begin a batch as the turn ends.
    if (batch.bytes > roomBytes || batch.count >= limits.batchMessagesMax) this.sealFull();
    this.limitTurn();
  }

  /** A loop that computes between its calls of `publish` lets no turn end until a call waits. */
  private limitTurn(): void {
    const { turnStartMs, batch, peer } = this;
    const isRead = batch.count < messagesPerReading || batch.count % messagesPerReading === 0;
    if (turnStartMs === undefined || !isRead || this.isTurnFull) return;
    this.isTurnFull = peer.runtime.monotonicMs() > turnStartMs + peer.limits.turnMs;
    if (this.isTurnFull) this.service.turn.request(steps.flow);
  }

  /** After a few batches the turn must end, so that a loop cannot starve the sockets. */
  private sealFull(): void {
    this.turnBytes += Math.max(this.batch.bytes, this.peer.limits.framePartBytesMax);
    this.isTurnFull ||= this.turnBytes >= this.bufferBytes / 8;
    this.seal();
  }

  /** Adds a message that has been sent as a numbered line. `seal` must precede its writing. */
  addLine(line: string): void {
    const { ring } = this.batch;
    const bytes = Buffer.from(`${line}\n`);
    const position = ring.claim(bytes.length);
    ring.write(position, bytes, bytes.length);
    this.next += 1;
    this.topics = '';
    this.store(line, position, 0);
  }

  /** Ends the open batch, unless the next turn may bring more messages for it. */
  private endTurn(): void {
    const { unheld } = this;
    if (this.batch.count === 0) return;
    if (unheld.count >= unheld.countMax && this.tryToHoldBatch())
      return this.service.turn.request(steps.batch);
    unheld.count += 1;
    this.seal();
  }

  private tryToHoldBatch(): boolean {
    const { runtime, limits, settings } = this.peer;
    const { unheld, openedMs } = this;
    if (settings.yieldsAfterEachMessage || this.service.isClosing) return false;
    if (openedMs - this.sealedMs > closeMs) return false;
    const isFresh = runtime.monotonicMs() - openedMs < limits.batchMs;
    if (isFresh && this.idleTurns < idleTurnsMax) {
      this.idleTurns += 1;
      return true;
    }
    if (this.idleTurns > 0) {
      unheld.countMax = Math.min(unheldBatchesMax, 2 * unheld.countMax + 1);
      unheld.count = 0;
    }
    return false;
  }

  /** Ends the open batch. */
  seal(): void {
    const { batch, sentAt } = this;
    if (batch.count === 0) return;
    const { author, run, log } = this.stream;
    const header = batch.finish({ author, run, first: log.next, sentAt });
    this.idleTurns = 0;
    this.store(header, batch.position, batch.headroom);
  }

  private store(header: string, position: number, headroom: number): void {
    const { ring } = this.batch;
    const publishedMs = this.peer.runtime.monotonicMs();
    const { topics, listeners } = this;
    const batch = { last: this.next - 1, header, topics, publishedMs, refused: undefined };
    const stored = this.stream.log.append(batch, ring, position, publishedMs, headroom);
    if (listeners.length > 0) stored.onSent = reporterFor(listeners.splice(0));
    this.sealedMs = publishedMs;
    this.timeline.add(stored);
    const { retention, schedule, lateMembers } = this.parts;
    retention.add(retention.own, stored);
    schedule.changed(this.stream, undefined);
    lateMembers?.watch();
    this.service.turn.request(steps.flow);
  }
}

function reporterFor(listeners: readonly { bytes: number; onSent: SentListener }[]) {
  return (before: number, after: number) => {
    for (const { bytes, onSent } of listeners)
      onSent(Math.floor(bytes * after) - Math.floor(bytes * before));
  };
}
