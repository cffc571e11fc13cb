/** What a program needs in order to find a fault: stacks, codes and its asynchronous context. */
import { AsyncLocalStorage } from 'node:async_hooks';
import { describe, expect, onTestFinished, test } from 'vitest';
import { createPeer, type Peer, type WarningDetails } from '../src/index.js';
import { createNetwork } from '../src/testing/index.js';
import { pair, real, type World } from './nodes.js';

function detailsOf(peer: Peer): WarningDetails[] {
  const all: WarningDetails[] = [];
  peer.on('warning', (_text, details) => all.push(details));
  return all;
}

const worlds: [string, () => World][] = [
  ['real', () => real],
  ['simulated', createNetwork],
];

describe.each(worlds)('with %s peers', (_name, createWorld) => {
  test('the stack of each failed call names the function that awaits it', async () => {
    const { sender, receiver } = await pair(createWorld(), { overlay: 'mesh' });
    receiver.respond(() => new Promise(() => {}));
    const calls = [
      () => sender.publish({} as string),
      () => sender.map('m').set('key', new Date()),
      () => sender.request('unknown-member', 'x', { timeout: 100 }),
      () => sender.request(receiver.address, 'x', { timeout: 100 }),
      () => sender.ready({ members: 3, timeout: 1 }),
    ];
    for (const call of calls) {
      const myRoute = async () => void (await call());
      await expect(myRoute(), `${call}`).rejects.toMatchObject({
        stack: expect.stringContaining('myRoute'),
      });
    }
  });

  test('callbacks run in no context of a caller, except for those of a call', async () => {
    const world = createWorld();
    const storage = new AsyncLocalStorage<string>();
    onTestFinished(() => storage.disable());
    const { sender, receiver } = await storage.run('first request', () =>
      pair(world, { overlay: 'mesh' }),
    );
    const stores: unknown[] = [];
    const note = () => {
      stores.push(storage.getStore());
      storage.enterWith('another callback');
    };
    storage.run('second request', () => {
      receiver.subscribe('u', note);
      receiver.subscribe('t', note, { concurrency: 2 });
      receiver.validate('t', () => note() ?? 'accept');
      receiver.respond(() => note() ?? 'answer');
      receiver.map('m').on('change', note);
    });
    const own: unknown[] = [];
    await storage.run('third request', async () => {
      await receiver.map('m').set('key', 1);
      await sender.ask('x', { onAnswer: () => own.push(storage.getStore()) });
      const topics = ['t', 't', 'u', 'u'];
      await Promise.all(topics.map((topic) => sender.publish('x', { topic, receipts: true })));
      own.push(storage.getStore());
    });
    await world.runUntil(() => stores.length === 8);
    expect(new Set(stores)).toEqual(new Set([undefined]));
    expect(new Set(own)).toEqual(new Set(['third request']));
  });
});

test('a refusal names the caller even if the caller awaits nothing', async () => {
  const peer = await createNetwork().createPeer({ noSeeds: true });
  const calls = [() => peer.map('m').set('key', new Date()), () => createPeer({ port: -1 })];
  for (const call of calls) {
    const myRoute = () => call().catch((error: Error) => error.stack);
    expect(await myRoute()).toContain('myRoute');
  }
});

test('the exception of a handler, a validator or the responder reaches the program', async () => {
  const network = createNetwork();
  const logged: unknown[] = [];
  const logger = {
    info() {},
    warn: (_: string, { error }: { error?: unknown }) => logged.push(error),
  };
  const { sender, receiver } = await pair(network, { overlay: 'mesh', logger, topics: ['v'] });
  const warnings = detailsOf(receiver);
  const error = new Error('mine');
  const fail = () => Promise.reject(error);
  receiver.subscribe('t', fail);
  receiver.validate('v', fail);
  receiver.respond(fail);
  await network.run('1s');
  for (const topic of ['t', 'v']) await sender.publish('x', { topic, receipts: true });
  await sender.ask('x');
  const codes = ['HANDLER_FAILED', 'VALIDATOR_FAILED', 'RESPONDER_FAILED'];
  expect(warnings).toEqual(codes.map((code) => ({ code, error })));
  expect(logged.filter((one) => one === error)).toHaveLength(3);
});

test('warnings of the start, of log events and of calls have their codes', async () => {
  const network = createNetwork();
  const peer = await network.createPeer({ seeds: ['127.0.0.1:5001'] });
  const warnings = detailsOf(peer);
  await peer.publish('x');
  await network.run('1s');
  expect(warnings).toEqual([{ code: 'MAJORITY_LACKING' }, { code: 'PUBLISHED_ALONE' }]);
  const alone = detailsOf(await network.createPeer({ connect: [7_000] }));
  await network.run('1s');
  expect(alone).toEqual([{ code: 'NOT_JOINED' }]);
});

test('a second responder or validator warns, unless the first was removed', async () => {
  const network = createNetwork();
  const { sender, receiver } = await pair(network, { overlay: 'mesh' });
  const warnings = detailsOf(receiver);
  const first = () => 'accept' as const;
  for (const one of [first, first, undefined, () => first()]) {
    receiver.respond(one);
    receiver.validate('t', one);
  }
  receiver.validate('other', first);
  await network.run('1s');
  expect(warnings).toEqual([]);
  receiver.respond(() => 'second');
  receiver.validate('t', first);
  expect((await sender.request(receiver.address, 'x')).text).toBe('second');
  expect(warnings).toEqual([{ code: 'RESPONDER_REPLACED' }, { code: 'VALIDATOR_REPLACED' }]);
});
