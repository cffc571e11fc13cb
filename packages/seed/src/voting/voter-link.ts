/**
 * The connection to one other seed of config.txt. The key that answers at its address is the key
 * whose votes count. The connection stays open even if the seed does not vote, because classic
 * seeds loop on a closed one.
 */
import { formatAddress, type NodeId } from '@hearsay/common/address';
import { Backoff } from '@hearsay/common/backoff';
import type { Fingerprint } from '@hearsay/common/fingerprint';
import type { RecordOf } from '@hearsay/common/log/records';
import type { Connection, ConnectionHandler } from '@hearsay/common/node/connections';
import type { SeedAddress } from '@hearsay/common/node/seed-address';
import type { Timer } from '@hearsay/common/node/timers';
import type { CloseReason } from '@hearsay/common/reasons';
import { TokenBucket } from '@hearsay/common/token-bucket';
import { mayName } from '../loopback-peers.js';
import type { SeedContext } from '../membership/membership.js';
import {
  certificateText,
  decodeAnswer,
  digestText,
  greetingText,
  type SignedStatement,
  type VotingAnswer,
} from '../voting-message.js';
import type { Certificates } from './certificates.js';

const absences = {
  classic: 'it does not answer: a classic seed, which never votes, or a stopped one',
  alone: 'it decides alone: start it with --decide majority',
  refusing: 'it knows another key for this seed, and counts none of its votes',
  otherKey:
    'it has another key than before: start it with its old key, or restart this seed without ' +
    'the `voter` line for it in the data file',
};

/**
 * What a seed logs when another node knows it by another key, as after the loss of its data file.
 * @param ifLost how the refusing node can be made to accept the new key.
 */
export function keyRefusal(by: string, ifLost: string): RecordOf<'own-key-refused'> {
  const restore = "restore this seed's data file, or give its old key with --key and --cert";
  return { event: 'own-key-refused', by, remedy: `${restore}. If the key is lost, ${ifLost}` };
}

/** The results of past rounds, and the ways in which another seed causes new ones. */
export interface Rounds {
  readonly certificates: Certificates;
  renew(peer: NodeId, requester: VoterLink): void;
  repeatOpenRounds(): void;
}

export class VoterLink implements ConnectionHandler {
  /** Limits the probes that the other seed's votes and requests cause. */
  readonly probeRate: TokenBucket;
  key: Fingerprint | undefined;
  isVoting = false;
  private connection: Connection | undefined;
  private absence: string | undefined;
  private readonly dialPauses: Backoff;
  private isDigestPending = false;
  /** The certificates that the seed lacks and that are not sent yet. */
  private backlog: Iterator<SignedStatement> | undefined;
  private readonly dialTimer: Timer;
  private readonly greetingTimer: Timer;
  private readonly digestTimer: Timer;
  private readonly backlogTimer: Timer;

  constructor(
    private readonly context: SeedContext,
    private readonly seed: SeedAddress,
    private readonly voting: Rounds,
    private readonly voters: { linkChanged(link: VoterLink, absence: string | undefined): void },
  ) {
    const { timers, limits } = context;
    this.key = context.store?.data.get('voter', this.id);
    this.probeRate = new TokenBucket(limits.voterProbesMax, limits.voterProbesPerSecondMax);
    this.dialPauses = new Backoff(limits.seedBackoffMs, limits.seedBackoffMsMax);
    this.dialTimer = timers.create(() => this.dial());
    this.greetingTimer = timers.create(() => this.markAbsent(absences.classic));
    this.digestTimer = timers.create(() => {
      if (this.isDigestPending) this.disconnect('it does not answer');
      else this.sendDigest();
    });
    this.backlogTimer = timers.create(() => this.sendBacklog());
    seed.onMoved = () => {
      if (this.connection !== undefined) this.disconnect('its name has another address');
    };
  }

  get id(): NodeId {
    return this.seed.id;
  }

  /** Whether TLS has proven the seed's key, and the seed must keep that key. */
  get isKeyPinned(): boolean {
    return this.connection?.fingerprint !== undefined && !this.context.isClosed;
  }

  /** Whether the key of a TLS connection differs from the one that this seed is known by. */
  isOtherKey(fingerprint: Fingerprint | undefined): boolean {
    if (this.context.isClosed) return false;
    return fingerprint !== undefined && fingerprint !== (this.key ?? fingerprint);
  }

  /** Connects or compares at once, since the seed may just have started. */
  refresh(): void {
    if (this.connection === undefined) return this.dial();
    this.seed.check();
    if (this.isVoting) this.sendDigest();
  }

  /**
   * The other seed has greeted this one, so it votes. If it does not answer over our connection
   * soon, that connection is half open, and is replaced.
   */
  greeted(): void {
    if (this.isVoting || this.dialTimer.isSet) return;
    this.dialTimer.after(this.context.limits.registerAnswerMs);
  }

