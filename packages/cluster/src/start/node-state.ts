/**
 * The state of one node in the table, and how its own log lines change it. `network-state.ts`
 * handles what concerns several nodes.
 */
import type { NodeId } from '@hearsay/common/address';
import type { LogEntry } from '@hearsay/common/log/log-line';
import type { RecordOf } from '@hearsay/common/log/records';

/** Times are milliseconds since the epoch, by the node's clock. */
interface NodeState {
  readonly address: NodeId;
  /** Process ID. */
  process: number;
  startedMs: number;
  readonly isEncrypted: boolean;
  /** Time of its last log line. */
  lastMs: number;
  exitKind: 'killed' | 'ended' | undefined;
}

export interface SeedState extends NodeState {
  readonly role: 'seed';
  readonly peers: Set<NodeId>;
  /** Registered, but not yet reached by the seed's dial-back. */
  unlisted: readonly NodeId[];
  registrations: number;
  reports: number;
  refused: number;
  removals: number;
}

export interface PeerState extends NodeState {
  readonly role: 'peer';
  /** The seeds it is registered with. */
  readonly seeds: Set<NodeId>;
  /** Undefined until it has logged whether it has a majority of the seeds. */
  majority: 'reached' | 'lacking' | undefined;
  readonly neighbors: Set<NodeId>;
  /** Consecutive unanswered liveness requests, by neighbor. */
  readonly strikes: Map<NodeId, number>;
  /** Last round-trip time in milliseconds, by neighbor, if pings are logged. */
  readonly pings: Map<NodeId, number>;
  made: number;
  received: number;
  duplicates: number;
  /** Number of entries in its message list. */
  messageList: number;
  /** Dead-node messages sent. */
  reports: number;
  /** Start of its participation: it has a neighbor, and has not been suspended since. */
  joinedMs: number | undefined;
  /** Time of the first dead-node message about it. */
  reportedMs: number | undefined;
}

export function newSeed(entry: LogEntry, record: RecordOf<'seed-started'>): SeedState {
  return {
    role: 'seed',
    address: entry.address,
    process: record.process,
    exitKind: undefined,
    isEncrypted: record.transport === 'tls',
    startedMs: entry.wallMs,
    lastMs: entry.wallMs,
    peers: new Set(),
    unlisted: [],
    registrations: 0,
    reports: 0,
    refused: 0,
    removals: 0,
  };
}

export function newPeer(entry: LogEntry, record: RecordOf<'peer-started'>): PeerState {
  return {
    role: 'peer',
    address: entry.address,
    process: record.process,
    exitKind: undefined,
    isEncrypted: record.transport === 'tls',
    startedMs: entry.wallMs,
    lastMs: entry.wallMs,
    seeds: new Set(),
    majority: undefined,
    neighbors: new Set(),
    strikes: new Map(),
    pings: new Map(),
    made: 0,
    received: 0,
    duplicates: 0,
    messageList: 0,
    reports: 0,
    joinedMs: undefined,
    reportedMs: undefined,
  };
}

export function applyToSeed(seed: SeedState, { record, wallMs }: LogEntry): void {
  seed.lastMs = Math.max(seed.lastMs, wallMs);
  switch (record.event) {
    case 'listed':
      seed.peers.add(record.peer);
      return;
    case 'removed':
      seed.peers.delete(record.peer);
      seed.removals += 1;
      return;
    case 'seed-status':
      // A long list is logged only in part.
      if (record.listed === undefined) replaceItems(seed.peers, record.peers);
      seed.unlisted = record.unlisted;
      seed.registrations = record.registrations;
      seed.reports = record.reports;
      seed.refused = record.refused;
      seed.removals = record.removals;
  }
}

export function applyToPeer(peer: PeerState, { record, wallMs }: LogEntry): void {
  peer.lastMs = Math.max(peer.lastMs, wallMs);
  switch (record.event) {
    case 'registered':
      if (record.seed !== undefined) peer.seeds.add(record.seed);
      return;
    case 'seed-lost':
      peer.seeds.delete(record.seed);
      return;
    case 'majority-reached':
      peer.majority = 'reached';
      return;
    case 'majority-lacking':
      peer.majority = 'lacking';
      return;
    case 'neighbor':
      peer.neighbors.add(record.neighbor);
      peer.joinedMs ??= wallMs;
      return;
    case 'neighbor-lost':
      peer.neighbors.delete(record.neighbor);
      peer.strikes.delete(record.neighbor);
      peer.pings.delete(record.neighbor);
      return;
    case 'ping':
      peer.strikes.delete(record.neighbor);
      peer.pings.set(record.neighbor, record.ms);
      return;
    case 'strike':
      peer.strikes.set(record.neighbor, record.strikes);
      return;
    case 'woke-late':
      peer.joinedMs = wallMs;
      return;
    case 'gossip-made':
      peer.made += 1;
      return;
    case 'gossip-received':
      peer.received += 1;
      return;
    case 'dead-reported':
      peer.reports += 1;
      return;
    case 'peer-status':
      applyStatus(peer, record, wallMs);
  }
}

function applyStatus(peer: PeerState, record: RecordOf<'peer-status'>, wallMs: number): void {
  replaceItems(peer.seeds, record.seeds);
  replaceItems(peer.neighbors, record.neighbors);
  for (const neighbor of peer.strikes.keys()) {
    if (!record.struck.includes(neighbor)) peer.strikes.delete(neighbor);
  }
  for (const neighbor of record.struck) {
    if (!peer.strikes.has(neighbor)) peer.strikes.set(neighbor, 1);
  }
  peer.made = record.made;
  peer.received = record.received;
  peer.duplicates = record.duplicates;
  peer.messageList = record.ml;
  peer.reports = record.reports;
  if (peer.neighbors.size > 0) peer.joinedMs ??= wallMs;
}

function replaceItems<T>(set: Set<T>, items: readonly T[]): void {
  set.clear();
  for (const item of items) set.add(item);
}
