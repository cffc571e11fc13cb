/**
 * Connects to a program as the dialer itself would have done: with its first message. Some programs
 * close a connection when no message is there at once.
 */
import { connect, type Socket } from 'node:net';
import { setTimeout as elapsed } from 'node:timers/promises';
import { labIp } from '@hearsay/cluster/ports/port-plan';
import type { Address } from '@hearsay/common/address';

/**
 * Time to wait for the dialer's first message. If there is none, it may be waiting for the target.
 */
const firstPieceMs = 20;

/** A program that does not wait for a message has closed the connection by then. */
const impatientCloseMs = 10;
/** The target's answer and the dialer's next message are not held up for longer. */
const pauseMs = 2;

/** Half of the connections are closed too early on a quiet machine, and most of them on a busy one. */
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

/** Whom to dial, and for whom. */
export interface Call {
  readonly dialer: Socket;
  readonly address: Address | undefined;
  /** The source IP, since some programs identify nodes by it. */
  readonly localIp: string | undefined;
  /** Data to send immediately. */
  readonly firstPiece: Buffer | undefined;
  /** Called for each connection, before anything is sent. */
  readonly onConnect: (socket: Socket) => void;
}

/**
 * Undefined if the connection fails. Between two programs, the first message is sent microseconds
 * after connecting. The lab is slower, so it dials again if the target did not wait that long.
 */
export async function dialTarget(call: Call): Promise<Socket | undefined> {
  let socket = await dialOnce(call);
  if (call.firstPiece === undefined) return socket;
  for (let attempts = 1; socket !== undefined && attempts < attemptsMax; attempts += 1) {
    if (await isHeard(socket, call.dialer)) break;
    socket.destroy();
    socket = await dialOnce(call);
  }
  return socket;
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

async function dialOnce(call: Call): Promise<Socket | undefined> {
  const { address, localIp, firstPiece, onConnect } = call;
  if (address === undefined) return undefined;
  const { ip, port } = address;
  // Some programs announce one IP of the machine and listen on another.
  for (const host of new Set([ip, labIp])) {
    const socket = await new Promise<Socket | undefined>((resolve) => {
      const source = localIp === undefined ? {} : { localAddress: localIp };
      const attempt = connect({ host, port, allowHalfOpen: true, noDelay: true, ...source });
      attempt.once('connect', () => {
        onConnect(attempt);
        if (firstPiece !== undefined) attempt.write(firstPiece);
        resolve(attempt);
      });
      attempt.on('error', () => resolve(undefined));
    });
    if (socket !== undefined) return socket;
  }
  return undefined;
}
