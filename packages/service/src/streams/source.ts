/** Chooses the one neighbor from which this peer takes a stream, by the rules in streams.ts. */

import { Backoff } from '@hearsay/common/backoff';
import type { HostContext } from '@hearsay/common/node/service';
import type { Timer } from '@hearsay/common/node/timers';
import type { Channel } from '../link/channel.js';
import type { Stream } from './stream.js';

/** What a neighbor has said about the stream, and how well it has served. */
export interface Supplier {
  readonly channel: Channel;
  first: number;
  last: number;
  /** The times that it was asked in vain since it last brought a batch. */
  failures: number;
  failedMs: number;
  /** It cannot send this message without loss. */
  lacks: number | undefined;
  /** The terms of the last request. They outlast a gap, and also a change of the source. */
  terms: Terms;
  /** It was asked for the messages before this one. */
  backfilledBefore?: number;
}

/** On the terms `skipping`, a supplier may jump over messages that it lacks or has refused. */
type Terms = 'lossless' | 'skipping';

type SourceState =
  /** No neighbor sends the stream. Each says at once when it has more than this peer. */
  | { readonly kind: 'seeking' }
  /** One neighbor sends each batch as soon as it has it. */
  | { readonly kind: 'following'; readonly from: Supplier }
  /** This peer has discarded data of that neighbor, so the transfer must begin anew. */
  | { readonly kind: 'interrupted'; readonly from: Supplier };

const untried = { failures: 0, failedMs: -Infinity, lacks: undefined, terms: 'lossless' } as const;

/** A neighbor that has said nothing of loss gets two tries before loss is accepted from another. */
const lossPenalty = 1.5;

export class Source {
  readonly suppliers = new Map<Channel, Supplier>();
  private state: SourceState = { kind: 'seeking' };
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

  get current(): Supplier | undefined {
    return this.state.kind === 'seeking' ? undefined : this.state.from;
  }

  noted(channel: Channel, first: number, last: number): void {
    const { runtime, limits } = this.context;
    const supplier = this.suppliers.get(channel) ?? { ...untried, channel, first, last };
    this.suppliers.set(channel, Object.assign(supplier, { first, last }));
    const isForgiven = runtime.monotonicMs() - supplier.failedMs > limits.sourcePatienceMsMax;
    const isAuthor = channel.neighbor.id === this.stream.author && isForgiven;
    const isAhead = this.isAhead(supplier);
    // A source that is sending writes no notes, so this one has stopped, or was not asked yet.
    const mayTake = this.current === supplier ? isAhead : this.current === undefined && isAhead;
    const isBetter = isAuthor && this.current !== supplier && last > 0;
    if ((mayTake || isBetter) && !this.lacksNext(supplier)) this.take(supplier, supplier.terms);
    this.watch();
  }

  /** The neighbor has stopped at a message that it does not have, or has refused. */
  lacked(channel: Channel): void {
    const supplier = this.suppliers.get(channel);
    if (supplier === undefined || supplier !== this.current) return;
    supplier.lacks = this.stream.nextToReceive;
    this.replace();
  }

  removed(channel: Channel): void {
    const supplier = this.suppliers.get(channel);
    this.suppliers.delete(channel);
    if (supplier !== undefined && supplier === this.current) this.replace();
  }

  endsAt(next: number, giveUp: () => void): void {
    this.end = { last: next - 1, giveUp };
    this.watch();
  }

  brought(channel: Channel, bytes: number): void {
    this.bytes += bytes;
    if (this.current?.channel !== channel) return;
    this.current.failures = 0;
    this.state = { kind: 'following', from: this.current };
  }

  dropped(channel: Channel, last: number): void {
    if (this.current?.channel !== channel) return;
    this.state = { kind: 'interrupted', from: this.current };
    this.current.last = Math.max(this.current.last, last);
    this.watch();
  }

  mayLose(channel: Channel): boolean {
    return this.current?.channel === channel && this.current.terms === 'skipping';
  }

