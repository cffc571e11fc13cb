/** Staff is told which hand-ins are nearly the same. */
import { join } from 'node:path';
import { expect, test } from 'vitest';
import { folderWith, root } from '../../../../test/kit/folders.js';
import { ownFingerprints } from '../../src/class/own-code.js';
import { similarGroupLines, similaritiesOf } from '../../src/class/similar-hand-ins.js';
import { fingerprintsOf, isSourceFile } from '../../src/course/fingerprints.js';
import { languages, starterFolder } from '../../src/course/program-file.js';
import { subfoldersOf } from '../../src/program/submission/program-folder.js';
import { readProject } from '../../src/program/submission/project-text.js';

const samples = join(root, 'packages/lab/submissions');
const sample = (name: string) => Object.fromEntries(readProject(join(samples, name)));

function linesFor(folders: readonly string[]): string[] {
  const rows = similaritiesOf(folders.map(ownFingerprints)).flatMap((similarity, index) =>
    similarity ? { student: `s${index}`, similarity } : [],
  );
  return similarGroupLines(rows);
}

test('independent programs are no pairs, and neither are unchanged starters', () => {
  const starters = [...languages, ...languages].map(starterFolder);
  const folders = [...subfoldersOf(samples), join(root, 'course/solution'), ...starters];
  expect(linesFor(folders)).toEqual([]);
});

test.for([
  ['json-lines', '#'],
  ['cpp-length-prefix', '//'],
  ['java-writeutf-package', '//'],
  ['node-frames', '//'],
] as const)('a copy of %s is found with new names, comments and order', ([name, comment]) => {
  const disguised = Object.entries(sample(name))
    .filter(([path]) => isSourceFile(path))
    .map(([path, text], index) => {
      const moved = text.split('\n\n').reverse().join('\n');
      const renamed = moved.replace(/seed|peer|neighbor|sock|port\b/gi, 'größe');
      const file = `mine/${index}.${path.split('.').at(-1)}`;
      return [file, renamed.replaceAll('\n', ` ${comment} it's (mine)\r\n`)];
    });
  const folders = [join(samples, name), folderWith(Object.fromEntries(disguised))];
  expect(linesFor(folders)).toEqual([expect.stringMatching(/in common: s0 · s1$/)]);
});

test.for([
  ['a.rs', "fn f<'a>(a: &'a T) { g(a) }", "fn h<'b>(\nb: &'b T, // it's\n) { g(b); }"],
  ['a.go', 'func f() { g("//", 1) }', 'func h() { /* x */ g(\n`a`,\n2,\n) }'],
  ['a.ts', "if (a) f('x')", 'if (b) { f("y"); }'],
  ['a.py', 'def f(a): return a // 2', "def g(b,):\n  '''Half.'''\n  return b // 2"],
] as const)('formatting does not change the fingerprints of %s', ([path, ...texts]) => {
  const [one, other] = texts.map((text) => fingerprintsOf(path, `${text}\n`.repeat(9)));
  expect(one).not.toEqual([]);
  expect(other).toEqual(one);
});

test('the same libraries and build output make no pair', () => {
  const code = sample('json-lines')['peer.py'] ?? '';
  const common = {
    'vendor/a.py': code,
    'target/a.py': code,
    'tools/pyvenv.cfg': '',
    'tools/lib/a.py': code,
    'sha256.py': code.replace(/seed|peer|neighbo|gossip|liveness|dead|connect/gi, 'x'),
  };
  expect(linesFor([folderWith(common), folderWith(common)])).toEqual([]);
});

test('many copies of one program take one line', () => {
  const names = ['one-shot', 'json-lines', 'one-shot', 'glued-json', 'json-lines', 'one-shot'];
  expect(linesFor(names.map((name) => join(samples, name)))).toEqual([
    '100 % in common, 3 hand-ins: s0 · s2 · s5',
    '100 % in common: s1 · s4',
  ]);
});
