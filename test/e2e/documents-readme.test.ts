/** Follows the three ways in that README.md shows: by hand, the course and the library. */
import { mkdirSync, symlinkSync, writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { expect, test } from 'vitest';
import { root } from '../kit/folders.js';
import { Markdown } from '../markdown.js';
import { Session } from './documents-harness.js';

const { blocks } = new Markdown('README.md');
const linesOf = (fence: string) => blocks.find(({ info }) => info === fence)?.lines ?? [];

async function newSession(): Promise<Session> {
  const session = new Session();
  await session.begin();
  return session;
}

test('the nodes in separate terminals log their gossip, and the program joins them', async () => {
  const session = await newSession();
  const { folder } = session;
  const commands = linesOf('sh terminals');
  for (const command of commands.slice(0, -1))
    await session.start(command).printed(/ (seed-started|majority-reached) /);
  const found = async () => (await session.run(`${commands.at(-1)}`, folder)).stdout;
  await expect.poll(found).toContain(session.localize(':6001:GOSSIP'));

  mkdirSync(join(folder, 'node_modules'));
  symlinkSync(root, join(folder, 'node_modules/hearsay'));
  writeFileSync(join(folder, 'hello.mjs'), session.localize(linesOf('js hello.mjs').join('\n')));
  const program = session.start('node hello.mjs', folder);
  await expect.poll(found).toContain('hello from Node');
  await session.run('hearsay publish --peer 6002 welcome');
  await program.printed(/^welcome$/m);
});

test('the commands of the course write a starter that passes the first stage', async () => {
  const session = await newSession();
  const commands = linesOf('sh course').join(' && ').replaceAll('..', session.folder);
  const { stdout, transcript } = await session.run(`${commands} --json`);
  expect(stdout, transcript).toMatch(/"passed": ?1\b/);
});
