/** How much memory a peer may fill in this process. */
import { totalmem } from 'node:os';
import { getHeapStatistics } from 'node:v8';
import { resourceLimits } from 'node:worker_threads';
import { LIMITS, type Limits } from '@hearsay/common/limits';
import { attempt } from '@hearsay/common/result';
import { controlGroupBytes } from './system/control-groups.js';

const mebibyte = 1_048_576;
/** Buffers are not on the heap, so a smaller heap than this leaves them the same room. */
const roomyHeapBytes = 128 * mebibyte;
/** The reserves of the shares take half of this. */
const budgetBytesMin = 64 * mebibyte;
/** The size of a semi-space in the V8 of Node 26, unless a flag sets it or the machine is small. */
const usualSemiBytes = 32 * mebibyte;

export interface MemoryFacts {
  /** The memory of the machine, or of the container if that is less. */
  readonly systemBytes: number;
  /** V8's limit for both generations of its heap. */
  readonly heapLimitBytes: number;
  /** The options of Node. A later one overrides an earlier one. */
  readonly flags: string;
  readonly workerOldMb?: number | undefined;
}

export function memoryLimits() {
  // Deno would prompt the user for the permissions.
  const permissions = Reflect.get(globalThis, 'Deno')?.permissions;
  const ask = <T>(name: string, question: () => T) =>
    permissions && permissions.querySync({ name }).state !== 'granted'
      ? undefined
      : attempt(question);
  const sizes = [process.constrainedMemory(), ask('sys', totalmem), ask('read', controlGroupBytes)];
  return memoryLimitsFor({
    systemBytes: Math.min(...sizes.map((bytes) => bytes || Infinity)),
    // Bun has no such limit, and reports a multiple of what it uses.
    heapLimitBytes: (!process.versions.bun && getHeapStatistics().heap_size_limit) || Infinity,
    flags: [ask('env', () => process.env.NODE_OPTIONS), ...process.execArgv].join(' '),
    workerOldMb: resourceLimits?.maxOldGenerationSizeMb,
  });
}

/**
 * Node ends a process at the limit of its heap, and a container ends it at its own. The other half
 * of a container is for Node itself, the program and the garbage.
 */
export function memoryLimitsFor(
  facts: MemoryFacts,
): Pick<Limits, 'memoryBudgetBytes' | 'heapBytes'> {
  const heapBytes = Number.isFinite(facts.heapLimitBytes)
    ? Math.floor(oldGenerationBytes(facts))
    : LIMITS.heapBytes;
  const bytes = Math.min(Math.max(heapBytes, roomyHeapBytes), facts.systemBytes / 2);
  return { memoryBudgetBytes: Math.floor(Math.max(budgetBytesMin, bytes)), heapBytes };
}

/** Lasting objects cannot stay in the young generation, and no function tells its size. */
function oldGenerationBytes(facts: MemoryFacts): number {
  const { systemBytes, heapLimitBytes, flags, workerOldMb = Infinity } = facts;
  const flagBytes = (space: string) => {
    const pattern = new RegExp(`-max[-_]${space}[-_]space[-_]size["']?[= ]["']?(\\d+)`, 'g');
    return Number([...flags.matchAll(pattern)].at(-1)?.[1]) * mebibyte;
  };
  // The young generation has three semi-spaces, whose size V8 rounds up to a power of two.
  const semiBytes = 2 ** Math.ceil(Math.log2(flagBytes('semi')));
  const youngBytesMax = 3 * (semiBytes || usualSemiBytes);
  // The program may have changed NODE_OPTIONS for its children, so the flag must fit the limit.
  const oldBytes = flagBytes('old');
  if (oldBytes < heapLimitBytes && oldBytes >= heapLimitBytes - youngBytesMax) return oldBytes;
  if (workerOldMb * mebibyte < heapLimitBytes) return workerOldMb * mebibyte;
  // By default, V8 gives the young generation less on a small machine.
  const youngBytes = semiBytes ? youngBytesMax : Math.min(youngBytesMax, (3 * systemBytes) / 64);
  return youngBytes < heapLimitBytes ? heapLimitBytes - youngBytes : heapLimitBytes / 2;
}
