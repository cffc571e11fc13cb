/** The `hearsay publish` command: sends a text or the bytes of a file through a running peer. */
import { createReadStream } from 'node:fs';
import type { PublishProgress, PublishResult } from '@hearsay/common/api';
import { LIMITS } from '@hearsay/common/limits';
import { pluralize } from '@hearsay/common/pluralize';
import { duration, formatDuration, path } from '@hearsay/runtime/cli/option-values';
import { ProgressLine } from '@hearsay/runtime/cli/progress-line';
import { setting } from '@hearsay/runtime/cli/settings';
import { secondsText } from '../files/transfer-progress.js';
import { parseTopicName } from '../profile-values.js';
import { bytesText } from '../sizes.js';
import { ControlError, tooLargeError } from './control-client.js';
import { defineControlCommand, exitCodes, print, printJson } from './control-command.js';

export const publish = defineControlCommand(
  {
    name: 'hearsay publish',
    meaning: 'Sends a message of up to 16 MB through a running peer.',
    incomplete: 'no other peer gets it, or a recipient lacks a large message',
    acts: true,
    examples: [
      { command: 'npx --no-install hearsay publish "hello"', does: 'a line to all peers' },
      {
        command: 'npx --no-install hearsay publish --topic config --file app.conf',
        does: 'a file to the subscribers of a topic',
      },
    ],
    args: {
      value: 'TEXT',
      meaning: 'the message; - sends the bytes of standard input',
      isRequired: false,
      allowsMany: false,
    },
    settings: {
      topic: setting<string | undefined>({
        flag: '--topic',
        value: 'TOPIC',
        meaning: 'topic of the message; only its subscribers see it',
        parse: parseTopicName,
        fallback: undefined,
        fallbackText: 'none',
        isNeverGuessed: true,
      }),
      file: setting<string | undefined>({
        flag: '--file',
        value: 'FILE',
        meaning: 'file whose bytes are the message',
        parse: path,
        fallback: undefined,
        fallbackText: 'none',
      }),
      timeoutMs: setting<number>({
        flag: '--for',
        value: 'TIME',
        meaning: 'longest wait for the recipients of a large message',
        parse: duration({ min: 1, max: LIMITS.queryMsMax, example: LIMITS.deliveryMs }),
        fallback: LIMITS.deliveryMs,
        fallbackText: formatDuration(LIMITS.deliveryMs),
      }),
    },
  },
  async ({ values: { topic, file, timeoutMs, json }, args: [text], connect, tell }) => {
    if ((text === undefined) === (file === undefined)) {
      const remedy = 'give one message: a text in quotes, --file FILE, or - for standard input';
      throw new ControlError('INVALID_OPTION', remedy);
    }
    const source = text === '-' ? text : file;
    if (source === '-' && process.stdin.isTTY) tell('type the message, then press Ctrl-D');
    const content = source === undefined ? (text as string) : await readBytes(source);
    const client = await connect();
    const line = new ProgressLine(process.stderr, () => performance.now());
    const onProgress = (progress: PublishProgress) => line.show(progressText(progress));
    process.once('SIGINT', () => {
      line.clear();
      tell('stopped waiting; the peer goes on sending what it has received');
      process.exit(130);
    });
    const startMs = performance.now();
    const result = await client
      .publish(content, { topic, timeoutMs, onProgress })
      .finally(() => line.clear());
    const problems = problemsOf(result, topic);
    if (json) printJson(result);
    else if (result.sentTo > 0 && result.recipients !== 0) {
      print(resultText(result, Buffer.byteLength(content), performance.now() - startMs));
    }
    for (const problem of problems) tell(problem);
    return problems.length === 0 ? exitCodes.done : exitCodes.incomplete;
  },
);

/** Stops at the limit: the file may be huge or endless. */
async function readBytes(file: string): Promise<Buffer> {
  const name = file === '-' ? 'standard input' : file;
  const chunks: Buffer[] = [];
  let bytes = 0;
  try {
    for await (const chunk of file === '-' ? process.stdin : createReadStream(file)) {
      chunks.push(chunk);
      bytes += chunk.length;
      if (bytes > LIMITS.contentBytesMax) break;
    }
  } catch (error) {
    const { code = '' } = error as NodeJS.ErrnoException;
    const causes: Record<string, string> = {
      ENOENT: 'it does not exist; check the name',
      EISDIR: 'it is a folder; pack it into one file with tar',
      EACCES: 'permission denied; check its mode',
    };
    throw new ControlError('INVALID_OPTION', `cannot read ${name}: ${causes[code] ?? code}`);
  }
  if (bytes > LIMITS.contentBytesMax) throw tooLargeError(`${name} is too large`);
  if (bytes > 0) return Buffer.concat(chunks);
  throw new ControlError('INVALID_TEXT', `${name} is empty: a message needs at least one byte`);
}

function progressText({ bytes, sentBytes, deliveredTo, recipients }: PublishProgress): string {
  const sent = `${bytesText(sentBytes)} sent, for a message of ${bytesText(bytes)}`;
  return `${deliveredTo} of ${pluralize(recipients, 'peer')} · ${sent}`;
}

function resultText(result: PublishResult, bytes: number, ms: number): string {
  const { sentTo, recipients, deliveredTo } = result;
  if (recipients === undefined) return `sent to ${pluralize(sentTo, 'neighbor')}`;
  if (deliveredTo === undefined) return `sent to ${pluralize(recipients, 'subscriber')}`;
  const peers = `${deliveredTo} of ${pluralize(recipients, 'peer')}`;
  return `${bytesText(bytes)} delivered to ${peers} in ${secondsText(ms)}`;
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
  return [`no other live member subscribes to ${topic}: start peers with --topic ${topic}`];
}
