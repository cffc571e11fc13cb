/** The options of a program as a table. The command line and the library both read it. */
import type { ValueParser } from './option-values.js';

interface CommonSetting {
  /** Starts a new group in the help text. */
  readonly heading?: `${string}:`;
}

export interface ValueSetting<T> extends CommonSetting {
  readonly flag: `--${string}`;
  /** A common short form, such as `-o`. */
  readonly short?: `-${string}`;
  /** The name of the value in the help text, such as `IP:PORT`. */
  readonly value: string;
  readonly meaning: string;
  readonly parse: ValueParser<T>;
  readonly fallback: T;
  /** The default as shown in the help text. */
  readonly fallbackText: string;
  /** Whether this flag is never suggested for a value without a flag. */
  readonly isNeverGuessed?: true;
}

/** A flag without a value. Its environment variable is `1` or `true`, `0` or `false`. */
export interface SwitchSetting extends CommonSetting {
  readonly flag: `--${string}`;
  readonly meaning: string;
}

export type Setting = ValueSetting<unknown> | SwitchSetting;

export type Settings = Readonly<Record<string, Setting>>;

export type Values<S extends Settings> = {
  readonly [K in keyof S]: S[K] extends ValueSetting<infer T> ? T : boolean;
};

export interface Program<S extends Settings> {
  readonly name: string;
  readonly version: string;
  readonly meaning: string;
  /** Commands that work in the project folder, with a description. */
  readonly examples: readonly { readonly command: string; readonly does: string }[];
  /** Positional arguments; without this, none are accepted. */
  readonly args?: ArgumentsSetting;
  /** Subcommands with their own program, such as `keygen`, with a description. */
  readonly commands?: Readonly<Record<string, string>>;
  readonly settings: S;
}

export interface ArgumentsSetting {
  /** The name in the help text, such as `FILE`. */
  readonly value: string;
  readonly meaning: string;
  readonly isRequired: boolean;
  readonly allowsMany: boolean;
}

/** Declares a flag with a value and infers its type. */
export function setting<T>(declared: ValueSetting<T>): ValueSetting<T> {
  return declared;
}

/** Declares a flag that may be given several times. The lists that `parse` returns are joined. */
export function repeatable<T>(
  flag: `--${string}`,
  value: string,
  parse: ValueParser<readonly T[]>,
  meaning: string,
): ValueSetting<readonly T[]> {
  const none = { fallback: [], fallbackText: 'none', isNeverGuessed: true } as const;
  return { flag, value, parse, meaning: `${meaning}; repeatable`, ...none };
}
