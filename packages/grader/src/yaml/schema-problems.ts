/** Says what to write where a value does not fit its schema, in the words of the file. */
import { suggestNames } from '@hearsay/common/suggest-names';
import { closest } from 'fastest-levenshtein';
import * as z from 'zod';

type Issue = z.core.$ZodIssue;
type RawIssue = z.core.$ZodRawIssue;

/** A message lists up to so many allowed words. If there are more, it names the most similar. */
const listedWordsMax = 12;

export interface SchemaProblem {
  readonly path: readonly PropertyKey[];
  readonly fix: string;
  /** The known keys that a misspelt one may stand for. */
  readonly meantKeys?: readonly string[];
}

/** All problems of a value that the schema refuses. */
export function schemaProblems(schema: z.ZodType, value: unknown): readonly SchemaProblem[] {
  const { error } = schema.safeParse(value, { error: fixOf });
  const problems = (error?.issues ?? []).flatMap((issue) => problemsOf(issue, value));
  const meantPaths = new Set(
    problems.flatMap(({ path, meantKeys = [] }) =>
      meantKeys.map((key) => [...path.slice(0, -1), key].join('\n')),
    ),
  );
  // A misspelt key is not missing as well.
  return problems.filter(({ path }) => !meantPaths.has(path.join('\n')));
}

function problemsOf(issue: Issue, whole: unknown): SchemaProblem[] {
  const { path, message } = issue;
  if (issue.code === 'unrecognized_keys') {
    const present = Object.keys(Object(valueAt(whole, path)));
    const known = message.split(' ');
    const absent = known.filter((key) => !key.includes('/') && !present.includes(key));
    return issue.keys.map((key) => {
      const [parent] = known.find((one) => one.endsWith(`/${key}`))?.split('/') ?? [];
      const fix = `\`${key}\` belongs under \`${parent}\``;
      const place = [...path, key];
      return parent === undefined ? unknownKeyProblem(place, key, absent) : { path: place, fix };
    });
  }
  if (issue.code === 'invalid_union' && issue.errors.length > 0) {
    // Use the form with the fewest problems.
    const [nearest = []] = issue.errors.toSorted((a, b) => a.length - b.length);
    const inner = nearest.map((one) => ({ ...one, path: [...path, ...one.path] }));
    return inner.flatMap((one) => problemsOf(one, whole)).slice(0, 1);
  }
  const name = path.at(-1);
  const isNamed = typeof name === 'string' && issue.code !== 'custom';
  return [{ path, fix: isNamed ? `\`${name}\`${separatorOf(message)}${message}` : message }];
}

/** `title` is missing; `peers`: write a number. */
function separatorOf(message: string): string {
  return message.startsWith('is ') ? ' ' : ': ';
}

function unknownKeyProblem(
  path: readonly PropertyKey[],
  key: string,
  absent: readonly string[],
): SchemaProblem {
  const meantKeys = suggestNames(key.toLowerCase(), absent);
  const guess = meantKeys.map((name) => `\`${name}\``).join(' or ');
  const others = absent.length > 0 ? `, or write one of ${absent.join(', ')}` : '';
  const choice = absent.length > listedWordsMax ? 'check how it is spelled' : `remove it${others}`;
  const advice = guess === '' ? choice : `did you mean ${guess}?`;
  return { path, fix: `\`${key}\` is not known here; ${advice}`, meantKeys };
}

const missing = 'is missing: add it';

/** What to write instead, where the schema itself does not say it. */
function fixOf(issue: RawIssue): string | undefined {
  switch (issue.code) {
    case 'unrecognized_keys':
      // The library tells the schema only here, and keeps only a text.
      return knownKeys(issue.inst).join(' ');
    case 'invalid_type':
      return typeFix(issue);
    case 'invalid_value':
      return wordFix(issue.input, issue.values);
    case 'invalid_union': {
      // A word may select the form of the rest.
      const { discriminator, options } = issue as { discriminator?: string; options?: unknown[] };
      return options && wordFix(valueAt(issue.input, [discriminator ?? '']), options);
    }
    case 'too_small':
      if (issue.minimum === 1 && issue.origin !== 'number') return 'is empty: fill it in';
      if (issue.origin === 'array') return `write ${issue.minimum} items at least`;
      return issue.inclusive
        ? `write ${issue.minimum} or more`
        : `write more than ${issue.minimum}`;
    case 'too_big':
      if (issue.origin === 'array') return `write ${issue.maximum} items at most`;
      return issue.inclusive
        ? `write ${issue.maximum} or less`
        : `write less than ${issue.maximum}`;
    default:
      return undefined;
  }
}

/** The keys of a group, such as `network`, and those one level below, such as `network/seeds`. */
function knownKeys(schema: unknown): string[] {
  if (!(schema instanceof z.ZodObject)) return [];
  return Object.entries(schema.shape).flatMap(([key, value]) => {
    let inner: unknown = value;
    while (inner !== undefined && !(inner instanceof z.ZodObject)) {
      const { innerType, in: input, element } = (inner as { def: Record<string, unknown> }).def;
      inner = innerType ?? input ?? element;
    }
    const below = inner === undefined ? [] : Object.keys(inner.shape);
    return [key, ...below.map((one) => `${key}/${one}`)];
  });
}

function wordFix(given: unknown, values: readonly unknown[]): string {
  if (given === undefined) return missing;
  const words = values.map(String);
  const [similar] = suggestNames(String(given).toLowerCase(), words);
  if (similar !== undefined) return `there is no \`${given}\`; did you mean \`${similar}\`?`;
  if (words.length <= listedWordsMax) return `write ${words.join(' or ')}`;
  return `there is no \`${given}\`; the most similar is \`${closest(String(given), words)}\``;
}

const typeNames: Readonly<Record<string, string>> = {
  string: 'a text',
  number: 'a number',
  int: 'a whole number',
  boolean: 'true or false',
  array: 'a list',
  object: 'names and values, like `name: value`',
  record: 'names and values, like `name: value`',
  tuple: 'a list of two',
};

function typeFix({ input, expected, inst }: z.core.$ZodRawIssue<z.core.$ZodIssueInvalidType>) {
  if (input === undefined) return missing;
  const kind = typeNames[String(expected)] ?? expected;
  if (input === null) return `is empty: write ${kind}`;
  const isGroup = typeof input === 'object' && !Array.isArray(input);
  // `[late]` is a list, and `{late}` a group.
  if (expected === 'string' && typeof input === 'object') return 'put the text in quotes';
  if (expected === 'array') {
    return isGroup ? 'begin each item with a dash and a space, `- `' : `write a list: [${input}]`;
  }
  if (Array.isArray(input) && (expected === 'object' || expected === 'record')) {
    return 'this is no list: remove its dashes or brackets';
  }
  const [, name = '', rest] = /^([\w-]+)\s+(.+)/.exec(String(input)) ?? [];
  const isKnown = inst instanceof z.ZodObject && name in inst.shape;
  return isKnown ? `put a colon after the name: \`${name}: ${rest}\`` : `write ${kind}`;
}

function valueAt(whole: unknown, path: readonly PropertyKey[]): unknown {
  let value = whole;
  for (const key of path) value = (value as Record<PropertyKey, unknown> | undefined)?.[key];
  return value;
}
