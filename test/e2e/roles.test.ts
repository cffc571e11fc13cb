/** Four worker processes answer 1,000 requests a second by role, while they come and go. */
import { join } from 'node:path';
import { describe, expect, onTestFinished, test } from 'vitest';
import type { HearsayError } from '../../packages/library/src/index.js';
import { real, secret } from '../../packages/library/test/nodes.js';
import { root } from '../kit/folders.js';
import { Program } from '../kit/programs.js';
import { until } from '../kit/until.js';

const role = { tags: { role: 'worker' } };

async function setUp(security: object) {
  const lan = { profile: 'lan', host: '127.0.0.1', ...security } as const;
  const client = await real.createPeer(lan);
  const programs: Program[] = [];
  const start = (name: string) => {
    const options = JSON.stringify({ ...lan, name, connect: [client.address] });
    const worker = new Program([process.execPath, join(root, 'test/e2e/role-worker.js'), options]);
    programs.push(worker);
    return worker;
  };
  const workers = ['a', 'b', 'c', 'd'].map(start);
  await client.ready({ members: 5 });
  // The requests begin when at least one worker has its responder.
  const first = () => client.request(role, 'first', { timeout: '30s' });
  await expect.poll(first, { timeout: 60_000 }).toMatchObject({ text: 'first' });

  const calls: Promise<unknown>[] = [];
  const failures: (HearsayError | string)[] = [];
  const send = (text: string) =>
    client.request(role, text, { timeout: '30s' }).then(
      (answer) => answer.text === text || failures.push(`${answer.error}`),
      (error) => failures.push(error),
    );
  const startMs = performance.now();
  const timer = setInterval(() => {
    while (calls.length < performance.now() - startMs) calls.push(send(`${calls.length}`));
  }, 1);
  onTestFinished(() => clearInterval(timer));
  for (const worker of workers) await worker.printed(/started \d/);

  /** @returns the numbers of all requests that were started, and how many were sent. */
  const finish = async () => {
    clearInterval(timer);
    await Promise.all(calls);
    for (const one of programs) await one.end('SIGTERM');
    const started = programs.flatMap(({ stdout }) => stdout.match(/\d+/g) ?? []);
    return { started, sentCount: calls.length };
  };
  return { workers, start, failures, finish };
}

describe.each([
  ['without a secret', {}],
  ['with a secret', { secret }],
])('%s', (_, security) => {
  test('no request fails or runs twice while each worker is restarted in turn', async () => {
    const { workers, start, failures, finish } = await setUp(security);
    for (const [n, worker] of workers.entries()) {
      expect(await worker.end('SIGTERM')).toBe(0);
      await start('abcd'.charAt(n)).printed(/started \d/);
    }
    const { started, sentCount } = await finish();
    expect(failures).toEqual([]);
    expect([started.length, new Set(started).size]).toEqual([sentCount, sentCount]);
  });

  test('after a kill, only the open requests of that worker fail', async () => {
    const { workers, start, failures, finish } = await setUp(security);
    const victim = workers[0] as Program;
    // A stopped worker is certain to have open requests.
    victim.child.kill('SIGSTOP');
    await start('e').printed(/started \d/);
    await victim.end('SIGKILL');
    await until(() => failures.length > 0);
    const { started, sentCount } = await finish();
    for (const failure of failures) {
      expect(failure).toMatchObject({ code: 'MEMBER_UNAVAILABLE', unconfirmed: true });
      expect(`${failure}`).toMatch(/: a /);
    }
    expect(new Set(started).size).toBe(started.length);
    expect(started.length + failures.length).toBeGreaterThanOrEqual(sentCount);
  });
});
