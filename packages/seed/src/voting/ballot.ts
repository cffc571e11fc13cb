/**
 * The votes about one peer, and this seed's part in them.
 *
 * Invariant: the seed signs only what its own probe has just found. There is no proposal: the first
 * vote opens a round, every seed sends its vote to all others, and every seed counts. So a round
 * does not depend on the seed that opened it.
 *
 * The seed opens a new round, after growing pauses, until the certified step agrees with what it
 * finds and is not below a step that it has signed. So if the seed changes its mind, a higher step
 * overtakes its earlier vote, and a lying seed cannot use that vote later.
 */
import { type Address, addressOf, type NodeId } from '@hearsay/common/address';
import { Backoff } from '@hearsay/common/backoff';
import type { Fingerprint } from '@hearsay/common/fingerprint';
import type { RecordOf } from '@hearsay/common/log/records';
import type { NodeContext } from '@hearsay/common/node/base-node';
import type { Timer } from '@hearsay/common/node/timers';
import type { SeedLimits } from '../limits.js';
import type { ProbeOutcome, Prober, ProbeTarget } from '../membership/prober.js';
import {
  isListing,
  type PeerKind,
  type SignedStatement,
  type Statement,
  statementText,
} from '../voting-message.js';
import type { Certificates } from './certificates.js';
import type { HealthCheck } from './health-check.js';
import type { Voters } from './voters.js';

interface Vote {
  readonly statement: Statement;
  readonly text: string;
  readonly voter: Fingerprint;
  readonly signature: string;
  /** Whether this seed has yet to compare it with a probe of its own. */
  isPending: boolean;
}

/**
 * What this seed may do with the result of a probe:
 *
 * - `ready`: It joins the rounds of other seeds, and it may open a round itself.
 * - `resting`: It joins the rounds of other seeds, but opens none before the pause has ended.
 * - `awaiting health`: Its probe has timed out, and it signs nothing until the {@link HealthCheck}
 *   has shown whether its own network works. A rest can begin or end meanwhile, so this phase also
 *   exists in a resting form.
 */
type Phase = 'ready' | 'resting' | 'awaiting health' | 'resting, awaiting health';

type Trigger =
  /** The seed has opened a round, or a certificate contradicts its last probe. */
  | 'rest'
  /** The pause has ended, or a registration or a report has led to a new probe. */
  | 'resume'
  /** A vote against the peer would rest only on a timeout. */
  | 'doubt'
  /** The health check has a result. */
  | 'checked';

/** A trigger that a phase does not list leaves the phase as it is. */
const transitions: Record<Phase, Partial<Record<Trigger, Phase>>> = {
  ready: { rest: 'resting', doubt: 'awaiting health' },
  resting: { resume: 'ready', doubt: 'resting, awaiting health' },
  'awaiting health': { rest: 'resting, awaiting health', checked: 'ready' },
  'resting, awaiting health': { resume: 'awaiting health', checked: 'resting' },
};

/** What all ballots of a seed share, and where their results go. */
interface BallotOwner {
  readonly certificates: Certificates;
  readonly voters: Voters;
  readonly prober: Prober<Ballot>;
  readonly health: HealthCheck;
  adopt(certificate: SignedStatement): void;
  ballotClosed(ballot: Ballot): void;
}

export class Ballot implements ProbeTarget {
  readonly address: Address;
  readonly accusations = [];
  readonly answeredAtMs = 0;
  private phase: Phase = 'ready';
  private votes: Vote[] = [];
  /** The result of the last probe, and its monotonic time. */
  private outcome: ProbeOutcome = 'unknown';
  private foundAtMs = Number.NEGATIVE_INFINITY;
  /** Probes in a row that have timed out. */
  private timeouts = 0;
  private signedStep = 0;
  /** The last vote of this seed that would change the step. */
  private ownVote: Vote | undefined;
  /** Whether another seed waits for a new round of the certified step. */
  private isRenewalRequested = false;
  private readonly pauses: Backoff;
  /** A peer that is not listed is probed until this monotonic time. */
  private recheckUntilMs = 0;
  /** Rounds can repeat for hours, so a record is written only if it adds to this one. */
  private lastRecord: RecordOf<'voted' | 'votes-missing' | 'abstained'> | undefined;
  private readonly pauseTimer: Timer;
  private readonly probeTimer: Timer;

