/**
 * A fixed neighbor that is not a Hearsay peer: a classic program, or not running. It gets each
 * message once, as a datagram. The classic program sends messages back, so if it stops doing so, it
 * is gone.
 */
import { type Address, formatAddress, type NodeId } from '@hearsay/common/address';
import { encodeDatagram } from '@hearsay/common/protocol/datagram';
import type { PeerContext } from '../context.js';
import type { GossipTarget, OutgoingMessage } from '../gossip/gossip-target.js';

export class ClassicUdpPeer implements GossipTarget {
  readonly id: NodeId;
  readonly kind = 'classic';
  readonly isUnlisted = false;
  readonly isDialedByUs = true;
  /** UDP senders can be forged, so a ban applies only to datagrams in its name. */
  readonly banKey: string;
  isPresent = false;
  /** Monotonic time of the first message without an answer. */
  private silentSinceMs: number | undefined;
  private unansweredCount = 0;
  private lastSent = '';
  /** Silence means something only if it has sent messages back before. */
  private echoesMessages = false;

  constructor(
    private readonly context: PeerContext,
    private readonly address: Address,
  ) {
    this.id = formatAddress(address);
    this.banKey = `datagrams ${this.id}`;
  }

  sendGossip({ text }: OutgoingMessage): boolean {
    this.context.runtime.sendDatagram(this.address, encodeDatagram(text));
    this.silentSinceMs ??= this.context.runtime.monotonicMs();
    this.unansweredCount += 1;
    this.lastSent = text;
    return true;
  }

  datagramReceived(text: string): void {
    this.echoesMessages ||= text === this.lastSent;
    this.setPresent(true);
  }

  /** Also forgets the messages that are unanswered so far. */
  setPresent(isPresent: boolean): void {
    this.isPresent = isPresent;
    this.silentSinceMs = undefined;
    this.unansweredCount = 0;
  }

  /** Whether it has just gone. Several messages must be unanswered, because one may be lost. */
  checkGone(): boolean {
    const { runtime, settings } = this.context;
    const silenceMaxMs = settings.strikesMax * settings.livenessIntervalMs;
    const silentForMs = runtime.monotonicMs() - (this.silentSinceMs ?? Number.NaN);
    const isSilent = silentForMs >= silenceMaxMs && this.unansweredCount >= settings.strikesMax;
    if (!this.isPresent || !this.echoesMessages || !isSilent) return false;
    this.isPresent = false;
    return true;
  }
}
