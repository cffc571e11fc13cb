/**
 * Decides who waits. **A reader that makes progress loses nothing. It slows the publishers of its
 * own topics, and nothing else.**
 *
 * A message takes its place in the stream at once, and travels on to the queues of its readers. So
 * the order stays, and no topic waits behind another. Only the result of `publish` waits, while an
 * *obstacle* concerns its topic:
 *
 * - a slow reader at any member (`Readers`), of which that member's report tells (`Reports`);
 * - a neighbor that is behind in the stream, because its link is narrow or its process is busy.
 *
 * An obstacle ends after `stuckMs` without progress. Until then the `Retention` keeps what the
 * neighbor lacks, and the reader's queue drops nothing.
 *
 * A reader may publish too. Its wait then counts as progress, and its queue fills until its own
 * publishers wait. If readers publish in a cycle, each would wait for the next. So a report names
 * the readers that each slow one depends on, and no reader waits for one that depends on it. The
 * cycle keeps turning, while the calls that feed it from outside wait.
 *
 * A caller that does not await is refused before its messages fill the reader's memory. If a
 * single burst fills that all the same, the reader's peer stops acknowledging the link that brings
 * it. A relay does likewise before it would evict what the next peer lacks.
 */

import type { PublishResult } from '@hearsay/common/api';
import type { Timer } from '@hearsay/common/node/timers';
import { success } from '@hearsay/common/result';
import { refusal } from '../checks.js';
import type { ServiceContext } from '../context.js';
import type { Link } from '../link/link.js';
import type { Lane } from '../link/windows.js';
import { Charge } from '../memory/budget.js';
import type { Reader } from '../memory/reader.js';
import { steps } from '../turn.js';
import type { Checked } from '../types.js';
import type { SlowReport } from '../wire/stream-message.js';
import { Dependencies, dependsOn } from './dependencies.js';
import { type Obstacle, type ObstacleParts, Obstacles, type Place } from './obstacles.js';
import { Readers } from './readers.js';
import { Reports, type SlowReader } from './reports.js';
import { WaitWarnings } from './wait-warnings.js';
import { type Call, callBytes, WaitingCalls } from './waiting-calls.js';

/** While anything is slow, the reports are repeated and the progress is checked this often. */
const tickMs = 500;

const none: readonly never[] = [];

export class Flow {
  readonly readers: Readers;
  /** Stands for the code of the program, which all of its messages have to pass in turn. */
  readonly program: Reader;
  /** Since when more waits for that code than it may get, for messages and for map changes. */
  private readonly busySinceMs = { messages: Infinity, maps: Infinity };
  private readonly reports: Reports;
  private readonly finder: Obstacles;
  private readonly waiting: WaitingCalls;
  /** The obstacles as of the last turn's end. Those of readers change only if `hasChanged`. */
  private obstacles: readonly Obstacle[] = none;
  private readerObstacles: readonly Obstacle[] = none;
  private hasChanged = false;
  /** The slow readers for which too many calls of callers that do not await are waiting. */
  private flooded: readonly Obstacle[] = none;
  private readonly dependencies = new Dependencies();
  private unsentBytes = 0;
  private readonly charge: Charge;
  private readonly warnings: WaitWarnings;
  private readonly timer: Timer;

  constructor(
    private readonly context: ServiceContext,
    private readonly parts: ObstacleParts,
  ) {
    const { peer, memory, turn, life } = context;
    this.readers = new Readers(context, this.changed);
    this.program = this.readers.create({ keys: () => parts.table.programKeys, echo: false });
    this.reports = new Reports(peer, parts.streams.links);
    this.finder = new Obstacles(peer, parts);
    this.waiting = new WaitingCalls((call) => this.obstacleOf(call), peer.runtime);
    this.charge = new Charge(memory.shares.outgoing);
    this.charge.share.owners.push(() => (this.isIdle ? 0 : this.charge.bytes));
    this.warnings = new WaitWarnings(peer, parts.members.list);
    this.timer = peer.timers.create(() => this.tick());
    life.workListeners.add(this.changed);
    turn.define(steps.flow, () => this.review());
  }

  // Publishing

