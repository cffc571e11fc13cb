/**
 * Searches for files. A peer without the file forwards the search to all file peers, and returns
 * their answers. Searches have an ID and a hop limit, so that each node handles them once. Classic
 * programs use neither and forward searches forever; theirs are recognized by the file name.
 */
import { type Address, formatAddress, type NodeId, sameAddress } from '@hearsay/common/address';
import { BoundedMap } from '@hearsay/common/bounded-map';
import { RateLimiter, TokenBucket } from '@hearsay/common/token-bucket';
import { type FileContext, sendFileMessage } from './file-context.js';
import type { RequestId, SearchRequest } from './file-message.js';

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
  searchForwarded?(filename: string, count: number, from: Address): void;
}

export class FileSearches {
  /** The searches that this node has seen, by their ID or, for classic ones, their file name. */
  private readonly byKey: BoundedMap<string, FileSearch>;
  private readonly byRequestId: BoundedMap<string, FileSearch>;
  private readonly knownProviders: BoundedMap<string, { address: Address; untilMs: number }>;
  private readonly clientRates: RateLimiter;
  private readonly forwardRate: TokenBucket;

  constructor(
    private readonly context: FileContext,
    private readonly events: SearchEvents,
  ) {
    const { forwardedSearchesMax, forwardedSearchesPerSecondMax } = context.limits;
    const { searchesMax, searchesPerClientMax, searchesPerSecondMax, knownFilesMax } =
      context.limits;
    this.byKey = new BoundedMap(searchesMax);
    this.byRequestId = new BoundedMap(searchesMax);
    this.knownProviders = new BoundedMap(knownFilesMax);
    this.clientRates = new RateLimiter(searchesPerClientMax, searchesPerSecondMax, searchesMax);
    this.forwardRate = new TokenBucket(forwardedSearchesMax, forwardedSearchesPerSecondMax);
  }

  /** Starts a search of this node. @param found called for each provider. */
  start(filename: string, found: (provider: Address) => void): void {
    const { secretTokens, limits } = this.context;
    this.forward(
      secretTokens.nextToken(),
      this.createSearch(filename, found),
      limits.searchHopsMax,
    );
  }

  /** @param ownAddress given if this node has the file. */
  handleRequest(request: SearchRequest, from: Address, ownAddress: Address | undefined): void {
    const { filename, msgid, searchid } = request;
    const { searchHopsMax } = this.context.limits;
    if (!this.rateOf(from).take(this.context.runtime.monotonicMs())) return;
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
    this.byKey.setNewest(key, search);
    if (ownAddress !== undefined) search.providers.set(formatAddress(ownAddress), 'us');
    if (hops > 0)
      this.forward(searchid ?? this.context.secretTokens.nextToken(), search, hops - 1, from);
  }

  handleResult(replyto: RequestId, provider: Address, from: Address): void {
    const search = typeof replyto === 'string' ? this.byRequestId.get(replyto) : undefined;
    if (search === undefined || this.hasExpired(search)) return;
    const { foundProvidersMax, namedProvidersMax, knownProviderMs } = this.context.limits;
    const { filename, providers, answerCallbacks } = search;
    const id = formatAddress(provider);
    const senderId = formatAddress(from);
    // One sender may name only a few providers, because it could invent them.
    const named = providers
      .values()
      .filter((one) => one === senderId)
      .toArray().length;
    if (providers.has(id) || providers.size >= foundProvidersMax || named >= namedProvidersMax)
      return;
    providers.set(id, senderId);
    const untilMs = this.context.runtime.monotonicMs() + knownProviderMs;
    this.knownProviders.setNewest(filename, { address: provider, untilMs });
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

  /** @param from the node that sent the search; undefined if this node starts it. */
  private forward(searchid: string, search: FileSearch, hops: number, from?: Address): void {
    // The search is remembered by its ID, in case another peer sends it back.
    this.byKey.setNewest(keyOf(searchid), search);
    const others = this.events
      .filePeers()
      .filter((one) => from === undefined || !sameAddress(one, from));
    const { filename } = search;
    const nowMs = this.context.runtime.monotonicMs();
    const isForwarded = from === undefined || (others.length > 0 && this.forwardRate.take(nowMs));
    // No answer has arrived yet, so the search has a provider only if this node has the file.
    const isMissing = search.providers.size === 0;
    if (from !== undefined && isMissing) {
      this.events.searchForwarded?.(filename, isForwarded ? others.length : 0, from);
    }
    if (!isForwarded) return;
    const msgid = this.context.secretTokens.nextToken();
    this.byRequestId.set(msgid, search);
    for (const to of others) {
      sendFileMessage(this.context, to, { msgtype: 'search', msgid, filename, searchid, hops });
    }
  }

  private hasExpired({ startedAtMs }: FileSearch): boolean {
    return this.context.runtime.monotonicMs() - startedAtMs >= this.context.limits.searchMs;
  }

  /** File peers forward the searches of many others, so they have a separate, higher limit. */
  private rateOf(sender: Address): TokenBucket {
    const { forwardedSearchesMax: burst, forwardedSearchesPerSecondMax } = this.context.limits;
    const id = formatAddress(sender);
    return this.events.filePeers().some((one) => sameAddress(one, sender))
      ? this.clientRates.bucketOf(`peer ${id}`, burst, forwardedSearchesPerSecondMax)
      : this.clientRates.bucketOf(id);
  }
}

function keyOf(searchid: string): string {
  return `id ${searchid}`;
}
