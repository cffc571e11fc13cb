/** Wraps text to the width of a terminal, between words where possible. */
import { truncateToWidth, widthOf } from './printable.js';

/** The least width of a text, even in a narrower terminal. */
const widthMin = 16;

/**
 * The text in lines of `width` columns, with `first` before the first line and as many spaces
 * before the others. With the width `Infinity` (a pipe) it stays one line.
 */
export function wrap(text: string, width: number, first = ''): string[] {
  const room = Math.max(widthMin, width - widthOf(first));
  const lines: string[] = [];
  let rest = text;
  for (let fits = truncateToWidth(rest, room); fits !== rest; fits = truncateToWidth(rest, room)) {
    const space = rest.lastIndexOf(' ', fits.length);
    // Break inside a word only if it takes more than half of the line, like a long message.
    const end = (space > fits.length / 2 ? space : fits.length) || rest.length;
    lines.push(rest.slice(0, end));
    rest = rest.slice(end).trimStart();
  }
  lines.push(rest);
  return lines.map((line, index) => (index === 0 ? first : ' '.repeat(widthOf(first))) + line);
}
