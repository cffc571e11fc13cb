import { appendFileSync, readdirSync, writeFileSync } from 'node:fs';
import { createServer, type Server } from 'node:net';
import { join } from 'node:path';
import type { LogEntry } from '@hearsay/common/log/log-line';
import { portState } from '@hearsay/runtime/ports/port-state';
import { afterEach, beforeEach, expect, test, vi } from 'vitest';
import { scratchFolder } from '../../../../../test/kit/folders.js';
import { freePort } from '../../../../../test/kit/ports.js';
import { Program } from '../../../../../test/kit/programs.js';
import { LocalCluster } from '../../../src/cluster/processes/local-cluster.js';
import { LogTail, type NodeProcess } from '../../../src/cluster/processes/node-process.js';
import { type Behaviour, writeFakeNode } from './fake-node.js';

const ip = '127.0.0.1';
let folder: string;
let entries: LogEntry[];
let endedNodes: NodeProcess[];
let stderrLines: string[];
let cluster: LocalCluster;
let range: { ip: string; portFrom: number };

beforeEach(async () => {
  folder = scratchFolder();
  range = { ip, portFrom: await freePort() };
  entries = [];
  endedNodes = [];
  stderrLines = [];
});

afterEach(async () => {
  vi.unstubAllEnvs();
  await cluster.end();
});

function createCluster(behaviour: Behaviour): LocalCluster {
  const programs = { peer: writeFakeNode(folder, behaviour) };
  cluster = new LocalCluster(
    { config: 'none', logDir: folder, programs },
    {
      onEntry: (entry) => entries.push(entry),
      onStderr: (line, { address }) => stderrLines.push(`${address} ${line}`),
      onExit: (node) => endedNodes.push(node),
    },
  );
  return cluster;
}

async function startOne(behaviour: Behaviour = 'runs'): Promise<NodeProcess> {
  const started = await createCluster(behaviour).startPeer(range);
  if (!started.ok) throw new Error(JSON.stringify(started.error));
  return started.value;
}

function isAlive(pid: number | undefined): boolean {
  try {
    return process.kill(pid as number, 0);
  } catch {
    return false;
  }
}

test('start resolves when the node listens, and its log entries arrive in order', async () => {
  const node = await startOne();
  expect(isAlive(node.pid)).toBe(true);
  expect(await cluster.waitUntil(() => entries.length > 3, 20_000)).toBe(true);
  expect(entries[0]?.record.event).toBe('peer-started');
  expect(entries[0]?.address).toBe(node.address);
});

test('log entries of earlier runs are skipped', async () => {
  await startOne();
  const port = await freePort();
  const old = `2026-01-01T00:00:00.000Z [peer ${ip}:${port}] stopped reason=old\n`;
  writeFileSync(join(folder, `peerlog_${port}.txt`), old.repeat(3));
  entries = [];
  await cluster.startPeerAt({ ip, port });
  const isNew = ({ address }: LogEntry) => address === `${ip}:${port}`;
  await cluster.waitUntil(() => entries.filter(isNew).length > 2, 20_000);
  expect(entries.filter(({ record }) => record.event === 'stopped')).toEqual([]);
});

test('peers that start at once get different ports', async () => {
  const started = await createCluster('runs').startPeers(5, range);
  expect(started.ok && new Set(started.value.map((node) => node.port)).size).toBe(5);
});

test('after end, no process is left, even if it is suspended or ignores SIGTERM', async () => {
  const ignoring = await startOne('ignores-sigterm');
  const stopped = await cluster.startPeer(range);
  if (stopped.ok) stopped.value.suspend();
  await cluster.end();
  expect(cluster.nodes).toHaveLength(2);
  expect(cluster.nodes.map((node) => isAlive(node.pid))).toEqual([false, false]);
  expect(ignoring.exit?.signal).toBe('SIGKILL');
});

test('the last log entry is reported before the exit', async () => {
  const node = await startOne();
  await node.end();
  await cluster.waitUntil(() => endedNodes.length > 0, 20_000);
  expect(endedNodes).toEqual([node]);
  expect(entries.at(-1)?.record).toEqual({ event: 'stopped', reason: 'SIGTERM' });
  expect(node.exit?.code).toBe(0);
});

test('only the logs of earlier clusters are rotated', async () => {
  writeFileSync(join(folder, 'peerlog_1.txt'), '');
  const first = await startOne();
  first.kill();
  await first.exited;
  await cluster.startPeer(range);
  const logs = readdirSync(folder).filter((name) => name.startsWith('peerlog'));
  const own = cluster.nodes.map(({ port }) => `peerlog_${port}.txt`);
  expect(new Set(logs)).toEqual(new Set(['peerlog_1.txt.1', ...own]));
});

test('a node killed from outside is reported with the signal', async () => {
  const node = await startOne();
  process.kill(node.pid as number, 'SIGKILL');
  expect(await cluster.waitUntil(() => endedNodes.length > 0, 20_000)).toBe(true);
  expect(node.exit).toMatchObject({ code: null, signal: 'SIGKILL' });
});

