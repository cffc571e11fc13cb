/** Every script and recipe of the manual is run by a test; document-blocks.ts says by which. */
import { readFileSync } from 'node:fs';
import { join } from 'node:path';
import { parseConfig } from '@hearsay/common/config-text';
import { expect, test } from 'vitest';
import { isForLogrotate, platformScripts, runElsewhere } from './document-blocks.js';
import { root } from './kit/folders.js';
import { type Block, documents, type Markdown } from './markdown.js';

const all = documents();
const read = (path: string): string => readFileSync(join(root, path), 'utf8');

/** The fences that tests run in every document. */
const runEverywhere = /^(sh (run|watch|logs|nc|files|lab|yours))$/;

/** The fences that tests run only in one document. */
const runIn: Readonly<Record<string, readonly string[]>> = {
  'docs/learn/getting-started.md': ['sh lesson', 'text typed'],
  'docs/learn/check-your-program.md': ['sh course'],
  'docs/guides/course.md': ['sh course', 'yaml course.yaml', 'yaml +course.yaml', 'js emoji.mjs'],
  'README.md': ['sh terminals', 'sh after-kill'],
  'docs/guides/library.md': [
    'sh installed',
    'ts',
    'ts part',
    'js member.mjs',
    'sh members',
    'js shop.mjs',
    'js customer.mjs',
  ],
  'docs/guides/members-topics-queries.md': ['sh daily'],
  'docs/guides/shared-state.md': ['ts', 'sh daily'],
  'docs/guides/redis.md': ['sh daily'],
  'docs/guides/several-machines.md': ['sh hosts'],
  'docs/guides/production.md': [
    'sh hosts',
    'js join.mjs',
    'js service.mjs',
    'sh pm2',
    'js instrumentation.js',
  ],
  'docs/guides/learning-platforms.md': Object.values(platformScripts),
};

/** The adapters with which .ci/run grades the reference programs, without their comments. */
const referenceAdapters = ['reference', 'reference-graph', 'reference-files'].map((name) =>
  read(`packages/lab/${name}/adapter.yaml`).replaceAll(/^ *#.*\n/gm, ''),
);

function isRun(path: string, block: Block): boolean {
  return runEverywhere.test(block.info) || runIn[path]?.includes(block.info) === true;
}

/** Whether a later command of the document reads the file that a block shows. */
function isReadLater(name: string, later: readonly Block[]): boolean {
  const commands = later.flatMap(({ info, lines }) => (/^sh (lab|yours)$/.test(info) ? lines : []));
  const isDefault = (line: string) => name === 'corrections.yaml' && / (grade|merge)\b/.test(line);
  return commands.some((line) => line.split(' ').includes(name) || isDefault(line));
}

function isCovered({ path, blocks }: Markdown, block: Block, index: number): boolean {
  const { info, lines, section } = block;
  const text = `${lines.join('\n')}\n`;
  const before = blocks[index - 1];
  const isOutput = before?.section === section && isRun(path, before);
  const [, file] = /^yaml \+?(\S+)$/.exec(info) ?? [];
  if (isRun(path, block)) return true;
  const hasCommand = lines.some((line) => /^(\$ |np[mx] |node |hearsay )/.test(line));
  if (info === 'text' || info === 'mermaid') return !hasCommand;
  // The hosts of these seeds do not exist here, so the files are only read.
  if (info === 'text config.txt') return parseConfig(text).ok;
  if (file !== undefined) return isReadLater(file, blocks.slice(index + 1));
  if (info === 'yaml') {
    const isWritten = isOutput && / --out \S+\.yaml$/.test(before.lines.at(-1) ?? '');
    return isWritten || referenceAdapters.includes(text.replaceAll(/^ *#.*\n/gm, ''));
  }
  if (info !== '' || hasCommand) return false;
  // documents.test.ts parses log lines.
  const isLog = /^\d{4}-\d\d-\d\dT/.test(text);
  return isOutput || isLog || isForLogrotate(block);
}

test('every fenced block is run by a test, or is marked as an illustration', () => {
  const left = all.flatMap((document) =>
    document.blocks
      .filter((block, index) => !isCovered(document, block, index))
      .map(({ line, info, lines }) => `${document.path}:${line}: \`\`\`${info} ${lines[0]}`),
  );
  expect(left, 'give each a fence from test/document-blocks.ts').toEqual([]);
});

test('no block hides from the tests by an indented fence', () => {
  expect(all.filter(({ prose }) => /^\s*(```|~~~)/m.test(prose)).map(({ path }) => path)).toEqual(
    [],
  );
});

test.each(runElsewhere)('a document still shows a command like $command', ({ command }) => {
  const lines = all.flatMap(({ blocks }) => blocks.flatMap((block) => block.lines));
  expect(lines).toContainEqual(expect.stringMatching(command));
});
