/**
 * Reads a YAML file by a schema: scenarios, adapters, rubrics, mutants, corrections. Finds all
 * problems at once, each with its line and its fix. The schema knows paths and the parser knows
 * positions; this file combines the two.
 */

import { readdirSync } from 'node:fs';
import { basename, dirname, join } from 'node:path';
import { attempt, failure, success } from '@hearsay/common/result';
import { suggestNames } from '@hearsay/common/suggest-names';
import { decodeExactly, legacyFix } from '@hearsay/runtime/files/text-encoding';
import { readUpTo } from '@hearsay/runtime/files/text-file';
import { type Document, isCollection, isMap, isScalar, type Node } from 'yaml';
import type { z } from 'zod';
import { type Checked, type Problem, wholeFileProblem } from './problem.js';
import { schemaProblems } from './schema-problems.js';
import { isTooDeep, parseSyntax, syntaxProblems, type YamlSyntax } from './syntax-correction.js';
import {
  type CommentStyle,
  fixScalarTypes,
  keepKeysAsText,
  normalizeWhitespace,
  quotedValue,
  textsCutByCommas,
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
  let bytes: Buffer;
  try {
    bytes = readUpTo(file, bytesPerCharacter * charactersMax);
  } catch (error) {
    const { code } = error as NodeJS.ErrnoException;
    const fix = code === 'ENOENT' ? missingFileFix(file) : `cannot be read (${code})`;
    return failure([wholeFileProblem(file, fix)]);
  }
  const decoded = decodeExactly(bytes);
  if (!decoded.ok) return failure([{ file, line: decoded.error, column: 1, fix: legacyFix }]);
  const parsed = parseYaml(file, decoded.value.text, schema, charactersMax, comments);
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
  const check = (valid: YamlSyntax) => checkDocument(file, valid, schema, comments);
  if (syntax.firstError === undefined) return check(syntax);
  const problems = syntaxProblems(syntax, (corrected) => {
    const checked = check(corrected);
    return checked.ok ? [] : checked.error;
  });
  return failure(inOrder(problems.map((one) => ({ file, ...one }))));
}

function checkDocument<S extends z.ZodType>(
  file: string,
  { text, document, positionOf }: YamlSyntax,
  schema: S,
  comments: CommentStyle,
): Checked<YamlFile<z.output<S>>> {
  const at = (offset: number, fix: string): Problem => ({ file, ...positionOf(offset), fix });
  const duplicates = keepKeysAsText(document).map(({ range, value }) =>
    at(range?.[0] ?? 0, `\`${value}\` occurs twice`),
  );
  const problemAt = (path: readonly PropertyKey[], fix: string): Problem =>
    at(offsetOf(document, path), fix);
  const plainValue = (): unknown => document.toJS({ maxAliasCount: aliasesMax }) ?? {};
  const check = () => schema.safeParse(plainValue());
  try {
    plainValue();
  } catch (error) {
    return failure([at(0, `cannot be read as YAML: ${(error as Error).message}`)]);
  }
  let checked = check();
  if (!checked.success && fixScalarTypes(document, checked.error.issues)) checked = check();
  const truncated = truncatedTexts(document, text, comments, () => check().success);
  const quoteAt = (offset: number): Problem => {
    const line = text.split('\n')[positionOf(offset).line - 1] ?? '';
    const quoted = quotedValue(line.replace(/^[\s-]+/, ''));
    return at(offset, quoted ? `put the text in quotes: \`${quoted}\`` : truncatedTextFix);
  };
  if (truncated.length > 0) return failure(truncated.slice(0, problemsMax).map(quoteAt));
  if (checked.success && duplicates.length === 0)
    return success({ value: checked.data, problemAt });
  const cut = textsCutByCommas(document, text).map(({ offset, fix }) => at(offset, fix));
  if (cut.length > 0) return failure(inOrder(cut));
  const problems = schemaProblems(schema, plainValue());
  return failure(
    inOrder([...duplicates, ...problems.map(({ path, fix }) => problemAt(path, fix))]),
  );
}

/** The first problems by their lines. */
function inOrder(problems: readonly Problem[]): Problem[] {
  return problems.toSorted((a, b) => a.line - b.line || a.column - b.column).slice(0, problemsMax);
}

/** The position of the part at a path, or of the nearest existing part around it. */
function offsetOf(document: Document, path: readonly PropertyKey[]): number {
  let node: unknown = document.contents;
  let offset = document.contents?.range?.[0] ?? 0;
  for (const step of path) {
    // Point to the key: its value may fill many lines.
    const pair = isMap(node) && node.items.find(({ key }) => isScalar(key) && key.value === step);
    node = isCollection(node) ? node.get(step, true) : undefined;
    offset = ((pair ? pair.key : node) as Node | undefined)?.range?.[0] ?? offset;
  }
  return offset;
}
