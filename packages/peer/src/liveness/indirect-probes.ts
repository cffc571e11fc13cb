/**
 * Indirect probes (A16): before a neighbor counts as dead, a few other neighbors, the witnesses,
 * are asked to probe it, because only the path between the two may be broken (Das, Gupta and
 * Motivala, "SWIM", DSN 2002). There are two extensions:
 * - `suspicion`, over TCP and TLS: witnesses answer "alive" or "silent", and most of those asked
 *   must find the suspect silent;
 * - `witness`, with `--transport udp`: they only answer "alive", and one such answer is enough.
 */
import { formatAddress, type NodeId } from '@hearsay/common/address';
import type { OneShotRequestOutcome } from '@hearsay/common/node/one-shot-request';
import { encode } from '@hearsay/common/protocol/codec';
import type { LivenessInquiry, Message } from '@hearsay/common/protocol/message';
import { TokenBucket } from '@hearsay/common/token-bucket';
import type { PeerContext } from '../context.js';
import type { Neighbor, ProtocolExtension } from '../neighbors/neighbor.js';
import { probeAddress } from '../neighbors/probe.js';

/** With three witnesses, false deaths are very rare even if a tenth of all packets is lost. */
const witnessesMax = 3;

export interface IndirectProbeEvents {
  hasStrikes(neighbor: Neighbor): boolean;
  /** With `--transport udp`: a witness has reached the suspect. */
  foundAlive(suspect: Neighbor): void;
  /** Most of the witnesses that were asked found the suspect silent. */
  foundSilent(suspect: Neighbor): void;
}

/** The latest inquiry about a suspect. */
interface Round {
  readonly suspect: Neighbor;
  /** Only witnesses that were asked may answer, each once. */
  readonly pending: Set<Neighbor>;
  silentAnswersNeeded: number;
}

export class IndirectProbes implements ProtocolExtension {
  private isOn: boolean;
  private readonly name: string;
  /** Neighbors that offer the extension. Kept while it is off, since it may be turned on later. */
  private readonly witnesses = new Set<Neighbor>();
  private readonly rounds = new Map<NodeId, Round>();
  private readonly probeRate: TokenBucket;

  constructor(
    private readonly context: PeerContext,
    private readonly isUdp: boolean,
    private readonly events: IndirectProbeEvents,
  ) {
    const { inquiriesMax, inquiriesPerSecondMax } = context.limits;
    const { indirectProbes } = context.settings;
    this.probeRate = new TokenBucket(inquiriesMax, inquiriesPerSecondMax);
    this.isOn = indirectProbes === 'on' || (isUdp && indirectProbes !== 'off');
    this.name = isUdp ? 'witness' : 'suspicion';
  }

  /** Turns the extension on unless the user has turned it off, and offers it to the neighbors. */
  turnOn(neighbors: Iterable<Neighbor>): void {
    if (this.isOn || this.context.settings.indirectProbes === 'off') return;
    this.isOn = true;
    const offer = encode({ kind: 'extensions', names: [this.name] });
    for (const neighbor of neighbors) if (neighbor.kind === 'hearsay') neighbor.send(offer);
  }

  extensionNameFor(neighbor: Neighbor): string | undefined {
    // A new connection may lead to a restarted process that no longer offers it.
    if (!this.isUdp) this.witnesses.delete(neighbor);
    return this.isOn ? this.name : undefined;
  }

  handleExtensions(neighbor: Neighbor, names: readonly string[]): void {
    if (names.includes(this.name)) this.witnesses.add(neighbor);
  }

  neighborRemoved(neighbor: Neighbor): void {
    this.witnesses.delete(neighbor);
    this.rounds.delete(neighbor.id);
  }

  handleMessage(neighbor: Neighbor, message: Message): boolean {
    if (!this.isOn) return false;
    if (message.kind === 'liveness-inquiry') this.probeFor(neighbor, message);
    else if (message.kind === 'liveness-testimony')
      this.handleAnswer(neighbor, formatAddress(message.of), 'alive');
    else if (message.kind === 'liveness-silence' && !this.isUdp)
      this.handleAnswer(neighbor, formatAddress(message.of), 'silent');
    else return false;
    return true;
  }

