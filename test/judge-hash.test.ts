/** The hash of the judge changes with its code, and with nothing else. */
import { expect, test } from 'vitest';
import { folderWith } from './kit/folders.js';

const script = new URL('../scripts/judge-hash.js', import.meta.url).href;
const { judgeHashOf } = (await import(script)) as { judgeHashOf(folder: string): string };

function hashOf(files: Readonly<Record<string, string>>): string {
  return judgeHashOf(folderWith(files));
}

const check = "/** A check. */\nimport { a } from './a.js';\n\nexport const isLate = a > 3;\n";
const judge = { 'a.ts': 'export const a = 1;\n', 'check.ts': check };

test('moved files, other imports, comments and line ends keep the hash of the judge', () => {
  const moved = {
    'z/a.ts': '// A number.\r\nexport const a = 1;\r\n',
    'check.ts': check.replace('./a', './z/a').replace('A check.', '\n * The same check.\n'),
  };
  expect(hashOf(moved)).toBe(hashOf(judge));
});

test('a changed or added check changes the hash of the judge', () => {
  expect(hashOf({ ...judge, 'check.ts': check.replace('> 3', '> 4') })).not.toBe(hashOf(judge));
  expect(hashOf({ ...judge, 'new.ts': 'export const b = 2;' })).not.toBe(hashOf(judge));
});
