/**
 * Fetches a file by its name: finds providers, and downloads the file from all that have the same
 * version. Without a given SHA-256, the version of the first provider is tried first, then the
 * others. So a provider with a wrong file causes a delay, but no failure.
 */
import { isLoopbackIp, type NodeId } from '@hearsay/common/address';
import { quote } from '@hearsay/common/control-characters';
import type { DownloadTarget, RemoteFile } from '@hearsay/common/node/file-store';
import type { Timer } from '@hearsay/common/node/timers';
import { bytesText } from '@hearsay/common/sizes';
import { Download, type DownloadFailure } from './download.js';
import type { FileContext } from './file-context.js';
import type { FileBlock } from './file-message.js';
import { type FileOffer, type FindProviders, ProviderSearch } from './provider-search.js';
import { hashingText } from './transfer-progress.js';

export interface FetchOptions {
  readonly filename: string;
  /** Fetch only this version. */
  readonly sha256?: string | undefined;
  readonly find: FindProviders;
  readonly downloadTarget: DownloadTarget;
  /** @param outcome the file, or why it could not be fetched. */
  readonly ended: (outcome: FetchedFile | string) => void;
}

export interface FetchedFile extends RemoteFile {
  readonly senders: readonly NodeId[];
  readonly tookMs: number;
}

export class FileFetch {
  private readonly search: ProviderSearch;
  private download: Download | undefined;
  /** Providers in the current download. */
  private participants: NodeId[] = [];
  /** Providers that are not tried again. */
  private readonly failed = new Set<NodeId>();
  /** Use one provider at a time, after one of several sent wrong data. */
  private isOneByOne = false;
  /** Why this machine cannot store an offered file. */
  private refusal: string | undefined;
  private hasEnded = false;
  private readonly findTimer: Timer;
  private readonly startedAtMs: number;

  constructor(
    private readonly context: FileContext,
    private readonly options: FetchOptions,
  ) {
    this.startedAtMs = context.runtime.monotonicMs();
    this.search = new ProviderSearch(context, options.filename, options.find, (offer) =>
      this.addProvider(offer),
    );
    this.findTimer = context.timers.create((nowMs) => this.checkSearch(nowMs));
    this.findTimer.after(context.limits.findMs);
  }

  /** Undefined until a provider is found. */
  get progress(): { readonly bytes: number; readonly size: number } | undefined {
    const { download } = this;
    return download && { bytes: download.bytes, size: download.file.size };
  }

  /** Whether a provider is still computing the SHA-256. */
  get isWaitingForHash(): boolean {
    return this.progress === undefined && this.search.hashing.size > 0;
  }

  get waitingText(): string {
    const [first] = this.search.hashing;
    return first === undefined ? 'searching' : `waiting: ${hashingText(...first)}`;
  }

  /** A line for `/files`. */
  describe(): string {
    const has = this.progress;
    const state = has && `${bytesText(has.bytes)} of ${bytesText(has.size)} received`;
    return `${quote(this.options.filename)}  ${state ?? this.waitingText}`;
  }

  receive(block: FileBlock): boolean {
    return this.download?.receive(block) === true || this.search.receive(block);
  }

  /** What was downloaded stays on disk, so that a later fetch can resume. */
  stop(): void {
    this.hasEnded = true;
    this.findTimer.clear();
    this.search.stop();
    this.download?.stop();
  }

  private checkSearch(nowMs: number): void {
    // Computing the SHA-256 of a large file takes a while.
    const untilMs = this.search.hashingSeenMs + this.context.limits.findMs;
    if (untilMs > nowMs) this.findTimer.set(untilMs);
    else this.end(this.failureReason());
  }

  private failureReason(): string {
    if (this.refusal !== undefined) return this.refusal;
    const { silent, offers } = this.search;
    if (offers.length > 0)
      return `${offers.map(({ id }) => id).join(' ')}: the file there has another SHA-256`;
    return silent.length === 0
      ? 'no peer that was asked has it'
      : `${silent.join(' ')}: said to have it, but does not send it`;
  }

  private addProvider({ id, address, file, token, contents }: FileOffer): void {
    const { sha256 = file.sha256 } = this.options;
    if (this.hasEnded || this.failed.has(id) || file.sha256 !== sha256) return;
    const { download = this.startDownload(file, id) } = this;
    const isSame = download?.file.size === file.size && download.file.sha256 === file.sha256;
    if (!isSame || (this.isOneByOne && this.participants.length > 0)) return;
    this.participants.push(id);
    if (contents === undefined) download.add(address, token);
    else download.takeWhole(id, contents);
  }

  private startDownload(file: RemoteFile, from: NodeId): Download | undefined {
    const { blockBytes, localBlockBytes, fileCheckMs } = this.context.limits;
    const partialFile = this.options.downloadTarget.open(file);
    if (!partialFile.ok) {
      this.failed.add(from);
      this.refusal = partialFile.error;
      // Other providers get a moment to answer: this one may have offered an absurdly large file.
      this.findTimer.after(fileCheckMs);
      return undefined;
    }
    this.findTimer.clear();
    // All providers are asked for blocks of the same size. IP fragments them if necessary.
    const isLocal = this.search.offers.every(({ address }) => isLoopbackIp(address.ip));
    const length = isLocal ? localBlockBytes : blockBytes;
    this.participants = [];
    this.download = new Download(this.context, file, partialFile.value, length, (failure) =>
      this.downloadEnded(failure, partialFile.value.resumeOffset > 0),
    );
    return this.download;
  }

  /** @param wasResumed whether an earlier attempt had written a part. */
  private downloadEnded(failure: DownloadFailure | undefined, wasResumed: boolean): void {
    const { file, senders } = this.download as Download;
    const tookMs = this.context.runtime.monotonicMs() - this.startedAtMs;
    if (failure === undefined) return this.end({ ...file, senders, tookMs });
    if (failure.kind === 'local') return this.end(failure.reason);
    const isWrong = failure.kind === 'wrong-data';
    // The part of the earlier attempt may have been wrong. It is deleted now.
    if (!isWrong || !wasResumed) this.excludeProviders(isWrong);
    this.download = undefined;
    for (const offer of this.search.offers) this.addProvider(offer);
    if (this.download === undefined) this.end(failure.reason);
  }

  private excludeProviders(isWrong: boolean): void {
    // If several providers took part, any may have sent the wrong data, so each is tried alone.
    if (isWrong && this.participants.length > 1) this.isOneByOne = true;
    else for (const id of this.participants) this.failed.add(id);
  }

  private end(outcome: FetchedFile | string): void {
    if (this.hasEnded) return;
    this.stop();
    this.options.ended(outcome);
  }
}
