/**
 * Thousands of peers register at a real seed at once. Each reads its peer list, and answers the
 * seed's probe at its own IP in 127.0.0.0/8.
 */
import { once } from 'node:events';
import { connect, createServer, type Server, type Socket } from 'node:net';
import { join } from 'node:path';
import { createInterface } from 'node:readline';
import { setTimeout as elapsed } from 'node:timers/promises';
import type { LocalCluster } from '@hearsay/cluster/processes/local-cluster';
import type { NodeProcess } from '@hearsay/cluster/processes/node-process';
import { withTemporaryCluster } from '@hearsay/cluster/processes/temporary-cluster';
import { type Address, addressOf, formatAddress } from '@hearsay/common/address';
import { decode, encode } from '@hearsay/common/protocol/codec';
import { trialFolder } from '../child.js';
import { cpuSecondsOf, cpuShareDuring, residentMbOf } from '../processes/usage.js';

export interface StormResult {
  readonly registrationsPerS: number;
  /** Seconds until the seed had listed the last peer. */
  readonly listedS: number;
  /** CPU milliseconds of the seed per peer. */
  readonly cpuMs: number;
  readonly mb: number;
  /** CPU share while the seed is idle with the open connections. */
  readonly idleCpu: number;
}

/** Maximum concurrent registrations. */
const concurrentMax = 200;
/** Milliseconds for all peers to be listed. */
const listedMs = 60_000;

export interface Storm {
  readonly peers: number;
  /** Peers that keep their connection. */
  readonly held: number;
  /** Milliseconds until the seed is idle, and for the idle measurement. */
  readonly settleMs: number;
  readonly restMs: number;
}

export async function measureStorm(storm: Storm): Promise<StormResult> {
  let listed = 0;
  const result = await withTemporaryCluster(
    { seeds: 1, peers: 0, seedFlags: ['--quiet'], logDir: trialFolder() },
    {
      onEntry: ({ record }) => {
        if (record.event === 'listed') listed += 1;
      },
    },
    (cluster) => runStorm(storm, cluster, () => listed),
  );
  if (!result.ok) throw new Error(`the seed did not start: ${result.error.code}`);
  return result.value;
}

export interface Restart {
  readonly peers: number;
  readonly decide: 'alone' | 'majority';
}

/** Kills a seed with a data file, and starts it again. Its peers only answer probes. */
export async function measureRestart({ peers, decide }: Restart): Promise<{ listedS: number }> {
  const logDir = trialFolder();
  const seedFlags = ['--quiet', '--decide', decide, '--data-dir', join(logDir, 'data')];
  const listedAtMs: number[] = [];
  const listeners: Server[] = [];
  const result = await withTemporaryCluster(
    { seeds: 1, peers: 0, seedFlags, logDir },
    { onEntry: ({ record, wallMs }) => record.event === 'listed' && listedAtMs.push(wallMs) },
    async (cluster) => {
      const seed = cluster.nodes[0] as NodeProcess;
      const address = addressOf(seed.address);
      const all = await listenAtAll(peers, seed, listeners);
      await registerAll(all, address, 0);
      await untilListed(cluster, () => listedAtMs.length, peers);
      seed.kill();
      await seed.exited;
      listedAtMs.length = 0;
      const startedMs = Date.now();
      await cluster.startSeed(address, seedFlags);
      await untilListed(cluster, () => listedAtMs.length, peers);
      return { listedS: ((listedAtMs.at(-1) as number) - startedMs) / 1_000 };
    },
  ).finally(() => {
    for (const listener of listeners) listener.close();
  });
  if (!result.ok) throw new Error(`the seed did not start: ${result.error.code}`);
  return result.value;
}

async function untilListed(cluster: LocalCluster, listed: () => number, peers: number) {
  if (await cluster.waitUntil(() => listed() >= peers, listedMs)) return;
  throw new Error(`the seed listed only ${listed()} of ${peers} peers in ${listedMs / 1_000} s`);
}

/** The seed's own port is free at other IPs. @param listeners receives them, to be closed. */
async function listenAtAll(peers: number, { port }: NodeProcess, listeners: Server[]) {
  const all = Array.from({ length: peers }, (_, n) => ({ ip: ipOf(n), port }));
  for (const address of all) listeners.push(await listenAndAnswer(address));
  return all;
}

/** @param listed returns the number of peers that the seed has listed. */
async function runStorm(
  { peers, held, settleMs, restMs }: Storm,
  cluster: LocalCluster,
  listed: () => number,
): Promise<StormResult> {
  const seed = cluster.nodes[0] as NodeProcess;
  const pid = seed.pid as number;
  const listeners: Server[] = [];
  try {
    const all = await listenAtAll(peers, seed, listeners);
    const cpuBefore = cpuSecondsOf(pid);
    const beganMs = performance.now();
    const sockets = await registerAll(all, addressOf(seed.address), held);
    const registeredMs = performance.now() - beganMs;
    await untilListed(cluster, listed, peers);
    const listedS = (performance.now() - beganMs) / 1_000;
    const cpuMs = ((cpuSecondsOf(pid) - cpuBefore) * 1_000) / peers;
    await elapsed(settleMs);
    const idleCpu = await cpuShareDuring([pid], () => elapsed(restMs));
    const mb = residentMbOf(pid);
    for (const socket of sockets) socket.destroy();
    return { registrationsPerS: (peers * 1_000) / registeredMs, listedS, cpuMs, mb, idleCpu };
  } finally {
    for (const listener of listeners) listener.close();
  }
}

/** On Linux all of 127.0.0.0/8 is local. */
function ipOf(n: number): string {
  return `127.1.${Math.floor(n / 250)}.${1 + (n % 250)}`;
}

/** Listens at an address and answers liveness requests. */
async function listenAndAnswer({ ip, port }: Address): Promise<Server> {
  const server = createServer((socket) => {
    socket.on('error', () => {});
    createInterface({ input: socket }).on('line', (line) => {
      const request = decode(line);
      if (!request.ok || request.value.kind !== 'liveness-request') return;
      const reply = { ...request.value, kind: 'liveness-reply', ownIp: ip, ownPort: port } as const;
      socket.write(`${encode(reply)}\n`);
    });
  });
  server.listen({ host: ip, port });
  await once(server, 'listening');
  return server;
}

/** Registers all peers. Returns the connections that stay open. */
async function registerAll(
  peers: readonly Address[],
  seed: Address,
  held: number,
): Promise<Socket[]> {
  const kept: Socket[] = [];
  let next = 0;
  const registerNext = async (): Promise<void> => {
    for (let n = next++; n < peers.length; n = next++) {
      const socket = connect({ host: seed.ip, port: seed.port });
      socket.write(`${formatAddress(peers[n] as Address)}:Hearsay/1\n`);
      await once(socket, 'data');
      if (n < held) kept.push(socket);
      else socket.destroy();
    }
  };
  await Promise.all(Array.from({ length: concurrentMax }, registerNext));
  for (const socket of kept) socket.on('error', () => {});
  return kept;
}
