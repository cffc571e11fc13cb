/** The capacity of a seed: long peer lists, thousands of peers that register at once, restarts. */

import { join } from 'node:path';
import { setTimeout as elapsed } from 'node:timers/promises';
import { type Address, addressOf } from '@hearsay/common/address';
import { formatNumber } from '@hearsay/common/number-format';
import { Random } from '@hearsay/common/random';
import type { NodeProcess } from '@hearsay/lab/cluster/processes/node-process';
import { numberAt, numbersOf, rowsWith } from '@hearsay/lab/studies/rows';
import type { Row } from '@hearsay/lab/studies/study';
import { Seed } from '@hearsay/seed/seed';
import { usedBytes } from '@hearsay/simulator/threads/used-memory';
import type { Benchmark, Size } from '../benchmark.js';
import { figureAt } from '../goals.js';
import { measureRate } from '../measuring/rate.js';
import { trialFolder } from '../measuring/trial-folder.js';
import { cpuSecondsOf, usageDuring } from '../measuring/usage.js';
import { AnsweringRuntime, listenAsPeers, registerAll } from '../systems/answering-peers.js';
import { startCluster } from '../systems/hearsay-processes.js';

/**
 * In a storm, `held` peers keep their connection. The seed then has `settleMs` to become idle, and
 * is measured for `restMs`.
 */
const amounts = {
  full: {
    lists: [1_000, 10_000, 100_000],
    forMs: 2_000,
    storm: { peers: 10_000, held: 1_000, settleMs: 3_000, restMs: 10_000 },
    restarted: 1_000,
  },
  quick: {
    // The memory of a shorter list would be lost in the noise of the garbage collector.
    lists: [1_000],
    forMs: 20,
    storm: { peers: 10, held: 5, settleMs: 0, restMs: 100 },
    restarted: 10,
  },
} as const;

/** Milliseconds for a real seed to list all peers. */
const listedMs = 60_000;
/** A seed without sockets has probed all peers after this many milliseconds of its clock. */
const probedMs = 20_000;
/** This many lists are requested between two readings of the clock. */
const batch = 10;

export const seeds: Benchmark<{ trial: string; peers: number }> = {
  question: 'Seed capacity',
  setting:
    'list: a seed without sockets sends its list. storm: peers register with a real seed, 200 at ' +
    'a time, each from its own IP. restart: a seed with a data file is killed and started again.',
  varied: ['trial', 'peers'],
  columns: {
    trial: { title: 'kind of trial, as named in the setting' },
    peers: { title: 'peers' },
    listsPerS: { title: 'lists per second' },
    listBytes: { title: 'bytes per list' },
    peerKb: { title: 'kB of memory per listed peer' },
    registrationsPerS: { title: 'registrations per second' },
    listedS: { title: 'seconds until all are listed' },
    cpuMs: { title: 'CPU ms per peer' },
    mb: { title: 'MB of memory, total' },
    idleCpu: { title: 'share of a CPU core, idle with 1,000 connections', isShare: true },
  },
  points: (size) => [
    ...amounts[size].lists.map((peers) => ({ trial: 'list', peers })),
    { trial: 'storm', peers: amounts[size].storm.peers },
    { trial: 'restart, alone', peers: amounts[size].restarted },
    { trial: 'restart, majority', peers: amounts[size].restarted },
  ],
  measure: async ({ trial, peers }, size) => {
    if (trial === 'list') return [measureList(peers, amounts[size].forMs)];
    if (trial === 'storm') return [await measureStorm(size)];
    return [await measureRestart(peers, trial.replace('restart, ', ''))];
  },
  conclude: (rows) => {
    const lists = rowsWith(rows, { trial: 'list' });
    const longest = Math.max(...numbersOf(lists, 'peers'));
    const at = (column: string, decimals = 0) =>
      numberAt(rows, column, { trial: 'storm' }, decimals);
    return {
      answer:
        `One seed accepts ${at('peers')} stand-in peers in ${at('listedS', 1)} s if 200 of them ` +
        `register at a time. A list of ${formatNumber(longest)} peers takes ` +
        `${numberAt(lists, 'peerKb', { peers: longest }, 1)} kB of memory per peer, without ` +
        'their connections.',
      panels: [
        {
          title: 'A seed without sockets',
          rows: lists,
          x: 'peers',
          y: 'listsPerS',
          isLogX: true,
          isLogY: true,
        },
      ],
    };
  },
  isNeededForGoals: ({ trial }) => trial === 'storm',
  goals: [
    {
      name: 'idle seed with 1,000 connections: share of a CPU core',
      must: { atMost: 0.003 },
      ...figureAt('idleCpu', { trial: 'storm' }),
    },
  ],
};

