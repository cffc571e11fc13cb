/**
 * The votes about one peer, and this seed's part in them.
 *
 * Invariant: the seed signs only what its own probe has just found. There is no proposal: the first
 * vote opens a round, every seed sends its vote to all others, and every seed counts. So a round
 * does not depend on the seed that opened it.
 *
 * The seed opens a new round, after growing pauses, until the certified step agrees with what it
 * finds and is not below a step that it has signed. So a vote that it no longer stands by is
 * overtaken, and a lying seed cannot keep it for later.
 */
import { type Address, addressOf, type NodeId } from '@hearsay/common/address';
import type { Fingerprint } from '@hearsay/common/fingerprint';
import type { NodeContext } from '@hearsay/common/node/node-context';
import type { Timer } from '@hearsay/common/node/timers';
import type { ProbeOutcome, Prober, ProbeTarget } from '../prober.js';
import type { Certificates } from './certificates.js';
import type { HealthCheck } from './health-check.js';
import {
  isListing,
  type PeerKind,
  type SignedStatement,
  type Statement,
  statementText,
} from './messages.js';
import type { Voters } from './voters.js';

export interface BallotContext extends NodeContext {
  readonly certificates: Certificates;
  readonly voters: Voters;
  readonly prober: Prober<Ballot>;
  readonly health: HealthCheck;
  /** A majority has signed one statement. */
  certified(certificate: SignedStatement): void;
  closed(ballot: Ballot): void;
}

interface Vote {
  readonly statement: Statement;
  readonly text: string;
  readonly voter: Fingerprint;
  readonly signature: string;
  /** Whether this seed has yet to compare it with a probe of its own. */
  isPending: boolean;
}

export class Ballot implements ProbeTarget {
  readonly address: Address;
  readonly accusations = [];
  readonly answeredAtMs = 0;
  private votes: Vote[] = [];
  /** The result of the last probe, and its monotonic time. */
  private outcome: ProbeOutcome = 'unknown';
  private foundAtMs = Number.NEGATIVE_INFINITY;
  /** Probes in a row that have timed out. */
  private timeouts = 0;
  private signedStep = 0;
  /** The last vote of this seed that would change the step. */
  private ownVote: Vote | undefined;
  private isRenewalRequested = false;
  /** Whether the seed may open a round. It may once per pause. */
  private mayOpenRound = true;
  private isAwaitingHealth = false;
  private pauseMs: number;
  /** A peer that is not listed is probed until this monotonic time. */
  private recheckUntilMs = 0;
  private lastNote = '';
  private readonly timer: Timer;
  private readonly probeTimer: Timer;

  constructor(
    private readonly context: BallotContext,
    readonly id: NodeId,
    public kind: PeerKind,
  ) {
    this.address = addressOf(id);
    this.pauseMs = context.limits.roundPauseMs;
    this.timer = context.timers.create((nowMs) => this.repeat(nowMs));
    this.probeTimer = context.timers.create(() => context.prober.probe(this));
  }

  get isListed(): boolean {
    return isListing(this.step);
  }

  hasVote(text: string, voter: Fingerprint): boolean {
    return this.votes.some((vote) => vote.text === text && vote.voter === voter);
  }

  /** Counts a vote of another seed, whose signature is checked, and votes too if it is true. */
  addVote(statement: Statement, voter: Fingerprint, signature: string): void {
    this.count({ statement, text: statementText(statement), voter, signature, isPending: true });
    this.check();
  }

  /** Another seed cannot check the certificate, because it lacks a key. It needs a new round. */
  renew(): void {
    this.isRenewalRequested = true;
    this.check();
  }

  /**
   * Probes the peer and votes. So that votes cannot flood the peer, a recent result is used again
   * if it agrees with them; otherwise the probe waits.
   */
  check(): void {
    const { runtime, limits, prober } = this.context;
    const notBeforeMs = this.foundAtMs + limits.refutedMs;
    const isDisputed = ({ isPending, statement }: Vote) =>
      isPending && !this.agrees(statement.step);
    if (runtime.monotonicMs() >= notBeforeMs) prober.probe(this);
    else if (this.votes.some(isDisputed)) this.probeTimer.set(notBeforeMs);
    else this.decide();
  }

