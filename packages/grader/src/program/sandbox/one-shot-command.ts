/** Runs a command to completion, such as a compiler or a key generator. */

import { programEnvironment } from './environment.js';
import type { Limits } from './limits.js';
import type { ProcessSupervisor } from './process-supervisor.js';
import { SandboxedProgram } from './sandboxed-program.js';

/** Some compilers are slow. */
const commandTimeoutMs = 120_000;
/** The first lines of output contain the cause of an error. */
const linesMax = 12;

export interface OneShotCommand {
  /** Words, with all placeholders filled in. */
  readonly command: readonly string[];
  /** Working directory. */
  readonly folder: string;
  readonly limits: Limits;
  /** File that receives the output. */
  readonly output: string;
}

/**
 * Returns the output if the command failed, otherwise undefined. Throws if the machine lacks
 * resources.
 *
 * @param signal kills the command.
 */
export async function runOneShotCommand(
  command: OneShotCommand,
  supervisor: ProcessSupervisor,
  signal?: AbortSignal,
): Promise<string | undefined> {
  const lines: string[] = [];
  const program = new SandboxedProgram(
    { ...command, answers: [], environment: programEnvironment() },
    supervisor,
    {
      onLine: ({ text }) => lines.length < linesMax && lines.push(text),
      onLimitExceeded: (limit) => lines.push(`it used ${limit}: raise \`limits\` in the adapter`),
    },
  );
  if (program.pid === undefined) {
    await program.exited;
    throw new Error(`no process could be started for ${command.command[0]}: ${lines.join('\n')}`);
  }
  const kill = (): void => program.kill();
  const timer = setTimeout(kill, commandTimeoutMs);
  signal?.addEventListener('abort', kill);
  if (signal?.aborted) kill();
  const { code } = await program.exited;
  signal?.removeEventListener('abort', kill);
  clearTimeout(timer);
  return code === 0 ? undefined : lines.join('\n');
}
