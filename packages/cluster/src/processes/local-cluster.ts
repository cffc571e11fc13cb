/**
 * Starts seeds and peers as real processes, follows their log files, and ends them together.
 *
 * Invariant: when `end` resolves, none of the processes is left. A node's state comes from its own
 * log, starting with the entry of its own start; entries of earlier runs are skipped.
 */
import { availableParallelism } from 'node:os';
import { type Address, formatAddress, type NodeId, type NodeRole } from '@hearsay/common/address';
import type { LogEntry } from '@hearsay/common/log/log-line';
import { failure, type Result, success } from '@hearsay/common/result';
import { rotateAllLogs } from '@hearsay/runtime/log/log-rotation';
import { freePort, portState } from '../ports/port-state.js';
import { LogTail } from './log-tail.js';
import { NodeProcess } from './node-process.js';

export interface LocalClusterOptions {
  /** The file that lists the seeds. */
  readonly config: string;
  /** Logs of earlier runs in it are rotated (`.1`). */
  readonly logDir: string;
  /** Whether peers read lines from standard input ({@link NodeProcess.type}). */
  readonly takesInput?: boolean;
  /** Replaces the programs, for tests. */
  readonly programs?: Partial<Record<NodeRole, string>>;
}

export interface ClusterCallbacks {
  /** Entries of one node come in order; entries of two nodes may not. */
  onEntry?(entry: LogEntry, node: NodeProcess): void;
  onStderr?(line: string, node: NodeProcess): void;
  /** Follows the last entries of the node. */
  onExit?(node: NodeProcess): void;
}

export interface AddressRange {
  readonly ip: string;
  /** The first port to try. */
  readonly portFrom: number;
}

export interface StartError {
  /**
   * `port-taken`: another program uses the port. `exited`: the process exited before it listened.
   * `silent`: it did not report in time that it listens. `no-port`: no port was free.
   */
  readonly code: 'port-taken' | 'exited' | 'silent' | 'no-port';
  /** Where it was to listen. */
  readonly node: NodeId;
  readonly stderr: string;
}

const pollIntervalMs = 100;
/** Long enough for thirty processes that start at once on a slow machine. */
const startTimeoutMs = 20_000;
/** Ports to try when other programs take them first. */
const portAttemptsMax = 20;

function firstAddressOf(range: AddressRange): NodeId {
  return formatAddress({ ip: range.ip, port: range.portFrom });
}

interface FollowedNode {
  readonly node: NodeProcess;
  readonly tail: LogTail;
  isListening: boolean;
  lastEntryMs: number;
}

interface NodeLogEntry {
  readonly entry: LogEntry;
  readonly node: NodeProcess;
  readonly orderMs: number;
}

interface PendingCondition {
  readonly condition: () => boolean;
  readonly resolve: (isMet: boolean) => void;
  readonly deadlineMs: number;
}

export class LocalCluster {
  /** Includes nodes that have exited. */
  readonly nodes: NodeProcess[] = [];
  private readonly followedNodes = new Set<FollowedNode>();
  private readonly pendingConditions = new Set<PendingCondition>();
  private readonly usedPorts = new Set<number>();
  private timer: NodeJS.Timeout | undefined;
  private isEnding = false;

  constructor(
    private readonly options: LocalClusterOptions,
    private readonly callbacks: ClusterCallbacks = {},
  ) {}

  get runningNodes(): NodeProcess[] {
    return this.nodes.filter((node) => node.exit === undefined);
  }

  /** Resolves when the seed listens. */
  startSeed(
    address: Address,
    flags: readonly string[] = [],
  ): Promise<Result<NodeProcess, StartError>> {
    return this.start('seed', address, flags);
  }

  /** Starts a peer on the first free port of the range; resolves when it listens. */
  async startPeer(
    range: AddressRange,
    flags: readonly string[] = [],
  ): Promise<Result<NodeProcess, StartError>> {
    let lastError: StartError = { code: 'no-port', node: firstAddressOf(range), stderr: '' };
    for (let attempts = 0; attempts < portAttemptsMax && !this.isEnding; attempts += 1) {
      const port = await freePort(range.ip, range.portFrom, this.usedPorts);
      if (port === undefined) break;
      // Another start may have taken the port in the meantime.
      if (this.usedPorts.has(port)) continue;
      const started = await this.start('peer', { ip: range.ip, port }, flags);
      if (started.ok || started.error.code !== 'port-taken') return started;
      lastError = started.error;
    }
    return failure(lastError);
  }

  startPeerAt(
    address: Address,
    flags: readonly string[] = [],
  ): Promise<Result<NodeProcess, StartError>> {
    return this.start('peer', address, flags);
  }

