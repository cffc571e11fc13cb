/**
 * Downloads a file from several providers at once. Each provider gets as many requests for blocks
 * as its window allows, and lost blocks are requested again, possibly from another one. Blocks are
 * written in order, so that a later attempt can resume an incomplete file.
 */
import { type Address, formatAddress, type NodeId } from '@hearsay/common/address';
import type { PartialFile, RemoteFile } from '@hearsay/common/node/file-store';
import type { Timer } from '@hearsay/common/node/timers';
import type { FileContext } from './file-context.js';
import type { FileBlock } from './file-message.js';
import { Provider } from './provider.js';

const checkIntervalMs = 20;

export interface DownloadFailure {
  /** A `local` failure, such as a full disk, is not the fault of a provider. */
  readonly kind: 'local' | 'providers-lost' | 'wrong-data';
  /** The text for the user. */
  readonly reason: string;
}

export class Download {
  private readonly providers = new Map<string, Provider>();
  /** Bytes that an earlier attempt has written. */
  private readonly fromBytes: number;
  private readonly blocks: number;
  private readonly earlyBlocks = new Map<number, Uint8Array>();
  private nextBlock = 0;
  private firstUnrequested = 0;
  /** Blocks to request again. */
  private readonly lostBlocks = new Set<number>();
  private readonly checkTimer: Timer;
  private lastReceivedMs: number;
  private readonly windowMax: number;
  private wholeFileSender: NodeId | undefined;
  private hasEnded = false;

  /** @param onEnd gets the failure, or undefined if the file is complete. */
  constructor(
    private readonly context: FileContext,
    readonly file: RemoteFile,
    private readonly partialFile: PartialFile,
    private readonly blockBytes: number,
    private readonly onEnd: (failure: DownloadFailure | undefined) => void,
  ) {
    this.fromBytes = partialFile.resumeOffset;
    this.blocks = Math.ceil((file.size - this.fromBytes) / blockBytes);
    this.windowMax = Math.ceil(context.limits.windowBytesMax / blockBytes);
    this.lastReceivedMs = context.runtime.monotonicMs();
    this.checkTimer = context.timers.create((nowMs) => this.checkProgress(nowMs));
    this.checkTimer.set(this.lastReceivedMs);
  }

  /** Bytes written. */
  get bytes(): number {
    return Math.min(this.fromBytes + this.nextBlock * this.blockBytes, this.file.size);
  }

  get senders(): NodeId[] {
    const senders = this.providers
      .values()
      .filter(({ bytes }) => bytes > 0)
      .map(({ id }) => id)
      .toArray();
    return this.wholeFileSender === undefined ? senders : [...senders, this.wholeFileSender];
  }

  add(address: Address, token: string | undefined): void {
    const id = formatAddress(address);
    const isKnown = this.providers.values().some((provider) => provider.id === id);
    if (isKnown || this.providers.size >= this.context.limits.foundProvidersMax) return;
    const provider = new Provider(this.context, address, this.file, token, this.windowMax);
    this.providers.set(provider.key, provider);
    this.requestMore();
  }

  /** A classic provider sends the whole file in one datagram. */
  takeWhole(from: NodeId, contents: Uint8Array): void {
    if (this.nextBlock === this.blocks) return;
    this.wholeFileSender = from;
    const problem = this.partialFile.append(contents.subarray(this.bytes));
    this.nextBlock = this.blocks;
    if (problem !== undefined) this.end({ kind: 'local', reason: problem });
  }

  /** @returns false if the block belongs to another download. */
  receive(block: FileBlock): boolean {
    const [key = '', number = ''] =
      typeof block.replyto === 'string' ? block.replyto.split('.') : [];
    const provider = this.providers.get(key);
    if (provider === undefined || this.hasEnded) return false;
    const isOther = block.sha256 !== undefined && block.sha256 !== this.file.sha256;
    for (const lostBlock of provider.answered(Number(number), block))
      this.lostBlocks.add(lostBlock);
    // The provider has another version of the file, or none, or knows no blocks.
    const isUnfit = isOther || block.error !== undefined || !this.acceptBlock(provider, block);
    if (isUnfit) this.remove(provider);
    if (!this.hasEnded) this.requestMore();
    return true;
  }

