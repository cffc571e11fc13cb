/**
 * Majority decisions (A16): checks the votes and certificates of other seeds, keeps a
 * {@link Ballot} for each peer in question, and changes the list only for a certificate.
 *
 * Votes and certificates prove themselves, so it does not matter which connection brings them.
 */
import { formatEndpoint, type NodeId } from '@hearsay/common/address';
import type { Fingerprint } from '@hearsay/common/fingerprint';
import type { Connection, ConnectionHandler } from '@hearsay/common/node/connections';
import type { Timer } from '@hearsay/common/node/timers';
import type { DeadNodeMessage } from '@hearsay/common/protocol/message';
import { readSigned } from '@hearsay/common/signatures';
import type { Membership, SeedContext } from '../membership/membership.js';
import { type ProbeOutcome, Prober } from '../membership/prober.js';
import type { RegisteredPeer } from '../membership/registered-peer.js';
import {
  certificateText,
  decodeRequest,
  encodeAnswer,
  isListing,
  type PeerKind,
  type SignedStatement,
  signaturesBytesMax,
  statementText,
  type VotingAnswer,
} from '../voting-message.js';
import { Ballot } from './ballot.js';
import { Certificates } from './certificates.js';
import { HealthCheck } from './health-check.js';
import type { VoterLink } from './voter-link.js';
import { Voters, type VotingOptions } from './voters.js';

interface CertifiedMembers extends Pick<Membership, 'list'> {
  apply(certificate: SignedStatement): void;
}

export class Voting {
  readonly certificates: Certificates;
  readonly voters: Voters;
  /** The ballots share these two. */
  readonly prober: Prober<Ballot>;
  readonly health: HealthCheck;
  private readonly ballots = new Map<NodeId, Ballot>();
  private readonly forgetTimer: Timer;
  private readonly readSigned: typeof readSigned;

  constructor(
    private readonly context: SeedContext,
    private readonly options: VotingOptions,
    private readonly members: CertifiedMembers,
  ) {
    this.readSigned = options.readSigned ?? readSigned;
    this.certificates = new Certificates(context);
    this.voters = new Voters(context, options, this);
    this.prober = new Prober<Ballot>(
      context,
      (ballot, outcome) => ballot.probed(outcome),
      ({ kind }) => kind === 'classic',
    );
    this.health = new HealthCheck(context, members.list);
    this.forgetTimer = context.timers.create(() => {
      this.forgetTimer.after(context.limits.digestIntervalMs);
      this.certificates.forgetConfirmed(options.seedCount - 1);
    });
  }

  /** Lists the peers of saved certificates at once, and checks them afterwards. */
  start(): void {
    for (const certificate of this.certificates.all()) {
      this.members.apply(certificate);
      const ballot = this.ballotFor(certificate.peer, certificate.peerKind);
      if (ballot.isListed) ballot.check();
      else ballot.decided(true);
    }
    this.voters.refreshSoon();
    this.forgetTimer.after(0);
  }

  get ballotCount(): number {
    return this.ballots.size;
  }

  /** Opens a round if the seed's own probe disagrees with the list. */
  propose({ id, kind }: RegisteredPeer, outcome: ProbeOutcome): void {
    const ballot = this.ballotFor(id, kind);
    ballot.kind = kind;
    ballot.propose(outcome);
  }

  /** A seed may have returned, so open rounds are worth repeating. */
  repeatOpenRounds(): void {
    for (const ballot of this.ballots.values()) ballot.repeatSoon();
  }

  /** Another seed cannot check the peer's certificate, and requests a new round. */
  renew(peer: NodeId, { probeRate }: VoterLink): void {
    const held = this.certificates.get(peer);
    if (held !== undefined && probeRate.take(this.context.runtime.monotonicMs()))
      this.ballotFor(peer, held.peerKind).renew();
  }

  ballotClosed(ballot: Ballot): void {
    if (this.ballots.get(ballot.id) === ballot) this.ballots.delete(ballot.id);
  }

  restartProbes(): void {
    this.prober.restart();
    this.health.restartProbes();
  }

  /** Takes over a connection on which another seed has sent its greeting. */
  accept(connection: Connection, { reporterIp, reporterPort }: DeadNodeMessage): void {
    const { connections, limits } = this.context;
    const bytesMax = limits.messageBytesMax + signaturesBytesMax(this.options.seedCount);
    connection.handler = this.handler;
    connections.setMessageBytesMax(connection, bytesMax);
    const greeter = formatEndpoint(reporterIp, reporterPort);
    const key = this.voters.signer.fingerprint;
    const isRefused = this.voters.knowsOtherKey(greeter, connection.fingerprint);
    this.answer(connection, isRefused ? { kind: 'key-refusal' } : { kind: 'key', key });
    this.voters.refreshSoon(greeter);
  }

  private readonly handler: ConnectionHandler = {
    messageReceived: (connection, text) => {
      const problem = this.handleRequest(connection, text);
      if (problem !== undefined) this.context.log.recordDropped(problem, text, connection.from);
    },
    closed: () => {},
  };

  /** @returns why the message is dropped, if it is. */
  private handleRequest(connection: Connection, text: string): string | undefined {
    const request = decodeRequest(text);
    switch (request?.kind) {
      case 'vote':
        return this.handleVote(request);
      case 'certificate':
        return this.handleCertificate(connection, request);
      case 'digest': {
        const own = this.certificates.digest();
        const buckets = own.flatMap((sum, bucket) => (sum === request.sums[bucket] ? [] : bucket));
        this.answer(connection, { kind: 'differences', buckets });
        return undefined;
      }
      default:
        return 'unknown message';
    }
  }

