/** Divides a message or a log line into its words and values, without any template. */

export interface Token {
  readonly kind: (typeof kinds)[number];
  readonly text: string;
  /** The token together with the one before it, such as `127.0.0.1:6001`. */
  readonly pair: string;
}

const patterns = {
  ip: String.raw`localhost|\d{1,3}(?:\.\d{1,3}){3}`,
  date: String.raw`\d{4}[-/.]\d\d?[-/.]\d\d?|\d\d?[-/.]\d\d?[-/.]\d{4}|20\d{6}(?=[_T-]\d{6})`,
  hash: String.raw`\b(?=\d*[a-f])(?=[a-f]*\d)[\da-f]{8,128}\b`,
  time:
    String.raw`(?<=20\d\d-?\d\d-?\d\d[T _-])\d{6}(?:\.\d+)?(?!\d)|20\d{12}(?!\d)|` +
    String.raw`\d\d?(?:[:.-]|->)\d\d[:.-]\d\d(?:\.\d+|,\d{3})?(?!\d)|` +
    String.raw`(?<!:)\d\d:\d\d(?![:\d])|1[5-9]\d{8,17}(?:\.\d+)?`,
  number: String.raw`\d+(?:\.\d+)?`,
  word: String.raw`\p{L}+`,
} as const;

const kinds = Object.keys(patterns) as (keyof typeof patterns)[];
const tokenPattern = new RegExp(kinds.map((kind) => `(${patterns[kind]})`).join('|'), 'gu');
/** An escaped control character, with the color that it may select. */
const escapePattern = /\\u\{\w+\}(?:\[[\d;]*m)?/g;

const cache = new WeakMap<object, readonly Token[]>();

export function tokensOf(event: { readonly text: string; readonly ownText?: string }) {
  const known = cache.get(event);
  if (known !== undefined) return known;
  const text = (event.ownText ?? event.text).replace(escapePattern, ' ');
  let before = 0;
  const tokens: readonly Token[] = [...text.matchAll(tokenPattern)].map((match) => {
    // Programs print a parsed message with other quotes and spaces than it had.
    const pair = text.slice(before, match.index + match[0].length).replace(/["'\\\s]/g, '');
    before = match.index;
    return { kind: kinds.find((_, at) => match[at + 1]) ?? 'word', text: match[0], pair };
  });
  cache.set(event, tokens);
  return tokens;
}

/** The words among tokens, which are the same in all lines of one kind. */
export function wordingOf(tokens: readonly Token[]): string {
  return tokens.flatMap(({ kind, text }) => (kind === 'word' ? text : [])).join(' ');
}
