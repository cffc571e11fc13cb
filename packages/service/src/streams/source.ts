/**
 * Chooses the one neighbor from which this peer takes a stream, as in the epidemic broadcast trees
 * of Scuttlebutt. The other neighbors only say how far they are. The author is the best source. A
 * source is replaced if another neighbor is ahead and the source does not catch up. Loss is
 * accepted only from the last neighbor that is worth a try.
 */

import { Backoff } from '@hearsay/common/backoff';
import type { HostContext } from '@hearsay/common/node/service';
import type { Timer } from '@hearsay/common/node/timers';
import type { Channel } from '../link/channel.js';
import type { Stream } from './stream.js';

/** What a neighbor has said about the stream, and how well it has served. */
export interface Claim {
  readonly channel: Channel;
  first: number;
  last: number;
  /** The times that it was asked in vain since it last brought a batch. */
  failures: number;
  failedMs: number;
  /** It cannot send this message without loss. */
  lacks: number | undefined;
  /** It was asked to send what it has, even with loss. */
  mayLose: boolean;
  /** This peer has dropped a batch from it, so the transfer must begin anew. */
  isBroken: boolean;
  /** It was asked for the messages before this one. */
  refilled?: number;
}

const untried = {
  failures: 0,
  failedMs: -Infinity,
  lacks: undefined,
  mayLose: false,
  isBroken: false,
};

/** A neighbor that has said nothing of loss gets two tries before loss is accepted from another. */
const lossPenalty = 1.5;

export class Source {
  readonly claims = new Map<Channel, Claim>();
  current: Claim | undefined;
  /** The bytes of new batches that have arrived. */
  private bytes = 0;
  /** The state when the source was given some time to catch up. */
  private watched = { last: 0, bytes: 0 };
  /** The author has left. What no other neighbor has up to this message is lost. */
  private end: { last: number; giveUp: () => void } | undefined;
  private readonly patience: Backoff;
  private readonly timer: Timer;

  /**
   * @param seek tells a neighbor to stop sending, and to say at once when it has more.
   * @param earliestMs no neighbor is asked before this time.
   */
  constructor(
    private readonly context: HostContext,
    private readonly stream: Stream,
    private readonly seek: (channel: Channel) => void,
    private readonly earliestMs: number,
  ) {
    const { limits, timers } = context;
    this.patience = new Backoff(limits.sourcePatienceMs, limits.sourcePatienceMsMax);
    this.timer = timers.create(() => this.check());
  }

  noted(channel: Channel, first: number, last: number): void {
    const { runtime, limits } = this.context;
    const claim = this.claims.get(channel) ?? { ...untried, channel, first, last };
    this.claims.set(channel, Object.assign(claim, { first, last }));
    const isForgiven = runtime.monotonicMs() - claim.failedMs > limits.sourcePatienceMsMax;
    const isAuthor = channel.neighbor.id === this.stream.author && isForgiven;
    const isAhead = this.isAhead(claim);
    // A source that is sending writes no notes, so this one has stopped, or was not asked yet.
    const mayTake = this.current === claim ? isAhead : this.current === undefined && isAhead;
    const isBetter = isAuthor && this.current !== claim && last > 0;
    if ((mayTake || isBetter) && !this.lacksNext(claim)) this.take(claim, claim.mayLose);
    this.watch();
  }

  /** The neighbor has stopped at a message that it does not have, or has refused. */
  lacked(channel: Channel): void {
    const claim = this.claims.get(channel);
    if (claim === undefined || claim !== this.current) return;
    claim.lacks = this.stream.needed;
    this.replace();
  }

  removed(channel: Channel): void {
    const claim = this.claims.get(channel);
    this.claims.delete(channel);
    if (claim !== undefined && claim === this.current) this.replace();
  }

  endsAt(next: number, giveUp: () => void): void {
    this.end = { last: next - 1, giveUp };
    this.watch();
  }

  brought(channel: Channel, bytes: number): void {
    this.bytes += bytes;
    if (this.current?.channel !== channel) return;
    this.current.failures = 0;
    this.current.isBroken = false;
  }

