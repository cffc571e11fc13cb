/** Runs a command that has subcommands, such as `lab` or `course`, and then ends the process. */
import { type Command, printHelpOrError } from '@hearsay/runtime/cli/command';
import type { Program } from '@hearsay/runtime/cli/command-line';

/** The commands are loaded on demand, since all of their libraries together take half a second. */
export type Subcommands = Readonly<
  Record<string, readonly [summary: string, load: () => Promise<Command>]>
>;

/** A package that has only some of the subcommands. */
interface Part {
  readonly name: string;
  readonly commands: readonly string[];
}

export async function runSubcommand(
  program: Pick<Program, 'name' | 'summary' | 'examples' | 'headings'>,
  subcommands: Subcommands,
  part: Part | undefined,
): Promise<never> {
  const included = part?.commands ?? Object.keys(subcommands);
  const typed = process.argv.slice(2);
  // `lab help start` is `lab start --help`.
  const args = typed[0] === 'help' ? [...typed.slice(1, 2), '--help'] : typed;
  const [name = '', ...rest] = args;
  const load = Object.hasOwn(subcommands, name) ? subcommands[name]?.[1] : undefined;
  if (load === undefined) {
    const commands = Object.fromEntries(included.map((one) => [one, subcommands[one]?.[0] ?? '']));
    process.exitCode = printHelpOrError({ ...program, commands, options: {} }, args);
  } else if (included.includes(name)) {
    process.exitCode = await (await load()).run(rest);
  } else {
    const quoted = (one: string) => `\`${program.name} ${one}\``;
    const problem = `this ${part?.name} has only ${included.map(quoted).join(' and ')}`;
    process.stderr.write(`${program.name}: ${problem}: install Hearsay to use ${quoted(name)}\n`);
    process.exitCode = 2;
  }
  return exitAfterOutput();
}

/**
 * Node can wait forever in a busy loop for connections that were reset while they closed.
 * So the process exits here, after its output has been written.
 */
export async function exitAfterOutput(): Promise<never> {
  const outputs = [process.stdout, process.stderr];
  // If a reader has gone (`| head`), there is nothing left to wait for, and the exit code stays.
  for (const out of outputs) out.on('error', () => {});
  await Promise.all(outputs.map((out) => new Promise((resolve) => out.write('', resolve))));
  process.exit();
}
