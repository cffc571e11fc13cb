/** `lab watch`: shows a folder of logs in the browser, or saves that page as one file. */

import { once } from 'node:events';
import { existsSync, writeFileSync } from 'node:fs';
import { formatNumber } from '@hearsay/common/number-format';
import { failure } from '@hearsay/common/result';
import { bytesText } from '@hearsay/peer/sizes';
import { path } from '@hearsay/runtime/cli/option-values';
import { ProgressLine } from '@hearsay/runtime/cli/progress-line';
import { type Program, type Settings, setting } from '@hearsay/runtime/cli/settings';
import { readUpTo } from '@hearsay/runtime/files/text-file';
import { version } from '@hearsay/runtime/version';
import { isSavedPage } from '@hearsay/web/page-document';
import { type OpenedFolder, openFolder } from '@hearsay/web/read/open-folder';
import { singleFile } from '@hearsay/web/single-file';
import { failWith, interruptible } from './run-settings.js';
import { defineSubcommand } from './subcommand.js';
import { servePage, webSettings } from './web-settings.js';

const program = {
  name: 'lab watch',
  version,
  meaning: 'Shows the network of a folder of logs in the browser, live or afterwards.',
  examples: [
    { command: 'npx --no-install lab watch logs', does: 'prints the address of the page' },
    {
      command: 'npx --no-install lab watch runs/latest',
      does: 'the last scenarios, with their verdicts',
    },
    { command: 'npx --no-install lab watch logs --out network.html', does: 'one file to mail' },
  ],
  args: {
    value: 'FOLDER',
    meaning: 'logs of nodes, a run of the lab, or a trace of `lab sim` (default: logs)',
    isRequired: false,
    allowsMany: false,
  },
  settings: {
    out: setting<string | undefined>({
      flag: '--out',
      value: 'FILE',
      meaning: 'save the page as one HTML file of at most 10 MB, and exit',
      // A mistyped name must not replace a log.
      parse: (text) =>
        /\.html?$/i.test(text) ? path(text) : failure('Use a file name that ends in .html.'),
      fallback: undefined,
      fallbackText: 'serve the page until Ctrl-C',
    }),
    ...webSettings,
  },
} as const satisfies Program<Settings>;

export const watchCommand = defineSubcommand(program, async (settings, [given = 'logs']) => {
  let wasServed = false;
  const code = await interruptible(async (signal) => {
    const line = new ProgressLine(process.stderr, () => performance.now());
    const folder = await openFolder(given, {
      signal,
      onProgress: ({ lines, share }) =>
        line.show(`reading ${given}: ${Math.floor(100 * share)} %, ${formatNumber(lines)} lines`),
    });
    line.clear();
    if (signal.aborted) return 130;
    if (!folder.ok) return failWith(folder.error);
    const { runs } = folder.value;
    for (const note of new Set(runs.flatMap(({ recording }) => [...recording.notes]))) tell(note);
    const isEmpty = runs.every(
      ({ recording, verdicts }) => !recording.hasLogs && verdicts.length === 0,
    );
    if (settings.out !== undefined) {
      if (!isEmpty) return save(folder.value, settings.out);
      return failWith(`${given} has no logs: name a folder with seedlog and peerlog files`);
    }
    const server = await servePage(folder.value, settings);
    if (!server.ok) return failWith(server.error);
    if (isEmpty) tell(`${given} has no logs yet; the page shows them when nodes write some`);
    tell(`open this address to see ${given}; Ctrl-C ends`);
    process.stdout.write(`${server.value.url}\n`);
    if (!signal.aborted) await once(signal, 'abort');
    server.value.close();
    wasServed = true;
    return 0;
  });
  // Ctrl-C is the normal end of serving.
  return wasServed ? 0 : code;
});

function save({ title, runs }: OpenedFolder, out: string): number {
  const file = singleFile(title, runs);
  if (!file.ok) return failWith(file.error);
  const { html, leftOut } = file.value;
  try {
    if (existsSync(out) && !isSavedPage(readUpTo(out, 1_000).toString()))
      return failWith(`${out} is another file, and would be lost: name another --out`);
    writeFileSync(out, html);
  } catch (error) {
    const { code } = error as NodeJS.ErrnoException;
    return failWith(`${out} cannot be written (${code}): name another --out`);
  }
  for (const text of leftOut) tell(text);
  const isWhole = leftOut.length === 0 && runs.every(({ recording }) => recording.notes.size === 0);
  const size = bytesText(Buffer.byteLength(html));
  process.stdout.write(`${out}: ${size}${isWhole ? ', nothing left out' : ''}\n`);
  return 0;
}

function tell(text: string): void {
  process.stderr.write(`lab: ${text}\n`);
}
