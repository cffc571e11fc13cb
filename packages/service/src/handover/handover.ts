/**
 * Handed over means acknowledged. `flush` and `close` wait until a member that stays has said that
 * it has the messages and the map entries, and otherwise count what is lost.
 *
 * A closing peer also hands over what it holds for others, since they may have relied on it.
 */

import type { NodeId } from '@hearsay/common/address';
import type { Loss } from '@hearsay/common/api';
import { ended } from '../checks.js';
import type { ServiceContext } from '../context.js';
import type { Maps } from '../maps/maps.js';
import type { ClassicNeighbors } from '../members/classic-neighbors.js';
import type { PendingMessages } from '../publishing/pending-messages.js';
import type { Queries } from '../queries/queries.js';
import type { RoundTrips } from '../streams/round-trips.js';
import type { Sender } from '../streams/sender.js';
import type { Stream } from '../streams/stream.js';
import { historyDelayMs } from '../streams/stream-table.js';
import type { Streams } from '../streams/streams.js';
import { ClosingMembers } from './closing-members.js';
import { type Heirs, StreamHandover } from './stream-handover.js';

/** This gets undefined if nothing is lost. */
export type HandoverDone = (loss: Loss | undefined) => void;

interface Wait {
  readonly isClose: boolean;
  readonly startMs: number;
  endMs: number;
  /** These count the messages that still wait in the queue, and the entries that are not safe. */
  readonly queued: () => number;
  readonly entries: () => number;
  /** This is undefined until all messages have left the queue. */
  streams?: StreamHandover[];
  repeatMs: number;
  /** Since when no present member lacks a message. The wait for further copies begins then. */
  safeMs?: number | undefined;
  /** Keepers are still fetching messages, which only `history` or a second crash would need. */
  isCopying: boolean;
}

/** A question is repeated when the time of the wait has doubled, within these bounds. */
const repeatMsMin = 10;
const repeatMsMax = 1_000;
/** A healthy neighbor has answered after this time. */
const answerMs = 250;
/** The longest wait for copies that no present member needs, unless the members use `history`. */
const copyingMs = 2_500;
/** A peer that runs out of time says this early where its stream ends, since links can be slow. */
const noticeMs = 2 * repeatMsMax;

export class Handover {
  readonly closingMembers: ClosingMembers;
  private readonly closers: HandoverDone[] = [];
  private closing: Wait | undefined;
  /** The present round of the handover that accompanies the work in hand. */
  private early: Wait | undefined;
  private outcome: { loss: Loss | undefined } | undefined;
  /** This peer's messages up to this one were flushed, so a further flush need not copy them. */
  private flushed = 0;
  private hasLoggedWait = false;
  private hasGivenNotice = false;

  /** @param usedMaps gives undefined until the maps are first used. */
  constructor(
    private readonly context: ServiceContext,
    private readonly streams: Streams,
    private readonly queue: PendingMessages,
    private readonly roundTrips: RoundTrips,
    private readonly classic: ClassicNeighbors,
    queries: Queries,
    private readonly usedMaps: () => Maps | undefined,
  ) {
    this.closingMembers = new ClosingMembers(context, queries);
  }

  flush(timeoutMs: number, done: HandoverDone): void {
    this.begin(false, timeoutMs, done);
    this.streams.absent.flushed();
  }

  /** Lets the work in hand finish first. A further call gets the same result, and can hurry. */
  close(timeoutMs: number, done: HandoverDone): void {
    this.context.life.close(timeoutMs, {
      announce: () => this.announce(),
      takeLastMessages: (done) => this.roundTrips.takeLastMessages(done),
      handOverEarly: () => this.handOverEarly(),
      handOver: (leftMs) => this.handOver(leftMs, done),
    });
  }

  private announce(): void {
    this.closingMembers.tell([...this.streams.links.open.values()]);
  }

  /** The work may publish and write more, so a new round begins when the last one is complete. */
  private handOverEarly(): void {
    const { nowMs } = this;
    const wait = this.early ?? this.newWait(true, Infinity);
    const loss = this.advance(wait, this.heirs);
    const isComplete = loss === undefined && !wait.isCopying;
    this.early = isComplete && nowMs >= wait.startMs + repeatMsMax ? undefined : wait;
  }

  private handOver(timeoutMs: number, done: HandoverDone): void {
    const { context, queue, streams } = this;
    if (this.outcome !== undefined) return done(this.outcome.loss);
    this.closers.push(done);
    queue.close(ended);
    this.closing ??= this.begin(true, timeoutMs, (loss) => this.closed(loss));
    this.closing.endMs = Math.min(this.closing.endMs, this.nowMs + timeoutMs);
    streams.hurry();
    // A peer that has nothing to hand over, or no time, ends within this call.
    context.turn.end();
  }