  /** Starts as many peers at once as the machine has processors. */
  async startPeers(
    count: number,
    range: AddressRange,
    flags: readonly string[] = [],
  ): Promise<Result<NodeProcess[], StartError>> {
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

  /** Waits for a condition that depends on the logs. False on timeout, or if the cluster ends. */
  waitUntil(condition: () => boolean, timeoutMs: number): Promise<boolean> {
    if (condition()) return Promise.resolve(true);
    return new Promise((resolve) => {
      this.pendingConditions.add({ condition, resolve, deadlineMs: performance.now() + timeoutMs });
      this.startPolling();
    });
  }

  /** For busy networks, which log faster than this process can read. */
  stopReadingLogs(): void {
    for (const { tail } of this.followedNodes) tail.close();
    this.followedNodes.clear();
  }

  /** Resolves when all processes have exited and all logs are read. */
  async end(): Promise<void> {
    this.isEnding = true;
    await Promise.all(this.runningNodes.map((node) => node.end()));
    this.poll();
    for (const { resolve } of this.pendingConditions) resolve(false);
    this.pendingConditions.clear();
    clearInterval(this.timer);
    this.timer = undefined;
  }

  private async start(
    role: NodeRole,
    address: Address,
    flags: readonly string[],
  ): Promise<Result<NodeProcess, StartError>> {
    // A start may be in progress when the cluster ends; no process may start after that.
    if (this.isEnding) return failure({ code: 'exited', node: formatAddress(address), stderr: '' });
    this.usedPorts.add(address.port);
    const { config, logDir, takesInput, programs } = this.options;
    if (this.nodes.length === 0) rotateAllLogs(logDir);
    const program = programs?.[role];
    const node: NodeProcess = new NodeProcess({
      role,
      address,
      config,
      logDir,
      flags,
      takesInput: takesInput === true && role === 'peer',
      onStderr: (line) => this.callbacks.onStderr?.(line, node),
      ...(program === undefined ? {} : { program }),
    });
    this.nodes.push(node);
    const followed: FollowedNode = {
      node,
      tail: new LogTail(node.logFile),
      isListening: false,
      lastEntryMs: 0,
    };
    this.followedNodes.add(followed);
    const exitHandled = node.exited.then(() => this.handleExit(followed));
    await this.waitUntil(
      () => followed.isListening || !this.followedNodes.has(followed),
      startTimeoutMs,
    );
    if (followed.isListening) return success(node);
    if (node.exit !== undefined) {
      const isTaken = !this.isEnding && (await portState(address)) === 'taken';
      const code = isTaken ? 'port-taken' : 'exited';
      return failure({ code, node: node.address, stderr: node.stderr });
    }
    await node.end();
    await exitHandled;
    return failure({ code: 'silent', node: node.address, stderr: node.stderr });
  }

  private startPolling(): void {
    this.timer ??= setInterval(() => this.poll(), pollIntervalMs);
  }

  private poll(): void {
    this.deliver([...this.followedNodes].flatMap((followed) => this.readLog(followed)));
    const nowMs = performance.now();
    for (const waiting of this.pendingConditions) {
      const isMet = waiting.condition();
      if (!isMet && nowMs < waiting.deadlineMs) continue;
      this.pendingConditions.delete(waiting);
      waiting.resolve(isMet);
    }
    if (this.followedNodes.size === 0 && this.pendingConditions.size === 0) {
      clearInterval(this.timer);
      this.timer = undefined;
    }
  }

  /** Returns the new entries, from the node's own start on. */
  private readLog(followed: FollowedNode): NodeLogEntry[] {
    const { node, tail } = followed;
    const lines: NodeLogEntry[] = [];
    for (const entry of tail.poll()) {
      const { record } = entry;
      if (record.event === 'seed-started' || record.event === 'peer-started') {
        followed.isListening ||= record.process === node.pid;
      }
      // Keeps a node's entries in order even if its clock was set back.
      followed.lastEntryMs = Math.max(followed.lastEntryMs, entry.wallMs);
      if (followed.isListening) lines.push({ entry, node, orderMs: followed.lastEntryMs });
    }
    return lines;
  }

  /** Sorts the entries of all nodes by time. */
  private deliver(lines: NodeLogEntry[]): void {
    lines.sort((a, b) => a.orderMs - b.orderMs);
    for (const { entry, node } of lines) this.callbacks.onEntry?.(entry, node);
  }

  private handleExit(followed: FollowedNode): void {
    if (!this.followedNodes.has(followed)) return;
    this.deliver(this.readLog(followed));
    followed.tail.close();
    this.followedNodes.delete(followed);
    // If it never listened, `start` returns the error.
    if (followed.isListening) this.callbacks.onExit?.(followed.node);
    this.poll();
  }
}
