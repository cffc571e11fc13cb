/**
 * Finds what to correct in a file that is not valid YAML. It tries the corrections that people need
 * most, such as one more space, and chooses the one after which most of the file can be read. So
 * the advice always helps, however misleading the position of the library's error is.
 */
import { pluralize } from '@hearsay/common/pluralize';
import { type Document, Lexer, LineCounter, Parser, parseDocument, visit } from 'yaml';
import type { Position, Problem } from './problem.js';
import { quotedValue } from './unquoted-text.js';

type Correction = Omit<Problem, 'file'>;

/** How to correct a line, and perhaps the lines that belong to it. */
interface Attempt {
  readonly lines: readonly string[];
  readonly fix: string;
}

/** Mistakes within one line: a pattern for the whole line, its replacement, and the advice. */
const rewrites: readonly (readonly [RegExp, string, string])[] = [
  [/^[-–—•*]+\s*(\w.*)$/, '- $1', 'write a dash and a space before `$1`'],
  [/^([\w-]+)[\s:;=]+(\S.*)$/, '$1: $2', 'write `$1: $2`'],
  [/^([\w-]+: .*?)[ ,]+((?:- )?[a-z-]+: .*)$/, '$1', 'write `$2` on a line of its own'],
  [/^(.*[^:])$/, '$1:', 'put a colon after `$1`'],
  [/^(?:.*\})?[^{}]*\{[^}]*$/, '$& }', 'add the closing `}` at the end of this line'],
  [/^(?:.*\])?[^[\]]*\[[^\]]*$/, '$& ]', 'add the closing `]` at the end of this line'],
];

/** Spaces that a line has too many or too few. */
const shifts = [-1, 1, -2, 2, -4, 4];

/** Characters that all attempts may parse together. */
export const parsedCharactersMax = 50_000;

/** Errors that one mistake may cause. A text with more is no YAML, and slow to parse. */
const errorsMax = 30;

/**
 * Corrects mistakes from the first on, as far as possible, and returns all problems.
 *
 * @param problemsOf what else is wrong in a text that is valid YAML. Of two corrections, the one
 * that leaves fewer problems was meant.
 */
export function syntaxProblems(
  syntax: YamlSyntax,
  problemsOf: (corrected: YamlSyntax) => readonly Correction[],
): readonly Correction[] {
  const known = explainSyntaxError(syntax);
  if (known !== undefined) return [known];
  const corrections: Correction[] = [];
  let corrected = syntax;
  const isYaml = syntax.document.errors.length <= errorsMax;
  let attemptsLeft = isYaml ? Math.floor(parsedCharactersMax / syntax.text.length) : 0;
  while (corrected.firstError && attemptsLeft > 0) {
    const errorLine = corrected.firstError.line;
    const lines = corrected.text.split('\n');
    const attempts = linesAround(lines, errorLine - 1)
      .flatMap((index) => attemptsAt(lines.slice(index)).map((attempt) => ({ index, attempt })))
      .slice(0, attemptsLeft);
    attemptsLeft -= attempts.length;
    const results = attempts.map(({ index, attempt }) => {
      const after = parseSyntax(
        lines.toSpliced(index, attempt.lines.length, ...attempt.lines).join('\n'),
      );
      return {
        correction: { line: index + 1, column: indentOf(lines[index]) + 1, fix: attempt.fix },
        after,
        nextError: after.firstError?.line ?? Number.MAX_VALUE,
        problems: after.firstError ? 0 : problemsOf(after).length,
        // People indent by two spaces.
        isOdd: indentOf(attempt.lines[0]) % 2,
      };
    });
    const [best] = results.toSorted(
      (a, b) => b.nextError - a.nextError || a.problems - b.problems || a.isOdd - b.isOdd,
    );
    if (best === undefined || best.nextError <= errorLine) {
      // A correction after which only the next line could be read probably does not help.
      for (let line = errorLine; (corrections.at(-1)?.line ?? -1) >= line - 1;)
        line = (corrections.pop() as Correction).line;
      break;
    }
    corrections.push(best.correction);
    corrected = best.after;
  }
  if (corrected.firstError === undefined) return [...corrections, ...problemsOf(corrected)];
  return corrections.length > 0 ? corrections : [syntax.firstError as Correction];
}

function indentOf(line = ''): number {
  return line.search(/\S|$/);
}

