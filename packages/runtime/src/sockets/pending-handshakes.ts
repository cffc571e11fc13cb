/**
 * Incoming TLS handshakes. Each has a timeout, and if there are too many, the oldest is closed,
 * first those without any data: they are cheap for an attacker, and nothing has been decrypted for
 * them.
 *
 * A handshake costs milliseconds of processor time. An overloaded node that served its clients in
 * their order would spend all its time on clients that have given up and dialed again, and would
 * never recover. So a node first empties its accept queue, drops the clients that have closed, and
 * then serves the newest client, which will wait the longest.
 *
 * Node reports the result on another socket object, so handshakes are found by their addresses.
 */
import type { Socket } from 'node:net';
import type { Limits } from '@hearsay/common/limits';
import type { HandshakeFailure } from '@hearsay/common/reasons';
import { failure, success } from '@hearsay/common/result';
import type { Trust } from '../keys/admission.js';
import { realTime, type Timer } from '../system/real-time.js';
import { isWholeRecord } from './client-hello.js';
import type { ConnectCallback, ReadySocket } from './transport.js';

/** What follows from the server name that a client has sent. */
export interface Greeting {
  /** What the client's certificate is verified with. */
  readonly trust?: Trust;
  /** Why the handshake must fail. It is `unreported` if the client will dial again. */
  readonly refusal?: HandshakeFailure | 'unreported';
}

interface PendingHandshake {
  readonly socket: Socket;
  readonly onResult: ConnectCallback;
  readonly timeout: Timer;
  /** `waiting` has sent data, which OpenSSL has not seen yet. */
  stage: 'silent' | 'waiting' | 'started';
  greeting?: Greeting | undefined;
}

/**
 * TLS alerts (RFC 8446, 6) that tell a Hearsay node in plain text why it was refused. Node's own
 * server would only close the connection.
 */
const protocolVersionAlert = Buffer.from('15030300020246', 'hex');
const accessDeniedAlert = Buffer.from('15030300020231', 'hex');

/** The first byte that a TLS client sends. */
const handshakeRecord = 22;

/** Node accepts one connection in each poll. After this many, a handshake gets its turn. */
const acceptsPerStartMax = 32;

/** Bytes that are read from a waiting client: the largest TLS record. */
const waitingBytesMax = 16_384;

export class PendingHandshakes {
  /** The oldest first. */
  private readonly byEndpoints = new Map<string, PendingHandshake>();
  /** Starts each waiting handshake; the newest last. */
  private readonly starters = new Map<PendingHandshake, () => void>();
  private isTurnScheduled = false;
  private hasAccepted = false;
  private acceptsSinceStart = 0;

  constructor(
    private readonly limits: Pick<Limits, 'handshakeMs' | 'handshakesMax'>,
    private readonly isClosedNetwork: boolean,
  ) {}

  /** @param start gets the client's first record, and hands the socket to OpenSSL. */
  add(socket: Socket, onResult: ConnectCallback, start: (hello: Buffer) => void): void {
    const key = endpointsKey(socket);
    // The same addresses again: the earlier connection has ended, but Node has not reported it yet.
    this.fail(key, 'hung-up');
    const fail = (reason: HandshakeFailure) => {
      if (this.byEndpoints.get(key) === handshake) this.fail(key, reason);
    };
    // If this process was paused, the client's last message may be waiting in the socket.
    const giveUp = () => afterNextPoll(() => fail('handshake-timed-out'));
    const timeout = realTime.setTimeout(giveUp, this.limits.handshakeMs);
    const handshake: PendingHandshake = { socket, onResult, timeout, stage: 'silent' };
    this.byEndpoints.set(key, handshake);
    this.hasAccepted = true;
    // A client that stops sending during its handshake has given up.
    socket.allowHalfOpen = false;
    for (const event of ['end', 'error', 'close']) socket.on(event, () => fail('hung-up'));
    socket.once('data', (first: Buffer) => {
      handshake.stage = 'waiting';
      if (first[0] !== handshakeRecord) return fail('no-tls');
      // The end of a connection is read one poll after its data.
      readAhead(socket, first, (putBack) =>
        afterNextPoll(() => {
          if (this.byEndpoints.get(key) !== handshake) return;
          this.starters.set(handshake, () => start(putBack()));
          this.takeTurn();
        }),
      );
    });
    if (this.byEndpoints.size > this.limits.handshakesMax) this.makeRoom(handshake);
  }

