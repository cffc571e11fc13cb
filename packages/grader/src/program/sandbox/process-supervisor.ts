/**
 * Supervises the processes of all nodes: it scans the process table regularly, measures what each
 * node uses, and kills nodes that exceed their limits.
 *
 * Invariant: when `whenEnded` resolves, none of the node's processes is left. If the lab itself
 * dies, the watchdog kills them all.
 */

import { type ChildProcess, spawn } from 'node:child_process';
import { join } from 'node:path';
import { attempt } from '@hearsay/common/result';
import type { ProcessEntry } from '@hearsay/runtime/process/process-entry';
import { projectFolder } from '@hearsay/runtime/project-folder';
import { type CpuLoad, spinningCpuShare } from '../../history/run-event.js';
import { CpuLoadMeter, diskUsage, diskUsageIfSmall, exceededLimit, type Limits } from './limits.js';
import { hasProcessTable, lowerPriority, setSessionPriority } from './process-table.js';
import { ProcessTracker } from './process-tracker.js';
import type { OneShotCommand } from './sandboxed-program.js';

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
  resolveEnded = (): void => {};
  readonly ended = new Promise<void>((resolve) => {
    this.resolveEnded = resolve;
  });
  /** Bytes that it has written into its folder. */
  diskBytes = 0;
  readonly loadMeter = new CpuLoadMeter();
  /** Rises with each report that shows it spinning, and falls with each other. */
  busyReports = 0;
  hasLowSession = false;

  constructor(
    /** PID of the first process, and also its process group and session. */
    readonly leaderPid: number,
    readonly supervised: SupervisedNode,
    /** Size of its folder at the last check; undefined before the first check of a large folder. */
    public folderBytes: number | undefined,
  ) {}
}

function signalGroup(group: number, signal: NodeJS.Signals | 0): boolean {
  // It fails if the group has already exited.
  return attempt(() => process.kill(-group, signal)) ?? false;
}

export class ProcessSupervisor {
  private readonly tracker = new ProcessTracker();
  private readonly watchdog = new Watchdog(this.tracker.marker);
  private readonly entries = new Map<number, SupervisedEntry>();
  /** Processes of the lab that supervise nodes themselves, by process group. */
  private readonly adopted = new Map<number, { usage: Usage }>();
  private nodeCount = 0;
  private timer: NodeJS.Timeout | undefined;
  private nextScanMs = 0;
  private lastScanMs = 0;
  private lastDiskCheckMs = 0;

