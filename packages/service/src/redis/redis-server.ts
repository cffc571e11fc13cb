/**
 * The peer's side of the Redis port, which translates between RESP and the agent. It is pub/sub
 * only: keys never map to the shared maps, because programs would build locks on them.
 *
 * The peer never waits for a client. RESP cannot tell of lost messages either, so a subscriber that
 * has lost some or reads too slowly is disconnected, which is logged and counted.
 */

import { hash } from 'node:crypto';
import { formatAddress } from '@hearsay/common/address';
import { sumOf } from '@hearsay/common/averages';
import type { LogRecord } from '@hearsay/common/log/records';
import { bytesText } from '@hearsay/common/sizes';
import { TokenBucket } from '@hearsay/common/token-bucket';
import type { Agent } from '../agent.js';
import { type Cause, Client, type ClientSocket, connectionBytes, type Port } from './client.js';
import { execute } from './execute.js';
import { REDIS_LIMITS, type RedisLimits } from './limits.js';
import { SharedBuffers } from './outbox.js';
import { error } from './replies.js';

export interface RedisHost {
  readonly agent: Agent;
  readonly version: string;
  readonly password: string | undefined;
  record(record: LogRecord): void;
  monotonicMs(): number;
  /** Runs a callback outside of the peer's own calls. With 0, that is as soon as they return. */
  after(ms: number, callback: () => void): void;
}

/** A client with many unread bytes: since when it has them, and when it last read some. */
interface Lag {
  readonly sinceMs: number;
  drainCount: number;
  drainedMs: number;
}

const lagCheckMs = 250;
/** Messages wait for the end of a turn, to share a write, until all clients have this many. */
const joinedBytesMax = 2_097_152;
/** Beyond this many bytes of all clients, one without the password may hold next to nothing. */
const roomyBytes = 8_388_608;
const readFaster = 'let it read faster, or give its work to more subscribers';

export class RedisServer implements Port {
  readonly agent: Agent;
  readonly version: string;
  readonly clients = new Set<Client>();
  readonly buffers: SharedBuffers;
  readonly isPassword: Port['isPassword'];
  readonly execute = execute;
  readonly monotonicMs = () => this.host.monotonicMs();
  private lastId = 0;
  private disconnectCount = 0;
  private failedLoginCount = 0;
  private scheduled: Client[] = [];
  private joinedBytes = 0;
  private readonly lags = new Map<Client, Lag>();
  private isWatchingLags = false;
  /** A client that tries again in a loop must not fill the log, or hide the other event. */
  private readonly recordRates = {
    'redis-closed': new TokenBucket(20, 1),
    'redis-refused': new TokenBucket(20, 1),
  };

  constructor(
    private readonly host: RedisHost,
    readonly limits: RedisLimits = REDIS_LIMITS,
  ) {
    const { agent, password } = host;
    [this.agent, this.version] = [agent, host.version];
    this.buffers = new SharedBuffers(agent.memory.shares.clients);
    this.buffers.share.owners.push(() =>
      sumOf(this.clients, (one) => one.charge.bytes + one.heldBytes),
    );
    // The time of a comparison of hashes says nothing about the password.
    const expected = password === undefined ? undefined : hash('sha256', password);
    if (expected !== undefined)
      this.isPassword = (given) => hash('sha256', Buffer.from(given, 'latin1')) === expected;
  }

  /** Call this when the peer has started, so that it learns of the other subscribers. */
  start(): void {
    this.agent.watchMembers();
  }

  get stats() {
    return {
      redisClients: this.clients.size,
      redisDisconnects: this.disconnectCount,
      redisLoginFailures: this.failedLoginCount,
    };
  }

  accept(socket: ClientSocket): Client {
    const { clientsMax } = this.limits;
    const hasMemory = this.buffers.share.fits(connectionBytes);
    this.lastId += 1;
    const client = new Client(this.lastId, socket, this);
    client.isAnonymous = this.isPassword !== undefined;
    this.clients.add(client);
    if (this.clients.size > clientsMax) this.makeRoom(client, `the port has ${clientsMax} clients`);
    else if (!hasMemory) this.makeRoom(client, "the peer's memory for clients is full");
    return client;
  }

  /** Connections without the password must not keep the others out. */
  private makeRoom(newest: Client, reason: string): void {
    const leaving = this.clients.values().find(({ isAnonymous }) => isAnonymous) ?? newest;
    leaving.reply(error('max number of clients reached'));
    leaving.close({ reason, remedy: 'close unused connections, or spread them over more peers' });
  }

