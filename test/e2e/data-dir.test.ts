/** `seed --data-dir` and `--decide majority` as real processes, with real files. */
import { mkdirSync, readFileSync, rmSync, statSync, truncateSync, writeFileSync } from 'node:fs';
import { connect } from 'node:net';
import { join } from 'node:path';
import { SEED_LIMITS } from '@hearsay/seed/limits';
import { beforeEach, describe, expect, test } from 'vitest';
import { scratchFolder } from '../kit/folders.js';
import { freePort } from '../kit/ports.js';
import { commands, Program } from '../kit/programs.js';
import { until } from '../kit/until.js';
import { RealNetwork } from './real-network.js';

const header = '# Hearsay seed data, format 1\n';

let folder: string;
let port: number;
let file: string;

beforeEach(async () => {
  folder = scratchFolder();
  port = await freePort();
  file = join(folder, 'data', `seed_${port}.txt`);
  mkdirSync(join(folder, 'data'));
  writeFileSync(join(folder, 'config.txt'), `127.0.0.1:${port}\n`);
});

/** Resolves when the seed runs or has ended. @param limit a command of the shell before it. */
async function startSeed(flags: readonly string[] = [], limit = ':') {
  const words = [...commands.seed, '--data-dir', 'data', ...flags];
  const seed = new Program(['sh', '-c', `${limit}; exec "$0" "$@"`, ...words], { cwd: folder });
  await until(() => seed.exit !== undefined || seed.stdout !== '');
  return seed;
}

/** Registers an address at which no peer runs. @returns whether the seed has acknowledged it. */
async function register(address: string): Promise<boolean> {
  const socket = connect(port, '127.0.0.1').end(`${address}\n`);
  return (await socket.toArray()).join('').endsWith(`${address}\n`);
}

/** Nothing listens at this IP, which the tests give to no node. */
const unusedAddress = (number: number) => `127.0.28.${number}:${port}`;

test('A16: four seeds vote; one is killed, and lists the living peers again at its start', async () => {
  const network = new RealNetwork();
  const flags = ['--decide', 'majority', '--data-dir', folder, '--transport', 'tls'];
  await network.startSeeds(4, flags);
  const peers = await network.startPeers(3, ['--transport', 'tls', '--liveness-interval', '500ms']);
  const listedBy = (index: number) =>
    network.records(network.seeds.at(index) as never, 'listed').map(({ peer }) => peer);
  await network.until('all seeds list all peers', () =>
    network.seeds.every((_, index) => listedBy(index).length === 3),
  );
  await network.untilFormed(peers, 2);
  const [first] = network.seeds;
  const [victim] = peers;
  if (first === undefined || victim === undefined) throw new Error('no network');
  first.kill();
  await first.exited;
  const restarted = await network.startSeed(first.address, flags);
  await network.until('the list is back', () => listedBy(-1).length === 3);
  const keyOf = (seed: typeof first) => network.records(seed, 'seed-started')[0]?.fingerprint;
  expect(keyOf(restarted)).toBe(keyOf(first));
  victim.kill();
  await network.until('all seeds remove the dead peer', () =>
    network.seeds.slice(1).every((seed) => network.records(seed, 'removed').length === 1),
  );
  const certificate = network.records(restarted, 'certified').at(-1);
  expect(certificate).toMatchObject({ peer: victim.address, step: 2, seeds: { length: 3 } });
});