  /** Fetches the stream anew from a neighbor with older messages, if there is one. */
  backfill(asker: Channel): boolean {
    const { first } = this.stream.log;
    const older = [...this.suppliers.values()].filter(
      (one) => one.channel !== asker && one.first < first && one.last >= first - 1,
    );
    // A source that has joined late too can ask its own source, so it gets one try.
    const mayAsk = this.current?.channel !== asker && this.current?.backfilledBefore !== first;
    const [best = mayAsk ? this.current : undefined] = older.sort((a, b) => a.first - b.first);
    if (best === undefined || !this.stream.backfill()) return false;
    best.backfilledBefore = first;
    if (best === this.current) this.state = { kind: 'interrupted', from: best };
    this.take(best, 'skipping');
    return true;
  }

  stop(): void {
    this.timer.clear();
  }

  private replace(): void {
    this.state = { kind: 'seeking' };
    const [best] = this.ranked().filter((one) => !this.lacksNext(one));
    if (best !== undefined) this.take(best, 'lossless');
    else for (const channel of this.suppliers.keys()) this.seek(channel);
    this.watch();
  }

  private take(supplier: Supplier, terms: Terms): void {
    const { settings, runtime } = this.context;
    if (runtime.monotonicMs() < this.earliestMs) return;
    const { key, nextToReceive, isBackfilling } = this.stream;
    // A running transfer never moves back, so an interrupted one is stopped first.
    if (supplier !== this.current || this.state.kind === 'interrupted') {
      if (this.current !== undefined) this.seek(this.current.channel);
      this.timer.clear();
    }
    this.state = { kind: 'following', from: supplier };
    supplier.terms = terms;
    const acceptsLoss = terms === 'skipping';
    const historyMs = settings.wantsHistory || isBackfilling ? settings.retentionMs : 0;
    supplier.channel.send({
      type: 'want',
      stream: key,
      from: nextToReceive,
      historyMs,
      acceptsLoss,
    });
    this.watch();
  }

  private watch(): void {
    if (this.timer.isSet) return;
    let last = this.end?.last ?? 0;
    for (const supplier of this.suppliers.values()) last = Math.max(last, supplier.last);
    if (last === 0 || last < this.stream.nextToReceive) return this.patience.reset();
    this.watched = { last, bytes: this.arrivedBytes };
    this.timer.after(this.patience.pauseMs);
  }

  private check(): void {
    const { current, watched } = this;
    const bytesMin = (this.context.limits.contentBytesPerSecondMin * this.patience.pauseMs) / 1_000;
    const isWorking = this.arrivedBytes - watched.bytes >= bytesMin;
    if (this.stream.nextToReceive > watched.last || isWorking) this.patience.reset();
    else if (current?.channel.isHeldBack !== true) {
      if (current !== undefined) {
        current.failures += 1;
        current.failedMs = this.context.runtime.monotonicMs();
        this.patience.grow();
      }
      const [best] = this.ranked();
      if (best === undefined) this.end?.giveUp();
      else if (this.lacksNext(best)) this.take(best, 'skipping');
      else this.take(best, best === current ? best.terms : 'lossless');
    }
    this.watch();
  }

  /** This includes the parts of a large batch that the source is still sending. */
  private get arrivedBytes(): number {
    const channel = this.current?.channel;
    const isNew =
      channel?.partOf?.stream === this.stream.key &&
      channel.partOf.last >= this.stream.nextToReceive;
    return this.bytes + (isNew ? channel.partBytes : 0);
  }

  private ranked(): Supplier[] {
    const penalty = (one: Supplier) => one.failures + (this.lacksNext(one) ? lossPenalty : 0);
    const ahead = [...this.suppliers.values()].filter((one) => this.isAhead(one));
    return ahead.sort((a, b) => penalty(a) - penalty(b) || a.first - b.first);
  }

  private isAhead({ last }: Supplier): boolean {
    return last > 0 && last >= this.stream.nextToReceive;
  }

  private lacksNext({ lacks }: Supplier): boolean {
    return lacks === this.stream.nextToReceive;
  }
}
