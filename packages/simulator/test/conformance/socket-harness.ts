/** The harness of the conformance suites on real loopback sockets, where waiting means polling. */
import { connect, type Socket } from 'node:net';
import { setTimeout as elapsed } from 'node:timers/promises';
import { connect as encrypt } from 'node:tls';
import type { Address } from '@hearsay/common/address';
import { type Trust, trustOfSecret } from '@hearsay/runtime/keys/admission';
import { type Credentials, makeCredentials } from '@hearsay/runtime/keys/credentials';
import { openSocketRuntime, type SocketRuntime } from '@hearsay/runtime/sockets/socket-runtime';
import { freePort } from '../../../../test/kit/ports.js';
import { ReceivedBytes } from '../../src/network/raw-client.js';
import type { HarnessSocket, RuntimeHarness } from './runtime-harness.js';

/** Timeout of a condition in milliseconds, below that of a test. */
const untilMs = 15_000;

const loopback: Address = { ip: '127.0.0.1', port: 0 };

/** A socket of Node, encrypted if it has credentials. */
class PlainSocket implements HarnessSocket {
  open = false;
  ended = false;
  closed = false;
  failed: string | undefined;
  private readonly connection: Socket;
  private readonly socket: Socket;
  private readonly receivedSoFar = new ReceivedBytes();

  constructor(to: Address, credentials: Credentials | undefined) {
    this.connection = connect({ host: to.ip, port: to.port, allowHalfOpen: true });
    this.socket =
      credentials === undefined ? this.connection : encrypted(this.connection, credentials);
    this.socket.on(credentials === undefined ? 'connect' : 'secureConnect', () => {
      this.open = true;
    });
    this.socket.on('data', (chunk: Buffer) => this.receivedSoFar.add(chunk));
    this.socket.on('end', () => {
      this.ended = true;
    });
    this.socket.on('error', (error: NodeJS.ErrnoException) => {
      if (!this.open) this.failed = error.code === 'ECONNREFUSED' ? 'refused' : error.code;
    });
    this.socket.on('close', (hadError) => {
      this.open = false;
      this.closed = hadError;
    });
  }

  get receivedBytes(): Buffer {
    return this.receivedSoFar.all;
  }

  send(data: string | Uint8Array): void {
    this.socket.write(data);
  }

  end(): void {
    this.socket.end();
  }

  reset(): void {
    this.connection.resetAndDestroy();
  }

  pause(): void {
    this.socket.pause();
  }

  resume(): void {
    this.socket.resume();
  }

  destroy(): void {
    this.socket.destroy();
  }
}

function encrypted(socket: Socket, { privateKey, certificate }: Credentials): Socket {
  const key = privateKey.export({ type: 'pkcs8', format: 'pem' });
  return encrypt({ socket, key, cert: certificate, rejectUnauthorized: false });
}

/** @param credentials used by all nodes and sockets; with them every connection is encrypted. */
export function socketHarness(credentials?: Credentials): RuntimeHarness {
  const runtimes: SocketRuntime[] = [];
  const sockets: PlainSocket[] = [];
  const watchers = new Map<number, (trusts: readonly Trust[], file: string) => void>();
  return {
    fingerprint: credentials?.fingerprint,
    unusedAddress: async () => ({ ip: loopback.ip, port: await freePort() }),
    spawn: async (makeNode, secrets) => {
      let onChange = (_trusts: readonly Trust[], _file: string) => {};
      const watch = (callback: typeof onChange) => {
        onChange = callback;
        return () => {};
      };
      const admission = secrets && { trusts: secrets.map(trustOfSecret), watch };
      const options = {
        credentials: admission ? { ...(await makeCredentials()), admission } : credentials,
        makeNode,
        log: { record: () => {} },
        print: () => {},
        onExit: () => {},
        // A node that sends to a closed connection notices it after the lingering time.
        limits: { dialMs: 1_500, lingerMs: 300 },
      };
      const opened = await openSocketRuntime(loopback, options, 'same');
      if (!opened.ok) throw new Error('no port of this machine is free');
      runtimes.push(opened.value);
      watchers.set(opened.value.listenAddress.port, onChange);
      return opened.value.listenAddress;
    },
    changeSecrets: ({ port }, secrets) => watchers.get(port)?.(secrets.map(trustOfSecret), 'file'),
    connect: (to) => {
      const socket = new PlainSocket(to, credentials);
      sockets.push(socket);
      return socket;
    },
    until: async (condition) => {
      const deadlineMs = performance.now() + untilMs;
      while (!condition()) {
        if (performance.now() > deadlineMs) {
          throw new Error(`the condition did not hold within ${untilMs} ms`);
        }
        await elapsed(1);
      }
    },
    // Blocks every node of this process; bytes already written still travel.
    pauseProcess: (_, durationMs) => {
      Atomics.wait(new Int32Array(new SharedArrayBuffer(4)), 0, 0, durationMs);
    },
    close: async () => {
      for (const socket of sockets) socket.destroy();
      for (const runtime of runtimes) runtime.destroy();
    },
  };
}
