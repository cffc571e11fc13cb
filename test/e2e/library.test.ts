/** Programs that import the built library, as processes: the examples, and manners of a guest. */
import { randomBytes } from 'node:crypto';
import { once } from 'node:events';
import { mkdirSync, readdirSync, readFileSync, symlinkSync, writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { expect, test } from 'vitest';
import type { PeerOptions } from '../../packages/library/src/index.js';
import { real, secret, textsOf } from '../../packages/library/test/nodes.js';
import { root, scratchFolder } from '../kit/folders.js';
import { skipFor } from '../kit/missing-tools.js';
import { freePort } from '../kit/ports.js';
import { Program, runWell } from '../kit/programs.js';
import { Markdown } from '../markdown.js';
import { Lan, whyNoHosts } from './hosts.js';

const timeout = 60_000;
/** Without a host, the first peer of this profile listens on the machine's network. */
const local = { profile: 'lan', host: '127.0.0.1' } as const;
const peerCommand = join(root, 'packages/peer/bin/peer.js');
const hearsayCommand = join(root, 'packages/lab/bin/hearsay.js');

/** Rejects unless the program exits by itself, with 0. */
function node(words: readonly string[], cwd = root) {
  return runWell([process.execPath, ...words], { cwd });
}

function start(...words: string[]) {
  return new Program([process.execPath, ...words], { cwd: root });
}

/** A folder with `program.mjs`. */
function project(program: string): string {
  const folder = scratchFolder();
  mkdirSync(join(folder, 'node_modules'));
  symlinkSync(root, join(folder, 'node_modules/hearsay'));
  const imports = "import { createPeer, createSeed } from 'hearsay';";
  writeFileSync(join(folder, 'program.mjs'), imports + program);
  return folder;
}

/** The module of production.md, with a free port, and this address instead of the name `web`. */
async function serviceModule(address: string): Promise<string> {
  const { blocks } = new Markdown('docs/guides/production.md');
  return (blocks.find(({ info }) => info === 'js service.mjs')?.lines ?? [])
    .join('\n')
    .replace('web:7000', address.replace('127.0.0.1', 'localhost'))
    .replace('7000,', `${await freePort()},`);
}

test('the service of production.md joins by name, invalidates both ways, and leaves on SIGTERM', async () => {
  const secret = randomBytes(32).toString('hex');
  const other = await real.createPeer({ ...local, secret, topics: ['cache'] });
  const service = await serviceModule(other.address);
  const folder = project(`
    process.env.HEARSAY_SECRET = '${secret}';
    const { cache, invalidate } = await import('./service.mjs');
    cache.delete = (key) => console.log('deleted ' + key);
    await invalidate('user:1');
  `);
  writeFileSync(join(folder, 'service.mjs'), service);
  const [received, left] = [once(other, 'message'), once(other, 'member-left')];
  const program = start(join(folder, 'program.mjs'));
  const { child } = program;
  expect(await received).toMatchObject([{ topic: 'cache', text: 'user:1' }]);
  await other.publish('user:2', { topic: 'cache' });
  await program.printed(/^deleted user:1\ndeleted user:2\n$/);
  child.kill('SIGTERM');
  expect(await once(child, 'exit')).toEqual([0, null]);
  await left;
});

test.each([
  ['gets a signal', "process.emit('SIGTERM');", 0],
  ['runs out of time', '', 1],
])('the service of production.md says goodbye if its start %s', async (_, event, exitCode) => {
  const secret = randomBytes(32).toString('hex');
  const other = await real.createPeer({ ...local, secret });
  // The service joins, and then waits for a third member that never comes.
  const service = (await serviceModule(other.address)).replace(
    "await peer.ready({ timeout: '30s' })",
    `await peer.ready({ members: 2 }); await peer.ask('anything'); ${event}
     await peer.ready({ members: 3, timeout: '10ms' })`,
  );
  const folder = project(`process.env.HEARSAY_SECRET = '${secret}'; await import('./s.mjs');`);
  writeFileSync(join(folder, 's.mjs'), service);
  const ends = ['member-left', 'member-dead'].map((name) => once(other, name).then(() => name));
  const { child } = start(join(folder, 'program.mjs'));
  expect(await once(child, 'exit')).toEqual([exitCode, null]);
  expect(await Promise.race(ends)).toBe('member-left');
});

test('the same program on three hosts finds the others by name, and becomes ready', async (context) => {
  skipFor(context, whyNoHosts());
  const folder = project(`
    const secret = '${randomBytes(32).toString('hex')}';
    const peer = await createPeer({ profile: 'lan', secret, connect: ['web:7000'], port: 7000 });
    await peer.ready({ members: 3 });
    console.log(peer.members().map(({ address }) => address).sort().join());
  `);
  const lan = await Lan.create();
  lan.point('web', 11, 12, 13);
  const hosts = await Promise.all([11, 12, 13].map((number) => lan.addHost(number)));
  const programs = hosts.map((host) => host.start([process.execPath, join(folder, 'program.mjs')]));
  await expect
    .poll(() => programs.map(({ stdout, stderr }) => stdout + stderr), { timeout })
    .toEqual(Array(3).fill('10.9.0.11:7000,10.9.0.12:7000,10.9.0.13:7000\n'));
});

test('a peer with --profile lan prints changes of members, and writes no file', async () => {
  const [other, folder] = [await real.createPeer(local), scratchFolder()];
  const words = [peerCommand, '--profile', 'lan', '--connect', other.address, '--control', 'off'];
  const run = new Program([process.execPath, ...words], { cwd: folder });
  await other.ready({ members: 2 });
  await other.publish('private');
  // The answer comes after the message has been handled.
  await other.ask('anything');
  expect(await run.end()).toBe(0);
  const { stdout, stderr } = run;
  expect(stdout.match(/(?<=\] )\S+/g)).toEqual(['peer-started', 'member', 'stopped']);
  expect([stderr, readdirSync(folder)]).toEqual(['', []]);
});

