/**
 * Sends requests, answers and receipts to neighbors, in one frame for each neighbor and turn.
 *
 * A link that was just cut gives no error. So the peer keeps each frame until the neighbor has
 * confirmed it, and sends its messages on a detour if that confirmation is late. Only a window of
 * bytes is unconfirmed. Further frames wait, so that a burst does not overflow the connection.
 */

import type { NodeId } from '@hearsay/common/address';
import { Fifo } from '@hearsay/common/fifo';
import type { Timer } from '@hearsay/common/node/timers';
import { binaryHeadBytes } from '@hearsay/common/protocol/framing';
import type { ServiceContext } from '../context.js';
import type { Channel } from '../link/channel.js';
import type { Pacer } from '../link/pacer.js';
import type { DirectMessage } from '../wire/agent-message.js';
import { type Direct, DirectWriter, decodeDirectFrame } from '../wire/direct-frame.js';
import { decodeStreamMessage, type Frame } from '../wire/stream-message.js';
import type { Detours } from './detours.js';

/** Frames that share one confirmation, which has come when the neighbor has read `pieces`. */
type Flight = { readonly frames: Frame[]; bytes: number; pieces: number; askedMs: number };

const newFlight = (): Flight => ({ frames: [], bytes: 0, pieces: 0, askedMs: 0 });

export class DirectLinks {
  /** The bytes of all frames that wait for a window. */
  waitingBytes = 0;
  private readonly links = new WeakMap<Channel, DirectLink>();
  /** These have messages of this turn, or frames that wait. */
  readonly active = new Set<DirectLink>();

  /** @param resend takes the messages of a connection that has closed. */
  constructor(
    readonly context: ServiceContext,
    readonly detours: Detours,
    readonly resend: (to: NodeId, message: DirectMessage) => void,
  ) {}

  /** @returns false if the neighbor cannot get frames now, or needs lines. */
  send(channel: Channel | undefined, message: DirectMessage): boolean {
    if (channel?.pacer === undefined || channel.isClosed) return false;
    let link = this.links.get(channel);
    if (link === undefined) {
      if (!channel.can.takeDirect) return false;
      link = new DirectLink(this, channel, channel.pacer);
      this.links.set(channel, link);
    }
    link.add(message);
    return true;
  }

  /** @param isLast this peer ends, so only the connections' buffers can deliver what waits. */
  flush(isLast = false): void {
    if (this.active.size > 0) for (const link of this.active) link.flush(isLast);
  }
}

class DirectLink {
  private writer: DirectWriter | undefined;
  /** The longest time for which a message of the writer is of use. */
  private lifeMs = 0;
  private readonly waiting = new Fifo<{ readonly frame: Frame; readonly endMs: number }>();
  /** The frames that were sent since the peer last asked for a confirmation. */
  private unasked = newFlight();
  private readonly flights = new Fifo<Flight>();
  private bytesInFlight = 0;
  private hasAnswers = false;
  /** When the last requests left, and how many bytes the neighbor had sent by then. */
  private requestedMs = Number.NEGATIVE_INFINITY;
  private heardBytes = 0;
  private readonly holdTimer: Timer;
  private readonly askTimer: Timer;
  private readonly lateTimer: Timer;

  constructor(
    private readonly all: DirectLinks,
    private readonly channel: Channel,
    private readonly pacer: Pacer,
  ) {
    const { timers } = all.context.peer;
    this.holdTimer = timers.create(() => all.context.peer.runtime.requestBatchEnd());
    this.askTimer = timers.create(() => {
      this.ask();
      this.sendWaiting();
    });
    this.lateTimer = timers.create((nowMs) => this.divertLate(nowMs));
  }

  add(message: DirectMessage): void {
    const { runtime, limits } = this.all.context.peer;
    if (this.writer?.accepts(message) === false) this.seal();
    if (this.writer === undefined) {
      this.writer = new DirectWriter();
      this.lifeMs = 0;
      this.hasAnswers = false;
      this.all.active.add(this);
      runtime.requestBatchEnd();
    }
    this.writer.add(message);
    this.hasAnswers ||= message.type === 'Answer';
    this.lifeMs = Math.max(this.lifeMs, message.body.ms ?? limits.queryMsMax);
    if (this.writer.bytesMax >= limits.framePartBytesMax) {
      this.seal();
      this.sendWaiting();
    }
  }

  flush(isLast: boolean): void {
    if (isLast || !this.holds()) this.seal();
    this.sendWaiting(isLast);
  }

  /** Requests that closely follow others wait for the neighbor's reply, and then share a write. */
  private holds(): boolean {
    if (!this.writer || this.hasAnswers || this.channel.heardBytes !== this.heardBytes)
      return false;
    const { runtime, limits } = this.all.context.peer;
    const untilMs = this.requestedMs + limits.requestHoldMs;
    if (runtime.monotonicMs() >= untilMs) return false;
    if (!this.holdTimer.isSet) this.holdTimer.set(untilMs);
    return true;
  }

