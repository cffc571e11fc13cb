/** The `peer get` command: fetches one file. */
import { statSync } from 'node:fs';
import { basename, join } from 'node:path';
import { quote } from '@hearsay/common/control-characters';
import { failure, success } from '@hearsay/common/result';
import { commandLineWithArgsOrExit } from '@hearsay/runtime/cli/command-line';
import { path } from '@hearsay/runtime/cli/option-values';
import { ProgressLine } from '@hearsay/runtime/cli/progress-line';
import { setting } from '@hearsay/runtime/cli/settings';
import { fileTarget, folderTarget } from '@hearsay/runtime/files/download-target';
import { version } from '@hearsay/runtime/version';
import type { FetchedFile } from '../files/file-fetch.js';
import { secondsText, TransferProgress } from '../files/transfer-progress.js';
import { bytesText } from '../sizes.js';
import { connectSetting, fileNameArgument, openSessionOrExit } from './file-command.js';

const name = 'peer get';
const progressMs = 100;

const { values, args } = commandLineWithArgsOrExit(
  {
    name,
    version,
    meaning:
      'Fetches a file from all peers that share it, and checks its SHA-256. After Ctrl-C the ' +
      'same command resumes.',
    examples: [
      {
        command: 'npx --no-install peer get notes.txt --connect 127.0.0.1:6001',
        does: 'into this folder',
      },
      {
        command: 'npx --no-install peer get notes.txt --connect 127.0.0.1:6001 -o mine.txt',
        does: 'under another name',
      },
    ],
    args: fileNameArgument,
    settings: {
      connect: connectSetting,
      output: setting({
        flag: '--output',
        short: '-o',
        value: 'FILE',
        meaning: 'file or folder to write to; existing files are never overwritten',
        parse: path,
        fallback: '.',
        fallbackText: 'this folder',
      }),
      sha256: setting<string | undefined>({
        flag: '--sha256',
        value: 'DIGITS',
        meaning: 'SHA-256 of the file, if several have that name',
        parse: (text) =>
          /^[0-9a-f]{64}$/i.test(text)
            ? success(text.toLowerCase())
            : failure('Use 64 hexadecimal digits, as peer search and sha256sum print them.'),
        fallback: undefined,
        fallbackText: 'that of the first answer',
      }),
      json: { flag: '--json', meaning: 'print the result as JSON' },
    },
  },
  process.argv.slice(3),
);

const [filename = ''] = args;
const { output } = values;
const isInFolder = statSync(output, { throwIfNoEntry: false })?.isDirectory() === true;
const session = await openSessionOrExit(name, values.connect);
const fileFetch = session.client.fetch({
  filename,
  sha256: values.sha256,
  downloadTarget: isInFolder ? folderTarget(output) : fileTarget(output),
  ended,
});

const line = new ProgressLine(process.stderr, () => performance.now());
const progress = new TransferProgress();
let hasPrintedWaiting = false;
const progressInterval = setInterval(() => {
  const { bytes, size } = fileFetch.progress ?? {};
  const isKnown = bytes !== undefined && size !== undefined;
  line.show(isKnown ? progress.line(performance.now(), bytes, size) : fileFetch.waitingText);
  // Without a terminal there is no progress line. Say once why nothing arrives.
  if (process.stderr.isTTY || hasPrintedWaiting || !fileFetch.isWaitingForHash) return;
  hasPrintedWaiting = true;
  process.stderr.write(`${name}: ${fileFetch.waitingText}\n`);
}, progressMs);

process.on('SIGINT', () => {
  const has = fileFetch.progress?.bytes ?? 0;
  fileFetch.stop();
  end();
  const kept =
    has > 0 ? `: ${bytesText(has)} are kept; run the same command again to continue` : '';
  process.stderr.write(`${name}: stopped${kept}\n`);
  process.exitCode = 130;
});

function ended(outcome: FetchedFile | string): void {
  end();
  if (typeof outcome === 'string') {
    const reason = session.failureReason(outcome);
    process.stderr.write(`${name}: the file ${quote(filename)} was not downloaded: ${reason}\n`);
    process.exitCode = 1;
    return;
  }
  const { size, sha256, senders, tookMs } = outcome;
  const file = isInFolder ? join(output, basename(filename)) : output;
  if (values.json) {
    const result = { file, bytes: size, sha256, ms: Math.round(tookMs), holders: senders };
    process.stdout.write(`${JSON.stringify(result)}\n`);
    return;
  }
  const isFromHere = senders.length === 0 && size > 0;
  const from = size > 0 ? ` from ${senders.join(' ')}` : '';
  const how = isFromHere ? 'were already here' : `in ${secondsText(tookMs)}${from}`;
  process.stderr.write(`${bytesText(size)} ${how}; SHA-256 verified\n`);
  process.stdout.write(`${file}\n`);
}

function end(): void {
  clearInterval(progressInterval);
  line.clear();
  session.close();
}
