/**
 * Common conventions of other programs: one process for all seeds, one shared folder, ports of
 * their own.
 */

import { hasProcessTable } from '@hearsay/grader/program/sandbox/process-table';
import { afterAll, expect, test } from 'vitest';
import { outcomeOf, ScenarioRunner } from './scenario-runner.js';

const runner = new ScenarioRunner();
afterAll(() => runner.close());

/** Listens on each given port, accepts every registration, and logs it. */
const seedScript = `
const { appendFileSync, readFileSync } = require('node:fs');
const lines = readFileSync('config.txt', 'utf8').trim().split('\\n');
const config = lines.map((line) => line.split(':'));
const ports = process.argv[2] === 'all' ? config.map(([, port]) => port) : [process.argv[2]];
for (const port of ports) {
  const peers = [];
  require('node:net').createServer((socket) => {
    socket.on('error', () => {});
    socket.on('data', (data) => {
      peers.push(String(data));
      appendFileSync('log.txt', 'seed 127.0.0.1:' + port + ' listed ' + data + '\\n');
      socket.write(peers.join(','));
    });
  }).listen(+port, '127.0.0.1');
}`;

/** Registers with all seeds and keeps the connections open. */
const peerScript = `
const { appendFileSync, readFileSync } = require('node:fs');
const { connect, createServer } = require('node:net');
const server = createServer().listen(+(process.argv[2] ?? 0), '127.0.0.1', () => {
  for (const line of readFileSync('config.txt', 'utf8').trim().split('\\n')) {
    const [host, port] = line.split(':');
    const own = '127.0.0.1:' + server.address().port;
    const socket = connect(+port, host, () => socket.write(own));
    socket.on('data', (data) => appendFileSync('log.txt', 'peer ' + own + ' got ' + data + '\\n'));
  }
});`;

const files = { 'seed.js': seedScript, 'peer.js': peerScript };
const network = { seeds: 3, peers: 2 };
const expectations = [
  { expect: 'registers-with-majority' },
  { expect: 'registrations-logged' },
  { expect: 'lists-logged' },
  { expect: 'listed', within: '2s' },
];
const registered = 'seed {node} listed {peer}';
const list = 'peer {node} got {peers}';
const logAdapter = {
  seed: { run: 'node seed.js {port}', log: 'log.txt' },
  peer: { run: 'node peer.js {port}', log: 'log.txt' },
  lines: { seed: { registered }, peer: { list } },
};

test('one process can run all seeds, which are then controlled together', async () => {
  const report = await runner.run({
    files,
    network,
    adapter: {
      ...logAdapter,
      'one-process-for-all-seeds': true,
      seed: { run: 'node seed.js all', log: 'log.txt' },
    },
    steps: [
      { start: 'everything' },
      ...expectations,
      { kill: 'seed 2' },
      { expect: 'keeps-running', about: 'peers' },
    ],
  });
  expect(report.outcomes.map(({ verdict }) => verdict)).toEqual([
    ...expectations.map(() => 'pass'),
    'unknown',
  ]);
  expect(outcomeOf(report, 'keeps-running').saw).toBe(
    'one process runs all seeds: seed 2 cannot be controlled alone',
  );
});

test('all programs can run in one folder if log lines name their writer', async () => {
  const steps = [{ start: 'everything' }, ...expectations];
  const report = await runner.run({
    files,
    network,
    steps,
    adapter: { ...logAdapter, folder: 'shared' },
  });
  expect(report.outcomes.map(({ saw, verdict }) => ({ saw, verdict }))).toEqual(
    expectations.map(() => ({ saw: expect.any(String), verdict: 'pass' })),
  );
  const lists = report.events.filter((event) => event.kind === 'logged' && event.event === 'list');
  expect(lists.map((event) => 'node' in event && event.node).sort()).toEqual([
    ...Array(3).fill('peer 1'),
    ...Array(3).fill('peer 2'),
  ]);
});

