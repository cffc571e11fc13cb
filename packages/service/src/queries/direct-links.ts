/**
 * Sends requests, answers and receipts to neighbors, in one frame for each neighbor and turn.
 *
 * A link that was just cut gives no error. So the peer keeps each frame until the neighbor has
 * confirmed it, and sends its messages on a detour if that confirmation is late. Only a window of
 * bytes is unconfirmed. Further frames wait, so that a burst does not overflow the connection.
 */

import type { NodeId } from '@hearsay/common/address';
import { sumOf } from '@hearsay/common/averages';
import { Fifo } from '@hearsay/common/fifo';
import type { Timer } from '@hearsay/common/node/timers';
import { binaryHeadBytes } from '@hearsay/common/protocol/framing';
import type { ServiceContext } from '../context.js';
import type { Link } from '../link/link.js';
import type { Pacer } from '../link/pacer.js';
import { type Producer, ranks } from '../link/producer.js';
import type { Share } from '../memory/budget.js';
import type { DirectMessage } from '../wire/agent-message.js';
import { type Direct, DirectWriter, decodeDirectFrame } from '../wire/direct-frame.js';
import { decodeStreamMessage, type Frame } from '../wire/stream-message.js';
import type { AwaitedAnswers } from './awaited-answers.js';
import type { Detours } from './detours.js';
import { kept } from './parts.js';
import { SpareFrames } from './spare-frames.js';

/** A long frame holds a part of a long request or answer. */
type DirectFrame = Frame & { readonly isLong: boolean };

/** Frames that share one confirmation, which has come when the neighbor has read `pieces`. */
type Flight = { readonly frames: DirectFrame[]; bytes: number; pieces: number; askedMs: number };

/** A frame that waits for the window is charged as a part of this peer's answers or requests. */
type Waiting = { readonly frame: DirectFrame; readonly endMs: number; readonly share: Share };

/** A link that confirms a long frame this quickly gets a wider window, until it is slower again. */
const fastLink = { confirmedMs: 25, windowFactor: 4 };

const newFlight = (): Flight => ({ frames: [], bytes: 0, pieces: 0, askedMs: 0 });

export class DirectLinks {
  /** This peer ends, so only the connections' buffers can deliver what waits. */
  isReleased = false;
  readonly spareFrames: SpareFrames;
  private readonly byLink = new Map<Link, DirectLink>();
  /** The frames of closed links may still wait for another way. */
  private closed: DirectLink[] = [];

  /** @param resend takes the messages of a connection that has closed. */
  constructor(
    readonly context: ServiceContext,
    readonly detours: Detours,
    readonly awaited: AwaitedAnswers,
    readonly resend: (to: NodeId, message: DirectMessage) => void,
  ) {
    this.spareFrames = new SpareFrames(context.peer.timers);
    detours.links.listeners.push({
      closed: (link) => {
        const direct = this.byLink.get(link);
        direct?.closed();
        this.closed = this.closed.concat(direct ?? []).filter(({ hasFrames }) => hasFrames);
        this.byLink.delete(link);
      },
    });
    for (const share of [context.memory.shares.requests, context.memory.shares.responding])
      share.owners.push(() =>
        sumOf([...this.byLink.values(), ...this.closed], (one) => one.bytesIn(share)),
      );
  }

  /** @returns false if the neighbor cannot get frames now. */
  send(link: Link | undefined, message: DirectMessage): boolean {
    if (link === undefined || link.isClosed) return false;
    this.byLink.getOrInsertComputed(link, () => new DirectLink(this, link)).add(message);
    return true;
  }

  /** Whether leaving would cut off answers to a neighbor that has been heard since then. */
  hasAnswersFor(sinceMs: number): boolean {
    return this.byLink
      .entries()
      .some(([link, direct]) => link.connection.lastActiveMs > sinceMs && direct.isSending());
  }

  release(): void {
    this.isReleased = true;
    for (const [link, direct] of this.byLink) link.wake(direct);
  }
}

class DirectLink implements Producer {
  readonly rank = ranks.direct;
  private writer: DirectWriter | undefined;
  /** The longest time for which a message of the writer is of use. */
  private lifeMs = 0;
  private readonly waiting = new Fifo<Waiting>();
  /** The frames that were sent since the peer last asked for a confirmation. */
  private unasked = newFlight();
  private readonly flights = new Fifo<Flight>();
  private bytesInFlight = 0;
  private windowBytes: number;
  private hasAnswers = false;
  /** When the last requests left, and how many bytes the neighbor had sent by then. */
  private requestedMs = Number.NEGATIVE_INFINITY;
  private heardBytes = 0;
  private readonly pacer: Pacer;
  private readonly holdTimer: Timer;
  private readonly askTimer: Timer;
  private readonly lateTimer: Timer;

  constructor(
    private readonly all: DirectLinks,
    private readonly link: Link,
  ) {
    const { timers, limits } = all.context.peer;
    this.pacer = link.pacer;
    this.windowBytes = limits.directWindowBytes;
    this.holdTimer = timers.create(() => link.wake(this));
    this.askTimer = timers.create(() => {
      this.ask();
      this.goOn();
    });
    this.lateTimer = timers.create((nowMs) => this.divertLate(nowMs));
  }