  private handleVote(vote: SignedStatement): string | undefined {
    const { runtime, limits } = this.context;
    const { peer, step, round } = vote;
    const [signature = ''] = vote.signatures;
    const text = statementText(vote);
    const held = this.certificates.get(peer);
    if (held !== undefined && statementText(held) === text) return undefined;
    const signed = this.readSigned(text + signature);
    const link = signed && this.voters.linkWithKey(signed.signer);
    if (signed === undefined || link === undefined) return 'vote with an unknown key';
    const ballot = this.ballots.get(peer);
    if (ballot?.hasVote(text, signed.signer)) return undefined;
    if (Math.abs(runtime.wallMs() - 1_000 * round) > limits.clockSkewMs)
      return 'vote of an old round, or the clocks of the seeds differ';
    // Steps may jump, so that a seed that has lost its data can catch up. But they must not jump so
    // far that a lying seed could use up the safe integers.
    const stepMax = Math.max(runtime.wallMs(), this.certificates.highestStep + limits.jumpStepsMax);
    if (step > stepMax) return 'vote for a far step';
    // Seeds answer probes too, so a lying seed could otherwise get a seed listed as a peer.
    if (this.voters.isSeed(peer)) return 'vote about a seed';
    if (!signed.isGenuine()) return 'vote with a wrong signature';
    // The next step of an open ballot is never limited, so a flood cannot block a decision.
    const isExpected = ballot !== undefined && step <= this.certificates.stepOf(peer) + 1;
    if (!isExpected && !link.probeRate.take(runtime.monotonicMs())) return 'too many votes';
    // All peers answer a classic probe, so a wrong kind cannot make a peer seem silent.
    const peerKind = isListing(step) ? vote.peerKind : 'classic';
    this.ballotFor(peer, peerKind).addVote(vote, signed.signer, signature);
    return undefined;
  }

  private handleCertificate(
    connection: Connection,
    certificate: SignedStatement,
  ): string | undefined {
    const { peer, peerKind, step } = certificate;
    const isNews = step > this.certificates.stepOf(peer);
    // If this seed has missed a listing, its floor may have risen above that listing's step. Then
    // only a new round can list the peer here.
    const isBelowFloor = !isNews && isListing(step) && this.certificates.get(peer) === undefined;
    if (isNews || isBelowFloor) {
      const signers = this.signersOf(certificate);
      if (signers === undefined) return 'certificate with a wrong signature';
      if (signers.size < this.voters.needed) {
        this.answer(connection, { kind: 'renewal-request', peer });
        return undefined;
      }
      if (isNews) this.adopt(certificate);
      else this.ballotFor(peer, peerKind).check();
    }
    if (!isListing(step)) this.answer(connection, { kind: 'removal-held', peer, step });
    return undefined;
  }

  /** The known keys among the signers; undefined if one of their signatures is wrong. */
  private signersOf(certificate: SignedStatement): Set<Fingerprint> | undefined {
    const known = this.knownSignatures(certificate);
    const isGenuine = known.every((signed) => signed.isGenuine());
    return isGenuine ? new Set(known.map(({ signer }) => signer)) : undefined;
  }

  private knownSignatures(certificate: SignedStatement) {
    const text = statementText(certificate);
    return certificate.signatures
      .flatMap((signature) => this.readSigned(text + signature) ?? [])
      .filter(({ signer }) => this.voters.isVoter(signer));
  }

  /** Stores a statement that a majority has signed, and changes the list. */
  adopt(certificate: SignedStatement): void {
    const { peer, peerKind, step, round } = certificate;
    const wasListed = isListing(this.certificates.stepOf(peer));
    if (!this.certificates.add(certificate)) return;
    const signers = new Set(this.knownSignatures(certificate).map(({ signer }) => signer));
    const seeds = this.voters.split(signers).among;
    this.context.log.writeRequired({ event: 'certified', peer, step, round, seeds });
    this.members.apply(certificate);
    this.voters.broadcast(peer, certificateText(certificate));
    if (wasListed || isListing(step)) this.ballotFor(peer, peerKind).decided(wasListed);
  }

  /**
   * Finds or creates the peer's ballot.
   * @param kind is used if this seed does not know the peer.
   */
  private ballotFor(peer: NodeId, kind: PeerKind): Ballot {
    const known = this.ballots.get(peer);
    if (known !== undefined) return known;
    if (this.ballots.size >= this.members.list.listedCount + this.context.limits.ballotsMax)
      this.closeOldestUnlisted();
    const ballot = new Ballot(this.context, this, peer, this.members.list.get(peer)?.kind ?? kind);
    this.ballots.set(peer, ballot);
    return ballot;
  }

  private closeOldestUnlisted(): void {
    for (const ballot of this.ballots.values()) {
      if (ballot.isListed) continue;
      this.context.log.write({ event: 'evicted', bound: 'ballotsMax', from: ballot.id });
      return ballot.close();
    }
  }

  private answer(connection: Connection, answer: VotingAnswer): void {
    this.context.connections.send(connection, encodeAnswer(answer));
  }
}