test('stderr is reported line by line', async () => {
  await createCluster('ends-at-once').startPeer(range);
  expect(stderrLines).toEqual([`${ip}:${range.portFrom} fake: not today`]);
});

test('if a node exits before it listens, the error contains its stderr', async () => {
  const started = await createCluster('ends-at-once').startPeer(range);
  expect(started).toMatchObject({
    ok: false,
    error: { code: 'exited', stderr: 'fake: not today\n' },
  });
});

test('nodes inherit the environment without the variables that set flags', async () => {
  vi.stubEnv('HEARSAY_ADVERTISE', '127.0.0.1:6001');
  vi.stubEnv('FLEETTEST_OTHER', '1');
  vi.stubEnv('HEARSAY_CONTROL_DIR', folder);
  const started = await createCluster('names-variables').startPeer(range);
  const names = started.ok ? [] : started.error.stderr.split(' ');
  expect(names.sort()).toEqual(['FLEETTEST_OTHER', 'HEARSAY_CONTROL_DIR']);
});

test('a seed whose port is in use gives an error that says so', async () => {
  const port = range.portFrom;
  const other = await listenOn(port);
  const seeds = new LocalCluster({
    config: 'none',
    logDir: folder,
    programs: { seed: writeFakeNode(folder, 'runs') },
  });
  const started = await seeds.startSeed({ ip, port });
  expect(started).toMatchObject({ ok: false, error: { code: 'port-taken' } });
  other.close();
  cluster = seeds;
});

test('once a killed seed has started again, the state no longer shows its old list', async () => {
  const address = { ip, port: range.portFrom };
  const config = join(folder, 'config.txt');
  writeFileSync(config, `${ip}:${address.port}\n`);
  cluster = new LocalCluster(
    { config, logDir: folder },
    { onEntry: (entry) => entries.push(entry) },
  );
  await cluster.startSeed(address, ['--quiet']);
  const seed = cluster.nodes[0] as NodeProcess;
  const listed = () => cluster.network.seeds.get(seed.address)?.open.listed.size;
  const line = `${new Date().toISOString()} [seed ${seed.address}] listed peer=${ip}:6001\n`;
  // The line is added after the seed's first status, which would replace the list.
  await cluster.waitUntil(() => entries.some(({ record }) => record.event === 'seed-status'));
  appendFileSync(seed.logFile, line);
  await cluster.waitUntil(() => listed() === 1);
  seed.kill();
  await seed.exited;
  expect(listed()).toBe(1);
  expect(await cluster.startSeed(address, ['--quiet'])).toMatchObject({ ok: true });
  expect(listed()).toBe(0);
});

test('a peer uses another port if one is in use', async () => {
  const port = range.portFrom;
  const other = await listenOn(port);
  const node = await startOne();
  expect(node.port).toBeGreaterThan(port);
  other.close();
});

test('ending the cluster during a start leaves no process', async () => {
  const starting = createCluster('says-nothing').startPeer(range);
  await new Promise((resolve) => setImmediate(resolve));
  await cluster.end();
  expect((await starting).ok).toBe(false);
  await cluster.end();
  expect(cluster.runningNodes).toEqual([]);
});

test('nodes exit when their parent process is killed', async () => {
  const program = writeFakeNode(folder, 'runs');
  const hook = new URL('../../../bin/end-with-parent.cjs', import.meta.url).href;
  const port = range.portFrom;
  const flags = ['--port', String(port), '--host', ip, '--log-dir', folder];
  const parentScript = join(folder, 'parent.mjs');
  writeFileSync(
    parentScript,
    `import { spawn } from 'node:child_process';
     const words = ${JSON.stringify(['--import', hook, program, ...flags])};
     const stdio = ['ignore', 'ignore', 'ignore', 'ipc'];
     spawn(process.execPath, words, { stdio, detached: true });`,
  );
  const parent = new Program([process.execPath, parentScript]).child;
  cluster = new LocalCluster({ config: 'none', logDir: folder });
  const log = new LogTail(join(folder, `peerlog_${port}.txt`));
  const events: string[] = [];
  const hasLogged = (event: string) => (): boolean => {
    events.push(...log.poll().map(({ record }) => record.event));
    return events.includes(event);
  };
  expect(await cluster.waitUntil(hasLogged('peer-started'), 20_000)).toBe(true);
  parent.kill('SIGKILL');
  // The process that adopts the orphan may leave it as a zombie, so the test waits for its last log
  // line.
  expect(await cluster.waitUntil(hasLogged('stopped'), 20_000)).toBe(true);
  log.close();
  // The process ends shortly after that line.
  await expect.poll(() => portState({ ip, port })).toBe('free');
});

function listenOn(port: number): Promise<Server> {
  return new Promise((resolve) => {
    const server = createServer();
    server.listen(port, ip, () => resolve(server));
  });
}