  add(message: DirectMessage): void {
    const { limits } = this.all.context.peer;
    if (this.writer?.accepts(message) === false) this.seal();
    if (this.writer === undefined) {
      this.writer = new DirectWriter();
      this.lifeMs = 0;
      this.hasAnswers = false;
      this.askSoon();
    }
    // The bytes of a part are only lent, so long ones go into a frame at once.
    const isLong = (message.data?.length ?? 0) > limits.answerBytesMax;
    this.writer.add(isLong ? message : kept(message));
    this.link.wake(this);
    this.hasAnswers ||= message.type === 'Answer';
    this.lifeMs = Math.max(this.lifeMs, message.body.ms ?? limits.queryMsMax);
    if (isLong || this.writer.bytesMax >= limits.framePartBytesMax) this.seal(isLong);
  }

  next(): Frame | undefined {
    if (4 * this.unasked.bytes >= this.all.context.peer.limits.directWindowBytes) this.ask();
    if (!this.hasFrames) return undefined;
    if (this.all.isReleased || !this.holds()) this.seal();
    const frame = this.take();
    if (frame !== undefined) this.unasked.frames.push(frame);
    else if (this.hasFrames) this.link.wakeWhenHeard(this);
    return frame;
  }

  get hasFrames(): boolean {
    return this.writer !== undefined || this.waiting.length > 0;
  }

  /** The system's buffer delivers a short rest even after this process has ended. */
  isSending(): boolean {
    const { memory, peer } = this.all.context;
    this.releaseConfirmed();
    if (this.bytesInFlight > peer.limits.framePartBytesMax) return true;
    return this.bytesIn(memory.shares.responding) > 0;
  }

  bytesIn(share: Share): number {
    return sumOf(this.waiting, (one) => (one.share === share ? one.frame.bytes.length : 0));
  }

  closed(): void {
    this.holdTimer.clear();
    this.all.context.peer.timers.create(() => this.reportUnsent()).after(0);
  }

  private reportUnsent(): void {
    this.seal();
    for (const { frame } of this.waiting)
      for (const message of this.messagesIn(frame)) this.all.awaited.neverSent(message);
    this.ask();
    this.goOn();
  }

  /** Requests that closely follow others wait for the neighbor's reply, and then share a write. */
  private holds(): boolean {
    if (!this.writer || this.hasAnswers || this.link.heardBytes !== this.heardBytes) return false;
    const { runtime, limits } = this.all.context.peer;
    const untilMs = this.requestedMs + limits.requestHoldMs;
    if (runtime.monotonicMs() >= untilMs || runtime.isCatchingUp?.()) return false;
    if (!this.holdTimer.isSet) this.holdTimer.set(untilMs);
    return true;
  }

  private seal(isLong = false): void {
    const { all, writer, link } = this;
    if (writer === undefined) return;
    this.writer = undefined;
    this.releaseConfirmed();
    const frame = { ...writer.finish((length) => all.spareFrames.allocate(link, length)), isLong };
    const nowMs = all.context.peer.runtime.monotonicMs();
    if (writer.head.runs !== undefined)
      [this.requestedMs, this.heardBytes] = [nowMs, link.heardBytes];
    if (all.detours.hasFailed(link) && this.divert([frame])) {
      // The link may have healed, which the next confirmation would show.
      link.forward(frame);
      return this.askSoon();
    }
    const { responding, requests } = all.context.memory.shares;
    const share = this.hasAnswers ? responding : requests;
    this.waiting.push({ frame, endMs: nowMs + this.lifeMs, share });
    share.add(0, frame.bytes.length);
  }

  private shift(): DirectFrame | undefined {
    const oldest = this.waiting.shift();
    oldest?.share.add(0, -oldest.frame.bytes.length);
    return oldest?.frame;
  }

  /** The next frame, if the window has room. A detour counts too, to spare the relays. */
  private take(): DirectFrame | undefined {
    const { all, waiting } = this;
    if (waiting.length === 0) return undefined;
    if (this.bytesInFlight >= this.windowBytes) this.releaseConfirmed();
    this.dropExpired();
    this.askSoon();
    const isFull = this.bytesInFlight >= this.windowBytes;
    const frame = isFull && !all.isReleased ? undefined : this.shift();
    const bytes = frame?.bytes.length ?? 0;
    this.unasked.bytes += bytes;
    this.bytesInFlight += bytes;
    return frame;
  }

  /** Requests that have timed out would only delay the others. */
  private dropExpired(): void {
    const { all, waiting } = this;
    const nowMs = all.context.peer.runtime.monotonicMs();
    while ((waiting.at(0)?.endMs ?? Infinity) < nowMs) this.shift();
  }

  /** The link asks for no frames while its connection is full or closed, so they go another way. */
  private goOn(): void {
    const { link } = this;
    if (link.hasRoom) return void (this.hasFrames && link.wake(this));
    this.seal();
    this.dropExpired();
    if (this.waiting.length > 0) this.askSoon();
    const waitingFrames = Array.from(this.waiting, ({ frame }) => frame);
    if (!link.isClosed && !this.mayDivert(waitingFrames)) return;
    for (let frame = this.take(); frame !== undefined; frame = this.take()) {
      if (link.isClosed) this.resend(frame);
      else this.divert([frame]);
    }
  }

