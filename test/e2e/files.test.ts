/** Sharing files between real peers, and the commands `peer search` and `peer get`. */
import { randomBytes } from 'node:crypto';
import { readdirSync, readFileSync, statSync } from 'node:fs';
import { join } from 'node:path';
import type { NodeProcess } from '@hearsay/lab/cluster/processes/node-process';
import { beforeEach, expect, test } from 'vitest';
import { folderWith, scratchFolder } from '../kit/folders.js';
import { freePort } from '../kit/ports.js';
import { commands, Program } from '../kit/programs.js';
import { until } from '../kit/until.js';
import { RealNetwork } from './real-network.js';

let network: RealNetwork;
let folder: string;

beforeEach(() => {
  network = new RealNetwork();
  folder = scratchFolder();
});

/** A peer that shares a folder with such files. */
async function startSharingPeer(
  files: Readonly<Record<string, Uint8Array>>,
  ...flags: readonly string[]
): Promise<NodeProcess> {
  const dir = folderWith(files);
  const own = ['--no-seeds', '--share', dir, '--gossip-count', '1', '--liveness-interval', '300ms'];
  const [peer] = await network.startPeers(1, [...own, ...flags]);
  return peer as NodeProcess;
}

/** A command that runs in a folder of its own, and what it has said. */
class PeerCommand extends Program {
  readonly cwd = folder;

  constructor(...words: readonly string[]) {
    super([...commands.peer, ...words], { cwd: folder });
  }

  async finished(): Promise<this> {
    await this.untilExit();
    return this;
  }

  /** Waits until so many bytes of a file are on the disk, and it still runs. */
  async hasWritten(bytes: number): Promise<void> {
    const isThere = (): boolean => {
      const part = readdirSync(this.cwd).find((name) => name.endsWith('.part'));
      return part !== undefined && statSync(join(this.cwd, part)).size >= bytes;
    };
    await until('a part of it', isThere, { transcript: () => this.transcript() });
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
  ).finished();
  expect(JSON.parse(search.stdout)).toMatchObject({ holder: provider.address, bytes: 3_000_000 });
  const get = await new PeerCommand('get', 'a.bin', '--connect', other.address).finished();
  expect(get).toMatchObject({ exit: 0, stdout: 'a.bin\n' });
  expect(readFileSync(join(get.cwd, 'a.bin')).equals(contents)).toBe(true);
  await network.until('the log says so', () => network.records(provider, 'file-asked').length > 0);
  // Once more: it is there, and stays as it is.
  const again = await new PeerCommand('get', 'a.bin', '--connect', other.address).finished();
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
  await get.finished();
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
  await get.finished();
  expect(get).toMatchObject({ exit: 130, stderr: expect.stringContaining('are kept') });
  expect(readdirSync(get.cwd)).toEqual([expect.stringMatching(/^\.a\.bin\.[0-9a-f]+\.part$/)]);
  const again = await new PeerCommand('get', 'a.bin', '--connect', provider.address).finished();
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
  ).finished();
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
  ).finished();
  expect(none).toMatchObject({
    exit: 1,
    stderr: 'peer search: no peer that was asked has the file a\n',
  });
});

test('--share-port gives files a port of their own', async () => {
  const port = await freePort();
  const provider = await startSharingPeer({ b: Buffer.from('b') }, '--share-port', `${port}`);
  expect(network.records(provider, 'peer-started')).toMatchObject([{ sharePort: port }]);
  const get = await new PeerCommand('get', 'b', '--connect', `${port}`, '--json').finished();
  expect(JSON.parse(get.stdout)).toMatchObject({ holders: [`127.0.0.1:${port}`], bytes: 1 });
});
