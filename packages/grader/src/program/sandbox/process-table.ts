/** Reads the process table of Linux from /proc. Other systems have none. */
import { spawnSync } from 'node:child_process';
import {
  closeSync,
  openSync,
  readdirSync,
  readFileSync,
  readlinkSync,
  statSync,
  writeFileSync,
} from 'node:fs';
import { setPriority } from 'node:os';
import { sumOf } from '@hearsay/common/averages';
import { attempt } from '@hearsay/common/result';
import * as entries from '@hearsay/runtime/process/process-entry';
import { system } from '@hearsay/runtime/system/system';

export const hasProcessTable = system.hasProc;

/** Runs submissions where namespaces are forbidden. Distributions give no account this number. */
export const submissionUser = { uid: 60_999, gid: 60_999 } as const;

/** The IDs of all processes, in ascending order; empty if the system does not list them. */
export function processIds(): number[] {
  if (!hasProcessTable) return [];
  const names = withSpareFile(() => readdirSync('/proc')).filter((name) => /^\d+$/.test(name));
  return names.map(Number).sort((a, b) => a - b);
}

/** Returns undefined if the process has exited. It works even if no more files can be opened. */
export function readProcess(pid: number): entries.ProcessEntry | undefined {
  return entries.readProcess(pid, withSpareFile);
}

/** The times are in milliseconds, and count from the start of the thread. */
export interface SchedulingTimes {
  readonly ranMs: number;
  /** Time it was ready to run, but waited for a processor. */
  readonly waitedMs: number;
  /** How often it was given a processor. */
  readonly turns: number;
}

/** Returns the times by thread ID; the map is empty if the system does not provide them. */
export function readSchedulingTimes(pid: number): Map<number, SchedulingTimes> {
  const times = new Map<number, SchedulingTimes>();
  for (const thread of threadsOf(pid)) {
    // The file is gone if the thread has exited.
    const text = attempt(() => readFileSync(`/proc/${pid}/task/${thread}/schedstat`, 'latin1'));
    if (text === undefined) continue;
    const [ranNs = 0, waitedNs = 0, turns = 0] = text.split(' ').map(Number);
    times.set(thread, { ranMs: ranNs / 1e6, waitedMs: waitedNs / 1e6, turns });
  }
  return times;
}

/** The processor time that the processes have used, including that of their ended children. */
export function cpuSecondsOf(pids: readonly number[]): number {
  return sumOf(pids, (pid) => readProcess(pid)?.cpuWithChildrenSeconds ?? 0);
}

/** Whether a thread of the process runs, or waits for a processor or the disk. */
export function isRunnable(pid: number): boolean {
  return threadsOf(pid).some((thread) => {
    const text = attempt(() => readFileSync(`/proc/${pid}/task/${thread}/stat`, 'utf8')) ?? '';
    return /^\) [RD]/.test(text.slice(text.lastIndexOf(')')));
  });
}

function threadsOf(pid: number): number[] {
  // The folder is gone if the process has exited.
  return attempt(() => readdirSync(`/proc/${pid}/task`).map(Number)) ?? [];
}

/** Returns undefined if this user may not read it. */
export function readEnvironment(pid: number): Buffer | undefined {
  const path = `/proc/${pid}/environ`;
  return attempt(() => readFileSync(path)) ?? readAsOwner(['/bin/cat'], path);
}

/** The digits of a process's soft limit on file locks; empty if it has none. */
export function readLockLimit(pid: number): string {
  const text = attempt(() => readFileSync(`/proc/${pid}/limits`, 'latin1')) ?? '';
  return /^Max file locks +(\d+)/m.exec(text)?.[1] ?? '';
}

/** What a process and its ended children have written; 0 if this user may not read that. */
export function writtenBytesOf(pid: number): number {
  const text = attempt(() => readFileSync(`/proc/${pid}/io`, 'latin1')) ?? '';
  return Number(/^wchar: (\d+)/m.exec(text)?.[1] ?? 0);
}

/** The inodes of the process's open sockets. */
export function socketsOf(pid: number): string[] {
  const folder = `/proc/${pid}/fd`;
  // The process may exit, or close a file, in the meantime.
  const names = attempt(() => readdirSync(folder)) ?? [];
  const targets = names.flatMap((name) => attempt(() => readlinkSync(`${folder}/${name}`)) ?? []);
  const listed = targets.join('\n') || String(readAsOwner(['/bin/ls', '-n'], folder) ?? '');
  return listed.match(/(?<=socket:\[)\d+(?=\]$)/gm) ?? [];
}

/** In most containers, even root may not look into the processes of another user. */
function readAsOwner([command = '', ...flags]: string[], path: string): Buffer | undefined {
  if (attempt(() => statSync(path).uid) !== submissionUser.uid) return undefined;
  // A program of that user could freeze the command.
  const options = { env: {}, timeout: 1_000, killSignal: 'SIGKILL' } as const;
  return (
    spawnSync(command, [...flags, path], { ...submissionUser, ...options }).stdout ?? undefined
  );
}

/** Nice values that leave a tenth of the processor time: programs start at 5, sessions at 0. */
const lowThreadPriority = 15;
const lowSessionPriority = 10;

/** Lowers one thread, so that the other threads of its program still answer in time. */
export function lowerPriority(thread: number): void {
  // It may have exited in the meantime.
  attempt(() => setPriority(thread, lowThreadPriority));
}

/**
 * With autogroups (sched(7)), Linux shares the processors between sessions, and the priority of a
 * thread counts only within its session. Returns false if it has to be tried again: Linux accepts
 * ten changes a second from ordinary users.
 */
export function setSessionPriority(pid: number, isLow: boolean): boolean {
  try {
    writeFileSync(`/proc/${pid}/autogroup`, String(isLow ? lowSessionPriority : 0));
    return true;
  } catch (error) {
    return (error as NodeJS.ErrnoException).code !== 'EAGAIN';
  }
}

/** Kept open, to be given up for a moment when there is no other. */
let spareFile = openSpare();

/** Reads files even if no more can be opened, as when a program floods its network. */
function withSpareFile<T>(read: () => T): T {
  try {
    return read();
  } catch (error) {
    if ((error as NodeJS.ErrnoException).code !== 'EMFILE' || spareFile === undefined) throw error;
    closeSync(spareFile);
    try {
      return read();
    } finally {
      spareFile = openSpare();
    }
  }
}

function openSpare(): number | undefined {
  return attempt(() => openSync('/dev/null', 'r'));
}