describe('the data file', () => {
  test('has each acknowledged registration after a kill, and is private', async () => {
    const seed = await startSeed();
    expect(await register(unusedAddress(1))).toBe(true);
    await seed.end('SIGKILL');
    const text = readFileSync(file, 'utf8');
    expect(text.startsWith(header)).toBe(true);
    expect(text).toContain(`\npeer ${unusedAddress(1)} hearsay\n`);
    expect(statSync(file).mode & 0o777).toBe(0o600);
    expect(seed.stderr).not.toContain(file);
  });

  test('that was emptied gives a message, and the seed starts', async () => {
    writeFileSync(file, '');
    const seed = await startSeed();
    await expect.poll(() => seed.stderr).toContain(`${file}: the file is empty`);
    expect(await register(unusedAddress(1))).toBe(true);
  });

  test('with a torn last line gives a message and all other lines', async () => {
    writeFileSync(file, `${header}peer ${unusedAddress(1)} classic\npeer 127.0.28.2:60\0\0`);
    const seed = await startSeed();
    await expect.poll(() => seed.stderr).toContain(`${file}:3: a crash or a full disk has cut off`);
    expect(readFileSync(file, 'utf8').match(/^peer .*/gm)).toEqual([
      `peer ${unusedAddress(1)} classic`,
    ]);
  });

  test.each([
    ['UTF-16', (text: string) => Buffer.from(`\ufeff${text}`, 'utf16le')],
    ['a byte order mark and CRLF', (text: string) => `\ufeff${text.replaceAll('\n', '\r\n')}`],
    ['no last line end', (text: string) => text.trimEnd()],
  ])('saved with %s is read like any other', async (_, save) => {
    writeFileSync(file, save(`${header}peer ${unusedAddress(1)} classic\n`));
    await startSeed();
    expect(readFileSync(file, 'utf8')).toContain(`\npeer ${unusedAddress(1)} classic\n`);
  });

  test.each([
    ['a later format', '# Hearsay seed data, format 2\nnew things\n', /:1: .*update Hearsay/],
    ['another content', '127.0.0.1:5001\n', /:1: .*not the data file of a seed/],
    ['a damaged line', `${header}peer 127.0.0.1 hearsay\n\n`, /:2: .*correct or delete this line/],
    ['a damaged key', `${header}own key secret\n`, /:2: "own key …" is not valid/],
  ])('with %s ends the seed with a remedy, and stays as it is', async (_, text, message) => {
    writeFileSync(file, text);
    const { exit, stderr } = await startSeed();
    expect([exit, stderr]).toEqual([2, expect.stringMatching(message)]);
    expect(readFileSync(file, 'utf8')).toBe(text);
  });

  test('that is too large is not read', async () => {
    writeFileSync(file, header);
    truncateSync(file, SEED_LIMITS.dataFileBytesMax + 1);
    const { exit, stderr } = await startSeed();
    expect([exit, stderr]).toEqual([2, expect.stringContaining('larger than')]);
  });

  test('that cannot grow gives a message, and has all that was acknowledged', async () => {
    const seed = await startSeed([], 'ulimit -f 1');
    const acknowledged: string[] = [];
    while (await register(unusedAddress(acknowledged.length + 1)))
      acknowledged.push(`peer ${unusedAddress(acknowledged.length + 1)} hearsay`);
    await expect.poll(() => seed.stderr).toMatch(/EFBIG.*new peers are refused until/);
    await seed.end('SIGKILL');
    await startSeed();
    expect(acknowledged.length).toBeGreaterThan(2);
    expect(readFileSync(file, 'utf8').split('\n')).toEqual(expect.arrayContaining(acknowledged));
  });

  test('that is removed while the seed runs is written again', async () => {
    const seed = await startSeed();
    await register(unusedAddress(1));
    rmSync(join(folder, 'data'), { recursive: true });
    await expect.poll(() => register(unusedAddress(2))).toBe(true);
    expect(readFileSync(file, 'utf8').match(/^peer /gm)).toHaveLength(2);
    await expect.poll(() => seed.stderr).toMatch(/removed or replaced.*can be written again/s);
  });
});

test.each([
  [['--trust-reports'], 'a single peer decides'],
  [['--host', '127.0.0.1', '--port', '1'], 'only those seeds vote'],
])('--decide majority with %j is refused', async (flags, why) => {
  const { exit, stderr } = await startSeed(['--decide', 'majority', ...flags]);
  expect([exit, stderr]).toEqual([2, expect.stringContaining(why)]);
});
