/** Tests that need more than Node are skipped where that is missing. .ci/run then fails. */
import { spawnSync } from 'node:child_process';
import type { TestContext } from 'vitest';

/** Names the first of the programs that is not installed; undefined if all are. */
export function whyMissing(...programs: string[]): string | undefined {
  const missing = programs.find((program) => spawnSync(program, ['--version']).error);
  return missing && `${missing} is not installed`;
}

/** Does nothing without a reason. */
export function skipFor(context: TestContext, reason: string | undefined): void {
  context.skip(reason !== undefined, reason);
}
