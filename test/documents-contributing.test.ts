import { existsSync, readdirSync, readFileSync } from 'node:fs';
import { join } from 'node:path';
import { expect, test } from 'vitest';
import { commandsOf } from './document-blocks.js';
import { codeIn, Markdown, root } from './markdown.js';

const contributing = new Markdown('CONTRIBUTING.md');

/** Whether a path of CONTRIBUTING.md is there: from the project's folder or from packages/. */
function exists(path: string): boolean {
  const [folder = ''] = path.split('*');
  return ['.', 'docs', 'packages'].some((base) => existsSync(join(root, base, folder)));
}

test('every path that CONTRIBUTING.md names is there', () => {
  const files = new Set(filesBelow(''));
  const code = codeIn(contributing.prose).filter((text) => /^[\w./*-]+$/.test(text));
  const paths = code.filter((text) => text.includes('/'));
  const names = code.filter((text) => /^[\w-]+\.(ts|js|md|txt)$/.test(text));
  expect(paths.length).toBeGreaterThan(15);
  expect(paths.filter((path) => !exists(path))).toEqual([]);
  expect(names.filter((name) => ![...files].some((path) => path.endsWith(`/${name}`)))).toEqual([]);
});

function filesBelow(folder: string): string[] {
  const skipped = /^(node_modules|dist|coverage|logs|runs|\.git)$/;
  return readdirSync(join(root, folder), { withFileTypes: true }).flatMap((entry) => {
    if (skipped.test(entry.name)) return [];
    const path = `${folder}/${entry.name}`;
    return entry.isDirectory() ? filesBelow(path) : [path];
  });
}

test('the table of packages in CONTRIBUTING.md has every package', () => {
  const rows = contributing.tablesBelow('Architecture')[0]?.rows ?? [];
  const packages = readdirSync(join(root, 'packages'));
  expect(rows.map(([name]) => name).toSorted()).toEqual(packages.toSorted());
});

test('the table of Node versions in CONTRIBUTING.md agrees with CI and package.json', () => {
  const read = (path: string): string => readFileSync(join(root, path), 'utf8');
  const [tested, , tooOld] = contributing.tablesBelow('Supported systems')[0]?.rows ?? [];
  const majorsIn = (text = '') => new Set(text.match(/(?<![.\d])\d+/g));
  const [, ofCi = ''] = /^node_versions=\((.+)\)$/m.exec(read('.ci/run')) ?? [];
  expect(majorsIn(tested?.[0])).toEqual(majorsIn(ofCi));
  expect(tested?.[0]?.split(' ')[0]).toBe(ofCi.split(' ')[0]);
  expect(tooOld?.[0]?.replace('before ', '>=')).toBe(JSON.parse(read('package.json')).engines.node);
});

test('CI runs all commands of CONTRIBUTING.md, since no test of the documents types them', () => {
  const scripts = contributing.blocks.filter(({ info }) => info.startsWith('sh'));
  expect(scripts.length).toBeGreaterThan(0);
  expect(scripts.flatMap(commandsOf)).toEqual([]);
});

test('every class and method that CONTRIBUTING.md names is in the sources', () => {
  const sources = filesBelow('packages').filter((path) => /\/src\/.*\.tsx?$/.test(path));
  const texts = sources.map((path) => readFileSync(join(root, path), 'utf8'));
  const names = codeIn(contributing.prose).filter((text) =>
    /^[A-Za-z]+(\.(?!ts$)[a-z][A-Za-z]+)?$/.test(text),
  );
  expect(names.length).toBeGreaterThan(25);
  const missing = names.filter((name) => {
    const [owner = '', member = owner] = name.split('.');
    return !texts.some((text) =>
      [owner, member].every((word) => new RegExp(`\\b${word}\\b`).test(text)),
    );
  });
  expect(missing).toEqual([]);
});
