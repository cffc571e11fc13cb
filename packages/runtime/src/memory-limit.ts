/** How much memory a peer may fill in this process. */
import { getHeapStatistics } from 'node:v8';
import { LIMITS } from '@hearsay/common/limits';

/** That of a 256 MB container, below which the largest messages would not pass. */
const budgetBytesMin = 134_217_728;

/**
 * Node ends a process at the limit of its heap, and a container ends it at its own. The other half
 * of a container is for Node itself, the program and the garbage.
 */
export function memoryBudgetBytes(): number {
  // Bun has no such limit, and reports a multiple of what it uses.
  const heapBytes = process.versions.bun ? Infinity : getHeapStatistics().heap_size_limit;
  const containerBytes = process.constrainedMemory?.() || Infinity;
  const bytes = Math.min(LIMITS.memoryBudgetBytes, heapBytes || Infinity, containerBytes / 2);
  return Math.floor(Math.max(budgetBytesMin, bytes));
}
