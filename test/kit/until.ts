/** Waits for a condition. To wait for a value, use `expect.poll`, which has the same patience. */
import { vi } from 'vitest';
import { patienceMs } from './patience.js';

/** A search that throws is tried again, like one that gives undefined or false. */
type Find<T> = () => T | undefined | false;

interface Waiting {
  readonly timeoutMs?: number | undefined;
  /** Gives what a failure should show, such as the output of a process. */
  readonly transcript?: () => string;
}

/** Resolves with the first result. A failure names `what`, or else shows the function's code. */
export function until<T>(find: Find<T>): Promise<T>;
export function until<T>(what: string, find: Find<T>, waiting?: Waiting): Promise<T>;
export async function until<T>(
  what: string | Find<T>,
  find = what as Find<T>,
  { timeoutMs = patienceMs, transcript }: Waiting = {},
): Promise<T> {
  const notYet = new Error('the condition does not hold');
  const attempt = () => {
    const found = find();
    if (found === undefined || found === false) throw notYet;
    return found;
  };
  try {
    return await vi.waitFor(attempt, { timeout: timeoutMs, interval: 5 });
  } catch (cause) {
    throw new Error(`not within ${timeoutMs} ms: ${what}\n${transcript?.() ?? ''}`, { cause });
  }
}
