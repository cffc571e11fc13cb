/**
 * Finds and fetches files for the commands `peer search` and `peer get`, without running a peer.
 */
import { type Address, formatAddress, type NodeId } from '@hearsay/common/address';
import { LIMITS } from '@hearsay/common/limits';
import type { Runtime } from '@hearsay/common/node/runtime';
import { Timers } from '@hearsay/common/node/timers';
import { decodeFileMessage, type FileBlock } from '@hearsay/common/protocol/file-message';
import { type FileContext, SecretTokens, sendFileMessage } from './file-context.js';
import { type FetchOptions, FileFetch } from './file-fetch.js';
import { FileSearches } from './file-searches.js';
import { type FileOffer, type FindProviders, ProviderSearch } from './provider-search.js';

export type FileClientRuntime = Pick<Runtime, 'monotonicMs' | 'sendDatagram' | 'wakeAt'>;

export class FileClient {
  private readonly timers: Timers;
  private readonly context: FileContext;
  private readonly searches: FileSearches;
  private readonly responders = new Set<NodeId>();
  private receiver: { receive(block: FileBlock): boolean; stop(): void } | undefined;

  /** @param addresses peers to ask first. @param secret random text. */
  constructor(
    private readonly runtime: FileClientRuntime,
    private readonly addresses: readonly Address[],
    secret: string,
  ) {
    const timers = new Timers(runtime);
    this.timers = timers;
    this.context = { runtime, timers, limits: LIMITS, secretTokens: new SecretTokens(secret) };
    this.searches = new FileSearches(this.context, {
      filePeers: () => addresses,
      searchForwarded: () => {},
    });
  }

  get unresponsive(): NodeId[] {
    return this.addresses.map(formatAddress).filter((id) => !this.responders.has(id));
  }

  search(filename: string, offered: (offer: FileOffer) => void): ProviderSearch {
    const offers = new ProviderSearch(this.context, filename, this.findProviders, offered);
    this.begin(offers);
    return offers;
  }

  fetch(options: Omit<FetchOptions, 'find'>): FileFetch {
    const fileFetch = new FileFetch(this.context, { ...options, find: this.findProviders });
    this.begin(fileFetch);
    return fileFetch;
  }

  datagramReceived(from: Address, bytes: Uint8Array): void {
    const message = decodeFileMessage(bytes);
    if (!message.ok) return;
    this.responders.add(formatAddress(from));
    const { value } = message;
    if (value.msgtype === 'searchresult')
      this.searches.handleResult(value.replyto, value.atpeer, from);
    if (value.msgtype === 'filecontents') this.receiver?.receive(value);
    this.scheduleWake();
  }

  wake(): void {
    this.timers.fireDue(this.runtime.monotonicMs());
    this.scheduleWake();
  }

  /** A peer without the file does not answer, so ping it too. */
  private readonly findProviders: FindProviders = (filename, found) => {
    const msgid = this.context.secretTokens.nextToken();
    for (const address of this.addresses)
      sendFileMessage(this.context, address, { msgtype: 'ping', msgid });
    this.searches.start(filename, found);
  };

  private begin(receiver: FileClient['receiver']): void {
    this.receiver = receiver;
    this.scheduleWake();
  }

  private scheduleWake(): void {
    this.runtime.wakeAt(this.timers.nextDueMs());
  }
}
