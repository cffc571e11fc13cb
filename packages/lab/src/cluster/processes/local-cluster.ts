/**
 * Starts seeds and peers as real processes, follows their log files, and ends them together.
 *
 * When `end` resolves, none of the processes is left. What is known about a node comes from its own
 * log, beginning with the entry of its own start; entries of earlier runs are skipped.
 */
import { availableParallelism } from 'node:os';
import { setTimeout as elapsed } from 'node:timers/promises';
import {
  type Address,
  formatAddress,
  type NodeId,
  type NodeRole,
  portMax,
} from '@hearsay/common/address';
import type { LogEntry } from '@hearsay/common/log/log-line';
import { failure, type Result, success } from '@hearsay/common/result';
import { rotateAllLogs } from '@hearsay/runtime/log/log-rotation';
import { portState } from '@hearsay/runtime/ports/port-state';
import { type Death, NetworkState, type Overlay } from '../state/network-state.js';
import { LogTail, NodeProcess } from './node-process.js';

export interface LocalClusterOptions {
  /** The file that lists the seeds. */
  readonly config: string;
  /** Logs of earlier runs in this folder are rotated (`.1`). */
  readonly logDir: string;
  /** The number of peers with which the network counts as complete. */
  readonly peers?: number;
  readonly overlay?: Overlay;
  /** Whether peers read lines from standard input ({@link NodeProcess.type}). */
  readonly takesInput?: boolean;
  /** Tests replace the programs with these. */
  readonly programs?: Partial<Record<NodeRole, string>>;
}

export interface ClusterCallbacks {
  /** Entries of one node come in order; entries of two nodes may not. */
  onEntry?(entry: LogEntry, node: NodeProcess): void;
  onStderr?(line: string, node: NodeProcess): void;
  /** This is called after the last entries of the node. */
  onExit?(node: NodeProcess): void;
  /** This is called when `end` has ended all processes. */
  onEnd?(): void;
}

export interface AddressRange {
  readonly ip: string;
  /** The first port to try. */
  readonly portFrom: number;
  /** Whether each port goes with another IP: 127.0.0.2 and up, in place of `ip`. */
  readonly hasOwnIps?: boolean;
}

export interface StartError {
  /**
   * `port-taken`: another program uses the port. `exited`: the process exited before it listened.
   * `silent`: it did not report in time that it listens. `no-port`: no port was free.
   */
  readonly code: 'port-taken' | 'exited' | 'silent' | 'no-port';
  /** The address at which the node was to listen. */
  readonly node: NodeId;
  readonly stderr: string;
}

type Started<T = NodeProcess> = Promise<Result<T, StartError>>;
type Flags = readonly string[];

const pollIntervalMs = 100;
/** This is long enough for thirty processes that start at once on a slow machine. */
const startTimeoutMs = 20_000;
/** A peer tries this many ports if other programs take them first. */
const portAttemptsMax = 20;

/** Counts from 127.0.0.2, and leaves out the IPs that end with 0, 1 or 255. */
export function loopbackIp(index: number): string {
  return `127.0.${Math.floor(index / 253)}.${2 + (index % 253)}`;
}

export class LocalCluster {
  /** Nodes that have exited stay in this list. */
  readonly nodes: NodeProcess[] = [];
  /** What the logs say about the network. */
  readonly network: NetworkState;
  private readonly logs = new Map<NodeProcess, { tail: LogTail; lastMs?: number }>();
  private readonly usedPorts = new Set<number>();
  private ended: Promise<void> | undefined;
  private nextPoll: Promise<void> | undefined;

  constructor(
    private readonly options: LocalClusterOptions,
    private readonly callbacks: ClusterCallbacks = {},
  ) {
    this.network = new NetworkState(options.peers, options.overlay);
  }

  get isEnding(): boolean {
    return this.ended !== undefined;
  }

  get runningNodes(): NodeProcess[] {
    return this.nodes.filter((node) => node.exit === undefined);
  }

  randomPeer(isSpared?: (peer: NodeProcess) => boolean): NodeProcess | undefined {
    const peers = this.runningNodes.filter((node) => node.role === 'peer' && !isSpared?.(node));
    return peers[Math.floor(Math.random() * peers.length)];
  }

  /** Like all methods that start a node, it resolves when the node listens. */
  startSeed(address: Address, flags: Flags = []): Started {
    return this.start('seed', address, flags);
  }

  /** Starts all seeds at once, and resolves to the first error. */
  async startSeeds(addresses: readonly Address[], flags?: Flags) {
    const seeds = await Promise.all(addresses.map((address) => this.startSeed(address, flags)));
    return seeds.find((seed) => !seed.ok)?.error;
  }

  startPeerAt(address: Address, flags: Flags = []): Started {
    return this.start('peer', address, flags);
  }

  /** Starts a peer on the first free port of the range. */
  async startPeer(range: AddressRange, flags?: Flags): Started {
    const { portFrom, hasOwnIps } = range;
    const node = formatAddress({ ip: range.ip, port: portFrom });
    let lastError: StartError = { code: 'no-port', node, stderr: '' };
    let attempts = 0;
    for (let port = portFrom; port <= portMax && attempts < portAttemptsMax; port += 1) {
      if (this.usedPorts.has(port)) continue;
      const ip = hasOwnIps ? loopbackIp(port - portFrom) : range.ip;
      const state = await portState({ ip, port });
      if (state === 'not-here') break;
      // Another start may have taken the port in the meantime.
      if (state !== 'free' || this.usedPorts.has(port)) continue;
      const started = await this.startPeerAt({ ip, port }, flags);
      if (started.ok || started.error.code !== 'port-taken') return started;
      lastError = started.error;
      attempts += 1;
    }
    return failure(lastError);
  }

