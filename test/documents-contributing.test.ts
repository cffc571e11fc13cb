import { existsSync, readdirSync, readFileSync } from 'node:fs';
import { join } from 'node:path';
import { expect, test } from 'vitest';
import { codeIn, Markdown, root } from './markdown.js';

const architecture = new Markdown('CONTRIBUTING.md');

/** Whether a path of CONTRIBUTING.md is there: from the project's folder or from packages/. */
function exists(path: string): boolean {
  const [folder = ''] = path.split('*');
  return ['.', 'docs', 'packages'].some((base) => existsSync(join(root, base, folder)));
}

test('every path that CONTRIBUTING.md names is there', () => {
  const files = new Set(filesBelow(''));
  const code = codeIn(architecture.prose).filter((text) => /^[\w./*-]+$/.test(text));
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

/** The names in a column of the tree; none if it says something instead. */
function namesIn(column: string): string[] {
  const words = column.split(' ');
  if (words.every((word) => /^[\w-]*[./][\w./-]*$/.test(word))) return words;
  const parts = column.split(/[,+] ?| \+ /).map((part) => part.trim());
  return parts.every((part) => /^[\w-]+$/.test(part)) ? parts : [];
}

/** Every path that the tree names, without the endings that it leaves out. */
function treePaths(lines: readonly string[]): string[] {
  let home = '';
  return lines.flatMap((line) => {
    const depth = line.search(/\S/);
    const columns = line
      .replaceAll(/\([^)]*\)/g, '')
      .trim()
      .split(/ {2,}/)
      .map((column) => column.trim());
    const [first = '', ...rest] = columns;
    if (depth >= 4 && !first.endsWith('/')) {
      return columns.flatMap(namesIn).map((name) => `${home}${name}`);
    }
    if (!first.endsWith('/') || first.includes(' ')) return columns.flatMap(namesIn);
    const folder = depth === 0 ? first : depth === 2 ? `packages/${first}` : `${home}${first}`;
    if (depth <= 2) home = folder;
    return [folder, ...rest.flatMap(namesIn).map((name) => `${folder}${name}`)];
  });
}

test('every file and folder in the tree of CONTRIBUTING.md is there', () => {
  const tree = architecture.blocks.find(({ lines }) => lines[0]?.startsWith('README.md'));
  const paths = treePaths(tree?.lines ?? []);
  expect(paths.length).toBeGreaterThan(40);
  const endings = ['', '.ts', '.js', '.test.ts'];
  const missing = paths.filter(
    (path) => !endings.some((end) => existsSync(join(root, path + end))),
  );
  expect(missing).toEqual([]);
});

test('every class and method that CONTRIBUTING.md names is in the sources', () => {
  const sources = filesBelow('packages').filter((path) => /\/src\/.*\.tsx?$/.test(path));
  const texts = sources.map((path) => readFileSync(join(root, path), 'utf8'));
  const names = codeIn(architecture.prose).filter((text) =>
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
