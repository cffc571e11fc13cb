/**
 * One timer for all that poll at the same interval. Waking a process costs more than a poll does,
 * and dozens of scenarios poll the output of each of their nodes.
 */
import { setTimeout as elapsed } from 'node:timers/promises';

const ticks = new Map<number, Promise<unknown>>();

/** Resolves within this time. */
export function nextPoll(intervalMs: number): Promise<unknown> {
  const tick = ticks.get(intervalMs) ?? elapsed(intervalMs).then(() => ticks.delete(intervalMs));
  ticks.set(intervalMs, tick);
  return tick;
}
