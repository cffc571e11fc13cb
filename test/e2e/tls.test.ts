/** Networks whose links are encrypted, as the programs make them with `--transport tls`. */
import { chmodSync, readFileSync, statSync } from 'node:fs';
import { connect } from 'node:net';
import { join } from 'node:path';
import { isFingerprint } from '@hearsay/common/fingerprint';
import { beforeEach, expect, test } from 'vitest';
import { scratchFolder } from '../kit/folders.js';
import { commands, runToEnd } from '../kit/programs.js';
import { RealNetwork } from './real-network.js';

let network: RealNetwork;
let folder: string;

beforeEach(() => {
  network = new RealNetwork();
  folder = scratchFolder();
});

/** Runs `peer` to its end, in a folder of the test's own. */
function peer(...words: string[]) {
  return runToEnd([...commands.peer, ...words], { cwd: folder });
}

test('a seed and three peers register, gossip and are listed, each known by its key', async () => {
  const made = await peer('keygen');
  const files = ['--key', join(folder, 'peer.key'), '--cert', join(folder, 'peer.crt')];
  await network.startSeeds(1, ['--transport', 'tls', ...files]);
  const [seed] = network.seeds;
  if (seed === undefined) throw new Error('no seed');
  const flags = ['--transport', 'tls', '--gossip-interval', '500ms', '--gossip-count', '3'];
  const peers = await network.startPeers(3, flags);
  await network.until('all are listed', () => network.records(seed, 'listed').length === 3);
  await network.until('each hears all messages of the others', () =>
    peers.every((one) => network.received(one).length === 6),
  );
  expect(network.records(seed, 'seed-started')).toMatchObject([
    { transport: 'tls', fingerprint: made.stdout.trim() },
  ]);
  const keys = peers.map((one) => network.records(one, 'peer-started')[0]?.fingerprint ?? '');
  expect(new Set(keys).size).toBe(3);
  expect(keys.every(isFingerprint)).toBe(true);
});

test('a client that speaks in plain text gets nothing, and one line of the log says so', async () => {
  await network.startSeeds(1, ['--transport', 'tls']);
  const [seed] = network.seeds;
  if (seed === undefined) throw new Error('no seed');
  const socket = connect({ host: '127.0.0.1', port: Number(seed.address.split(':')[1]) });
  let answer = '';
  socket.on('data', (chunk) => {
    answer += chunk.toString('latin1');
  });
  socket.on('error', () => {});
  const closed = new Promise((resolve) => socket.once('close', resolve));
  socket.write('127.0.0.1:7000\n');
  await closed;
  await network.until('it is logged', () => network.records(seed, 'handshake-failed').length > 0);
  expect(network.records(seed, 'handshake-failed')).toEqual([
    { event: 'handshake-failed', reason: 'no-tls', from: expect.stringMatching(/^127\.0\.0\.1:/) },
  ]);
  expect(network.records(seed, 'registered')).toEqual([]);
  // A TLS alert at the most: no text of ours.
  expect(answer).not.toContain('127.0.0.1');
});

test('peer keygen writes a key for its owner alone, never over another, and names its fingerprint', async () => {
  const made = await peer('keygen', '--json');
  const { fingerprint, ...files } = JSON.parse(made.stdout);
  expect(files).toEqual({ key: 'peer.key', cert: 'peer.crt' });
  expect(isFingerprint(fingerprint)).toBe(true);
  const key = join(folder, 'peer.key');
  if (process.platform !== 'win32') expect(statSync(key).mode & 0o777).toBe(0o600);
  const before = readFileSync(key, 'utf8');
  const again = await peer('keygen');
  expect(again).toMatchObject({ exit: 2, stdout: '' });
  expect(again.stderr).toMatch(/^peer keygen: .*peer\.key: it already exists.*--key\n$/);
  expect(readFileSync(key, 'utf8')).toBe(before);
});

test.each([
  ['one of two files', ['--transport', 'tls', '--key', 'peer.key'], '--key needs --cert'],
  ['files without tls', ['--cert', 'peer.crt'], '--cert needs --transport tls'],
  [
    'a key that others may read',
    ['--transport', 'tls', '--key', 'peer.key', '--cert', 'peer.crt'],
    'peer.key: other users may read or change this private key: chmod 600 peer.key',
  ],
])('a peer with %s does not begin, and says why', async (_, flags, line) => {
  await peer('keygen');
  chmodSync(join(folder, 'peer.key'), 0o644);
  const begun = await peer('--connect', '127.0.0.1:9', ...flags);
  expect(begun).toMatchObject({ exit: 2, stdout: '' });
  expect(begun.stderr.split('\n')).toEqual([expect.stringContaining(`peer: ${line}`), '']);
});
