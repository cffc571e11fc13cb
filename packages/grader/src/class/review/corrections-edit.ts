/**
 * Changes decisions in the text of a file of corrections. It replaces only the characters of these
 * decisions, so the comments, the order and the quoting of all other lines stay as they are.
 */

import { isMap, isScalar, Lexer, type Pair, type ParsedNode, stringify, type YAMLMap } from 'yaml';
import type { Correction } from '../../grade/grade.js';
import { isNamed, type RubricItem, stableName, wasNamed } from '../../grade/rubric.js';
import { findStudent, type NamedSubmission } from '../../grade/student-lookup.js';
import { parseSyntax } from '../../yaml/syntax-correction.js';
import { keepKeysAsText, normalizeWhitespace } from '../../yaml/unquoted-text.js';

/** A new decision about an item of a student; without `after`, the decision is withdrawn. */
export interface CorrectionChange {
  readonly student: string;
  readonly item: RubricItem;
  readonly after: Correction | undefined;
}

type Entry = Pair<ParsedNode, ParsedNode | null>;
type Splice = readonly [from: number, to: number, text: string];

/** Each reason is written in quotes on one line, and a name in quotes only if it needs them. */
const quotedTexts = {
  defaultStringType: 'QUOTE_DOUBLE',
  defaultKeyType: 'PLAIN',
  doubleQuotedAsJSON: true,
  aliasDuplicateObjects: false,
  lineWidth: 0,
} as const;

/** The names of the students in a text, as staff wrote them. */
export function namesIn(source: string): string[] {
  return entriesOf(rootOf(normalizeWhitespace(source))).map(keyOf);
}

/** The changed text. It may be wrong if the text has anchors, so the caller must check it. */
export function editCorrections(
  source: string,
  changes: readonly CorrectionChange[],
  students: readonly NamedSubmission[],
): string {
  // This keeps all positions.
  const text = normalizeWhitespace(source);
  const root = rootOf(text);
  const owners = entriesOf(root).map((entry) => findStudent(keyOf(entry), students));
  const splices = [...new Set(changes.map(({ student }) => student))].flatMap((student) => {
    const blocks = entriesOf(root).filter((_, index) => owners[index] === student);
    const own = changes.filter((change) => change.student === student);
    return studentSplices(text, root, blocks, own);
  });
  const [lineEnd = '\n'] = /\r\n|\r|\n/.exec(source) ?? [];
  // From the end, so that the positions before each splice stay valid.
  return splices
    .sort(([a], [b]) => a - b)
    .reduceRight(
      (whole, [from, to, piece]) =>
        whole.slice(0, from) + piece.replaceAll('\n', lineEnd) + whole.slice(to),
      source,
    );
}

/** @param blocks the entries of the student, who may be listed under several names. */
function studentSplices(
  text: string,
  root: ParsedNode | null,
  blocks: readonly Entry[],
  changes: readonly CorrectionChange[],
): Splice[] {
  const entries = blocks.flatMap(({ value }) => entriesOf(value));
  const found = changes.map((change) => ({
    ...change,
    entry:
      entries.find((entry) => isNamed(change.item, keyOf(entry))) ??
      entries.find((entry) => wasNamed(change.item, keyOf(entry))),
  }));
  const added = new Map(
    found.flatMap(({ item, after, entry }) =>
      after && !entry ? [[stableName(item), fieldsOf(after)]] : [],
    ),
  );
  const withdrawn = found.flatMap(({ after, entry }) => (!after && entry ? entry : []));
  const [first] = blocks;
  const student = changes[0]?.student ?? '';
  const insert = () =>
    first
      ? insertion(text, first.value, added, lineEndAfter(text, endOf(first)))
      : insertion(text, root, { [student]: added }, text.length);
  return [
    // A new field and a new entry can begin at the same place, and then keep this order.
    ...found.flatMap(({ after, entry }) => (after && entry ? update(text, entry, after) : [])),
    ...(added.size > 0 ? [insert()] : []),
    ...blocks.flatMap((block) => {
      const gone = entriesOf(block.value).filter((entry) => withdrawn.includes(entry));
      const isLeftEmpty = gone.length > 0 && gone.length === entriesOf(block.value).length;
      if (isLeftEmpty && (block !== first || added.size === 0)) return [removal(text, root, block)];
      return gone.map((entry) => removal(text, block.value, entry));
    }),
  ];
}

