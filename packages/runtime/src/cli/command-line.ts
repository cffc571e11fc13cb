/**
 * Parses command lines for all programs. A flag takes precedence over its environment variable
 * (`--gossip-interval` over `HEARSAY_GOSSIP_INTERVAL`), and the variable over the default. Errors
 * go to stderr with a suggestion, and the exit code is 2. A value that another replaces is named in
 * a warning.
 */

import { escapeControlCharacters } from '@hearsay/common/control-characters';
import type { Option, Options, Values } from '@hearsay/common/options/builders';
import {
  Command,
  CommanderError,
  Option as CommanderOption,
  InvalidArgumentError,
} from 'commander';
import { asStarted, helpCommand } from '../process/typed-command.js';
import { version } from '../version.js';
import { isPastedFlag, type KnownFlag, suggestReplacement, suggestValue } from './did-you-mean.js';
import { descriptionOf, helpColumns, helpRows, shortHelp } from './short-help.js';
import { wrap } from './wrap.js';

export interface Program<O extends Options = Options> {
  readonly name: string;
  readonly summary: string;
  /** Command lines, each with what it does. The help spells them like its usage line. */
  readonly examples: Readonly<Record<string, string>>;
  /**
   * The positional arguments; without this, none are accepted. The usage is `FILE` for one,
   * `FILE...` for several, and stands in square brackets if they may be left out.
   */
  readonly args?: { readonly usage: string; readonly help: string };
  /** Subcommands, such as `keygen`, each with its summary. */
  readonly commands?: Readonly<Record<string, string>>;
  /** The headings of the groups of subcommands, by the first subcommand of each. */
  readonly headings?: Readonly<Record<string, `${string}:`>>;
  readonly options: O;
  /** The flags that `-h` shows if the whole help is too long. Default: the first that fit. */
  readonly commonFlags?: readonly string[];
  /** Paragraphs of the help, between the options and the examples. */
  readonly notes?: readonly string[];
}

/** The parsed values, or text to print before exiting. */
export type CommandLine<O extends Options> =
  | {
      readonly kind: 'run';
      readonly values: Values<O>;
      /** The names of the options that a flag or a variable has set. */
      readonly setByUser: readonly string[];
      readonly args: readonly string[];
      /** Warnings. */
      readonly stderr: string;
    }
  | {
      readonly kind: 'exit';
      readonly code: 0 | 2;
      readonly stdout: string;
      readonly stderr: string;
    };

/**
 * Parses a command line and the environment.
 * @param args the words after the program's name.
 */
export function readCommandLine<O extends Options>(
  program: Program<O>,
  args: readonly string[],
): CommandLine<O> {
  const output = { stdout: '', stderr: '' };
  const command = createCommand(program)
    .configureOutput({
      writeOut: (text) => {
        output.stdout += text;
      },
      writeErr: (text) => {
        output.stderr += text;
      },
      outputError: (text, write) => {
        const lines = text
          .replace(/^error:/, `${program.name}:`)
          .replace(/option '.*?(--[\w-]+) (<.+>)' argument missing/, '$1 needs a value: $1 $2')
          .replace(/( (?:argument|value) '.{200}).+?(' (?:from env \S+ )?is invalid)/s, '$1…$2')
          .split('\n');
        write(lines.map(escapeControlCharacters).join('\n'));
      },
    })
    .exitOverride();
  // Help must work even if an environment variable is invalid.
  const readsVariables = !args.includes('--help') && !args.includes('-h');
  const rows = Object.entries(program.options).map(([name, option]) => {
    const texts = new Map<string, unknown>();
    const added = toCommander(option, texts);
    const variable = variableOf(option.flag);
    const isSet = option.isForSecurity ? variable in process.env : Boolean(process.env[variable]);
    if (readsVariables && isSet) added.env(variable);
    if (option.heading !== undefined) command.optionsGroup(option.heading);
    command.addOption(added);
    return { name, option, texts, added };
  });
  command.optionsGroup('Options:').version(version, '--version', 'print the version');
  try {
    command.parse(args, { from: 'user' });
    const given = parseArgs(program, command, args);
    const values = rows.map(({ name, option, added, texts }) => {
      const isGivenList = option.kind === 'list' && texts.size > 0;
      return [name, isGivenList ? [...texts.values()].flat() : valueIn(command, option, added)];
    });
    const stderr = rows
      .flatMap(({ option, texts }) => replacementWarning(option, [...texts.keys()]) ?? [])
      .map((line) => `${program.name}: ${escapeControlCharacters(line)}\n`)
      .join('');
    const setByUser = rows.flatMap(({ name, added }) => (isSetByUser(command, added) ? name : []));
    return { kind: 'run', values: Object.fromEntries(values), setByUser, args: given, stderr };
  } catch (error) {
    if (!(error instanceof CommanderError)) throw error;
    // A program without options lists only its commands, which are all needed.
    const isLong = rows.length > 0 && output.stdout.split('\n').length - 1 > helpRows;
    if (isLong && args.includes('-h') && !args.includes('--help'))
      output.stdout = shortHelpOf(program, command.usage());
    return { kind: 'exit', code: error.exitCode === 0 ? 0 : 2, ...output };
  }
}

