/**
 * Acknowledges the frames of the neighbors, which lets them send more. An acknowledgement waits
 * while its neighbor exceeds its rate, or this peer cannot take more. Messages and maps are
 * counted apart.
 */

import { BoundedMap } from '@hearsay/common/bounded-map';
import type { Timer } from '@hearsay/common/node/timers';
import type { HostContext } from '../host-context.js';
import { type Frame, frameOf } from '../wire/stream-message.js';
import type { Link } from './link.js';
import { type Producer, ranks } from './producer.js';
import type { Lane } from './windows.js';

/** When a neighbor will be within its rate again. */
type Rate = { paidUntilMs: number };

/** The acknowledgements that one neighbor is owed. */
interface Debts extends Producer {
  readonly link: Link;
  readonly lanes: Set<Lane>;
  readonly rates: Readonly<Record<Lane, Rate>>;
}

export class Acknowledgements {
  /** The bytes of the batches that wait for a verdict. */
  private unjudgedBytes = 0;
  private readonly debts = new WeakMap<Link, Debts>();
  private readonly heldBack = new Set<Debts>();
  /** These outlast the connections. All unlisted neighbors share one entry. */
  private readonly rates: BoundedMap<string, Debts['rates']>;
  private readonly rateTimer: Timer;

  constructor(
    private readonly peer: HostContext,
    private readonly hasRoom: (link: Link, lane: Lane) => boolean,
  ) {
    this.rates = new BoundedMap(peer.limits.countedNeighborsMax);
    this.rateTimer = peer.timers.create(() => this.retry());
  }

  /** Counts a frame against the window. @returns false if the neighbor has ignored the window. */
  count(link: Link, lane: Lane, bytes: number): boolean {
    const { streamWindowBytes } = this.peer.limits;
    const openBytes = link.received.openBytes(lane);
    link.received.count(lane, bytes);
    if (openBytes >= streamWindowBytes) return false;
    if (openBytes + bytes >= streamWindowBytes / 4) this.acknowledge(link, lane);
    if (lane === 'maps') this.charge(link, 1, lane);
    return true;
  }

  /** Acknowledges as soon as that is allowed, however few bytes have arrived. */
  acknowledge(link: Link, lane: Lane = 'messages'): void {
    const debts = this.debts.get(link) ?? this.addDebts(link);
    debts.lanes.add(lane);
    link.wake(debts);
  }

  addUnjudged(bytes: number): void {
    this.unjudgedBytes += bytes;
  }

  /** Tells the neighbors that wait that their messages are being read. */
  reportReading(): void {
    for (const { link, lanes } of this.heldBack) if (lanes.has('messages')) link.reportReading();
  }

  /** This peer may take more now. */
  retry(): void {
    for (const debts of this.heldBack) debts.link.wake(debts);
    this.heldBack.clear();
  }

  /** A neighbor may save its rate up for as long as a partition can be repaired. */
  charge(link: Link, count: number, lane: Lane = 'messages'): void {
    const { limits } = this.peer;
    const debts = this.debts.get(link) ?? this.addDebts(link);
    const rate = (link.neighbor.isUnlisted ? this.ratesOf('') : debts.rates)[lane];
    const savedMs = link.connection.lastActiveMs - limits.repairWindowMs;
    const costMs = (1_000 * count) / limits.neighborMessagesPerSecondMax;
    rate.paidUntilMs = Math.max(rate.paidUntilMs, savedMs) + costMs;
  }

  private addDebts(link: Link): Debts {
    const debts: Debts = {
      rank: ranks.acknowledgements,
      link,
      lanes: new Set(),
      rates: this.ratesOf(link.neighbor.id),
      next: () => this.nextAck(debts),
    };
    this.debts.set(link, debts);
    return debts;
  }

  private ratesOf(payer: string): Debts['rates'] {
    const unused = () => ({ paidUntilMs: -Infinity });
    return this.rates.getOrInsertComputed(payer, () => ({ messages: unused(), maps: unused() }));
  }

  private nextAck(debts: Debts): Frame | undefined {
    const { received } = debts.link;
    for (const lane of debts.lanes) {
      if (!this.takesMore(debts, lane)) continue;
      const ack = received.ackOf(lane);
      received.apply(ack);
      debts.lanes.delete(lane);
      return frameOf(ack);
    }
    if (debts.lanes.size > 0) this.heldBack.add(debts);
    return undefined;
  }

  private takesMore({ link, rates }: Debts, lane: Lane): boolean {
    const { runtime, limits } = this.peer;
    const isJudging = lane === 'messages' && this.unjudgedBytes > limits.streamWindowBytes;
    if (isJudging || !this.hasRoom(link, lane)) return false;
    const readyMs = (link.neighbor.isUnlisted ? this.ratesOf('') : rates)[lane].paidUntilMs;
    if (readyMs <= runtime.monotonicMs()) return true;
    this.rateTimer.set(Math.min(readyMs, this.rateTimer.atMs ?? Infinity));
    return false;
  }

  closed(link: Link): void {
    const debts = this.debts.get(link);
    if (debts !== undefined) this.heldBack.delete(debts);
  }
}
