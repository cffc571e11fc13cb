/**
 * The membership of a seed that decides by majority (A16). It probes like any seed, but what it
 * finds is only a vote: the list changes when a certificate says so, and never otherwise.
 */
import { type Address, addressOf } from '@hearsay/common/address';
import type { Fingerprint } from '@hearsay/common/fingerprint';
import type { NodeContext } from '@hearsay/common/node/node-context';
import { Membership, type MembershipEvents } from '../membership.js';
import type { Accusation, RegisteredPeer } from '../peer-list.js';
import type { ProbeOutcome } from '../prober.js';
import type { StoreWriter } from '../store/store-writer.js';
import { isListing, type PeerKind, type SignedStatement } from './messages.js';
import type { VotingOptions } from './voters.js';
import { type CertifiedList, Voting } from './voting.js';

export class MajorityMembership extends Membership implements CertifiedList {
  readonly voting: Voting;

  constructor(
    context: NodeContext,
    probeIntervalMs: number,
    events: MembershipEvents,
    seeds: readonly Address[],
    options: VotingOptions,
    store: StoreWriter | undefined,
  ) {
    super(context, probeIntervalMs, events);
    this.voting = new Voting(context, seeds, options, store, this);
  }

  apply({ peer: id, peerKind, step }: SignedStatement): void {
    const known = this.list.get(id);
    if (!isListing(step)) return this.removeCertified(known);
    const peer = known ?? this.addUnlisted(addressOf(id));
    if (known === undefined || peerKind === 'classic') peer.kind = peerKind;
    if (!peer.isListed) {
      // The list is in the order of the certificates, which all seeds and later runs share.
      this.list.delete(peer);
      this.list.add(peer);
      this.markListed(peer);
    }
    // Reports that still wait are refused when the peer answers.
    if (peer.accusations.length > 0) this.probe(peer);
    else if (known === undefined) this.probeLater(peer);
  }

  override admit(address: Address, kind: PeerKind, fingerprint?: Fingerprint): RegisteredPeer {
    const peer = super.admit(address, kind, fingerprint);
    // The peer may be known by its certificate only.
    if (peer.isListed && peer.fingerprint === undefined && fingerprint !== undefined)
      this.probe(peer);
    return peer;
  }

  override restartProbes(): void {
    super.restartProbes();
    this.voting.restartProbes();
  }

  /** A certificate names an address. Which key answers there, each seed finds out itself. */
  protected override identifyKey(peer: RegisteredPeer, fingerprint?: Fingerprint): boolean {
    if (!peer.isListed) return super.identifyKey(peer, fingerprint);
    peer.fingerprint = fingerprint;
    this.events.keyIdentified(peer);
    return true;
  }

  protected override foundNew(peer: RegisteredPeer): void {
    this.voting.propose(peer, 'alive');
  }

  protected override foundDead(
    peer: RegisteredPeer,
    outcome: ProbeOutcome,
    accusations: Accusation[],
  ): void {
    peer.accusations = accusations.slice(0, this.context.limits.accusationsMax);
    this.bulkProbes.recordOutcome(peer, false);
    this.probeLater(peer);
    this.voting.propose(peer, outcome);
  }

  private removeCertified(peer: RegisteredPeer | undefined): void {
    if (peer?.isListed !== true) return;
    const bulkAccusation = this.bulkProbes.accusationAgainst(peer);
    const accusations = [...(bulkAccusation ? [bulkAccusation] : []), ...peer.accusations];
    if (accusations.length > 0) this.removeReported(peer, accusations);
    else this.remove(peer, 'silent');
  }
}
