/** The suite's own rules: its files never change, and it uses only what Hearsay has promised. */
import { createHash } from 'node:crypto';
import { readFileSync } from 'node:fs';
import { join } from 'node:path';
import { expect, test } from 'vitest';
import { files, filesIn, read, releases, root } from './harness.js';

const checksums: Readonly<Record<string, string>> = {
  f7b051c: '7b062802d2276f7ddd3d3e1cd043c203e7a980a84c26502862e2dcdb1d088d87',
  e2d085bd: '75addf9cba5b51a3194122165830f9356f80aad145c8fe39984a0f87bef7bea2',
  '29134f90': '2f7327303bc441636623cf43933216518535e3b9d1f9aed0d680c0903f417b05',
  fcae024f: '38c59956820b2cb56c4aea479c082ec4ecbbcaa730bec090e00ebeb11411e2de',
  edbd10c8: '78d31eaa54a01a0c9dadec7fb5bbecdb9e85e4e887d9fec1bdb3956f38d191d0',
  '716650ef': '2ee7177d302a0a81bdd45b1c9920d4b6709f3a11c63a9a9e120e6bd56fbad222',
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
