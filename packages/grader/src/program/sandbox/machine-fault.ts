/**
 * Recognizes that the machine may have ended a program or a build, which must then cost no points.
 * The system's own counts show a lack of memory and attempts to reach the network. The rest is
 * known by the words of Python, Java, C, Go and Node for the system's errors. Such a list is never
 * complete, so the course also tries known good programs (course/known-good.ts).
 */
import { readFileSync } from 'node:fs';
import { freemem, totalmem } from 'node:os';
import { sumOf } from '@hearsay/common/averages';
import { attempt } from '@hearsay/common/result';
import type { ExitStatus } from '@hearsay/runtime/process/running-process';
import { readProc } from '@hearsay/runtime/system/files';

/** Its first line is the cause, which hand-ins can share. The other lines are the evidence. */
export class MachineFault extends Error {
  /** Unlike the class, the code survives the way from an isolated process. */
  readonly code = 'MACHINE_FAULT';

  constructor(cause: string, evidence: readonly string[] = []) {
    super([cause, ...evidence].join('\n'));
  }
}

export function isMachineFault(error: unknown): error is MachineFault {
  return (error as Partial<MachineFault> | undefined)?.code === 'MACHINE_FAULT';
}

const addressPattern = /EADDRINUSE|address (is )?already in use|WinError 10048/i;
const diskPattern = /ENOSPC|EDQUOT|no space left on device|disk quota exceeded/i;
const processPattern =
  /(fork|thread|spawn|clone|exec).*(EAGAIN|temporarily unavailable)|can't start new thread|unable to create (new )?native thread|failed to create new OS thread/i;
const memoryPattern =
  /ENOMEM|cannot allocate memory|memory exhausted|insufficient memory for the java|errno = ?12/i;
/** `bin/confine.sh` prints this. */
const sandboxFault = 'the sandbox could not be set up';

/** If more of the memory is free, a program that got none had asked for too much. */
const fullMemoryShare = 0.1;

/** The files in which Linux counts the processes that it killed for lack of memory. */
const killCountFiles = ['/proc/vmstat', '/sys/fs/cgroup/memory.events'];

/** Whether a program reports that it could not listen on its port. */
export function reportsPortInUse(text: string): boolean {
  return addressPattern.test(text);
}

/** What the machine lacked, by the last words of a program; undefined if it was not the machine. */
export function machineFaultIn(
  text: string,
  freeMemoryShare: number = freemem() / totalmem(),
): string | undefined {
  if (reportsPortInUse(text)) return 'a port was in use';
  if (text.includes(sandboxFault)) return sandboxFault;
  if (diskPattern.test(text)) return 'the disk was full';
  if (processPattern.test(text)) return 'the machine could start no more processes';
  if (memoryPattern.test(text) && freeMemoryShare < fullMemoryShare) return 'the memory was full';
  return undefined;
}

/** How many processes the system has killed for lack of memory; 0 if it does not tell. */
export function memoryKills(): number {
  return sumOf(killCountFiles, (file) => {
    const text = attempt(() => readFileSync(file, 'latin1')) ?? '';
    return Number(/^oom_kill (\d+)$/m.exec(text)?.[1] ?? 0);
  });
}

/** Whether a program, or the one that its shell ran, has ended by SIGKILL. */
export function isKill({ code, signal }: Pick<ExitStatus, 'code' | 'signal'>): boolean {
  return signal === 'SIGKILL' || code === 137;
}

/** How a shell, `env`, `nice` and make report a command that is in no folder of PATH. */
const missingCommandPatterns = [
  /(?:^|: )([\w+.-]+): (?:command )?not found$/im,
  /^(?:\S*env|nice): ['‘]?([\w+.-]+)['’]?: No such file or directory$/m,
  /^g?make\S*: ([\w+.-]+): No such file or directory\n.*Error 127$/m,
];

/** The command that a script has called, and that this machine lacks. */
export function missingCommandIn(text: string): string | undefined {
  return missingCommandPatterns.map((pattern) => pattern.exec(text)?.[1]).find(Boolean);
}

/** The words of Maven, Gradle, npm, pip, Cargo, Go, NuGet, curl and Git for a failed download. */
const downloadPattern = new RegExp(
  [
    /could not (transfer|find) artifact|could not be resolved|could not (GET|HEAD) 'http/,
    /^npm (error|ERR!) (network|code E(\d{3}|CONN|TIMEDOUT|NOTFOUND|AI_AGAIN))/,
    /no matching distribution found|connection broken by|HTTP error \d{3} while getting/,
    /failed to (download|get `.*` as a dependency)|error NU1[13]01/,
    /: (reading|Get) "?https?:|go: download go\S+ .*toolchain not available/,
    /^curl: \(\d+\)|^wget: |fatal: unable to access|could not resolve host/,
  ]
    .map(({ source }) => source)
    .join('|'),
  'i',
);
/** A compiler quotes the student's own line like this. */
const quotedSourcePattern = /^\s*\d+ \|/;

/** The first line of a build's output that reports a failed download. */
export function failedDownloadIn(lines: readonly string[]): string | undefined {
  return lines.find((line) => downloadPattern.test(line) && !quotedSourcePattern.test(line));
}

/** How many connections and datagrams have found no receiver in this network namespace. */
export function failedConnections(): number {
  const rows = readProc('net/snmp').split('\n');
  // Each protocol has a row of names, followed by a row of numbers.
  const counts = rows.flatMap((row, at) => {
    const column = row.split(' ').findIndex((name) => /^(AttemptFails|NoPorts)$/.test(name));
    return column < 0 ? [] : rows[at + 1]?.split(' ')[column];
  });
  const ofIpv6 = readProc('net/snmp6').match(/(?<=^(Ip6OutNoRoutes|Udp6NoPorts)\s+)\d+/gm) ?? [];
  return sumOf([...counts, ...ofIpv6], Number);
}
