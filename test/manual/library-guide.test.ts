/**
 * Runs the programs of docs/guides/library.md as they stand, each as a process of its own. No other
 * test uses their ports.
 */
import { mkdirSync, symlinkSync, writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { expect, test } from 'vitest';
import { real } from '../../packages/library/test/nodes.js';
import { root, scratchFolder } from '../kit/folders.js';
import { Program } from '../kit/programs.js';
import { Markdown } from '../markdown.js';

const { blocks } = new Markdown('docs/guides/library.md');
const indexOf = (fence: string) => blocks.findIndex(({ info }) => info === fence);

const cwd = scratchFolder();
mkdirSync(join(cwd, 'node_modules'));
symlinkSync(root, join(cwd, 'node_modules/hearsay'));
for (const { info, lines } of blocks.filter(({ info }) => info.startsWith('js ')))
  writeFileSync(join(cwd, info.slice('js '.length)), lines.join('\n'));

function start(command: string): Program {
  return new Program([process.execPath, ...command.split(' ').slice(1)], { cwd });
}

const newsOf = ({ lines }: Program) => lines.filter((line) => line.startsWith('news '));

test('the others see a killed member fail and return, and it gets what it has missed', async () => {
  const commands = blocks[indexOf('sh members')]?.lines ?? [];
  const [alice, bob, carol] = commands.map(start) as [Program, Program, Program];
  await carol.printed('news 1\n');
  expect(await carol.interrupt()).toBe('SIGINT');
  for (const other of [alice, bob]) await other.printed('carol is down\n');
  await bob.printed(/carol is down\n.*news.*news \d+\n/s);
  const next = newsOf(bob).length + 1;

  const restarted = start(commands.at(-1) ?? '');
  for (const other of [alice, bob]) await other.printed(/carol is down\n.*carol is up\n/s);
  const expected = Array.from({ length: next }, (_, index) => `news ${index + 1}`);
  for (const reader of [bob, restarted]) {
    await reader.printed(`news ${next}\n`);
    expect(newsOf(reader).slice(0, next)).toEqual(expected);
  }
  expect([alice, bob, restarted].map(({ stderr }) => stderr)).toEqual(['', '', '']);
});

test('the shop serves a customer that starts before it, and one that starts later', async () => {
  const first = start('node customer.mjs');
  const shop = start('node shop.mjs');
  expect(await first.untilExit()).toBe(0);
  expect(first.lines).toEqual(blocks[indexOf('js customer.mjs') + 1]?.lines);
  const second = start('node customer.mjs');
  expect([await second.untilExit(), second.output]).toEqual([0, '4 sold\n']);
  expect(await shop.end('SIGTERM')).toBe(0);
  expect(shop.stdout).toContain('stopped reason=left');
});

test('the shop leaves cleanly on SIGTERM while orders keep arriving', async () => {
  const shop = start('node shop.mjs');
  await shop.printed('peer-started');
  const peer = await real.createPeer({ profile: 'lan', host: '127.0.0.1', connect: [7511] });
  const ends: string[] = [];
  for (const end of ['member-left', 'member-dead'] as const) peer.on(end, () => ends.push(end));
  peer.map('sold').once('change', () => shop.child.kill('SIGTERM'));
  const order = () => peer.publish('{"item":"tea","count":1}', { topic: 'orders' });
  while (ends.length === 0) {
    await Promise.all(Array.from({ length: 100 }, order));
    await peer.ask('tea');
  }
  expect([await shop.untilExit(), ends]).toEqual([0, ['member-left']]);
});
