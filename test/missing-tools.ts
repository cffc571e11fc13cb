/** Tests that need more than Node are skipped where that is missing, but never in CI. */
import { spawnSync } from 'node:child_process';
import type { TestContext } from 'vitest';

/** Names the first of the programs that is not installed; undefined if all are. */
export function whyMissing(...programs: string[]): string | undefined {
  const missing = programs.find((program) => spawnSync(program, ['--version']).error);
  return missing && `${missing} is not installed`;
}

/** Does nothing without a reason. .ci/run sets TOOLS_INSTALLED when it has installed all tools. */
export function skipOrFail(context: TestContext, reason: string | undefined): void {
  if (reason === undefined) return;
  if (process.env.TOOLS_INSTALLED) throw new Error(`${reason}, but TOOLS_INSTALLED is set`);
  context.skip(reason);
}
