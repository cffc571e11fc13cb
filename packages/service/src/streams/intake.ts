/**
 * Takes each received batch through its stages, once and in its stream's order:
 *
 * 1. It waits for the verdicts of the validators (`BatchValidation`), and for its age if that is
 *    in doubt (`Ages`).
 * 2. It enters the log, on the shelf that the `Keeper` chooses.
 * 3. Its messages reach the sinks (`Delivery`). Messages that are skipped become a gap instead.
 * 4. The neighbors that take the stream from this peer are served (`StreamTable`, `Schedule`).
 *
 * Each of these parts returns its result, and only this class goes on to the next stage. A verdict
 * or an age that takes time continues with `advance`.
 */

import type { ServiceContext } from '../context.js';
import type { BatchValidation } from '../delivery/batch-validation.js';
import type { Delivery } from '../delivery/delivery.js';
import type { StreamReader } from '../delivery/stream-reader.js';
import type { Acknowledgements } from '../link/acknowledgements.js';
import type { Link } from '../link/link.js';
import type { Links } from '../link/links.js';
import type { Members } from '../members/members.js';
import type { MatchingBudget } from '../topic-lists/matching-budget.js';
import type { AbsentMembers } from './absent-members.js';
import { linkToAuthorOf } from './authors.js';
import { EarlyLines } from './early-lines.js';
import type { Keeper } from './keeper.js';
import type { Retention } from './retention.js';
import type { KnownStream } from './source.js';
import type { Arrived, Jump, Stream } from './stream.js';
import { countsOf, type Stored, topicsOf } from './stream-log.js';
import type { StreamTable } from './stream-table.js';

interface IntakeParts {
  readonly validation: BatchValidation;
  readonly acknowledgements: Acknowledgements;
  readonly keeper: Keeper;
  readonly retention: Retention;
  readonly delivery: Delivery;
  readonly budget: MatchingBudget;
  readonly table: StreamTable;
  readonly links: Links;
  readonly absent: AbsentMembers;
  readonly members: Members;
  readonly startMs: number;
}

export class Intake {
  /** The readers of these streams go on in the next turns, in this order. */
  private readonly paused = new Set<Stream>();
  private readonly earlyLines = new WeakMap<Stream, EarlyLines>();

  constructor(
    private readonly context: ServiceContext,
    private readonly parts: IntakeParts,
  ) {}

  /** Whether a reader waits for the next turn, because the matching of patterns took too long. */
  get isPaused(): boolean {
    return this.paused.size > 0;
  }

  /** @param arrived must have the message at the stream's position. */
  add(stream: Stream, arrived: Arrived): void {
    stream.add(arrived);
    this.judge(stream, arrived);
    this.advance(stream);
  }

  /** A flooded line may come before its turn. */
  addLine(known: KnownStream, arrived: Arrived): void {
    const { stream } = known;
    if (arrived.batch.first === stream.position.next) return this.add(stream, arrived);
    if (!this.earlyLinesOf(known).add(arrived)) return;
    this.judge(stream, arrived);
    this.advance(stream);
  }

  earlyLinesOf(known: KnownStream): EarlyLines {
    const { members, startMs } = this.parts;
    const advance = () => this.advance(known.stream);
    const create = () => new EarlyLines(this.context.peer, known, members, startMs, advance);
    return this.earlyLines.getOrInsertComputed(known.stream, create);
  }

  /** A line shows that the reader was owed this message, which may precede its beginning. */
  checkGuess(stream: Stream, number: number): void {
    const skipped = stream.guessFailed(number);
    if (skipped && stream.reader) this.parts.delivery.gaps.skipped(stream.reader, skipped, false);
  }

  private judge(stream: Stream, arrived: Arrived): void {
    const { validation, acknowledgements } = this.parts;
    const { reader, ages } = stream;
    const { batch, bytes, link } = arrived;
    const isCopy = stream.kind === 'copy';
    arrived.serial = reader?.serialAt(batch.first) ?? 0;
    const mayBegin = link && reader && reader.begunSerial < arrived.serial;
    const asks = mayBegin && ages.observe(arrived) && reader.mayBeginTooEarly(batch);
    const validates = validation.concerns(batch, isCopy);
    arrived.isJudged = !asks && !validates;
    if (arrived.isJudged) return;
    acknowledgements.addUnjudged(bytes.length);
    // Validators must see the batches in their order, so they do not wait for the age.
    let openCount = asks && validates ? 2 : 1;
    const finish = () => {
      openCount -= 1;
      if (openCount > 0) return;
      arrived.isJudged = true;
      acknowledgements.addUnjudged(-bytes.length);
      acknowledgements.retry();
      this.advance(stream);
    };
    if (asks) this.askAge(stream, arrived, link, finish);
    if (validates) validation.run(arrived, isCopy, finish);
  }

