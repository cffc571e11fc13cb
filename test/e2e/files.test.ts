/** Sharing files between real peers, and the commands `peer search` and `peer get`. */
import { type ChildProcess, spawn } from 'node:child_process';
import { randomBytes } from 'node:crypto';
import {
  mkdirSync,
  mkdtempSync,
  readdirSync,
  readFileSync,
  rmSync,
  statSync,
  writeFileSync,
} from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { fileURLToPath } from 'node:url';
import type { NodeProcess } from '@hearsay/cluster/processes/node-process';
import { afterEach, beforeEach, expect, test } from 'vitest';
import { freePort } from '../ports.js';
import { pollUntil } from './classic-harness.js';
import { RealNetwork } from './real-network.js';

const launcher = fileURLToPath(new URL('../../packages/peer/bin/peer.js', import.meta.url));
const timeoutMs = 60_000;
let network: RealNetwork;
let folder: string;

beforeEach(() => {
  network = new RealNetwork();
  folder = mkdtempSync(join(tmpdir(), 'hearsay-files-'));
});
afterEach(async () => {
  await network.end();
  rmSync(folder, { recursive: true });
});

/** A peer that shares a folder with such files. */
async function startSharingPeer(
  files: Readonly<Record<string, Uint8Array>>,
  ...flags: readonly string[]
): Promise<NodeProcess> {
  const dir = mkdtempSync(join(folder, 'shared-'));
  for (const [name, contents] of Object.entries(files)) writeFileSync(join(dir, name), contents);
  const own = ['--no-seeds', '--share', dir, '--gossip-count', '1', '--liveness-interval', '300ms'];
  const [peer] = await network.startPeers(1, [...own, ...flags]);
  return peer as NodeProcess;
}

/** A command that runs in a folder of its own, and what it has said. */
class PeerCommand {
  readonly cwd = join(folder, 'here');
  exit: number | string | undefined;
  stdout = '';
  stderr = '';
  readonly child: ChildProcess;

  constructor(...words: readonly string[]) {
    mkdirSync(this.cwd, { recursive: true });
    this.child = spawn(process.execPath, [launcher, ...words], { cwd: this.cwd });
    this.child.stdout?.on('data', (text) => {
      this.stdout += text;
    });
    this.child.stderr?.on('data', (text) => {
      this.stderr += text;
    });
    this.child.on('close', (code, signal) => {
      this.exit = code ?? signal ?? undefined;
    });
  }

  /** Waits for its end. */
  async ended(): Promise<this> {
    await pollUntil(
      'its end',
      () => this.exit,
      timeoutMs,
      () => this.stderr,
    );
    return this;
  }

  /** Waits until so many bytes of a file are on the disk, and it still runs. */
  async hasWritten(bytes: number): Promise<void> {
    const isThere = (): boolean => {
      const part = readdirSync(this.cwd).find((name) => name.endsWith('.part'));
      return part !== undefined && statSync(join(this.cwd, part)).size >= bytes;
    };
    await pollUntil('a part of it', isThere, timeoutMs, () => `${this.exit} ${this.stderr}`);
    expect(this.exit).toBeUndefined();
  }
}

test('a peer without the file finds it, and the file comes from the peer that has it', async () => {
  const contents = randomBytes(3_000_000);
  const provider = await startSharingPeer({ 'a.bin': contents });
  const other = await startSharingPeer({}, '--connect', provider.address);
  await network.until('they are neighbors', () => network.records(other, 'neighbor').length > 0);
  const search = await new PeerCommand(
    'search',
    'a.bin',
    '--connect',
    other.address,
    '--json',
  ).ended();
  expect(JSON.parse(search.stdout)).toMatchObject({ holder: provider.address, bytes: 3_000_000 });
  const get = await new PeerCommand('get', 'a.bin', '--connect', other.address).ended();
  expect(get).toMatchObject({ exit: 0, stdout: 'a.bin\n' });
  expect(readFileSync(join(get.cwd, 'a.bin')).equals(contents)).toBe(true);
  await network.until('the log says so', () => network.records(provider, 'file-asked').length > 0);
  // Once more: it is there, and stays as it is.
  const again = await new PeerCommand('get', 'a.bin', '--connect', other.address).ended();
  expect(again).toMatchObject({ exit: 0, stderr: expect.stringContaining('were already here') });
});

test('the file arrives whole although one of two providers is killed during the download', async () => {
  const contents = randomBytes(70_000_000);
  const first = await startSharingPeer({ 'a.bin': contents });
  const second = await startSharingPeer({ 'a.bin': contents });
  const both = `${first.address},${second.address}`;
  const get = new PeerCommand('get', 'a.bin', '--connect', both);
  await get.hasWritten(10_000_000);
  first.kill();
  await get.ended();
  expect(get.stderr).toContain('SHA-256 verified');
  expect(get.exit).toBe(0);
  expect(readFileSync(join(get.cwd, 'a.bin')).equals(contents)).toBe(true);
});

test('after Ctrl-C the partial file has another name, and the same command continues the download', async () => {
  const contents = randomBytes(70_000_000);
  const provider = await startSharingPeer({ 'a.bin': contents });
  const get = new PeerCommand('get', 'a.bin', '--connect', provider.address);
  await get.hasWritten(10_000_000);
  get.child.kill('SIGINT');
  await get.ended();
  expect(get).toMatchObject({ exit: 130, stderr: expect.stringContaining('are kept') });
  expect(readdirSync(get.cwd)).toEqual([expect.stringMatching(/^\.a\.bin\.[0-9a-f]+\.part$/)]);
  const again = await new PeerCommand('get', 'a.bin', '--connect', provider.address).ended();
  expect(again.exit).toBe(0);
  expect(readdirSync(get.cwd)).toEqual(['a.bin']);
  expect(readFileSync(join(get.cwd, 'a.bin')).equals(contents)).toBe(true);
});

test('without a sharing peer, or without the file, one line says so and the exit code is 1', async () => {
  const nowhere = `127.0.0.1:${await freePort()}`;
  const deaf = await new PeerCommand(
    'search',
    'a',
    '--connect',
    nowhere,
    '--wait',
    '500ms',
  ).ended();
  expect(deaf).toMatchObject({
    exit: 1,
    stderr:
      `peer search: ${nowhere} does not answer: ` +
      'start a peer there with --share DIR, or name another with --connect\n',
  });
  const { address } = await startSharingPeer({ b: Buffer.from('b') });
  const none = await new PeerCommand(
    'search',
    'a',
    '--connect',
    address,
    '--wait',
    '500ms',
  ).ended();
  expect(none).toMatchObject({
    exit: 1,
    stderr: 'peer search: no peer that was asked has the file a\n',
  });
});

test('--share-port gives files a port of their own', async () => {
  const port = await freePort();
  const provider = await startSharingPeer({ b: Buffer.from('b') }, '--share-port', `${port}`);
  expect(network.records(provider, 'peer-started')).toMatchObject([{ sharePort: port }]);
  const get = await new PeerCommand('get', 'b', '--connect', `${port}`, '--json').ended();
  expect(JSON.parse(get.stdout)).toMatchObject({ holders: [`127.0.0.1:${port}`], bytes: 1 });
});
