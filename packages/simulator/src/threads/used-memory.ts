/** The memory that a thread needs, measured after a garbage collection. */
import { setFlagsFromString } from 'node:v8';
import { runInNewContext } from 'node:vm';

setFlagsFromString('--expose-gc');
/** Node provides the collector only in contexts created after the flag is set. */
const collectGarbage = runInNewContext('gc') as () => void;

/** Bytes of JavaScript objects, of the buffers outside the heap, and of both. */
export function usedBytes(): {
  readonly heap: number;
  readonly buffers: number;
  readonly all: number;
} {
  // Buffers that the first collection finds unused are freed when the second begins.
  collectGarbage();
  collectGarbage();
  const { heapUsed, arrayBuffers } = process.memoryUsage();
  return { heap: heapUsed, buffers: arrayBuffers, all: heapUsed + arrayBuffers };
}