/** The line with an error and those before and after it, without empty lines and comments. */
function linesAround(lines: readonly string[], errorLine: number): number[] {
  const filled = lines.flatMap((line, index) => (/^\s*[^\s#]/.test(line) ? [index] : []));
  const before = filled.findLastIndex((index) => index < errorLine);
  return filled.slice(Math.max(0, before), before + 3);
}

/** Corrections of the first of these lines. */
function attemptsAt(lines: readonly string[]): Attempt[] {
  const [line = '', next = ''] = lines;
  const [, begin = '', content = ''] = /^(\s*(?:- +)*)(.*?)\s*$/.exec(line) ?? [];
  const attempts = shiftedLines(lines);
  const replace = (corrected: string, fix: string): void => {
    if (corrected !== content) attempts.push({ lines: [begin + corrected], fix });
  };
  const quoted = quotedValue(content);
  if (quoted !== undefined) replace(quoted, `put the text in quotes: \`${quoted}\``);
  const [, key, afterKey] = /^([^\s"'#:-][^#:]*\s#[^:]*)(:(?:\s.*)?)$/.exec(content) ?? [];
  if (key !== undefined) {
    const quotedKey = JSON.stringify(key);
    replace(quotedKey + afterKey, `put the name in quotes: \`${quotedKey}:\``);
  }
  for (const [pattern, corrected, fix] of rewrites)
    replace(content.replace(pattern, corrected), content.replace(pattern, fix));
  const [, name, value] = /^([\w-]+)[\s:;=]+(\S.*)$/.exec(content) ?? [];
  // The names in the files' grammars are small: `Reason: late` continues a text.
  if (name !== undefined && indentOf(next) > indentOf(line) && !/^[\s-]*[a-z-]+:/.test(next)) {
    const joined = `${begin}${name}: ${JSON.stringify(`${value} ${next.trim()}`)}`;
    attempts.push({ lines: [joined, ''], fix: 'put this text and the line below in quotes' });
  }
  return attempts;
}

/** The first line with more or fewer spaces, alone or with the lines that belong to it. */
function shiftedLines(lines: readonly string[]): Attempt[] {
  const [line = ''] = lines;
  const indent = indentOf(line);
  const [, dash, name = ''] = /^\s*(?:(-)\s|([^\s-][^:]*):(?:\s|$))/.exec(`${line} `) ?? [];
  if (dash === undefined && name === '') return [];
  const next = lines.findIndex((other, index) => index > 0 && indentOf(other) <= indent);
  const blockLength = next < 0 ? lines.length : next;
  const counts = dash === undefined ? [1] : [...new Set([1, blockLength])];
  const possible = shifts.filter((shift) => indent + shift >= 0);
  return possible.flatMap((shift) =>
    counts.map((count): Attempt => {
      const shifted = lines
        .slice(0, count)
        .map((other) =>
          shift > 0 ? ' '.repeat(shift) + other : other.slice(Math.min(-shift, indentOf(other))),
        );
      const spaces = pluralize(Math.abs(shift), 'space');
      const what = dash === undefined ? `\`${name}\`` : 'the dash';
      const others =
        count > 1 ? ` and in the ${count > 2 ? `${count - 1} lines` : 'line'} below` : '';
      const verb = shift > 0 ? 'add' : 'remove';
      return { lines: shifted, fix: `${verb} ${spaces} before ${what}${others}` };
    }),
  );
}

/** Explains an error that is not to be corrected in the lines around it. */
function explainSyntaxError({ text, document, positionOf }: YamlSyntax): Correction | undefined {
  if (text.startsWith('```')) {
    return { ...positionOf(0), fix: 'remove the lines with ```, which are Markdown' };
  }
  const tab = /^ *\t+ *[^\s#]/m.exec(text);
  if (tab !== null) {
    return { ...positionOf(tab.index), fix: 'this line begins with a tab: indent it with spaces' };
  }
  if (!document.errors.some(({ message }) => /^Missing closing .quote$/.test(message))) {
    return undefined;
  }
  // The library reports this error only at the end of the file.
  let begin = 0;
  visit(document, {
    Scalar: (_, { type, range }) => {
      if (type?.startsWith('QUOTE') && range) begin = range[0];
    },
  });
  return { ...positionOf(begin), fix: 'this text has no closing quote: add it' };
}

/**
 * Levels of a document. People use ten, and keys that are nested maps take the library cubic time.
 */
const levelsMax = 100;

export interface YamlSyntax {
  readonly text: string;
  readonly document: Document;
  readonly firstError: Correction | undefined;
  positionOf(offset: number): Position;
}

/** Parses a text as YAML, in bounded time, and finds the position of its first error. */
export function parseSyntax(text: string): YamlSyntax {
  const lineCounter = new LineCounter();
  const options = {
    lineCounter,
    prettyErrors: false,
    // The library would compare each key with all others of its map; `keepKeysAsText` is faster.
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
  const fix = `is not valid YAML: ${first?.message}`;
  const firstError = first && { ...positionOf(first.pos[0]), fix };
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
