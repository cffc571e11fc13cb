/**
 * Floods queries, and the lines in which older versions get topics and large messages. These share
 * the message list with gossip, so duplicates are found and missed ones repaired in the same way.
 * Their counters and rate limits are their own.
 */

import { hash } from 'node:crypto';
import type { NodeId } from '@hearsay/common/address';
import type { Message } from '@hearsay/common/api';
import { BoundedMap } from '@hearsay/common/bounded-map';
import type { KeptLine, Neighbor } from '@hearsay/common/node/service';
import { formatTimestamp, messageIdOf, timestampMs } from '@hearsay/common/protocol/message';
import type { ServiceContext } from '../context.js';
import type { Step } from '../turn.js';
import {
  type Broadcast,
  type BroadcastBody,
  broadcastTypeOf,
  encodeAgentMessage,
} from '../wire/agent-message.js';
import type { BatchHead } from '../wire/batch.js';

/** A broadcast without its body. */
export interface Envelope extends Omit<Message, 'text' | 'topic' | 'data'> {
  readonly author: NodeId;
}

/** A new broadcast. It goes no further unless `forward` is called. */
export interface Arrival {
  readonly envelope: Envelope;
  forward(): void;
}

export class Broadcasts {
  private number = 0;
  /** Texts in the message list that were not forwarded, so that repair must not send them. */
  private readonly unforwarded: BoundedMap<string, true>;
  /** Broadcasts wait for the end of the batch, as gossip does: more neighbors may send a copy. */
  private readonly pending = new Map<
    string,
    { kept: KeptLine; alreadyHave: NodeId[]; isDirect: boolean }
  >();
  private readonly step: Step;

  constructor(private readonly context: ServiceContext) {
    this.step = context.turn.step('broadcasts', () => this.forwardPending());
    this.unforwarded = new BoundedMap(context.peer.limits.recentMessagesMax);
  }

  /**
   * The text of a broadcast; undefined if it does not fit into a message.
   * @param place is given for a message of a stream.
   */
  write(body: BroadcastBody, place?: Omit<BatchHead, 'run'>): string | undefined {
    const { runtime, selfId, limits } = this.context.peer;
    const { author = selfId, first = this.number + 1, sentAt = runtime.wallMs() } = place ?? {};
    const head = { timestamp: formatTimestamp(sentAt), author, number: first };
    const text = this.context.signed(encodeAgentMessage({ kind: 'broadcast', ...head, body }));
    return Buffer.byteLength(text) > limits.messageBytesMax ? undefined : text;
  }

  /** Sends the text that `write` has just returned. */
  send(text: string): { envelope: Envelope; sentTo: number } {
    const { flood, peer } = this.context;
    const author = peer.selfId;
    // The time is read back from the text, so that all peers sort it into the same repair range.
    const sentAt = timestampMs(text.split(':', 2)[1] as string);
    this.number += 1;
    flood.join();
    const { id, recordRecipients } = flood.addOwn(text, sentAt);
    const sentTo = this.context.sendToPartners(text);
    recordRecipients(sentTo);
    const signer = this.context.signer?.fingerprint;
    const envelope = { author, receivedFrom: author, sentAt, id, signer };
    return { envelope, sentTo: sentTo.length };
  }

  /**
   * Undefined if the broadcast is known or refused.
   * @param limitOf called for a new one: a limit of its topic or type that it exceeds.
   */
  receive(
    text: string,
    { timestamp, author, body }: Broadcast,
    neighbor: Neighbor,
    limitOf: () => string | undefined,
  ): Arrival | undefined {
    const { selfId, log } = this.context.peer;
    const sentAt = timestampMs(timestamp);
    const from = neighbor.id;
    const added = this.context.flood.addReceived({
      line: text,
      sentAt,
      author,
      neighbor,
      quickRefusal: () => (author === selfId ? "in this peer's name" : limitOf()),
      slowRefusal: () => this.context.forgeryReason(text, author, neighbor),
    });
    if (added === undefined) return undefined;
    if (!added.ok) {
      const id = messageIdOf(hash('sha256', text));
      const topic = body.type !== 'Query' && body.topic !== undefined && { topic: body.topic };
      log.write({ event: 'message-refused', ...topic, id, reason: added.error, author, from });
      return undefined;
    }
    const kept = added.value;
    this.unforwarded.setNewest(text, true);
    const signer = this.context.signer && this.context.readSigned(text)?.signer;
    return {
      envelope: { author, receivedFrom: from, sentAt, id: kept.id, signer },
      forward: () => {
        this.unforwarded.delete(text);
        if (kept.isHistory) return;
        this.context.turn.request(this.step);
        const isDirect = body.type === 'Query' && body.direct === true;
        this.pending.set(text, { kept, alreadyHave: [from, author], isDirect });
        // What this peer says about the content must not overtake it.
        if (body.type === 'Large') this.forwardPending();
      },
    };
  }

  /** @returns whether the text is a copy of a recent broadcast, whose sender then needs none. */
  receiveCopy(text: string, neighbor: Neighbor): boolean {
    if (broadcastTypeOf(text) === undefined || !this.context.flood.isRecent(text)) return false;
    this.pending.get(text)?.alreadyHave.push(neighbor.id);
    return true;
  }

  private forwardPending(): void {
    for (const [text, { kept, alreadyHave, isDirect }] of this.pending) {
      const isSkipped = ({ id, isFarInRing }: Neighbor) =>
        alreadyHave.includes(id) || (isDirect && isFarInRing);
      kept.recordRecipients(this.context.sendToPartners(text, isSkipped));
    }
    this.pending.clear();
  }

  /** What repair must hide from a neighbor. A query is over before it could be repaired. */
  isWithheld(neighbor: Neighbor, text: string): boolean {
    const type = broadcastTypeOf(text);
    if (type === undefined) return false;
    return type === 'Query' || !this.context.partners.has(neighbor) || this.unforwarded.has(text);
  }
}
