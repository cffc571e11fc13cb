/** A simulated mesh whose peers serve Redis clients, which are connected without sockets. */
import type { LogRecord } from '@hearsay/common/log/records';
import type { Client } from '@hearsay/service/redis/client';
import { REDIS_LIMITS, type RedisLimits } from '@hearsay/service/redis/limits';
import { RedisServer } from '@hearsay/service/redis/redis-server';
import { plain, ReplyReader, request } from '../../../../test/kit/resp.js';
import { Mesh } from './mesh-cluster.js';

export class TestClient {
  state: 'open' | 'ended' | 'destroyed' = 'open';
  /** Whether the peer reads from the socket. */
  isRead = true;
  /** While this is false, each write fills the socket. */
  reads = true;
  readonly session: Client;
  private readonly reader = new ReplyReader();

  constructor(
    server: RedisServer,
    private readonly cluster: RedisCluster,
  ) {
    const address = { ip: '127.0.0.1', port: 6_379 };
    this.session = server.accept({
      remote: address,
      local: address,
      write: (parts) => {
        for (const part of parts)
          this.reader.push(typeof part === 'string' ? part : Buffer.from(part).toString('latin1'));
        return this.reads;
      },
      setReading: (isRead) => (this.isRead = isRead),
      end: () => (this.state = 'ended'),
      destroy: () => (this.state = 'destroyed'),
    });
  }

  /** Sends requests in one chunk. Spaces separate the words of each. */
  send(...requests: string[]): this {
    this.session.received(Buffer.concat(requests.map((one) => request(...one.split(' ')))));
    return this;
  }

  /** Runs the network until a request has a reply. @returns all that has arrived until then. */
  call(line: string): string[] {
    const before = this.reader.replies.length;
    this.send(line);
    this.cluster.until(() => this.reader.replies.length > before);
    return this.take();
  }

  take(): string[] {
    return this.reader.replies.splice(0).map(plain);
  }
}

export class RedisCluster extends Mesh {
  readonly records: LogRecord[] = [];
  readonly servers = new Map<number, RedisServer>();

  serve(port: number, limits: Partial<RedisLimits> = {}, password?: string): RedisServer {
    const { context } = this.serviceAt(port);
    const after = (ms: number, callback: () => void) => {
      context.peer.timers.create(callback).after(ms);
    };
    const server = new RedisServer(
      {
        agent: this.agent(port),
        version: '1.2.3',
        password,
        record: (record) => this.records.push(record),
        monotonicMs: () => this.simulator.nowMs,
        after,
      },
      { ...REDIS_LIMITS, ...limits },
    );
    this.servers.set(port, server);
    server.start();
    return server;
  }

  /** A new client of a peer, which has sent these requests and read their replies. */
  client(port: number, ...requests: string[]): TestClient {
    const client = new TestClient(this.servers.get(port) ?? this.serve(port), this);
    for (const line of requests) client.call(line);
    return client;
  }
}
