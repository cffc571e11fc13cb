/** Finds the providers of a file, and asks each for the size and SHA-256 of its version. */
import { hash } from 'node:crypto';
import { type Address, formatAddress, type NodeId } from '@hearsay/common/address';
import { BoundedMap } from '@hearsay/common/bounded-map';
import type { RemoteFile } from '@hearsay/common/node/file-store';
import type { Timer } from '@hearsay/common/node/timers';
import { type FileContext, requestFileInfo } from './file-context.js';
import type { FileBlock } from './file-message.js';

/** @param found called for each provider. */
export type FindProviders = (filename: string, found: (provider: Address) => void) => void;

export interface FileOffer {
  readonly id: NodeId;
  readonly address: Address;
  readonly file: RemoteFile;
  /** Token for further requests. */
  readonly token: string | undefined;
  /** The whole file, if the provider is a classic program. */
  readonly contents: Uint8Array | undefined;
}

export class ProviderSearch {
  readonly offers: FileOffer[] = [];
  /** Providers without an answer, by request ID. */
  private readonly unanswered: BoundedMap<string, Address>;
  private readonly searchTimer: Timer;
  private searchedAtMs = Number.NEGATIVE_INFINITY;
  /** Providers that are still computing the SHA-256, with the size of the file. */
  readonly hashing = new Map<NodeId, number>();
  /** When a provider last answered that it is still computing the SHA-256. */
  hashingSeenMs = Number.NEGATIVE_INFINITY;

  constructor(
    private readonly context: FileContext,
    private readonly filename: string,
    private readonly find: FindProviders,
    private readonly onOffer: (offer: FileOffer) => void,
  ) {
    this.unanswered = new BoundedMap(context.limits.foundProvidersMax, (evicted) =>
      this.hashing.delete(formatAddress(evicted)),
    );
    this.searchTimer = context.timers.create((nowMs) => this.searchAgain(nowMs));
    this.searchTimer.after(0);
  }

  /** Named providers that have not sent a SHA-256. */
  get silent(): NodeId[] {
    return [...this.unanswered.values()].map(formatAddress);
  }

  stop(): void {
    this.searchTimer.clear();
  }

  receive(block: FileBlock): boolean {
    const { replyto, error, size, filecontents, token } = block;
    const address = typeof replyto === 'string' ? this.unanswered.get(replyto) : undefined;
    if (address === undefined) return false;
    const id = formatAddress(address);
    if (error !== undefined) {
      this.hashing.delete(id);
      return true;
    }
    const isWholeFile = size === undefined;
    const sha256 = isWholeFile ? hash('sha256', filecontents, 'hex') : block.sha256;
    if (sha256 === undefined) {
      this.hashing.set(id, size as number);
      this.hashingSeenMs = this.context.runtime.monotonicMs();
      return true;
    }
    this.hashing.delete(id);
    this.unanswered.delete(replyto as string);
    const file = { name: this.filename, size: size ?? filecontents.length, sha256 };
    const contents = isWholeFile ? filecontents : undefined;
    const offer = { id, address, file, token, contents };
    this.offers.push(offer);
    this.onOffer(offer);
    return true;
  }

  private searchAgain(nowMs: number): void {
    const { fileCheckMs, searchPauseMs } = this.context.limits;
    this.searchTimer.set(nowMs + fileCheckMs);
    if (nowMs - this.searchedAtMs >= searchPauseMs) {
      this.searchedAtMs = nowMs;
      this.find(this.filename, (provider) => this.addProvider(provider));
    }
    for (const [msgid, address] of this.unanswered)
      requestFileInfo(this.context, address, msgid, this.filename);
  }

  private addProvider(address: Address): void {
    const id = formatAddress(address);
    if (this.offers.some((offer) => offer.id === id) || this.silent.includes(id)) return;
    if (this.offers.length >= this.context.limits.foundProvidersMax) return;
    const msgid = this.context.secretTokens.nextToken();
    this.unanswered.set(msgid, address);
    requestFileInfo(this.context, address, msgid, this.filename);
  }
}
