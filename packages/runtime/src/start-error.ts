/** Why a node cannot start. A command prints it and exits; the library rejects with it. */

import type { Result } from '@hearsay/common/result';
import { UsageError } from './cli/usage-error.js';

type StartErrorCode =
  | 'INVALID_OPTION'
  | 'INVALID_CONFIG'
  | 'INVALID_FILE'
  | 'UNKNOWN_HOST'
  | 'ADDRESS_IN_USE'
  | 'CANNOT_LISTEN';

export class StartError extends UsageError {
  /** @param message one line with the cause and the fix. */
  constructor(
    readonly code: StartErrorCode,
    message: string,
  ) {
    super(message);
  }
}

export function valueOrThrow<T>(result: Result<T, string>, code: StartErrorCode): T {
  if (result.ok) return result.value;
  throw new StartError(code, result.error);
}

/** Ends a command with exit code 2 if this step of its start fails. */
export async function orExit<T>(program: string, step: Promise<T>): Promise<T> {
  try {
    return await step;
  } catch (error) {
    if (!(error instanceof UsageError)) throw error;
    process.stderr.write(`${program}: ${error.message}\n`);
    process.exit(2);
  }
}
