/** Sends the answers and receipts of this peer. */

import type { NodeId } from '@hearsay/common/address';
import { type MessageId, messageIdOf } from '@hearsay/common/protocol/message';
import type { ServiceContext } from '../context.js';
import type { Envelope, Reply } from '../types.js';
import type { DirectMessage } from '../wire/agent-message.js';
import { idAfter } from '../wire/batch.js';
import type { AwaitedAnswers } from './awaited-answers.js';
import { needsParts, sendInParts } from './parts.js';
import { bounded, errorIn } from './replies.js';
import type { Routes } from './routes.js';

/** A request, a query or a message, and its author. */
type Asker = Pick<Envelope, 'id' | 'author'>;

export class Answers {
  constructor(
    private readonly context: ServiceContext,
    private readonly routes: Routes,
    private readonly awaited: AwaitedAnswers,
  ) {
    context.life.work.add({ isRunning: () => routes.isSendingAnswers });
  }

  /** Sends a responder's reply. @param bytesMax the longest answer that the asker takes. */
  answer(asker: Asker, reply: Reply, bytesMax: number): void {
    const { answerBytesMax } = this.context.peer.limits;
    const { text, data } = reply;
    if (data === undefined && !(bytesMax > answerBytesMax && needsParts(text)))
      return this.send(asker, reply);
    const error = this.problemOf(data ?? text, bytesMax);
    if (error !== undefined) return this.send(asker, { text: '', error });
    const head = this.messageOf(messageIdOf(asker.id), { text: '', ...errorIn(reply) });
    sendInParts(head, data ?? text, (part) => this.dispatch(asker.author, part));
  }

  private problemOf(content: string | Uint8Array, bytesMax: number) {
    const bytes = Buffer.byteLength(content);
    if (bytes > bytesMax) return `the answer has ${bytes} bytes, but the limit is ${bytesMax}`;
    const fits = this.context.memory.shares.responding.fits(0, bytes);
    return fits ? undefined : "the answer does not fit into the responding peer's memory";
  }

  /** @param count makes this the receipt of that many consecutive messages of a stream. */
  send({ id: hash, author }: Asker, reply: Reply, count = 1): void {
    const { receiptMessagesMax, answerBytesMax } = this.context.peer.limits;
    const { text, error } = bounded(reply, answerBytesMax);
    const { declined } = reply;
    for (let done = 0; done < count; done += receiptMessagesMax) {
      const id = done === 0 ? messageIdOf(hash) : idAfter(messageIdOf(hash), done);
      const some = count > 1 ? Math.min(count - done, receiptMessagesMax) : undefined;
      this.dispatch(author, this.messageOf(id, { text, error, count: some, declined }));
    }
  }

  private messageOf(id: MessageId, body: DirectMessage['body']): DirectMessage {
    const { selfId: from } = this.context.peer;
    return { kind: 'direct', type: 'Answer', id, from, body, data: undefined };
  }

  private dispatch(to: NodeId, answer: DirectMessage): void {
    if (to === answer.from) this.awaited.receive(answer);
    else this.routes.send(to, answer);
  }
}
