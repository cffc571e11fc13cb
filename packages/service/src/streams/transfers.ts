/**
 * Joins the frames of large batches. The beginning of a batch outlasts its connection, so that the
 * transfer resumes where it broke. The parts are charged to the share `incoming`. While that is
 * full, the neighbors finish their transfers one at a time. Those that wait are told that this peer
 * still reads, since a publisher would otherwise go on without it, and evict what it has not sent.
 */

import type { NodeId } from '@hearsay/common/address';
import { sumOf } from '@hearsay/common/averages';
import { BoundedMap } from '@hearsay/common/bounded-map';
import type { Timer } from '@hearsay/common/node/timers';
import type { ServiceContext } from '../context.js';
import type { Link } from '../link/link.js';
import { Charge } from '../memory/budget.js';
import type { Data, StreamKey, Want } from '../wire/stream-message.js';

export interface Transfer {
  readonly stream: StreamKey;
  readonly last: number;
  readonly from: NodeId;
  readonly parts: Buffer[];
  bytes: number;
  /** Its beginning has come earlier, so the neighbor is not to blame if the batch is malformed. */
  readonly isResumed: boolean;
}

/** Each of these transfers can hold one message of the largest size. */
const resumableMax = 8;

export class Transfers {
  /** This is false until a batch comes in several frames. */
  hasBeenUsed = false;
  private readonly running = new Map<Link, Transfer>();
  /** The unfinished transfer of each stream that has come furthest. */
  private readonly furthest = new BoundedMap<StreamKey, Transfer>(resumableMax);
  private readonly charge: Charge;
  /** While the share is full, only this link goes on, for as long as it keeps sending. */
  private leader: { readonly link: Link; readonly heardMs: number } | undefined;
  private readonly timer: Timer;

  /**
   * @param mayMix false if one neighbor could get another banned by a forged beginning.
   * @param onRoom is called when a link that had to wait may go on.
   */
  constructor(
    private readonly context: ServiceContext,
    private readonly mayMix: boolean,
    private readonly onRoom: () => void,
  ) {
    this.charge = new Charge(context.memory.shares.incoming);
    const all = () => new Set([...this.running.values(), ...this.furthest.values()]);
    this.charge.share.owners.push(() => sumOf(all(), ({ bytes }) => bytes));
    this.timer = context.peer.timers.create(() => {
      for (const link of this.running.keys()) if (link !== this.leader?.link) link.reportReading();
      onRoom();
    });
  }

  /** Whether the neighbor may send more, now that it has used its window. */
  admits(link: Link): boolean {
    if (!this.running.has(link) || !this.charge.share.isOverfull()) return true;
    const { runtime, limits } = this.context.peer;
    const { leader } = this;
    const nowMs = runtime.monotonicMs();
    const endMs = (leader?.heardMs ?? -Infinity) + limits.stallMs;
    if (leader?.link === link || nowMs >= endMs) this.leader = { link, heardMs: nowMs };
    else if (!this.timer.isSet) this.timer.set(Math.min(endMs, nowMs + limits.stallMs / 4));
    return this.leader?.link === link;
  }

  /** The link has closed, or its transfer has ended. */
  release(link: Link): void {
    if (!this.hasBeenUsed) return;
    this.running.delete(link);
    this.recharge();
    if (this.leader?.link !== link) return;
    this.leader = undefined;
    this.onRoom();
  }

  /** A beginning whose connection is gone only saves time, so it gives way first. */
  private recharge(): void {
    const running = new Set(this.running.values());
    const broken = [...this.furthest.values()].filter((one) => !running.has(one));
    let bytes = [...running, ...broken].reduce((sum, one) => sum + one.bytes, 0);
    this.charge.set(0, bytes);
    for (const one of broken.slice(0, -1)) {
      if (!this.charge.share.isOverfull()) return;
      this.furthest.delete(one.stream);
      bytes -= one.bytes;
      this.charge.set(0, bytes);
    }
  }

  /** Adds a frame. A transfer whose beginning is gone ends as a malformed batch. */
  add(link: Link, data: Data, part: Buffer): Transfer {
    const { stream, last, offset, more } = data;
    const known = this.running.get(link);
    const goesOn = known?.stream === stream && known.last === last;
    const transfer = goesOn && offset === known.bytes ? known : this.begin(link, data);
    transfer.parts.push(part);
    transfer.bytes += part.length;
    const rival = this.furthest.get(stream);
    if (more !== true) this.end(link, transfer);
    else {
      this.hasBeenUsed = true;
      this.running.set(link, transfer);
      if (rival?.last !== last || rival.bytes <= transfer.bytes)
        this.furthest.setNewest(stream, transfer);
      this.recharge();
    }
    return transfer;
  }

  end(link: Link, { stream, last }: Pick<Transfer, 'stream' | 'last'>): void {
    const isPassed = (this.furthest.get(stream)?.last ?? Infinity) <= last;
    if (!isPassed && !this.running.has(link)) return;
    if (isPassed) this.furthest.delete(stream);
    this.release(link);
  }

  /** The part of a batch from the message `next` on that this neighbor need not send. */
  resumeOf(stream: StreamKey, next: number, link: Link): Want['resume'] {
    const known = this.usable(stream, link);
    return known && known.last >= next ? [known.last, known.bytes] : undefined;
  }

  private usable(stream: StreamKey, { neighbor }: Link): Transfer | undefined {
    const known = this.furthest.get(stream);
    return this.mayMix || known?.from === neighbor.id ? known : undefined;
  }

  private begin(link: Link, { stream, last, offset }: Data): Transfer {
    const isResumed = offset > 0;
    const known = isResumed ? this.usable(stream, link) : undefined;
    const isKept = known?.last === last && known.bytes >= offset;
    // A batch cannot begin with an empty line.
    const parts = !isResumed
      ? []
      : [isKept ? Buffer.concat(known.parts, offset) : Buffer.from('\n')];
    return { stream, last, from: link.neighbor.id, parts, bytes: offset, isResumed };
  }
}
