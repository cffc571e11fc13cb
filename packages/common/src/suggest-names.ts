/** Suggests known names for a mistyped one. */
import { closest, distance } from 'fastest-levenshtein';

/** Maximum edit distance. */
const typosMax = 2;
const longWordLetters = 7;
/** More names with the same beginning are not suggested. */
const suggestionsMax = 3;

/**
 * Whether a word is a slip of the fingers for a name: one wrong letter, two swapped ones, or two
 * wrong letters in a long word. Two letters turn a short word into another, as `host` into `port`.
 */
export function isTypoOf(typed: string, name: string): boolean {
  const lettersOf = (word: string) => [...word].sort().join('');
  const allowsTwo = typed.length >= longWordLetters || lettersOf(typed) === lettersOf(name);
  return distance(typed, name) <= (allowsTwo ? typosMax : 1);
}

/** The name itself, else names that begin with it or have it as a part, else the closest one. */
export function suggestNames(typed: string, names: readonly string[]): readonly string[] {
  if (names.includes(typed)) return [typed];
  const prefixMatches = typed === '' ? [] : names.filter((name) => name.startsWith(typed));
  const partMatches = names.filter((name) => name.split('-').includes(typed));
  const matches = prefixMatches.length > 0 ? prefixMatches : partMatches;
  if (matches.length > 0) return matches.length > suggestionsMax ? [] : matches;
  const distanceMax = Math.min(typosMax, typed.length / 2);
  const closeMatches = names.filter((name) => distance(typed, name) <= distanceMax);
  return closeMatches.length > 0 ? [closest(typed, closeMatches)] : [];
}