  constructor(
    private readonly context: NodeContext<SeedLimits>,
    private readonly voting: BallotOwner,
    readonly id: NodeId,
    public kind: PeerKind,
  ) {
    this.address = addressOf(id);
    this.pauses = new Backoff(context.limits.roundPauseMs, context.limits.roundPauseMsMax);
    this.pauseTimer = context.timers.create((nowMs) => this.repeat(nowMs));
    this.probeTimer = context.timers.create(() => voting.prober.probe(this));
  }

  get isListed(): boolean {
    return isListing(this.step);
  }

  hasVote(text: string, voter: Fingerprint): boolean {
    return this.votes.some((vote) => vote.text === text && vote.voter === voter);
  }

  /** Counts a verified vote of another seed. This seed joins it if its own probe finds the same. */
  addVote(statement: Statement, voter: Fingerprint, signature: string): void {
    this.count({ statement, text: statementText(statement), voter, signature, isPending: true });
    this.check();
  }

  /** Opens a new round for a seed that cannot check the certificate because it lacks a key. */
  renew(): void {
    this.isRenewalRequested = true;
    this.check();
  }

  /**
   * Probes the peer and votes. So that votes cannot flood the peer, a recent result is used again
   * if it agrees with them; otherwise the probe waits.
   */
  check(): void {
    const { runtime, limits } = this.context;
    const notBeforeMs = this.foundAtMs + limits.refutedMs;
    const isDisputed = ({ isPending, statement }: Vote) =>
      isPending && !this.agrees(statement.step);
    if (runtime.monotonicMs() >= notBeforeMs) this.voting.prober.probe(this);
    else if (this.votes.some(isDisputed)) this.probeTimer.set(notBeforeMs);
    else this.decide();
  }

  /** Takes the result of a probe after a registration or a report, and votes without a pause. */
  propose(outcome: ProbeOutcome): void {
    if (this.signedStep <= this.step) this.advance('resume');
    this.found(outcome);
  }

  /**
   * Takes the result of the ballot's own probe. A few timeouts are retried, as packets get lost.
   */
  probed(outcome: ProbeOutcome): void {
    const { routineProbeStrikesMax } = this.context.limits;
    this.timeouts = outcome === 'silent' && this.isListed ? this.timeouts + 1 : 0;
    if (this.timeouts > 0 && this.timeouts < routineProbeStrikesMax) this.voting.prober.probe(this);
    else this.found(outcome);
  }

  private found(outcome: ProbeOutcome): void {
    const { runtime, limits } = this.context;
    if (outcome === 'unknown') return this.pauseTimer.after(limits.probeRetryMs);
    this.probeTimer.clear();
    this.outcome = outcome;
    this.foundAtMs = runtime.monotonicMs();
    this.decide();
  }

  /** Called when a certificate has listed or removed the peer. */
  decided(wasListed: boolean): void {
    const { runtime, limits } = this.context;
    const isRemoved = wasListed && !this.isListed;
    this.recheckUntilMs = isRemoved ? runtime.monotonicMs() + limits.recheckMs : 0;
    // The last probe may be older than the decision, so it must not open a round against it.
    if (!this.agrees(this.step)) this.advance('rest');
    this.restartPauses(limits.roundPauseMs);
  }

  /** Repeats an open round soon, since a seed has returned. */
  repeatSoon(): void {
    if (this.signedStep > this.step) this.restartPauses(this.context.limits.dialBackPauseMs);
  }

  close(): void {
    this.pauseTimer.clear();
    this.probeTimer.clear();
    this.voting.prober.cancel(this);
    this.voting.ballotClosed(this);
  }

  private advance(trigger: Trigger): void {
    this.phase = transitions[this.phase][trigger] ?? this.phase;
  }

  private get isAwaitingHealth(): boolean {
    return this.phase === 'awaiting health' || this.phase === 'resting, awaiting health';
  }

  private get step(): number {
    return this.voting.certificates.stepOf(this.id);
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
    this.pauses.reset();
    this.pauseTimer.after(firstMs);
  }

