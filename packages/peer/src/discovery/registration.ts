/**
 * The registration with one seed, over one connection that stays open (A3). A seed that answers
 * with a line counts as a Hearsay seed, which can be asked for its list again, until it behaves
 * otherwise. A classic seed would register the peer twice, so it is asked only once; and messages
 * to it are spaced, because it would read two close ones as one.
 *
 * Lists are accepted only as answers to a request.
 */
import type { NodeId } from '@hearsay/common/address';
import { Backoff } from '@hearsay/common/backoff';
import type { Connection, ConnectionHandler } from '@hearsay/common/node/connections';
import type { SeedAddress } from '@hearsay/common/node/seed-address';
import type { Timer } from '@hearsay/common/node/timers';
import { decode } from '@hearsay/common/protocol/codec';
import {
  endsWithTag,
  hearsayTag,
  majorityExtension,
  noSeedExtension,
} from '@hearsay/common/protocol/message';
import type { CloseReason, SeedLoss } from '@hearsay/common/reasons';
import type { PeerContext } from '../context.js';
import { FirstContact } from '../neighbors/first-contact.js';
import { looksLikeList, ReceivedPeerList } from './peer-lists.js';

/** `retrying`: the connection was lost, and is dialed again after a pause. */
export type RegistrationState = 'unused' | 'connecting' | 'registering' | 'registered' | 'retrying';

export class Registration implements ConnectionHandler {
  state: RegistrationState = 'unused';
  kind: 'hearsay' | 'classic' | 'unknown' = 'unknown';
  /** Whether the seed has probed this peer. Such a seed also checks a report with a probe. */
  hasProbed = false;
  /** The seed's last list. */
  readonly peerList: ReceivedPeerList;
  /** Whether the seed has answered only a line without the tag. */
  readsPlainLines = false;
  /** This exists until the first list has come, and `connection` from then on. */
  private contact: FirstContact | undefined;
  private connection: Connection | undefined;
  private readonly backoff: Backoff;
  /** Whether the registration was lost, and no list has arrived since. */
  private hasFailed = false;
  /** Whether the seed has ever answered a request for a new list. Undefined before the first. */
  private answersRefreshes: boolean | undefined;
  private registeredAtMs = 0;
  private pendingReports: string[] = [];
  private lastSentMs = 0;
  private readonly answerTimer: Timer;
  private readonly retryTimer: Timer;
  private readonly sendTimer: Timer;

  constructor(
    private readonly context: PeerContext,
    private readonly location: SeedAddress,
    private readonly discovery: RegistrationEvents,
  ) {
    this.backoff = new Backoff(context.limits.seedBackoffMs, context.limits.seedBackoffMsMax);
    this.answerTimer = context.timers.create(() => this.handleLoss('unanswered'));
    this.retryTimer = context.timers.create(() => this.dial());
    this.sendTimer = context.timers.create(() => this.sendPending());
    this.peerList = new ReceivedPeerList(context, location);
    location.onMoved = () => {
      if ((this.contact ?? this.connection) !== undefined) this.handleLoss('closed');
    };
  }

  get seed(): NodeId {
    return this.location.id;
  }

  /** Whether the peer is registered here, or is registering and has not failed before. */
  get countsAsActive(): boolean {
    const isInProgress = this.state === 'connecting' || this.state === 'registering';
    return this.state === 'registered' || (isInProgress && !this.hasFailed);
  }

  get isRefreshing(): boolean {
    return this.state === 'registered' && this.answerTimer.isSet;
  }

  start(): void {
    if (this.state === 'unused') this.dial();
  }

  /** Another seed has answered, so this one may have started too. */
  retrySoon(): void {
    if (this.state !== 'retrying') return;
    const { runtime, random, limits } = this.context;
    this.backoff.reset();
    const soonMs = runtime.monotonicMs() + random.jitter(limits.seedBackoffMs);
    this.retryTimer.set(Math.min(this.retryTimer.atMs ?? soonMs, soonMs));
  }

  /** Classic seeds send no probes, so a seed that writes lines was only slow if it seemed one. */
  probed(): void {
    this.hasProbed = true;
    if (this.connection?.isLineFramed && !this.peerList.namesSelfTwice) this.kind = 'hearsay';
  }

  /** Requests a new list from a Hearsay seed. */
  refresh(): void {
    const { connections, limits } = this.context;
    if (this.state !== 'registered' || this.kind !== 'hearsay') return;
    this.answerTimer.after(limits.registerAnswerMs);
    if (this.connection !== undefined) connections.send(this.connection, this.context.selfId);
  }

  /** Sends a dead report. */
  send(text: string): void {
    if (this.pendingReports.length >= this.context.limits.reportsPendingMax) return;
    this.pendingReports.push(text);
    if (!this.sendTimer.isSet) this.sendPending();
  }

  /** The process was paused, so the answer may have been missed. */
  resetAfterPause(): void {
    if (this.answerTimer.isSet) this.answerTimer.after(this.context.limits.registerAnswerMs);
  }

  opened(connection: Connection): void {
    const { runtime, connections, limits } = this.context;
    connections.setMessageBytesMax(connection, limits.listBytesMax);
    if (this.state === 'registering') return;
    this.state = 'registering';
    this.lastSentMs = runtime.monotonicMs();
    this.answerTimer.set(this.lastSentMs + limits.registerAnswerMs);
  }

  isComplete(_connection: Connection, text: string): boolean {
    const { selfId } = this.context;
    return text === selfId || text.endsWith(`,${selfId}`);
  }