  private askAge(stream: Stream, arrived: Arrived, from: Link, done: () => void): void {
    const { links, absent } = this.parts;
    const isMesh = this.context.peer.settings.overlay === 'mesh';
    stream.ages.ask(arrived, () => isMesh && !absent.hasAuthorEnded(stream), done);
    stream.ages.sendQuestion(from);
    stream.ages.sendQuestion(linkToAuthorOf(links, stream));
  }

  /** Takes the steps that are ready. A sink may cause further ones meanwhile. */
  advance(stream: Stream): void {
    this.earlyLines.get(stream)?.release();
    if (stream.isAdvancing) return;
    stream.isAdvancing = true;
    const { unread, reader } = stream;
    if (unread && reader) this.deliver(stream, reader, unread.arrived, unread.start);
    for (let step = stream.takeStep(); step !== undefined; step = stream.takeStep()) {
      let stored: Stored | undefined;
      if ('batch' in step) stored = this.commitBatch(stream, step);
      else if ('past' in step) this.commitJump(stream, step);
      else stream.commitPass(step);
      this.parts.table.changed(stream);
      if (stored === undefined) this.parts.retention.dropped();
    }
    stream.isAdvancing = false;
  }

  /** This follows the end of each turn, which has renewed the budget. */
  resume(): void {
    const { paused } = this;
    if (paused.size === 0) return;
    for (const stream of paused) {
      if (this.parts.budget.mustYield()) return;
      paused.delete(stream);
      this.advance(stream);
    }
    this.parts.acknowledgements.retry();
  }

  private commitBatch(stream: Stream, arrived: Arrived): Stored | undefined {
    const { reader } = stream;
    const { batch, link } = arrived;
    const start = stream.log.next - batch.first;
    const stored = this.store(stream, arrived, start);
    const isNew = stream.commitBatch(arrived);
    if (reader === undefined) return stored;
    if (isNew) this.deliver(stream, reader, arrived, start);
    else this.parts.delivery.gaps.withheld(reader, arrived, start);
    if (stored && link) stream.heldBy(link, stored.first, stored.last);
    return stored;
  }

  /** @returns undefined for an excerpt, which only moves the log's end. */
  private store(stream: Stream, arrived: Arrived, start: number): Stored | undefined {
    const { keeper, retention } = this.parts;
    const { log } = stream;
    const { batch, bytes, arrivedMs, refusals, passed } = arrived;
    const publishedMs = stream.ages.publishedMsOf(arrived);
    const { last, header } = batch;
    const topics = topicsOf(batch, start);
    if (passed) return void log.pass(passed, countsOf({ topics, first: log.next, last }));
    const refused = refusals?.size ? [...refusals.keys()] : undefined;
    const shelf = retention[keeper.shelfFor(stream, arrivedMs)];
    const position = shelf.ring.claim(bytes.length);
    shelf.ring.write(position, bytes, bytes.length);
    const added = { last, header, topics, publishedMs, refused };
    const stored = log.append(added, shelf.ring, position, arrivedMs);
    retention.add(shelf, stored);
    return stored;
  }

  private deliver(stream: Stream, reader: StreamReader, arrived: Arrived, from: number): void {
    const publishedMs = stream.ages.publishedMsOf(arrived);
    const start = this.parts.delivery.deliver(reader, arrived, from, publishedMs);
    stream.unread = start === undefined ? undefined : { arrived, start };
    if (start !== undefined) this.paused.add(stream);
  }

  private commitJump(stream: Stream, jump: Jump): void {
    const loss = stream.commitJump(jump);
    if (loss === undefined || stream.reader === undefined) return;
    this.parts.delivery.gaps.skipped(stream.reader, loss.skipped, loss.isExact, loss.before);
  }
}