  private newWait(isClose: boolean, timeoutMs: number): Wait {
    const startMs = this.nowMs;
    const times = { startMs, endMs: startMs + timeoutMs, repeatMs: startMs + repeatMsMin };
    const entries = this.maps?.handOver() ?? (() => 0);
    return { isClose, ...times, queued: this.queue.countDown(), entries, isCopying: false };
  }

  private begin(isClose: boolean, timeoutMs: number, done: HandoverDone): Wait {
    const { context } = this;
    const wait = this.newWait(isClose, timeoutMs);
    let loss: Loss | undefined;
    const isOver = (nowMs: number) => {
      if (isClose) this.announce();
      const { heirs } = this;
      loss = this.advance(wait, heirs);
      context.turn.lookAt(Math.min(wait.repeatMs, wait.endMs));
      const isDone = isClose ? this.mayClose(wait, heirs, loss) : loss === undefined;
      return nowMs >= wait.endMs || (isDone && !wait.isCopying);
    };
    context.turn.until(isOver, Infinity, () => {
      if (loss === undefined) this.flushed = Math.max(this.flushed, wait.streams?.[0]?.last ?? 0);
      done(loss);
    });
    return wait;
  }

  /** Asks the neighbors what is due. @returns what would be lost if this peer ended now. */
  private advance(wait: Wait, heirs: Heirs): Loss | undefined {
    const { maps, classic } = this;
    const waitedMs = this.nowMs - wait.startMs;
    const [isRepeated, isLate] = [this.nowMs >= wait.repeatMs, waitedMs >= answerMs];
    if (isRepeated) wait.repeatMs = this.nowMs + Math.min(waitedMs, repeatMsMax);
    let messages = wait.queued();
    const isHeld = ({ log }: Stream) => wait.isClose && !log.isEmpty;
    if (messages === 0)
      wait.streams ??= this.streamsOf(isHeld, wait.isClose ? undefined : this.flushed);
    wait.isCopying = false;
    const hasTime = this.nowMs < (wait.safeMs ?? Infinity) + copyingMs;
    const reliesOnLines = heirs.staying.length === 0 && this.mayRelyOnLines;
    for (const stream of reliesOnLines ? [] : (wait.streams ?? this.streamsOf(() => false))) {
      const count = stream.unsafeCount(heirs);
      messages += count;
      const awaitsCopy = hasTime || (wait.isClose && stream.isCopiedForHistory(heirs));
      const demands = count > 0 || awaitsCopy ? stream.openDemands(heirs, isLate) : [];
      wait.isCopying ||= demands.length > 0 && awaitsCopy;
      if (count + demands.length === 0 || wait.streams === undefined) continue;
      stream.ask(heirs, isRepeated);
      stream.require(demands, heirs, isLate, isRepeated);
    }
    wait.safeMs = messages > 0 ? undefined : (wait.safeMs ?? this.nowMs);
    const entries = isLast(heirs) && maps?.isSaved ? 0 : wait.entries();
    if (messages + entries === 0) return undefined;
    if (isRepeated && isLate) classic.probeUndecided();
    return { messages, entries };
  }

  /**
   * Whether the gossip that classic neighbors have got must do, as they acknowledge nothing. They
   * take no other messages, and one of them may be a misjudged member.
   */
  private get mayRelyOnLines(): boolean {
    const { context, classic } = this;
    const hasSentOnlyGossip = context.counts.published === 0;
    const isAnyLost = this.streams.absent.awaited.length > 0;
    return classic.isAnyAnswering && hasSentOnlyGossip && !isAnyLost && !this.mayGetLink;
  }

  /** Whether a link may be about to open. A classic neighbor does not end the search for one. */
  private get mayGetLink(): boolean {
    const { context, classic } = this;
    const isSearching = classic.isAnyAnswering && context.neighbors.isJoining();
    return isSearching || classic.undecided().length > 0;
  }

  /** This peer's own stream, and the wanted ones of others. */
  private streamsOf(isWanted: (stream: Stream) => boolean, flushed?: number): StreamHandover[] {
    const { context, streams } = this;
    const { own, table } = streams;
    own?.seal();
    const foreign = table.values().filter(({ stream }) => isWanted(stream));
    const handoverOf = (stream: Stream, upTo?: number) =>
      new StreamHandover(context.peer, stream, streams.copiesOf(stream), upTo);
    return [
      ...(own ? [handoverOf(own.stream, flushed)] : []),
      ...foreign.map(({ stream }) => handoverOf(stream)),
    ];
  }

