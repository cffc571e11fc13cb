/**
 * Sends files. A file that fits into one datagram is sent whole, as classic programs expect. For a
 * longer one, the answer has the beginning, the size and a token; with the token, the client
 * requests the other blocks.
 */
import { type Address, formatAddress } from '@hearsay/common/address';
import type { FileStore, SharedFile } from '@hearsay/common/node/file-store';
import {
  encodeToSharedBuffer,
  type FileBlock,
  type FileBlockRequest,
} from '@hearsay/common/protocol/file-message';
import { getOrCreate } from '../bounded-map.js';
import type { AddressTokens } from './address-tokens.js';
import type { FileContext } from './file-context.js';

export interface FileServerEvents {
  fetchStarted(filename: string, from: Address): void;
  requestRefused(filename: string, reason: string, from: Address): void;
}

type BlockFields = Partial<Omit<FileBlock, 'msgtype' | 'replyto'>>;

function answerTo({ msgid, binary }: FileBlockRequest, block: BlockFields): Uint8Array {
  const filecontents = block.filecontents ?? new Uint8Array();
  const message = { msgtype: 'filecontents', replyto: msgid, ...block, filecontents } as const;
  return encodeToSharedBuffer(message, binary);
}

export class FileServer {
  /** Time of each client's last request for a file. */
  private readonly lastRequests = new Map<string, { requestedAtMs: number }>();

  constructor(
    private readonly context: FileContext,
    private readonly store: FileStore,
    private readonly addressTokens: AddressTokens,
    private readonly events: FileServerEvents,
  ) {}

  /** The classic protocol has no answer for a missing file. */
  handleRequest(request: FileBlockRequest, from: Address): void {
    const { filename, offset, length } = request;
    const file = this.store.find(filename);
    const isClassic = offset === undefined && length === undefined;
    if (file === undefined) {
      this.events.requestRefused(filename, 'no such file', from);
      if (!isClassic) this.reply(from, request, { error: 'no such file' });
    } else if (!isClassic) {
      this.sendBlock(request, from, file);
    } else if (
      this.addressTokens.isValid(from, request.token) ||
      (this.isShort(request, file) && this.addressTokens.mayAnswerBriefly(from))
    ) {
      this.sendWhole(request, from, file);
    } else {
      this.addressTokens.answerWhenAllowed(from, () => this.sendWhole(request, from, file));
    }
  }

  /** Sends the whole file, or its beginning with a token. */
  private sendWhole(request: FileBlockRequest, from: Address, file: SharedFile): void {
    const { wholeFileBytesMax } = this.context.limits;
    const { filename } = request;
    const filecontents = this.store.read(filename, 0, wholeFileBytesMax);
    if (filecontents === undefined)
      return this.events.requestRefused(filename, 'cannot be read', from);
    this.logRequest(filename, from);
    const isWhole = file.size <= wholeFileBytesMax;
    const more = isWhole ? {} : { offset: 0, ...file, token: this.addressTokens.tokenOf(from) };
    this.reply(from, request, { filecontents, ...more });
  }

  /**
   * Whether the answer is short enough for clients without a token. Computed without reading the
   * file.
   */
  private isShort(request: FileBlockRequest, { size }: SharedFile): boolean {
    const base64Bytes = 4 * Math.ceil(size / 3);
    // Two more bytes encode the length of a long text.
    const answerBytes = answerTo(request, {}).length + 2 + base64Bytes;
    return answerBytes <= this.context.limits.unprovenReplyBytesMax;
  }

  private sendBlock(request: FileBlockRequest, from: Address, file: SharedFile): void {
    const { filename, offset = 0, length, token, sha256, binary } = request;
    const { wholeFileBytesMax, localBlockBytes, blockBytes } = this.context.limits;
    const isSameVersion = sha256 === undefined || sha256 === file.sha256;
    const isToken = this.addressTokens.isValid(from, token);
    if (!isToken || !isSameVersion || length === 0) {
      // Only the metadata and a token.
      return this.reply(from, request, {
        offset,
        ...file,
        token: this.addressTokens.tokenOf(from),
      });
    }
    const blockBytesMax = binary === true ? localBlockBytes : wholeFileBytesMax;
    const filecontents = this.store.read(
      filename,
      offset,
      Math.min(length ?? blockBytes, blockBytesMax),
    );
    if (filecontents === undefined) return this.reply(from, request, { error: 'cannot be read' });
    this.logRequest(filename, from);
    const fresh = this.addressTokens.tokenOf(from);
    const renewed = fresh === token ? {} : { token: fresh };
    this.reply(from, request, { filecontents, offset, size: file.size, ...renewed });
  }

  private reply(to: Address, request: FileBlockRequest, block: BlockFields): void {
    this.context.runtime.sendDatagram(to, answerTo(request, block));
  }

  /** Logs the first request for a file, but not each block. */
  private logRequest(filename: string, from: Address): void {
    const { answeredClientsMax, tokenMs } = this.context.limits;
    const nowMs = this.context.runtime.monotonicMs();
    const key = `${formatAddress(from)} ${filename}`;
    const last = getOrCreate(this.lastRequests, key, answeredClientsMax, () => ({
      requestedAtMs: Number.NEGATIVE_INFINITY,
    }));
    if (nowMs - last.requestedAtMs >= tokenMs) this.events.fetchStarted(filename, from);
    last.requestedAtMs = nowMs;
  }
}
