/** The seeds of config.txt as voters: their keys, their connections, and what a majority is. */
import { formatAddress, type NodeId } from '@hearsay/common/address';
import type { Fingerprint } from '@hearsay/common/fingerprint';
import type { Timer } from '@hearsay/common/node/timers';
import type { SignedText, Signer } from '@hearsay/common/signatures';
import { TokenBucket } from '@hearsay/common/token-bucket';
import type { SeedContext } from '../membership/membership.js';
import { type Rounds, VoterLink } from './voter-link.js';

export interface VotingOptions {
  /** Signs this seed's votes. With TLS, it uses the key of the node. */
  readonly signer: Signer;
  /** The number of seeds in the config, including this one and those whose host name is unknown. */
  readonly seedCount: number;
  /** The simulator replaces this, so that it checks each signature only once for all seeds. */
  readonly readSigned?: (text: string) => SignedText | undefined;
}

export class Voters {
  readonly signer: Signer;
  /** The number of seeds that are a majority: ⌊n/2⌋+1. */
  readonly needed: number;
  private readonly links: readonly VoterLink[];
  private readonly selfId: NodeId;
  private readonly refreshTimer: Timer;
  /** Any client can send a greeting, so the refreshes that greetings cause are limited. */
  private readonly refreshRate: TokenBucket;

  constructor(
    private readonly context: SeedContext,
    { signer, seedCount }: VotingOptions,
    private readonly voting: Rounds,
  ) {
    this.signer = signer;
    this.needed = Math.floor(seedCount / 2) + 1;
    this.selfId = formatAddress(context.self);
    this.links = context.otherSeeds.map((seed) => new VoterLink(context, seed, voting, this));
    this.refreshRate = new TokenBucket(2 * seedCount, 1);
    this.refreshTimer = context.timers.create((nowMs) => {
      this.refreshRate.take(nowMs);
      for (const link of this.links) link.refresh();
    });
  }

  /**
   * Dials or compares with all seeds.
   * @param greeter the address that a greeting seed has given.
   */
  refreshSoon(greeter?: string): void {
    this.links.find(({ id }) => id === greeter)?.greeted();
    if (this.refreshTimer.isSet) return;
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

  broadcast(peer: NodeId, text: string): void {
    for (const link of this.links) link.sendAbout(peer, text);
  }

  /** @param absence why the seed does not vote; undefined if it does. */
  linkChanged(link: VoterLink, absence: string | undefined): void {
    const { id: seed, key = '' } = link;
    const { log, store } = this.context;
    const voters = 1 + this.links.filter(({ isVoting }) => isVoting).length;
    const count = { voters, needed: this.needed };
    if (absence !== undefined)
      return log.writeRequired({ event: 'voter-absent', seed, reason: absence, ...count });
    // A key that came over plain TCP must not be trusted later, when the network uses TLS.
    if (link.isKeyPinned) store?.save('voter', seed, key);
    log.writeRequired({ event: 'voter-present', seed, key, ...count });
    this.voting.repeatOpenRounds();
  }
}
