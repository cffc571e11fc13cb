/**
 * Indirect probes (A16): before a neighbor counts as dead, a few other neighbors, the witnesses,
 * are asked to probe it, because only the path between the two may be broken (Das, Gupta and
 * Motivala, "SWIM", DSN 2002). There are two protocols, {@link Suspicions} for TCP and TLS, and
 * {@link UdpWitnesses} for `--transport udp`.
 */
import { type Address, formatAddress, type NodeId } from '@hearsay/common/address';
import type { OneShotRequestOutcome } from '@hearsay/common/node/one-shot-request';
import { encode } from '@hearsay/common/protocol/codec';
import type { LivenessInquiry, Message } from '@hearsay/common/protocol/message';
import { TokenBucket } from '@hearsay/common/token-bucket';
import type { PeerContext } from '../context.js';
import type { Neighbor, ProtocolExtension } from '../neighbors/neighbor.js';
import { type ProbeOptions, probeAddress } from '../neighbors/probe.js';

/** With three witnesses, false deaths are very rare even if a tenth of all packets is lost. */
const witnessesMax = 3;

/** The latest inquiry about a suspect. */
interface Round {
  readonly suspect: Neighbor;
  /** Only witnesses that were asked may answer, each once. */
  readonly pending: Set<Neighbor>;
  /** The number of further witnesses that must find the suspect silent to form a majority. */
  silentAnswersNeeded: number;
}

/** What both protocols share: choosing and asking witnesses, and serving as one. */
abstract class IndirectProbes {
  /** The neighbors that offer the extension. */
  protected readonly witnesses = new Set<Neighbor>();
  protected readonly rounds = new Map<NodeId, Round>();
  private readonly probeRate: TokenBucket;

  constructor(
    protected readonly context: PeerContext,
    protected readonly extensionName: string,
  ) {
    const { indirectProbesMax, indirectProbesPerSecondMax } = context.limits;
    this.probeRate = new TokenBucket(indirectProbesMax, indirectProbesPerSecondMax);
  }

  handleExtensions(neighbor: Neighbor, names: readonly string[]): void {
    if (names.includes(this.extensionName)) this.witnesses.add(neighbor);
  }

  neighborRemoved(neighbor: Neighbor): void {
    this.witnesses.delete(neighbor);
    this.rounds.delete(neighbor.id);
  }

  /** Asks some of the candidates to probe the suspect, and returns those. */
  protected startRound(suspect: Neighbor, candidates: readonly Neighbor[]): Neighbor[] {
    const { address: of, fingerprint } = suspect;
    const inquiry = encode({ kind: 'liveness-inquiry', of, fingerprint });
    const asked = this.context.random.shuffle(candidates).slice(0, witnessesMax);
    for (const witness of asked) witness.send(inquiry);
    const silentAnswersNeeded = Math.floor(asked.length / 2) + 1;
    this.rounds.set(suspect.id, { suspect, pending: new Set(asked), silentAnswersNeeded });
    return asked;
  }

  /** The round that an answer belongs to; undefined if the witness owes none. */
  protected takeAnswer(witness: Neighbor, suspect: Address): Round | undefined {
    const round = this.rounds.get(formatAddress(suspect));
    return round?.pending.delete(witness) === true ? round : undefined;
  }

  /** Probes a node for a neighbor, and tells the neighbor if the node is alive. */
  protected probeFor(
    requester: Neighbor,
    { of, fingerprint }: LivenessInquiry,
    options?: ProbeOptions,
    foundSilent?: () => void,
  ): void {
    const { runtime, selfId } = this.context;
    // The rate is limited, so that others cannot use this peer for a port scan.
    if (formatAddress(of) === selfId || !this.probeRate.take(runtime.monotonicMs())) return;
    const done = (outcome: OneShotRequestOutcome): void => {
      const isAnswered = outcome.kind === 'answered';
      if (isAnswered && (fingerprint === undefined || fingerprint === outcome.fingerprint))
        requester.send(encode({ kind: 'liveness-testimony', of }));
      else if (outcome.kind !== 'failed' || outcome.reason !== 'no-resources') foundSilent?.();
    };
    probeAddress(this.context, of, done, options);
  }
}

/**
 * The extension `suspicion`. Witnesses are asked after the last strike and answer "alive" or
 * "silent". The suspect is dead if most of those asked find it silent.
 */
