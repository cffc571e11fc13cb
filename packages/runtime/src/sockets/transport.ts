/**
 * Opens connections in plain text or with TLS 1.3. Both sides of a TLS connection show a
 * certificate, and OpenSSL checks that they own its key. There is no certificate authority: {@link
 * verifyCertificate} checks the rest.
 */

import type { X509Certificate } from 'node:crypto';
import { connect, type Socket, type TcpNetConnectOpts } from 'node:net';
import { connect as connectTls, createSecureContext, createServer, type TLSSocket } from 'node:tls';
import type { Fingerprint } from '@hearsay/common/fingerprint';
import type { Limits } from '@hearsay/common/limits';
import type { HandshakeFailure } from '@hearsay/common/reasons';
import { failure, type Result, success } from '@hearsay/common/result';
import type { Credentials } from '../keys/credentials.js';
import { verifyCertificate } from '../keys/credentials.js';

/** A connection that can be used, after the TLS handshake if there is one. */
export interface ReadySocket {
  readonly socket: Socket;
  /** Undefined in plain text. */
  readonly fingerprint?: Fingerprint;
}

/** Called once. */
export type ConnectCallback = (result: Result<ReadySocket, HandshakeFailure>) => void;

export interface Transport {
  /**
   * Starts a connection. Errors before the TCP connection exists are events of the returned socket;
   * `onResult` is not called for them.
   */
  dial(options: TcpNetConnectOpts, onResult: ConnectCallback): Socket;
  accept(socket: Socket, onResult: ConnectCallback): void;
  /** Closes connections whose handshake has not finished, without calling `onResult`. */
  close(): void;
}

export const plainTransport: Transport = {
  dial: (options, onResult) => {
    const socket = connect(options);
    return socket.once('connect', () => onResult(success({ socket })));
  },
  accept: (socket, onResult) => onResult(success({ socket })),
  close: () => {},
};

export class TlsTransport implements Transport {
  private readonly handshakes: PendingHandshakes;
  private readonly context;
  /** Does not listen; it handles the sockets that `accept` receives. */
  private readonly server;

  constructor(
    { privateKey, certificate }: Credentials,
    limits: Pick<Limits, 'handshakeMs' | 'handshakesMax'>,
  ) {
    const key = privateKey.export({ type: 'pkcs8', format: 'pem' });
    const options = { key, cert: certificate, minVersion: 'TLSv1.3' } as const;
    this.context = createSecureContext(options);
    this.handshakes = new PendingHandshakes(limits);
    this.server = createServer({ ...options, requestCert: true, rejectUnauthorized: false });
    this.server.on('secureConnection', (socket) => {
      const identity = verifyPeer(socket);
      if (identity.ok) this.handshakes.complete({ socket, fingerprint: identity.value });
      else this.handshakes.reject(socket, identity.error);
    });
    this.server.on('tlsClientError', (error, socket) => {
      this.handshakes.reject(socket, handshakeFailureOf(error));
    });
  }

  dial(options: TcpNetConnectOpts, onResult: ConnectCallback): Socket {
    const socket = connectTls({
      ...options,
      secureContext: this.context,
      rejectUnauthorized: false,
    });
    const fail = (error: Error) => onResult(failure(handshakeFailureOf(error)));
    // Earlier errors are not related to TLS.
    socket.once('connect', () => socket.once('error', fail));
    return socket.once('secureConnect', () => {
      socket.off('error', fail);
      const identity = verifyPeer(socket);
      onResult(identity.ok ? success({ socket, fingerprint: identity.value }) : identity);
    });
  }

  accept(socket: Socket, onResult: ConnectCallback): void {
    this.handshakes.add(socket, onResult, () => this.server.emit('connection', socket));
  }

  close(): void {
    this.handshakes.dropAll();
  }
}

/** Call this once: on Node 20, the certificate of a dialed node can only be read once. */
function verifyPeer(socket: TLSSocket) {
  return verifyCertificate(
    socket.getPeerX509Certificate() as X509Certificate | undefined,
    Date.now(),
  );
}

/** Some errors are only described in OpenSSL's message, which differs between versions. */
function handshakeFailureOf({ code = '', message }: NodeJS.ErrnoException): HandshakeFailure {
  if (/protocol version|unsupported protocol/.test(message)) return 'old-tls';
  if (/bad signature|signature failure/.test(message)) return 'certificate-forged';
  // A TLS alert means that the other side has refused.
  if (code === 'ECONNRESET' || / alert /.test(message)) return 'hung-up';
  return 'no-tls';
}

interface PendingHandshake {
  readonly socket: Socket;
  readonly onResult: ConnectCallback;
  readonly timeout: NodeJS.Timeout;
  hasReceived: boolean;
}

/**
 * The TLS alert `protocol_version` (RFC 8446, 6) tells a Hearsay node in plain text why it was
 * refused. Node's own server would only close the connection.
 */
const protocolVersionAlert = Buffer.from('15030300020246', 'hex');

/**
 * Incoming TLS handshakes. Each has a timeout, and if there are too many, the oldest is closed,
 * first those without any data: they are cheap for an attacker, and nothing has been decrypted for
 * them.
 *
 * Node reports the result on another socket object, so handshakes are found by their addresses.
 */
export class PendingHandshakes {
  /** The oldest first. */
  private readonly byEndpoints = new Map<string, PendingHandshake>();

  constructor(private readonly limits: Pick<Limits, 'handshakeMs' | 'handshakesMax'>) {}

  /** @param onFirstData called when the client has sent data. */
  add(socket: Socket, onResult: ConnectCallback, onFirstData: () => void): void {
    const key = endpointsKey(socket);
    // The same addresses again: the earlier connection has ended, but Node has not reported it yet.
    this.fail(key, 'hung-up');
    const giveUp = () => this.fail(key, 'handshake-timed-out');
    const timeout = setTimeout(giveUp, this.limits.handshakeMs);
    const handshake = { socket, onResult, timeout, hasReceived: false };
    this.byEndpoints.set(key, handshake);
    // `close` follows.
    socket.on('error', () => {});
    socket.once('readable', () => {
      handshake.hasReceived = true;
      if (this.byEndpoints.get(key) === handshake) onFirstData();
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

  complete(ready: ReadySocket): void {
    const handshake = this.take(endpointsKey(ready.socket));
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
    if (reason === 'no-tls')
      handshake.socket.write(protocolVersionAlert, () => handshake.socket.destroy());
    else handshake.socket.destroy();
    handshake.onResult(failure(reason));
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
