/**
 * A subcommand of `lab`. It reads its own arguments in the same way as all programs of the project.
 */
import { readCommandLine } from '@hearsay/runtime/cli/command-line';
import type { Program, Settings, Values } from '@hearsay/runtime/cli/settings';

/** One subcommand. */
export interface Subcommand {
  /** The word after `lab`. */
  readonly name: string;
  readonly meaning: string;
  /** Runs it. @param args what follows its name. @returns the exit code. */
  run(args: readonly string[]): Promise<number>;
}

/** Creates a subcommand from its settings and the function that uses them. */
export function defineSubcommand<const S extends Settings>(
  program: Program<S>,
  run: (values: Values<S>, args: readonly string[]) => Promise<number>,
): Subcommand {
  return {
    name: program.name.replace(/^lab /, ''),
    meaning: program.meaning,
    async run(args) {
      const read = readCommandLine(program, args);
      process.stderr.write(read.stderr);
      if (read.kind === 'run') return run(read.values, read.args);
      process.stdout.write(read.stdout);
      return read.code;
    },
  };
}

/** For arguments that name no subcommand. Returns the exit code. */
export function printHelpOrError(program: Program<Settings>, args: readonly string[]): number {
  const read = readCommandLine(program, args.length === 0 ? ['--help'] : args);
  if (read.kind === 'run') return 0;
  (args.length === 0 ? process.stderr : process.stdout).write(read.stdout);
  process.stderr.write(read.stderr);
  return args.length === 0 ? 2 : read.code;
}
