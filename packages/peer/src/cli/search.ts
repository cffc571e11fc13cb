/** The `peer search` command: lists the providers of a file. */

import { setTimeout as elapsed } from 'node:timers/promises';
import { quote } from '@hearsay/common/control-characters';
import { flag, time } from '@hearsay/common/options/builders';
import { bytesText } from '@hearsay/common/sizes';
import { command } from '@hearsay/runtime/cli/command';
import { connectOption, nameArgument, openFileClient } from './file-command.js';

const program = {
  name: 'peer search',
  summary: 'Looks for a file that peers share, and lists those that have it. Exit code 1: none.',
  examples: {
    'peer search notes.txt --connect 127.0.0.1:6001': 'list the peers that have notes.txt',
    'peer search notes.txt --connect 127.0.0.1:6001 --json': 'the same as JSON lines',
  },
  args: nameArgument,
  options: {
    connect: connectOption,
    waitMs: time('--wait TIME', '2s', ['100ms', '1m'], { help: 'time to wait for answers' }),
    json: flag('--json', { help: 'print one JSON object per line' }),
  },
};

const searchCommand = command(program, async ({ connect, waitMs, json }, cli) => {
  const [file = ''] = cli.args;
  const { client, explain } = await openFileClient(cli, connect);
  const show = (holder: string, bytes: number, sha256?: string) => {
    if (json) cli.printJson({ holder, file, bytes, ...(sha256 ? { sha256 } : { checking: true }) });
    else cli.print([`${holder}  ${bytesText(bytes)}  ${sha256 ?? 'still computing the SHA-256'}`]);
  };
  const search = client.search(file, ({ id, file: { size, sha256 } }) => show(id, size, sha256));
  await elapsed(waitMs);
  search.stop();
  const { offers, hashing } = search;
  for (const [id, size] of hashing) show(id, size);
  const silent = search.silent.filter((id) => !hashing.has(id));
  if (silent.length > 0) cli.tell(`${silent.join(' ')} may have it, but does not answer`);
  if (offers.length + hashing.size > 0) return 0;
  cli.tell(explain(`no peer that was asked has the file ${quote(file)}`));
  return 1;
});

process.exitCode = await searchCommand.run(process.argv.slice(3));
