/**
 * The address at which one node knows another. The lab listens there and forwards connections.
 * While the target is down or the link is cut, it does not listen, so clients are refused as
 * without the lab. The port never changes.
 *
 * The same port also receives datagrams, from the first opening on: senders do not notice a missing
 * receiver.
 */

import { createSocket, type Socket as DatagramSocket } from 'node:dgram';
import { createServer, type Server, type Socket } from 'node:net';
import type { Address } from '@hearsay/common/address';

export class ProxyEndpoint {
  private server: Server | undefined;
  private datagramEndpoint: DatagramEndpoint | undefined;
  private port: number | undefined;
  /** Updates run one at a time; the last one decides. */
  private updated: Promise<void> = Promise.resolve();
  private shouldListen = false;

  /**
   * @param takePort returns an unused port, if any is left.
   * @param onConnection receives paused sockets.
   * @param onDatagram undefined if the nodes use no UDP.
   */
  constructor(
    private readonly ip: string,
    private readonly takePort: () => number | undefined,
    private readonly onConnection: (socket: Socket) => void,
    private readonly onDatagram?: DatagramCallback,
  ) {}

  /** Undefined if no port was free. Valid after {@link setListening} has resolved. */
  get address(): Address | undefined {
    const { ip, port } = this;
    return port === undefined ? undefined : { ip, port };
  }

  /** Sends a datagram to the client from this endpoint. */
  send(bytes: Uint8Array, client: Address): void {
    this.datagramEndpoint?.send(bytes, client);
  }

  async destroy(): Promise<void> {
    await this.setListening(false);
    this.datagramEndpoint?.close();
    this.datagramEndpoint = undefined;
  }

  /** Resolves when connections are accepted, or refused. */
  setListening(shouldListen: boolean): Promise<void> {
    this.shouldListen = shouldListen;
    this.updated = this.updated.then(() => this.update());
    return this.updated;
  }

  private async update(): Promise<void> {
    // Even a closed endpoint listens once, to find a free port.
    if (this.port === undefined) {
      for (let port = this.takePort(); port !== undefined; port = this.takePort()) {
        if ((await this.listen(port)) && (await this.bindDatagrams(port))) break;
      }
    }
    if (this.shouldListen && this.server === undefined && this.port !== undefined) {
      await this.listen(this.port);
    } else if (!this.shouldListen) {
      this.server?.close();
      this.server = undefined;
    }
  }

  /** Binds the UDP port too, or gives up this port. */
  private async bindDatagrams(port: number): Promise<boolean> {
    if (this.onDatagram === undefined) return true;
    this.datagramEndpoint = await DatagramEndpoint.open({ ip: this.ip, port }, this.onDatagram);
    if (this.datagramEndpoint !== undefined) return true;
    this.server?.close();
    this.server = undefined;
    this.port = undefined;
    return false;
  }

  private listen(port: number): Promise<boolean> {
    const options = { allowHalfOpen: true, noDelay: true, pauseOnConnect: true };
    const server = createServer(options, this.onConnection);
    return new Promise((resolve) => {
      server.once('error', () => resolve(false));
      server.listen({ host: this.ip, port, exclusive: true }, () => {
        this.server = server;
        this.port = port;
        resolve(true);
      });
    });
  }
}

/** @param source the sender's address. */
export type DatagramCallback = (bytes: Buffer, source: Address) => void;

/**
 * Large files arrive as hundreds of datagrams in a row, and a busy lab must not look like packet
 * loss. The system may allow less.
 */
const receiveBufferBytes = 4 * 1_024 * 1_024;

/**
 * A UDP socket of the lab. Each proxy endpoint has one, which receives the client's datagrams and
 * sends it those of the target.
 */
export class DatagramEndpoint {
  private constructor(private readonly socket: DatagramSocket) {}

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
