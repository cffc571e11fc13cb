/** Shortens the texts and the lists of names that events and verdicts quote. */
import { escapeControlCharacters } from '@hearsay/common/control-characters';

/** Names or sentences that a sentence lists before it says "and 4 more". */
export const listedMax = 3;

/** Names as a sentence lists them: `peer 1, peer 2 and 4 more`. */
export function formatNames(names: readonly string[]): string {
  if (names.length === 0) return 'none';
  const shown = names.slice(0, names.length > listedMax + 1 ? listedMax : names.length);
  const more = names.length - shown.length;
  const parts = more > 0 ? [...shown, `${more} more`] : shown;
  return parts.length === 1
    ? (parts[0] as string)
    : `${parts.slice(0, -1).join(', ')} and ${parts.at(-1)}`;
}

/** Longest message text in an event, before escaping. */
const excerptCharactersMax = 1_024;

/** Shortened and escaped, as events store it. */
export function excerptOf(text: string): string {
  const bounded =
    text.length > excerptCharactersMax ? `${text.slice(0, excerptCharactersMax)}…` : text;
  return escapeControlCharacters(bounded);
}