  /** The blocks that were written stay on disk, so that a later download can resume. */
  stop(): void {
    this.hasEnded = true;
    this.checkTimer.clear();
    this.partialFile.close();
  }

  /** @returns false if the block is not as expected. */
  private acceptBlock(provider: Provider, { filecontents, offset = 0 }: FileBlock): boolean {
    if (filecontents.length === 0) return true; // The answer only renews the token.
    const block = (offset - this.fromBytes) / this.blockBytes;
    const isExpected = Number.isInteger(block) && block >= 0 && block < this.blocks;
    if (!isExpected || filecontents.length !== this.lengthOf(block)) return false;
    if (block < this.nextBlock || this.earlyBlocks.has(block)) return true;
    this.lastReceivedMs = this.context.runtime.monotonicMs();
    provider.bytes += filecontents.length;
    this.lostBlocks.delete(block);
    // Copy blocks that must wait: they are part of a datagram that may be much longer.
    const kept = block === this.nextBlock ? filecontents : new Uint8Array(filecontents);
    this.earlyBlocks.set(block, kept);
    this.write();
    return true;
  }

  private write(): void {
    for (;;) {
      const bytes = this.earlyBlocks.get(this.nextBlock);
      if (bytes === undefined) return;
      const problem = this.partialFile.append(bytes);
      if (problem !== undefined) return this.end({ kind: 'local', reason: problem });
      this.earlyBlocks.delete(this.nextBlock);
      this.nextBlock += 1;
    }
  }

  private lengthOf(block: number): number {
    return Math.min(this.blockBytes, this.file.size - this.offsetOf(block));
  }

  private offsetOf(block: number): number {
    return this.fromBytes + block * this.blockBytes;
  }

  private requestMore(): void {
    for (const provider of this.providers.values()) {
      while (provider.hasRoom) {
        const block = this.chooseBlock();
        if (block === undefined) return;
        provider.requestBlock(block, this.offsetOf(block), this.lengthOf(block));
      }
    }
  }

  /** Lost blocks are requested first, because no later block can be written before them. */
  private chooseBlock(): number | undefined {
    for (const block of this.lostBlocks) {
      this.lostBlocks.delete(block);
      if (block >= this.nextBlock && !this.earlyBlocks.has(block)) return block;
    }
    const aheadBytes = (this.firstUnrequested - this.nextBlock) * this.blockBytes;
    const isAhead = aheadBytes >= this.context.limits.aheadBytesMax;
    if (isAhead || this.firstUnrequested >= this.blocks) return undefined;
    this.firstUnrequested += 1;
    return this.firstUnrequested - 1;
  }

  private remove(provider: Provider): void {
    for (const block of provider.takeLost()) this.lostBlocks.add(block);
    this.providers.delete(provider.key);
    if (this.providers.size > 0 || this.nextBlock === this.blocks) return;
    this.end({ kind: 'providers-lost', reason: fileChangedReason });
  }

  private checkProgress(nowMs: number): void {
    this.checkTimer.set(nowMs + checkIntervalMs);
    if (this.nextBlock === this.blocks) return this.checkFile();
    if (nowMs - this.lastReceivedMs >= this.context.limits.transferSilenceMs) {
      return this.end({ kind: 'providers-lost', reason: senderSilentReason });
    }
    for (const provider of this.providers.values()) {
      for (const block of provider.checkTimeouts(nowMs)) this.lostBlocks.add(block);
    }
    this.requestMore();
  }

  private checkFile(): void {
    const status = this.partialFile.check();
    if (status === 'whole') this.end(undefined);
    else if (status === 'wrong') this.end({ kind: 'wrong-data', reason: wrongHashReason });
    else if (status !== 'checking') this.end({ kind: 'local', reason: status.error });
  }

  private end(failure: DownloadFailure | undefined): void {
    this.stop();
    this.onEnd(failure);
  }
}

const senderSilentReason = 'all providers stopped answering: fetch it again to continue';
const fileChangedReason = 'the file was changed or removed at the provider: fetch it again';
export const wrongHashReason = 'the received data does not match the SHA-256: fetch it again';
