/** A peer that another program writes to and reads from. */
import { once } from 'node:events';
import { expect, test } from 'vitest';
import { real } from '../../packages/library/test/nodes.js';
import { scratchFolder } from '../kit/folders.js';
import { skipFor, whyMissing } from '../kit/missing-tools.js';
import { freePort } from '../kit/ports.js';
import { commands, Program, runWell } from '../kit/programs.js';
import { Markdown } from '../markdown.js';
import { DailySession } from './control-harness.js';

test.each(['json', 'text'])('with --log-format %s, answers never disturb JSON', async (format) => {
  const folder = scratchFolder();
  const words = ['--no-seeds', '--stdin', '--log-format', format, '--log-dir', folder];
  const { stdout, stderr } = await runWell([...commands.peer, ...words], {
    input: '/peers\n//not a command\n/quit\n',
  });
  const answers = format === 'json' ? stderr : stdout;
  expect(answers).toContain('0 neighbors\n');
  expect(answers).toContain('no neighbors yet: no peer has received it\n');
  expect(stdout).toContain(':GOSSIP1:/not a command');
  if (format !== 'json') return;
  for (const line of stdout.trimEnd().split('\n')) expect(JSON.parse(line)).toHaveProperty('event');
});

test('--stdin stops reading for a slow reader, which then gets every line', async () => {
  const reader = await real.createPeer({ profile: 'lan', host: '127.0.0.1', name: 'reader' });
  const joined = once(reader, 'member-join');
  const flags = ['--profile', 'lan', '--connect', reader.address, '--control', 'off', '--stdin'];
  const writer = new Program([...commands.peer, ...flags], { cwd: scratchFolder() });
  await joined;
  const expected = Array.from({ length: 20_000 }, (_, index) => index);
  for (const number of expected) writer.child.stdin.write(`${number} ${'x'.repeat(850)}\n`);
  const numbers: number[] = [];
  for await (const { text } of reader) {
    numbers.push(Number.parseInt(text, 10));
    if (numbers.length === expected.length) break;
    if (numbers.length > 1) continue;
    await writer.printed(/slow-reader name=reader /);
    expect(writer.child.stdin.writableLength).toBeGreaterThan(0);
  }
  expect(numbers).toEqual(expected);
});

test('the commands of redis.md send a message between two peers', async (context) => {
  skipFor(context, whyMissing('redis-cli'));
  const session = new DailySession();
  await session.begin();
  const ports: Record<string, number> = { 6379: await freePort(), 6380: await freePort() };
  const localize = (line: string) => line.replace(/\b63(79|80)\b/g, (port) => `${ports[port]}`);
  const { blocks } = new Markdown('docs/guides/redis.md');
  const [peers = [], [subscribe = '', publish = ''] = []] = blocks.map(({ lines }) =>
    lines.map(localize),
  );
  session.start(`${peers.join('\n')}\nwait`);
  const members = async () => (await session.run('hearsay members --peer 6002')).stdout;
  await expect.poll(members).toContain(session.localize('127.0.0.1:6001'));
  const subscriber = session.start(subscribe.replace(/ &$/, ''));
  const monitor = session.start("hearsay monitor --peer 6001 --pattern 'n*' --json");
  await expect.poll(() => subscriber.stdout).toBe('subscribe\nnews\n1\n');
  const countPatterns = () => session.run(localize('redis-cli -p 6380 pubsub numpat'));
  await expect.poll(countPatterns).toMatchObject({ stdout: '1\n' });
  expect((await session.run(publish)).stdout).toBe('2\n');
  await expect.poll(() => subscriber.stdout).toMatch(/message\nnews\nhello\n$/);
  await expect.poll(() => monitor.stdout).toMatch(/\n$/);
  expect(JSON.parse(monitor.stdout).message).toMatchObject({ topic: 'news', text: 'hello' });
});
