/** The error for a submission that cannot be copied, built or configured. */

import { type Failure, failure, type Result, success } from '@hearsay/common/result';

/** A submission cannot be set up. `fix` tells the user what to change. */
export class SetupError extends Error {
  readonly fix = this.message;

  /** @param place the key of the adapter, or the file, that the problem is in. */
  constructor(problem: string, place?: string) {
    super(place === undefined ? problem : `${place}: ${problem}`);
  }
}

/** Returns a `SetupError` as a failure, and throws any other error again. */
export function setupFailure(error: unknown): Failure<SetupError> {
  if (error instanceof SetupError) return failure(error);
  throw error;
}

/** Runs a function that may throw a `SetupError`, and returns its outcome as a `Result`. */
export function trySetup<T>(setUp: () => T): Result<T, SetupError> {
  try {
    return success(setUp());
  } catch (error) {
    return setupFailure(error);
  }
}