  private seal(): void {
    const { all, writer, channel } = this;
    if (writer === undefined) return;
    this.writer = undefined;
    const frame = { name: 'direct', bytes: writer.finish() } as const;
    const nowMs = all.context.peer.runtime.monotonicMs();
    if (writer.head.runs !== undefined)
      [this.requestedMs, this.heardBytes] = [nowMs, channel.heardBytes];
    if (all.detours.hasFailed(channel) && this.divert([frame])) {
      // The link may have healed, which the next confirmation would show.
      channel.sendFrame(frame);
      return this.askSoon();
    }
    this.waiting.push({ frame, endMs: nowMs + this.lifeMs });
    all.waitingBytes += frame.bytes.length;
  }

  private sendWaiting(isLast = false): void {
    const { all, waiting } = this;
    const { runtime, limits } = all.context.peer;
    this.releaseConfirmed();
    for (let next = waiting.at(0); next !== undefined; next = waiting.at(0)) {
      const { frame, endMs } = next;
      // Requests that have timed out would only delay the others.
      if (runtime.monotonicMs() <= endMs) {
        const hasRoom = isLast || this.bytesInFlight < limits.directWindowBytes;
        if (!hasRoom || !this.write(frame)) return this.askSoon();
      }
      waiting.shift();
      all.waitingBytes -= frame.bytes.length;
    }
    if (this.writer === undefined) all.active.delete(this);
  }

  /** A frame that goes another way counts against the window too, or it would flood the relays. */
  private write(frame: Frame): boolean {
    const { all, channel } = this;
    if (channel.isClosed) this.resend(frame);
    else if (channel.sendFrame(frame)) this.unasked.frames.push(frame);
    else if (!this.divert([frame])) return false;
    this.unasked.bytes += frame.bytes.length;
    this.bytesInFlight += frame.bytes.length;
    if (4 * this.unasked.bytes >= all.context.peer.limits.directWindowBytes) this.ask();
    else this.askSoon();
    return true;
  }

  private askSoon(): void {
    if (!this.askTimer.isSet) this.askTimer.after(this.all.context.peer.limits.detourMs / 2);
  }

  private ask(): void {
    const { unasked, all, channel } = this;
    const { runtime, limits } = all.context.peer;
    if (unasked.bytes === 0 && !all.detours.hasFailed(channel)) return;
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
    while ((this.flights.at(0)?.pieces ?? Infinity) <= readPieces)
      this.bytesInFlight -= this.flights.shift()?.bytes ?? 0;
  }

  private divertLate(nowMs: number): void {
    const { all, channel, pacer, flights } = this;
    const { detourMs, stallMs } = all.context.peer.limits;
    const roundTripsMs = Math.min(2 * pacer.roundTripMs, stallMs / 2);
    this.releaseConfirmed();
    for (let first = flights.at(0); first !== undefined; first = flights.at(0)) {
      if (first.pieces > pacer.sentPieces) pacer.sendPiece();
      // Copies would only add to the load of a link that is slow.
      const patienceMs = channel.readMs > first.askedMs ? stallMs / 2 : 0;
      const lateMs = Math.max(first.askedMs + detourMs + roundTripsMs, channel.readMs + patienceMs);
      const isLate = nowMs >= lateMs;
      if (isLate) all.detours.markFailed(channel.neighbor.id);
      // Without another way, the window stays closed until the neighbor reads again.
      if (!isLate || !(this.divert(first.frames) || this.handOver(first, nowMs))) {
        this.lateTimer.set(isLate ? nowMs + detourMs : lateMs);
        break;
      }
      this.bytesInFlight -= flights.shift()?.bytes ?? 0;
    }
    this.sendWaiting();
  }

  /** @returns false if there is no other way. */
  private divert(frames: readonly Frame[]): boolean {
    const { detours } = this.all;
    const { id } = this.channel.neighbor;
    if (!detours.canReach(id)) return false;
    for (const frame of frames) detours.send(id, this.messagesIn(frame));
    return true;
  }

  /** @returns false while the flight has to wait for its own connection, or for the next one. */
  private handOver({ frames, askedMs }: Flight, nowMs: number): boolean {
    const { context, detours } = this.all;
    const { isClosed, neighbor } = this.channel;
    if (!isClosed) return false;
    const isExpired = nowMs > askedMs + context.peer.limits.queryMsMax;
    if (!context.isAnswering(neighbor.id)) return isExpired || !detours.members.liveAt(neighbor.id);
    for (const frame of frames) this.resend(frame);
    return true;
  }

  private resend(frame: Frame): void {
    for (const message of this.messagesIn(frame))
      this.all.resend(this.channel.neighbor.id, message);
  }

  /** The link keeps frames instead of messages, which would keep the garbage collector busy. */
  private messagesIn({ bytes }: Frame): DirectMessage[] {
    const frame = decodeStreamMessage(bytes.subarray(binaryHeadBytes));
    const { selfId } = this.all.context.peer;
    return (frame && decodeDirectFrame(frame.message as Direct, frame.part, selfId)) ?? [];
  }
}
