/** Where `seed` and `peer` listen, and which address they advertise, by flags and config.txt. */
import { once } from 'node:events';
import { existsSync, readdirSync, readFileSync, writeFileSync } from 'node:fs';
import { type AddressInfo, createServer } from 'node:net';
import { networkInterfaces } from 'node:os';
import { join } from 'node:path';
import { beforeEach, expect, onTestFinished, test } from 'vitest';
import { scratchFolder } from '../kit/folders.js';
import { freePort } from '../kit/ports.js';
import { commands, Program } from '../kit/programs.js';

const ip = '127.0.0.1';
const mixedWarning = /^\w+: config\.txt:2: \S+ is a loopback address, but .*\n$/;
let folder: string;
let ports: [number, number];

beforeEach(async () => {
  folder = scratchFolder();
  ports = [await freePort(), await freePort()];
});

function config(...lines: string[]): void {
  writeFileSync(join(folder, 'config.txt'), lines.map((line) => `${line}\n`).join(''));
}

function run(program: 'seed' | 'peer', ...flags: string[]): Program {
  return new Program([...commands[program], '--quiet', ...flags], { cwd: folder, input: '' });
}

const externalIp = Object.values(networkInterfaces())
  .flat()
  .find((one) => one?.family === 'IPv4' && !one.internal)?.address;

/** A seed that is not on loopback. The test listens there, so that a peer connects to no other. */
async function startExternalSeed(): Promise<string> {
  const server = createServer((socket) => socket.destroy()).listen(0, externalIp);
  await once(server, 'listening');
  onTestFinished(() => void server.close());
  return `${externalIp}:${(server.address() as AddressInfo).port}`;
}

/** The log of a node, once it listens. */
async function logOf(role: 'seed' | 'peer', port: number, dir = 'logs'): Promise<string> {
  const path = join(folder, dir, `${role}log_${port}.txt`);
  const read = (): string => (existsSync(path) ? readFileSync(path, 'utf8') : '');
  await expect.poll(read).toContain(`${role}-started`);
  return read();
}

/** Ends a node that listens, and returns its stderr. */
async function stderrOf(listening: Program): Promise<string> {
  listening.child.kill('SIGTERM');
  expect(await listening.ended).toBe(0);
  return listening.stderr;
}

test('seeds on a wildcard address advertise the entry of the config that has their port', async () => {
  config(`${ip}:${ports[0]}`, `${ip}:${ports[1]}`);
  const runs = [];
  for (const port of ports) {
    runs.push(run('seed', '--host', '0.0.0.0'));
    expect(await logOf('seed', port)).toContain(`[seed ${ip}:${port}] seed-started`);
  }
  expect(await Promise.all(runs.map(stderrOf))).toEqual(['', '']);
});

test('of several entries with its port, a seed takes the one of this machine', async () => {
  config(`203.0.113.1:${ports[0]}`, `localhost:${ports[0]}`);
  const seed = run('seed', '--port', String(ports[0]));
  expect(await logOf('seed', ports[0])).toContain(`[seed ${ip}:${ports[0]}] seed-started`);
  expect(await stderrOf(seed)).toMatch(mixedWarning);
});

test('a seed on a wildcard address does not guess between several entries with its port', async () => {
  config(`203.0.113.1:${ports[0]}`, `203.0.113.2:${ports[0]}`);
  const seed = run('seed', '--host', '0.0.0.0');
  expect(await seed.ended).toBe(2);
  expect(seed.stderr).toMatch(/^seed: other nodes cannot dial 0\.0\.0\.0: set .* --host\n$/);
});

test('a seed warns if the config only has its port with another IP', async () => {
  config(`203.0.113.1:${ports[0]}`);
  const seed = run('seed', '--host', ip, '--port', String(ports[0]));
  await logOf('seed', ports[0]);
  expect(await stderrOf(seed)).toMatch(/^seed: 127\.0\.0\.1:\d+ is not in config\.txt: .*\n$/);
});

test('of two seeds with the same port and log folder, the second does not write the log of the first', async () => {
  config(`${ip}:${ports[0]}`, `127.0.0.2:${ports[0]}`);
  run('seed', '--port', String(ports[0]), '--host', ip);
  const before = await logOf('seed', ports[0]);
  const second = run('seed', '--port', String(ports[0]), '--host', '127.0.0.2');
  await expect
    .poll(() => readdirSync(join(folder, 'logs')))
    .toContainEqual(expect.stringContaining(`_127.0.0.2_${ports[0]}.txt`));
  expect(await stderrOf(second)).toBe('');
  expect(await logOf('seed', ports[0])).toContain(before);
  expect(existsSync(join(folder, 'logs', `seedlog_${ports[0]}.txt.1`))).toBe(false);
});

test.each([
  ['--port', (at: string) => ['--port', at.split(':')[1] as string]],
  ['--advertise', (at: string) => ['--advertise', at]],
])('a peer at the address of a seed (%s) does not start', async (flag, flagsOf) => {
  const seed = `${ip}:${ports[0]}`;
  config(seed);
  const peer = run('peer', ...flagsOf(seed));
  expect(await peer.ended).toBe(2);
  const fix = `give this peer another with ${flag}`;
  expect(peer.stderr).toBe(`peer: ${seed} is the address of a seed in config.txt: ${fix}\n`);
});

test.each(['0.0.0.0', '::'])('a peer does not advertise %s', async (wildcard) => {
  config(`${ip}:${ports[0]}`);
  const shown = wildcard === '::' ? '[::]' : wildcard;
  const peer = run('peer', '--advertise', `${shown}:6001`);
  expect(await peer.ended).toBe(2);
  expect(peer.stderr).toContain(
    `other nodes cannot dial ${shown}: set the public address with --advertise`,
  );
});

test.runIf(externalIp)('a peer on loopback warns if no seed is, and still starts', async () => {
  config(await startExternalSeed(), await startExternalSeed());
  const peer = run('peer', '--host', ip, '--port', String(ports[0]));
  await logOf('peer', ports[0]);
  expect(await stderrOf(peer)).toMatch(
    /^peer: the seeds are on other machines, .* 127\.0\.0\.1: set --host to .*\n$/,
  );
});

test.each([
  [
    '0.0.0.0',
    '[::1]:6001',
    /^peer: \[::1\]:6001 cannot be reached if the peer listens on 0\.0\.0\.0: .*\n$/,
  ],
  ['127.0.0.1', '[::1]:6001', /^peer: .* cannot be reached /],
  ['::', '127.0.0.1:6001', /^$/],
])(
  'a peer on %s that advertises %s warns if it cannot be reached there',
  async (host, told, says) => {
    config(`${ip}:${ports[1]}`);
    const peer = run('peer', '--host', host, '--port', String(ports[0]), '--advertise', told);
    await logOf('peer', ports[0]);
    expect(await stderrOf(peer)).toMatch(says);
  },
);

test.runIf(externalIp).each([
  ['one seed is', true, [], mixedWarning],
  ['it advertises another address', false, ['--advertise', '203.0.113.3:6001'], /^$/],
])('a peer on loopback does not warn of its IP if %s', async (_, hasLocalSeed, flags, says) => {
  config(await startExternalSeed(), ...(hasLocalSeed ? [`${ip}:${ports[1]}`] : []));
  const peer = run('peer', '--host', ip, '--port', String(ports[0]), ...flags);
  await logOf('peer', ports[0]);
  expect(await stderrOf(peer)).toMatch(says);
});
