/** A peer that another program writes to and reads from. */
import { spawnSync } from 'node:child_process';
import { mkdtempSync, rmSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { expect, onTestFinished, test } from 'vitest';
import { Markdown, root } from '../markdown.js';
import { skipFor, whyMissing } from '../missing-tools.js';
import { freePort } from '../ports.js';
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

test('the commands of redis.md send a message between two peers', async (context) => {
  skipFor(context, whyMissing('redis-cli'));
  const session = new DailySession();
  onTestFinished(() => session.end());
  await session.begin();
  const ports: Record<string, number> = { 6379: await freePort(), 6380: await freePort() };
  const localize = (line: string) => line.replace(/\b63(79|80)\b/g, (port) => `${ports[port]}`);
  const { blocks } = new Markdown('docs/guides/redis.md');
  const [peers = [], [subscribe = '', publish = ''] = []] = blocks.map(({ lines }) =>
    lines.map(localize),
  );
  session.start(`${peers.join('\n')}\nwait`);
  const members = async () => (await session.run('hearsay members --peer 6002')).stdout;
  await expect.poll(members, patiently).toContain(session.localize('127.0.0.1:6001'));
  const subscriber = session.start(subscribe.replace(/ &$/, ''));
  const monitor = session.start("hearsay monitor --peer 6001 --pattern 'n*' --json");
  await expect.poll(() => subscriber.stdout, patiently).toBe('subscribe\nnews\n1\n');
  const countPatterns = () => session.run(localize('redis-cli -p 6380 pubsub numpat'));
  await expect.poll(countPatterns, patiently).toMatchObject({ stdout: '1\n' });
  expect((await session.run(publish)).stdout).toBe('2\n');
  await expect.poll(() => subscriber.stdout, patiently).toMatch(/message\nnews\nhello\n$/);
  await expect.poll(() => monitor.stdout, patiently).toMatch(/\n$/);
  expect(JSON.parse(monitor.stdout).message).toMatchObject({ topic: 'news', text: 'hello' });
});
