/**
 * Joins the frames of large batches. The beginning of a batch outlasts its connection, so that the
 * transfer resumes where it broke.
 */

import type { NodeId } from '@hearsay/common/address';
import { BoundedMap } from '@hearsay/common/bounded-map';
import type { Link } from '../link/link.js';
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
  private readonly running = new WeakMap<Link, Transfer>();
  /** The unfinished transfer of each stream that has come furthest. */
  private readonly furthest = new BoundedMap<StreamKey, Transfer>(resumableMax);

  /** @param mayMix false if one neighbor could get another banned by a forged beginning. */
  constructor(private readonly mayMix: boolean) {}

  /** Adds a frame. A transfer whose beginning is gone ends as a malformed batch. */
  add(link: Link, data: Data, part: Buffer): Transfer {
    const { stream, last, offset, more } = data;
    const known = this.running.get(link);
    const goesOn = known?.stream === stream && known.last === last;
    const transfer =
      goesOn && (offset ?? known.bytes) === known.bytes ? known : this.begin(link, data);
    transfer.parts.push(part);
    transfer.bytes += part.length;
    const rival = this.furthest.get(stream);
    if (more !== true) this.end(link, transfer);
    else {
      this.hasBeenUsed = true;
      this.running.set(link, transfer);
      if (rival?.last !== last || rival.bytes <= transfer.bytes)
        this.furthest.setNewest(stream, transfer);
    }
    return transfer;
  }

  end(link: Link, { stream, last }: Pick<Transfer, 'stream' | 'last'>): void {
    this.running.delete(link);
    if ((this.furthest.get(stream)?.last ?? Infinity) <= last) this.furthest.delete(stream);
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

  private begin(link: Link, { stream, last, offset = 0 }: Data): Transfer {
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
