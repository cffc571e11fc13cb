/**
 * Fetches one content from one neighbor, block by block over its connection. TCP keeps the order
 * and adapts the speed, so a small window of requests is all that is needed.
 */
import { hash } from 'node:crypto';
import type { Timer } from '@hearsay/common/node/timers';
import { encodeAgentMessage } from '@hearsay/common/protocol/agent-message';
import type { MessageId } from '@hearsay/common/protocol/message';
import { failure, type Result, success } from '@hearsay/common/result';
import type { PeerContext } from '../context.js';
import type { Neighbor } from '../neighbors/neighbor.js';

export interface ContentInfo {
  readonly id: MessageId;
  readonly sha256: string;
  readonly size: number;
}

export type TransferFailure = 'sends nothing' | 'too slow' | 'wrong content';

export class BlockTransfer {
  readonly startMs: number;
  private readonly data: Buffer;
  private readonly blockCount: number;
  private readonly timeout: Timer;
  private receivedCount = 0;
  private requestedCount = 0;
  private silentAtMs = 0;

  /** @param hasAlternative whether a slow transfer is worth giving up. */
  constructor(
    private readonly context: PeerContext,
    readonly neighbor: Neighbor,
    readonly content: ContentInfo,
    hasAlternative: () => boolean,
    private readonly onEnd: (result: Result<Buffer, TransferFailure>) => void,
  ) {
    const { runtime, limits, timers, connections } = context;
    this.startMs = runtime.monotonicMs();
    this.data = Buffer.alloc(content.size);
    this.blockCount = Math.ceil(content.size / limits.contentBlockBytes);
    this.timeout = timers.create((nowMs) => {
      if (nowMs < this.silentAtMs && !hasAlternative()) return this.timeout.set(this.silentAtMs);
      onEnd(failure(this.receivedCount === 0 ? 'sends nothing' : 'too slow'));
    });
    const lineBytes = 2 * limits.contentBlockBytes + limits.messageBytesMax;
    if (neighbor.connection) connections.setMessageBytesMax(neighbor.connection, lineBytes);
    this.requestMore();
  }

  /** Other blocks than the next are left over from an earlier transfer. */
  receive(index: number, base64: string): void {
    if (index !== this.receivedCount) return;
    const { contentBlockBytes } = this.context.limits;
    const offset = index * contentBlockBytes;
    const block = this.data.subarray(offset, offset + contentBlockBytes);
    const isWhole = block.write(base64, 'base64') === block.length;
    this.receivedCount += 1;
    if (isWhole && this.receivedCount < this.blockCount) return this.requestMore();
    const isRight = isWhole && hash('sha256', this.data, 'hex') === this.content.sha256;
    this.onEnd(isRight ? success(this.data) : failure('wrong content'));
  }

  /** Must follow the end too. */
  stop(): void {
    this.timeout.clear();
  }

  private requestMore(): void {
    const { runtime, limits } = this.context;
    const { id } = this.content;
    const end = Math.min(this.blockCount, this.receivedCount + limits.blockRequestsMax);
    for (; this.requestedCount < end; this.requestedCount += 1) {
      this.neighbor.send(encodeAgentMessage({ kind: 'block', id, index: this.requestedCount }));
    }
    const bytes = this.receivedCount * limits.contentBlockBytes;
    const earnedMs = this.startMs + (1_000 * bytes) / limits.contentBytesPerSecondMin;
    this.silentAtMs = runtime.monotonicMs() + limits.blockSilenceMs;
    this.timeout.set(Math.min(this.silentAtMs, earnedMs + limits.blockSilenceMs));
  }
}
