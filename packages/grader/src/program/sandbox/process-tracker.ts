/**
 * Finds out which processes belong to which node, even if they fork, lose their parent, or start a
 * new session. Every node has a marker in its environment and in its limit on file locks, which
 * descendants inherit. Linux shows that limit but no longer enforces it, so no program changes it
 * by chance. Processes are also recognized by parent or session, and stay recognized. Only a
 * process that escapes in all four ways between two scans is lost.
 *
 * Processes older than the lab are ignored, and their environment is not read.
 */

import { randomInt } from 'node:crypto';
import type { ProcessEntry } from '@hearsay/runtime/process/process-entry';
import { processIds, readEnvironment, readLockLimit, readProcess } from './process-table.js';

const markerVariable = 'HEARSAY_LAB';
/** The shell's commands that copy the marker into the limit. Its flag differs between shells. */
export const markingScript = `mark=\${${markerVariable}%.*}\${${markerVariable}#*.}
ulimit -S -w "$mark" || ulimit -S -x "$mark"`;
/**
 * Scans before a process counts as unrelated: between fork and exec, its environment may be empty.
 */
const checksMax = 2;

export class ProcessTracker {
  /** It is unique on this machine. With a node's number behind it, it still fits into a limit. */
  private readonly labNumber = String(randomInt(1e10, 1e11));
  /** Prefix of all markers of this lab. */
  readonly marker = `${markerVariable}=${this.labNumber}.`;
  private readonly tracked = new Map<number, ProcessEntry & { readonly node: number }>();
  /** Number of scans of each unrelated process. */
  private readonly unrelated = new Map<number, number>();
  private readonly startTicks = readProcess(process.pid)?.startTicks ?? 0;

  /** The environment variable for a node's processes. */
  markerFor(node: number): Record<string, string> {
    return { [markerVariable]: `${this.labNumber}.${node}` };
  }

  /**
   * Registers a node's first process, which could not be recognized during exec, when its
   * environment is empty.
   */
  add(pid: number, node: number): void {
    const entry = readProcess(pid);
    if (entry !== undefined) this.tracked.set(pid, { node, ...entry });
  }

  /**
   * Scans all processes, newest first, and reports those of nodes immediately, so that they can be
   * killed before they fork again. Returns false if a new process exited before it could be read,
   * or could not be identified yet: there may be more.
   */
  scan(onProcess: (process: ProcessEntry, node: number) => void): boolean {
    const pids = processIds();
    this.forgetEnded(new Set(pids));
    let isComplete = true;
    for (const pid of pids.reverse()) {
      if ((this.unrelated.get(pid) ?? 0) >= checksMax) continue;
      const entry = readProcess(pid);
      const node = entry === undefined ? undefined : this.nodeOf(entry);
      if (entry === undefined || node === undefined) {
        // A known unrelated process or zombie does not make the scan incomplete.
        isComplete &&= this.unrelated.has(pid);
        this.markUnrelated(pid);
      } else {
        this.unrelated.delete(pid);
        this.tracked.set(pid, { node, ...entry });
        onProcess(entry, node);
      }
    }
    return isComplete;
  }

  private markUnrelated(pid: number): void {
    this.tracked.delete(pid);
    this.unrelated.set(pid, (this.unrelated.get(pid) ?? 0) + 1);
  }

  private forgetEnded(runningPids: ReadonlySet<number>): void {
    for (const known of [this.tracked, this.unrelated]) {
      for (const pid of known.keys()) if (!runningPids.has(pid)) known.delete(pid);
    }
  }

  private nodeOf(entry: ProcessEntry): number | undefined {
    if (entry.startTicks < this.startTicks || entry.pid === process.pid) return undefined;
    const known = this.tracked.get(entry.pid);
    if (known?.startTicks === entry.startTicks) return known.node;
    return this.nodeByFamily(entry) ?? this.nodeByLimit(entry.pid) ?? this.nodeByMarker(entry.pid);
  }

  private nodeByLimit(pid: number): number | undefined {
    const limit = readLockLimit(pid);
    return limit.startsWith(this.labNumber)
      ? Number(limit.slice(this.labNumber.length))
      : undefined;
  }

  private nodeByMarker(pid: number): number | undefined {
    const environment = readEnvironment(pid);
    const at = environment?.indexOf(this.marker) ?? -1;
    if (environment === undefined || at < 0) return undefined;
    return Number.parseInt(environment.toString('latin1', at + this.marker.length), 10);
  }

  private nodeByFamily(entry: ProcessEntry): number | undefined {
    const parent = this.tracked.get(entry.parent);
    if (parent !== undefined) return parent.node;
    for (const { node, session } of this.tracked.values())
      if (session === entry.session) return node;
    return undefined;
  }
}
