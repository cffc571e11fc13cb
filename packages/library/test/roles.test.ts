/** Requests to any member of a role, long requests and answers, and signals. */
import { describe, expect, test } from 'vitest';
import { AbortError, ConfigError, type Peer, type PeerOptions } from '../src/index.js';
import { createNetwork } from '../src/testing/index.js';
import { numbers, secret } from './nodes.js';

const role = { tags: { role: 'worker' } };

/** Each worker notes the requests that it starts, and answers with its name after `workMs`. */
async function setUp(count: number, options: PeerOptions = {}, workMs = 0) {
  const network = createNetwork({ delay: ['1ms', '3ms'] });
  const lan = { profile: 'lan', overlay: 'mesh', ...options } as const;
  const client = await network.createPeer(lan);
  const started: string[] = [];
  const sleep = (ms: number) => new Promise<void>((done) => network.after(ms, done));
  const startIdle = (name: string, more: PeerOptions = {}) =>
    network.createPeer({ ...lan, ...role, name, connect: [client.address], ...more });
  const serve = (worker: Peer, ms = workMs) =>
    worker.respond(async ({ text }) => {
      started.push(text);
      if (ms > 0) await sleep(ms);
      return 'done';
    });
  const workers: Peer[] = [];
  for (const n of numbers(count)) workers.push(await startIdle(`w${n}`));
  for (const worker of workers) serve(worker);
  await network.run('1s');
  /** Resolves with the name of the member that has answered, or with the error. */
  const ask = (text: string) =>
    client.request(role, text).then(
      ({ name, error }) => error ?? name,
      ({ code, unconfirmed }) => `${code}${unconfirmed ? ' unconfirmed' : ''}`,
    );
  /** Sends one request in each millisecond. */
  const stream = (total: number) =>
    Promise.all(numbers(total).map((text, ms) => sleep(ms).then(() => ask(text))));
  return { network, client, workers, started, startIdle, serve, sleep, ask, stream };
}

const failuresIn = (outcomes: string[]) => outcomes.filter((one) => !/^w\d$/.test(one));

