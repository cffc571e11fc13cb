/** Finds and fetches files for `peer search` and `peer get`, without running a peer. */
import { type Address, formatAddress, type NodeId } from '@hearsay/common/address';
import type { Runtime } from '@hearsay/common/node/runtime';
import { Timers } from '@hearsay/common/node/timers';
import { type FileContext, SecretTokens, sendFileMessage } from './file-context.js';
import { type FetchOptions, FileFetch } from './file-fetch.js';
import { decodeFileMessage } from './file-message.js';
import { FileSearches } from './file-searches.js';
import { FILE_LIMITS } from './limits.js';
import { type FileOffer, type FindProviders, ProviderSearch } from './provider-search.js';

export type FileClientRuntime = Pick<Runtime, 'monotonicMs' | 'sendDatagram' | 'wakeAt'>;

export class FileClient {
  private readonly context: FileContext;
  private readonly searches: FileSearches;
  private readonly responders = new Set<NodeId>();
  private receiver: ProviderSearch | FileFetch | undefined;

  /** @param addresses peers to ask first. @param secret random text. */
  constructor(
    private readonly runtime: FileClientRuntime,
    private readonly addresses: readonly Address[],
    secret: string,
  ) {
    const timers = new Timers(runtime);
    this.context = { runtime, timers, limits: FILE_LIMITS, secretTokens: new SecretTokens(secret) };
    this.searches = new FileSearches(this.context, { filePeers: () => addresses });
  }

  get unresponsive(): NodeId[] {
    return this.addresses.map(formatAddress).filter((id) => !this.responders.has(id));
  }

  search(filename: string, offered: (offer: FileOffer) => void): ProviderSearch {
    return this.begin(new ProviderSearch(this.context, filename, this.findProviders, offered));
  }

  fetch(options: Omit<FetchOptions, 'find'>): FileFetch {
    return this.begin(new FileFetch(this.context, { ...options, find: this.findProviders }));
  }

  datagramReceived(from: Address, bytes: Uint8Array): void {
    const message = decodeFileMessage(bytes);
    if (!message.ok) return;
    this.responders.add(formatAddress(from));
    const { value } = message;
    if (value.msgtype === 'searchresult')
      this.searches.handleResult(value.replyto, value.atpeer, from);
    if (value.msgtype === 'filecontents') this.receiver?.receive(value);
  }

  wake(): void {
    this.context.timers.fireDue(this.runtime.monotonicMs());
  }

  /** A peer without the file does not answer, so ping it too. */
  private readonly findProviders: FindProviders = (filename, found) => {
    const msgid = this.context.secretTokens.nextToken();
    for (const address of this.addresses)
      sendFileMessage(this.context, address, { msgtype: 'ping', msgid });
    this.searches.start(filename, found);
  };

  private begin<T extends ProviderSearch | FileFetch>(receiver: T): T {
    this.receiver = receiver;
    return receiver;
  }
}
