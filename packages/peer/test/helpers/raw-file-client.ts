/** File contents, and a scripted program that asks peers for files. */
import { type Address, formatAddress } from '@hearsay/common/address';
import { Random } from '@hearsay/common/random';
import type { RawServer } from '@hearsay/simulator/network/raw-client';
import type { TestCluster } from '@hearsay/simulator/testing/test-cluster';
import {
  decodeFileMessage,
  encodeFileMessage,
  type FileMessage,
  type FileReply,
} from '../../src/variants/files/file-message.js';

/** Random bytes that depend on the random seed only. */
export function testContent(length: number, rng = 1): Uint8Array {
  const random = new Random(rng);
  return Uint8Array.from({ length }, () => random.below(256));
}

/** A program that speaks the datagrams of file sharing, and is not a Hearsay peer. */
export class RawFileClient {
  readonly received: FileMessage[] = [];
  private readonly server: RawServer;
  private requestCount = 0;

  /** @param answer the reply to each received message; none by default. */
  constructor(
    private readonly cluster: TestCluster,
    readonly address: Address,
    answer: (message: FileMessage, from: Address) => FileMessage | undefined = () => undefined,
  ) {
    this.server = cluster.simulator.listen(address, {
      onDatagram: (from, bytes) => {
        const message = decodeFileMessage(bytes);
        if (!message.ok) throw new Error(message.error);
        this.received.push(message.value);
        const reply = answer(message.value, from);
        if (reply !== undefined) this.send(from, reply);
      },
    });
  }

  send(to: Address, message: FileMessage): void {
    this.server.sendDatagram(to, encodeFileMessage(message));
  }

  /** Sends a request, waits for a second, and returns the replies. */
  request<T extends object>(port: number, request: T): FileReply[] {
    this.requestCount += 1;
    const msgid = `${formatAddress(this.address)} ${this.requestCount}`;
    this.send(this.cluster.addressOf(port), { ...request, msgid } as unknown as FileMessage);
    this.cluster.simulator.run({ forMs: 900 });
    return this.received.filter(
      (message): message is FileReply => 'replyto' in message && message.replyto === msgid,
    );
  }
}