  /** Starts as many peers at once as the machine has processors. */
  async startPeers(count: number, range: AddressRange, flags?: Flags): Started<NodeProcess[]> {
    const peers: NodeProcess[] = [];
    let error: StartError | undefined;
    let startedCount = 0;
    const startNext = async (): Promise<void> => {
      while (startedCount < count && error === undefined) {
        startedCount += 1;
        const started = await this.startPeer(range, flags);
        if (started.ok) peers.push(started.value);
        else error ??= started.error;
      }
    };
    await Promise.all(Array.from({ length: availableParallelism() }, startNext));
    return error === undefined ? success(peers) : failure(error);
  }

  /** Reads the logs until a condition holds. Returns false on timeout, or if the cluster ends. */
  async waitUntil(condition: () => boolean, timeoutMs = Number.POSITIVE_INFINITY) {
    const deadlineMs = performance.now() + timeoutMs;
    while (!condition()) {
      if (this.isEnding || performance.now() >= deadlineMs) return false;
      this.nextPoll ??= elapsed(pollIntervalMs).then(() => {
        this.nextPoll = undefined;
        this.poll();
      });
      await this.nextPoll;
    }
    return true;
  }

  waitUntilSettled(timeoutMs: number): Promise<boolean> {
    return this.waitUntil(() => this.network.isSettled, timeoutMs);
  }

  /** Kills or suspends a peer, and waits until all seeds have removed it or the time is up. */
  async takeDown(peer: NodeProcess, how: 'killed' | 'stopped', timeoutMs: number): Promise<Death> {
    if (how === 'killed') peer.kill();
    else peer.suspend();
    const death = this.network.recordDeath(peer.address, how, Date.now());
    await this.waitUntil(() => this.network.removedMs(death) !== undefined, timeoutMs);
    return death;
  }

  /** A busy network logs faster than this process can read. */
  stopReadingLogs(): void {
    for (const { tail } of this.logs.values()) tail.close();
    this.logs.clear();
  }

  /** Resolves when all processes have exited and all logs are read. It signals them only once. */
  end(): Promise<void> {
    this.ended ??= Promise.all(this.runningNodes.map((node) => node.end())).then(() => {
      this.poll();
      this.callbacks.onEnd?.();
    });
    return this.ended;
  }

  killAll(): void {
    for (const node of this.runningNodes) node.kill();
  }

  private async start(role: NodeRole, address: Address, flags: Flags): Started {
    // A start may be in progress when the cluster ends; no process may start after that.
    if (this.isEnding) return failure({ code: 'exited', node: formatAddress(address), stderr: '' });
    this.usedPorts.add(address.port);
    const { config, logDir, takesInput, programs } = this.options;
    if (this.nodes.length === 0) rotateAllLogs(logDir);
    const node: NodeProcess = new NodeProcess({
      role,
      address,
      config,
      logDir,
      flags,
      takesInput: takesInput === true && role === 'peer',
      onStderr: (line) => this.callbacks.onStderr?.(line, node),
      program: programs?.[role],
    });
    this.nodes.push(node);
    this.logs.set(node, { tail: new LogTail(node.logFile) });
    void node.exited.then(() => this.handleExit(node));
    // This wait lasts as long as the node, so its log is read even if no caller waits for anything.
    void this.waitUntil(() => !this.logs.has(node));
    await this.waitUntil(() => node.isListening || !this.logs.has(node), startTimeoutMs);
    if (node.isListening) return success(node);
    const code = node.exit === undefined && !this.isEnding ? 'silent' : 'exited';
    await node.end();
    const isTaken = code === 'exited' && !this.isEnding && (await portState(address)) === 'taken';
    return failure({
      code: isTaken ? 'port-taken' : code,
      node: node.address,
      stderr: node.stderr,
    });
  }

  /** Reads the new entries of all nodes or of one, and passes them on in order of time. */
  private poll(only?: NodeProcess): void {
    const logs = [...this.logs].filter(([node]) => node === (only ?? node));
    const entries = logs.flatMap(([node, log]) =>
      log.tail.poll().flatMap((entry) => {
        const { record, wallMs } = entry;
        const isStart = record.event === 'seed-started' || record.event === 'peer-started';
        node.isListening ||= isStart && record.process === node.pid;
        // This keeps the entries of a node in order even if its clock was set back.
        log.lastMs = Math.max(log.lastMs ?? 0, wallMs);
        return node.isListening ? { entry, node, orderMs: log.lastMs } : [];
      }),
    );
    for (const { entry, node } of entries.sort((a, b) => a.orderMs - b.orderMs)) {
      this.network.apply(entry);
      this.callbacks.onEntry?.(entry, node);
    }
    if (!this.isEnding) this.network.tick(Date.now());
  }

  private handleExit(node: NodeProcess): void {
    this.poll(node);
    this.logs.get(node)?.tail.close();
    // If the node never listened, `start` returns the error.
    if (!this.logs.delete(node) || !node.isListening || node.exit === undefined) return;
    const { signal, wallMs } = node.exit;
    if (!this.isEnding) this.network.recordExit(node.address, signal ? 'killed' : 'ended', wallMs);
    this.callbacks.onExit?.(node);
    this.poll();
  }
}
