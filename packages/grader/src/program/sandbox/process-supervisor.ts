/**
 * Supervises the processes of all nodes: it scans the process table regularly, measures what each
 * node uses, and kills nodes that exceed their limits.
 *
 * Invariant: when `whenEnded` resolves, none of the node's processes is left. If the lab itself
 * dies, the watchdog kills them all.
 */

import type { ProcessEntry } from '@hearsay/runtime/process/process-entry';
import { signalGroup } from '@hearsay/runtime/system/processes';
import { type CpuLoad, spinningCpuShare } from '../../history/run-event.js';
import { DiskAccount, DiskMeter } from './disk-meter.js';
import { CpuLoadMeter, exceededLimit, type Limits } from './limits.js';
import { hasProcessTable, lowerPriority, setSessionPriority } from './process-table.js';
import { ProcessTracker } from './process-tracker.js';
import { nextPoll } from './shared-timer.js';
import { Watchdog } from './watchdog.js';

/** The files that a confined program needs besides the submission and the machine's tools. */
export interface FileNeeds {
  /** Working directory; data written there counts towards the disk limit. */
  readonly folder: string;
  readonly readable?: readonly string[];
  readonly writable?: readonly string[];
}

export interface Launch {
  readonly command: readonly string[];
  readonly environment: Readonly<Record<string, string>>;
  /** A build runs to completion, and only its success matters. */
  readonly isBuild?: boolean | undefined;
}

/** Keeps the programs of one submission in their folders (confinement/confined.ts). */
export interface Confinement {
  /** Plain data, from which another process can create the same confinement. */
  readonly method: { readonly kind: string };
  /** What it cannot prevent on this machine. */
  readonly warnings: readonly string[];
  confine(launch: Launch, needs: FileNeeds): Launch;
  /** Where all programs of the submission can write, besides their own folders. */
  sharedFolders(): string[];
}

export interface SandboxCommand extends FileNeeds {
  /** Words, with all placeholders filled in. */
  readonly command: readonly string[];
  readonly limits: Limits;
  /**
   * File that receives its output, preferably outside its folder, where it would count towards the
   * limit.
   */
  readonly output: string;
}

export interface SupervisedNode {
  /** Data written below it counts towards the disk limit. */
  readonly folder: string;
  readonly limits: Limits;
  /** The node exceeded a limit, described in words, and is being killed. */
  onLimitExceeded(limit: string): void;
  /** It is called about once a second, if the system provides the data. */
  onLoad(load: CpuLoad): void;
  /** Whether it has started up. A compiler, or a program that is loading, does not spin. */
  isUp(): boolean;
}

/** What the running nodes, and the processes that watch them, take of the machine. */
export interface Usage {
  readonly nodes: number;
  /** The processors that they want. */
  readonly processors: number;
}

/** Scans are frequent enough to catch a program that allocates a gigabyte per second. */
const scanIntervalMs = 250;
/** Scans are more frequent while a node is ending, so that callers do not wait long. */
const urgentScanIntervalMs = 20;
/** How long the last scan may be reused for queries. */
const scanValidMs = 100;
/** Nodes that are nearly idle cannot write much, and starting `du` costs more than they do. */
const diskCheckIntervalMs = { busy: 1_000, idle: 5_000 };
const idleShare = 0.1;
/**
 * Incomplete scans without a process of the node, after which it counts as ended: on a busy
 * machine, unrelated processes exit during every scan.
 */
const emptyScansMax = 20;

/**
 * After this many seconds of spinning, a node's priority is lowered, so that spinning programs
 * do not slow down the lab and the other nodes. Pausing them would do harm: after SIGCONT, a socket
 * call with a timeout fails with EINTR, which a correct program may take for a dead neighbor.
 */
const busyReportsMax = 3;
/** The share of a processor that a node takes from others once its priority is low. */
const loweredShare = 0.1;

