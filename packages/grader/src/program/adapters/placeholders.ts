/**
 * Fills in the placeholders of an adapter's texts. A command line is split into words first, so
 * that a value with spaces stays one word.
 *
 * Only lower-case names in braces are placeholders, so most code and JSON is unaffected; `{{name}}`
 * produces a literal `{name}`.
 */
import { failure, type Result, success } from '@hearsay/common/result';
import { type Adapter, placeholders, programConfigsOf } from './adapter.js';
import { type ShellWordsError, splitShellWords } from './shell-words.js';

export type Placeholder = keyof typeof placeholders;

/** A missing placeholder has no value in this place. */
export type PlaceholderValues = Readonly<Partial<Record<Placeholder, string>>>;

/** `fix` says what to write. */
export interface PlaceholderError {
  readonly code: 'unknown-field' | 'no-value';
  readonly fix: string;
}

const placeholderPattern = /\{\{([a-z][a-z-]*)\}\}|\{([a-z][a-z-]*)\}/g;

function isPlaceholder(name: string): name is Placeholder {
  return Object.hasOwn(placeholders, name);
}

function placeholderError(name: string, values: PlaceholderValues): PlaceholderError {
  const known = Object.keys(isPlaceholder(name) ? values : placeholders).map(
    (placeholder) => `{${placeholder}}`,
  );
  const what = isPlaceholder(name)
    ? `{${name}} has no value here`
    : `there is no placeholder {${name}}`;
  const fix = `${what}: use ${known.join(', ')}, or write {{${name}}} for the literal text`;
  return { code: isPlaceholder(name) ? 'no-value' : 'unknown-field', fix };
}

export function fillPlaceholders(
  text: string,
  values: PlaceholderValues,
): Result<string, PlaceholderError> {
  let error: PlaceholderError | undefined;
  const filled = text.replace(placeholderPattern, (whole, literal?: string, name = '') => {
    if (literal !== undefined) return `{${literal}}`;
    const value = isPlaceholder(name) ? values[name] : undefined;
    if (value === undefined) error ??= placeholderError(name, values);
    return value ?? whole;
  });
  return error === undefined ? success(filled) : failure(error);
}

export function fillAllPlaceholders(
  texts: readonly string[],
  values: PlaceholderValues,
): Result<string[], PlaceholderError> {
  const filled: string[] = [];
  for (const text of texts) {
    const one = fillPlaceholders(text, values);
    if (!one.ok) return one;
    filled.push(one.value);
  }
  return success(filled);
}

export function fillCommand(
  line: string,
  values: PlaceholderValues,
): Result<string[], PlaceholderError | ShellWordsError> {
  const words = splitShellWords(line);
  return words.ok ? fillAllPlaceholders(words.value, values) : words;
}

/**
 * Whether the adapter passes a value to the program. If not, the program has its own, for example
 * its own gossip interval. The build command is excluded: it runs before the lab chooses any value.
 */
export function usesPlaceholder(
  adapter: Adapter,
  placeholder: Placeholder,
  programs = programConfigsOf(adapter),
): boolean {
  const texts = [
    ...programs.flatMap(({ run, joining = '', answers }) => [
      run,
      joining,
      ...answers.map(({ type }) => type),
    ]),
    ...Object.values(adapter.environment),
    ...adapter.replace.map((replacement) => replacement.with),
  ];
  return texts.some((text) => hasPlaceholder(text, placeholder));
}

export function hasPlaceholder(text: string, placeholder: Placeholder): boolean {
  return [...text.matchAll(placeholderPattern)].some(([, , name]) => name === placeholder);
}