describe('a request to a role', () => {
  test('goes to each idle member in turn, and to no member without the tags', async () => {
    const { startIdle, serve, ask } = await setUp(3);
    serve(await startIdle('web', { tags: { role: 'web' } }));
    const names: string[] = [];
    for (const text of numbers(6)) names.push(await ask(text));
    expect(names.sort()).toEqual(['w0', 'w0', 'w1', 'w1', 'w2', 'w2']);
  });

  test('prefers the members with the fewest open requests', async () => {
    const { network, workers, serve, stream } = await setUp(2, {}, 5);
    workers[0]?.respond(undefined);
    serve(workers[0] as Peer, 200);
    const [names] = await Promise.all([stream(500), network.run('1s')]);
    expect(names.filter((name) => name === 'w0').length).toBeLessThan(50);
  });

  test('moves on even if other members are the first to say that its worker has left', async () => {
    const { network, client, workers, started, ask } = await setUp(2);
    const leaving = workers[0] as Peer;
    network.partition([client], [leaving]);
    const outcomes = Promise.all(numbers(4).map(ask));
    network.after(100, () => network.heal());
    await leaving.close();
    expect([await outcomes, started.sort()]).toEqual([Array(4).fill('w1'), numbers(4)]);
  });

  test('avoids a suspect, even if that has fewer open requests', async () => {
    const { network, client, workers, ask } = await setUp(2, {}, 100);
    network.crash(workers[0] as Peer, { silent: true });
    await network.runUntil(() => client.members().some(({ status }) => status === 'suspect'));
    expect(await Promise.all(numbers(4).map(ask))).toEqual(Array(4).fill('w1'));
  });

  test('passes over a member that has no responder yet, unless that is the only one', async () => {
    const { workers, started, startIdle, ask } = await setUp(1);
    await startIdle('starting');
    expect(await Promise.all(numbers(4).map(ask))).toEqual(Array(4).fill('w0'));
    await workers[0]?.close();
    expect([await ask('last'), started.sort()]).toEqual(['no handler', numbers(4)]);
  });

  test('is not repeated if the responder has run, whatever it returns', async () => {
    const { workers, ask } = await setUp(2);
    let calls = 0;
    for (const worker of workers) worker.respond(() => void calls++);
    expect([await ask('q'), calls]).toEqual(['no handler', 1]);
  });

  test('is not repeated after its timeout', async () => {
    const { network, started, ask } = await setUp(2, {}, 5_000);
    expect(await ask('q')).toBe('TIMEOUT unconfirmed');
    await network.run('10s');
    expect(started).toEqual(['q']);
  });

  test('fails at once without a member, and may be answered by the asking peer', async () => {
    const { client, workers, serve, ask } = await setUp(1);
    const unknown = { code: 'UNKNOWN_MEMBER', unconfirmed: false };
    await expect(client.request({ tags: { role: 'x' } }, 'q')).rejects.toMatchObject(unknown);
    await workers[0]?.close();
    expect(await ask('q')).toBe('MEMBER_UNAVAILABLE');
    await client.setTags(role.tags);
    serve(client);
    expect(await ask('q')).toBe(client.address);
  });

  test('goes to a member of the list by its address, although that has tags', async () => {
    const { client } = await setUp(2);
    const member = client.members().find(({ name }) => name === 'w1') as { address: string };
    const answers = await Promise.all(numbers(4).map((text) => client.request(member, text)));
    expect(answers.map(({ name }) => name)).toEqual(Array(4).fill('w1'));
  });

  test.each([
    { tag: role.tags },
    { tags: 'worker' },
    { tags: { role: 1 } },
    { ...role, x: 1 },
    null,
  ])('is refused for %j', async (target) => {
    const { client } = await setUp(0);
    await expect(client.request(target as never, 'q')).rejects.toBeInstanceOf(ConfigError);
  });

  test.each<[string, PeerOptions, number]>([
    ['idle', {}, 0],
    ['busy', {}, 30],
    ['busy, with a secret', { secret }, 30],
  ])('neither fails nor runs twice while %s workers restart', async (_, options, workMs) => {
    const { network, workers, started, startIdle, serve, sleep, stream } = await setUp(
      3,
      options,
      workMs,
    );
    const restart = async () => {
      for (const [n, worker] of workers.entries()) {
        await sleep(150);
        await worker.close();
        const next = await startIdle(`w${n}`, n === 0 ? { port: 6_002 } : {});
        await sleep(20);
        serve(next);
      }
    };
    const [outcomes] = await Promise.all([stream(1_000), restart(), network.run('2s')]);
    expect(failuresIn(outcomes)).toEqual([]);
    expect(started.sort()).toEqual(numbers(1_000).sort());
  });

  test('does not fail while workers restart in a network with seeds', async () => {
    const network = createNetwork({ delay: ['1ms', '3ms'] });
    const options = { profile: 'lan', seeds: [(await network.createSeed()).address] } as const;
    const start = async () => {
      const worker = await network.createPeer({ ...options, ...role });
      worker.respond(({ text }) => new Promise((done) => network.after(20, () => done(text))));
      return worker;
    };
    const client = await network.createPeer(options);
    const workers = [await start(), await start(), await start(), await start()];
    await client.ready({ members: 5 });
    const sleep = (ms: number) => new Promise<void>((done) => network.after(ms, done));
    const calls = numbers(1_000).map((text, n) =>
      sleep(2 * n).then(() => client.request(role, text)),
    );
    const restart = async () => {
      for (const worker of workers)
        await sleep(200)
          .then(() => worker.close())
          .then(start);
    };
    const [answers] = await Promise.all([Promise.all(calls), restart(), network.run('5s')]);
    expect(answers.map(({ text }) => text)).toEqual(numbers(1_000));
  });

  test('fails after a kill only if it was open at that worker', async () => {
    const { network, workers, started, stream } = await setUp(4, {}, 20);
    network.after(300, () => network.crash(workers[0] as Peer));
    const [outcomes] = await Promise.all([stream(1_500), network.run('2s')]);
    const failures = failuresIn(outcomes);
    expect(new Set(failures)).toEqual(new Set(['MEMBER_UNAVAILABLE unconfirmed']));
    expect(failures.length).toBeLessThanOrEqual(8);
    expect(new Set(started).size).toBe(started.length);
  });

  test('that had not left for a killed worker goes to another', async () => {
    const { network, client, workers } = await setUp(2);
    const content = Buffer.alloc(1_000_000);
    const calls = numbers(8).map(() => client.request(role, content, { timeout: '20s' }));
    network.crash(workers[0] as Peer);
    expect((await Promise.all(calls)).map(({ name }) => name)).toEqual(Array(8).fill('w1'));
  });
});

