/**
 * Fingerprints of source code, which survive new names, comments, texts and layout. The build
 * stores those of Hearsay's solutions, so that an autograder recognizes one without having it.
 */
import { createHash } from 'node:crypto';

/** Independent solutions of one contract share many shorter runs of tokens. */
const windowTokens = 24;

const ignoredPattern = /"""[\s\S]*?"""|#.*/;
const stringPattern = /"(?:\\.|[^"\\\n])*"|'(?:\\.|[^'\\\n])*'/;
const tokenPattern = new RegExp(
  `(${ignoredPattern.source})|(${stringPattern.source}|\\w+)|\\S`,
  'g',
);
const keywordPattern = /^(if|elif|else|for|while|in|not|and|or|def|class|return|with|try|except)$/;

/** A hash of each run of tokens in a Python file. */
export function fingerprintsOf(source: string): string[] {
  const tokens = [...source.matchAll(tokenPattern)].flatMap(([token, ignored, word]) => {
    if (ignored !== undefined) return [];
    return word === undefined || keywordPattern.test(word) ? token : 'x';
  });
  const hashes = tokens.slice(windowTokens).map((_, index) => {
    const run = tokens.slice(index, index + windowTokens).join(' ');
    return createHash('sha256').update(run).digest('base64').slice(0, 7);
  });
  return [...new Set(hashes)];
}
