/** Peers that publish in streams, with a view of the frames between them. */

import type { PublishOptions } from '@hearsay/service/types';
import { decodeStreamMessage, type StreamMessage } from '@hearsay/service/wire/stream-message';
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
