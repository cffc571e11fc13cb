/** Connects to the target of a proxied connection as the node that dials would have done. */

import { connect, isIPv4, type Socket } from 'node:net';
import { setTimeout as elapsed } from 'node:timers/promises';
import type { Address } from '@hearsay/common/address';
import { labIp } from '@hearsay/runtime/ports/run-ports';
import type { PartialAddress } from '../../adapters/partial-address.js';

/**
 * Time to wait for the dialer's first message. If there is none, it may be waiting for the target.
 */
const firstPieceMs = 20;

/** A program that does not wait for a message has closed the connection by then. */
const impatientCloseMs = 10;
/** The target's answer and the dialer's next message are not held up for longer. */
const pauseMs = 2;

/**
 * How often the lab dials a target that closes the connection before the first message. This
 * happens to half of the attempts on a quiet machine, and to most on a busy one.
 */
const attemptsMax = 20;

/**
 * Reads what the dialer sends right after connecting. Without the lab, this data would arrive with
 * the connection, and some programs close connections that are silent at first.
 */
export function readFirstPiece(dialerSocket: Socket): Promise<Buffer | undefined> {
  return new Promise((resolve) => {
    const done = (): void => {
      clearTimeout(timer);
      dialerSocket.off('readable', done).off('close', done);
      resolve((dialerSocket.read() as Buffer | null) ?? undefined);
    };
    const timer = setTimeout(done, firstPieceMs);
    dialerSocket.on('readable', done).on('close', done);
  });
}

/**
 * Connects to a program as the dialer itself would have done: with its first message. Between two
 * programs, that message is sent microseconds after connecting, and some programs close a
 * connection that is silent at first. The lab is slower, so it dials again if that has happened.
 */
export async function dialUntilHeard(dial: () => Promise<Socket | undefined>, dialer: Socket) {
  for (let attempt = 1; ; attempt += 1) {
    const socket = await dial();
    if (!socket || attempt === attemptsMax || (await isHeard(socket, dialer))) return socket;
    socket.destroy();
  }
}

async function isHeard(socket: Socket, dialer: Socket): Promise<boolean> {
  for (let waitedMs = 0; waitedMs < impatientCloseMs; waitedMs += pauseMs) {
    await elapsed(pauseMs);
    if (wasClosedUnheard(socket)) return false;
    if (socket.bytesRead > 0 || dialer.readableLength > 0 || dialer.destroyed) break;
  }
  return true;
}

/**
 * Whether the target had closed the connection before the first data arrived: the system then
 * answers the data with a reset, and forgets the target's address. A reset alone proves nothing,
 * since a program that reads only the beginning of a message causes one, too.
 */
function wasClosedUnheard(socket: Socket): boolean {
  return socket.readableEnded && !socket.destroyed && socket.remoteAddress === undefined;
}

/** Undefined if the connection fails. `onConnect` is called before anything else can be sent. */
export async function connectTo(
  { ip, port }: Address,
  from: PartialAddress,
  onConnect: (socket: Socket) => void,
): Promise<Socket | undefined> {
  // Some programs announce one IP of the machine and listen on another.
  for (const host of new Set([ip, labIp])) {
    const isUsual =
      from.port === undefined && from.ip === labIp && (host === labIp || !isIPv4(host));
    const source = isUsual ? {} : { localAddress: from.ip, localPort: from.port ?? 0 };
    const socket = connect({ host, port, allowHalfOpen: true, noDelay: true, ...source });
    const isConnected = await new Promise((resolve) => {
      socket.once('connect', () => {
        onConnect(socket);
        resolve(true);
      });
      socket.on('error', () => resolve(false));
    });
    if (isConnected) return socket;
  }
  return undefined;
}