  private askSoon(): void {
    if (!this.askTimer.isSet) this.askTimer.after(this.all.context.peer.limits.detourMs / 2);
  }

  private ask(): void {
    const { unasked, all, link } = this;
    const { runtime, limits } = all.context.peer;
    if (unasked.bytes === 0 && !all.detours.hasFailed(link)) return;
    this.unasked = newFlight();
    // If the connection is too full for this piece, any later one confirms the frames.
    unasked.pieces = this.pacer.sentPieces + 1;
    this.pacer.sendPiece();
    unasked.askedMs = runtime.monotonicMs();
    this.flights.push(unasked);
    if (!this.lateTimer.isSet) this.lateTimer.after(limits.detourMs);
  }

  private releaseConfirmed(): void {
    const { readPieces } = this.pacer;
    const { directWindowBytes, framePartBytesMax } = this.all.context.peer.limits;
    while ((this.flights.at(0)?.pieces ?? Infinity) <= readPieces) {
      const { frames, bytes, askedMs } = this.flights.shift() as Flight;
      for (const frame of frames) this.all.spareFrames.release(this.link, frame.bytes);
      const isQuick = this.link.readMs - askedMs < fastLink.confirmedMs;
      this.bytesInFlight -= bytes;
      if (!isQuick) this.windowBytes = directWindowBytes;
      else if (bytes >= framePartBytesMax)
        this.windowBytes = fastLink.windowFactor * directWindowBytes;
    }
  }

  private divertLate(nowMs: number): void {
    const { all, link, pacer, flights } = this;
    const { detourMs, stallMs } = all.context.peer.limits;
    const roundTripsMs = Math.min(2 * pacer.roundTripMs, stallMs / 2);
    this.releaseConfirmed();
    for (let first = flights.at(0); first !== undefined; first = flights.at(0)) {
      if (first.pieces > pacer.sentPieces) pacer.sendPiece();
      // Copies would only add to the load of a link that is slow.
      const patienceMs = link.readMs > first.askedMs ? stallMs / 2 : 0;
      const isFirstLong = first.frames.some(({ isLong }) => isLong) && !all.detours.hasFailed(link);
      const usualMs = (isFirstLong ? stallMs / 2 : detourMs) + roundTripsMs;
      const lateMs = Math.max(first.askedMs + usualMs, link.readMs + patienceMs);
      const isLate = nowMs >= lateMs;
      if (isLate) all.detours.markFailed(link.neighbor.id);
      // Without another way, the window stays closed until the neighbor reads again.
      if (!isLate || !(this.divert(first.frames) || this.handOver(first, nowMs))) {
        this.lateTimer.set(isLate ? nowMs + detourMs : lateMs);
        break;
      }
      this.bytesInFlight -= flights.shift()?.bytes ?? 0;
    }
    this.goOn();
  }

  /** @returns false if the frames have no other way. */
  private divert(frames: readonly DirectFrame[]): boolean {
    if (!this.mayDivert(frames)) return false;
    for (const frame of frames) this.all.detours.send(this.link.neighbor.id, this.wantedIn(frame));
    return true;
  }

  /**
   * Long frames stay on a link that is merely slow. Their copies would multiply the load of the
   * network, and a relay drops what it cannot pass on.
   */
  private mayDivert(frames: readonly DirectFrame[]): boolean {
    const { context, detours } = this.all;
    const { neighbor, connection } = this.link;
    const silentMs = context.peer.runtime.monotonicMs() - connection.lastActiveMs;
    const isAlive = !connection.isClosed && silentMs < context.peer.limits.stallMs / 2;
    return !(isAlive && frames.some(({ isLong }) => isLong)) && detours.canReach(neighbor.id);
  }

  /** @returns false while the flight has to wait for its own connection, or for the next one. */
  private handOver({ frames, askedMs }: Flight, nowMs: number): boolean {
    const { context, detours } = this.all;
    const { isClosed, neighbor } = this.link;
    if (!isClosed) return false;
    const isExpired = nowMs > askedMs + context.peer.limits.queryMsMax;
    if (!context.isAnswering(neighbor.id)) return isExpired || !detours.members.liveAt(neighbor.id);
    for (const frame of frames) this.resend(frame);
    return true;
  }

  private resend(frame: Frame): void {
    for (const message of this.wantedIn(frame)) this.all.resend(this.link.neighbor.id, message);
  }

  private wantedIn(frame: Frame): DirectMessage[] {
    return this.messagesIn(frame).filter(this.all.awaited.markResent);
  }

  /** The link keeps frames instead of messages, which would keep the garbage collector busy. */
  private messagesIn({ bytes }: Frame): DirectMessage[] {
    const frame = decodeStreamMessage(bytes.subarray(binaryHeadBytes));
    const { selfId } = this.all.context.peer;
    return (frame && decodeDirectFrame(frame.message as Direct, frame.part, selfId)) ?? [];
  }
}
