/** The process of one trial: fetches a file from other processes on this machine to its disk. */
import { fork } from 'node:child_process';
import { randomBytes } from 'node:crypto';
import { once } from 'node:events';
import { createWriteStream, mkdirSync, writeFileSync } from 'node:fs';
import { connect } from 'node:net';
import { join } from 'node:path';
import { pipeline } from 'node:stream/promises';
import { fileURLToPath } from 'node:url';
import { claimPorts } from '@hearsay/cluster/ports/run-ports';
import { LocalCluster } from '@hearsay/cluster/processes/local-cluster';
import { type Address, addressOf } from '@hearsay/common/address';
import { Random } from '@hearsay/common/random';
import { FileClient } from '@hearsay/peer/files/file-client';
import type { FetchedFile } from '@hearsay/peer/files/file-fetch';
import { fileTarget } from '@hearsay/runtime/files/download-target';
import { DatagramClient } from '@hearsay/runtime/sockets/datagram-client';
import { runAsChild, trialFolder } from '../child.js';
import { LossyClient } from './lossy-client.js';

export interface TrialOptions {
  readonly system: 'hearsay' | 'plain copy over TCP';
  readonly holders: number;
  readonly lossShare: number;
  readonly megabytes: number;
  /** Measured fetches, after one that is not measured. */
  readonly times: number;
}

/** Milliseconds of each fetch, until the file was on the disk. */
export type TrialResult = readonly number[];

const ip = '127.0.0.1';
const name = 'file.bin';

await runAsChild(async (options: TrialOptions): Promise<TrialResult> => {
  const folder = trialFolder();
  const shared = join(folder, 'shared');
  mkdirSync(shared);
  writeFileSync(join(shared, name), randomBytes(1e6 * options.megabytes));
  const fetch =
    options.system === 'hearsay'
      ? await startFilePeers(folder, shared, options)
      : await startPlainServer(join(shared, name));
  const tookMs: number[] = [];
  for (let time = 0; time <= options.times; time += 1) {
    const sinceMs = performance.now();
    await fetch(join(folder, `fetched-${time}`));
    tookMs.push(performance.now() - sinceMs);
  }
  return tookMs.slice(1);
});

/** Copies the file to a path. */
type FetchTo = (path: string) => Promise<unknown>;

async function startPlainServer(file: string): Promise<FetchTo> {
  const script = fileURLToPath(new URL('./plain-server.js', import.meta.url));
  const holder = fork(script, [file]);
  const [port] = await once(holder, 'message');
  return (path) => pipeline(connect(port, ip), createWriteStream(path));
}

async function startFilePeers(
  folder: string,
  shared: string,
  options: TrialOptions,
): Promise<FetchTo> {
  const cluster = new LocalCluster(
    { config: 'none', logDir: join(folder, 'logs') },
    { onEntry: () => {} },
  );
  process.on('exit', () => void cluster.end());
  const flags = ['--no-seeds', '--share', shared, '--quiet'];
  // They stay claimed until this process exits.
  const { ports } = await claimPorts(options.holders);
  const place = { ip, portFrom: ports[0] as number };
  const peers = await cluster.startPeers(options.holders, place, flags);
  if (!peers.ok) throw new Error(`${peers.error.node} did not start: ${peers.error.stderr}`);
  const holders = peers.value.map(({ address }) => addressOf(address));
  const random = new Random(1);
  return (path) => fetchFrom(holders, path, random, options.lossShare);
}

async function fetchFrom(
  holders: readonly Address[],
  path: string,
  random: Random,
  lossShare: number,
): Promise<void> {
  const client = await DatagramClient.open(holders[0] as Address);
  const lossy = new LossyClient(client, random, lossShare);
  const fileClient = new FileClient(lossy, holders, client.secret);
  lossy.drive(fileClient);
  const outcome = await new Promise<FetchedFile | string>((ended) => {
    fileClient.fetch({ filename: name, downloadTarget: fileTarget(path), ended });
  });
  client.close();
  if (typeof outcome === 'string') throw new Error(outcome);
}
