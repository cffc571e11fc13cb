/**
 * Reads a YAML file by a schema: scenarios, adapters, rubrics, mutants, corrections. Finds all
 * problems at once, each with its line and its fix. The schema knows paths and the parser knows
 * positions; this file combines the two.
 */

import { readdirSync } from 'node:fs';
import { basename, dirname, join } from 'node:path';
import { attempt, failure, success } from '@hearsay/common/result';
import { suggestNames } from '@hearsay/common/suggest-names';
import {
  type DecodedText,
  decodeText,
  legacyFix,
  readUpTo,
} from '@hearsay/runtime/files/text-file';
import { type Document, isMap, isScalar, visit } from 'yaml';
import type { z } from 'zod';
import { type Checked, type Problem, wholeFileProblem } from './problem.js';
import { schemaProblems } from './schema-problems.js';
import {
  correctSyntax,
  explainSyntaxError,
  isTooDeep,
  parseSyntax,
  type YamlSyntax,
} from './syntax-correction.js';
import {
  type CommentStyle,
  fixScalarTypes,
  keepKeysAsText,
  normalizeWhitespace,
  quotedValue,
  truncatedTexts,
} from './unquoted-text.js';

/** Largest number of characters; a longer file was probably given by mistake. */
const fileCharactersMax = 1_048_576;
/** The longest UTF-8 encoding of a character. */
const bytesPerCharacter = 4;
/** Problems that are reported at once. */
const problemsMax = 20;
/** Aliases that are followed: enough for people, and too few for a "billion laughs" attack. */
const aliasesMax = 100;
/** The advice if a text is cut off by a comment, and is not on one line with its key. */
const truncatedTextFix = 'a part of this text is lost: put it in quotes';

/** The content of a file, and the position of each part. */
export interface YamlFile<T> {
  readonly value: T;
  /** A problem at a path, for checks that only the caller can make. */
  problemAt(path: readonly PropertyKey[], fix: string): Problem;
}

/** Reads and checks a file. @returns its value, or all problems. */
export function readYamlFile<S extends z.ZodType>(
  file: string,
  schema: S,
  charactersMax = fileCharactersMax,
  comments: CommentStyle = 'behind texts',
): Checked<YamlFile<z.output<S>>> {
  let decoded: DecodedText;
  try {
    decoded = decodeText(readUpTo(file, bytesPerCharacter * charactersMax));
  } catch (error) {
    const { code } = error as NodeJS.ErrnoException;
    const fix = code === 'ENOENT' ? missingFileFix(file) : `cannot be read (${code})`;
    return failure([wholeFileProblem(file, fix)]);
  }
  const { text, legacyLine } = decoded;
  if (legacyLine !== undefined) {
    return failure([{ file, line: legacyLine, column: 1, fix: legacyFix }]);
  }
  const parsed = parseYaml(file, text, schema, charactersMax, comments);
  if (parsed.ok || !/\.(md|log|html)$/i.test(file)) return parsed;
  return failure([wholeFileProblem(file, 'is not a YAML file: name one that ends with .yaml')]);
}

function missingFileFix(file: string): string {
  const problem = 'there is no such file';
  const folder = dirname(file);
  // The folder may be missing as well.
  const [similar] = suggestNames(basename(file), attempt(() => readdirSync(folder)) ?? []);
  return similar === undefined ? problem : `${problem}; did you mean ${join(folder, similar)}?`;
}

/** Checks a text that was read already; `file` is only its name. */
export function parseYaml<S extends z.ZodType>(
  file: string,
  source: string,
  schema: S,
  charactersMax = fileCharactersMax,
  comments: CommentStyle = 'behind texts',
): Checked<YamlFile<z.output<S>>> {
  if (source.length > charactersMax) {
    return failure([wholeFileProblem(file, 'is too long for such a file')]);
  }
  const text = normalizeWhitespace(source);
  if (isTooDeep(text)) {
    return failure([{ file, line: 1, column: 1, fix: 'has too many nested levels' }]);
  }
  const syntax = parseSyntax(text);
  if (syntax.firstError === undefined) return checkDocument(file, syntax, schema, comments);
  const known = explainSyntaxError(syntax);
  if (known !== undefined) return failure([{ file, ...known }]);
  const problemsOf = (corrected: YamlSyntax): readonly Problem[] => {
    const checked = checkDocument(file, corrected, schema, comments);
    return checked.ok ? [] : checked.error;
  };
  const { corrections, corrected } = correctSyntax(syntax, (one) => problemsOf(one).length);
  if (corrections.length === 0) {
    const { message, ...position } = syntax.firstError;
    return failure([{ file, ...position, fix: `is not valid YAML: ${message}` }]);
  }
  const rest = corrected.firstError === undefined ? problemsOf(corrected) : [];
  return failure(inOrder([...corrections.map((one) => ({ file, ...one })), ...rest]));
}

