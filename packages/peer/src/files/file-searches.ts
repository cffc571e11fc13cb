/**
 * Searches for files. A peer without the file forwards the search to all file peers, and returns
 * their answers. Searches have an ID and a hop limit, so that each node handles them once. Classic
 * programs use neither and forward searches forever; theirs are recognized by the file name.
 */
import { type Address, formatAddress, type NodeId, sameAddress } from '@hearsay/common/address';
import type { RequestId, SearchRequest } from '@hearsay/common/protocol/file-message';
import { TokenBucket } from '@hearsay/common/token-bucket';
import { getOrCreate, setNewest } from '../bounded-map.js';
import { type FileContext, sendFileMessage } from './file-context.js';

interface FileSearch {
  readonly filename: string;
  readonly startedAtMs: number;
  readonly answerCallbacks: ((provider: Address) => void)[];
  /** Providers, each with the peer that named it. */
  readonly providers: Map<NodeId, NodeId>;
}

export interface SearchEvents {
  filePeers(): readonly Address[];
  /** @param count number of peers to which the search was forwarded. */
  searchForwarded(filename: string, count: number, from: Address): void;
}

export class FileSearches {
  /** Oldest first. */
  private readonly byKey = new Map<string, FileSearch>();
  private readonly byRequestId = new Map<string, FileSearch>();
  private readonly knownProviders = new Map<
    string,
    { readonly address: Address; readonly untilMs: number }
  >();
  private readonly requesterRates = new Map<string, TokenBucket>();
  private readonly forwardRate: TokenBucket;

  constructor(
    private readonly context: FileContext,
    private readonly events: SearchEvents,
  ) {
    const { forwardedSearchesMax, forwardedSearchesPerSecondMax } = context.limits;
    this.forwardRate = new TokenBucket(forwardedSearchesMax, forwardedSearchesPerSecondMax);
  }

  /** Starts a search of this node. @param found called for each provider. */
  start(filename: string, found: (provider: Address) => void): void {
    const search = this.createSearch(filename, found);
    this.forward(
      this.context.secretTokens.nextToken(),
      search,
      this.context.limits.searchHopsMax,
      undefined,
    );
  }

  /** @param ownAddress given if this node has the file. */
  handleRequest(request: SearchRequest, from: Address, ownAddress: Address | undefined): void {
    const { filename, msgid, searchid } = request;
    const { searchHopsMax } = this.context.limits;
    if (!this.isWithinRate(from)) return;
    const answer = (atpeer: Address): void => {
      sendFileMessage(this.context, from, { msgtype: 'searchresult', replyto: msgid, atpeer });
    };
    // Classic programs want one provider, others want all.
    const isClassic = searchid === undefined;
    const known = ownAddress ?? (isClassic ? this.providerOf(filename) : undefined);
    if (known !== undefined) answer(known);
    if (known !== undefined && isClassic) return;
    const key = isClassic ? `name ${filename}` : keyOf(searchid);
    const before = this.byKey.get(key);
    // The same name may be searched again later. The same ID is only a late copy.
    if (before !== undefined && !(isClassic && this.hasExpired(before))) {
      // Other classic searches for the same file share the answers.
      const { answerCallbacks } = before;
      if (isClassic && answerCallbacks.length < this.context.limits.foundProvidersMax)
        answerCallbacks.push(answer);
      return;
    }
    // The hop limit of the first search must not limit later ones for the same name.
    const hops = isClassic ? searchHopsMax : Math.min(request.hops ?? searchHopsMax, searchHopsMax);
    const search = this.createSearch(filename, answer);
    setNewest(this.byKey, key, search, this.context.limits.searchesMax);
    if (ownAddress !== undefined) search.providers.set(formatAddress(ownAddress), 'us');
    if (hops > 0)
      this.forward(searchid ?? this.context.secretTokens.nextToken(), search, hops - 1, from);
  }

  handleResult(replyto: RequestId, provider: Address, from: Address): void {
    const search = typeof replyto === 'string' ? this.byRequestId.get(replyto) : undefined;
    if (search === undefined || this.hasExpired(search)) return;
    const { foundProvidersMax, namedProvidersMax, knownFilesMax, knownProviderMs } =
      this.context.limits;
    const { filename, providers, answerCallbacks } = search;
    const id = formatAddress(provider);
    const senderId = formatAddress(from);
    // Limited per sender, because providers can be made up.
    const named = [...providers.values()].filter((one) => one === senderId).length;
    if (providers.has(id) || providers.size >= foundProvidersMax || named >= namedProvidersMax)
      return;
    providers.set(id, senderId);
    const untilMs = this.context.runtime.monotonicMs() + knownProviderMs;
    setNewest(this.knownProviders, filename, { address: provider, untilMs }, knownFilesMax);
    for (const answer of answerCallbacks) answer(provider);
  }

  private providerOf(filename: string): Address | undefined {
    const known = this.knownProviders.get(filename);
    const isFresh = known !== undefined && known.untilMs > this.context.runtime.monotonicMs();
    return isFresh ? known.address : undefined;
  }

  private createSearch(filename: string, answerCallback: (provider: Address) => void): FileSearch {
    const startedAtMs = this.context.runtime.monotonicMs();
    return { filename, startedAtMs, answerCallbacks: [answerCallback], providers: new Map() };
  }

  private forward(
    searchid: string,
    search: FileSearch,
    hops: number,
    from: Address | undefined,
  ): void {
    const { searchesMax } = this.context.limits;
    // Recognize it if it comes back.
    setNewest(this.byKey, keyOf(searchid), search, searchesMax);
    const others = this.events
      .filePeers()
      .filter((one) => from === undefined || !sameAddress(one, from));
    const { filename } = search;
    const nowMs = this.context.runtime.monotonicMs();
    const isForwarded = from === undefined || (others.length > 0 && this.forwardRate.take(nowMs));
    // A provider at this point can only be this node.
    const isMissing = search.providers.size === 0;
    if (from !== undefined && isMissing) {
      this.events.searchForwarded(filename, isForwarded ? others.length : 0, from);
    }
    if (!isForwarded) return;
    const msgid = this.context.secretTokens.nextToken();
    setNewest(this.byRequestId, msgid, search, searchesMax);
    for (const to of others) {
      sendFileMessage(this.context, to, { msgtype: 'search', msgid, filename, searchid, hops });
    }
  }

  private hasExpired({ startedAtMs }: FileSearch): boolean {
    return this.context.runtime.monotonicMs() - startedAtMs >= this.context.limits.searchMs;
  }

  private isWithinRate(from: Address): boolean {
    const { limits, runtime } = this.context;
    // File peers forward the searches of many others, so they have a separate, higher limit.
    const isFilePeer = this.events.filePeers().some((one) => sameAddress(one, from));
    const rate = getOrCreate(
      this.requesterRates,
      `${isFilePeer} ${formatAddress(from)}`,
      limits.searchesMax,
      () =>
        isFilePeer
          ? new TokenBucket(limits.forwardedSearchesMax, limits.forwardedSearchesPerSecondMax)
          : new TokenBucket(limits.searchesPerClientMax, limits.searchesPerSecondMax),
    );
    return rate.take(runtime.monotonicMs());
  }
}

function keyOf(searchid: string): string {
  return `id ${searchid}`;
}
