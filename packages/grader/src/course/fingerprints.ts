/**
 * Fingerprints of source code, which survive new names, comments, texts and layout. The build
 * stores those of Hearsay's solutions, so that an autograder recognizes one without having it.
 */

/** Increase it when the same source gets other fingerprints, because shard files store them. */
export const fingerprintsVersion = 1;

/** Independent solutions of one contract share many shorter runs of tokens. */
const windowTokens = 24;

const hashComment = /"""[\s\S]*?"""|'{3}[\s\S]*?'{3}|^=begin[\s\S]*?^=end|#.*/;
/** Formatters add and remove braces and semicolons. */
const slashComment = /\/\*[\s\S]*?(?:\*\/|(?![\s\S]))|\/\/.*|[{};]/;
const dashComment = /--\[\[[\s\S]*?\]\]|\{-[\s\S]*?-\}|--.*/;

const quotedText = /"(?:\\.|[^"\\\n])*"|'(?:\\.|[^'\\\n])*'|`(?:\\.|[^`\\])*`/;
/** In these languages, an apostrophe may also stand alone, as in a lifetime of Rust. */
const textOrCharacter = /"(?:\\.|[^"\\\n])*"|'(?:\\.\w*|[^'\\\n])'|`[^`]*`/;

function syntax(extensions: string, ignored: RegExp, text: RegExp) {
  return {
    pathPattern: new RegExp(`\\.(${extensions})$`, 'i'),
    // Any character beyond ASCII may be a letter of a name.
    tokenPattern: new RegExp(
      `(\\s+|${ignored.source})|(${text.source}|[\\w\\xa1-\\uffff]+)|.`,
      'gm',
    ),
  };
}

const syntaxes = [
  syntax('pyw?|rb|p[lm]|exs?|jl|nim|sh', hashComment, quotedText),
  syntax('[cm]?[jt]s|php|dart|groovy', slashComment, quotedText),
  syntax('[ch](pp|xx)?|cc|hh|cs|java|kts?|scala|go|rs|swift|zig', slashComment, textOrCharacter),
  syntax('lua|hs', dashComment, textOrCharacter),
];

const keywords = new Set([
  ...'if elif else for while do loop switch case break continue return'.split(' '),
  ...'in not and or with try except catch finally throw await defer'.split(' '),
  ...'def class function func fn fun struct impl new static void'.split(' '),
]);

export function isSourceFile(path: string): boolean {
  return syntaxes.some(({ pathPattern }) => pathPattern.test(path));
}

/** A hash of each run of tokens. The path tells the language. */
export function fingerprintsOf(path: string, source: string): number[] {
  const tokens = tokensOf(path, source).map((token) => hashOf(Buffer.from(token)));
  const runs = tokens.slice(windowTokens).map((_, at) => tokens.slice(at, at + windowTokens));
  return [...new Set(runs.map(hashOf))];
}

/** All names, numbers and texts become the same token. */
function tokensOf(path: string, source: string): string[] {
  const pattern = syntaxes.find(({ pathPattern }) => pathPattern.test(path))?.tokenPattern;
  const tokens: string[] = [];
  for (const [token, ignored, word] of pattern ? source.matchAll(pattern) : []) {
    // Formatters add a comma at the end of a list.
    if (')]}'.includes(token) && tokens.at(-1) === ',') tokens.pop();
    if (ignored === undefined) tokens.push(word === undefined || keywords.has(word) ? token : 'x');
  }
  return tokens;
}

/** A class has millions of runs, for which a cryptographic hash would be too slow. */
function hashOf(values: Iterable<number>): number {
  let hash = 1;
  for (const value of values) {
    hash = Math.imul(hash ^ value, 0x9e3779b1);
    hash ^= hash >>> 15;
  }
  return hash;
}
