/** A datagram socket with a clock and a timer for commands that are not nodes. */
import { randomBytes } from 'node:crypto';
import type { Address } from '@hearsay/common/address';
import { DatagramSocket } from './datagram-socket.js';
import { WakeTimer } from './wake-timer.js';

export interface DatagramClientHandler {
  datagramReceived(from: Address, bytes: Uint8Array): void;
  /** Called after all datagrams that arrived before the requested time. */
  wake(): void;
}

/** Its methods have the same meaning as those of a node's `Runtime`. */
export class DatagramClient {
  /** A random secret, for values that other nodes must not guess. */
  readonly secret = randomBytes(16).toString('hex');
  private handler: DatagramClientHandler | undefined;
  private isClosed = false;
  private readonly wakeTimer = new WakeTimer(
    // Datagrams are delivered in the next poll, and immediates run after it.
    (onDelivered) => setImmediate(onDelivered),
    () => this.handler?.wake(),
  );

  private constructor(private readonly socket: DatagramSocket) {}

  /** Opens an IPv4 or IPv6 socket that can reach this address. Rejects with system errors. */
  static async open(to: Address): Promise<DatagramClient> {
    const ip = to.ip.includes(':') ? '::' : '0.0.0.0';
    return new DatagramClient(await DatagramSocket.open({ ip, port: 0 }));
  }

  /** Earlier datagrams are lost. */
  attach(handler: DatagramClientHandler): void {
    this.handler = handler;
    this.socket.onDatagram((from, bytes) => this.handler?.datagramReceived(from, bytes));
  }

  monotonicMs(): number {
    return performance.now();
  }

  sendDatagram(to: Address, bytes: Uint8Array): void {
    this.socket.send(to, bytes);
  }

  wakeAt(monotonicMs: number | undefined): void {
    if (!this.isClosed) this.wakeTimer.set(monotonicMs);
  }

  /** No more events follow, and the socket does not keep the process alive. */
  close(): void {
    this.isClosed = true;
    this.wakeTimer.set(undefined);
    this.handler = undefined;
    this.socket.close();
  }
}