export class Suspicions extends IndirectProbes implements ProtocolExtension {
  private isOn = this.context.settings.indirectProbes === 'on';

  constructor(
    context: PeerContext,
    private readonly hasStrikes: (neighbor: Neighbor) => boolean,
    private readonly foundSilent: (suspect: Neighbor) => void,
  ) {
    super(context, 'suspicion');
  }

  /** Turns the extension on unless the user has turned it off, and offers it to the neighbors. */
  turnOn(neighbors: Iterable<Neighbor>): void {
    if (this.isOn || this.context.settings.indirectProbes === 'off') return;
    this.isOn = true;
    const offer = encode({ kind: 'extensions', names: [this.extensionName] });
    for (const neighbor of neighbors) if (neighbor.kind === 'hearsay') neighbor.send(offer);
  }

  extensionNameFor(neighbor: Neighbor): string | undefined {
    // A new connection may lead to a restarted process that no longer offers the extension.
    this.witnesses.delete(neighbor);
    return this.isOn ? this.extensionName : undefined;
  }

  handleMessage(neighbor: Neighbor, message: Message): boolean {
    if (!this.isOn) return false;
    if (message.kind === 'liveness-inquiry') this.testify(neighbor, message);
    else if (message.kind === 'liveness-testimony') this.count(neighbor, message.of, 'alive');
    else if (message.kind === 'liveness-silence') this.count(neighbor, message.of, 'silent');
    else return false;
    return true;
  }

  /** Asks witnesses about a neighbor that seems dead. @returns false if there are none to ask. */
  ask(suspect: Neighbor): boolean {
    if (!this.isOn) return false;
    const connected = this.witnesses
      .values()
      .filter((one) => one !== suspect && one.connection)
      .toArray();
    const responsive = connected.filter((one) => !this.hasStrikes(one));
    // If all have strikes, this peer may be cut off itself: then it is right to wait for them.
    const asked = this.startRound(suspect, responsive.length > 0 ? responsive : connected);
    if (asked.length === 0) return false;
    const witnesses = asked.map(({ id }) => id);
    this.context.runtime.record({ event: 'suspected', neighbor: suspect.id, witnesses });
    return true;
  }

  /** The suspect is back, so answers that are still on their way are outdated. */
  cancel(suspect: Neighbor): void {
    this.rounds.delete(suspect.id);
  }

  private count(witness: Neighbor, suspect: Address, answer: 'alive' | 'silent'): void {
    const round = this.takeAnswer(witness, suspect);
    if (round === undefined) return;
    const neighbor = round.suspect.id;
    this.context.runtime.record({ event: 'witness-answered', neighbor, answer, from: witness.id });
    if (answer === 'silent') round.silentAnswersNeeded -= 1;
    if (round.silentAnswersNeeded === 0) this.foundSilent(round.suspect);
  }

  private testify(requester: Neighbor, inquiry: LivenessInquiry): void {
    const { settings, limits } = this.context;
    // The answer is due within the requester's interval, and the suspect may be a classic peer.
    const answerTimeoutMs = Math.max(settings.livenessIntervalMs / 2, limits.probeMs);
    const options = { answerTimeoutMs, isLineFramed: false, endsLineLate: true };
    this.probeFor(requester, inquiry, options, () => {
      if (!this.witnesses.has(requester)) return;
      requester.send(encode({ kind: 'liveness-silence', of: inquiry.of }));
    });
  }
}

/**
 * The extension `witness`. Witnesses are asked together with the last liveness request and answer
 * only "alive". One such answer saves the suspect from the last strike.
 */
export class UdpWitnesses extends IndirectProbes implements ProtocolExtension {
  constructor(
    context: PeerContext,
    private readonly foundAlive: (suspect: Neighbor) => void,
  ) {
    super(context, 'witness');
  }

  extensionNameFor(): string {
    return this.extensionName;
  }

  handleMessage(neighbor: Neighbor, message: Message): boolean {
    if (message.kind === 'liveness-inquiry') this.probeFor(neighbor, message);
    if (message.kind !== 'liveness-testimony') return message.kind === 'liveness-inquiry';
    const round = this.takeAnswer(neighbor, message.of);
    round?.pending.clear();
    if (round !== undefined) this.foundAlive(round.suspect);
    return true;
  }

  ask(suspect: Neighbor): void {
    const others = this.witnesses
      .values()
      .filter((one) => one !== suspect)
      .toArray();
    this.startRound(suspect, others);
  }
}