  /** Takes the result of a probe after a registration or a report, which need not wait. */
  propose(outcome: ProbeOutcome): void {
    this.mayOpenRound ||= this.signedStep <= this.step;
    this.found(outcome);
  }

  /** Takes the result of its own probe. Without a report, one timeout may be a lost packet. */
  probed(outcome: ProbeOutcome): void {
    const { limits, prober } = this.context;
    this.timeouts = outcome === 'silent' && this.isListed ? this.timeouts + 1 : 0;
    if (this.timeouts > 0 && this.timeouts < limits.sweepStrikesMax) prober.probe(this);
    else this.found(outcome);
  }

  private found(outcome: ProbeOutcome): void {
    const { runtime, limits } = this.context;
    const nowMs = runtime.monotonicMs();
    if (outcome === 'unknown') return this.timer.set(nowMs + limits.probeAgainMs);
    this.probeTimer.clear();
    this.outcome = outcome;
    this.foundAtMs = nowMs;
    this.decide();
  }

  /** The peer was listed or removed. */
  decided(wasListed: boolean): void {
    const { runtime, limits } = this.context;
    const isRemoved = wasListed && !this.isListed;
    this.recheckUntilMs = isRemoved ? runtime.monotonicMs() + limits.recheckMs : 0;
    // The last probe may be older than the decision, so it must not open a round against it.
    if (!this.agrees(this.step)) this.mayOpenRound = false;
    this.restartPauses(limits.roundPauseMs);
  }

  /** Repeats an open round soon, since a seed has returned. */
  repeatSoon(): void {
    if (this.signedStep > this.step) this.restartPauses(this.context.limits.dialBackPauseMs);
  }

  close(): void {
    this.timer.clear();
    this.probeTimer.clear();
    this.context.prober.cancel(this);
    this.context.closed(this);
  }

  private get step(): number {
    return this.context.certificates.stepOf(this.id);
  }

  /** The lowest step that agrees with the last probe and with what was certified and signed. */
  private get wantedStep(): number {
    const step = Math.max(this.step, this.signedStep);
    return this.agrees(step) ? step : step + 1;
  }

  /** Whether the last probe found what the step says. */
  private agrees(step: number): boolean {
    return isListing(step) === (this.outcome === 'alive');
  }

  private restartPauses(firstMs: number): void {
    this.pauseMs = this.context.limits.roundPauseMs;
    this.timer.set(this.context.runtime.monotonicMs() + firstMs);
  }

  private decide(): void {
    const { runtime, random, health, limits, prober } = this.context;
    if (this.timer.atMs === undefined)
      this.timer.set(runtime.monotonicMs() + random.jitter(this.pauseMs));
    if (this.isAwaitingHealth) return;
    const isAsked = this.votes.some(({ isPending }) => isPending) || this.isRenewalRequested;
    const isUnsure = this.outcome === 'silent' && (isAsked || this.wantedStep > this.step);
    if (!isUnsure) return this.vote();
    this.isAwaitingHealth = true;
    health.check((isHealthy) => {
      this.isAwaitingHealth = false;
      // No probe takes this long, so the process was paused meanwhile.
      if (runtime.monotonicMs() > this.foundAtMs + 2 * limits.slowAnswerMs) prober.probe(this);
      else if (isHealthy || this.outcome !== 'silent') this.vote();
      else this.abstain();
    });
  }

  private vote(): void {
    const { runtime, limits } = this.context;
    const isAlive = this.outcome === 'alive';
    if (isAlive && !this.isListed) this.recheckUntilMs = runtime.monotonicMs() + limits.recheckMs;
    let joinedStep = 0;
    for (const { statement } of this.takePending()) {
      if (this.agrees(statement.step) && this.sign(statement))
        joinedStep = Math.max(joinedStep, statement.step);
    }
    const step = this.wantedStep;
    const isChange = this.mayOpenRound && step > this.step;
    if ((isChange || this.isRenewalRequested) && joinedStep !== step) {
      const round = Math.floor(runtime.wallMs() / 1_000);
      this.sign({ peer: this.id, peerKind: this.kind, step, round }, true);
    }
    if (isChange) this.mayOpenRound = false;
    this.isRenewalRequested = false;
  }

