/**
 * The sources obey the house's rules. A rule that a machine can check stands here, with what to do
 * in its failure.
 */
import { existsSync, readdirSync, readFileSync } from 'node:fs';
import { dirname, join, posix, relative, resolve, sep } from 'node:path';
import { expect, test } from 'vitest';
import { root } from './kit/folders.js';
import { packageNames } from './kit/packages.js';
import { testFiles } from './projects.js';

const skipped = new Set(['node_modules', 'dist', 'api', 'coverage', 'logs', 'runs', '.git']);

function filesBelow(folder: string): string[] {
  return readdirSync(folder, { withFileTypes: true }).flatMap((entry) => {
    if (skipped.has(entry.name)) return [];
    const path = join(folder, entry.name);
    return entry.isDirectory() ? filesBelow(path) : [path];
  });
}

interface SourceFile {
  /** From the project's folder, with slashes. */
  readonly path: string;
  readonly text: string;
  readonly lines: readonly string[];
}

const files: SourceFile[] = filesBelow(root)
  .map((path) => relative(root, path).split(sep).join('/'))
  // The releases have written these files, which must not change.
  .filter((path) => !path.startsWith('test/released/files/'))
  .filter(
    (path) => /\.(tsx?|js|mjs|cjs|json|md|txt)$|^\.ci\//.test(path) && path !== 'package-lock.json',
  )
  .map((path) => {
    const text = readFileSync(join(root, path), 'utf8');
    return { path, text, lines: text.split('\n') };
  });
