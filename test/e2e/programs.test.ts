/** A peer that another program writes to and reads from. */
import { spawnSync } from 'node:child_process';
import { mkdtempSync, rmSync, writeFileSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { expect, onTestFinished, test } from 'vitest';
import { Markdown, root } from '../markdown.js';
import { DailySession, patiently } from './control-harness.js';

test.each(['json', 'text'])('with --log-format %s, answers never disturb JSON', (format) => {
  const folder = mkdtempSync(join(tmpdir(), 'hearsay-program-'));
  onTestFinished(() => rmSync(folder, { recursive: true }));
  const launcher = join(root, 'packages/peer/bin/peer.js');
  const words = ['--no-seeds', '--stdin', '--log-format', format, '--log-dir', folder];
  const { status, stdout, stderr } = spawnSync(process.execPath, [launcher, ...words], {
    encoding: 'utf8',
    input: '/peers\n//not a command\n/quit\n',
  });
  expect(status).toBe(0);
  const answers = format === 'json' ? stderr : stdout;
  expect(answers).toContain('0 neighbors\n');
  expect(answers).toContain('no neighbors yet: no peer has received it\n');
  expect(stdout).toContain(':GOSSIP1:/not a command');
  if (format !== 'json') return;
  for (const line of stdout.trimEnd().split('\n')) expect(JSON.parse(line)).toHaveProperty('event');
});

test('the Python program of other-languages.md sends a message between two peers', async () => {
  const session = new DailySession();
  onTestFinished(() => session.end());
  await session.begin();
  const { blocks } = new Markdown('docs/guides/other-languages.md');
  const [peers, program = '', output] = blocks.map(({ lines }) => `${lines.join('\n')}\n`);
  session.start(`${peers}wait`);
  const members = async () => (await session.run('hearsay members --peer 6002')).stdout;
  await expect.poll(members, patiently).toContain(session.localize('127.0.0.1:6001'));
  writeFileSync(join(session.folder, 'program.py'), session.localize(program));
  const { stdout, transcript } = await session.run('python3 program.py');
  expect(stdout, transcript).toBe(output);
});
