/**
 * A UDP socket of the lab. Each proxy endpoint has one, which receives the client's datagrams and
 * sends it those of the target.
 */
import { createSocket, type Socket } from 'node:dgram';
import type { Address } from '@hearsay/common/address';

/** @param source the sender's address. */
export type DatagramCallback = (bytes: Buffer, source: Address) => void;

/**
 * Large files arrive as hundreds of datagrams in a row, and a busy lab must not look like packet
 * loss. The system may allow less.
 */
const receiveBufferBytes = 4 * 1_024 * 1_024;

export class DatagramEndpoint {
  private constructor(private readonly socket: Socket) {}

  /**
   * Undefined if the port is in use.
   *
   * @param address port 0 selects any free port.
   */
  static open(
    { ip, port }: Address,
    onDatagram: DatagramCallback,
  ): Promise<DatagramEndpoint | undefined> {
    const socket = createSocket({ type: 'udp4', recvBufferSize: receiveBufferBytes });
    return new Promise((resolve) => {
      socket.once('error', () => {
        socket.close();
        resolve(undefined);
      });
      socket.bind({ address: ip, port, exclusive: true }, () => {
        // As on any network, senders do not learn about failures.
        socket.removeAllListeners('error').on('error', () => undefined);
        socket.on('message', (bytes, from) =>
          onDatagram(bytes, { ip: from.address, port: from.port }),
        );
        resolve(new DatagramEndpoint(socket));
      });
    });
  }

  send(bytes: Uint8Array, { ip, port }: Address): void {
    this.socket.send(bytes, port, ip, () => undefined);
  }

  close(): void {
    this.socket.close();
  }
}
