/** Waits until every receiver has reported the content that was sent. */
import { createHash } from 'node:crypto';

/** A node has sent or received some content. */
export interface Receipt {
  readonly digest: string;
  /** By the monotonic clock, which is the same in all processes of a machine. */
  readonly atMs: number;
}

export function receiptFor(data: Uint8Array | string): Receipt {
  const digest = createHash('sha256').update(data).digest('hex');
  return { digest, atMs: Number(process.hrtime.bigint()) / 1e6 };
}

export class Receipts {
  /** By digest and node: the time of the first receipt. */
  private readonly times = new Map<string, Map<number, number>>();
  private onChange = (): void => {};

  constructor(
    private readonly nodes: number,
    private readonly timeoutMs: number,
  ) {}

  add(node: number, { digest, atMs }: Receipt): void {
    const times = this.times.get(digest) ?? new Map<number, number>();
    if (!times.has(node)) this.times.set(digest, times.set(node, atMs));
    this.onChange();
  }

  /** Milliseconds from the sending until the last other node had it; null after the timeout. */
  timeToAll(sender: number, sent: Receipt): Promise<number | null> {
    return new Promise((resolve) => {
      const timer = setTimeout(() => resolve(null), this.timeoutMs);
      this.onChange = () => {
        const others = [...(this.times.get(sent.digest) ?? [])].filter(([node]) => node !== sender);
        if (others.length < this.nodes - 1) return;
        clearTimeout(timer);
        resolve(Math.max(...others.map(([, atMs]) => atMs)) - sent.atMs);
      };
      this.onChange();
    });
  }
}
