/** The threads on which `lab sim`, `lab study` and `lab fuzz` run their simulations. */
import { availableParallelism } from 'node:os';
import { count, described } from '@hearsay/common/options/builders';
import type { Cli } from '@hearsay/runtime/cli/command';
import { WorkerPool } from '@hearsay/simulator/threads/worker-pool';

const allProcessors = described('one for each processor', availableParallelism());

export const threadsOption = count('--threads N', allProcessors, [1, 512, 4], {
  help: 'number of threads',
});

/** Starts threads that end with the command, or at once when Ctrl-C aborts the returned signal. */
export function startThreads(cli: Cli, threads: number, timeoutMs?: number) {
  const signal = cli.catchInterrupt();
  const pool = new WorkerPool(threads, timeoutMs);
  signal.addEventListener('abort', () => void pool.close());
  cli.atEnd(() => pool.close());
  return { pool, signal };
}
