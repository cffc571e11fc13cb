/**
 * Sends files. A file that fits into one datagram is sent whole, as classic programs expect. For a
 * longer one, the answer has the beginning, the size and a token; with the token, the client
 * requests the other blocks.
 */
import { type Address, formatAddress } from '@hearsay/common/address';
import { BoundedMap } from '@hearsay/common/bounded-map';
import type { FileStore, SharedFile } from '@hearsay/common/node/file-store';
import type { RateLimitedLog } from '@hearsay/common/node/rate-limited-log';
import type { AddressTokens } from './address-tokens.js';
import type { FileContext } from './file-context.js';
import { encodeToSharedBuffer, type FileBlock, type FileBlockRequest } from './file-message.js';

type BlockFields = Partial<Omit<FileBlock, 'msgtype' | 'replyto'>>;

function answerTo({ msgid, binary }: FileBlockRequest, block: BlockFields): Uint8Array {
  const filecontents = block.filecontents ?? new Uint8Array();
  const message = { msgtype: 'filecontents', replyto: msgid, ...block, filecontents } as const;
  return encodeToSharedBuffer(message, binary);
}

export class FileServer {
  /** Time of each client's last request for a file. */
  private readonly lastRequestMs: BoundedMap<string, number>;

  constructor(
    private readonly context: FileContext,
    private readonly store: FileStore,
    private readonly tokens: AddressTokens,
    private readonly log: RateLimitedLog,
  ) {
    this.lastRequestMs = new BoundedMap(context.limits.answeredClientsMax);
  }

  /** The classic protocol has no answer for a missing file. */
  handleRequest(request: FileBlockRequest, from: Address): void {
    const { filename, offset, length } = request;
    const file = this.store.find(filename);
    const isClassic = offset === undefined && length === undefined;
    if (file === undefined) {
      this.logRefusal(filename, 'no such file', from);
      if (!isClassic) this.reply(from, request, { error: 'no such file' });
    } else if (!isClassic) {
      this.sendBlock(request, from, file);
    } else if (
      this.tokens.isValid(from, request.token) ||
      (this.isShort(request, file) && this.tokens.mayAnswerBriefly(from))
    ) {
      this.sendWhole(request, from, file);
    } else {
      this.tokens.answerWhenAllowed(from, () => this.sendWhole(request, from, file));
    }
  }

  /** Sends the whole file, or its beginning with a token. */
  private sendWhole(request: FileBlockRequest, from: Address, file: SharedFile): void {
    const { wholeFileBytesMax } = this.context.limits;
    const { filename } = request;
    const filecontents = this.store.read(filename, 0, wholeFileBytesMax);
    if (filecontents === undefined) return this.logRefusal(filename, 'cannot be read', from);
    this.logRequest(filename, from);
    const isWhole = file.size <= wholeFileBytesMax;
    const more = isWhole ? {} : { offset: 0, ...file, token: this.tokens.tokenOf(from) };
    this.reply(from, request, { filecontents, ...more });
  }

  /** Whether the answer is short enough for a client without a token. The file is not read. */
  private isShort(request: FileBlockRequest, { size }: SharedFile): boolean {
    const base64Bytes = 4 * Math.ceil(size / 3);
    // Two more bytes encode the length of a long text.
    const answerBytes = answerTo(request, {}).length + 2 + base64Bytes;
    return answerBytes <= this.context.limits.unverifiedReplyBytesMax;
  }

  private sendBlock(request: FileBlockRequest, from: Address, file: SharedFile): void {
    const { filename, offset = 0, length, token, sha256, binary } = request;
    const { wholeFileBytesMax, localBlockBytes, blockBytes } = this.context.limits;
    const isSameVersion = sha256 === undefined || sha256 === file.sha256;
    const fresh = this.tokens.tokenOf(from);
    if (!this.tokens.isValid(from, token) || !isSameVersion || length === 0) {
      // The answer has no data, only the size and SHA-256 of the file and a token.
      return this.reply(from, request, { offset, ...file, token: fresh });
    }
    const blockBytesMax = binary === true ? localBlockBytes : wholeFileBytesMax;
    const bytes = Math.min(length ?? blockBytes, blockBytesMax);
    const filecontents = this.store.read(filename, offset, bytes);
    if (filecontents === undefined) return this.reply(from, request, { error: 'cannot be read' });
    this.logRequest(filename, from);
    const renewed = fresh === token ? {} : { token: fresh };
    this.reply(from, request, { filecontents, offset, size: file.size, ...renewed });
  }

  private reply(to: Address, request: FileBlockRequest, block: BlockFields): void {
    this.context.runtime.sendDatagram(to, answerTo(request, block));
  }

  /** Logs the first request for a file, but not each block. */
  private logRequest(file: string, client: Address): void {
    const { runtime, limits } = this.context;
    const from = formatAddress(client);
    const key = `${from} ${file}`;
    const nowMs = runtime.monotonicMs();
    const lastMs = this.lastRequestMs.get(key) ?? Number.NEGATIVE_INFINITY;
    this.lastRequestMs.set(key, nowMs);
    if (nowMs - lastMs >= limits.tokenMs)
      this.log.writeRequired({ event: 'file-asked', file, from });
  }

  private logRefusal(file: string, reason: string, client: Address): void {
    this.log.write({ event: 'file-refused', file, reason, from: formatAddress(client) });
  }
}
