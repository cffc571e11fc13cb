/**
 * Makes almost valid texts from a valid one by removing, repeating, moving, replacing or inserting
 * parts. That finds more errors than noise, which parsers reject at the first byte.
 */
import type { Random } from '@hearsay/common/random';

const hostileFragments = [
  // Single characters with a meaning in some format, and some that are hard to encode.
  ...':,\n\r\0"\\[]{}# \t%|>~\ufeff\ud800\u2028é🦊',
  '',
  '::',
  '- ',
  '<<: ',
  ...'0 -1 65536 1e999 NaN __proto__ null &a *a !!js/function """ \\u{110000}'.split(' '),
  // As node counts these would exhaust the memory.
  ...'999999999 4294967296 -999999999 .inf'.split(' '),
];
/** Maximum repetitions of a part, for the longest line that an attacker may send. */
const repeatsMax = 5_000;
const charactersMax = 100_000;

/** Values at the edges of ranges, and names that every object has. */
const edgeWords = [
  ...'0 1 2 255 256 65535 65536 2147483648 9007199254740993 1e999 -1 0.5 01'.split(' '),
  ...'a true null [] {} __proto__ constructor'.split(' '),
  'x'.repeat(300),
];

export function mutate(sample: string, random: Random): string {
  // These texts mostly keep the syntax, and so reach the checks of the values.
  if (random.below(3) === 0) return replaceWord(sample, random);
  let text = sample;
  for (let changes = 1 + random.below(4); changes > 0; changes -= 1)
    text = mutateOnce(text, random);
  return text.slice(0, charactersMax);
}

/** Replaces a word or a number by an edge value, by another word, or by a random number. */
function replaceWord(text: string, random: Random): string {
  const words = [...text.matchAll(/\w+/g)];
  const pick = <T>(items: readonly T[]) => items[random.below(items.length)];
  const { 0: word = '', index = 0 } = pick(words) ?? {};
  const other = pick([pick(edgeWords), pick(words)?.[0], String(random.below(1_000))]);
  return text.slice(0, index) + (other ?? '') + text.slice(index + word.length);
}

function mutateOnce(text: string, random: Random): string {
  const from = random.below(text.length + 1);
  const to = Math.min(text.length, from + random.below(1 + random.below(text.length + 1)));
  const [before, piece, after] = [text.slice(0, from), text.slice(from, to), text.slice(to)];
  const fragment = hostileFragments[random.below(hostileFragments.length)] ?? '';
  switch (random.below(9)) {
    case 0:
      return before + after;
    case 1:
      return before + piece + piece + after;
    case 2:
      return before + fragment + after;
    case 3:
      return before + fragment + piece + after;
    case 4:
      return after + piece + before;
    case 5:
      return before + String.fromCharCode(random.below(256)) + after;
    case 6:
    case 7:
      // The length stays, which binary formats state before the content.
      return before + String.fromCharCode(random.below(256)) + text.slice(from + 1);
    default:
      // Rarely, since such texts take long.
      if (random.below(200) !== 0) return before + fragment + fragment + after;
      return (
        before + (piece + fragment).repeat(random.below(repeatsMax)).slice(0, charactersMax) + after
      );
  }
}
