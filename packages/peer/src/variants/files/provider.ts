/** One provider of a file that is being downloaded. */
import { type Address, formatAddress, type NodeId } from '@hearsay/common/address';
import { backoffMs } from '@hearsay/common/backoff';
import type { RemoteFile } from '@hearsay/common/node/file-store';
import { CongestionWindow } from './congestion-window.js';
import { type FileContext, sendFileMessage } from './file-context.js';
import type { FileBlock } from './file-message.js';

interface BlockRequest {
  readonly block: number;
  readonly sentMs: number;
}

export class Provider {
  readonly id: NodeId;
  /** Random prefix of the request IDs, so that others cannot forge answers. */
  readonly key: string;
  /** Bytes received from it, without blocks that another provider had sent before. */
  bytes = 0;
  private readonly window: CongestionWindow;
  /** Requests without an answer, oldest first. */
  private readonly pending = new Map<number, BlockRequest>();
  private requestCount = 0;
  /** Timeouts in a row. */
  private timeouts = 0;
  private pingedAtMs = Number.NEGATIVE_INFINITY;

  /** @param token received from this provider. @param windowMax limit of blocks in flight. */
  constructor(
    private readonly context: FileContext,
    private readonly address: Address,
    private readonly file: RemoteFile,
    private token: string | undefined,
    windowMax: number,
  ) {
    this.id = formatAddress(address);
    this.key = context.secretTokens.nextToken();
    this.window = new CongestionWindow(context.limits, windowMax);
  }

  get hasRoom(): boolean {
    return !this.isSilent && this.pending.size < this.window.size;
  }

  /** After several timeouts in a row, a provider gets only pings until it answers again. */
  private get isSilent(): boolean {
    return this.timeouts >= this.context.limits.unansweredRequestsMax;
  }

  requestBlock(block: number, offset: number, length: number): void {
    this.pending.set(this.requestCount, { block, sentMs: this.context.runtime.monotonicMs() });
    this.sendRequest(offset, length);
  }

  /**
   * @returns the blocks to request again if they are still missing: that of this request, and lost
   * ones.
   */
  answered(number: number, { token, filecontents, sha256 }: FileBlock): number[] {
    // After a restart it first computes the SHA-256 again. More requests would delay that.
    const isReady = filecontents.length > 0 || sha256 !== undefined;
    this.timeouts = isReady ? 0 : this.context.limits.unansweredRequestsMax;
    if (token !== undefined) this.token = token;
    const nowMs = this.context.runtime.monotonicMs();
    const request = this.pending.get(number);
    if (filecontents.length > 0) this.window.answered(request && nowMs - request.sentMs);
    if (request === undefined) return []; // The request had timed out, or this was a ping.
    this.pending.delete(number);
    // Requests sent well before this one are lost (as in RFC 8985).
    const overtakenMs = request.sentMs - this.window.jitterMs;
    return [request.block, ...this.takeLost(({ sentMs }) => sentMs < overtakenMs)];
  }

  /** @returns blocks to request again. */
  checkTimeouts(nowMs: number): number[] {
    if (this.isSilent) {
      if (nowMs - this.pingedAtMs >= this.context.limits.firstAnswerMs) {
        this.pingedAtMs = nowMs;
        this.sendRequest(0, 0);
      }
      return this.takeLost();
    }
    const timeoutMs = backoffMs(this.window.timeoutMs, this.timeouts);
    const lost = this.takeLost(({ sentMs }) => nowMs - sentMs >= timeoutMs);
    if (lost.length > 0) this.timeouts += 1;
    return lost;
  }

  private sendRequest(offset: number, length: number): void {
    const { name: filename, sha256 } = this.file;
    const msgid = `${this.key}.${this.requestCount}`;
    this.requestCount += 1;
    const { token } = this;
    const block = { offset, length, token, sha256, binary: true };
    sendFileMessage(this.context, this.address, { msgtype: 'getfile', msgid, filename, ...block });
  }

  /** Removes the oldest requests as long as they are lost, by default all. Returns their blocks. */
  takeLost(isLost: (request: BlockRequest) => boolean = () => true): number[] {
    const blocks: number[] = [];
    for (const [number, request] of this.pending) {
      if (!isLost(request)) break;
      this.pending.delete(number);
      this.window.lost();
      blocks.push(request.block);
    }
    return blocks;
  }
}
