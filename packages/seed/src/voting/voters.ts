/** The seeds of config.txt as voters: their keys, their connections, and what a majority is. */
import { type Address, formatAddress, type NodeId, sameAddress } from '@hearsay/common/address';
import type { Fingerprint } from '@hearsay/common/fingerprint';
import type { NodeContext } from '@hearsay/common/node/node-context';
import type { Timer } from '@hearsay/common/node/timers';
import type { SignedText, Signer } from '@hearsay/common/signatures';
import { TokenBucket } from '@hearsay/common/token-bucket';
import type { StoreWriter } from '../store/store-writer.js';
import type { Certificates } from './certificates.js';
import { VoterLink, type VoterLinkEvents } from './voter-link.js';

export interface VotingOptions {
  /** With TLS, the key of the node. */
  readonly signer: Signer;
  /** Seeds in the config, with this one and those whose host name is unknown. */
  readonly seedCount: number;
  /** The simulator checks each signature once for all seeds. */
  readonly readSigned?: (text: string) => SignedText | undefined;
}

export interface VotersEvents {
  /** A seed may have returned, so open rounds are worth repeating. */
  seedReturned(): void;
  renewalRequested: VoterLinkEvents['renewalRequested'];
}

export class Voters {
  readonly signer: Signer;
  /** ⌊n/2⌋+1 */
  readonly needed: number;
  private readonly links: readonly VoterLink[];
  private readonly selfId: NodeId;
  private readonly refreshTimer: Timer;
  /** Any client can send a greeting. */
  private readonly refreshRate: TokenBucket;

  constructor(
    private readonly context: NodeContext,
    seeds: readonly Address[],
    { signer, seedCount }: VotingOptions,
    certificates: Certificates,
    private readonly store: StoreWriter | undefined,
    private readonly events: VotersEvents,
  ) {
    this.signer = signer;
    this.needed = Math.floor(seedCount / 2) + 1;
    this.selfId = formatAddress(context.self);
    const linkEvents: VoterLinkEvents = {
      stateChanged: (link, absence) => this.handleChange(link, absence),
      renewalRequested: events.renewalRequested,
    };
    this.links = seeds
      .filter((seed) => !sameAddress(seed, context.self))
      .map((seed) => {
        const key = store?.data.get('voter', formatAddress(seed));
        return new VoterLink(context, seed, key, certificates, linkEvents);
      });
    this.refreshRate = new TokenBucket(2 * seedCount, 1);
    this.refreshTimer = context.timers.create((nowMs) => {
      this.refreshRate.take(nowMs);
      for (const link of this.links) link.refresh();
    });
  }

  /** Called at the start, and when a seed greets this one. @param greeter as it calls itself. */
  refreshSoon(greeter?: string): void {
    this.links.find(({ id }) => id === greeter)?.greeted();
    if (this.refreshTimer.atMs !== undefined) return;
    this.refreshTimer.set(this.refreshRate.readyAtMs(this.context.runtime.monotonicMs()));
  }

  /** Whether a seed that greets over TLS has another key than the one whose votes count. */
  knowsOtherKey(greeter: string, fingerprint: Fingerprint | undefined): boolean {
    return this.links.find(({ id }) => id === greeter)?.isOtherKey(fingerprint) === true;
  }

  linkWithKey(key: Fingerprint): VoterLink | undefined {
    return this.links.find((link) => link.key === key);
  }

  isSeed(id: NodeId): boolean {
    return id === this.selfId || this.links.some((link) => link.id === id);
  }

  /** Each seed has one key at a time, so different keys are different seeds. */
  isVoter(key: Fingerprint): boolean {
    return key === this.signer.fingerprint || this.linkWithKey(key) !== undefined;
  }

  /** The addresses of the seeds that have one of these keys, and of the others. */
  split(keys: ReadonlySet<Fingerprint>): { readonly among: NodeId[]; readonly missing: NodeId[] } {
    const among: NodeId[] = [];
    const missing: NodeId[] = [];
    for (const { id, key } of [{ id: this.selfId, key: this.signer.fingerprint }, ...this.links])
      (key !== undefined && keys.has(key) ? among : missing).push(id);
    return { among: among.sort(), missing: missing.sort() };
  }

  broadcast(text: string): void {
    for (const link of this.links) link.send(text);
  }

  private handleChange(link: VoterLink, absence: string | undefined): void {
    const { id: seed, key = '' } = link;
    const { log } = this.context;
    const voters = 1 + this.links.filter(({ isVoting }) => isVoting).length;
    const count = { voters, needed: this.needed };
    if (absence !== undefined)
      return log.writeRequired({ event: 'voter-absent', seed, reason: absence, ...count });
    // A key that came over plain TCP must not be trusted later, when the network uses TLS.
    if (link.isEncrypted) this.store?.save('voter', seed, key);
    log.writeRequired({ event: 'voter-present', seed, key, ...count });
    this.events.seedReturned();
  }
}
