/**
 * Finds the lines of a student's source that write or read a message or a log line: those with a
 * string whose fixed words are in that text.
 */

import { isDescription, type ProjectFiles } from '../../program/submission/project-text.js';

export interface SourceLine {
  /** Such as `peer.py:143`. */
  readonly place: string;
  readonly code: string;
}

const stringPattern = /(["'`])((?:\\.|(?!\1)[^\\])*)\1/g;
/** The placeholders of format strings, and escapes such as `\n`. */
const variablePattern = /[$#]?\{[^{}]*\}|\$\w+|%(?:\(\w+\))?[-+#\d.]*[lhz]*[a-zA-Z]|\\./;
const commentPattern = /^(#(?!define)|\/\/|\/?\*\s)/;
/** Old logs and the adapter quote messages too. */
const dataPattern = /\.(txt|log|out|csv|\w*json\w*|ya?ml|lock)$/i;

/** Fewer letters match by chance, and longer lines are generated code. */
const lettersMin = 4;
const lineCharactersMax = 400;
const linesPerTextMax = 3;

/** Returns a search for the lines that fit each of some texts best. */
export function sourceSearch(files: ProjectFiles): (texts: readonly string[]) => SourceLine[] {
  const lines = [...files]
    .filter(([path]) => !isDescription(path) && !dataPattern.test(path))
    .flatMap(([path, text]) =>
      text.split('\n').map((line, index) => ({ place: `${path}:${index + 1}`, code: line.trim() })),
    )
    .filter(({ code }) => code.length <= lineCharactersMax && !commentPattern.test(code))
    .map((line) => ({ line, strings: fixedPartsIn(line.code) }))
    .filter(({ strings }) => strings.length > 0);
  const bestFor = (text: string): SourceLine[] => {
    const found = lines
      .map(({ line, strings }) => {
        const matched = strings.filter((parts) => parts.every((part) => text.includes(part)));
        return { line, letters: matched.join('').replace(/\P{L}/gu, '').length };
      })
      .filter(({ letters }) => letters >= lettersMin)
      .sort((a, b) => b.letters - a.letters);
    return found.slice(0, linesPerTextMax).map(({ line }) => line);
  };
  return (texts) => [...new Set(texts.flatMap(bestFor))];
}

/** For each string in a line of code, the parts between its placeholders. */
function fixedPartsIn(code: string): string[][] {
  return [...code.matchAll(stringPattern)].map(([, , content = '']) =>
    content.split(variablePattern).map((part) => part.trim()),
  );
}
