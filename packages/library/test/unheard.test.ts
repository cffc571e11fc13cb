/** No failure is silent, a normal start and stop are, and a logger gets a warning's details. */
import { Console } from 'node:console';
import { Writable } from 'node:stream';
import { pino } from 'pino';
import { describe, expect, onTestFinished, test, vi } from 'vitest';
import winston from 'winston';
import type { Logger, Peer, PeerOptions } from '../src/index.js';
import { createNetwork } from '../src/testing/index.js';
import { numbers } from './nodes.js';

/** Grows with each warning that reaches Node. */
function printed() {
  const all: ({ text: string } & NodeJS.EmitWarningOptions)[] = [];
  const spy = vi.spyOn(process, 'emitWarning');
  spy.mockImplementation((text, options) => all.push({ text: `${text}`, ...options }));
  onTestFinished(() => spy.mockRestore());
  return all;
}

async function pairWith(options: PeerOptions = {}) {
  const network = createNetwork();
  const reader = await network.createPeer(options);
  const writer = await network.createPeer({ connect: [reader.address] });
  await writer.ready({ members: 2 });
  const publish = async (...topics: string[]) => {
    await network.run('1s');
    for (const topic of topics) await writer.publish('tea', { topic });
    await network.run('1s');
  };
  return { network, reader, writer, publish };
}

function failsWithPercent(): never {
  throw new Error('no page /caf%c3%a9 %s %d \x1b[2J');
}

describe('without a logger and a listener, Node gets', () => {
  test("a handler's exception with its stack, as text", async () => {
    const [warnings, { reader, publish }] = [printed(), await pairWith()];
    reader.subscribe('pages', failsWithPercent);
    await publish(...Array(10).fill('pages'));
    const detail = expect.stringMatching(/no page \/caf%c3%a9 .*\n +at .*failsWithPercent/);
    expect(warnings).toMatchObject([{ code: 'HANDLER_FAILED', type: 'HearsayWarning', detail }]);
    expect(warnings[0]?.detail).not.toContain('\x1b');
  });

  test('only a few warnings of one kind at once, and more after a minute', async () => {
    const [warnings, { network, reader, publish }] = [printed(), await pairWith()];
    for (const topic of numbers(20)) reader.subscribe(topic, failsWithPercent);
    await publish(...numbers(20));
    expect(warnings).toHaveLength(5);
    await network.run('1m');
    await publish(...numbers(20));
    expect(warnings).toHaveLength(6);
  });

  test('an exception that comes after the peer has closed', async () => {
    const [warnings, { network, reader, publish }] = [printed(), await pairWith()];
    const work = Promise.withResolvers<void>();
    reader.subscribe('pages', () => work.promise);
    await publish('pages');
    await reader.close({ timeout: '1s' });
    work.reject(new Error('late'));
    await network.run('1s');
    expect(warnings.map(({ code }) => code)).toEqual(['HANDLERS_BEHIND', 'HANDLER_FAILED']);
  });

  test('the loss of messages', async () => {
    const warnings = printed();
    const { reader, publish } = await pairWith({ queueSize: 2, topics: ['orders'] });
    const loop = reader[Symbol.asyncIterator]();
    await publish(...Array(10).fill('orders'));
    await loop.next();
    expect(warnings).toMatchObject([{ code: 'GAP' }]);
  });

  test.each<[string, (writer: Peer) => Promise<unknown>]>([
    ['a message', (writer) => writer.publish('tea')],
    ['an entry', (writer) => writer.map('sold').set('tea', 1)],
  ])('%s that a member which stays has not got', async (_, write) => {
    const [warnings, { network, reader, writer }] = [printed(), await pairWith()];
    network.partition([reader]);
    void write(writer).catch(() => {});
    await writer.close({ timeout: '2s' });
    expect(warnings).toMatchObject([{ code: 'HANDOVER_FAILED' }]);
  });

  test('the reason why a peer has never joined, after some minutes', async () => {
    const [warnings, network] = [printed(), createNetwork()];
    await network.createPeer({ connect: [7000] });
    await network.run('4m');
    expect(warnings).toEqual([]);
    await network.run('1h');
    expect(warnings).toMatchObject([{ code: 'NOT_READY', text: expect.stringMatching(/refused/) }]);
  });
});

test.each<[string, PeerOptions, (peer: Peer) => void]>([
  ['a logger', { logger: { info() {}, warn() {} } }, () => {}],
  ['a listener', {}, (peer) => peer.on('warning', () => {})],
])('Node does not get what %s has heard', async (_, options, prepare) => {
  const [warnings, { reader, publish }] = [printed(), await pairWith(options)];
  prepare(reader);
  reader.subscribe('pages', failsWithPercent);
  await publish('pages');
  expect([warnings, reader.stats().handlerFailures]).toEqual([[], 1]);
});

test.each(['one after another', 'together'])(
  'members that start in any order and close %s print nothing',
  async (how) => {
    const [warnings, network] = [printed(), createNetwork()];
    const early = await network.createPeer({ connect: [7001], topics: ['orders'] });
    await network.run('30s');
    const first = await network.createPeer({ port: 7001 });
    await first.publish('alone');
    await first.ready({ members: 2 });
    await first.map('sold').set('tea', 1);
    await first.publish('tea', { topic: 'orders', receipts: true });
    if (how === 'one after another') await early.close();
    await network.close();
    expect(warnings).toEqual([]);
  },
);

describe('a warning with a percent sign keeps its text, its code and its stack', () => {
  const wrapped = ({ log, error }: Console) => ({ info: log, warn: error });
  const ofWinston = (stream: Writable) =>
    winston.createLogger({ transports: [new winston.transports.Stream({ stream })] });

  test.each<[string, (stream: Writable) => Logger]>([
    ['a console', (stream) => new Console(stream)],
    ['the methods of the console', (stream) => wrapped(consoleTo(stream))],
    ['winston', ofWinston],
    ['a child of winston', (stream) => ofWinston(stream).child({ part: 'peer' })],
    ['pino', (stream) => pino(stream)],
    ['a child of pino', (stream) => pino(stream).child({ part: 'peer' })],
  ])('with %s', async (_, loggerOf) => {
    const lines: string[] = [];
    const stream = new Writable({ write: (chunk, _, done) => done(void lines.push(`${chunk}`)) });
    const { reader, publish } = await pairWith({ logger: loggerOf(stream) });
    reader.subscribe('pages', failsWithPercent);
    await publish('pages');
    await expect.poll(() => lines.at(-1)).toContain('has failed: no page /caf%c3%a9 %s %d');
    for (const part of ['HANDLER_FAILED', 'failsWithPercent']) expect(lines.at(-1)).toContain(part);
    expect(lines[0]).toMatch(/event"?: ?['"]peer-started/);
  });

  /** Sends the output of the global console to a stream, until the test ends. */
  function consoleTo(stream: Writable): Console {
    vi.stubGlobal('console', new Console(stream));
    onTestFinished(() => void vi.unstubAllGlobals());
    return console;
  }
});
