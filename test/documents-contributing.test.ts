import { readFileSync } from 'node:fs';
import { join } from 'node:path';
import { expect, test } from 'vitest';
import { commandsOf } from './document-blocks.js';
import { root } from './kit/folders.js';
import { packageNames } from './kit/packages.js';
import { Markdown } from './markdown.js';

const contributing = new Markdown('CONTRIBUTING.md');

test('the table of packages in CONTRIBUTING.md has every package', () => {
  const rows = contributing.tablesBelow('Architecture')[0]?.rows ?? [];
  expect(rows.map(([name]) => name).toSorted()).toEqual(packageNames.toSorted());
});

test('the table of Node versions in CONTRIBUTING.md agrees with CI and package.json', () => {
  const read = (path: string): string => readFileSync(join(root, path), 'utf8');
  const [tested, , tooOld] = contributing.tablesBelow('Supported systems')[0]?.rows ?? [];
  const majorsIn = (text = '') => new Set(text.match(/(?<![.\d])\d+/g));
  const [, ofCi = ''] = /^node_versions=\((.+)\)$/m.exec(read('.ci/parts')) ?? [];
  expect(majorsIn(tested?.[0])).toEqual(majorsIn(ofCi));
  expect(tested?.[0]?.split(' ')[0]).toBe(ofCi.split(' ')[0]);
  expect(tooOld?.[0]?.replace('before ', '>=')).toBe(JSON.parse(read('package.json')).engines.node);
});

test('CI runs all commands of CONTRIBUTING.md, since no test of the documents types them', () => {
  const scripts = contributing.blocks.filter(({ info }) => info.startsWith('sh'));
  expect(scripts.length).toBeGreaterThan(0);
  expect(scripts.flatMap(commandsOf)).toEqual([]);
});