/** What the supervisor knows about the processes of one node. */
class SupervisedEntry {
  processes: ProcessEntry[] = [];
  isEnding = false;
  /** Whether each of its processes is killed as soon as it is found. */
  mustDie = false;
  emptyScans = 0;
  readonly loadMeter = new CpuLoadMeter();
  /** Rises with each report that shows it spinning, and falls with each other. */
  busyReports = 0;
  hasLowSession = false;

  constructor(
    /** PID of the first process, and also its process group and session. */
    readonly leaderPid: number,
    readonly supervised: SupervisedNode,
    readonly disk: DiskAccount,
  ) {}
}

export class ProcessSupervisor {
  readonly disk = new DiskMeter(() => this.confinement?.sharedFolders() ?? []);
  private readonly tracker = new ProcessTracker();
  private readonly watchdog = new Watchdog(this.tracker.marker);
  private readonly entries = new Map<number, SupervisedEntry>();
  /** Processes of the lab that supervise nodes themselves, by process group. */
  private readonly adopted = new Map<number, { usage: Usage }>();
  private nodeCount = 0;
  private timer: NodeJS.Timeout | undefined;
  private lastScanMs = 0;
  private lastDiskCheckMs = 0;

  /**
   * @param confinement is left out for the user's own programs.
   * @param runOutside is given in a namespace, and runs a command with the machine's network.
   */
  constructor(
    readonly confinement?: Confinement,
    readonly runOutside?: (command: SandboxCommand) => Promise<string | undefined>,
  ) {}

  /** Includes another process of the lab in `usage`, and kills its group if this one dies. */
  adopt(group: number): { usage: Usage; release(): void } {
    const release = (): void => {
      this.adopted.delete(group);
      this.watchdog.remove(group);
    };
    const entry = { usage: { nodes: 0, processors: 1 }, release };
    this.adopted.set(group, entry);
    this.watchdog.add(group);
    this.watchdog.start();
    return entry;
  }

  /**
   * Starts a node. `spawnFirst` starts its first process, as a session leader and with the given
   * variables, and returns its PID, if there is one. Returns the node's number.
   */
  start(
    supervised: SupervisedNode,
    spawnFirst: (markerVariables: Record<string, string>) => number | undefined,
  ): number {
    this.watchdog.start();
    this.nodeCount += 1;
    const node = this.nodeCount;
    const disk = new DiskAccount(supervised.folder);
    const leaderPid = spawnFirst(this.tracker.markerFor(node));
    if (leaderPid === undefined) return node;
    this.watchdog.add(leaderPid);
    this.tracker.add(leaderPid, node);
    this.entries.set(node, new SupervisedEntry(leaderPid, supervised, disk));
    this.timer ??= setInterval(() => this.enforceLimits(), scanIntervalMs).unref();
    return node;
  }

  /** Returns the process IDs of a node, or none if the system does not list processes. */
  processesOf(node: number): number[] {
    this.scanIfOlderThan(scanValidMs);
    return (this.entries.get(node)?.processes ?? []).map(({ pid }) => pid);
  }

  get usage(): Usage {
    let [nodes, processors] = [this.entries.size, 0];
    for (const { busyReports, loadMeter } of this.entries.values()) {
      processors += busyReports >= busyReportsMax ? loweredShare : Math.min(1, loadMeter.demand);
    }
    for (const { usage } of this.adopted.values()) {
      nodes += usage.nodes;
      processors += usage.processors;
    }
    return { nodes, processors };
  }

  /** SIGKILL also reaches the processes that the node starts in the meantime. */
  signal(node: number, signal: NodeJS.Signals): void {
    const entry = this.entries.get(node);
    if (entry === undefined) return;
    entry.mustDie ||= signal === 'SIGKILL';
    entry.isEnding ||= signal === 'SIGTERM' || entry.mustDie;
    if (!hasProcessTable) signalGroup(entry.leaderPid, signal);
    this.scan({ [node]: signal });
  }

  /** Resolves when none of the node's processes is left. */
  async whenEnded(node: number): Promise<void> {
    if (this.entries.has(node)) this.scan();
    for (let entry = this.entries.get(node); entry; entry = this.entries.get(node)) {
      await nextPoll(urgentScanIntervalMs);
      // Nodes that end together share one scan.
      if (entry.isEnding || entry.emptyScans > 0) this.scanIfOlderThan(urgentScanIntervalMs / 2);
    }
  }

