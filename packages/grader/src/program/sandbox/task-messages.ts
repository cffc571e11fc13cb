/** The messages between the lab and a process that runs a task in a namespace. */
import type { Usage } from './process-supervisor.js';

/** The functions that run a submission's programs. isolated-process.ts loads them. */
export type TaskName = 'runScenario' | 'findStart' | 'watchProgram';

/** How a call ended. A message would carry an `Error` without its own fields, such as `code`. */
export type Settled = { readonly value: unknown } | { readonly error: object };

export type LabMessage =
  /** `calls` names the functions that the lab carries out for the task. */
  | { kind: 'start'; task: TaskName; data: object; calls: readonly string[] }
  | { kind: 'abort' }
  | { kind: 'reply'; id: number; settled: Settled };

export type TaskMessage =
  | { kind: 'call'; id: number; name: string; values: readonly unknown[] }
  | { kind: 'usage'; usage: Usage }
  | { kind: 'done'; settled: Settled };

export async function settle(call: () => unknown): Promise<Settled> {
  try {
    return { value: await call() };
  } catch (error) {
    const { message, stack, code } = error as NodeJS.ErrnoException;
    return { error: { message, stack, code } };
  }
}

/** Returns the value, or throws the error. */
export function resultOf(settled: Settled): unknown {
  if ('error' in settled) throw Object.assign(new Error(), settled.error);
  return settled.value;
}