/** Parses this process's command line. Prints help or errors and exits if there are any. */
export function commandLineOrExit<O extends Options>(
  program: Program<O>,
  args: readonly string[] = process.argv.slice(2),
): Values<O> {
  return readOrExit(program, args).values;
}

/** The same, for a program that must know which options the user has set. */
export function readOrExit<O extends Options>(program: Program<O>, args: readonly string[]) {
  const read = readCommandLine(program, args);
  if (read.stderr !== '') process.stderr.write(read.stderr);
  if (read.kind === 'run') return read;
  process.stdout.write(read.stdout);
  process.exit(read.code);
}

export function variableOf(flag: string): string {
  return `HEARSAY_${flag.slice(2).replaceAll('-', '_').toUpperCase()}`;
}

function createCommand(program: Program): Command {
  const command = new Command(asStarted(program.name)).helpCommand(false);
  for (const [name, summary] of Object.entries(program.commands ?? {})) {
    const heading = program.headings?.[name];
    if (heading !== undefined) command.commandsGroup(heading);
    // If it follows an option, `parseArgs` suggests the right order.
    const listed = command.command(name).description(summary).exitOverride();
    listed.allowUnknownOption().allowExcessArguments();
    // Without an action, a program with subcommands would only print its help.
    command.action(() => {});
  }
  if (program.args !== undefined) {
    const { usage, help } = program.args;
    const isOptional = usage.startsWith('[');
    // `parseArgs` reports a missing argument, since Commander's message does not explain it.
    command.argument(isOptional ? usage : `[${usage}]`, help);
    const words = usage.split(' ').map((word) => (word.startsWith('[') ? word : `<${word}>`));
    command.usage(`[options] ${words.join(' ')}`);
  }
  return (
    command
      .description(program.summary)
      .helpOption('-h, --help', 'print this help')
      // Commander would show the parsed default, not `fallbackText`.
      .configureHelp({ optionDescription: (option) => option.description, minWidthToWrap: 16 })
      .addHelpText('after', () => (program.notes ?? []).map(paragraphOf).join('\n'))
      .addHelpText('after', `\nExamples:\n${exampleLines(program).join('\n')}`)
      .addHelpText('after', variablesHelp(program))
      .showHelpAfterError(`(examples and all options: ${helpCommand(`${program.name} --help`)})`)
      // `parseArgs` reports these with a suggestion.
      .allowUnknownOption()
      .allowExcessArguments()
  );
}

function shortHelpOf(program: Program, usage: string): string {
  const all = Object.values(program.options);
  const common = program.commonFlags?.flatMap((name) => all.filter(({ flag }) => flag === name));
  const examples = Object.fromEntries(Object.entries(program.examples).slice(0, 1));
  const example = exampleLines({ ...program, examples });
  return shortHelp({ ...program, usage, options: common ?? all, example });
}

function paragraphOf(text: string): string {
  return `\n${wrap(text, helpColumns).join('\n')}`;
}

function variablesHelp({ options }: Program): string {
  const [first] = Object.values(options);
  if (first === undefined) return '';
  const example = `${variableOf(first.flag)} for ${first.flag}`;
  return `\nAn environment variable sets an option too: ${example}.\n`;
}

/** Aligns descriptions beside the commands, or puts them below if a line would be too wide. */
function exampleLines({ examples }: Program): string[] {
  const rows = Object.entries(examples).map(([typed, does]) => ({
    command: helpCommand(typed),
    does,
  }));
  const width = Math.max(...rows.map(({ command }) => command.length));
  const beside = rows.map(({ command, does }) => `  ${command.padEnd(width)}  ${does}`);
  if (beside.every((line) => line.length <= helpColumns)) return beside;
  return rows.flatMap(({ command, does }) => [`  ${command}`, `      ${does}`]);
}

