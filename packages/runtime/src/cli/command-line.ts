/**
 * Parses command lines for all programs. A flag takes precedence over its environment variable
 * (`--gossip-interval` over `HEARSAY_GOSSIP_INTERVAL`), and the variable over the default. Errors
 * go to stderr with a suggestion, and the exit code is 2. A value that another replaces is named in
 * a warning.
 */
import { escapeControlCharacters } from '@hearsay/common/control-characters';
import { Command, CommanderError, InvalidArgumentError, Option } from 'commander';
import { isPastedFlag, type KnownFlag, suggestReplacement, suggestValue } from './did-you-mean.js';
import type { Program, Setting, Settings, Values } from './settings.js';

/** The minimum width of terminals. */
const helpColumns = 80;

/** The parsed values, or text to print before exiting. */
export type CommandLine<S extends Settings> =
  | {
      readonly kind: 'run';
      readonly values: Values<S>;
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
export function readCommandLine<const S extends Settings>(
  program: Program<S>,
  args: readonly string[],
): CommandLine<S> {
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
  const options = Object.entries(program.settings).map(([name, declared]) => {
    const texts = new Map<string, unknown>();
    return { name, declared, texts, option: toOption(declared, texts) };
  });
  // Help must work even if an environment variable is invalid.
  const asksForHelp = args.includes('--help') || args.includes('-h');
  for (const {
    declared: { heading },
    option,
  } of options) {
    if (asksForHelp) delete option.envVar;
    if (heading !== undefined) command.optionsGroup(heading);
    command.addOption(option);
  }
  command.optionsGroup('Options:').version(program.version, '--version', 'print the version');
  try {
    command.parse(args, { from: 'user' });
    const given = parseArgs(program, command, args);
    const values = options.map(({ name, declared, option }) => [
      name,
      'parse' in declared
        ? command.getOptionValue(option.attributeName())
        : switchValue(command, option),
    ]);
    const stderr = options
      .flatMap(({ declared, texts }) => replacementWarning(declared, [...texts.keys()]) ?? [])
      .map((line) => `${program.name}: ${escapeControlCharacters(line)}\n`)
      .join('');
    return { kind: 'run', values: Object.fromEntries(values) as Values<S>, args: given, stderr };
  } catch (error) {
    if (!(error instanceof CommanderError)) throw error;
    return { kind: 'exit', code: error.exitCode === 0 ? 0 : 2, ...output };
  }
}

/** Parses this process's command line. Prints help or errors and exits if there are any. */
export function commandLineOrExit<const S extends Settings>(
  program: Program<S>,
  args?: readonly string[],
): Values<S> {
  return commandLineWithArgsOrExit(program, args).values;
}

/** The same, including positional arguments. */
export function commandLineWithArgsOrExit<const S extends Settings>(
  program: Program<S>,
  args: readonly string[] = process.argv.slice(2),
): { readonly values: Values<S>; readonly args: readonly string[] } {
  const read = readCommandLine(program, args);
  if (read.stderr !== '') process.stderr.write(read.stderr);
  if (read.kind === 'run') return read;
  process.stdout.write(read.stdout);
  process.exit(read.code);
}

export function variableOf(flag: string): string {
  return `HEARSAY_${flag.slice(2).replaceAll('-', '_').toUpperCase()}`;
}

function createCommand(program: Program<Settings>): Command {
  const command = new Command(program.name).helpCommand(false);
  for (const [name, meaning] of Object.entries(program.commands ?? {})) {
    // If it follows an option, `parseArgs` suggests the right order.
    const listed = command.command(name).description(meaning).exitOverride();
    listed.allowUnknownOption().allowExcessArguments();
    // Without an action, a program with subcommands would only print its help.
    command.action(() => {});
  }
  if (program.args !== undefined) {
    const { value, meaning, isRequired, allowsMany } = program.args;
    const name = allowsMany ? `${value}...` : value;
    // `parseArgs` reports a missing argument, since Commander's message does not explain it.
    command.argument(`[${name}]`, meaning);
    command.usage(isRequired ? `[options] <${name}>` : `[options] [${name}]`);
  }
  return (
    command
      .description(program.meaning)
      .helpOption('-h, --help', 'print this help')
      // Commander would show the parsed default, not `fallbackText`.
      .configureHelp({ optionDescription: (option) => option.description, minWidthToWrap: 16 })
      .addHelpText('after', `\nExamples:\n${exampleLines(program).join('\n')}`)
      .addHelpText('after', variablesHelp(program))
      .showHelpAfterError(`(examples and all options: npx --no-install ${program.name} --help)`)
      // `parseArgs` reports these with a suggestion.
      .allowUnknownOption()
      .allowExcessArguments()
  );
}

function variablesHelp({ settings }: Program<Settings>): string {
  const [first] = Object.values(settings);
  if (first === undefined) return '';
  const example = `${variableOf(first.flag)} for ${first.flag}`;
  return `\nAn environment variable sets an option too: ${example}.\n`;
}

/** Aligns descriptions beside the commands, or puts them below if a line would be too wide. */
function exampleLines({ examples }: Program<Settings>): string[] {
  const width = Math.max(...examples.map(({ command }) => command.length));
  const beside = examples.map(({ command, does }) => `  ${command.padEnd(width)}  ${does}`);
  if (beside.every((line) => line.length <= helpColumns)) return beside;
  return examples.flatMap(({ command, does }) => [`  ${command}`, `      ${does}`]);
}

function parseArgs(
  program: Program<Settings>,
  command: Command,
  typed: readonly string[],
): readonly string[] {
  const { args } = program;
  const { operands, unknown } = command.parseOptions([...typed]);
  const known = knownFlags(program);
  const argsMax = args === undefined ? 0 : args.allowsMany ? Number.POSITIVE_INFINITY : 1;
  const pasted = operands.find((word) => isPastedFlag(word, known));
  const misplaced = operands.find((word) => Object.hasOwn(program.commands ?? {}, word));
  // Operands are the words before the first unknown option, so this is the first mistake.
  const wrong = pasted ?? misplaced ?? operands[argsMax] ?? unknown[0];
  if (wrong !== undefined) {
    const isFlag = wrong === pasted || wrong === unknown[0];
    const isCommand = program.commands !== undefined && Object.keys(program.settings).length === 0;
    const what = isFlag ? 'unknown option' : isCommand ? 'unknown command' : 'unexpected argument';
    const lines = [`error: ${what} '${wrong}'`];
    const later = isFlag && unknown.find((word) => Object.hasOwn(program.commands ?? {}, word));
    if (later) lines.push(`The command comes first: ${program.name} ${later} ${wrong} …`);
    // A file name with spaces was probably typed without quotes.
    const isName = !isFlag && argsMax === 1 && !wrong.includes(':');
    const whole = isName ? `"${operands.join(' ')}"` : undefined;
    const suggestion = [whole, suggestReplacement(typed, typed.indexOf(wrong), known, program)];
    const suggested = suggestion.filter((one) => one !== undefined).join(' or ');
    if (suggested !== '') lines.push(`Did you mean ${suggested}?`);
    // npm consumes flags and passes on only their values.
    if (!isFlag && (process.env.npm_lifecycle_event ?? 'npx') !== 'npx') {
      lines.push('(with npm, put -- before the flags: npm start -- --peers 3)');
    }
    return command.error(lines.join('\n'));
  }
  if (args?.isRequired !== true || operands.length > 0) return operands;
  return command.error(`error: ${args.value} is missing: ${args.meaning}`);
}

function knownFlags({ settings }: Program<Settings>): KnownFlag[] {
  const own = Object.values(settings).map((declared): KnownFlag => {
    if (!('parse' in declared)) return declared;
    const { flag, parse, isNeverGuessed = false } = declared;
    // Any text is a valid path, so only suggest values that look like one.
    const isPath = /^(FILE|DIR|NAME)$/.test(declared.value);
    const isLikely = (value: string) => !isPath || /^[^:]*[./][^:]*$/.test(value);
    return { flag, isNeverGuessed, accepts: (value) => isLikely(value) && parse(value).ok };
  });
  return [...own, { flag: '--help' }, { flag: '--version' }];
}

/** A list may be given in parts: `--connect 5000 --connect 5010`. */
function isList(declared: Setting): boolean {
  return 'parse' in declared && Array.isArray(declared.fallback);
}

/** Users expect a flag to override its variable, but they may expect it to add to a list. */
function replacementWarning(declared: Setting, texts: readonly string[]): string | undefined {
  const { flag } = declared;
  if (!isList(declared)) {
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
function toOption(declared: Setting, texts: Map<string, unknown>): Option {
  const env = variableOf(declared.flag);
  if (!('parse' in declared)) {
    return withVariable(new Option(declared.flag, declared.meaning), env);
  }
  const { flag, short, value, meaning, parse, fallback, fallbackText } = declared;
  const names = short === undefined ? flag : `${short}, ${flag}`;
  const help = `${meaning} (default: ${fallbackText})`;
  return withVariable(new Option(`${names} <${value}>`, help), env)
    .default(fallback)
    .argParser((text: string) => {
      if (text.startsWith('--')) {
        throw new InvalidArgumentError(`${flag} needs a ${value} before ${text}.`);
      }
      const parsed = parse(text);
      if (parsed.ok) {
        texts.delete(text);
        texts.set(text, parsed.value);
        return isList(declared) ? [...texts.values()].flat() : parsed.value;
      }
      const suggested = suggestValue(text, (value) => parse(value).ok);
      const suggestion = suggested === undefined ? '' : `\nDid you mean ${flag} ${suggested}?`;
      throw new InvalidArgumentError(parsed.error + suggestion);
    });
}

function withVariable(option: Option, name: string): Option {
  return (process.env[name] ?? '') === '' ? option : option.env(name);
}

/** Commander treats a switch as set if its variable exists, even with the value `0`. */
function switchValue(command: Command, option: Option): boolean {
  const name = option.attributeName();
  // Commander interprets `--no-seeds` as `seeds = false`.
  const isSet = command.getOptionValue(name) === !option.negate;
  if (command.getOptionValueSource(name) !== 'env') return isSet;
  const text = process.env[option.envVar as string] as string;
  if (/^(1|true|yes|on)$/i.test(text)) return true;
  if (/^(0|false|no|off)$/i.test(text)) return false;
  return command.error(
    `error: option '${option.flags}' value '${text}' from env '${option.envVar}' is invalid. ` +
      'Use 1 or 0.',
  );
}
