/**
 * The outcome of reading input from the network or a file. Such functions return a Result and never
 * throw.
 */
export type Result<T, E> = { readonly ok: true; readonly value: T } | Failure<E>;

export interface Failure<E> {
  readonly ok: false;
  readonly error: E;
}

/** A line of a file that cannot be read. */
export interface LineProblem {
  /** Lines are counted from 1. A problem of the whole file has its last line. */
  readonly line: number;
  /** The line, cut to `quotedCharactersMax`. */
  readonly text: string;
  /** Tells the user what to do. */
  readonly fix: string;
}

export function success<T>(value: T): { readonly ok: true; readonly value: T } {
  return { ok: true, value };
}

export function failure<E>(error: E): Failure<E> {
  return { ok: false, error };
}

/**
 * Returns what `work` returns, or undefined if it throws. Use it only where a failure is expected
 * and its cause makes no difference, as when a process in /proc may have exited.
 */
export function attempt<T>(work: () => T): T | undefined {
  try {
    return work();
  } catch {
    return undefined;
  }
}
