/** The UDP socket of a node. By default it uses the same port as the node's connections. */
import { createSocket, type Socket } from 'node:dgram';
import type { Address } from '@hearsay/common/address';
import { errorCodeOf } from '../files/system-error.js';
import { socketIp } from './socket-address.js';

/** Buffer size in each direction: a tenth of a second of a fast network, while the node is busy. */
const bufferBytesWanted = 4_194_304;

/** The largest datagram, and the number of reusable buffers. */
const datagramBytesMax = 65_535;
const spareBuffersMax = 16;

export class DatagramSocket {
  readonly port: number;
  private readonly isIpv6: boolean;
  /** Reused, since allocating a buffer for each file block takes longer than everything else. */
  private readonly spareBuffers: Buffer[] = [];
  private isClosed = false;

  private constructor(private readonly socket: Socket) {
    // Errors of sent datagrams are ignored; the datagram is lost.
    socket.on('error', () => {});
    const { port, family } = socket.address();
    this.port = port;
    this.isIpv6 = family === 'IPv6';
    growBuffer(socket.getRecvBufferSize(), (bytes) => socket.setRecvBufferSize(bytes));
    // macOS does not send datagrams larger than this buffer, by default 9,216 bytes.
    growBuffer(socket.getSendBufferSize(), (bytes) => socket.setSendBufferSize(bytes));
  }

  /** Rejects with system errors, for example if the port is taken. */
  static open({ ip, port }: Address): Promise<DatagramSocket> {
    const socket = createSocket(ip.includes(':') ? 'udp6' : 'udp4');
    return new Promise((resolve, reject) => {
      socket.once('error', (error) => {
        socket.close();
        reject(error);
      });
      socket.bind({ address: ip, port, exclusive: true }, () => {
        socket.removeAllListeners('error');
        resolve(new DatagramSocket(socket));
      });
    });
  }

  onDatagram(handler: (from: Address, bytes: Uint8Array) => void): void {
    this.socket.on('message', (bytes, { address, port }) => {
      handler({ ip: socketIp(address), port }, bytes);
    });
  }

  send({ ip, port }: Address, bytes: Uint8Array): void {
    // The sender's port in a forged datagram can be 0, for which Node throws.
    if (this.isClosed || port === 0 || bytes.length > datagramBytesMax) return;
    const copy = this.spareBuffers.pop() ?? Buffer.allocUnsafeSlow(datagramBytesMax);
    copy.set(bytes);
    // Without a callback, Node would throw errors.
    this.socket.send(copy, 0, bytes.length, port, this.toSocketIp(ip), () => {
      if (this.spareBuffers.length < spareBuffersMax) this.spareBuffers.push(copy);
    });
  }

  close(): void {
    if (!this.isClosed) this.socket.close();
    this.isClosed = true;
  }

  /** An IPv6 socket needs IPv4-mapped addresses. */
  private toSocketIp(ip: string): string {
    return this.isIpv6 && !ip.includes(':') ? `::ffff:${ip}` : ip;
  }
}

/** Requests the full size first, then smaller ones. Linux silently limits the size. */
function growBuffer(presentBytes: number, set: (bytes: number) => void): void {
  for (let bytes = bufferBytesWanted; bytes > presentBytes; bytes /= 2) {
    // Other systems refuse sizes above their limit.
    if (errorCodeOf(() => set(bytes)) === undefined) return;
  }
}
