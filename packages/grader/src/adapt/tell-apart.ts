/**
 * Tells messages apart that arrived in one piece. Without ends or lengths, only their wording shows
 * where one stops: each of them has also arrived alone, from another node or at another time.
 */
import type { Address } from '@hearsay/common/address';
import type { NodeName } from '../history/run-event.js';
import { isTime, type Mark } from '../values/marks.js';
import type { MarkedMessage } from '../values/wordings.js';

/** Letters and digits of a wording; shorter ones would be found in any text. */
const lettersMin = 4;
/** Wordings that are tried; a program has about ten. */
const wordingsMax = 40;

/**
 * @returns the texts of the single messages, or the text itself if it is one message.
 */
export function tellerApart(
  all: readonly Pick<MarkedMessage, 'text' | 'marks'>[],
  nodes: ReadonlyMap<NodeName, Address>,
): (text: string) => readonly string[] {
  const port = `(?:${[...nodes.values()].map(({ port: one }) => one).join('|')})`;
  const samples = new Map<string, string[]>();
  for (const { text, marks } of all) {
    const words = marks.map((mark) => (mark.kind === 'words' ? mark.text : '')).join('');
    if (words.replace(/[^A-Za-z\d]/g, '').length < lettersMin && !marks.slice(0, 1).some(isTime))
      continue;
    const pattern = marks.map((mark) => patternOf(mark, port)).join('');
    samples.set(pattern, [...(samples.get(pattern) ?? []), text].slice(0, 2));
  }
  const wordings: string[] = [];
  let divide = (text: string): string[] => [text];
  const repeated = [...samples].filter(([, texts]) => texts.length > 1);
  for (const [pattern, [text = '']] of repeated.sort(([a], [b]) => a.length - b.length)) {
    // A wording that consists of others is no message.
    if (wordings.length === wordingsMax || divide(text).length > 1) continue;
    wordings.push(pattern);
    const one = `(?:${wordings.join('|')})`;
    const next = new RegExp(`${one}(?=${one}|$)`, 'gy');
    divide = (whole) => {
      const texts = whole.match(next) ?? [];
      return texts.join('') === whole ? texts : [whole];
    };
  }
  return divide;
}

/** As little as possible of the digits, since a time may follow a number directly. */
function patternOf({ kind, text }: Mark, port: string): string {
  switch (kind) {
    case 'words':
      return text.replace(/[\\^$.*+?()[\]{}|/]/g, '\\$&');
    case 'port':
      return port;
    case 'ip':
      return String.raw`(?:localhost|\d{1,3}(?:\.\d{1,3}){3})`;
    case 'hash':
      return `[\\da-f]{${text.length}}`;
    case 'number':
      return String.raw`-?\d{1,9}?(?:\.\d{1,9})?`;
    default:
      return text
        .replace(/[.+]/g, '\\$&')
        .replace(/\d+/g, (digits, at: number) =>
          text[at - 1] === '.' && kind === 'time' ? '\\d{1,9}' : `\\d{${digits.length}}`,
        );
  }
}
