/** `lab watch`: shows a folder of logs in the browser, or saves that page as one file. */

import { existsSync, writeFileSync } from 'node:fs';
import { formatNumber } from '@hearsay/common/number-format';
import { option, unset } from '@hearsay/common/options/builders';
import { path } from '@hearsay/common/options/parsers';
import { failure } from '@hearsay/common/result';
import { bytesText } from '@hearsay/common/sizes';
import { type Cli, interruptedCode } from '@hearsay/runtime/cli/command';
import { orThrow, UsageError } from '@hearsay/runtime/cli/usage-error';
import { readUpTo } from '@hearsay/runtime/files/text-file';
import { isSavedPage } from '@hearsay/web/page-document';
import { type OpenedFolder, openFolder } from '@hearsay/web/read/open-folder';
import { serve } from '@hearsay/web/server';
import { singleFile } from '@hearsay/web/single-file';
import { webOptions } from '@hearsay/web/web-options';
import { labCommand } from './lab-command.js';

/** Only names of pages are accepted, so that a mistyped name cannot replace a log. */
const parsePageName = (text: string) =>
  /\.html?$/i.test(text) ? path(text) : failure('Use a file name that ends in .html.');

const program = {
  name: 'lab watch',
  summary: 'Shows the network of a folder of logs in the browser, live or afterwards.',
  examples: {
    'lab watch logs': 'prints the address of the page',
    'lab watch runs/latest': 'the last scenarios, with their verdicts',
    'lab watch logs --out network.html': 'one file to mail',
  },
  args: {
    usage: '[FOLDER]',
    help: 'logs of nodes, a run of the grader, or a trace of `lab sim` (default: logs)',
  },
  options: {
    out: option('--out FILE', unset('serve the page until Ctrl-C'), parsePageName, {
      help: 'save the page as one HTML file of at most 10 MB, and exit',
    }),
    ...webOptions,
  },
};

export const watchCommand = labCommand(program, async (values, cli) => {
  const [given = 'logs'] = cli.args;
  const signal = cli.catchInterrupt();
  const opened = await openFolder(given, {
    signal,
    onProgress: ({ lines, share }) =>
      cli.progress.show(
        `reading ${given}: ${Math.floor(100 * share)} %, ${formatNumber(lines)} lines`,
      ),
  });
  if (signal.aborted) return interruptedCode;
  const folder = orThrow(opened);
  const { runs } = folder;
  cli.progress.clear();
  for (const note of new Set(runs.flatMap(({ recording }) => [...recording.notes]))) cli.tell(note);
  const isEmpty = runs.every(
    ({ recording, verdicts }) => !recording.hasLogs && verdicts.length === 0,
  );
  if (values.out !== undefined) {
    if (!isEmpty) return save(folder, values.out, cli);
    throw new UsageError(`${given} has no logs: name a folder with seedlog and peerlog files`);
  }
  const server = await serve(folder, values, (line) => cli.tell(line));
  if (isEmpty) cli.tell(`${given} has no logs yet; the page shows them when nodes write some`);
  cli.tell(`open this address to see ${given}; Ctrl-C ends`);
  cli.print([server.url]);
  await cli.untilInterrupt();
  server.close();
  return 0;
});

function save({ title, runs }: OpenedFolder, out: string, cli: Cli): number {
  const { html, leftOut } = orThrow(singleFile(title, runs));
  try {
    if (existsSync(out) && !isSavedPage(readUpTo(out, 1_000).toString()))
      throw new UsageError(`${out} is another file, and would be lost: name another --out`);
    writeFileSync(out, html);
  } catch (error) {
    if (error instanceof UsageError) throw error;
    const { code } = error as NodeJS.ErrnoException;
    throw new UsageError(`${out} cannot be written (${code}): name another --out`);
  }
  for (const text of leftOut) cli.tell(text);
  const isWhole = leftOut.length === 0 && runs.every(({ recording }) => recording.notes.size === 0);
  const size = bytesText(Buffer.byteLength(html));
  cli.print([`${out}: ${size}${isWhole ? ', nothing left out' : ''}`]);
  return 0;
}
