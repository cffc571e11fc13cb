/** What the commands that talk to a running peer have in common: options, output, exit codes. */

import type { Tags } from '@hearsay/common/api';
import { controlCharacterPattern } from '@hearsay/common/control-characters';
import { escapeForJson } from '@hearsay/common/log/log-line';
import { failure, success } from '@hearsay/common/result';
import { commandLineWithArgsOrExit } from '@hearsay/runtime/cli/command-line';
import { duration, formatDuration } from '@hearsay/runtime/cli/option-values';
import { printable } from '@hearsay/runtime/cli/printable';
import {
  type Program,
  repeatable,
  type Settings,
  setting,
  type Values,
} from '@hearsay/runtime/cli/settings';
import { version } from '@hearsay/runtime/version';
import { type Entries, parseTag } from '../profile-values.js';
import { connectControl, defaultSilenceMs } from './connect-control.js';
import { type ControlClient, ControlError } from './control-client.js';

export const exitCodes = { done: 0, incomplete: 1, refused: 2, noPeer: 3, unconfirmed: 4 } as const;

const refusals: readonly ControlError['code'][] = [
  'TEXT_TOO_LONG',
  'INVALID_TEXT',
  'INVALID_OPTION',
  'INVALID_REQUEST',
  'TOO_MANY_MESSAGES',
  'SEVERAL_PEERS',
];

const peerSetting = setting<string | undefined>({
  flag: '--peer',
  value: 'PEER',
  meaning: 'port, IP:PORT or name of a peer on this machine',
  parse: (text) => (text === '' ? failure('Use a port or a name, like 6001.') : success(text)),
  fallback: undefined,
  fallbackText: 'the only one',
});

const lastSettings = {
  json: { flag: '--json', meaning: 'print one JSON object per line' },
  timeout: setting({
    flag: '--timeout',
    value: 'TIME',
    meaning: 'time after which a silent peer is an error',
    parse: duration({ min: 100, max: 3_600_000, example: defaultSilenceMs }),
    fallback: defaultSilenceMs,
    fallbackText: formatDuration(defaultSilenceMs),
    isNeverGuessed: true,
  }),
} as const;

/** `--tag` as a filter: a member must have each key, with one of the values given for it. */
export function tagFilterSetting(meaning: string) {
  const rule = 'values of one key are alternatives';
  return repeatable('--tag', 'KEY=VALUE', parseTag, `${meaning} (${rule})`);
}

/** The values that such a filter accepts for each key. */
export function valuesByKey(filter: Entries<string>): Map<string, string[]> {
  const values = new Map<string, string[]>();
  for (const [key, value] of filter) {
    const others = (values.get(key) ?? []).filter((one) => one.normalize() !== value.normalize());
    values.set(key, [...others, value]);
  }
  return values;
}

export interface Invocation<S extends Settings> {
  readonly values: Values<S> & { readonly json: boolean };
  readonly args: readonly string[];
  connect(): Promise<ControlClient>;
  /** Writes a line for the user to stderr. */
  tell(line: string): void;
}

export interface ControlProgram<S extends Settings> extends Omit<Program<S>, 'version'> {
  /** What the exit code 1 means, if the command has it. */
  readonly incomplete?: string;
  /** Whether it makes the peer act. Its errors then say whether it can safely be repeated. */
  readonly acts?: true;
}

/** @param run returns the exit code, or rejects with a {@link ControlError}. */
export function defineControlCommand<const S extends Settings>(
  program: ControlProgram<S>,
  run: (invocation: Invocation<S>) => Promise<number>,
): (words: readonly string[]) => Promise<number> {
  return async (words) => {
    // They are meant for a peer: in its container, they must not redirect messages and queries.
    delete process.env.HEARSAY_TAG;
    delete process.env.HEARSAY_TOPIC;
    // A stray word after a text is rather a part of it than a peer.
    const peer = program.args ? { ...peerSetting, isNeverGuessed: true as const } : peerSetting;
    const settings: Settings = { peer, ...program.settings, ...lastSettings };
    const meaning = `${program.meaning}\n\n${exitCodesHelp(program)}`;
    const read = commandLineWithArgsOrExit({ ...program, version, meaning, settings }, words);
    const values = read.values as Values<S> & { json: boolean; peer?: string; timeout: number };
    const tell = (line: string) => process.stderr.write(`${program.name}: ${printable(line)}\n`);
    let client: ControlClient | undefined;
    const connect = async () => {
      client = await connectControl({ peer: values.peer, silenceMs: values.timeout });
      return client;
    };
    process.stderr.on('error', () => {});
    process.stdout.on('error', ({ code }: NodeJS.ErrnoException) => {
      // `| head` has all that it wants.
      if (code !== 'EPIPE') tell(`cannot write the output (${code})`);
      const failed = program.acts && client ? exitCodes.unconfirmed : exitCodes.refused;
      process.exit(code === 'EPIPE' ? (process.exitCode ?? exitCodes.done) : failed);
    });
    try {
      return await run({ values, args: read.args, connect, tell });
    } catch (error) {
      if (!(error instanceof ControlError)) throw error;
      const { code, message, unconfirmed } = error;
      tell(program.acts && !unconfirmed ? `not sent: ${message}` : message);
      if (unconfirmed) return exitCodes.unconfirmed;
      return refusals.includes(code) ? exitCodes.refused : exitCodes.noPeer;
    } finally {
      client?.close();
    }
  };
}

function exitCodesHelp({ incomplete, acts }: ControlProgram<Settings>): string {
  const one = incomplete === undefined ? '' : `1 ${incomplete}; `;
  const four = acts ? '; 4 sent, but not confirmed. After 2 and 3 nothing was sent' : '';
  return `Exit codes: 0 done; ${one}2 invalid or refused; 3 the peer cannot be reached${four}.`;
}

/** The line must be printable. Returns false if the output is full. */
export function print(line: string): boolean {
  return process.stdout.write(`${line}\n`);
}

/** JSON itself leaves some characters that control a terminal. */
export function printJson(value: object): boolean {
  return print(JSON.stringify(value).replace(controlCharacterPattern, escapeForJson));
}

export function tagTexts(tags: Tags): string[] {
  return Object.entries(tags).map(([key, value]) => `${key}=${value}`);
}
