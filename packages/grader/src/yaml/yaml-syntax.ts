/** Parses a text as YAML, in bounded time, and finds the position of its first error. */
import { type Document, Lexer, LineCounter, Parser, parseDocument } from 'yaml';

/**
 * Levels of a document. People use ten, and keys that are nested maps take the library cubic time.
 */
const levelsMax = 100;

/** Lines and columns count from 1. */
export interface Position {
  readonly line: number;
  readonly column: number;
}

export interface YamlSyntax {
  readonly text: string;
  readonly document: Document;
  readonly firstError: (Position & { readonly message: string }) | undefined;
  positionOf(offset: number): Position;
}

export function parseSyntax(text: string): YamlSyntax {
  const lineCounter = new LineCounter();
  const options = {
    lineCounter,
    prettyErrors: false,
    // The library would compare each key with all others of its map; `duplicateKeys` is faster.
    uniqueKeys: false,
    // Each warning either becomes a problem below or does not matter.
    logLevel: 'error' as const,
  };
  const document = withoutStackTraces(() => parseDocument(text, options));
  const positionOf = (offset: number): Position => {
    const { line, col } = lineCounter.linePos(offset);
    return { line: Math.max(1, line), column: Math.max(1, col) };
  };
  // The library warns of unknown tags and drops them, but `!late` may be the beginning of a text.
  const tags = document.warnings.filter(({ code }) => code === 'TAG_RESOLVE_FAILED');
  const [first] = [...document.errors, ...tags].toSorted((a, b) => a.pos[0] - b.pos[0]);
  const firstError = first && { ...positionOf(first.pos[0]), message: first.message };
  return { text, document, firstError, positionOf };
}

/**
 * A text can have an error at each comma, and creating a stack trace for each would take most of
 * the time.
 */
function withoutStackTraces<T>(read: () => T): T {
  const { stackTraceLimit } = Error;
  Error.stackTraceLimit = 0;
  try {
    return read();
  } finally {
    Error.stackTraceLimit = stackTraceLimit;
  }
}

/**
 * Whether a text has more levels than allowed, by the library's own lexer, which keeps them on a
 * stack.
 */
export function isTooDeep(text: string): boolean {
  const parser = new Parser();
  for (const lexeme of new Lexer().lex(text)) {
    // The generator yields only whole documents; without asking for them nothing is parsed.
    for (const _ of parser.next(lexeme));
    if (parser.stack.length > levelsMax) return true;
  }
  return false;
}
