/**
 * Stand-ins for thousands of peers, which only register at a seed and answer its probes. They exist
 * on real sockets, and as a runtime without sockets in which only the seed itself is measured.
 */
import { once } from 'node:events';
import { connect, createServer } from 'node:net';
import { createInterface } from 'node:readline';
import { type Address, formatAddress } from '@hearsay/common/address';
import type { ConnectionId, Node, Runtime } from '@hearsay/common/node/runtime';
import { decode, encode } from '@hearsay/common/protocol/codec';

/** This many peers register at the same time. */
const concurrentMax = 200;

/**
 * Starts peers that listen until this process exits. Each has its own IP in 127.0.0.0/8, which is
 * all local on Linux, so they can share the seed's port.
 */
export async function listenAsPeers(count: number, { port }: Address): Promise<Address[]> {
  const peers = Array.from({ length: count }, (_, n) => ({
    ip: `127.1.${Math.floor(n / 250)}.${1 + (n % 250)}`,
    port,
  }));
  for (const peer of peers) {
    const server = createServer((socket) => {
      socket.on('error', () => {});
      // The reader repeats its socket's errors, such as the reset by a seed that is killed.
      const lines = createInterface({ input: socket }).on('error', () => {});
      lines.on('line', (line) => {
        const reply = replyTo(line, peer);
        if (reply !== undefined) socket.write(reply);
      });
    });
    await once(server.listen(port, peer.ip), 'listening');
  }
  return peers;
}

/** Registers all peers, each of which reads its list. The first `held` keep their connection. */
export async function registerAll(peers: readonly Address[], seed: Address, held: number) {
  const queue = peers.entries();
  const registerOneByOne = async (): Promise<void> => {
    for (const [n, peer] of queue) {
      const socket = connect(seed.port, seed.ip);
      socket.write(registrationOf(peer));
      await once(socket, 'data');
      if (n < held) socket.on('error', () => {});
      else socket.destroy();
    }
  };
  await Promise.all(Array.from({ length: concurrentMax }, registerOneByOne));
}

/** Every peer that the seed dials answers at once. The clock advances only in `runUntil`. */
export class AnsweringRuntime implements Runtime {
  nowMs = 0;
  /** Bytes that the seed has sent over incoming connections. */
  sentBytes = 0;
  private readonly dialed = new Map<ConnectionId, Address>();
  private connectionCount = 0;
  private wakeAtMs: number | undefined;
  /** Events that follow the seed's current call. */
  private events: ((node: Node) => void)[] = [];

  monotonicMs(): number {
    return this.nowMs;
  }

  wallMs(): number {
    return this.nowMs;
  }

  dial(to: Address): ConnectionId {
    this.connectionCount += 1;
    const connection = this.connectionCount;
    this.dialed.set(connection, to);
    this.events.push((node) => node.opened(connection, { direction: 'out', remote: to }));
    return connection;
  }

  send(connection: ConnectionId, bytes: Uint8Array): boolean {
    const to = this.dialed.get(connection);
    if (to === undefined) {
      this.sentBytes += bytes.length;
      return true;
    }
    const reply = replyTo(Buffer.from(bytes).toString().trimEnd(), to);
    if (reply === undefined) throw new Error('expected a liveness request');
    this.events.push((node) => node.bytesReceived(connection, Buffer.from(reply)));
    return true;
  }

  close(connection: ConnectionId): void {
    this.dialed.delete(connection);
  }

  wakeAt(monotonicMs: number | undefined): void {
    this.wakeAtMs = monotonicMs;
  }

  requestBatchEnd(): void {}
  sendDatagram(): void {}
  record(): void {}
  print(): void {}
  lookUp(): void {}
  stopListening(): void {}
  exit(): void {}

  /** Connects a peer to the seed and sends its registration. Returns the connection. */
  register(node: Node, remote: Address): ConnectionId {
    this.connectionCount += 1;
    node.opened(this.connectionCount, { direction: 'in', remote });
    node.bytesReceived(this.connectionCount, Buffer.from(registrationOf(remote)));
    return this.connectionCount;
  }

  /** Runs all events, and advances the time to the next deadlines meanwhile. */
  runUntil(node: Node, untilMs: number): void {
    for (;;) {
      const events = this.events;
      this.events = [];
      for (const event of events) event(node);
      if (events.length > 0) continue;
      if (this.wakeAtMs === undefined || this.wakeAtMs > untilMs) break;
      this.nowMs = Math.max(this.nowMs, this.wakeAtMs);
      node.wake();
    }
  }
}

function registrationOf(peer: Address): string {
  return `${formatAddress(peer)}:Hearsay/1\n`;
}

/** The line with which a peer answers a liveness request. Other messages get no answer. */
function replyTo(line: string, { ip, port }: Address): string | undefined {
  const request = decode(line);
  if (!request.ok || request.value.kind !== 'liveness-request') return undefined;
  return `${encode({ ...request.value, kind: 'liveness-reply', ownIp: ip, ownPort: port })}\n`;
}
