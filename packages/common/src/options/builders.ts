/**
 * Builders for the rows of an option table. One row states a flag, its default, its range and its
 * help. The command line, the library and the types of the values all follow from such a table.
 *
 * A builder takes the flag as the help shows it, such as `--strikes N`, and the default as a user
 * would type it, such as `'13s'`. So the help cannot name another default than the program uses.
 *
 * To add a flag:
 *
 * 1. Add a row such as `strikesMax: count('--strikes N', '3', [1, 100], { help: '…' })`. The help
 *    lists the flags in the order of the rows. If there is no default, pass `unset('none')`.
 * 2. For free text, use `option` with the parser `success<string>`. Also set `isNeverGuessed`, or
 *    else the error for any stray argument would suggest your flag.
 * 3. Read the value from `context.settings` in a peer, or from `this.settings` in a seed. Read a
 *    file or resolve a host in peer/src/cli/basic-setup.ts or seed/src/cli/setup.ts.
 * 4. If the flag excludes another flag of the peer, add that rule to `conflictIn` in
 *    peer/src/settings/options.ts.
 */
import { failure, success } from '../result.js';
import * as parsers from './parsers.js';

type Usage = `--${string}`;

type FlagOf<U extends Usage> = U extends `${infer Flag} ${string}` ? Flag : U;

export type OptionKind = 'switch' | 'time' | 'number' | 'choice' | 'text' | 'list';

export interface OptionDetails {
  readonly help: string;
  /** Starts a group in the help. The rows that follow belong to it. */
  readonly heading?: `${string}:`;
  /** A common short form, such as `-o`. */
  readonly short?: `-${string}`;
  /** If a user types a value without its flag, this flag is never suggested for it. */
  readonly isNeverGuessed?: boolean;
  /**
   * The option protects the node. So an empty variable, or `undefined` in the library, is an error
   * instead of the default: both usually come from a variable that was meant to be set.
   */
  readonly isForSecurity?: boolean;
}

export interface Option<T = unknown, Flag extends string = string, Kind = OptionKind>
  extends OptionDetails {
  readonly kind: Kind;
  readonly flag: Flag;
  /** The name of the value in the help, such as `IP:PORT`. A switch has none. */
  readonly placeholder: string | undefined;
  readonly parse: parsers.ValueParser<T>;
  readonly fallback: T;
  /** The default as the help shows it. */
  readonly fallbackText: string;
  /** The words that a choice accepts. */
  readonly words?: readonly string[];
}

export type Options = Readonly<Record<string, Option>>;

export type Values<O extends Options> = { readonly [Name in keyof O]: O[Name]['fallback'] };

/** A default that users cannot type, with the words that describe it. */
interface Described<T> {
  readonly text: string;
  readonly value: T;
}

type Default<T> = string | Described<T>;

/** The lowest value, the highest, and the example for errors if that is not the default. */
type Range<T> = readonly [min: T, max: T, example?: T];

/** The option is undefined unless it is given. The text says what the program then does. */
export function unset(text: string): Described<undefined> {
  return { text, value: undefined };
}

export function described<T>(text: string, value: T): Described<T> {
  return { text, value };
}

export function defaultsOf<O extends Options>(options: O): Values<O> {
  const entries = Object.entries(options).map(([name, { fallback }]) => [name, fallback]);
  return Object.fromEntries(entries);
}

/** An option with a parser of its own. */
export function option<U extends Usage, T, D = never>(
  usage: U,
  fallback: Default<D>,
  parse: parsers.ValueParser<T>,
  details: OptionDetails,
): Option<T | NoInfer<D>, FlagOf<U>, 'text'> {
  const [flag, placeholder] = usage.split(' ') as [FlagOf<U>, string?];
  const { text, value } =
    typeof fallback === 'string' ? described(fallback, validValue(parse, fallback)) : fallback;
  const kind = 'text';
  return { kind, flag, placeholder, parse, fallback: value, fallbackText: text, ...details };
}

/** A mistake in a table stops the program at its start. */
function validValue<T>(parse: parsers.ValueParser<T>, text: string): T {
  const result = parse(text);
  if (result.ok) return result.value;
  throw new Error(`an option table has the invalid value '${text}'. ${result.error}`);
}

function ofKind<T, Flag extends string, Kind extends OptionKind>(
  kind: Kind,
  row: Option<T, Flag>,
): Option<T, Flag, Kind> {
  return { ...row, kind };
}

/** A flag without a value. The parser reads its environment variable. */
export function flag<U extends Usage>(usage: U, details: OptionDetails) {
  const parse = (text: string) => {
    if (/^(1|true|yes|on)$/i.test(text)) return success(true);
    return /^(0|false|no|off)$/i.test(text) ? success(false) : failure('Use 1 or 0.');
  };
  return ofKind('switch', option(usage, described('false', false), parse, details));
}

const anyTime = parsers.duration({ min: 0, max: Number.MAX_SAFE_INTEGER, example: 1_000 });

/** A duration. Its value is in milliseconds. */
export function time<U extends Usage, D = never>(
  usage: U,
  fallback: Default<D>,
  [min, max, example = typeof fallback === 'string' ? fallback : min]: Range<string>,
  details: OptionDetails,
) {
  const msOf = (text: string) => validValue(anyTime, text);
  const parse = parsers.duration({ min: msOf(min), max: msOf(max), example: msOf(example) });
  return ofKind('time', option(usage, fallback, parse, details));
}

function numberBuilder(parserFor: typeof parsers.integer) {
  return <U extends Usage, D = never>(
    usage: U,
    fallback: Default<D>,
    [min, max, example = typeof fallback === 'string' ? Number(fallback) : min]: Range<number>,
    details: OptionDetails,
  ) => ofKind('number', option(usage, fallback, parserFor({ min, max, example }), details));
}

/** A whole number. */
export const count = numberBuilder(parsers.integer);

/** A number that may have a fraction. */
export const decimal = numberBuilder(parsers.decimal);

function builderWith<T, Kind extends OptionKind>(kind: Kind, parse: parsers.ValueParser<T>) {
  return <U extends Usage, D = never>(usage: U, fallback: Default<D>, details: OptionDetails) =>
    ofKind(kind, option(usage, fallback, parse, details));
}

export const port = builderWith('number', parsers.port);
/** The name of a file or a folder. */
export const file = builderWith('text', parsers.path);

/** One of a few words. */
export function choice<U extends Usage, const Word extends string, D = never>(
  usage: U,
  fallback: NoInfer<Word> | Described<D>,
  words: readonly Word[],
  details: OptionDetails,
) {
  const row = option<U, Word, D>(usage, fallback, parsers.oneOf(words), details);
  return ofKind('choice', { ...row, words });
}

/**
 * A list that is empty by default. It may be given in parts, which are joined: `--connect 5000
 * --connect 5010`.
 * @param emptyText says what the program does if the list is empty.
 */
export function list<U extends Usage, T>(
  usage: U,
  emptyText: string,
  parse: parsers.ValueParser<readonly T[]>,
  details: OptionDetails,
) {
  return ofKind('list', option(usage, described<readonly T[]>(emptyText, []), parse, details));
}

/** A list for which users repeat the flag: `--tag role=web --tag zone=a`. */
export function repeatable<U extends Usage, T>(
  usage: U,
  parse: parsers.ValueParser<readonly T[]>,
  details: Pick<OptionDetails, 'help' | 'heading'>,
) {
  const help = `${details.help}; repeatable`;
  return list(usage, 'none', parse, { ...details, help, isNeverGuessed: true });
}