  /** Says why a message must not enter the stream, if too many calls wait already. */
  refusalOf(message: Checked) {
    if (this.isIdle) return undefined;
    const { waiting, flooded } = this;
    const remedy = 'await publish() before the next call';
    // The calls of a reader need no bound of their own, since they slow that reader's publishers.
    const mayFlood = flooded.length > 0 && message.caller === undefined;
    const slow = mayFlood ? flooded.find((one) => one.holds(this.placeOf(message))) : undefined;
    if (slow !== undefined) {
      const cause = `too many messages on this topic wait for a slow reader at ${slow.member}`;
      return refusal('TOO_MANY_MESSAGES', `${cause}: ${remedy}`);
    }
    // While each call is awaited, it waits long before the messages fill their memory.
    const isUnbounded = waiting.count > 0 || this.unsentBytes > 2 * this.finder.acceptedBytesMax;
    if (!isUnbounded || this.charge.share.fits(callBytes, message.bytes)) return undefined;
    const cause = `${waiting.count} messages wait to be sent, and fill their memory`;
    return refusal('TOO_MANY_MESSAGES', `${cause}: ${remedy}`);
  }

  /**
   * Ends the call of a message that is in the stream, as soon as its readers have room. A loop of
   * calls must also let the event loop turn.
   */
  finish(message: Checked, result: PublishResult): void {
    const { done, bytes, caller } = message;
    const isTurnFull = this.parts.streams.own?.isTurnFull === true && !this.context.isClosing;
    if (this.obstacles.length === 0 && !isTurnFull) return done(success(result));
    const { key, name, isOfClient, offset, next } = this.placeOf(message);
    const sinceMs = undefined;
    const call = { key, name, isOfClient, offset, next, bytes, caller, result, done, sinceMs };
    this.waiting.add(call, isTurnFull);
    this.recharge();
  }

  private placeOf({ topic: key = '', name = '', options }: Checked): Place {
    const { offset = 0, next = 0 } = this.parts.streams.own ?? {};
    return { key, name, isOfClient: options.isOfClient === true, offset, next };
  }

  /** Calls back when a text without a topic would not wait, for a caller that floods it itself. */
  whenTextFits(done: () => void): void {
    const place = { key: '', name: '', isOfClient: false, offset: 0, next: 0, sinceMs: undefined };
    this.waiting.add({ ...place, bytes: 0, caller: undefined, result: { sentTo: 0 }, done }, false);
  }

  private obstacleOf(call: Call): Obstacle | undefined {
    const { context, obstacles } = this;
    const { caller } = call;
    // The readers of a closing peer must finish, and the handover waits for the neighbors.
    if (context.isClosing || (caller !== undefined && !context.life.takesWork)) return undefined;
    for (let at = 0; at < obstacles.length; at += 1) {
      const obstacle = obstacles[at] as Obstacle;
      if (!obstacle.holds(call)) continue;
      if (caller === undefined) return obstacle;
      if (this.dependencies.add(caller, obstacle)) this.changed();
      if (!dependsOn(obstacle, caller)) return obstacle;
    }
    return undefined;
  }

  // Receiving

  /** While the code of the program has a backlog, the neighbors wait with more of its kind. */
  setBusy(isBusy: boolean, lane: Lane = 'messages'): void {
    const { busySinceMs, readers } = this;
    busySinceMs[lane] = isBusy ? Math.min(busySinceMs[lane], readers.nowMs) : Infinity;
    if (lane === 'messages') this.program.progressed();
    this.changed();
  }

  /** Whether this peer may acknowledge what a neighbor has sent, so that it sends more. */
  takesMore({ neighbor }: Link, lane: Lane): boolean {
    if (this.busySinceMs[lane] < Infinity) return false;
    if (lane === 'maps') return true;
    const { excessNeighbors } = this.readers;
    const isExcess = excessNeighbors.size > 0 && excessNeighbors.has(neighbor.id);
    if (this.parts.streams.retention.isOverfull) return false;
    return !isExcess || !this.context.life.takesMessages;
  }

  receive(link: Link, report: SlowReport): void {
    if (this.reports.receive(link, report)) this.changed();
  }

  /** The links have sent the frames of this turn, so a neighbor may have caught up. */
  linksRan(): void {
    if (!this.isIdle) this.context.turn.request(steps.flow);
  }

  // The end of a turn

  readonly changed = (): void => {
    this.hasChanged = true;
    if (!this.context.isStopped) this.context.turn.request(steps.flow);
  };

  private get isIdle(): boolean {
    return this.obstacles.length === 0 && this.waiting.count === 0;
  }

