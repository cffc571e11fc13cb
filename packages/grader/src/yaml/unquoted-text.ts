/**
 * Handles texts without quotes, which YAML may read differently from what was meant: `See task #3`
 * ends before the `#`, `Late: 5 min` is an error, and `007` is the number 7. Such a text is taken
 * as it was written, or a problem says how to quote it.
 */
import { type Document, isScalar, type Scalar, stringify, visit } from 'yaml';
import type { z } from 'zod';

/**
 * Replaces line ends and spaces that YAML does not know: old Macs end lines with a carriage return,
 * and text copied from a web page is indented with no-break spaces. Those inside names stay, since
 * the same name may occur elsewhere. Positions do not change.
 */
export function normalizeWhitespace(text: string): string {
  return text
    .replace(/\r(?!\n)/g, '\n')
    .replace(/^[^:\n"']*(?::\u00A0*)?/gm, (start) =>
      start.replace(/^[\u00A0 -]+|(?<!\u00A0)\u00A0*:\u00A0*$/g, (blanks) =>
        blanks.replaceAll('\u00A0', ' '),
      ),
    );
}

/**
 * Where comments may follow a text without quotes: after `# `, or only on lines of their own, so
 * that no text is cut.
 */
export type CommentStyle = 'behind texts' | 'on their own lines';

/** Comments that are examined; people write fewer. */
const commentsMax = 100;

/**
 * Restores each key as it was written, so that a student's number keeps its leading zeros. Returns
 * the keys that repeat an earlier one of their map.
 */
export function keepKeysAsText(document: Document): Scalar[] {
  const repeated: Scalar[] = [];
  visit(document, {
    Map: (_, { items }) => {
      const seen = new Set<unknown>();
      for (const key of items.map((pair) => pair.key).filter(isScalar)) {
        restoreSource(key);
        if (seen.has(key.value)) repeated.push(key);
        seen.add(key.value);
      }
    },
  });
  return repeated;
}

/** Turns a number, a boolean or `Null` back into its source text. Returns whether it was one. */
function restoreSource(scalar: Scalar): boolean {
  if (typeof scalar.value === 'string' || !/\w/.test(scalar.source ?? '')) return false;
  scalar.value = scalar.source;
  return true;
}

/**
 * Does the same at places where the schema wants a text, and unquotes a number where it wants a
 * number. Returns whether anything changed.
 */
export function fixScalarTypes(document: Document, issues: readonly z.core.$ZodIssue[]): boolean {
  const changed = issues.filter((issue) => {
    const scalar = document.getIn(issue.path, true);
    if (!isScalar(scalar)) return false;
    if (expectsText(issue)) return restoreSource(scalar);
    const isNumber = /^-?\d+(?:\.\d+)?$/.test(String(scalar.value));
    if (issue.code !== 'invalid_type' || issue.expected !== 'number' || !isNumber) return false;
    scalar.value = Number(scalar.value);
    return true;
  });
  return changed.length > 0;
}

function expectsText(issue: z.core.$ZodIssue): boolean {
  // A schema with its own message wants a certain form, such as a time with its unit, and not just
  // any text.
  const { message } = issue;
  if (issue.code === 'invalid_type') {
    return issue.expected === 'string' && message.startsWith('Invalid input');
  }
  if (issue.code !== 'invalid_union') return false;
  return issue.errors.flat().some((inner) => inner.path.length === 0 && expectsText(inner));
}

/**
 * The positions of texts that probably continue after a `#`.
 *
 * @param isValid whether the document is valid as it is. If it is not valid with the whole text
 * either, only certain words are allowed there, and the rest is a comment.
 */
export function truncatedTexts(
  document: Document,
  text: string,
  comments: CommentStyle,
  isValid: () => boolean,
): number[] {
  const comment = comments === 'behind texts' ? /[ \t]*#[^\s#].*/y : /[ \t]*#.*/y;
  const truncated: number[] = [];
  let left = commentsMax;
  let hasAliases = false;
  visit(document, {
    Alias: () => {
      hasAliases = true;
    },
  });
  visit(document, {
    Scalar: (key, scalar) => {
      const { range, type, value } = scalar;
      if (key === 'key' || type !== 'PLAIN' || !range || left === 0) return;
      // In `&c. is missing`, `&c.` is an anchor that nothing refers to, so it belongs to the text.
      if (scalar.anchor !== undefined && !hasAliases) truncated.push(range[0]);
      comment.lastIndex = range[1];
      const [rest] = comment.exec(text) ?? [];
      if (rest === undefined) return;
      left -= 1;
      scalar.value = text.slice(range[0], range[1]) + rest;
      if (isValid()) truncated.push(range[0]);
      scalar.value = value;
    },
  });
  return truncated;
}

/**
 * The texts between braces that a comma has cut, as in `{ about: Read A, then B }`. YAML takes the
 * rest for names without values. Each fix shows the whole text in quotes.
 */
export function textsCutByCommas(document: Document, text: string) {
  const cut: { offset: number; fix: string }[] = [];
  visit(document, {
    Map: (_, { flow, items }) => {
      for (const [index, { key, value }] of items.entries()) {
        if (!flow || !isScalar(value) || value.type !== 'PLAIN' || !value.range) continue;
        const later = items.slice(index + 1);
        const count = later.findIndex((pair) => pair.value !== null);
        const last = later.slice(0, count < 0 ? undefined : count).at(-1)?.key;
        if (!isScalar(last) || !last.range) continue;
        const whole = text.slice(value.range[0], last.range[1]);
        // A number has no rest, so a colon is missing there.
        if (typeof value.value !== 'string') continue;
        const quoted = `${key}: ${JSON.stringify(whole)}`;
        const fix = `a comma ends a text between braces: put it in quotes, \`${quoted}\``;
        cut.push({ offset: value.range[0], fix });
      }
    },
  });
  return cut;
}

/** A name and its text, such as `because: late`, with quotes if the text needs them. */
export function quotedValue(content: string): string | undefined {
  const [, key, value = ''] = /^([^\s[{-][^:]*):[ \t]+([^\s[{].*)$/.exec(content) ?? [];
  const given = value.trim();
  // A number needs no quotes where it is the whole value.
  const isPlain = /^[\d.-]+$/.test(given) || stringify(given, { lineWidth: 0 }).trim() === given;
  if (key === undefined || isPlain) return undefined;
  return `${key}: ${JSON.stringify(given.replace(/^(["'])(.+)\1$/, '$2'))}`;
}
