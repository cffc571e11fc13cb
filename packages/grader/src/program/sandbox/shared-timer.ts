/**
 * One timer for all that poll at the same interval. Waking a process costs more than a poll does,
 * and dozens of scenarios poll the output of each of their nodes.
 */

const ticks = new Map<number, Promise<unknown>>();

/** Resolves within this time. */
export function nextPoll(intervalMs: number): Promise<unknown> {
  return ticks.getOrInsertComputed(
    intervalMs,
    () => new Promise((resolve) => setTimeout(() => resolve(ticks.delete(intervalMs)), intervalMs)),
  );
}