  /** @param runOutside is given in a namespace, and runs a command with the machine's network. */
  constructor(readonly runOutside?: (command: OneShotCommand) => Promise<string | undefined>) {}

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
    const folderBytes = diskUsageIfSmall(supervised.folder);
    const leaderPid = spawnFirst(this.tracker.markerFor(node));
    if (leaderPid === undefined) return node;
    this.watchdog.add(leaderPid);
    this.tracker.add(leaderPid, node);
    this.entries.set(node, new SupervisedEntry(leaderPid, supervised, folderBytes));
    this.scheduleScan();
    return node;
  }

  /** Returns the process IDs of a node, or none if the system does not list processes. */
  processesOf(node: number): number[] {
    if (performance.now() - this.lastScanMs > scanValidMs) this.scan();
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

  signal(node: number, signal: NodeJS.Signals): void {
    const entry = this.entries.get(node);
    if (entry === undefined) return;
    entry.isEnding ||= signal === 'SIGTERM' || signal === 'SIGKILL';
    if (!hasProcessTable) signalGroup(entry.leaderPid, signal);
    const groups = new Set<number>();
    this.scan((process, owner) => {
      // A process group never spans sessions, and all sessions of a node's processes belong to it.
      if (owner !== node || groups.has(process.group)) return;
      groups.add(process.group);
      signalGroup(process.group, signal);
    });
    this.scheduleScan();
  }

  /** Resolves when none of the node's processes is left. */
  whenEnded(node: number): Promise<void> {
    const entry = this.entries.get(node);
    if (entry === undefined) return Promise.resolve();
    this.scan();
    // A node that is ending needs the next scan sooner than it was scheduled.
    this.scheduleScan();
    return entry.ended;
  }

  /** Sends SIGKILL to all processes of a node, including those started in the meantime. */
  end(node: number): Promise<void> {
    const entry = this.entries.get(node);
    if (entry === undefined) return Promise.resolve();
    entry.mustDie = true;
    this.signal(node, 'SIGKILL');
    return entry.ended;
  }

  async close(): Promise<void> {
    await Promise.all([...this.entries.keys()].map((node) => this.end(node)));
    clearTimeout(this.timer);
    this.timer = undefined;
    await this.watchdog.close();
  }

  /** Schedules the next scan, earlier if a node is ending. */
  private scheduleScan(): void {
    const isUrgent = [...this.entries.values()].some(
      ({ isEnding, emptyScans }) => isEnding || emptyScans > 0,
    );
    const delayMs = isUrgent ? urgentScanIntervalMs : scanIntervalMs;
    const dueMs = performance.now() + delayMs;
    // Frequent events must not postpone the next scan forever.
    if (this.timer !== undefined && this.nextScanMs <= dueMs) return;
    clearTimeout(this.timer);
    this.nextScanMs = dueMs;
    this.timer = setTimeout(() => {
      this.timer = undefined;
      this.scan();
      this.enforceLimits();
      if (this.entries.size > 0) this.scheduleScan();
    }, delayMs);
  }

  /** Scans all processes, and removes nodes that have none left. */
  private scan(onProcess: (process: ProcessEntry, node: number) => void = () => {}): void {
    this.lastScanMs = performance.now();
    const seen = new Map<number, ProcessEntry[]>();
    const killed = new Set<number>();
    const isComplete = this.tracker.scan((process, node) => {
      const entry = this.entries.get(node);
      // A process of an ended node must have been hidden until now.
      if ((entry === undefined || entry.mustDie) && !killed.has(process.group)) {
        killed.add(process.group);
        signalGroup(process.group, 'SIGKILL');
      }
      seen.set(node, [...(seen.get(node) ?? []), process]);
      onProcess(process, node);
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
      entry.resolveEnded();
    }
  }

  /** Reports the load of all nodes, and kills those that exceed a limit. */
  private enforceLimits(): void {
    const nowMs = performance.now();
    for (const [node, entry] of this.entries) {
      this.reportLoad(entry);
      this.adjustSession(entry);
      const limit = exceededLimit(entry.processes, entry.diskBytes, entry.supervised.limits);
      if (limit === undefined || entry.mustDie) continue;
      void this.end(node);
      entry.supervised.onLimitExceeded(limit);
    }
    const isIdle = [...this.entries.values()].every((one) => one.loadMeter.demand < idleShare);
    if (nowMs - this.lastDiskCheckMs < diskCheckIntervalMs[isIdle ? 'idle' : 'busy']) return;
    // Prevents a second check before this one has finished.
    this.lastDiskCheckMs = Number.POSITIVE_INFINITY;
    void this.measureDisk().finally(() => {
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

  private async measureDisk(): Promise<void> {
    const entries = [...this.entries.values()];
    const bytes = await diskUsage(entries.map(({ supervised }) => supervised.folder));
    for (const entry of entries) {
      const { folder } = entry.supervised;
      const nowBytes = bytes.get(folder);
      // A folder has no size if measuring it took too long.
      if (nowBytes === undefined) continue;
      // In a shared folder, the data is divided equally between the nodes.
      const nodesInFolder = entries.filter(({ supervised }) => supervised.folder === folder).length;
      entry.diskBytes += (nowBytes - (entry.folderBytes ?? nowBytes)) / nodesInFolder;
      entry.folderBytes = nowBytes;
    }
  }
}

const script = join(projectFolder, 'packages/lab/bin/watchdog.sh');

/**
 * Kills the remaining nodes if the lab itself dies, even by SIGKILL. It is one small process per
 * lab process (`bin/watchdog.sh`).
 */
class Watchdog {
  private child: ChildProcess | undefined;
  private readonly groups = new Set<number>();

  /** @param marker text in the environment of all processes to kill. */
  constructor(private readonly marker: string) {}

  /** Call it before each node starts. */
  start(): void {
    if (this.child !== undefined) return;
    const child = spawn('/bin/sh', [script, this.marker], {
      stdio: ['pipe', 'ignore', 'ignore'],
      detached: true,
      cwd: '/',
    });
    this.child = child;
    // If it dies, perhaps killed by a submission, it is replaced when the next node starts.
    const handleLoss = (): void => {
      if (this.child === child) this.child = undefined;
    };
    child.on('exit', handleLoss).on('error', handleLoss);
    child.stdin?.on('error', handleLoss);
    // It must not keep the lab running.
    child.unref();
    (child.stdin as unknown as { unref?: () => void } | null)?.unref?.();
    for (const group of this.groups) this.add(group);
  }

  /** Adds a process group. */
  add(group: number): void {
    this.groups.add(group);
    this.child?.stdin?.write(`+ ${group}\n`);
  }

  /** Removes a process group, whose number may be reused. */
  remove(group: number): void {
    this.groups.delete(group);
    this.child?.stdin?.write(`- ${group}\n`);
  }

  /** Resolves when the watchdog has exited. */
  async close(): Promise<void> {
    const { child } = this;
    if (child === undefined) return;
    const exited = new Promise((resolve) => child.once('exit', resolve));
    child.ref();
    child.stdin?.end('done\n');
    await exited;
  }
}