test('example: a write at one web server clears the cache of another', async () => {
  expect((await node(['examples/cache-invalidation.js'])).stdout.trim().split('\n')).toEqual([
    'GET at server 3: old name (from the database)',
    'GET at server 3: old name (from the cache)',
    'PUT at server 1: saved',
    'GET at server 3: new name (from the database)',
  ]);
});

test('example: the presence list follows processes that come, are killed and leave', async () => {
  const first = start('examples/presence.js', 'a');
  const address = await first.printed(/127\S+/);
  const second = start('examples/presence.js', 'b', address);
  const third = start('examples/presence.js', 'c', address);
  for (const program of [first, second, third]) await program.printed(/online: a, b, c\n$/);
  second.child.kill('SIGKILL');
  await first.printed(/online: a, c\n$/);
  third.child.kill('SIGINT');
  expect(await once(third.child, 'exit')).toEqual([0, null]);
  await first.printed(/online: a\n$/);
});

test('example: a service that starts later has the flag, also after all were killed', async () => {
  const [one, other] = [scratchFolder(), scratchFolder()];
  const first = start('examples/feature-flags.js', one);
  const address = await first.printed(/127\S+/);
  await first.printed(/checkout: old\n$/);
  await node([hearsayCommand, 'map', 'set', 'flags', 'new-checkout', 'true', '--peer', address]);
  await first.printed(/checkout: new\n$/);
  const second = start('examples/feature-flags.js', other, address);
  expect(await second.printed(/checkout: \w+/)).toBe('checkout: new');
  for (const { child } of [first, second]) if (child.kill('SIGKILL')) await once(child, 'exit');
  const restarted = start('examples/feature-flags.js', other);
  expect(await restarted.printed(/checkout: \w+/)).toBe('checkout: new');
  restarted.child.kill('SIGINT');
  expect(await once(restarted.child, 'exit')).toEqual([0, null]);
});

test('example: another worker takes the job over, but a worker that is alone does not', async () => {
  const first = start('examples/scheduled-job.js');
  const contact = await first.printed(/127\S+/);
  const workers = new Map([[contact, first]]);
  while (workers.size < 3) {
    const worker = start('examples/scheduled-job.js', contact);
    workers.set(await worker.printed(/127\S+/), worker);
  }
  while (workers.size > 1) {
    const writes = () => [...workers].filter(([, one]) => /(writing.*\n){3}$/.test(one.stdout));
    await expect.poll(writes, { timeout }).toHaveLength(1);
    const [[address, owner]] = writes() as [[string, typeof first]];
    owner.child.kill('SIGKILL');
    workers.delete(address);
  }
  for (const program of workers.values()) await program.printed(/owner: none\n$/);
});

test('example: the test with a partition passes', async () => {
  expect((await node(['examples/partition.test.js'])).stdout).toMatch(/ pass 3$/m);
});

test('nodes print nothing, write nothing, add no handler, and let the program exit', async () => {
  const folder = project(`
    import assert from 'node:assert';
    const handlers = () => process.eventNames().map((name) => [name, process.listenerCount(name)]);
    const before = handlers();
    process.exit = () => assert.fail('exit');
    process.env.HEARSAY_LOG_DIR = 'logs';
    const seed = await createSeed({ transport: 'tls' });
    const options = { seeds: [seed.address], transport: 'tls', share: '.' };
    const nodes = [seed, await createPeer(options), await createPeer(options)];
    await nodes[2].publish('hello');
    assert.deepEqual(handlers(), before);
    await Promise.all(nodes.map((node) => node.close()));
    for (const _ of [1, 2]) await new Promise(setImmediate);
    // The pipe is stderr, which node:assert opens.
    assert.deepEqual(process.getActiveResourcesInfo().filter((one) => one !== 'PipeWrap'), []);
  `);
  expect(await node(['program.mjs'], folder)).toEqual({ stdout: '', stderr: '' });
  expect(readdirSync(folder)).toEqual(['node_modules', 'program.mjs']);
});