  async close(): Promise<void> {
    const nodes = [...this.entries.keys()];
    for (const node of nodes) this.signal(node, 'SIGKILL');
    await Promise.all(nodes.map((node) => this.whenEnded(node)));
    clearInterval(this.timer);
    this.timer = undefined;
    await this.watchdog.close();
  }

  [Symbol.asyncDispose](): Promise<void> {
    return this.close();
  }

  private scanIfOlderThan(ms: number): void {
    if (performance.now() - this.lastScanMs > ms) this.scan();
  }

  /** Scans all processes, sends these nodes a signal, and removes nodes that have no process. */
  private scan(signals: Readonly<Record<number, NodeJS.Signals>> = {}): void {
    this.lastScanMs = performance.now();
    const seen = new Map<number, ProcessEntry[]>();
    const signaled = new Set<number>();
    const isComplete = this.tracker.scan((process, node) => {
      seen.getOrInsert(node, []).push(process);
      // A process of an ended node must have been hidden until now.
      const signal = (this.entries.get(node)?.mustDie ?? true) ? 'SIGKILL' : signals[node];
      // A process group never spans sessions, and all sessions of a node's processes belong to it.
      if (signal === undefined || signaled.has(process.group)) return;
      signaled.add(process.group);
      signalGroup(process.group, signal);
    });
    for (const [node, entry] of this.entries) {
      entry.processes = seen.get(node) ?? [];
      const isRunning = hasProcessTable
        ? entry.processes.length > 0
        : signalGroup(entry.leaderPid, 0);
      entry.emptyScans = isRunning ? 0 : entry.emptyScans + 1;
      if (isRunning || (!isComplete && entry.emptyScans < emptyScansMax)) continue;
      this.entries.delete(node);
      this.watchdog.remove(entry.leaderPid);
    }
  }

  /** Reports the load of all nodes, and kills those that exceed a limit. */
  private enforceLimits(): void {
    if (this.entries.size === 0) return;
    this.scan();
    const nowMs = performance.now();
    for (const [node, entry] of this.entries) {
      this.reportLoad(entry);
      this.adjustSession(entry);
      const limit = exceededLimit(entry.processes, entry.disk.bytes, entry.supervised.limits);
      if (limit === undefined || entry.mustDie) continue;
      this.signal(node, 'SIGKILL');
      entry.supervised.onLimitExceeded(limit);
    }
    const isIdle = this.entries.values().every((one) => one.loadMeter.demand < idleShare);
    if (nowMs - this.lastDiskCheckMs < diskCheckIntervalMs[isIdle ? 'idle' : 'busy']) return;
    // Prevents a second check before this one has finished.
    this.lastDiskCheckMs = Number.POSITIVE_INFINITY;
    void this.disk.measure([...this.entries.values()]).finally(() => {
      this.lastDiskCheckMs = performance.now();
    });
  }

  private reportLoad(entry: SupervisedEntry): void {
    const load = hasProcessTable ? entry.loadMeter.measure(entry.processes) : undefined;
    if (load === undefined) return;
    const { demand, busiestThread } = entry.loadMeter;
    const isSpinning = demand > spinningCpuShare && entry.supervised.isUp();
    // Linux counts a wait only at its end, so a spinning node may seem calm for a moment.
    const reports = entry.busyReports + (isSpinning ? 1 : -1);
    entry.busyReports = Math.max(0, Math.min(reports, 2 * busyReportsMax));
    if (isSpinning && reports >= busyReportsMax && busiestThread) lowerPriority(busiestThread);
    entry.supervised.onLoad(load);
  }

  private adjustSession(entry: SupervisedEntry): void {
    const isLow = entry.busyReports >= busyReportsMax;
    const [newest] = entry.processes;
    if (newest === undefined || isLow === entry.hasLowSession) return;
    if (setSessionPriority(newest.pid, isLow)) entry.hasLowSession = isLow;
  }
}
