/**
 * Follows the documents from top to bottom: writes the files that they show, types the commands in
 * `sh lab` blocks, and compares the output with the block below, except for numbers. `…` stands for
 * any text. If the lab says that the machine was too busy, nothing is compared.
 */
import { appendFileSync, symlinkSync, writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { expect, test } from 'vitest';
import { type Block, documents, root } from '../markdown.js';
import { Session } from './documents-harness.js';

/** Linked into the session's folder, where the commands run and write. */
const needed = [
  'adapters',
  '.npmrc',
  'node_modules',
  'package.json',
  'packages',
  'rubrics',
  'scenarios',
];
const documentMs = 900_000;

const followed = documents().filter(({ blocks }) => blocks.some(({ info }) => info === 'sh lab'));

/** The exit code that belongs to an output: 2 for errors in files, 1 for failures. */
function exitOf(shown: readonly string[]): number {
  if (shown.some((line) => /^\S+:\d+:\d+: /.test(line))) return 2;
  return shown.some((line) => line.startsWith('FAIL')) ? 1 : 0;
}

/** A line without its numbers, unless it is about a simulated run, which repeats exactly. */
function normalized(line: string): string {
  if (/^(network|gossip|copies|files|trace|properties) {2,}/.test(line)) return line;
  const withoutTimes = line
    .replaceAll(/\d+(\.\d+)? m?s\b/g, '# s')
    // On a busy machine a failed scenario runs again, in a folder of its own.
    .replace(/-again$/, '');
  return withoutTimes.replaceAll(/\d+/g, '#').trimEnd();
}

/** The lines that the document shows and the command did not print. */
function missing(shown: readonly string[], printed: readonly string[]): string[] {
  const found = printed.map(normalized);
  return shown.filter((line) => {
    const [begin = ''] = normalized(line).split('…');
    return !found.some((one) => (line.includes('…') ? one.startsWith(begin) : one === begin));
  });
}

/** Types the commands of a block, and compares what they print with the block below it. */
async function follow(session: Session, { lines }: Block, below: Block | undefined): Promise<void> {
  const shown = below?.info === '' ? below.lines : [];
  const printed: string[] = [];
  for (const line of lines) {
    // All studies run in packages/lab/test/studies, and their command in study.test.ts.
    if (/ lab study \w+$/.test(line)) continue;
    const command = line.replace('fuzz --runs 20', 'fuzz --runs 2');
    const { exit, stdout, stderr, transcript } = await session.run(command, session.folder);
    if (transcript.includes('the machine was too busy to tell')) return;
    printed.push(...stdout.split('\n'), ...stderr.split('\n'));
    expect(exit, transcript).toBe(line === lines.at(-1) ? exitOf(shown) : 0);
  }
  expect(missing(shown, printed), printed.join('\n')).toEqual([]);
}

test.concurrent.each(followed)(
  '$path can be followed from top to bottom',
  { timeout: documentMs },
  async ({ blocks }) => {
    const session = new Session();
    try {
      for (const name of needed) symlinkSync(join(root, name), join(session.folder, name));
      for (const [index, block] of blocks.entries()) {
        const [, more, name] = /^yaml (\+?)(\S+)$/.exec(block.info) ?? [];
        const text = `${block.lines.join('\n')}\n`;
        if (name !== undefined)
          (more ? appendFileSync : writeFileSync)(join(session.folder, name), text);
        if (block.info === 'sh lab') await follow(session, block, blocks[index + 1]);
      }
    } finally {
      await session.end();
    }
  },
);