function checkDocument<S extends z.ZodType>(
  file: string,
  { text, document, positionOf }: YamlSyntax,
  schema: S,
  comments: CommentStyle,
): Checked<YamlFile<z.output<S>>> {
  const at = (offset: number, fix: string): Problem => ({ file, ...positionOf(offset), fix });
  keepKeysAsText(document);
  const problemAt = (path: readonly PropertyKey[], fix: string): Problem =>
    at(offsetOf(document, path), fix);
  const plainValue = (): unknown => document.toJS({ maxAliasCount: aliasesMax }) ?? {};
  let plain: unknown;
  try {
    plain = plainValue();
  } catch (error) {
    return failure([at(0, `cannot be read as YAML: ${(error as Error).message}`)]);
  }
  let checked = schema.safeParse(plain);
  if (!checked.success && fixScalarTypes(document, checked.error.issues)) {
    plain = plainValue();
    checked = schema.safeParse(plain);
  }
  const isValid = (): boolean => schema.safeParse(plainValue()).success;
  const truncated = truncatedTexts(document, text, comments, isValid).slice(0, problemsMax);
  if (truncated.length > 0) {
    return failure(
      truncated.map((offset) => {
        const line = text.split('\n')[positionOf(offset).line - 1] ?? '';
        const quoted = quotedValue(line.replace(/^[\s-]+/, ''));
        return at(offset, quoted ? `put the text in quotes: \`${quoted}\`` : truncatedTextFix);
      }),
    );
  }
  const duplicates = duplicateKeys(document).map(({ key, offset }) =>
    at(offset, `\`${key}\` occurs twice`),
  );
  if (checked.success && duplicates.length === 0) {
    return success({ value: checked.data, problemAt });
  }
  const problems = schemaProblems(schema, plain).map(({ path, fix }) => problemAt(path, fix));
  return failure(inOrder([...duplicates, ...problems]));
}

/** The first problems by their lines. */
function inOrder(problems: readonly Problem[]): Problem[] {
  const byLine = problems.toSorted((a, b) => a.line - b.line || a.column - b.column);
  return byLine.slice(0, problemsMax);
}

/** Keys that occur twice in one map. */
function duplicateKeys(document: Document): { readonly key: string; readonly offset: number }[] {
  const duplicates: { key: string; offset: number }[] = [];
  visit(document, {
    Map: (_, { items }) => {
      const seen = new Set<unknown>();
      for (const { key } of items) {
        if (!isScalar(key)) continue;
        if (seen.has(key.value))
          duplicates.push({ key: String(key.value), offset: key.range?.[0] ?? 0 });
        seen.add(key.value);
      }
    },
  });
  return duplicates;
}

/** The position of the part at a path, or of the nearest existing part around it. */
function offsetOf(document: Document, path: readonly PropertyKey[]): number {
  for (let length = path.length; length > 0; length -= 1) {
    const parent = document.getIn(path.slice(0, length - 1), true);
    const last = path[length - 1];
    if (isMap(parent)) {
      // Point to the key: its value may fill many lines.
      const pair = parent.items.find(({ key }) => isScalar(key) && key.value === last);
      const range = isScalar(pair?.key) ? pair.key.range : undefined;
      if (range) return range[0];
    }
    const node = document.getIn(path.slice(0, length), true) as { range?: number[] } | undefined;
    if (node?.range?.[0] !== undefined) return node.range[0];
  }
  return document.contents?.range?.[0] ?? 0;
}
