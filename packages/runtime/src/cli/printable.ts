/**
 * Prepares text for a terminal: escapes control characters, since text comes from other nodes and
 * files, and measures columns. A Chinese character or an emoji takes two columns, a combining mark
 * none.
 */
import { escapeCharacter, escapeControlCharacters } from '@hearsay/common/control-characters';
import stringWidth from 'string-width';
import { system } from '../system/system.js';

/** Everything except ASCII and the symbols that this program prints in any locale. */
const nonAsciiPattern = /[^\x20-\x7e·…⌊⌋±×≤≥→]/gu;

/**
 * Whether the terminal shows non-ASCII letters. An empty locale counts as UTF-8, since containers
 * set none.
 */
function supportsUnicode(): boolean {
  const { LC_ALL, LC_CTYPE, LANG } = process.env;
  const locale = LC_ALL || LC_CTYPE || LANG || '';
  return !system.hasLocaleVariables || locale === '' || /utf-?8/i.test(locale);
}

/** Escapes everything that the terminal cannot show. */
export function printable(text: string): string {
  return supportsUnicode()
    ? escapeControlCharacters(text)
    : text.replace(nonAsciiPattern, escapeCharacter);
}

/** Most texts need no library, which the bundles load only at its first call. */
export function widthOf(text: string): number {
  return text.search(nonAsciiPattern) < 0 ? text.length : stringWidth(text);
}

/** Never splits a grapheme. */
export function truncateToWidth(text: string, width: number): string {
  if (widthOf(text) <= width) return text;
  let end = 0;
  let used = 0;
  for (const { segment } of new Intl.Segmenter().segment(text)) {
    used += widthOf(segment);
    if (used > width) break;
    end += segment.length;
  }
  return text.slice(0, end);
}

/** Escapes a text and shortens it with `…`. */
export function clip(text: string, width: number): string {
  const escaped = printable(text);
  if (widthOf(escaped) <= width) return escaped;
  return width < 1 ? '' : `${truncateToWidth(escaped, width - 1)}…`;
}