  dropped(channel: Channel, last: number): void {
    if (this.current?.channel !== channel) return;
    this.current.isBroken = true;
    this.current.last = Math.max(this.current.last, last);
    this.watch();
  }

  mayLose(channel: Channel): boolean {
    return this.current?.channel === channel && this.current.mayLose;
  }

  /** Fetches the stream anew from a neighbor with older messages, if there is one. */
  refill(asker: Channel): boolean {
    const { first } = this.stream.log;
    const older = [...this.claims.values()].filter(
      (one) => one.channel !== asker && one.first < first && one.last >= first - 1,
    );
    // A source that has joined late too can ask its own source, so it gets one try.
    const mayAsk = this.current?.channel !== asker && this.current?.refilled !== first;
    const [best = mayAsk ? this.current : undefined] = older.sort((a, b) => a.first - b.first);
    if (best === undefined || !this.stream.refill()) return false;
    best.refilled = first;
    best.isBroken = true;
    this.take(best, true);
    return true;
  }

  stop(): void {
    this.timer.clear();
  }

  private replace(): void {
    this.current = undefined;
    const [best] = this.ranked().filter((one) => !this.lacksNext(one));
    if (best !== undefined) this.take(best, false);
    else for (const channel of this.claims.keys()) this.seek(channel);
    this.watch();
  }

  private take(claim: Claim, acceptsLoss: boolean): void {
    const { settings, runtime } = this.context;
    if (runtime.monotonicMs() < this.earliestMs) return;
    const { key, needed, isRefilling } = this.stream;
    // A running transfer never moves back, so a broken one is stopped first.
    if (claim !== this.current || claim.isBroken) {
      if (this.current !== undefined) this.seek(this.current.channel);
      this.timer.clear();
    }
    claim.isBroken = false;
    this.current = claim;
    claim.mayLose = acceptsLoss;
    const historyMs = settings.wantsHistory || isRefilling ? settings.retentionMs : 0;
    claim.channel.send({ type: 'want', stream: key, from: needed, historyMs, acceptsLoss });
    this.watch();
  }

  private watch(): void {
    if (this.timer.isSet) return;
    let last = this.end?.last ?? 0;
    for (const claim of this.claims.values()) last = Math.max(last, claim.last);
    if (last === 0 || last < this.stream.needed) return this.patience.reset();
    this.watched = { last, bytes: this.arrivedBytes };
    this.timer.after(this.patience.pauseMs);
  }

  private check(): void {
    const { current, watched } = this;
    const bytesMin = (this.context.limits.contentBytesPerSecondMin * this.patience.pauseMs) / 1_000;
    const isWorking = this.arrivedBytes - watched.bytes >= bytesMin;
    if (this.stream.needed > watched.last || isWorking) this.patience.reset();
    else if (current?.channel.isHeldBack !== true) {
      if (current !== undefined) {
        current.failures += 1;
        current.failedMs = this.context.runtime.monotonicMs();
        this.patience.grow();
      }
      const [best] = this.ranked();
      if (best === undefined) this.end?.giveUp();
      if (best !== undefined)
        this.take(best, this.lacksNext(best) || (best === current && best.mayLose));
    }
    this.watch();
  }

  /** This includes the parts of a large batch that the source is still sending. */
  private get arrivedBytes(): number {
    const channel = this.current?.channel;
    const isNew =
      channel?.partOf?.stream === this.stream.key && channel.partOf.last >= this.stream.needed;
    return this.bytes + (isNew ? channel.partBytes : 0);
  }

  private ranked(): Claim[] {
    const penalty = (one: Claim) => one.failures + (this.lacksNext(one) ? lossPenalty : 0);
    const ahead = [...this.claims.values()].filter((one) => this.isAhead(one));
    return ahead.sort((a, b) => penalty(a) - penalty(b) || a.first - b.first);
  }

  private isAhead({ last }: Claim): boolean {
    return last > 0 && last >= this.stream.needed;
  }

  private lacksNext({ lacks }: Claim): boolean {
    return lacks === this.stream.needed;
  }
}
