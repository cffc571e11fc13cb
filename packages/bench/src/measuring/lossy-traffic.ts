/**
 * Counts the traffic of all nodes of a trial, and decides at random which datagrams are lost. A
 * lost datagram counts as sent. Connections lose nothing.
 */

import type { Runtime } from '@hearsay/common/node/runtime';
import type { Random } from '@hearsay/common/random';

export class LossyTraffic {
  /** The bytes are counted without the headers of IP, UDP and TCP. */
  readonly sent = { datagrams: 0, datagramBytes: 0, linkBytes: 0 };

  /** @param lossShare share of lost datagrams, 0 to 1. */
  constructor(
    private readonly random: Random,
    private readonly lossShare: number,
  ) {}

  /** Counts a datagram. Returns whether it arrives. */
  send(datagram: Uint8Array): boolean {
    this.sent.datagrams += 1;
    this.sent.datagramBytes += datagram.length;
    return this.lossShare === 0 || this.random.fraction() >= this.lossShare;
  }

  /** From now on, each datagram that this socket sends is counted, and may be lost. */
  applyTo(socket: Pick<Runtime, 'sendDatagram'>): void {
    const sendDatagram = socket.sendDatagram.bind(socket);
    socket.sendDatagram = (to, bytes) => {
      if (this.send(bytes)) sendDatagram(to, bytes);
    };
  }
}
