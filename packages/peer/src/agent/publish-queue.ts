/**
 * The messages of this peer that wait, in order: for its first neighbor and its first member list,
 * for its rate limit, or for room in the send buffer. The library, the control socket and typed
 * lines all draw on one allowance.
 */
import { Fifo } from '@hearsay/common/fifo';
import { LIMITS } from '@hearsay/common/limits';
import type { Timer } from '@hearsay/common/node/timers';
import { failure } from '@hearsay/common/result';
import { TokenBucket } from '@hearsay/common/token-bucket';
import { type PeerValues, peerDefaults } from '../settings/options.js';
import { messageRateOf } from '../settings/presets.js';
import type { AgentExtension } from './agent-extension.js';
import { refusal } from './checks.js';
import { type Outgoing, Publisher } from './publisher.js';
import type { AgentError } from './types.js';

export type RateOptions = Partial<PeerValues> & { readonly publishRate?: number | undefined };

interface Allowance {
  readonly bucket: TokenBucket;
  readonly perSecond: number;
}

/** For this long after the start, messages wait for a neighbor, so that new peers can meet. */
const meetingMs = 2_000;
const meetingPollMs = 2;
/** A waiting message takes about this much memory besides its content. */
const overheadBytes = 256;

export class PublishQueue {
  /** The memory that the waiting messages take. */
  bytes = 0;
  private readonly publisher: Publisher;
  private readonly waiting = new Fifo<Outgoing>();
  /** The rate is unlimited until `limitRate` is called: simulations flood on purpose. */
  private usual: Allowance | undefined;
  private withOldNodes: Allowance | undefined;
  private wasSlowed = false;
  private readonly timer: Timer;
  private meetingEndMs: number;
  private isSending = false;
  private closing: AgentError | undefined;

  /** @param hasMet whether the peer has joined and has a neighbor. */
  constructor(
    private readonly extension: AgentExtension,
    private readonly hasMet: () => boolean,
  ) {
    this.publisher = new Publisher(extension);
    this.timer = extension.context.peer.timers.create(() => this.sendWaiting());
    this.meetingEndMs = this.nowMs + meetingMs;
  }

  limitRate(options: RateOptions): void {
    const { burst, usual } = publishRates(options);
    const allowanceOf = (perSecond: number) => ({
      bucket: new TokenBucket(Math.max(burst, perSecond / 10), perSecond),
      perSecond,
    });
    const perSecond = options.publishRate ?? usual;
    const old = publishRates({
      transport: options.transport,
      overlay: options.overlay,
    } as RateOptions);
    this.usual = Number.isFinite(perSecond) ? allowanceOf(perSecond) : undefined;
    this.withOldNodes = perSecond <= old.max ? this.usual : allowanceOf(old.usual);
  }

  /** Counts a message against the allowance, unless it comes too early. */
  takeTurn(): boolean {
    return this.allowance?.bucket.take(this.nowMs) ?? true;
  }

  add(message: Outgoing): void {
    const { settings } = this.extension.context.peer;
    const bytes = this.bytes + message.bytes + overheadBytes;
    if (bytes > Math.max(settings.retentionBytes, LIMITS.heldContentBytesMax)) {
      const cause = `${this.waiting.length} messages wait to be sent`;
      const remedy = 'await publish() before the next call';
      return message.done(refusal('TOO_MANY_MESSAGES', `${cause}: ${remedy}`));
    }
    if (!message.options.waitsForTurn && !this.takeTurn()) {
      const cause = `this peer may publish ${this.allowance?.perSecond} messages a second`;
      const remedy = 'wait, or publish several lines as one message';
      const text = `${cause}, or its neighbors would refuse them: ${remedy}`;
      return message.done(refusal('TOO_MANY_MESSAGES', text));
    }
    this.bytes = bytes;
    this.waiting.push(message);
    if (this.waiting.length === 1) this.sendWaiting();
  }

  /** From now on, a message is refused unless it waits only for room in the send buffer. */
  close(error: AgentError): void {
    this.closing = error;
    this.sendWaiting();
  }

  /** Ends the calls whose messages still wait. */
  refuseAll(error: AgentError): void {
    this.bytes = 0;
    while (this.waiting.length > 0) this.waiting.shift()?.done(failure(error));
  }

  private readonly sendWaiting = (): void => {
    if (this.isSending) return;
    this.isSending = true;
    for (let next = this.waiting.at(0); next && this.mayGo(next); next = this.waiting.at(0)) {
      this.waiting.shift();
      this.bytes -= next.bytes + overheadBytes;
      this.publisher.send(next);
    }
    this.isSending = false;
  };

  /** If the message must wait, this arranges to go on when it is due. */
  private mayGo(message: Outgoing): boolean {
    const { members, streams } = this.extension;
    const { waitsForTurn } = message.options;
    if (waitsForTurn && this.isMeeting()) this.timer.after(meetingPollMs);
    else if (!members.isSettled && !this.publisher.isGossip(message))
      members.whenSettled(this.sendWaiting);
    else if (streams.own?.isFull === true) {
      streams.own.onRoom = this.sendWaiting;
      return false;
    } else if (!waitsForTurn || this.takeTurn()) return true;
    else this.timer.set(this.allowance?.bucket.readyAtMs(this.nowMs) ?? 0);
    if (this.closing !== undefined) this.refuseAll(this.closing);
    return false;
  }

  private isMeeting(): boolean {
    if (this.meetingEndMs === 0) return false;
    if (this.nowMs < this.meetingEndMs && !this.hasMet()) return true;
    this.meetingEndMs = 0;
    return false;
  }

  /** Old nodes would refuse messages at a higher rate. */
  private get allowance(): Allowance | undefined {
    const { usual, withOldNodes, extension } = this;
    if (usual === withOldNodes) return usual;
    const isSlowed = extension.oldNodes.arePresent;
    if (isSlowed && !this.wasSlowed) {
      const remedy = 'upgrade the older members, or close the network with a secret';
      const perSecond = withOldNodes?.perSecond ?? 0;
      extension.context.peer.runtime.record({ event: 'old-version', perSecond, remedy });
    }
    this.wasSlowed = isSlowed;
    return isSlowed ? withOldNodes : usual;
  }

  private get nowMs(): number {
    return this.extension.context.peer.runtime.monotonicMs();
  }
}

/**
 * The messages per second that neighbors accept. At the usual message rate and outside of a mesh,
 * they may not have this peer on their lists yet. With datagrams they limit each author, and ban
 * one that exceeds the limit.
 */
export function publishRates(options: RateOptions) {
  const values = { ...peerDefaults, ...options };
  const isUdp = values.transport === 'udp';
  const [burst, perSecond] = isUdp
    ? [LIMITS.ownMessagesMax, LIMITS.ownMessagesPerSecondMax]
    : [LIMITS.strangerMessagesMax, LIMITS.strangerMessagesPerSecondMax];
  const max = isUdp ? perSecond : messageRateOf(values);
  const isRaised = max > LIMITS.neighborMessagesPerSecondMax;
  const usual = values.overlay === 'mesh' || isRaised ? max : Math.min(perSecond, max);
  // The rest of the burst is for messages that were delayed and arrive together.
  return { burst: 0.8 * burst, usual, max };
}
