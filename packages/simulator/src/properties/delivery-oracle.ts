/**
 * Every message of a run, with its deliveries. It knows what really happened, so that the records
 * of the nodes can be checked against it.
 */
import type { RecordOf } from '@hearsay/common/log/records';
import type { Member, PeerMember } from '../cluster/cluster-member.js';
import type { SimulatedCluster } from '../cluster/simulated-cluster.js';
import { Histogram } from '../histogram.js';

/** A message that has arrived: its text or name, the neighbor that sent it, and its signer. */
export interface Delivery {
  readonly message: string;
  readonly from: string;
  readonly signer?: string | undefined;
}

export type DeliveryError = 'twice' | 'never sent' | 'not signed by its author';

/** Milliseconds for which messages are kept: nodes accept none that is older (10 + 5 min). */
const retentionMs = 1_200_000;
/** Longer paths count as this many connections. */
const hopsMax = 254;

interface OracleMessage {
  readonly madeAtMs: number;
  /** The fingerprint of the author's key at that time. */
  readonly signer: string | undefined;
  /** False for a broadcast of the agent, which not every peer has to get. */
  readonly isGossip: boolean;
  /** By receiver index: 0 if not received, otherwise the number of connections plus 1. */
  hopsByReceiver: Uint8Array;
}

export class DeliveryOracle {
  messageCount = 0;
  deliveryCount = 0;
  /** The deliveries if every message reached all peers that ran when it was sent. */
  expectedDeliveries = 0;
  /** From the first sending to each delivery, and the connections on the way. */
  readonly delaysMs = new Histogram();
  readonly hops = new Histogram(hopsMax);
  private readonly messages = new Map<string, OracleMessage>();

  constructor(private readonly cluster: SimulatedCluster) {}

  addMessage(author: Member, { message }: RecordOf<'gossip-made'>): void {
    this.messageCount += 1;
    this.expectedDeliveries += this.cluster.running(this.cluster.peers).length - 1;
    this.addBroadcast(author, message, true);
  }

  /** The broadcasts of the agent are checked like gossip, but the figures count only gossip. */
  addBroadcast(author: Member, name: string, isGossip = false): void {
    const { nowMs } = this.cluster.simulator;
    this.removeExpired(nowMs);
    const hopsByReceiver = new Uint8Array(this.cluster.processCount);
    hopsByReceiver[author.receiverIndex] = 1;
    const signer = author.signer?.fingerprint;
    this.messages.set(name, { madeAtMs: nowMs, signer, isGossip, hopsByReceiver });
  }

  /** Records a delivery. Returns what is wrong with it, if anything. */
  addDelivery(
    { receiverIndex }: Member,
    { message: text, from, signer }: Delivery,
  ): DeliveryError | undefined {
    const message = this.messages.get(text);
    if (message === undefined) return 'never sent';
    if (signer !== message.signer) return 'not signed by its author';
    if (receiverIndex >= message.hopsByReceiver.length)
      message.hopsByReceiver = grown(message.hopsByReceiver, receiverIndex + 1);
    const { hopsByReceiver } = message;
    if (hopsByReceiver[receiverIndex] !== 0) return 'twice';
    const sender = this.cluster.memberAt(from)?.receiverIndex ?? -1;
    const hops = Math.max(1, hopsByReceiver[sender] ?? 0);
    hopsByReceiver[receiverIndex] = Math.min(hops + 1, hopsMax + 1);
    if (!message.isGossip) return undefined;
    this.deliveryCount += 1;
    this.delaysMs.add(this.cluster.simulator.nowMs - message.madeAtMs);
    this.hops.add(hops);
    return undefined;
  }

  /** The number of connections that a message took to a member; 0 if it has not arrived. */
  hopsTo({ receiverIndex }: Member, text: string): number {
    return Math.max(0, (this.messages.get(text)?.hopsByReceiver[receiverIndex] ?? 0) - 1);
  }

  newestMessages(count: number): string[] {
    return [...this.messages]
      .flatMap(([text, { isGossip }]) => (isGossip ? text : []))
      .slice(-count);
  }

  /** Whether a recent message has reached a member. */
  hasReached(text: string, { receiverIndex }: Member): boolean {
    return (this.messages.get(text)?.hopsByReceiver[receiverIndex] ?? 0) > 0;
  }

  /**
   * The first message sent within a time that some of these members lack although they had joined,
   * and that another one of them has. Undefined if there is none, or if there were more messages
   * than peers keep.
   */
  findMissing(
    members: readonly PeerMember[],
    sinceMs: number,
    untilMs: number,
  ): { readonly text: string; readonly members: readonly Member[] } | undefined {
    const { recentMessagesMax, repairWindowMs } = this.cluster.limits;
    const recent = [...this.messages].filter(([, { madeAtMs }]) => madeAtMs >= sinceMs);
    const inWindow = recent.filter(([, { madeAtMs }]) => madeAtMs < sinceMs + repairWindowMs);
    if (inWindow.length > recentMessagesMax / 2) return undefined;
    for (const [text, { madeAtMs, hopsByReceiver, isGossip }] of recent) {
      if (madeAtMs > untilMs || !isGossip) continue;
      const membersThen = members.filter(({ joinedMs = madeAtMs }) => joinedMs < madeAtMs);
      const lacking = membersThen.filter(({ receiverIndex }) => !hopsByReceiver[receiverIndex]);
      if (lacking.length > 0 && lacking.length < membersThen.length)
        return { text, members: lacking };
    }
    return undefined;
  }

  private removeExpired(nowMs: number): void {
    for (const [text, { madeAtMs }] of this.messages) {
      if (madeAtMs + retentionMs > nowMs) return;
      this.messages.delete(text);
    }
  }
}

function grown(bytes: Uint8Array, length: number): Uint8Array {
  const larger = new Uint8Array(Math.ceil(length * 1.25));
  larger.set(bytes);
  return larger;
}