  closeAll(): void {
    for (const client of this.clients) client.close();
  }

  // The calls of the clients

  schedule(client: Client): void {
    if (client.isScheduled) return;
    client.isScheduled = true;
    if (this.scheduled.push(client) === 1) this.host.after(0, () => this.proceedAll());
  }

  delivered(client: Client, bytes: number): void {
    this.schedule(client);
    this.joinedBytes += bytes;
    if (this.joinedBytes > joinedBytesMax) client.flush();
    this.checkBuffers(client);
  }

  private proceedAll(): void {
    this.joinedBytes = 0;
    const clients = this.scheduled;
    this.scheduled = [];
    for (const client of clients) {
      client.isScheduled = false;
      client.proceed();
    }
  }

  removed(client: Client, cause: Cause | undefined): void {
    this.clients.delete(client);
    this.lags.delete(client);
    // This may run inside the peer, while that delivers a message.
    this.host.after(0, () => client.subscribed.removeAll());
    if (cause === undefined) return;
    this.disconnectCount += 1;
    this.record('redis-closed', client, cause);
  }

  loginFailed(client: Client, cause: Cause): void {
    this.failedLoginCount += 1;
    this.record('redis-refused', client, cause);
  }

  private record(event: keyof RedisServer['recordRates'], client: Client, cause: Cause): void {
    if (!this.recordRates[event].take(this.host.monotonicMs())) return;
    const [address, name] = [formatAddress(client.socket.remote), client.name || undefined];
    this.host.record({ event, client: address, name, ...cause });
  }

  checkBuffers(client: Client): void {
    const { inputBytesMax, lagBytes, anonymousBytesMax, wordBytesMax, lineBytesMax } = this.limits;
    const { share } = this.buffers;
    const isBarred = client.isAnonymous && (client.outbox.isFull || share.bytes > roomyBytes);
    if (isBarred && client.heldBytes > anonymousBytesMax) {
      const reason = `it holds ${bytesText(client.heldBytes)} without having given the password`;
      client.drop({ reason, remedy: 'let it send AUTH first, or keep it away from the port' });
    } else if (client.inputBytes > inputBytesMax) {
      const reason = `its unfinished requests have over ${bytesText(inputBytesMax)}`;
      client.drop({ reason, remedy: 'send shorter requests and transactions' });
    } else if (client.outbox.bytes > lagBytes && !this.lags.has(client)) this.watchLag(client);
    // One message of the largest size can always pass.
    const allowance = this.clients.size * connectionBytes + wordBytesMax + 4 * lineBytesMax;
    while (share.isOverfull(allowance) && this.dropLargest());
  }

  /** @returns false if no client holds anything. */
  private dropLargest(): boolean {
    const holders = [...this.clients].filter(({ heldBytes }) => heldBytes > 0);
    const anonymous = holders.filter(({ isAnonymous }) => isAnonymous);
    if (holders.length === 0) return false;
    const largest = (anonymous.length > 0 ? anonymous : holders).reduce((a, b) =>
      b.heldBytes > a.heldBytes ? b : a,
    );
    const reason = `it holds ${bytesText(largest.heldBytes)}, and the memory for clients is full`;
    largest.drop({ reason, remedy: readFaster });
    return true;
  }

  private watchLag(client: Client): void {
    const nowMs = this.host.monotonicMs();
    this.lags.set(client, { sinceMs: nowMs, drainCount: client.drainCount, drainedMs: nowMs });
    if (!this.isWatchingLags) this.checkLags();
  }

  private checkLags(): void {
    const { lagBytes, lagMs, stallBytes, stallMs } = this.limits;
    const nowMs = this.host.monotonicMs();
    for (const [client, lag] of this.lags) {
      const { outbox, drainCount } = client;
      if (drainCount > lag.drainCount || !outbox.isFull) lag.drainedMs = nowMs;
      lag.drainCount = drainCount;
      const isStalled = outbox.bytes > stallBytes && nowMs - lag.drainedMs >= stallMs;
      if (outbox.bytes <= lagBytes) this.lags.delete(client);
      else if (isStalled || nowMs - lag.sinceMs >= lagMs) this.dropSlow(client);
    }
    this.isWatchingLags = this.lags.size > 0;
    if (this.isWatchingLags) this.host.after(lagCheckMs, () => this.checkLags());
  }

  private dropSlow(client: Client): void {
    const reason = `it has left ${bytesText(client.outbox.bytes)} unread`;
    client.drop({ reason, remedy: readFaster });
  }
}
