/**
 * The membership of a seed that decides by majority (A16). It probes like any seed, but what it
 * finds is only a vote: the list changes when a certificate says so, and never otherwise.
 */
import { type Address, addressOf } from '@hearsay/common/address';
import type { Fingerprint } from '@hearsay/common/fingerprint';
import { Membership, type SeedContext } from '../membership/membership.js';
import type { ProbeOutcome } from '../membership/prober.js';
import type { Accusation, RegisteredPeer } from '../membership/registered-peer.js';
import { isListing, type PeerKind, type SignedStatement } from '../voting-message.js';
import type { VotingOptions } from './voters.js';
import { Voting } from './voting.js';

export class MajorityMembership extends Membership {
  readonly voting: Voting;

  constructor(context: SeedContext, secret: string, options: VotingOptions) {
    super(context, secret);
    this.voting = new Voting(context, options, this);
  }

  /** Lists or removes the peer, as a certificate says. */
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
    // If the seed knows the peer only from a certificate, a probe has to find its key.
    if (peer.isListed && peer.fingerprint === undefined && fingerprint !== undefined)
      this.probe(peer);
    return peer;
  }

  override restartProbes(): void {
    super.restartProbes();
    this.voting.restartProbes();
  }

  /** A certificate names only an address, so each seed finds out itself which key answers there. */
  protected override identifyKey(peer: RegisteredPeer, fingerprint?: Fingerprint): boolean {
    if (!peer.isListed) return super.identifyKey(peer, fingerprint);
    peer.setKey(fingerprint);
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
    peer.accusations = accusations.slice(0, this.context.limits.waitingReportsMax);
    this.bulkProbes.recordOutcome(peer, 'silent');
    this.probeLater(peer);
    this.voting.propose(peer, outcome);
  }

  private removeCertified(peer: RegisteredPeer | undefined): void {
    if (peer?.isListed !== true) return;
    const bulkAccusation = this.bulkProbes.accusationAgainst(peer);
    this.removeDead(peer, [...(bulkAccusation ? [bulkAccusation] : []), ...peer.accusations]);
  }
}
