/**
 * Keeps networks apart by their names, before a connection carries any message. A node with a name
 * begins each connection that it dials with the greeting `Network:NAME`, and waits for the same
 * line. A node without a name sends no greeting, and answers one with `Network:`. A node with a
 * name that gets no greeting sends its own, and closes the connection.
 *
 * A seed without a name serves the peers of any network. So it repeats any greeting, and its peers
 * answer its liveness requests although it does not greet them.
 *
 * In place of its first message, the other node may say that it refuses this node's certificate.
 */
import { isTls } from '../protocol/framing.js';
import { certificateRefusal, isCertificateFailure, publicReason } from '../reasons.js';
import type { Connection, Connections } from './connections.js';
import type { RateLimitedLog } from './rate-limited-log.js';
import type { ConnectionId, ConnectionInfo, Runtime } from './runtime.js';

const greetingPattern = /^Network:[\w./-]{0,64}\n$/;
const refusalPattern = new RegExp(`^${certificateRefusal}[a-z-]+\n$`);
const livenessRequestPattern = /^Liveness Request:[^\r\n]*\r?\n?$/;

interface Awaited {
  /** The bytes of the greeting that have yet to arrive. */
  bytes: Buffer;
  readonly info: ConnectionInfo;
}

export class NetworkGate {
  /** The name of this node's network. */
  name: string | undefined;
  /** A seed without a name sets this, and so does a named peer that uses seeds. */
  allowsUnnamedSeeds = false;
  private readonly awaited = new WeakMap<Connection, Awaited>();

  constructor(
    private readonly runtime: Runtime,
    private readonly connections: Connections,
    private readonly log: RateLimitedLog,
  ) {}

  /** An incoming connection counts against the limits at once. A dialed one opens later. */
  opened(id: ConnectionId, info: ConnectionInfo): void {
    if (this.name === undefined || info.direction === 'in') this.connections.opened(id, info);
    const connection = this.name === undefined ? undefined : this.connections.get(id);
    if (connection === undefined) return;
    this.awaited.set(connection, { bytes: this.greeting, info });
    if (info.direction === 'out') this.runtime.send(id, this.greeting);
  }

  bytesReceived(id: ConnectionId, chunk: Uint8Array): void {
    const connection = this.connections.get(id);
    if (connection === undefined) return;
    if (!connection.hasReceived && matches(refusalPattern, chunk))
      return this.certificateRefused(connection, chunk);
    const awaited = this.name === undefined ? undefined : this.awaited.get(connection);
    // `Connections` explains a node that uses TLS, which is the more basic difference.
    const isFirstTls = !connection.hasReceived && isTls(chunk);
    if (awaited !== undefined && !isFirstTls) return this.read(connection, awaited, chunk);
    if (connection.hasReceived || !matches(greetingPattern, chunk))
      return this.connections.bytesReceived(connection, chunk);
    if (this.allowsUnnamedSeeds && this.name === undefined) this.runtime.send(id, chunk);
    else this.refuse(connection);
  }

  private read(connection: Connection, awaited: Awaited, chunk: Uint8Array): void {
    const { id, direction } = connection;
    if (this.allowsUnnamedSeeds && direction === 'in' && matches(livenessRequestPattern, chunk))
      return this.connections.bytesReceived(connection, chunk);
    const length = Math.min(awaited.bytes.length, chunk.length);
    if (!awaited.bytes.subarray(0, length).equals(chunk.subarray(0, length)))
      return this.refuse(connection);
    awaited.bytes = awaited.bytes.subarray(length);
    if (awaited.bytes.length > 0) return;
    this.awaited.delete(connection);
    if (direction === 'out') this.connections.opened(id, awaited.info);
    else this.runtime.send(id, this.greeting);
    if (chunk.length > length) this.connections.bytesReceived(connection, chunk.subarray(length));
  }

  private certificateRefused(connection: Connection, line: Uint8Array): void {
    const given = Buffer.from(line).toString('latin1').slice(certificateRefusal.length, -1);
    // A later version may know more causes.
    const reason = `own-${isCertificateFailure(given) ? given : 'certificate-invalid'}` as const;
    const { failedHandshakes } = this.connections;
    if (connection.direction === 'in') failedHandshakes.incomingFailed(connection.remote, reason);
    else failedHandshakes.dialEnded(connection.remote, reason);
    this.connections.closeAndNotify(connection, publicReason(reason));
  }

  /** The own greeting tells a node that has dialed why it is refused. */
  private refuse(connection: Connection): void {
    const { id, direction, remote } = connection;
    if (direction === 'in') this.runtime.send(id, this.greeting);
    this.log.recordAdmissionFailure('other-network', remote, direction);
    this.connections.closeAndNotify(connection, 'other-network');
  }

  private get greeting(): Buffer {
    return Buffer.from(`Network:${this.name ?? ''}\n`);
  }
}

function matches(pattern: RegExp, chunk: Uint8Array): boolean {
  return chunk.length <= 200 && pattern.test(Buffer.from(chunk).toString('latin1'));
}
