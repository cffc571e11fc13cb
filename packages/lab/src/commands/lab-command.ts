/** What the subcommands of `lab` share. */
import { count, type Options } from '@hearsay/common/options/builders';
import { randomSeedMax } from '@hearsay/common/options/node-options';
import type { Result } from '@hearsay/common/result';
import { formatProblem, type Problem } from '@hearsay/grader/yaml/problem';
import { type Command, command, type Job } from '@hearsay/runtime/cli/command';
import type { Program } from '@hearsay/runtime/cli/command-line';
import { UsageError } from '@hearsay/runtime/cli/usage-error';

/** A command whose messages begin with `lab:`. */
export function labCommand<O extends Options>(program: Program<O>, job: Job<O>): Command {
  return command(program, job, 'lab');
}

/** The content of a YAML file. Throws a {@link UsageError} with a line for each of its problems. */
export function loaded<T>(result: Result<T, readonly Problem[]>): T {
  if (result.ok) return result.value;
  throw new UsageError(result.error.map(formatProblem).join('\n'), true);
}

export const rngOption = count('--rng N', '1', [0, randomSeedMax, 7], {
  help: 'random seed',
});
