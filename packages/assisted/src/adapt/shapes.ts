/**
 * The shape of a line or message: what is left when everything is folded that differs from one time
 * to the next. Thousands of lines have a dozen shapes, and these a person can read.
 */

/** Something that was written or said, and where it can be looked up. */
export interface Sample {
  /** `peer-2/peerlog_6002.txt:41`, or `peer 2 → seed 1`. */
  readonly where: string;
  readonly text: string;
}

/** Samples of one shape. */
export interface Shape {
  readonly first: Sample;
  readonly times: number;
}

/** Characters of a text that make its shape. */
const shapeCharactersMax = 200;
/** Words of fewer letters, such as `to`, are in every line. */
const wordPattern = /[a-z]{3,}/g;
/** They are in most lines, whatever these are about. */
const commonWords = new Set(['seed', 'peer', 'node', 'message', 'the', 'from', 'info']);
/** The share of words that two texts must have in common to be called alike. */
const likenessMin = 0.3;

/** A text with its hashes, numbers and addresses folded. */
function shapeOf(text: string): string {
  return text
    .slice(0, shapeCharactersMax)
    .replace(/[\da-f]{16,}/gi, '#')
    .replace(/\d+(?:[.:,-]\d+)*/g, '#');
}

/** The different shapes among samples, the most frequent first. */
export function shapesAmong(samples: readonly Sample[]): Shape[] {
  return [...Map.groupBy(samples, ({ text }) => shapeOf(text)).values()]
    .map((alike) => ({ first: alike[0] as Sample, times: alike.length }))
    .sort((a, b) => b.times - a.times);
}

/** The shapes that have most words in common with a template, best first. */
export function shapesLike(template: string, shapes: readonly Shape[], countMax: number): Shape[] {
  const wanted = wordsOf(template.replace(/\{[^}]*\}|\(\?<\w+>/g, ' '));
  return shapes
    .map((shape) => ({ shape, likeness: likenessOf(wanted, wordsOf(shape.first.text)) }))
    .filter(({ likeness }) => likeness >= likenessMin)
    .sort((a, b) => b.likeness - a.likeness)
    .slice(0, countMax)
    .map(({ shape }) => shape);
}

function wordsOf(text: string): Set<string> {
  const words = text.slice(0, shapeCharactersMax).toLowerCase().match(wordPattern) ?? [];
  return new Set(words.filter((word) => !commonWords.has(word)));
}

/** From 0, nothing in common, to 1, the same words. */
function likenessOf(some: ReadonlySet<string>, others: ReadonlySet<string>): number {
  if (some.size === 0 || others.size === 0) return 0;
  const common = [...some].filter((word) => others.has(word)).length;
  return (2 * common) / (some.size + others.size);
}
