/** The `hearsay publish` command: sends a text or the bytes of a file through a running peer. */

import { createReadStream } from 'node:fs';
import type { PublishProgress, PublishResult } from '@hearsay/common/api';
import { quote } from '@hearsay/common/control-characters';
import { LIMITS } from '@hearsay/common/limits';
import { formatSeconds } from '@hearsay/common/number-format';
import { choice, file, option, unset } from '@hearsay/common/options/builders';
import { parseTopicName } from '@hearsay/common/options/profile';
import { pluralize } from '@hearsay/common/pluralize';
import { bytesText } from '@hearsay/common/sizes';
import { SERVICE_LIMITS } from '../limits.js';
import { ControlError, tooLargeError } from './control-client.js';
import { controlCommand, exitCodes, waitOption } from './control-command.js';

export const publish = controlCommand(
  {
    name: 'hearsay publish',
    summary: 'Sends a message of up to 16 MB through a running peer.',
    incomplete: 'no other peer gets it, or a recipient has not confirmed it',
    acts: true,
    examples: {
      'hearsay publish "hello"': 'a line to all peers',
      'hearsay publish --topic config --file app.conf': 'a file to the subscribers of a topic',
    },
    args: { usage: '[TEXT]', help: 'the message; - sends the bytes of standard input' },
    options: {
      topic: option('--topic TOPIC', unset('none'), parseTopicName, {
        help: 'topic of the message; only its subscribers see it',
        isNeverGuessed: true,
      }),
      path: file('--file FILE', unset('none'), { help: 'file whose bytes are the message' }),
      wait: choice('--receipts on|off', unset('on if large'), ['on', 'off'], {
        help: 'wait until the recipients confirm the message',
        isNeverGuessed: true,
      }),
      timeoutMs: waitOption(SERVICE_LIMITS.deliveryMs, 'longest wait for receipts'),
    },
  },
  async ({ topic, path, wait, timeoutMs, json }, { cli, connect, tell }) => {
    const [text] = cli.args;
    if ((text === undefined) === (path === undefined)) {
      const remedy = 'give one message: a text in quotes, --file FILE, or - for standard input';
      throw new ControlError('INVALID_OPTION', remedy);
    }
    const source = text === '-' ? text : path;
    if (source === '-' && process.stdin.isTTY) tell('type the message, then press Ctrl-D');
    const content = source === undefined ? (text as string) : await readMessage(source, topic);
    const client = await connect();
    const onProgress = (progress: PublishProgress) => cli.progress.show(progressText(progress));
    process.once('SIGINT', () => {
      tell('stopped waiting; the peer goes on sending what it has received');
      process.exit(130);
    });
    const startMs = performance.now();
    const receipts = wait && wait === 'on';
    const result = await client.publish(content, { topic, timeoutMs, receipts, onProgress });
    const problems = problemsOf(result, topic);
    if (json) cli.printJson(result);
    else if (result.sentTo > 0 && result.recipients !== 0) {
      cli.print([resultText(result, Buffer.byteLength(content), startMs, topic)]);
    }
    for (const problem of problems) tell(problem);
    return problems.length === 0 ? exitCodes.done : exitCodes.incomplete;
  },
);

const nameOf = (file: string) => (file === '-' ? 'standard input' : file);

/** @returns undefined beyond the limit, where it stops: the file may be huge or endless. */
export async function readBytes(file: string, bytesMax: number): Promise<Buffer | undefined> {
  const chunks: Buffer[] = [];
  let bytes = 0;
  try {
    for await (const chunk of file === '-' ? process.stdin : createReadStream(file)) {
      chunks.push(chunk);
      bytes += chunk.length;
      if (bytes > bytesMax) return undefined;
    }
  } catch (error) {
    const { code = '' } = error as NodeJS.ErrnoException;
    const causes: Record<string, string> = {
      ENOENT: 'it does not exist; check the name',
      EISDIR: 'it is a folder; pack it into one file with tar',
      EACCES: 'permission denied; check its mode',
    };
    throw new ControlError(
      'INVALID_OPTION',
      `cannot read ${nameOf(file)}: ${causes[code] ?? code}`,
    );
  }
  return Buffer.concat(chunks);
}

async function readMessage(file: string, topic: string | undefined): Promise<Buffer> {
  const name = nameOf(file);
  const bytes = await readBytes(file, LIMITS.largeMessageBytesMax);
  if (bytes === undefined) throw tooLargeError(`${name} is too large`);
  if (bytes.length > 0 || topic !== undefined) return bytes;
  const rule = 'a message without a topic needs at least one byte';
  throw new ControlError('INVALID_TEXT', `${name} is empty: ${rule}`);
}

function progressText({ bytes, sentBytes, deliveredTo, recipients }: PublishProgress): string {
  const sent = `${bytesText(sentBytes)} sent, for a message of ${bytesText(bytes)}`;
  return `${deliveredTo} of ${pluralize(recipients, 'peer')} · ${sent}`;
}

function resultText(result: PublishResult, bytes: number, startMs: number, topic?: string): string {
  const { sentTo, recipients, deliveredTo } = result;
  if (recipients === undefined) return `sent to ${pluralize(sentTo, 'neighbor')}`;
  if (deliveredTo === undefined)
    return `sent to ${pluralize(recipients, topic ? 'subscriber' : 'peer')}`;
  const peers = `${deliveredTo} of ${pluralize(recipients, 'peer')}`;
  const took = formatSeconds(performance.now() - startMs);
  return `${bytesText(bytes)} delivered to ${peers} in ${took}`;
}

function problemsOf(result: PublishResult, topic: string | undefined): string[] {
  if (result.sentTo === 0) {
    // Repair brings it to peers that were cut off.
    return ['published, but no neighbor has it yet; it may arrive later: see "hearsay members"'];
  }
  if (result.recipients !== 0) {
    return (result.missing ?? []).map(({ name, reason }) => `${name} lacks it: ${reason}`);
  }
  if (topic === undefined) return ['no other live member can receive a large message'];
  const name = quote(topic);
  return [`no other live member subscribes to ${name}: start peers with --topic ${name}`];
}