test('a program that never reads does not grow by the 18 MB of further messages', async () => {
  const folder = project(`
    import { createNetwork } from 'hearsay/testing';
    const network = createNetwork();
    const options = { overlay: 'mesh', retentionSize: '1MB' };
    const deaf = await network.createPeer(options);
    const sender = await network.createPeer({ ...options, connect: [deaf.address] });
    async function heapAfter(count) {
      for (let sent = 0; sent < count; sent += 1) await sender.publish('x'.repeat(900));
      await network.run('1s');
      gc();
      return process.memoryUsage().heapUsed;
    }
    const before = await heapAfter(10_000);
    console.log(JSON.stringify([(await heapAfter(20_000)) - before, deaf.droppedMessages]));
  `);
  const [grown, dropped] = JSON.parse((await node(['--expose-gc', 'program.mjs'], folder)).stdout);
  expect(dropped).toBe(30_000 - 1_024);
  expect(grown).toBeLessThan(3e6);
});

test('each worker of node:cluster has a peer with an address of its own', async () => {
  const folder = project(`
    import cluster from 'node:cluster';
    import { once } from 'node:events';
    if (cluster.isPrimary) {
      const workers = [cluster.fork(), cluster.fork()];
      const answers = await Promise.all(workers.map((worker) => once(worker, 'message')));
      process.stdout.write(String(new Set(answers.map(([address]) => address)).size));
      for (const worker of workers) worker.kill();
    } else process.send((await createPeer({ noSeeds: true })).address);
  `);
  expect((await node(['program.mjs'], folder)).stdout).toBe('2');
});

test('the commands talk to a peer of the library, and fetch what it shares', async () => {
  const share = scratchFolder();
  writeFileSync(join(share, 'notes.txt'), 'some notes');
  const folder = project(`
    const peer = await createPeer(${JSON.stringify({ profile: 'course', noSeeds: true, share })});
    console.log(peer.address);
    for await (const { text } of peer) await peer.publish('echo-' + text);
  `);
  const address = await start(join(folder, 'program.mjs')).printed(/127\S+/);
  const flags = ['--stdin', '--gossip-interval', 'off', '--log-dir', folder];
  const command = start(peerCommand, '--connect', address, ...flags);
  await command.printed(/ neighbor /);
  command.child.stdin.write('hello\n');
  // It would not be the first if the command had sent an automatic message.
  await command.printed(/gossip-received \S+:GOSSIP1:echo-hello /);
  await node([peerCommand, 'get', 'notes.txt', '--connect', address], folder);
  expect(readFileSync(join(folder, 'notes.txt'), 'utf8')).toBe('some notes');
});

test.each<[string[], PeerOptions]>([
  [['last', 'words'], {}],
  [['last words'], { secret, host: '127.0.0.1' }],
  [['last', 'words'], { profile: 'course', overlay: 'mesh' }],
])(
  'a program that exits as soon as it has published has sent %j (case %#)',
  async (words, options) => {
    const subscriber = await real.createPeer({ ...options, topics: ['t'] });
    const texts = textsOf(subscriber);
    const joining = { ...options, connect: [subscriber.address] };
    const folder = project(`
    const peer = await createPeer(${JSON.stringify(joining)});
    for (const word of ${JSON.stringify(words)}) await peer.publish(word, { topic: 't' });
    process.exit(0);
  `);
    await node(['program.mjs'], folder);
    await expect.poll(() => texts).toEqual(words);
  },
);

test('a library that a request has loaded keeps neither its context nor mocked timers', async () => {
  const folder = project('');
  const program = `
    const { AsyncLocalStorage } = require('node:async_hooks');
    const { mock } = require('node:test');
    const storage = new AsyncLocalStorage();
    storage.run('a request', async () => {
      const { createNetwork } = require('hearsay/testing');
      mock.timers.enable();
      const peer = await createNetwork().createPeer({ noSeeds: true });
      peer.on('close', () => console.log(storage.getStore() ?? 'no context'));
      await peer.close();
    });`;
  writeFileSync(join(folder, 'program.cjs'), program);
  expect((await node(['program.cjs'], folder)).stdout).toBe('no context\n');
});
