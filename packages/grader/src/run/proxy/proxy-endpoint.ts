/**
 * The address at which one node knows another. The lab listens there and forwards connections.
 * While the target is down or the link is cut, it does not listen, so clients are refused as
 * without the lab. The port never changes.
 *
 * The same port also receives datagrams, from the first opening on: senders do not notice a missing
 * receiver.
 */

import { createServer, type Server, type Socket } from 'node:net';
import type { Address } from '@hearsay/common/address';
import { DatagramSocket } from '@hearsay/runtime/sockets/datagram-socket';

export class ProxyEndpoint {
  private server: Server | undefined;
  /** Receives the client's datagrams, and sends it those of the target. */
  datagrams: DatagramSocket | undefined;
  private port: number | undefined;
  /** Updates run one at a time; the last one decides. */
  private updated: Promise<void> = Promise.resolve();
  private shouldListen = false;

  /**
   * @param takePort returns an unused port, if any is left.
   * @param onConnection receives paused sockets.
   * @param onDatagram is undefined if the nodes use no UDP.
   */
  constructor(
    private readonly ip: string,
    private readonly takePort: () => number | undefined,
    private readonly onConnection: (socket: Socket) => void,
    private readonly onDatagram?: (source: Address, bytes: Uint8Array) => void,
  ) {}

  /** Undefined if no port was free. Valid after {@link setListening} has resolved. */
  get address(): Address | undefined {
    const { ip, port } = this;
    return port === undefined ? undefined : { ip, port };
  }

  async destroy(): Promise<void> {
    await this.setListening(false);
    this.datagrams?.close();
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
    this.datagrams = await DatagramSocket.open({ ip: this.ip, port }).catch(() => undefined);
    this.datagrams?.onDatagram(this.onDatagram);
    if (this.datagrams !== undefined) return true;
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
