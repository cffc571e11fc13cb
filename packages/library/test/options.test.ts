/** Options, and the files and loggers that they name. */

import { existsSync, readdirSync, readFileSync, writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { PassThrough } from 'node:stream';
import { expect, expectTypeOf, test } from 'vitest';
import winston from 'winston';
import { root, scratchFolder } from '../../../test/kit/folders.js';
import { type PeerFlags, shippedDeclaration } from '../src/flag-options.js';
import { ConfigError, type Duration, HearsayError, type PeerOptions } from '../src/index.js';
import { peerOptionNames, seedOptionNames } from '../src/node-options.js';
import { realEnvironment } from '../src/real-environment.js';
import { createNetwork } from '../src/testing/index.js';
import { pair, portOf, real } from './nodes.js';

test.each([
  [null, 'Use an object'],
  [{ neighbours: [] }, 'Did you mean neighbors?'],
  [{ 'log-dir': 'x' }, 'Did you mean logDir?'],
  [{ port: 65_536 }, 'port: 65536 is not valid. Use a port from 1 to 65535'],
  [{ port: Number.NaN }, 'port: NaN is not valid'],
  [{ transport: 'quic' }, 'Use one of tcp, tls, udp.'],
  [{ livenessInterval: 13 }, 'A number counts in ms.'],
  [{ livenessInterval: '13' }, 'A number counts in ms.'],
  [{ key: '-----BEGIN PRIVATE KEY-----' }, 'key: give the path of a file, not its content'],
  [{ history: 'yes' }, 'Use true or false.'],
  [{ connect: [6001, 'here'] }, "connect[1]: 'here' is not valid"],
  [{ seeds: '127.0.0.1:5001' }, 'Use a list of addresses'],
  [{ profile: 'course', seeds: [] }, 'this peer has no seeds'],
  [{ seeds: ['127.0.0.1:5001'], config: 'x' }, 'exclude each other'],
  [{ seeds: ['127.0.0.1:5001'], overlay: 'mesh' }, 'uses no seeds'],
  [{ overlay: 'mesh', transport: 'udp' }, "`overlay: 'mesh'` and `transport: 'udp'` exclude"],
  [{ noSeeds: true, knownPeers: 'x' }, "`knownPeers` needs `transport: 'tls'`"],
  [{ noSeeds: true, host: '0.0.0.0' }, 'set the public address with `advertise`, or'],
  [{ noSeeds: true, queueSize: 0 }, 'queueSize: 0 is not valid'],
  [{ transport: 'udp', publishRate: 21 }, 'from 1 to 20'],
  [{ noSeeds: true, tags: { a: 'x'.repeat(400), b: 'x'.repeat(400) } }, '768 bytes together'],
  [{ noSeeds: true, tags: ['role=web'] }, "write them like { role: 'web' }"],
  [{ noSeeds: true, topics: 'builds' }, "Use ['builds']"],
  [{ noSeeds: true, topics: { builds: { rates: 5 } } }, 'Did you mean rate?'],
  [{ control: true }, 'Use one of on, off.'],
  [{ logger: () => {} }, 'the methods info and warn'],
  [{ signal: new AbortController() }, 'the signal of an AbortController'],
])('%j is refused: %s', async (options, message) => {
  const error = await createNetwork()
    .createPeer(options as PeerOptions)
    .catch((one) => one);
  expect(error).toBeInstanceOf(ConfigError);
  expect(error).toBeInstanceOf(HearsayError);
  expect(error).toMatchObject({
    code: 'INVALID_OPTION',
    message: expect.stringContaining(message),
  });
});

test('a wrong seed is refused with its line in the config, or its index in the list', async () => {
  const config = join(scratchFolder(), 'config.txt');
  writeFileSync(config, '# seeds\n127.0.0.1:5001\n127.0.0.1\n');
  for (const create of [real.createPeer, real.createSeed]) {
    const message = expect.stringContaining(`${config}:3: "127.0.0.1" is not an address`);
    await expect(create({ config })).rejects.toMatchObject({ code: 'INVALID_CONFIG', message });
    await expect(create({ seeds: ['127.0.0.1:5001', '127.0.0.1'] })).rejects.toThrow(/^seeds\[1\]/);
  }
});

test('every option is a flag with a shipped type, or has its own type and a comment for the reference', () => {
  const types = readFileSync(join(root, 'packages/library/src/types.ts'), 'utf8');
  const own = [...peerOptionNames, ...seedOptionNames].filter(
    (name) => !shippedDeclaration().includes(`\n    ${name}: `),
  );
  expect(new Set(own)).toEqual(
    new Set(['seeds', 'secret', 'logger', 'signal', 'queueSize', 'publishRate', 'echo']),
  );
  expect(own.filter((name) => !types.includes(`*/\n  ${name}: `))).toEqual([]);
});

test('the shipped type of a flag is the one in the sources, with its help and its default', () => {
  const shipped = shippedDeclaration();
  expect(shipped).toContain('counts as dead (default: 3) */\n    strikes: number;');
  expect(shipped).toContain('through `connect` (default: false) */\n    noSeeds: boolean;');
  expect(shipped).toContain('\n    livenessInterval: Duration;');
  expect(shipped).toContain("\n    detect: 'interval' | 'fast';");
  expect(shipped).toContain('\n    share: string;');
  expect(shipped).not.toMatch(/quiet|handlerTimeout/);
  expectTypeOf<
    Pick<PeerFlags, 'strikes' | 'noSeeds' | 'livenessInterval' | 'detect' | 'share'>
  >().toEqualTypeOf<{
    strikes: number;
    noSeeds: boolean;
    livenessInterval: Duration;
    detect: 'interval' | 'fast';
    share: string;
  }>();
  expectTypeOf<PeerOptions>().not.toHaveProperty('quiet');
});

test('A13: with logDir, the log file is complete when close resolves', async () => {
  const logDir = join(scratchFolder(), 'new');
  const { sender } = await pair(real, { logDir });
  await sender.publish('hello');
  await sender.close();
  expect(readFileSync(join(logDir, `peerlog_${portOf(sender)}.txt`), 'utf8')).toMatch(
    / peer-started .*livenessIntervalMs=13000 .* gossip-made .*:hello .* stopped reason=left\n$/s,
  );
});

test('a winston logger gets each record as a line, with its fields', async () => {
  const stream = new PassThrough({ objectMode: true, highWaterMark: 100 });
  const logger = winston.createLogger({ transports: [new winston.transports.Stream({ stream })] });
  const peer = await real.createPeer({ noSeeds: true, logger });
  await peer.close();
  expect(await stream.find(({ record }) => record.event === 'stopped')).toMatchObject({
    level: 'info',
    message: `[peer ${peer.address}] stopped reason=left`,
  });
});

test('two nodes of one process never write the same file', async () => {
  const logDir = scratchFolder();
  const network = createNetwork();
  const options = { overlay: 'mesh', transport: 'tls', port: 6001 } as const;
  const knownPeers = join(logDir, 'known.txt');
  const first = await network.createPeer({ ...options, logDir, knownPeers });
  for (const file of [{ logDir }, { knownPeers }]) {
    const second = network.createPeer({ ...options, ...file, host: '127.0.0.2' });
    await expect(second).rejects.toThrow('another node of this process writes it');
  }
  await first.close();
  await (await network.createPeer({ ...options, logDir, knownPeers })).close();
});

test.runIf(existsSync('/proc/self/fd'))(
  'neither close nor a failed start leaves a descriptor open',
  async () => {
    const share = scratchFolder();
    const knownPeers = join(scratchFolder(), 'known.txt');
    const options = { overlay: 'mesh', transport: 'tls', knownPeers, share } as const;
    const port = portOf(await real.createPeer({ overlay: 'mesh', transport: 'tls', share }));
    const count = () => readdirSync('/proc/self/fd').length;
    const before = count();
    await (await real.createPeer({ ...options, connect: [port], logDir: scratchFolder() })).close();
    await expect(real.createPeer({ ...options, port })).rejects.toThrow('in use');
    await expect(real.createPeer({ ...options, sharePort: port })).rejects.toThrow('`sharePort`');
    await expect(real.createPeer({ ...options, logDir: join(knownPeers, 'x') })).rejects.toThrow(
      'cannot write logs',
    );
    await expect.poll(count).toBeLessThanOrEqual(before);
  },
);

test('the routing table tells the own IP toward another node', async () => {
  const { ipToward } = realEnvironment.machine(() => {}, undefined);
  expect(await ipToward?.({ ip: '127.0.0.1', port: 5001 })).toBe('127.0.0.1');
});

test('all peers of a mesh can have the same connect list', async () => {
  const { createPeer } = createNetwork();
  const options = { overlay: 'mesh', connect: [7001, 7002] } as const;
  await createPeer({ ...options, port: 7001 });
  expect((await createPeer({ ...options, port: 7002 })).members()).toHaveLength(2);
});

test.each([undefined, 'on'] as const)(
  'liveness messages are logged only on request: %s',
  async (logLiveness) => {
    const [network, logDir] = [createNetwork(), scratchFolder()];
    const { sender } = await pair(network, { logDir, logLiveness });
    await network.run('30s');
    await network.close();
    const log = readFileSync(join(logDir, `peerlog_${portOf(sender)}.txt`), 'utf8');
    expect(log.includes('Liveness Re')).toBe(logLiveness === 'on');
  },
);

test('a seed that has lost its key warns that the other seeds refuse it', async () => {
  const network = createNetwork();
  const seeds = ['127.0.0.1:5001', '127.0.0.1:5002', '127.0.0.1:5003'];
  const start = (port: number) =>
    network.createSeed({ seeds, port, transport: 'tls', decide: 'majority' });
  const [first] = [await start(5001), await start(5002), await start(5003)];
  await network.run('30s');
  await first.close();
  const warnings: string[] = [];
  (await start(5001)).on('warning', (text) => warnings.push(text));
  await network.run('30s');
  expect(warnings).toContainEqual(expect.stringMatching(/5002 refuses the key of this seed: \w/));
});
