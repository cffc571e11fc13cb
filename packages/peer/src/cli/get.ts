/** The `peer get` command: fetches one file. */

import { statSync } from 'node:fs';
import { basename, join } from 'node:path';
import { quote } from '@hearsay/common/control-characters';
import { formatSeconds } from '@hearsay/common/number-format';
import { described, file, flag, option, unset } from '@hearsay/common/options/builders';
import { failure, success } from '@hearsay/common/result';
import { bytesText } from '@hearsay/common/sizes';
import { type Cli, command, interruptedCode } from '@hearsay/runtime/cli/command';
import { fileTarget, folderTarget } from '@hearsay/runtime/files/download-target';
import type { FetchedFile, FileFetch } from '../variants/files/file-fetch.js';
import { TransferProgress } from '../variants/files/transfer-progress.js';
import { connectOption, nameArgument, openFileClient } from './file-command.js';

const progressMs = 100;

const parseSha256 = (text: string) =>
  /^[0-9a-f]{64}$/i.test(text)
    ? success(text.toLowerCase())
    : failure('Use 64 hexadecimal digits, as peer search and sha256sum print them.');

const program = {
  name: 'peer get',
  summary:
    'Fetches a file from all peers that share it, and checks its SHA-256. After Ctrl-C the ' +
    'same command resumes.',
  examples: {
    'peer get notes.txt --connect 127.0.0.1:6001': 'into this folder',
    'peer get notes.txt --connect 127.0.0.1:6001 -o a.txt': 'under another name',
  },
  args: nameArgument,
  options: {
    connect: connectOption,
    output: file('--output FILE', described('this folder', '.'), {
      short: '-o',
      help: 'file or folder to write to; existing files are never overwritten',
    }),
    wanted: option('--sha256 DIGITS', unset('that of the first answer'), parseSha256, {
      help: 'SHA-256 of the file, if several have that name',
    }),
    json: flag('--json', { help: 'print the result as JSON' }),
  },
};

const get = command(program, async ({ connect, output, wanted, json }, cli) => {
  const [filename = ''] = cli.args;
  const isInFolder = statSync(output, { throwIfNoEntry: false })?.isDirectory() === true;
  const { client, explain } = await openFileClient(cli, connect);
  const downloadTarget = isInFolder ? folderTarget(output) : fileTarget(output);
  const outcome = await new Promise<FetchedFile | string | undefined>((ended) => {
    const fetch = client.fetch({ filename, sha256: wanted, downloadTarget, ended });
    showProgress(fetch, cli);
    process.on('SIGINT', () => {
      const has = fetch.progress?.bytes ?? 0;
      fetch.stop();
      const kept = `: ${bytesText(has)} are kept; run the same command again to continue`;
      cli.tell(`stopped${has > 0 ? kept : ''}`);
      ended(undefined);
    });
  });
  if (outcome === undefined) return interruptedCode;
  if (typeof outcome === 'string') {
    cli.tell(`the file ${quote(filename)} was not downloaded: ${explain(outcome)}`);
    return 1;
  }
  const { size, sha256, senders, tookMs } = outcome;
  const path = isInFolder ? join(output, basename(filename)) : output;
  cli.printJson({ file: path, bytes: size, sha256, ms: Math.round(tookMs), holders: senders });
  if (json) return 0;
  const isFromHere = senders.length === 0 && size > 0;
  const from = size > 0 ? ` from ${senders.join(' ')}` : '';
  const how = isFromHere ? 'were already here' : `in ${formatSeconds(tookMs)}${from}`;
  cli.note([`${bytesText(size)} ${how}; SHA-256 verified`]);
  cli.print([path]);
  return 0;
});

function showProgress(fetch: FileFetch, cli: Cli): void {
  const progress = new TransferProgress();
  let hasToldWhy = false;
  const timer = setInterval(() => {
    const has = fetch.progress;
    const line = has && progress.line(performance.now(), has.bytes, has.size);
    cli.progress.show(line ?? fetch.waitingText);
    // Without a terminal there is no progress line, so the user is told once why nothing arrives.
    if (process.stderr.isTTY || hasToldWhy || !fetch.isWaitingForHash) return;
    hasToldWhy = true;
    cli.tell(fetch.waitingText);
  }, progressMs);
  cli.atEnd(() => clearInterval(timer));
}

process.exitCode = await get.run(process.argv.slice(3));