/** Registers peers at a seed without sockets, and then requests the list again and again. */
function measureList(peers: number, forMs: number): Row {
  const self = { ip: '127.0.0.1', port: 5_001 };
  const settings = { trustReports: false, probeIntervalMs: 3_600_000, statusIntervalMs: 3_600_000 };
  const runtime = new AnsweringRuntime();
  const beforeBytes = usedBytes().all;
  const seed = new Seed({ runtime, random: new Random(1), self, seeds: [self], settings });
  seed.start();
  for (let n = 0; n < peers; n += 1) {
    const connection = runtime.register(seed, classAddressOf(n));
    runtime.runUntil(seed, runtime.nowMs);
    seed.closed(connection);
  }
  runtime.runUntil(seed, probedMs);
  const peerKb = (usedBytes().all - beforeBytes) / peers / 1_024;
  if (seed.listedPeers.length < peers)
    throw new Error(`the seed listed only ${seed.listedPeers.length} of ${peers} peers`);
  let requestCount = 0;
  runtime.sentBytes = 0;
  const listsPerS = measureRate(forMs, () => {
    for (let n = 0; n < batch; n += 1) {
      requestCount += 1;
      seed.closed(runtime.register(seed, classAddressOf(requestCount % peers)));
    }
    return batch;
  });
  return { listsPerS, listBytes: runtime.sentBytes / requestCount, peerKb };
}

/** The address of a peer, if ten peers share each machine, as in a class. */
function classAddressOf(n: number): Address {
  const machine = Math.floor(n / 10);
  const ip = `10.${machine >> 16}.${(machine >> 8) & 255}.${machine & 255}`;
  return { ip, port: 6_001 + (n % 10) };
}

/** Lets thousands of peers register at a real seed at once. */
async function measureStorm(size: Size): Promise<Row> {
  const { peers, held, settleMs, restMs } = amounts[size].storm;
  const seed = await startSeedWithPeers(peers, []);
  const pid = seed.process.pid as number;
  const cpuBefore = cpuSecondsOf(pid);
  const beganMs = performance.now();
  await seed.registerPeers(held);
  const registrationsPerS = (peers * 1_000) / (performance.now() - beganMs);
  await seed.untilAllListed();
  const listedS = (performance.now() - beganMs) / 1_000;
  const cpuMs = ((cpuSecondsOf(pid) - cpuBefore) * 1_000) / peers;
  await elapsed(settleMs);
  const { cpu, mb } = await usageDuring([pid], () => elapsed(restMs));
  await seed.end();
  return { registrationsPerS, listedS, cpuMs, mb, idleCpu: cpu };
}

/** Kills a seed with a data file, and starts it again. Its peers only answer probes. */
async function measureRestart(peers: number, decide: string): Promise<Row> {
  const flags = ['--decide', decide, '--data-dir', join(trialFolder(), 'data')];
  const seed = await startSeedWithPeers(peers, flags);
  await seed.registerPeers(0);
  await seed.untilAllListed();
  seed.process.kill();
  await seed.process.exited;
  const startedMs = Date.now();
  const restarted = await seed.restart();
  if (!restarted.ok) throw new Error(`the seed did not start again: ${restarted.error.code}`);
  const listedS = ((await seed.untilAllListed(startedMs)) - startedMs) / 1_000;
  await seed.end();
  return { listedS };
}

/** Starts a real seed, and peers that listen but have not registered yet. */
async function startSeedWithPeers(count: number, seedFlags: readonly string[]) {
  let lastListedMs = Number.NaN;
  const cluster = await startCluster({ seeds: 1, peers: 0, seedFlags }, ({ record, wallMs }) => {
    if (record.event === 'listed') lastListedMs = wallMs;
  });
  const process = cluster.nodes[0] as NodeProcess;
  const address = addressOf(process.address);
  const peers = await listenAsPeers(count, address);
  return {
    process,
    end: () => cluster.end(),
    registerPeers: (held: number) => registerAll(peers, address, held),
    restart: () => cluster.startSeed(address, ['--quiet', ...seedFlags]),
    /** Resolves with the time at which the seed listed the last peer. */
    untilAllListed: async (sinceMs = 0) => {
      const listed = () => cluster.network.seeds.get(process.address)?.open.listed.size ?? 0;
      // Until the new log lines of a restarted seed are read, the state still shows its old list.
      const isDone = () => lastListedMs >= sinceMs && listed() >= count;
      if (await cluster.waitUntil(isDone, listedMs)) return lastListedMs;
      throw new Error(
        `the seed listed only ${listed()} of ${count} peers in ${listedMs / 1_000} s`,
      );
    },
  };
}