  emptyLineReceived(connection: Connection): void {
    if (this.answerTimer.isSet) this.messageReceived(connection, '');
  }

  messageReceived(connection: Connection, text: string): void {
    // The seed has listed the tag as a part of the address, which its other peers cannot dial.
    const isMislisted =
      this.contact?.isTagged(connection) && text.includes(`${this.context.selfId}:${hearsayTag}`);
    if (isMislisted) return this.contact?.rejected(connection);
    const isAnswer = this.answerTimer.isSet;
    // A classic seed may send its list in pieces.
    const isRest = !isAnswer && !connection.isLineFramed && this.peerList.isExtensible;
    if (!isAnswer && !isRest && looksLikeList(text)) {
      return this.context.log.recordDropped('unrequested peer list', text, connection.from);
    }
    const isAccepted =
      (isAnswer && this.peerList.replace(text)) || (isRest && this.peerList.extend(text));
    if (!isAccepted) return this.handleOther(connection, text);
    this.answerTimer.clear();
    const isFirst = this.state !== 'registered';
    if (isFirst) this.markRegistered(connection);
    else this.answersRefreshes = true;
    if (this.peerList.namesSelfTwice) this.kind = 'classic';
    this.peerList.write(isFirst);
    this.discovery.listReceived(isFirst);
    this.sendPending();
  }

  /** Some classic seeds close their side after the list, but still read reports. */
  ended(connection: Connection): void {
    if (!connection.isLineFramed) return;
    this.context.connections.close(connection);
    this.closed(connection, 'closed');
  }

  closed(_connection: Connection, reason: CloseReason): void {
    this.connection = undefined;
    this.handleLoss(reason);
  }

  private markRegistered(connection: Connection): void {
    const { runtime } = this.context;
    this.state = 'registered';
    this.hasFailed = false;
    const message = (this.contact as FirstContact).keep(connection);
    this.contact = undefined;
    this.connection = connection;
    this.readsPlainLines = connection.isLineFramed && !endsWithTag(message);
    const seemsClassic = this.readsPlainLines || this.answersRefreshes === false;
    this.kind = seemsClassic && !this.hasProbed ? 'classic' : connection.kind;
    this.registeredAtMs = runtime.monotonicMs();
    const { seed, kind } = this;
    runtime.record({ event: 'registered', seed, kind, message, from: seed });
  }

  private handleOther(connection: Connection, text: string): void {
    const message = decode(text);
    if (message.ok && message.value.kind === 'extensions') {
      if (message.value.names.includes(majorityExtension)) this.discovery.majorityOffered();
      if (message.value.names.includes(noSeedExtension))
        this.handleLoss('it is a peer, not a seed');
      return;
    }
    const reason = message.ok ? `${message.value.kind} from a seed` : message.error;
    this.context.log.recordDropped(reason, text, connection.from);
    this.contact?.rejected(connection);
  }

  private dial(): void {
    this.state = 'connecting';
    this.location.locate((address) => {
      if (address === undefined) return this.handleLoss(undefined);
      const expectedForm =
        this.kind === 'hearsay' && this.hasProbed && !this.readsPlainLines
          ? 'taggedLine'
          : undefined;
      const options = {
        to: address,
        role: 'seed',
        text: this.context.selfId,
        expectedForm,
      } as const;
      this.contact = new FirstContact(this.context, options, this);
    });
  }

  private handleLoss(reason: SeedLoss | undefined): void {
    const { runtime, random, limits, connections } = this.context;
    const nowMs = runtime.monotonicMs();
    if (this.state === 'registered' && reason === 'unanswered') this.answersRefreshes ??= false;
    // Another program may run at this address next time.
    if (reason === 'refused') this.hasProbed = false;
    this.contact?.cancel();
    this.contact = undefined;
    if (this.connection !== undefined) connections.close(this.connection);
    this.connection = undefined;
    this.answerTimer.clear();
    this.sendTimer.clear();
    // Pending reports are kept for the next connection. If this one held long, the pause is short.
    const hasHeld =
      this.state === 'registered' && nowMs - this.registeredAtMs > limits.seedBackoffMsMax;
    if (hasHeld) this.backoff.reset();
    const isSeedBusy = reason === 'handshake-timed-out';
    const longestMs = isSeedBusy ? limits.busySeedBackoffMsMax : limits.seedBackoffMsMax;
    const retryMs = Math.round(random.jitter(this.backoff.next(longestMs)));
    this.state = 'retrying';
    this.hasFailed = true;
    this.location.failed();
    this.retryTimer.set(nowMs + retryMs);
    this.discovery.registrationLost(this, reason, retryMs);
  }

  private sendPending(): void {
    const { runtime, connections, limits } = this.context;
    const nowMs = runtime.monotonicMs();
    const isClassic = this.kind !== 'hearsay';
    while (this.connection !== undefined && this.pendingReports.length > 0) {
      const freeAtMs = this.lastSentMs + limits.classicSpacingMs;
      if (isClassic && freeAtMs > nowMs) return this.sendTimer.set(freeAtMs);
      this.lastSentMs = nowMs;
      connections.send(this.connection, this.pendingReports.shift() as string);
    }
    this.sendTimer.clear();
  }
}

/** What a registration tells the discovery to which it belongs. */
interface RegistrationEvents {
  listReceived(isFirst: boolean): void;
  majorityOffered(): void;
  registrationLost(registration: Registration, reason: SeedLoss | undefined, retryMs: number): void;
}
