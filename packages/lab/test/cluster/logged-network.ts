/**
 * Builds a network from a few log entries, for tests of code that reads logs. Nodes are named by
 * their ports; times are milliseconds since the start.
 */

import { createHash } from 'node:crypto';
import type { LogEntry } from '@hearsay/common/log/log-line';
import type { LogRecord, RecordOf } from '@hearsay/common/log/records';
import type { NeighborLoss } from '@hearsay/common/reasons';
import { type Notice, noticeFor } from '../../src/cluster/start/notice.js';
import { NetworkState } from '../../src/cluster/state/network-state.js';

/** When every test network starts. */
export const startMs = Date.parse('2026-02-01T09:30:00Z');

const hashOf = (message: string) => createHash('sha256').update(message).digest('hex');

export function addressAt(port: number): string {
  return `127.0.0.1:${port}`;
}

/**
 * Collects log entries and the network state that follows from them. Without seeds, it is a mesh.
 */
export class LoggedNetwork {
  readonly network: NetworkState;
  readonly notices: Notice[] = [];

  constructor(
    private readonly seeds: readonly number[],
    private readonly peers: readonly number[],
  ) {
    this.network = new NetworkState(peers.length, seeds.length === 0 ? 'mesh' : 'ranked');
  }

  /** Adds a log record of a node. Ports from 6000 on belong to peers. */
  write(ms: number, port: number, record: LogRecord): void {
    const role = port < 6_000 ? 'seed' : 'peer';
    const entry: LogEntry = { wallMs: startMs + ms, role, address: addressAt(port), record };
    this.network.apply(entry);
    const notice = noticeFor(entry, this.network.isMesh);
    if (notice !== undefined) this.notices.push(notice);
  }

  /** Starts all nodes, registers every peer at every seed, and connects all peers to each other. */
  startAndConnect(): void {
    for (const seed of this.seeds) this.startSeed(seed);
    for (const peer of this.peers) this.startPeer(peer);
    for (const peer of this.peers) this.join(peer);
    this.network.tick(startMs + 1_000);
  }

  startSeed(port: number): void {
    const started = { version: '0', node: 'v20', process: port + 10_000, config: 'config.txt' };
    const settings = { seeds: [], trustReports: 'no', probeIntervalMs: 1 };
    this.write(0, port, { event: 'seed-started', ...started, ...settings });
  }

  startPeer(port: number, changes: Partial<RecordOf<'peer-started'>> = {}): void {
    const started = { version: '0', node: 'v20', process: port + 10_000, config: 'config.txt' };
    const gossip = { gossipIntervalMs: 1_000, gossipCount: 0, livenessIntervalMs: 1_000 };
    const overlay = { strikesMax: 3, neighborsMin: 4, neighborsMax: 64, alpha: 0.5, rng: 1 };
    const settings = { seeds: [], ...gossip, ...overlay, ...changes };
    this.write(0, port, { event: 'peer-started', ...started, ...settings });
  }

  join(port: number): void {
    for (const seed of this.seeds) {
      this.write(100, seed, { event: 'listed', peer: addressAt(port) });
      const registered = {
        seed: addressAt(seed),
        kind: 'hearsay',
        message: '',
        from: addressAt(seed),
      };
      this.write(100, port, { event: 'registered', ...registered });
    }
    const needed = { registered: this.seeds.length, needed: 1, seeds: this.seeds.map(addressAt) };
    if (this.seeds.length > 0) this.write(100, port, { event: 'majority-reached', ...needed });
    for (const other of this.peers) if (other !== port) this.connect(200, port, other);
  }

  connect(ms: number, port: number, other: number): void {
    const neighbor = {
      neighbor: addressAt(other),
      kind: 'hearsay',
      dialedBy: 'us',
      from: addressAt(other),
    } as const;
    this.write(ms, port, { event: 'neighbor', ...neighbor });
  }

  loseNeighbor(ms: number, port: number, other: number, reason: NeighborLoss = 'dead'): void {
    this.write(ms, port, { event: 'neighbor-lost', neighbor: addressAt(other), reason });
  }

  makeMessage(ms: number, port: number, message: string): void {
    this.write(ms, port, { event: 'gossip-made', message, hash: hashOf(message), neighbors: 1 });
  }

  receiveMessage(ms: number, port: number, message: string): void {
    const hash = hashOf(message);
    this.write(ms, port, { event: 'gossip-received', message, hash, from: addressAt(1) });
  }

  writeStatus(ms: number, port: number, changes: Partial<LogRecord> = {}): void {
    const { seeds, peers } = this;
    const lists = {
      seeds: seeds.map(addressAt),
      neighbors: peers.filter((p) => p !== port).map(addressAt),
    };
    const counts = { made: 1, received: 2, duplicates: 3, refused: 0, sent: 0, ml: 4, reports: 0 };
    const rest = { struck: [], links: 0, dropped: 0 };
    const record = { event: 'peer-status', ...lists, ...counts, ...rest, ...changes };
    this.write(ms, port, record as LogRecord);
  }
}
