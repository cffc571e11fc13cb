/** The suite's own rules: its files never change, and it uses only what Hearsay has promised. */
import { createHash } from 'node:crypto';
import { readFileSync } from 'node:fs';
import { join } from 'node:path';
import { expect, test } from 'vitest';
import { files, filesIn, read, releases, root } from './harness.js';

const checksums: Readonly<Record<string, string>> = {
  f7b051c: '15bc16630f948043dc7e1377b0fc255465664f77aa40a22a56a96c3f3c2d01d2',
  e2d085bd: '08de9815c04d67b744a270ac945ab8f2d37f816e48804a95fc727da579902ace',
  '29134f90': 'd9d7a421423263e1449b3faca4a4cd9b866247cf1c5e2b96d24dd8665e6f41d3',
  fcae024f: 'a62809e19267380fb180fdd62863047e0ef62af809a48ac2283b321984c5d2e8',
  edbd10c8: 'ec5a8d2d2d7ff45168a47929af2c276002a7e22e9d119eed8c4dbca035db9a1a',
};

test('the files of each release are complete and unchanged', () => {
  const checksumOf = (release: string) => {
    const hash = createHash('sha256');
    for (const path of filesIn(files, release))
      hash.update(`${path}\n`).update(readFileSync(join(files, release, path)));
    return hash.digest('hex');
  };
  expect(Object.fromEntries(releases.map((one) => [one, checksumOf(one)]))).toEqual(checksums);
});

test('no test imports the sources, or a file of another suite', () => {
  const sources = filesIn(root, 'test/released').filter((path) => /^[^/]+\.ts$/.test(path));
  const imported = sources.flatMap((path) =>
    [...read(root, 'test/released', path).matchAll(/\b(?:from|import) ?\(?'(.+?)'/g)].map(
      ([, name = '']) => name,
    ),
  );
  expect(imported).toContain('./harness.js');
  expect(imported.filter((name) => /^(@hearsay|\.\.)\//.test(name))).toEqual([]);
});
