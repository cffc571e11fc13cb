/** What the commands that talk to a running peer have in common: options, output, exit codes. */

import { once } from 'node:events';
import type { Tags } from '@hearsay/common/api';
import {
  flag,
  type Options,
  option,
  repeatable,
  time,
  unset,
  type Values,
} from '@hearsay/common/options/builders';
import { formatDuration } from '@hearsay/common/options/parsers';
import { type Entries, parseTag } from '@hearsay/common/options/profile';
import { failure, success } from '@hearsay/common/result';
import { type Cli, type Command, command } from '@hearsay/runtime/cli/command';
import type { Program } from '@hearsay/runtime/cli/command-line';
import { printable } from '@hearsay/runtime/cli/printable';
import { SERVICE_LIMITS } from '../limits.js';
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
  'INVALID_ENTRY',
  'MAPS_FULL',
];

const lastOptions = {
  json: flag('--json', { help: 'print one JSON object per line' }),
  silenceMs: time('--timeout TIME', formatDuration(defaultSilenceMs), ['100ms', '1h'], {
    help: 'time after which a silent peer is an error',
    isNeverGuessed: true,
  }),
};

function parsePeer(text: string) {
  return text === '' ? failure('Use a port or a name, like 6001.') : success(text);
}

/** `--for`: how long a command waits for other members. */
export function waitOption(defaultMs: number, help: string) {
  const range = ['1ms', formatDuration(SERVICE_LIMITS.queryMsMax)] as const;
  return time('--for TIME', formatDuration(defaultMs), range, { help });
}

/** `--tag` as a filter: a member must have each key, with one of the values given for it. */
export function tagFilter(help: string) {
  const rule = 'values of one key are alternatives';
  return repeatable('--tag KEY=VALUE', parseTag, { help: `${help} (${rule})` });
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

interface ControlTools {
  readonly cli: Cli;
  connect(): Promise<ControlClient>;
  /** Like `cli.tell`, but escapes the line, which may have text from other nodes. */
  tell(line: string): void;
}

interface ControlProgram<O extends Options> extends Program<O> {
  /** What the exit code 1 means, if the command has it. */
  readonly incomplete?: string;
  /** Whether it makes the peer act. Its errors then say whether it can safely be repeated. */
  readonly acts?: true;
}

/** @param job returns the exit code, or rejects with a {@link ControlError}. */
export function controlCommand<O extends Options>(
  program: ControlProgram<O>,
  job: (values: Values<O> & Values<typeof lastOptions>, tools: ControlTools) => Promise<number>,
): Command {
  const peer = option('--peer PEER', unset('the only one'), parsePeer, {
    help: 'port, IP:PORT or name of a peer on this machine',
    // A stray word after a text is more likely a part of that text than a peer.
    isNeverGuessed: program.args !== undefined,
  });
  const options = { peer, ...(program.options as object), ...lastOptions };
  const summary = `${program.summary}\n\n${exitCodesHelp(program)}`;
  return command({ ...program, summary, options }, async (values, cli) => {
    const tell = (line: string) => cli.tell(printable(line));
    let client: ControlClient | undefined;
    const connect = async () => {
      client = await connectControl({ peer: values.peer, silenceMs: values.silenceMs });
      return client;
    };
    process.stderr.on('error', () => {});
    process.stdout.on('error', ({ code }: NodeJS.ErrnoException) => {
      // A reader such as `head` closes the pipe when it has read enough, which is no error.
      if (code !== 'EPIPE') tell(`cannot write the output (${code})`);
      const failed = program.acts && client ? exitCodes.unconfirmed : exitCodes.refused;
      process.exit(code === 'EPIPE' ? (process.exitCode ?? exitCodes.done) : failed);
    });
    try {
      return await job(values as Values<O> & typeof values, { cli, connect, tell });
    } catch (error) {
      if (!(error instanceof ControlError)) throw error;
      const { code, message, unconfirmed } = error;
      tell(program.acts && !unconfirmed ? `not sent: ${message}` : message);
      if (unconfirmed) return exitCodes.unconfirmed;
      return refusals.includes(code) ? exitCodes.refused : exitCodes.noPeer;
    } finally {
      client?.close();
    }
  });
}

function exitCodesHelp({ incomplete, acts }: ControlProgram<Options>): string {
  const one = incomplete === undefined ? '' : `1 ${incomplete}; `;
  const four = acts ? '; 4 sent, but not confirmed. After 2 and 3 nothing was sent' : '';
  return `Exit codes: 0 done; ${one}2 invalid or refused; 3 the peer cannot be reached${four}.`;
}

/** Unread events then wait in the peer, which has a limit for them. */
export function pauseWhileOutputIsFull(client: ControlClient): void {
  if (process.stdout.writableNeedDrain) void client.pauseUntil(() => once(process.stdout, 'drain'));
}

/** Ctrl-C is the normal end of a command that watches a peer. */
export function succeedOnInterrupt(): void {
  for (const signal of ['SIGINT', 'SIGTERM']) process.on(signal, () => process.exit(0));
}

export function tagTexts(tags: Tags): string[] {
  return Object.entries(tags).map(([key, value]) => `${key}=${value}`);
}
