/**
 * A problem that the user can fix, such as a missing file. Code outside the pure core throws it
 * from any depth. The command prints the message and ends with exit code 2.
 */
import type { Result } from '@hearsay/common/result';

export class UsageError extends Error {
  /**
   * @param message the cause and the fix.
   * @param namesPlace whether each line begins with a file and a line number, as editors expect.
   *   The name of the command is then not printed before it.
   */
  constructor(
    message: string,
    readonly namesPlace = false,
  ) {
    super(message);
  }
}

/** The value of a result whose error is a sentence for the user. */
export function orThrow<T>(result: Result<T, string>): T {
  if (result.ok) return result.value;
  throw new UsageError(result.error);
}