/** A correction under the names that the file has. */
function fieldsOf({ points, because, isDeduction, handIn }: Correction): Record<string, unknown> {
  return {
    [isDeduction ? 'deduct' : 'points']: points,
    because,
    ...(handIn && { 'hand-in': handIn }),
  };
}

/** Replaces the values that differ, and adds or removes the hand-in. */
function update(text: string, entry: Entry, after: Correction): Splice[] {
  const fields = entriesOf(entry.value);
  const wanted = fieldsOf(after);
  const added = Object.entries(wanted).filter(([key]) => !fields.some((one) => keyOf(one) === key));
  const changed = fields.flatMap((field): Splice[] => {
    const value = wanted[keyOf(field)];
    if (value === undefined) return [removal(text, entry.value, field)];
    if (!isScalar(field.value) || field.value.value === value) return [];
    const [from, end] = field.value.range;
    return [[from, from + text.slice(from, end).trimEnd().length, JSON.stringify(value)]];
  });
  if (added.length === 0) return changed;
  const end = lineEndAfter(text, endOf(entry));
  return [...changed, insertion(text, entry.value, Object.fromEntries(added), end)];
}

/** Adds entries to a map in its own style. @param at where the lines of a block end. */
function insertion(text: string, map: ParsedNode | null, entries: object, at: number): Splice {
  const start = map?.range[0] ?? 0;
  const collectionStyle = isFlow(map) ? 'flow' : 'block';
  const written = stringify(entries, { ...quotedTexts, collectionStyle }).trimEnd();
  if (isFlow(map)) return [start + 1, start + 1, `${written.slice(1, -1).trim()}, `];
  const indent = ' '.repeat(isMap(map) ? start - lineStartBefore(text, start) : 0);
  const lines = indent + written.replaceAll('\n', `\n${indent}`);
  return [at, at, at === lineStartBefore(text, at) ? `${lines}\n` : `\n${lines}`];
}

/** Removes an entry of a map, and keeps the comments in its lines. */
function removal(text: string, map: ParsedNode | null, entry: Entry): Splice {
  const [start, end] = [entry.key.range[0], endOf(entry)];
  if (isFlow(map)) return [start, end + (/^\s*, ?/.exec(text.slice(end))?.[0].length ?? 0), ''];
  const [from, to] = [lineStartBefore(text, start), lineEndAfter(text, end)];
  const comments = [...new Lexer().lex(text.slice(from, to))].filter((one) => one.startsWith('#'));
  const indent = text.slice(from, start);
  return [from, to, comments.map((comment) => `${indent}${comment.trimEnd()}\n`).join('')];
}

function rootOf(text: string): ParsedNode | null {
  const { document } = parseSyntax(text);
  keepKeysAsText(document);
  return document.contents as ParsedNode | null;
}

function entriesOf(node: ParsedNode | null): Entry[] {
  return isMap(node) ? (node as YAMLMap.Parsed).items : [];
}

function isFlow(node: ParsedNode | null): boolean {
  return isMap(node) && node.flow === true;
}

function keyOf({ key }: Entry): string {
  return String(key);
}

/** Where the last value of an entry ends. The range of a block would include later comments. */
function endOf({ key, value }: Entry): number {
  const last = isFlow(value) ? undefined : entriesOf(value).at(-1);
  return last ? endOf(last) : (value ?? key).range[1];
}

function lineStartBefore(text: string, position: number): number {
  return text.slice(0, position).lastIndexOf('\n') + 1;
}

/** The start of the next line. A text of several lines ends with its line end already. */
function lineEndAfter(text: string, end: number): number {
  return text.indexOf('\n', end - 1) + 1 || text.length;
}
