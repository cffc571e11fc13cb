/**
 * Floods queries. They share the message list with gossip, so duplicates are found in the same way.
 * Their counters and rate limits are their own.
 */

import { hash } from 'node:crypto';
import type { NodeId } from '@hearsay/common/address';
import type { KeptLine, Neighbor } from '@hearsay/common/node/service';
import { formatTimestamp, messageIdOf, timestampMs } from '@hearsay/common/protocol/message';
import type { ServiceContext } from '../context.js';
import { steps } from '../turn.js';
import type { Envelope } from '../types.js';
import {
  type Broadcast,
  encodeAgentMessage,
  type QueryBody,
  queryTitle,
} from '../wire/agent-message.js';

export class Broadcasts {
  private number = 0;
  /** Queries wait for the end of the turn, as gossip does: more neighbors may send a copy. */
  private readonly pending = new Map<
    string,
    { kept: KeptLine; alreadyHave: NodeId[]; isDirect: boolean }
  >();

  constructor(private readonly context: ServiceContext) {
    context.turn.define(steps.broadcasts, () => this.forwardPending());
  }

  /** The line of this peer's next query, or undefined if it does not fit into a message. */
  write(body: QueryBody): string | undefined {
    const { runtime, selfId: author, limits } = this.context.peer;
    const head = { timestamp: formatTimestamp(runtime.wallMs()), author, number: this.number + 1 };
    const text = this.context.signed(encodeAgentMessage({ kind: 'broadcast', ...head, body }));
    return Buffer.byteLength(text) > limits.messageBytesMax ? undefined : text;
  }

  /** Sends the text that `write` has just returned. */
  send(text: string): Envelope {
    const { flood, peer, signer } = this.context;
    const author = peer.selfId;
    const sentAt = timestampMs(text.split(':', 2)[1] as string);
    this.number += 1;
    flood.join();
    const { id, recordRecipients } = flood.addOwn(text, sentAt);
    recordRecipients(this.context.sendToPartners(text));
    return { author, receivedFrom: author, sentAt, id, signer: signer?.fingerprint };
  }

  /**
   * Forwards a new query. @returns undefined if it is known or refused.
   * @param limitOf is called for a new query, and names a limit that it exceeds.
   */
  receive(
    text: string,
    { timestamp, author, body }: Broadcast,
    neighbor: Neighbor,
    limitOf: () => string | undefined,
  ): Envelope | undefined {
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
      log.write({ event: 'message-refused', id, reason: added.error, author, from });
      return undefined;
    }
    const kept = added.value;
    this.pending.set(text, { kept, alreadyHave: [from, author], isDirect: body.direct === true });
    this.context.turn.request(steps.broadcasts);
    const signer = this.context.signer && this.context.readSigned(text)?.signer;
    return { author, receivedFrom: from, sentAt, id: kept.id, signer };
  }

  /** @returns whether the text is a copy of a recent query, whose sender then needs none. */
  receiveCopy(text: string, neighbor: Neighbor): boolean {
    if (!isQueryLine(text) || !this.context.flood.isRecent(text)) return false;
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
}

export function isQueryLine(text: string): boolean {
  return text.startsWith(queryTitle);
}