const code = files.filter(({ path }) => /\.(tsx?|js|mjs|cjs)$/.test(path));
const sources = code.filter(({ path }) => /^packages\/[^/]+\/src\//.test(path));

/** The lines that match, as `path:line: text`; comments are left out. */
function findings(among: readonly SourceFile[], pattern: RegExp): string[] {
  return among.flatMap(({ path, text }) =>
    withoutComments(text)
      .split('\n')
      .flatMap((line, index) =>
        pattern.test(line) ? [`${path}:${index + 1}: ${line.trim()}`] : [],
      ),
  );
}

/** The same text with its comments blank, line for line. */
function withoutComments(text: string): string {
  return text
    .replace(/\/\*[\s\S]*?\*\//g, (comment) => comment.replace(/[^\n]/g, ' '))
    .replace(/(^|[\s;,{(])\/\/.*$/gm, '$1');
}

test('`npm test` has quick tests for every package', () => {
  const quick = testFiles.filter(({ project, isSlow }) => project === 'core' && !isSlow);
  const isCovered = (name: string) =>
    quick.some(({ path }) => path.startsWith(`packages/${name}/`));
  expect(packageNames.filter((name) => !isCovered(name))).toEqual([]);
});

test('the page makes no markup from text', () => {
  const page = sources.filter(({ path }) => path.startsWith('packages/web/'));
  expect(page.length).toBeGreaterThan(10);
  expect(findings(page, /\b(innerHTML|outerHTML|insertAdjacentHTML)\b/)).toEqual([]);
});

test('only the folder runtime/src/system asks which system this is: add an ability there', () => {
  const others = sources.filter(({ path }) => !path.startsWith('packages/runtime/src/system/'));
  expect(findings(others, /process\.platform|\bis(Windows|MacOs)\b/)).toEqual([]);
});

/** The source with this path, and all sources that it loads. */
function loadedBy(path: string, found = new Set<SourceFile>()): Set<SourceFile> {
  const file = sources.find((one) => one.path === path);
  if (file === undefined || found.has(file)) return found;
  found.add(file);
  const imports = /(?:^(?:import|export) (?!type )[^;]*from |\bimport\()'([^']+)'/gm;
  for (const [, name = ''] of file.text.matchAll(imports)) {
    const imported = name.startsWith('.')
      ? posix.join(path, '..', name.replace(/js$/, 'ts'))
      : name.replace(/^@hearsay\/(\w+)\/(.+)/, 'packages/$1/src/$2.ts');
    loadedBy(imported, found);
  }
  return found;
}

const library = [
  ...loadedBy('packages/library/src/testing/index.ts', loadedBy('packages/library/src/index.ts')),
];

test('the library has no clock or timer that a test can fake: use runtime/src/system/real-time.ts', () => {
  const others = library.filter(({ path }) => path !== 'packages/runtime/src/system/real-time.ts');
  expect(others.length).toBeGreaterThan(200);
  const fakeable = [
    /(?<![.\w])((set|clear)(Timeout|Interval|Immediate)|queueMicrotask)\b/,
    /\b(Date\.now|performance\.now|process\.(hrtime|nextTick)|AbortSignal\.timeout)\b/,
    /new Date\(\)|'node:timers/,
  ];
  expect(fakeable.flatMap((pattern) => findings(others, pattern))).toEqual([]);
});

test('the library recognizes the bytes of every realm: use `isBytes` of common/src/bytes.ts', () => {
  expect(findings(library, /instanceof (Uint8Array|ArrayBuffer)\b/)).toEqual([]);
});

test('the library makes no resource that leak checks report: use `Scope` of async-context.ts', () => {
  expect(findings(library, /new AsyncResource\b|AsyncResource\.bind/)).toEqual([]);
});

test('every property is awaited, because a test would otherwise end before it can fail', () => {
  expect(findings(code, /await fc\.assert\(/).length).toBeGreaterThan(100);
  expect(findings(code, /(?<!await )\bfc\.assert\(/)).toEqual([]);
});

test('no line is over 100 columns: break the text or the expression', () => {
  // A regular expression and the name of a test cannot be broken without harm.
  const unbreakable =
    /^\s*\/(?![/*]).*\/[a-z]*[,;]?$|^\s*(test|describe)\b.*\(['"`]|^\s*['"`].*['"`],$/;
  const wide = code.flatMap(({ path, lines }) =>
    lines.flatMap((line, index) =>
      [...line].length > 100 && !unbreakable.test(line) ? [`${path}:${index + 1}`] : [],
    ),
  );
  expect(wide).toEqual([]);
});

test('every source file begins with a comment that gives its idea', () => {
  const bare = [
    ...sources,
    ...code.filter(({ path }) => /^(scripts|packages\/\w+\/bin)\//.test(path)),
  ];
  const without = bare.filter(({ text }) => !/^(#!.*\n)?\/(\*\*|\/ )/.test(text));
  expect(without.map(({ path }) => path)).toEqual([]);
});

test('nothing is left for later, switched off or run alone', () => {
  const self = 'test/tidy.test.ts';
  const others = code.filter(({ path }) => path !== self);
  const marks = others.flatMap(({ path, lines }) =>
    lines.flatMap((line, index) =>
      /\b(TODO|FIXME|XXX)\b|\b(test|it|describe)\.(only|skip|todo)\b/.test(line)
        ? [`${path}:${index + 1}: ${line.trim()}`]
        : [],
    ),
  );
  expect(marks).toEqual([]);
});

test('no path of one machine is named', () => {
  const pattern = /(^|[\s"'`(=])\/(home|Users|root|work|workspaces?)\/[\w.-]/;
  const self = 'test/tidy.test.ts';
  const named = files.flatMap(({ path, lines }) =>
    lines.flatMap((line, index) =>
      path !== self && pattern.test(line) ? [`${path}:${index + 1}: ${line.trim()}`] : [],
    ),
  );
  expect(named).toEqual([]);
});

test('every link in a document leads to a file of this project', () => {
  const broken = files
    .filter(({ path }) => path.endsWith('.md'))
    .flatMap(({ path, text }) =>
      [...text.matchAll(/\]\((?!https?:|mailto:|#)([^)#\s]+)/g)].flatMap(([, target = '']) => {
        const to = resolve(root, dirname(path), target);
        return to.startsWith(root) && existsSync(to) ? [] : [`${path}: ${target}`];
      }),
    );
  expect(broken).toEqual([]);
});