  /** This also ends all calls that still wait, once the peer closes. */
  review(isTick = false): void {
    const { streams } = this.parts;
    const { waiting, hasChanged } = this;
    streams.own?.beginTurn();
    this.hasChanged = false;
    if (hasChanged) this.readerObstacles = this.findSlowReaders();
    const lags = this.findLags();
    this.obstacles = lags === none ? this.readerObstacles : [...this.readerObstacles, ...lags];
    this.unsentBytes = lags.reduce((most, one) => Math.max(most, one.unsentBytes ?? 0), 0);
    if (this.dependencies.update(this.obstacles)) this.changed();
    if (waiting.count > 0) waiting.review();
    if (waiting.count > 0 || this.flooded.length > 0) this.flooded = this.findFlooded();
    this.recharge();
    if (hasChanged) {
      this.reports.setOwn(this.ownReport(), isTick);
      streams.acknowledgements.retry();
    }
    const isCalm = this.isIdle && this.reports.byMember.size === 0 && !this.holdsNeighbors;
    if (!isCalm && !this.timer.isSet && !this.context.isStopped) this.timer.after(tickMs);
  }

  private get holdsNeighbors(): boolean {
    const isFull = this.readers.slow.size > 0 || this.parts.streams.retention.isOverfull;
    return isFull || this.busySinceMs.messages < Infinity;
  }

  private tick(): void {
    const { readers, program } = this;
    readers.review();
    this.reports.forgetOld();
    this.parts.streams.retention.review();
    // A reader's progress is no acknowledgement, so the neighbors that wait for one are told of it.
    const tookMs = Math.max(readers.tookMs, program.progressMs);
    if (readers.nowMs - tookMs <= 2 * tickMs) this.parts.streams.acknowledgements.reportReading();
    this.hasChanged = true;
    this.review(true);
    this.warnings.check(this.waiting.lines.values());
  }

  private findSlowReaders(): Obstacle[] {
    const { finder, readers, program } = this;
    const own = [...readers.slow, ...(this.busySinceMs.messages < Infinity ? [program] : [])];
    const stuckSinceMs = readers.nowMs - this.context.peer.limits.stuckMs;
    return [
      ...own.map((one) => finder.ofOwnReader(slowReaderOf(one), one.terms.echo)),
      ...this.reports.byMember.entries().flatMap(([id, one]) => finder.ofMember(id, one.readers)),
    ].filter(({ progressMs }) => progressMs > stuckSinceMs);
  }

  /** Usually each neighbor has been sent everything. */
  private findLags(): readonly Obstacle[] {
    const { own, senders } = this.parts.streams;
    let lags: readonly Obstacle[] = none;
    for (let at = 0; own !== undefined && at < senders.all.length; at += 1) {
      const sender = senders.all[at] as (typeof senders.all)[number];
      if (sender.unsentIn(own.stream) === own.stream.log.next) continue;
      const { readers = none } = this.reports.byMember.get(sender.link.neighbor.id) ?? {};
      const lag = this.finder.ofNeighbor(own, sender, readers, () => this.waiting.bytes);
      if (lag !== undefined) lags = [...lags, lag];
    }
    return lags;
  }

  private findFlooded(): Obstacle[] {
    const { waitingBytesMax } = this.context.peer.limits;
    return [...this.waiting.lines.values()].flatMap(({ obstacle, calls, weight }) => {
      const isForReader = obstacle.kind === 'reader' && calls.at(0)?.caller === undefined;
      return isForReader && weight > waitingBytesMax ? [obstacle] : [];
    });
  }

  /** A program under full load is often busy for a moment, which only its links need to feel. */
  private ownReport(): SlowReader[] {
    const { readers, program } = this;
    const { retention } = this.parts.streams;
    const isLongBusy = this.busySinceMs.messages <= readers.nowMs - tickMs;
    const own = this.context.life.takesMessages
      ? [...readers.slow, ...(isLongBusy ? [program] : [])].map(slowReaderOf)
      : [];
    if (!retention.isOverfull) return own;
    // A relay that waits for the next peer holds no topic, but must not seem stuck.
    const id = `${this.context.peer.selfId}#relay`;
    return [...own, { id, keys: none, waitsFor: none, progressMs: retention.relayProgressMs }];
  }

  private recharge(): void {
    const { count, bytes } = this.waiting;
    this.charge.set(count * callBytes, Math.max(bytes, this.unsentBytes));
  }
}

function slowReaderOf({ id, terms, waitsFor, progressMs }: Reader): SlowReader {
  return { id, keys: terms.keys(), waitsFor, progressMs };
}
