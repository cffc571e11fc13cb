/**
 * Suggests corrections for a mistyped command line: `--gossip-int 5s` → `--gossip-interval 5s`,
 * `–port` with a dash copied from a chat → `--port`, and `6001` → `--port 6001`.
 */
import { homedir } from 'node:os';
import { suggestNames } from '@hearsay/common/suggest-names';

export interface KnownFlag {
  readonly flag: string;
  /** Whether the flag accepts this value; undefined if it takes none. */
  readonly accepts?: (value: string) => boolean;
  /** Whether this flag is never suggested for a value without a flag. */
  readonly isNeverGuessed?: boolean;
}

/** Replaces typographic dashes, quotes and spaces by those of a keyboard. */
function normalizeTyping(text: string): string {
  return text
    .replace(/[\p{Dash_Punctuation}\u2212]/gu, '-')
    .replace(/["'„‚\p{Initial_Punctuation}\p{Final_Punctuation}]/gu, '')
    .replace(/\p{Default_Ignorable_Code_Point}/gu, '')
    .replace(/\s+/g, ' ')
    .trim();
}

/** Common spellings of values, and what the parsers accept. */
const valueRewrites: readonly (readonly [RegExp, string])[] = [
  [/ *(ms|s|m(?!il)|h|%)[a-z]*$/, '$1'], // 5 sec, 5 %
  [/^(\d+),(\d+)/, '$1.$2'], // 0,5
  [/^\d+$/, '$&%'], // 5 for 5%
  [/^\+|^0+(?=\d)/, ''], // 06001
  [/^localhost\b/, '127.0.0.1'],
  [/^[a-z]+:\/\/|\/$/g, ''], // http://127.0.0.1:6001/
  [/[; ]+/g, ','], // 5010 5020
];

/** Shells do not expand `~` in `--log-dir=~/logs`. */
const homePattern = /^~(?=\/|$)/;

/** The first valid variation of a value, or undefined. */
export function suggestValue(
  typed: string,
  isValid: (value: string) => boolean,
): string | undefined {
  const plain = normalizeTyping(typed);
  const small = plain.normalize('NFKC').toLowerCase();
  const rewritten = valueRewrites.map(([from, to]) => small.replace(from, to));
  const atHome = plain.replace(homePattern, homedir());
  return [plain, atHome, small, ...rewritten].find((value) => value !== '' && isValid(value));
}

/** Whether an argument is a known flag with typographic dashes or quotes. */
export function isPastedFlag(word: string, known: readonly KnownFlag[]): boolean {
  const isChanged = !word.startsWith('-') && normalizeTyping(word).startsWith('-');
  return isChanged && known.some(({ flag }) => flag === `--${splitFlag(word)[0]}`);
}

/**
 * What to type instead of an unknown argument; undefined if there is no good suggestion.
 *
 * @param at the argument's index; the next one may be its value.
 * @param known in the order of the help: the first flag that accepts a value is preferred.
 */
export function suggestReplacement(
  words: readonly string[],
  at: number,
  known: readonly KnownFlag[],
  program: { readonly name: string; readonly commands?: object },
): string | undefined {
  const [word = '', next] = words.slice(at);
  const [name, value = next?.startsWith('-') === false ? normalizeTyping(next) : undefined] =
    splitFlag(word);
  const isFlag = normalizeTyping(word).startsWith('-');
  const plain = normalizeTyping(word);
  const guessable = known.filter(({ isNeverGuessed }) => !isNeverGuessed);
  const acceptingFlag = guessable.find(({ accepts }) => accepts?.(plain) === true);
  // A last word such as `on` can name a flag, but is rather the value of another.
  const isValue = !isFlag && value === undefined && acceptingFlag !== undefined;
  const flags = isFlag
    ? [known, guessable].map((among) => similarFlags(name, among)).find((one) => one.length > 0)
    : known.filter(({ flag }) => !isValue && flag === `--${name}`);
  if (flags?.length) return flags.map((flag) => withValue(flag, value)).join(' or ');
  if (isFlag) return undefined;
  const [command] = suggestNames(name, Object.keys(program.commands ?? {}));
  if (command !== undefined) return `${program.name} ${command}`;
  // It may continue the previous value: `--neighbors 5010 5020`, `--log-dir My logs`.
  const previousFlag = known.find(({ flag }) => flag === words[at - 2]);
  const continuesValue = acceptingFlag === undefined || previousFlag?.accepts?.(plain) === true;
  const joinedValue = suggestValue(
    `${words[at - 1]} ${word}`,
    (one) => previousFlag?.accepts?.(one) === true,
  );
  if (previousFlag !== undefined && continuesValue && joinedValue !== undefined)
    return withValue(previousFlag, joinedValue);
  return acceptingFlag && withValue(acceptingFlag, plain);
}

/** None if too many begin with the name. */
function similarFlags(name: string, known: readonly KnownFlag[]): KnownFlag[] {
  const names = known.map(({ flag }) => flag.slice(2));
  const similarNames = suggestNames(name, names);
  return known.filter(({ flag }) => similarNames.includes(flag.slice(2)));
}

/** The flag's name without dashes, and the value after `=` or a space. */
function splitFlag(word: string): [string, string | undefined] {
  const [name = '', value] = normalizeTyping(word).split(/[= ](.*)/s);
  return [name.replace(/^-+/, '').toLowerCase().replaceAll('_', '-'), value];
}

function withValue({ flag, accepts }: KnownFlag, value: string | undefined): string {
  if (accepts === undefined || value === undefined) return flag;
  return `${flag} ${value.includes(' ') ? `"${value}"` : value}`;
}
