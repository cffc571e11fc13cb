/** Reads the errors that Node throws when the operating system refuses a call. */

/** The code of a system error, such as `ENOENT`. Any other error is returned as text. */
export function codeOf(error: unknown): string {
  return (error as NodeJS.ErrnoException).code ?? `${error}`;
}

/** Runs `work`. Returns the code of the error that it throws, or undefined if it succeeds. */
export function errorCodeOf(work: () => unknown): string | undefined {
  try {
    work();
    return undefined;
  } catch (error) {
    return codeOf(error);
  }
}

/** The message of a system error, without the system call and the path that Node appends. */
export function describeError(error: unknown): string {
  return (error as Error).message.replace(/, \w+( '.*')?$/, '');
}