describe('a long request and its answer', () => {
  const bytes = Buffer.from(Array.from({ length: 2 ** 20 + 1 }, (_, n) => n % 251));

  test.each<[string, string | Buffer]>([
    ['bytes', bytes],
    ['a few bytes', Buffer.of(0, 255)],
    ['a text', '🙂\n"x'.repeat(200_000)],
    ['a text with half a surrogate pair', '\ud83dx'.repeat(10_000)],
  ])('keep %s as they are', async (_, content) => {
    const { client, workers } = await setUp(1, { secret });
    for (const peer of [client, ...workers]) peer.respond(({ data, text }) => data ?? text);
    for (const target of [role, client.address]) {
      const { text, data, error } = await client.request(target, content);
      const isSame = Buffer.isBuffer(content) ? data && content.equals(data) : text === content;
      expect([isSame, data !== undefined, error]).toEqual([
        true,
        Buffer.isBuffer(content),
        undefined,
      ]);
    }
    expect(client.stats().memoryBytes).toMatchObject({ requests: 0, responding: 0 });
  });

  test('may come from a buffer that the responder uses again', async () => {
    const { client, workers } = await setUp(1);
    const buffer = Buffer.alloc(200_000);
    workers[0]?.respond(({ text }) => buffer.fill(text).subarray(0, text === '0' ? undefined : 9));
    const answers = await Promise.all(numbers(3).map((text) => client.request(role, text)));
    expect(answers.map(({ text }) => [...new Set(text)].join())).toEqual(numbers(3));
  });

  test('may be no bytes at all, and a query gets bytes too', async () => {
    const { client, workers } = await setUp(1);
    workers[0]?.respond(({ text }) => new Uint8Array(Number(text)));
    expect((await client.request(role, '0')).data).toHaveLength(0);
    expect((await client.ask('5', role)).answers[0]?.data).toHaveLength(5);
  });

  test('are refused beyond their limits, and never cut in silence', async () => {
    const { client, workers } = await setUp(1);
    const tooLong = Buffer.alloc(2 ** 22 + 1);
    await expect(client.request(role, tooLong)).rejects.toMatchObject({ code: 'TEXT_TOO_LONG' });
    workers[0]?.respond(({ text }) => tooLong.subarray(0, Number(text)));
    const refused = { text: '', error: expect.stringContaining('limit') };
    expect(await client.request(role, `${tooLong.length}`)).toMatchObject(refused);
    expect((await client.ask('20000', role)).answers).toMatchObject([refused]);
  });
});

describe.each(['request', 'ask'] as const)('the signal of %s', (method) => {
  const call = (client: Peer, signal: AbortSignal) =>
    method === 'ask' ? client.ask('q', { ...role, signal }) : client.request(role, 'q', { signal });

  test('keeps it from being sent if that is aborted already', async () => {
    const { network, client, started } = await setUp(1);
    const error = await call(client, AbortSignal.abort('why')).catch((one) => one);
    await network.run('1s');
    expect([error instanceof AbortError, started]).toEqual([true, []]);
    expect(error).toMatchObject({ code: 'ABORT_ERR', cause: 'why', unconfirmed: false });
  });

  test('ends the wait and frees its memory, but cannot take the call back', async () => {
    const { network, client } = await setUp(1, {}, 2_000);
    const controller = new AbortController();
    network.after(100, () => controller.abort());
    const startMs = network.elapsed;
    const aborted = { code: 'ABORT_ERR', unconfirmed: true };
    await expect(call(client, controller.signal)).rejects.toMatchObject(aborted);
    expect([network.elapsed - startMs, client.stats().memoryBytes.requests]).toEqual([100, 0]);
  });

  test('must be a signal', async () => {
    const { client } = await setUp(0);
    await expect(call(client, new AbortController() as never)).rejects.toBeInstanceOf(ConfigError);
  });
});
