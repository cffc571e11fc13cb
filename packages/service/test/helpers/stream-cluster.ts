/** Peers that publish in streams, with a view of the frames between them. */

import { hash } from 'node:crypto';
import type { PublishOptions } from '@hearsay/service/types';
import {
  decodeStreamMessage,
  encodeStreamMessage,
  type StreamMessage,
} from '@hearsay/service/wire/stream-message';
import { idAt } from '@hearsay/simulator/testing/test-cluster';
import type { ScriptedDialer } from '../../../peer/test/helpers/scripted-nodes.js';
import { AgentCluster } from './agent-cluster.js';

export const topic = 't';
export const subscriber = { topics: { t: {} } };
/** Without this rate, a burst would be refused by the topic's usual limit. */
export const fast = { messageRate: 10_000_000 };

/** The texts `from` to `to`, each of at least this length. */
export function numbered(from: number, to: number, length = 0): string[] {
  return Array.from({ length: to - from + 1 }, (_, n) => `${from + n}`.padEnd(length, '.'));
}

export class StreamCluster extends AgentCluster {
  /** The publishes that have been accepted. */
  acceptedCount = 0;

  /** Publishes without waiting for the results. */
  burst(
    port: number,
    contents: readonly (string | Uint8Array)[],
    options: PublishOptions = { topic },
  ) {
    for (const content of contents) {
      this.agent(port).publish(content, { receipts: false, ...options }, (result) => {
        if (!result.ok) throw new Error(result.error.message);
        this.acceptedCount += 1;
      });
    }
    return this;
  }

  /**
   * A scripted neighbor with streams greets, and sends the first batch of an author's stream.
   * @param suffixFor gives the signature of the header.
   */
  sendBatch(
    { client }: ScriptedDialer,
    author: number,
    messages: readonly (readonly [topic: string, text: string])[],
    suffixFor: (header: string) => string = () => '',
  ): this {
    const counted = (text: string) => String.fromCharCode(text.length) + text;
    const entryOf = ([name, text]: (typeof messages)[number]) =>
      `\0${counted(name)}\0\0\0${counted(text)}`;
    const body = Buffer.from(messages.map(entryOf).join(''), 'latin1');
    const [stream, last] = [`${idAt(author)}/7`, messages.length];
    const stamp = (this.simulator.wallMs / 1_000).toFixed(3);
    const header = `Batch:${stamp}:${idAt(author)}:7:1:${last}:${hash('sha256', body, 'hex')}`;
    const batch = Buffer.concat([Buffer.from(`${header}${suffixFor(header)}\n`), body]);
    client.send(encodeStreamMessage(this.hello()));
    client.send(encodeStreamMessage({ type: 'notes', notes: [[stream, 1, last, false]] }));
    this.wait(50);
    client.send(encodeStreamMessage({ type: 'base', stream, next: 1 }));
    client.send(encodeStreamMessage({ type: 'data', stream, last, ageMs: 0, offset: 0 }, batch));
    return this.wait(50);
  }

  /** The batches that a peer retains. */
  retainedAt(port: number) {
    const { own, spare, kept, fetched } = this.serviceAt(port).streams.retention;
    return [own, spare, kept, fetched].flatMap(({ batches }) => [...batches]);
  }

  heal(): this {
    this.simulator.heal();
    return this;
  }

  /** From now on, the frames that all peers send, each with the size of its part of a batch. */
  tapFrames(): (StreamMessage & { bytes: number })[] {
    const frames: (StreamMessage & { bytes: number })[] = [];
    const pieces = new Map<unknown, Buffer[]>();
    this.simulator.tapStreams((socket, bytes) => {
      let frame = bytes[0] === 0xff && decodeStreamMessage(Buffer.from(bytes.subarray(5)));
      if (frame && frame.message.type === 'piece' && frame.part.length > 0) {
        const parts = [...(pieces.get(socket) ?? []), frame.part];
        pieces.set(socket, frame.message.more ? parts : []);
        frame = !frame.message.more && decodeStreamMessage(Buffer.concat(parts));
      }
      if (frame) frames.push({ ...frame.message, bytes: frame.part.length });
    });
    return frames;
  }
}
