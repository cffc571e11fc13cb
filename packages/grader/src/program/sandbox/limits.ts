/**
 * Resource limits for the nodes of a submission. `ulimit` enforces those of single processes; those
 * of a whole node are checked by scanning its processes.
 */
import type { Adapter } from '../adapters/adapter.js';
import type { ProcessEntry } from './process-table.js';

export type Limits = Adapter['limits'];

const mebibyte = 1_048_576;
/** Unit of `ulimit -f` (POSIX). */
const blockBytes = 512;
/**
 * Added to the file size limit, so that the scan sees the excess before the system ends the
 * process.
 */
const diskSpareMiB = 1;
/** Added to the processor time limit, for the same reason. */
const cpuSpareSeconds = 5;
/**
 * Limit on all processes and threads of this user: more than any lab needs, but low enough to stop
 * a fork bomb.
 */
const userProcessesMax = 8_192;

/**
 * Sets the limits, then replaces itself with the program. Stdout and stderr are merged to keep the
 * order of their lines. If a limit cannot be set, the system's own is already lower. `-u` and `-p`
 * are the same limit in different shells.
 *
 * Programs run at a lower priority than the lab: all their traffic passes through it, and a
 * spinning program would delay the others.
 */
const script = `exec 2>&1
{ ulimit -c 0; ulimit -f "$1"; ulimit -n "$2"; ulimit -t "$3"
ulimit -u "$4" || ulimit -p "$4"; } 2>/dev/null
shift 4
exec nice -n 5 "$@"`;

export function withLimits(command: readonly string[], limits: Limits): string[] {
  const bounds = [
    ((limits.disk + diskSpareMiB) * mebibyte) / blockBytes,
    limits['open-files'],
    limits['cpu-seconds'] + cpuSpareSeconds,
    userProcessesMax,
  ];
  return ['/bin/sh', '-c', script, 'sh', ...bounds.map(String), ...command];
}

function diskLimitText(limits: Limits): string {
  return `more than ${limits.disk} MiB written`;
}

/** Describes the limit that a node exceeds, if any. */
export function exceededLimit(
  processes: readonly ProcessEntry[],
  diskBytes: number,
  limits: Limits,
): string | undefined {
  if (processes.length > limits.processes) return `more than ${limits.processes} processes`;
  const memoryBytes = processes.reduce((sum, one) => sum + one.memoryBytes, 0);
  if (memoryBytes > limits.memory * mebibyte) return `more than ${limits.memory} MiB of memory`;
  if (processes.some(({ cpuSeconds }) => cpuSeconds > limits['cpu-seconds'])) {
    return `more than ${limits['cpu-seconds']} seconds of processor time`;
  }
  return diskBytes > limits.disk * mebibyte ? diskLimitText(limits) : undefined;
}

/** The limit for which the system itself ended the process. */
export function limitExceededBySignal(
  signal: NodeJS.Signals | null,
  limits: Limits,
): string | undefined {
  return signal === 'SIGXFSZ' ? diskLimitText(limits) : undefined;
}