function parseArgs(
  program: Program,
  command: Command,
  typed: readonly string[],
): readonly string[] {
  const { args } = program;
  const { operands, unknown } = command.parseOptions([...typed]);
  const known = knownFlags(program);
  const names = args?.usage.split(' ') ?? [];
  const argsMax = args?.usage.includes('...') ? Number.POSITIVE_INFINITY : names.length;
  const pasted = operands.find((word) => isPastedFlag(word, known));
  const misplaced = operands.find((word) => Object.hasOwn(program.commands ?? {}, word));
  // Operands are the words before the first unknown option, so this is the first mistake.
  const wrong = pasted ?? misplaced ?? operands[argsMax] ?? unknown[0];
  if (wrong !== undefined) {
    const isFlag = wrong === pasted || wrong === unknown[0];
    const isCommand = program.commands !== undefined && Object.keys(program.options).length === 0;
    const what = isFlag ? 'unknown option' : isCommand ? 'unknown command' : 'unexpected argument';
    const lines = [`error: ${what} '${wrong}'`];
    const later = isFlag && unknown.find((word) => Object.hasOwn(program.commands ?? {}, word));
    const named = { ...program, name: command.name() };
    if (later) lines.push(`The command comes first: ${named.name} ${later} ${wrong} …`);
    // A file name with spaces was probably typed without quotes.
    const isName = !isFlag && argsMax === 1 && !wrong.includes(':');
    const whole = isName ? `"${operands.join(' ')}"` : undefined;
    const suggestion = [whole, suggestReplacement(typed, typed.indexOf(wrong), known, named)];
    const suggested = suggestion.filter((one) => one !== undefined).join(' or ');
    if (suggested !== '') lines.push(`Did you mean ${suggested}?`);
    // npm consumes flags and passes on only their values.
    if (!isFlag && (process.env.npm_lifecycle_event ?? 'npx') !== 'npx') {
      lines.push('(with npm, put -- before the flags: npm start -- --peers 3)');
    }
    return command.error(lines.join('\n'));
  }
  const next = names[operands.length];
  if (next === undefined || next.startsWith('[')) return operands;
  return command.error(`error: ${next.replace('...', '')} is missing: ${args?.help}`);
}

function knownFlags({ options }: Program): KnownFlag[] {
  const own = Object.values(options).map((option): KnownFlag => {
    const { flag, placeholder, help, parse, isNeverGuessed = false } = option;
    const explained = `${flag}${placeholder ? ` ${placeholder}` : ''} (${help})`;
    if (placeholder === undefined) return { flag, isNeverGuessed, explained };
    // Any text is a valid path, so only suggest values that look like one.
    const isPath = /^(FILE|DIR|NAME)$/.test(placeholder);
    const isLikely = (value: string) => !isPath || /^[^:]*[./][^:]*$/.test(value);
    const accepts = (value: string) => isLikely(value) && parse(value).ok;
    return { flag, isNeverGuessed, accepts, explained };
  });
  return [...own, { flag: '--help' }, { flag: '--version' }];
}

/** Users expect a flag to override its variable, but they may expect it to add to a list. */
function replacementWarning({ flag, kind }: Option, texts: readonly string[]): string | undefined {
  if (kind !== 'list') {
    if (texts.length < 2) return undefined;
    const dropped = texts.slice(0, -1).join("' and '");
    return `${flag} takes one value, so '${texts.at(-1)}' replaces '${dropped}': give it only once`;
  }
  const variable = variableOf(flag);
  const dropped = process.env[variable];
  if (!dropped || texts.includes(dropped)) return undefined;
  return `${flag} replaces '${dropped}' of ${variable}: to keep that, give it with ${flag} too`;
}

/** @param texts receives each text that was given, the last one last, and its value. */
function toCommander(option: Option, texts: Map<string, unknown>): CommanderOption {
  const { kind, flag, short, placeholder, help, parse, fallback } = option;
  if (kind === 'switch') return new CommanderOption(flag, help);
  const names = short === undefined ? flag : `${short}, ${flag}`;
  return new CommanderOption(`${names} <${placeholder}>`, descriptionOf(option))
    .default(fallback)
    .argParser((text: string) => {
      if (text.startsWith('--')) {
        throw new InvalidArgumentError(`${flag} needs a ${placeholder} before ${text}.`);
      }
      const parsed = parse(text);
      if (parsed.ok) {
        texts.delete(text);
        texts.set(text, parsed.value);
        return parsed.value;
      }
      const suggested = suggestValue(text, (value) => parse(value).ok);
      const suggestion = suggested === undefined ? '' : `\nDid you mean ${flag} ${suggested}?`;
      throw new InvalidArgumentError(parsed.error + suggestion);
    });
}

function isSetByUser(command: Command, added: CommanderOption): boolean {
  return ['cli', 'env'].includes(command.getOptionValueSource(added.attributeName()) ?? '');
}

function valueIn(command: Command, { kind, flag, parse }: Option, added: CommanderOption): unknown {
  const name = added.attributeName();
  const value = command.getOptionValue(name);
  if (kind !== 'switch') return value;
  // Commander interprets `--no-seeds` as `seeds = false`.
  if (command.getOptionValueSource(name) !== 'env') return value === !added.negate;
  // Commander treats a switch as set if its variable exists, even with the value `0`.
  const variable = variableOf(flag);
  const text = process.env[variable] ?? '';
  const parsed = parse(text);
  if (parsed.ok) return parsed.value;
  const place = `option '${flag}' value '${text}' from env '${variable}'`;
  return command.error(`error: ${place} is invalid. ${parsed.error}`);
}
