/**
 * The address at which one node knows another. The lab listens there and forwards connections.
 * While the target is down or the link is cut, it does not listen, so clients are refused as
 * without the lab. The port never changes.
 *
 * The same port also receives datagrams, from the first opening on: senders do not notice a missing
 * receiver.
 */

import type { Server, Socket } from 'node:net';
import type { Address } from '@hearsay/common/address';
import type { DatagramSocket } from '@hearsay/runtime/sockets/datagram-socket';
import { listen } from '@hearsay/runtime/sockets/listen';

export class ProxyEndpoint {
  private server: Server | undefined;
  /** Receives the client's datagrams, and sends it those of the target. */
  datagrams: DatagramSocket | undefined;
  /** This is undefined if no port was free. It is valid after {@link setListening} has resolved. */
  address: Address | undefined;
  /** Updates run one at a time; the last one decides. */
  private updated: Promise<void> = Promise.resolve();
  private shouldListen = false;

  /**
   * @param boundIp is the IP at which it listens, which may be all IPs.
   * @param takePort returns an unused port, if any is left.
   * @param onConnection receives paused sockets.
   * @param onDatagram is undefined if the nodes use no UDP.
   */
  constructor(
    private readonly ip: string,
    private readonly boundIp: string,
    private readonly takePort: () => number | undefined,
    private readonly onConnection: (socket: Socket) => void,
    private readonly onDatagram?: (source: Address, bytes: Uint8Array) => void,
  ) {}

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
    while (this.address === undefined) {
      const port = this.takePort();
      if (port === undefined) return;
      await this.listen(port);
    }
    if (this.shouldListen && this.server === undefined) {
      await this.listen(this.address.port);
    } else if (!this.shouldListen) {
      this.server?.close();
      this.server = undefined;
    }
  }

  /** Does nothing if the port is in use. The first time, it also binds the UDP port. */
  private async listen(port: number): Promise<void> {
    const { ip, boundIp, onConnection, onDatagram } = this;
    const needsDatagrams = onDatagram !== undefined && this.datagrams === undefined;
    const listening = await listen([{ ip: boundIp, port }], needsDatagrams ? 'same' : undefined);
    if (!listening.ok) return;
    const { server, datagrams } = listening.value;
    this.address = { ip, port };
    this.server = server.on('connection', (socket) => onConnection(socket.setNoDelay().pause()));
    this.datagrams ??= datagrams;
    if (needsDatagrams) datagrams?.onDatagram(onDatagram);
  }
}
