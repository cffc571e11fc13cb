/**
 * Fills in the placeholders of an adapter's texts. A command line is split into words first, so
 * that a value with spaces stays one word.
 *
 * Only lower-case names in braces are placeholders, so most code and JSON is unaffected; `{{name}}`
 * produces a literal `{name}`.
 */

import { SetupError } from '@hearsay/grader/program/setup-error';
import { splitShellWords } from '@hearsay/grader/program/shell-words';
import {
  type Adapter,
  isLogPerNode,
  type ProgramConfig,
  placeholders,
  programConfigsOf,
} from './adapter.js';

export type Placeholder = keyof typeof placeholders;

/** A placeholder that is missing here has no value in this place of the adapter. */
export type PlaceholderValues = Readonly<Partial<Record<Placeholder, string>>>;

const placeholderPattern = /\{\{([a-z][a-z-]*)\}\}|\{([a-z][a-z-]*)\}/g;

function isPlaceholder(name: string): name is Placeholder {
  return Object.hasOwn(placeholders, name);
}

function missingValueFix(name: string, values: PlaceholderValues): string {
  const known = Object.keys(isPlaceholder(name) ? values : placeholders).map((one) => `{${one}}`);
  const what = isPlaceholder(name)
    ? `{${name}} has no value here`
    : `there is no placeholder {${name}}`;
  return `${what}: use ${known.join(', ')}, or write {{${name}}} for the literal text`;
}

/** Throws a `SetupError` that names `place` if a placeholder has no value. */
export function fillPlaceholders(text: string, values: PlaceholderValues, place?: string): string {
  return text.replace(placeholderPattern, (_, literal?: string, name = '') => {
    if (literal !== undefined) return `{${literal}}`;
    const value = isPlaceholder(name) ? values[name] : undefined;
    if (value === undefined) throw new SetupError(missingValueFix(name, values), place);
    return value;
  });
}

/** The words of a command line, with the placeholders filled in. Throws a `SetupError`. */
export function commandWords(line: string, values: PlaceholderValues, place?: string): string[] {
  const words = splitShellWords(line);
  if (!words.ok) throw new SetupError(words.error, place);
  return words.value.map((word) => fillPlaceholders(word, values, place));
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
  return text.matchAll(placeholderPattern).some(([, , name]) => name === placeholder);
}

/** How one node is started, with all placeholders of the adapter filled in. */
export interface Invocation {
  readonly command: readonly string[];
  readonly answers: ProgramConfig['answers'];
  readonly environment: Readonly<Record<string, string>>;
  /** Relative to the node's folder; `isShared` if other nodes write to the same file. */
  readonly logFiles: readonly { readonly name: string; readonly isShared: boolean }[];
  /** Whether its output is also a log. */
  readonly logsToStdout: boolean;
}

/** Throws a `SetupError` that says what to fix in the adapter. */
export function createInvocation(
  { run, joining, log, answers }: ProgramConfig,
  { environment, folder }: Adapter,
  values: PlaceholderValues,
): Invocation {
  const line = joining !== undefined && values.neighbors !== undefined ? `${run} ${joining}` : run;
  const fill = (key: string, text: string): string => fillPlaceholders(text, values, `\`${key}\``);
  return {
    command: commandWords(line, values, '`run`'),
    logFiles: log
      .map((one) => ({
        name: fill('log', one),
        isShared: folder === 'shared' && !isLogPerNode(one),
      }))
      .filter(({ name }) => name !== 'stdout'),
    logsToStdout: log.includes('stdout'),
    answers: answers.map(({ after, type }) => ({ after, type: fill('answers', type) })),
    environment: Object.fromEntries(
      Object.entries(environment).map(([name, text]) => [name, fill('environment', text)]),
    ),
  };
}