  /** Starts at most one handshake for each poll. */
  private takeTurn(): void {
    const newest = this.isTurnScheduled ? undefined : [...this.starters].at(-1);
    if (newest === undefined) return;
    this.isTurnScheduled = true;
    realTime.setImmediate(() => {
      this.isTurnScheduled = false;
      this.takeTurn();
    });
    const { hasAccepted } = this;
    this.hasAccepted = false;
    this.acceptsSinceStart += 1;
    if (hasAccepted && this.acceptsSinceStart < acceptsPerStartMax) return;
    this.acceptsSinceStart = 0;
    const [handshake, start] = newest;
    this.starters.delete(handshake);
    handshake.stage = 'started';
    start();
  }

  private makeRoom(newest: PendingHandshake): void {
    const [oldest] = this.byEndpoints.keys();
    for (const [key, one] of this.byEndpoints) {
      if (one.stage === 'silent' && one !== newest) return this.fail(key, 'handshake-timed-out');
    }
    this.fail(oldest as string, 'handshake-timed-out');
  }

  greet(socket: Socket, greeting: Greeting | undefined): void {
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

  /**
   * Sends a last line, and leaves the closing to the client or the timeout. A socket that is closed
   * with unread bytes is reset, and the client could then miss the line.
   */
  rejectWith(line: string, socket: Socket, reason: HandshakeFailure): void {
    const handshake = this.byEndpoints.get(endpointsKey(socket));
    if (handshake === undefined) return void socket.destroy();
    handshake.greeting = { refusal: 'unreported' };
    socket.on('error', () => socket.destroy());
    socket.resume().end(line);
    handshake.onResult(failure(reason));
  }

  dropAll(): void {
    for (const key of [...this.byEndpoints.keys()]) this.take(key)?.socket.destroy();
  }

  private fail(key: string, reason: HandshakeFailure): void {
    const handshake = this.take(key);
    if (handshake === undefined) return;
    const { socket, stage, greeting } = handshake;
    const alert = this.isClosedNetwork ? accessDeniedAlert : protocolVersionAlert;
    if (reason === 'no-tls') socket.write(alert, () => socket.destroy());
    else socket.destroy();
    // Load balancers open and close the port to check it.
    if (reason === 'hung-up' && stage === 'silent') return;
    const isStranger = reason === 'no-tls' || (stage === 'started' && greeting === undefined);
    const cause = this.isClosedNetwork && isStranger ? 'no-secret' : (greeting?.refusal ?? reason);
    if (cause !== 'unreported') handshake.onResult(failure(cause));
  }

  private take(key: string): PendingHandshake | undefined {
    const handshake = this.byEndpoints.get(key);
    if (handshake === undefined) return undefined;
    this.byEndpoints.delete(key);
    this.starters.delete(handshake);
    realTime.clearTimeout(handshake.timeout);
    return handshake;
  }
}

/**
 * Keeps reading, so that the socket notices its end.
 * @param onRecord is called once the first record is whole. Its argument undoes the reading.
 */
function readAhead(socket: Socket, first: Buffer, onRecord: (putBack: () => Buffer) => void): void {
  let bytes = Buffer.alloc(0);
  const isEnough = () => isWholeRecord(bytes) || bytes.length > waitingBytesMax;
  const putBack = () => {
    socket.off('data', keep).pause().unshift(bytes);
    return bytes;
  };
  const keep = (chunk: Buffer) => {
    const wasEnough = isEnough();
    bytes = Buffer.concat([bytes, chunk]);
    if (bytes.length > waitingBytesMax) socket.pause();
    if (!wasEnough && isEnough()) onRecord(putBack);
  };
  socket.on('data', keep);
  keep(first);
}

function afterNextPoll(callback: () => void): void {
  realTime.setImmediate(() => realTime.setImmediate(callback));
}

function endpointsKey(socket: Socket): string {
  return `${socket.remoteAddress} ${socket.remotePort} ${socket.localAddress}`;
}
