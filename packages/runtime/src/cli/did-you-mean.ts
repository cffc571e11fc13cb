/**
 * Suggests corrections for a mistyped command line: `--gossip-int 5s` → `--gossip-interval 5s`,
 * `–port` with a dash copied from a chat → `--port`, and `6001` → `--port 6001`. A flag that
 * only looks similar is not suggested: `--no-seeds` is no correction of `--seeds`.
 */
import { homedir } from 'node:os';
import { isTypoOf, suggestNames } from '@hearsay/common/suggest-names';

export interface KnownFlag {
  readonly flag: string;
  /** Whether the flag accepts this value; undefined if it takes none. */
  readonly accepts?: (value: string) => boolean;
  /** Whether this flag is never suggested for a value without a flag. */
  readonly isNeverGuessed?: boolean;
  /** The flag with its placeholder and its purpose. */
  readonly explained?: string;
}

/** Names that users guess, and the flags that do the job. The first that a command has counts. */
const synonyms: readonly (readonly [RegExp, readonly string[]])[] = [
  [/^(seeds|seeds?-(list|file|nodes?)|bootstrap)$/, ['--config', '--connect']],
  [/^seed$/, ['--config', '--connect', '--rng']],
  [/^(peers?|join)$/, ['--connect']],
  [/^(ip|bind|address)$/, ['--host']],
  [/^(port|connect)$/, ['--peer']],
  [/^(logs|log-?file)$/, ['--log-dir']],
  [/^(time|duration)$/, ['--for']],
  [/^(tls|udp)$/, ['--transport']],
  [/^secret$/, ['--secret-file']],
  [/^messages$/, ['--gossip-count']],
  [/^message$/, ['--stdin']],
  [/^output$/, ['--out']],
];

/** Flags of some commands that resemble unrelated flags of others, as `--for` does `--format`. */
const falseFriends = ['for', 'on', 'runs', 'sha', 'shard', 'share', 'status', 'web', 'web-host'];

/** These mean nothing by themselves, so they stand for the flags that end with them. */
const genericWords = ['interval', 'count', 'dir', 'min', 'max'];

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
  const synonym = isFlag ? synonymOf(name, known) : undefined;
  if (synonym !== undefined) return synonym;
  const flags = isFlag
    ? [known, guessable].map((among) => similarFlags(name, among)).find((one) => one.length > 0)
    : known.filter(({ flag }) => !isValue && flag === `--${name}`);
  if (flags?.length) return flags.map((flag) => withValue(flag, value)).join(' or ');
  if (isFlag) return undefined;
  const [command] = similarNames(name, Object.keys(program.commands ?? {}));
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

/** Explains the flag, since its value may be of another kind than the user expects. */
function synonymOf(name: string, known: readonly KnownFlag[]): string | undefined {
  const named = (wanted: string) => known.filter(({ flag }) => flag === wanted);
  const [, flags = []] = synonyms.find(([names]) => names.test(name)) ?? [];
  const [meant] = flags.flatMap(named);
  if (meant === undefined || named(`--${name}`).length > 0) return undefined;
  // In the simulator, `--seed` may also be a slip for `--seeds`.
  return [...named(`--${name}s`), meant].map(({ explained }) => explained).join(' or ');
}

function similarFlags(name: string, known: readonly KnownFlag[]): KnownFlag[] {
  const all = known.map(({ flag }) => flag.slice(2));
  const names = falseFriends.includes(name) ? [name] : similarNames(name, all);
  return known.filter(({ flag }) => names.includes(flag.slice(2)));
}

/** The names that a word abbreviates or misspells. None if it abbreviates too many. */
function similarNames(typed: string, names: readonly string[]): readonly string[] {
  if (genericWords.includes(typed)) return names.filter((name) => `-${name}`.endsWith(`-${typed}`));
  const isNegated = (name: string) => name.startsWith('no');
  const isMeant = (name: string) =>
    name.startsWith(typed) || (isTypoOf(typed, name) && (isNegated(name) || !isNegated(typed)));
  return suggestNames(typed, names.filter(isMeant));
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
