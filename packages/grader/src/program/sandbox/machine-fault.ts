/**
 * Recognizes that the machine ended a program: a port was in use, or memory, processes or disk
 * space had run out. The system's own count shows programs that were killed for lack of memory; the
 * rest is known by the words of Python, Java, C, Go and Node for the system's errors.
 */
import { readFileSync } from 'node:fs';
import { freemem, totalmem } from 'node:os';
import { attempt } from '@hearsay/common/result';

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
  const counts = killCountFiles.map((file) => {
    const text = attempt(() => readFileSync(file, 'latin1')) ?? '';
    return Number(/^oom_kill (\d+)$/m.exec(text)?.[1] ?? 0);
  });
  return counts.reduce((sum, one) => sum + one, 0);
}
