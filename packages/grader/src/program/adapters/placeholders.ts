/**
 * Fills in the placeholders of an adapter's texts. A command line is split into words first, so
 * that a value with spaces stays one word.
 *
 * Only lower-case names in braces are placeholders, so most code and JSON is unaffected; `{{name}}`
 * produces a literal `{name}`.
 */
import { failure, type Result, success } from '@hearsay/common/result';
import {
  type Adapter,
  isLogPerNode,
  type ProgramConfig,
  placeholders,
  programConfigsOf,
} from './adapter.js';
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

export interface Invocation {
  readonly command: readonly string[];
  readonly answers: readonly PromptAnswer[];
  readonly environment: Readonly<Record<string, string>>;
  /** Relative to the node's folder; `isShared` if other nodes write to the same file. */
  readonly logFiles: readonly { readonly name: string; readonly isShared: boolean }[];
  /** Whether its output is also a log. */
  readonly logsToStdout: boolean;
}

/** The error says what to fix in the adapter. */
export function createInvocation(
  program: ProgramConfig,
  { environment, folder }: Adapter,
  values: PlaceholderValues,
): Result<Invocation, string> {
  const hasNeighbors = program.joining !== undefined && values.neighbors !== undefined;
  const command = fillCommand(
    hasNeighbors ? `${program.run} ${program.joining}` : program.run,
    values,
  );
  const logs = fillAllPlaceholders(program.log, values);
  const types = fillAllPlaceholders(
    program.answers.map(({ type }) => type),
    values,
  );
  const names = Object.keys(environment);
  const variables = fillAllPlaceholders(Object.values(environment), values);
  if (!command.ok) return { ok: false, error: `\`run\`: ${command.error.fix}` };
  if (!logs.ok) return { ok: false, error: `\`log\`: ${logs.error.fix}` };
  if (!types.ok) return { ok: false, error: `\`answers\`: ${types.error.fix}` };
  if (!variables.ok) return { ok: false, error: `\`environment\`: ${variables.error.fix}` };
  return success({
    command: command.value,
    answers: program.answers.map(({ after }, index) => ({
      after,
      type: types.value[index] as string,
    })),
    environment: Object.fromEntries(
      names.map((name, index) => [name, variables.value[index] as string]),
    ),
    logFiles: logs.value.flatMap((name, index) => {
      const isShared = folder === 'shared' && !isLogPerNode(program.log[index] as string);
      return name === 'stdout' ? [] : [{ name, isShared }];
    }),
    logsToStdout: logs.value.includes('stdout'),
  });
}

/** An input line, with its placeholders filled in. */
export interface PromptAnswer {
  /** Part of the prompt; empty if the program reads without asking, once it has the answers before. */
  readonly after: string;
  /** Without the line end. */
  readonly type: string;
}
