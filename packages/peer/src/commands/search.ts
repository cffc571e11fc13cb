/** The `peer search` command: lists the providers of a file. */
import { quote } from '@hearsay/common/control-characters';
import { commandLineWithArgsOrExit } from '@hearsay/runtime/cli/command-line';
import { duration } from '@hearsay/runtime/cli/option-values';
import { version } from '@hearsay/runtime/version';
import { bytesText } from '../sizes.js';
import { connectSetting, fileNameArgument, openSessionOrExit } from './file-command.js';

const name = 'peer search';

const { values, args } = commandLineWithArgsOrExit(
  {
    name,
    version,
    meaning: 'Looks for a file that peers share, and lists those that have it. Exit code 1: none.',
    examples: [
      {
        command: 'npx --no-install peer search notes.txt --connect 127.0.0.1:6001',
        does: 'list the peers that have notes.txt',
      },
      {
        command: 'npx --no-install peer search notes.txt --connect 127.0.0.1:6001 --json',
        does: 'the same as JSON lines',
      },
    ],
    args: fileNameArgument,
    settings: {
      connect: connectSetting,
      wait: {
        flag: '--wait',
        value: 'TIME',
        meaning: 'time to wait for answers',
        parse: duration({ min: 100, max: 60_000, example: 2_000 }),
        fallback: 2_000,
        fallbackText: '2s',
      },
      json: { flag: '--json', meaning: 'print one JSON object per line' },
    },
  },
  process.argv.slice(3),
);

const [filename = ''] = args;
const session = await openSessionOrExit(name, values.connect);
const search = session.client.search(filename, ({ id, file: { size, sha256 } }) => {
  const line = values.json
    ? JSON.stringify({ holder: id, file: filename, bytes: size, sha256 })
    : `${id}  ${bytesText(size)}  ${sha256}`;
  process.stdout.write(`${line}\n`);
});
setTimeout(() => {
  session.close();
  search.stop();
  const { offers: list, hashing } = search;
  const silent = search.silent.filter((id) => !hashing.has(id));
  for (const [id, size] of hashing) {
    const line = values.json
      ? JSON.stringify({ holder: id, file: filename, bytes: size, checking: true })
      : `${id}  ${bytesText(size)}  still computing the SHA-256`;
    process.stdout.write(`${line}\n`);
  }
  if (silent.length > 0) {
    process.stderr.write(`${name}: ${silent.join(' ')} may have it, but does not answer\n`);
  }
  if (list.length + hashing.size > 0) return;
  const reason = session.failureReason(`no peer that was asked has the file ${quote(filename)}`);
  process.stderr.write(`${name}: ${reason}\n`);
  process.exitCode = 1;
}, values.wait);