  /**
   * Drops the text if the seed does not vote. The next comparison or round repeats what matters.
   */
  private send(text: string): void {
    if (this.isVoting && this.connection) this.context.connections.send(this.connection, text);
  }

  sendAbout(peer: NodeId, text: string): void {
    if (mayName(this.context, peer, this.seed)) this.send(text);
  }

  opened(connection: Connection): void {
    const { runtime, limits, connections, self } = this.context;
    connections.send(connection, greetingText(self, runtime.wallMs()));
    this.greetingTimer.after(limits.seedAnswerMs);
  }

  messageReceived(connection: Connection, text: string): void {
    const answer = decodeAnswer(text);
    if (answer?.kind === 'key') this.handleKey(connection, answer.key);
    else if (answer?.kind === 'key-refusal') this.handleRefusal();
    else if (answer !== undefined && this.isVoting) this.handleAnswer(answer);
    else if (text === 'Extensions:' && !this.isVoting) this.markAbsent(absences.alone);
    else this.context.log.recordDropped('unknown message', text, this.id);
  }

  closed(_connection: Connection, reason: CloseReason): void {
    this.disconnect(reason);
  }

  private dial(): void {
    const { connections, store } = this.context;
    this.dialTimer.clear();
    if (this.connection !== undefined) connections.close(this.connection);
    this.connection = undefined;
    this.seed.locate((address) => {
      if (this.connection !== undefined) return;
      if (address === undefined) return this.disconnect('its name has no address of its own');
      this.key ??= store?.data.get('voter', this.id);
      this.connection = connections.dial(address, this);
    });
  }

  /**
   * Without TLS a seed that has no data file has a new key after each start, so any key is
   * accepted. With TLS the first key is kept: otherwise an attacker on the path could vote. In a
   * closed network such an attacker cannot connect.
   */
  private handleKey({ fingerprint }: Connection, announced: Fingerprint): void {
    if (this.isVoting) return;
    if (this.isOtherKey(fingerprint)) return this.markAbsent(absences.otherKey);
    this.greetingTimer.clear();
    this.dialTimer.clear();
    const key = (this.isKeyPinned && fingerprint) || announced;
    if (key !== this.key) this.voting.certificates.clearConfirmations(this.id);
    this.key = key;
    this.isVoting = true;
    this.absence = undefined;
    this.voters.linkChanged(this, undefined);
    this.sendDigest();
  }

  /** This seed has lost its key. Without these records it would look healthy, but list no peer. */
  private handleRefusal(): void {
    const isNews = this.absence !== absences.refusing;
    this.markAbsent(absences.refusing);
    if (!isNews) return;
    const ifLost =
      `stop ${this.id}, remove the line 'voter ${formatAddress(this.context.self)}' from its ` +
      'data file if it has one, and start it again';
    this.context.log.writeRequired(keyRefusal(this.id, ifLost));
  }

  private handleAnswer(answer: Exclude<VotingAnswer, { kind: 'key' | 'key-refusal' }>): void {
    switch (answer.kind) {
      case 'removal-held':
        return this.voting.certificates.confirmRemoval(this.id, answer.peer, answer.step);
      case 'renewal-request':
        return this.voting.renew(answer.peer, this);
      case 'differences':
        if (!this.isDigestPending) return;
        this.isDigestPending = false;
        this.dialPauses.reset();
        if (this.backlog !== undefined) return;
        this.backlog = this.voting.certificates.missingAt(this.id, new Set(answer.buckets));
        this.sendBacklog();
    }
  }

  private sendDigest(): void {
    this.send(digestText(this.voting.certificates.digest()));
    if (this.isDigestPending) return;
    this.isDigestPending = true;
    this.digestTimer.after(this.context.limits.digestIntervalMs);
  }

  private sendBacklog(): void {
    const { limits } = this.context;
    for (let sent = 0; sent < limits.certificatesAtOnceMax; sent += 1) {
      const next = this.backlog?.next();
      if (next === undefined || next.done === true) {
        this.backlog = undefined;
        return;
      }
      this.sendAbout(next.value.peer, certificateText(next.value));
    }
    this.backlogTimer.after(limits.certificatePauseMs);
  }

  private disconnect(reason: string): void {
    const { random, connections } = this.context;
    if (this.connection !== undefined) connections.close(this.connection);
    this.connection = undefined;
    this.isDigestPending = false;
    this.backlog = undefined;
    this.digestTimer.clear();
    this.seed.failed();
    this.markAbsent(reason);
    this.dialTimer.after(random.jitter(this.dialPauses.next()));
  }

  private markAbsent(reason: string): void {
    this.greetingTimer.clear();
    this.isVoting = false;
    if (reason === this.absence) return;
    this.absence = reason;
    this.voters.linkChanged(this, reason);
  }
}