  private decide(): void {
    const { runtime, random, limits } = this.context;
    const { health, prober } = this.voting;
    if (!this.pauseTimer.isSet) this.pauseTimer.after(random.jitter(this.pauses.pauseMs));
    if (this.isAwaitingHealth) return;
    const isAsked = this.votes.some(({ isPending }) => isPending) || this.isRenewalRequested;
    const isUnsure = this.outcome === 'silent' && (isAsked || this.wantedStep > this.step);
    if (!isUnsure) return this.vote();
    this.advance('doubt');
    health.check((isHealthy) => {
      this.advance('checked');
      // No probe takes this long, so the process was paused meanwhile.
      if (runtime.monotonicMs() > this.foundAtMs + 2 * limits.classicAnswerMs) prober.probe(this);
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
    const isChange = this.phase === 'ready' && step > this.step;
    if ((isChange || this.isRenewalRequested) && joinedStep !== step) {
      const round = Math.floor(runtime.wallMs() / 1_000);
      this.sign({ peer: this.id, peerKind: this.kind, step, round }, true);
    }
    if (isChange) this.advance('rest');
    this.isRenewalRequested = false;
  }

  private abstain(): void {
    this.takePending();
    this.isRenewalRequested = false;
    if (this.lastRecord?.event !== 'abstained') this.record({ event: 'abstained', peer: this.id });
  }

  private takePending(): Vote[] {
    const pending = this.votes.filter(({ isPending }) => isPending);
    for (const vote of pending) vote.isPending = false;
    return pending;
  }

  /** @param isRepeated whether to send a vote again. @returns whether it was sent. */
  private sign(statement: Statement, isRepeated = false): boolean {
    const { voters, certificates } = this.voting;
    const { signer } = voters;
    const { step, round } = statement;
    const text = statementText(statement);
    const held = certificates.get(this.id);
    const isNew = !this.hasVote(text, signer.fingerprint);
    if (!isRepeated && (!isNew || (held && statementText(held) === text))) return false;
    const signature = signer.sign(text);
    const vote = { statement, text, voter: signer.fingerprint, signature, isPending: false };
    // The seed repeats and later overtakes only a step that it would have proposed itself. If it
    // joins a round far ahead, the other seeds might refuse the step after that one as too far.
    if (step > this.step && step <= this.wantedStep) {
      this.signedStep = step;
      this.ownVote = vote;
      const found = isListing(step) ? 'alive' : 'silent';
      const last = this.lastRecord;
      if (last === undefined || last.event === 'abstained' || last.step !== step)
        this.record({ event: 'voted', peer: this.id, found, step, round });
    }
    voters.broadcast(this.id, text + signature);
    if (isNew) this.count(vote);
    return true;
  }

  private count(vote: Vote): void {
    const { voters } = this.voting;
    const all = [...this.votes, vote].filter(({ voter }) => voters.isVoter(voter));
    const dropped = all
      .filter(({ voter }) => voter === vote.voter)
      .sort(({ statement: a }, { statement: b }) => b.step - a.step || b.round - a.round)
      .slice(this.context.limits.votesPerSeedMax);
    this.votes = all.filter((kept) => !dropped.includes(kept));
    const agreeing = all.filter(({ text }) => text === vote.text);
    if (agreeing.length < voters.needed) return;
    const { peer, peerKind, step, round } = vote.statement;
    const signatures = agreeing.slice(0, voters.needed).map(({ signature }) => signature);
    this.voting.adopt({ peer, peerKind, step, round, signatures });
  }

  /** Ends a pause: closes the ballot if nothing is left to decide, and otherwise probes again. */
  private repeat(nowMs: number): void {
    const { prober } = this.voting;
    const isSettled = this.outcome !== 'unknown' && this.wantedStep === this.step;
    const isOver = this.isListed ? isSettled : nowMs >= this.recheckUntilMs;
    const isBusy = this.isAwaitingHealth || this.votes.some(({ isPending }) => isPending);
    if (isOver && !isBusy && !prober.isPending(this)) return this.close();
    this.recordMissingVotes();
    this.advance('resume');
    this.pauses.grow();
    prober.probe(this);
  }

  private recordMissingVotes(): void {
    const { voters } = this.voting;
    const { ownVote } = this;
    if (ownVote === undefined || this.signedStep <= this.step) return;
    const keys = this.votes.filter(({ text }) => text === ownVote.text).map(({ voter }) => voter);
    const { among, missing } = voters.split(new Set(keys));
    const { step } = ownVote.statement;
    const last = this.lastRecord;
    // If seeds have only dropped off the end of the logged list, that is not worth another record.
    const isLogged =
      last?.event === 'votes-missing' &&
      last.step === step &&
      missing.every((seed, index) => seed === last.missing[index]);
    const count = { votes: among.length, needed: voters.needed };
    if (!isLogged) this.record({ event: 'votes-missing', peer: this.id, step, ...count, missing });
  }

  private record(record: NonNullable<Ballot['lastRecord']>): void {
    this.lastRecord = record;
    this.context.log.writeRequired(record);
  }
}