test('a seed that shares its folder cannot be cut off, and is not blamed for that', async () => {
  const report = await runner.run({
    files,
    network,
    adapter: { ...logAdapter, folder: 'shared' },
    steps: [{ start: 'everything' }, { cut: ['seed 1', 'peer 1'] }, { expect: 'listed' }],
  });
  expect(outcomeOf(report, 'listed')).toMatchObject({
    verdict: 'unknown',
    saw: 'the seeds share a folder or a process, so the grader cannot cut off one of them',
  });
});

test('lines of a shared log without a writer are ignored', async () => {
  const report = await runner.run({
    files,
    network,
    adapter: { ...logAdapter, folder: 'shared', lines: { peer: { list: 'got {peers}' } } },
    steps: [{ start: 'everything' }, { expect: 'lists-logged', within: '1s' }],
  });
  expect(outcomeOf(report, 'lists-logged').verdict).toBe('unknown');
});

test('a log with a * in its name belongs to the node in whose folder it lies', async () => {
  const report = await runner.run({
    files,
    network,
    adapter: {
      ...logAdapter,
      peer: { run: 'node peer.js {port}', log: 'lo*.txt' },
      lines: { peer: { list: 'got {peers}' } },
    },
    steps: [{ start: 'everything' }, { expect: 'lists-logged' }],
  });
  expect(outcomeOf(report, 'lists-logged').verdict).toBe('pass');
});

test('programs that connect directly are judged by their logs', async () => {
  const report = await runner.run({
    files,
    network,
    adapter: { ...logAdapter, relayed: false },
    steps: [
      { start: 'everything' },
      { expect: 'registers-with-majority' },
      { cut: ['peer 1', 'seeds'] },
      { expect: 'listed' },
    ],
  });
  expect(outcomeOf(report, 'registers-with-majority').verdict).toBe('pass');
  expect(outcomeOf(report, 'listed')).toMatchObject({
    verdict: 'unknown',
    saw: 'the programs connect directly, so the grader cannot change their links',
  });
});

test('peers can choose their ports, and are identified by their messages', async () => {
  const report = await runner.run({
    files,
    network,
    steps: [{ start: 'everything' }, ...expectations],
    adapter: {
      ...logAdapter,
      'chooses-ports': true,
      peer: { run: 'node peer.js', log: 'log.txt' },
    },
  });
  expect(report.outcomes.map(({ verdict }) => verdict)).toEqual(expectations.map(() => 'pass'));
});

// The last two tests mostly wait, so they run at the same time.
test.concurrent('a guest joins only when the seeds have had time to find each other', async () => {
  const steps = [{ start: 'seeds' }, { invite: 'guest 1' }];
  const { events } = await runner.run({ files, network, steps, adapter: { timing: {} } });
  const [seedMs = 0, guestMs = 0] = ['seed 1', 'guest 1'].map(
    (name) => events.find((event) => event.kind === 'listening' && event.node === name)?.atMs,
  );
  expect(guestMs - seedMs).toBeGreaterThan(2_900);
});

test.runIf(hasProcessTable).concurrent('nodes with their own IPs can ping each other', async () => {
  const pinging = `
  require('node:net').createServer().listen(+process.argv[2], process.argv[3]);
  const other = process.argv[3].replace(/\\d+$/, (last) => 5 - last);
  const { spawn } = require('node:child_process');
  setInterval(() => spawn('ping', ['-c', '1', '-W', '0.1', other]), 200);`;
  const report = await runner.run({
    files: { 'seed.js': seedScript, 'peer.js': pinging },
    // The peers are the second and third nodes, so their IPs end in 2 and 3.
    network: { seeds: 1, peers: 2 },
    adapter: { 'own-ips': true, peer: { run: 'node peer.js {port} {ip}' } },
    steps: [{ start: 'everything' }, { wait: '3s' }, { kill: 'peer 2' }, { wait: '3s' }],
  });
  const pings = report.events.flatMap((event) =>
    event.kind === 'pinged' && event.node === 'peer 1' ? [event] : [],
  );
  expect(pings.every(({ whom }) => whom === 'peer 2')).toBe(true);
  expect(pings.map(({ answered }) => answered)).toContain(true);
  expect(pings.at(-1)?.answered).toBe(false);
});
