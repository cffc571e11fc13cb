/**
 * Incoming TLS handshakes. Each has a timeout, and if there are too many, the oldest is closed,
 * first those without any data: they are cheap for an attacker, and nothing has been decrypted for
 * them.
 *
 * Node reports the result on another socket object, so handshakes are found by their addresses.
 */
import type { Socket } from 'node:net';
import type { Limits } from '@hearsay/common/limits';
import type { HandshakeFailure } from '@hearsay/common/reasons';
import { failure, success } from '@hearsay/common/result';
import type { Trust } from '../keys/admission.js';
import type { ConnectCallback, ReadySocket } from './transport.js';

/** What follows from the server name that a client has sent. */
export interface Greeting {
  /** What the client's certificate is verified with. */
  readonly trust?: Trust;
  /** Why the handshake must fail. It is not reported if the client will dial `again`. */
  readonly refusal?: HandshakeFailure | 'again';
}

interface PendingHandshake {
  readonly socket: Socket;
  readonly onResult: ConnectCallback;
  readonly timeout: NodeJS.Timeout;
  hasReceived: boolean;
  greeting?: Greeting;
}

/**
 * TLS alerts (RFC 8446, 6) that tell a Hearsay node in plain text why it was refused. Node's own
 * server would only close the connection.
 */
const protocolVersionAlert = Buffer.from('15030300020246', 'hex');
const accessDeniedAlert = Buffer.from('15030300020231', 'hex');

export class PendingHandshakes {
  /** The oldest first. */
  private readonly byEndpoints = new Map<string, PendingHandshake>();

  constructor(
    private readonly limits: Pick<Limits, 'handshakeMs' | 'handshakesMax'>,
    private readonly isClosedNetwork: boolean,
  ) {}

  /** @param onFirstData called when the client has sent data. */
  add(socket: Socket, onResult: ConnectCallback, onFirstData: () => void): void {
    const key = endpointsKey(socket);
    // The same addresses again: the earlier connection has ended, but Node has not reported it yet.
    this.fail(key, 'hung-up');
    const giveUp = () => this.fail(key, 'handshake-timed-out');
    const timeout = setTimeout(giveUp, this.limits.handshakeMs);
    const handshake = { socket, onResult, timeout, hasReceived: false };
    this.byEndpoints.set(key, handshake);
    // A client that stops sending during its handshake has given up.
    socket.allowHalfOpen = false;
    // `close` follows.
    socket.on('error', () => {});
    socket.once('readable', () => {
      if (this.byEndpoints.get(key) !== handshake) return;
      handshake.hasReceived = socket.readableLength > 0;
      if (handshake.hasReceived) onFirstData();
      else this.fail(key, 'hung-up');
    });
    socket.once('close', () => {
      if (this.byEndpoints.get(key) === handshake) this.fail(key, 'hung-up');
    });
    if (this.byEndpoints.size > this.limits.handshakesMax) this.makeRoom(handshake);
  }

  private makeRoom(newest: PendingHandshake): void {
    const [oldest] = this.byEndpoints.keys();
    for (const [key, one] of this.byEndpoints) {
      if (!one.hasReceived && one !== newest) return this.fail(key, 'handshake-timed-out');
    }
    this.fail(oldest as string, 'handshake-timed-out');
  }

  greet(socket: Socket, greeting: Greeting): void {
    const handshake = this.byEndpoints.get(endpointsKey(socket));
    if (handshake !== undefined) handshake.greeting = greeting;
  }

  greetingOf(socket: Socket): Greeting | undefined {
    return this.byEndpoints.get(endpointsKey(socket))?.greeting;
  }

  complete(ready: ReadySocket): void {
    const handshake = this.take(endpointsKey(ready.socket));
    ready.socket.allowHalfOpen = true;
    // The client has disconnected meanwhile, and its socket has no address.
    if (handshake === undefined) ready.socket.destroy();
    else handshake.onResult(success(ready));
  }

  /** @param socket the incoming or the TLS socket. */
  reject(socket: Socket, reason: HandshakeFailure): void {
    this.fail(endpointsKey(socket), reason);
  }

  dropAll(): void {
    for (const key of [...this.byEndpoints.keys()]) this.take(key)?.socket.destroy();
  }

  private fail(key: string, reason: HandshakeFailure): void {
    const handshake = this.take(key);
    if (handshake === undefined) return;
    const { socket, hasReceived, greeting } = handshake;
    const alert = this.isClosedNetwork ? accessDeniedAlert : protocolVersionAlert;
    if (reason === 'no-tls') socket.write(alert, () => socket.destroy());
    else socket.destroy();
    // Load balancers open and close the port to check it.
    if (reason === 'hung-up' && !hasReceived) return;
    const isStranger = this.isClosedNetwork && hasReceived && greeting === undefined;
    const cause = isStranger ? 'no-secret' : (greeting?.refusal ?? reason);
    if (cause !== 'again') handshake.onResult(failure(cause));
  }

  private take(key: string): PendingHandshake | undefined {
    const handshake = this.byEndpoints.get(key);
    this.byEndpoints.delete(key);
    clearTimeout(handshake?.timeout);
    return handshake;
  }
}

function endpointsKey(socket: Socket): string {
  return `${socket.remoteAddress} ${socket.remotePort} ${socket.localAddress}`;
}