  /** With `--transport udp`, witnesses are asked together with the last request. */
  lastRequestSent(suspect: Neighbor): void {
    if (this.isOn && this.isUdp) this.startRound(suspect, this.witnessesFor(suspect));
  }

  /** Asks witnesses about a neighbor that seems dead. @returns false if there are none to ask. */
  ask(suspect: Neighbor): boolean {
    if (!this.isOn || this.isUdp) return false;
    const connected = this.witnessesFor(suspect).filter((one) => one.connection !== undefined);
    const responsive = connected.filter((one) => !this.events.hasStrikes(one));
    // If all have strikes, this peer may be cut off itself: then it is right to wait for them.
    const asked = this.startRound(suspect, responsive.length > 0 ? responsive : connected);
    if (asked.length === 0) return false;
    const witnesses = asked.map(({ id }) => id);
    this.context.runtime.record({ event: 'suspected', neighbor: suspect.id, witnesses });
    return true;
  }

  /** The suspect is back, so answers that are still on their way are outdated. */
  cancel(suspect: Neighbor): void {
    if (!this.isUdp) this.rounds.delete(suspect.id);
  }

  private witnessesFor(suspect: Neighbor): Neighbor[] {
    return [...this.witnesses].filter((other) => other !== suspect);
  }

  /** @returns the witnesses that were asked. */
  private startRound(suspect: Neighbor, candidates: readonly Neighbor[]): Neighbor[] {
    const { address: of, fingerprint } = suspect;
    const inquiry = encode({ kind: 'liveness-inquiry', of, ...(fingerprint && { fingerprint }) });
    const asked = this.context.random.shuffle(candidates).slice(0, witnessesMax);
    for (const witness of asked) witness.send(inquiry);
    const silentAnswersNeeded = Math.floor(asked.length / 2) + 1;
    this.rounds.set(suspect.id, { suspect, pending: new Set(asked), silentAnswersNeeded });
    return asked;
  }

  private handleAnswer(witness: Neighbor, neighbor: NodeId, answer: 'alive' | 'silent'): void {
    const round = this.rounds.get(neighbor);
    if (round?.pending.delete(witness) !== true) return;
    if (this.isUdp) {
      this.rounds.delete(neighbor);
      return this.events.foundAlive(round.suspect);
    }
    this.context.runtime.record({ event: 'witness-answered', neighbor, answer, from: witness.id });
    if (answer === 'silent') round.silentAnswersNeeded -= 1;
    if (round.silentAnswersNeeded === 0) this.events.foundSilent(round.suspect);
  }

  /** Probes a node for a neighbor. */
  private probeFor(requester: Neighbor, { of, fingerprint }: LivenessInquiry): void {
    const { runtime, selfId, settings, limits } = this.context;
    // Limited, so that others cannot use this peer for a port scan.
    if (formatAddress(of) === selfId || !this.probeRate.take(runtime.monotonicMs())) return;
    // The answer is due within the requester's interval, and the suspect may be a classic peer.
    const answerTimeoutMs = Math.max(settings.livenessIntervalMs / 2, limits.probeMs);
    const options = this.isUdp ? {} : { answerTimeoutMs, isLineFramed: false };
    const done = (outcome: OneShotRequestOutcome): void => {
      const isAnswered = outcome.kind === 'answered';
      if (isAnswered && (fingerprint === undefined || fingerprint === outcome.fingerprint)) {
        requester.send(encode({ kind: 'liveness-testimony', of }));
        return;
      }
      const isOwnFailure = outcome.kind === 'failed' && outcome.reason === 'no-resources';
      if (this.isUdp || isOwnFailure || !this.witnesses.has(requester)) return;
      requester.send(encode({ kind: 'liveness-silence', of }));
    };
    probeAddress(this.context, of, done, options);
  }
}
