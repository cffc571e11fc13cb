/**
 * Plays every story in the folder `transcripts`, and compares what happens with the indented lines
 * of its file. `npm run transcripts` writes these lines again; read the difference.
 */
import { readdirSync, readFileSync } from 'node:fs';
import { join } from 'node:path';
import { knownFrames } from '@hearsay/service/wire/stream-message';
import { expect, test } from 'vitest';
import { playStory } from './story.js';

const folder = join(import.meta.dirname, 'transcripts');
const names = readdirSync(folder).filter((name) => name.endsWith('.txt'));

test.each(names)(
  '%s happens as it is written; if the change is intended, run `npm run transcripts`',
  { tags: 'slow' },
  async (name) => {
    const path = join(folder, name);
    await expect(await playStory(readFileSync(path, 'utf8'), name)).toMatchFileSnapshot(path);
  },
);

test('each type of frame appears in a transcript, unless only a heavy load causes it', () => {
  const text = names.map((name) => readFileSync(join(folder, name), 'utf8')).join('');
  const shown = new Set([...text.matchAll(/→ peer \d+ +frame (\w+) \{/g)].map(([, type]) => type));
  const missing = knownFrames.filter((name) => !shown.has(name.split('/')[0]));
  expect(missing.sort()).toEqual(['ack', 'congested', 'end', 'forgot']);
});

test('playing a story replaces its old lines, and keeps its commands and comments', async () => {
  const commands = '# A comment.\nshow listed peer\nstart 1 seed\nstart 1 peer\n\nrun 1s\n';
  expect(await playStory(`${commands}     0.001  seed 1  an old line\n`, 'a.txt')).toBe(
    `${commands}     0.007  seed 1           listed peer=127.0.0.1:6001\n`,
  );
});

test.each([
  ['an unknown command', 'murder peer 1', /a\.txt:2: "murder peer 1" is no command.*kill peer 2/s],
  ['a node that was not started', 'kill peer 2', /a\.txt:2: there is no peer 2; .*: seed 1/],
  ['a wrong flag', 'start 1 peer --strike 2', /a\.txt:2: .*--strikes/s],
  ['a wrong time', 'run long', /a\.txt:2: .*5s/],
])('%s is refused with its line and a remedy', async (_, line, error) => {
  await expect(playStory(`start 1 seed\n${line}\n`, 'a.txt')).rejects.toThrow(error);
});
