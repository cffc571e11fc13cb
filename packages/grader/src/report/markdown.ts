/**
 * Writes text from outside into Markdown, where it stays text: no markup, link, mention or cell of
 * a table comes from it.
 */
import { escapeControlCharacters } from '@hearsay/common/control-characters';

/** Characters with a meaning in Markdown or HTML, also inside a line. */
const specialPattern = /[\\`*_~[\]<>&|!#@$:]|(?<=www)\./gi;

/** Text inside a line or a cell. GitHub reads no markup from character references. */
export function markdownText(text: string): string {
  return escapeControlCharacters(text).replace(
    specialPattern,
    (character) => `&#${character.charCodeAt(0)};`,
  );
}

/** Lines as they are, in a block of code whose fence none of them can end. */
export function markdownBlock(lines: readonly string[]): string {
  const plain = lines.map(escapeControlCharacters);
  const runs = plain.flatMap((line) => line.match(/`+/g) ?? []);
  const fence = '`'.repeat(Math.max(3, ...runs.map((run) => run.length + 1)));
  return [`${fence}text`, ...plain, fence].join('\n');
}