  private mayClose(wait: Wait, heirs: Heirs, loss: Loss | undefined): boolean {
    const { context, streams, maps } = this;
    const { limits } = context.peer;
    const waitedMs = this.nowMs - wait.startMs;
    // A neighbor that closes too may still be taking the last messages.
    if (isLast(heirs) && wait.queued() === 0) return !streams.isSending;
    if (loss !== undefined) {
      this.prepareFor(loss, waitedMs, wait.endMs - this.nowMs);
      return false;
    }
    // An absent member can learn its gaps only from a successor that has the positions.
    const hasSuccessor = heirs.isAnyAbsent && heirs.staying.length > 0 && waitedMs < limits.stallMs;
    // A member that has only just connected needs them for its own gaps.
    const isNew = ({ link: { offeredMs, wantsHistory } }: Sender) =>
      offeredMs > wait.startMs &&
      this.nowMs < offeredMs + limits.stallMs + (wantsHistory ? historyDelayMs : 0);
    const isNeeded = hasSuccessor || heirs.staying.some(isNew);
    if (isNeeded && streams.table.unknownTo(heirs.staying).length > 0) return false;
    if (maps === undefined && wait.streams?.length === 0) return true;
    // A neighbor that still reads may have no other way to the member that has the messages.
    if (streams.isSending) return false;
    const answers = heirs.staying.map(({ link }) => this.closingMembers.hasAnswered(link));
    return (
      !answers.includes(false) || waitedMs >= (answers.includes(true) ? answerMs : limits.stallMs)
    );
  }

  private prepareFor(loss: Loss, waitedMs: number, leftMs: number): void {
    const { runtime, limits } = this.context.peer;
    // A supervisor may kill the process before its time is over.
    if (waitedMs >= limits.stallMs && !this.hasLoggedWait) {
      this.hasLoggedWait = true;
      runtime.record({ event: 'handover-waiting', ...loss });
    }
    if (leftMs <= Math.min(noticeMs, waitedMs) && !this.hasGivenNotice) {
      this.hasGivenNotice = true;
      this.streams.tellEnd();
    }
  }

  private closed(loss: Loss | undefined): void {
    const { context, maps } = this;
    this.outcome = { loss };
    if (loss !== undefined) {
      const isMissed = !isLast(this.heirs) || (this.closing as Wait).queued() > 0;
      const remedy = isMissed
        ? 'check the network, or raise --close-timeout'
        : 'start another member before the last one closes';
      const onMaps = maps?.isSaved
        ? '; the entries are still in --data-dir'
        : '; --data-dir keeps the maps';
      context.peer.runtime.record({
        event: 'handover-failed',
        ...loss,
        remedy: remedy + (loss.entries > 0 ? onMaps : ''),
        ...(!isMissed && { note: 'this peer is the last member, so no other one needs them' }),
      });
    } else this.warnIfHeirsAreAbsent();
    for (const done of this.closers.splice(0)) done(loss);
  }

  /** The members that have acknowledged the messages and the maps may have crashed since. */
  private warnIfHeirsAreAbsent(): void {
    const { context, streams, maps } = this;
    const { startMs } = this.closing as Wait;
    const hasWaited = this.nowMs - startMs >= context.peer.limits.stallMs;
    const isSilent = ({ link }: Sender) =>
      (hasWaited || !link.neighbor.isAnswering) && this.closingMembers.hasAnswered(link) === false;
    if (!streams.senders.staying.every(isSilent)) return;
    const { heirs } = this;
    // Even for expired messages, this peer may be the only one that can tell of the gap.
    const known = this.streamsOf(
      ({ log, facts }) => !log.isEmpty || facts.activeMs >= streams.startMs,
    );
    const messages = known.reduce((sum, stream) => sum + stream.doubtfulCount(heirs), 0);
    const writers =
      maps === undefined || maps.isSaved ? [] : [...maps.copy.replica.writers.values()];
    const lasting = writers.filter(({ holder }) => holder === undefined);
    const entries = lasting.reduce((sum, writer) => sum + writer.entries.size, 0);
    if (messages + entries > 0)
      context.peer.runtime.record({ event: 'handover-doubtful', messages, entries });
  }

  private get heirs(): Heirs {
    const { absent, senders } = this.streams;
    const expectsBesides = (addresses: readonly NodeId[]) =>
      this.mayGetLink || absent.areAnyBesides([...this.closingMembers.addresses, ...addresses]);
    return {
      staying: senders.staying,
      isAnyAbsent: expectsBesides([]),
      absent,
      expectsBesides,
    };
  }

  private get maps(): Maps | undefined {
    return this.usedMaps();
  }

  private get nowMs(): number {
    return this.context.peer.runtime.monotonicMs();
  }
}

function isLast({ staying, isAnyAbsent }: Heirs): boolean {
  return staying.length === 0 && !isAnyAbsent;
}