  private abstain(): void {
    this.takePending();
    this.isRenewalRequested = false;
    if (this.isNewNote('abstained'))
      this.context.log.writeRequired({ event: 'abstained', peer: this.id });
  }

  private takePending(): Vote[] {
    const pending = this.votes.filter(({ isPending }) => isPending);
    for (const vote of pending) vote.isPending = false;
    return pending;
  }

  /** @param isRepeated whether to send a vote again. @returns whether it was sent. */
  private sign(statement: Statement, isRepeated = false): boolean {
    const { voters, certificates, log } = this.context;
    const { signer } = voters;
    const { step, round } = statement;
    const text = statementText(statement);
    const held = certificates.get(this.id);
    const isNew = !this.hasVote(text, signer.fingerprint);
    if (!isRepeated && (!isNew || (held && statementText(held) === text))) return false;
    const signature = signer.sign(text);
    const vote = { statement, text, voter: signer.fingerprint, signature, isPending: false };
    // A far step is not followed up: the other seeds might refuse the one after it.
    if (step > this.step && step <= this.wantedStep) {
      this.signedStep = step;
      this.ownVote = vote;
      const found = isListing(step) ? 'alive' : 'silent';
      if (this.isNewNote(`voted ${step}`, `missing ${step} `))
        log.writeRequired({ event: 'voted', peer: this.id, found, step, round });
    }
    voters.broadcast(text + signature);
    if (isNew) this.count(vote);
    return true;
  }

  private count(vote: Vote): void {
    const { voters, limits } = this.context;
    const all = [...this.votes, vote].filter(({ voter }) => voters.isVoter(voter));
    const dropped = all
      .filter(({ voter }) => voter === vote.voter)
      .sort(({ statement: a }, { statement: b }) => b.step - a.step || b.round - a.round)
      .slice(limits.votesPerSeedMax);
    this.votes = all.filter((kept) => !dropped.includes(kept));
    const agreeing = all.filter(({ text }) => text === vote.text);
    if (agreeing.length < voters.needed) return;
    const { peer, peerKind, step, round } = vote.statement;
    const signatures = agreeing.slice(0, voters.needed).map(({ signature }) => signature);
    this.context.certified({ peer, peerKind, step, round, signatures });
  }

  private repeat(nowMs: number): void {
    const { limits, prober } = this.context;
    const isSettled = this.outcome !== 'unknown' && this.wantedStep === this.step;
    const isOver = this.isListed ? isSettled : nowMs >= this.recheckUntilMs;
    const isBusy = this.isAwaitingHealth || this.votes.some(({ isPending }) => isPending);
    if (isOver && !isBusy && !prober.isPending(this)) return this.close();
    this.recordMissingVotes();
    this.mayOpenRound = true;
    this.pauseMs = Math.min(2 * this.pauseMs, limits.roundPauseMsMax);
    prober.probe(this);
  }

  private recordMissingVotes(): void {
    const { voters, log } = this.context;
    const { ownVote } = this;
    if (ownVote === undefined || this.signedStep <= this.step) return;
    const keys = this.votes.filter(({ text }) => text === ownVote.text).map(({ voter }) => voter);
    const { among, missing } = voters.split(new Set(keys));
    const { step } = ownVote.statement;
    if (!this.isNewNote(`missing ${step} ${missing}`)) return;
    const count = { votes: among.length, needed: voters.needed };
    log.writeRequired({ event: 'votes-missing', peer: this.id, step, ...count, missing });
  }

  /** Rounds can repeat for hours, so only changes are logged. */
  private isNewNote(note: string, laterNote = note): boolean {
    if (this.lastNote === note || this.lastNote.startsWith(laterNote)) return false;
    this.lastNote = note;
    return true;
  }
}
