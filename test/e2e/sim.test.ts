/** `lab sim` and `lab fuzz` as people and programs use them. */
import { existsSync, mkdirSync, readdirSync, readFileSync, writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { parseLogLine } from '@hearsay/common/log/log-line';
import { planCharactersMax } from '@hearsay/simulator/plans/plan';
import { beforeEach, expect, test } from 'vitest';
import { root, scratchFolder } from '../kit/folders.js';
import { until } from '../kit/until.js';
import { Session } from './documents-harness.js';

const lab = `node ${join(root, 'packages/lab/bin/lab.js')}`;
let folder: string;
let session: Session;

beforeEach(() => {
  folder = scratchFolder();
  session = new Session();
});

test('the same command gives the same trace, and the last line is JSON', async () => {
  const command = `${lab} sim --peers 10 --for 20s --troubles 20 --json`;
  const [one, same] = [await session.run(command, folder), await session.run(command, folder)];
  const results = [one, same].map(({ stdout }) => {
    const { tookMs: _, heldBytes: _held, ...result } = JSON.parse(stdout.trim());
    return result;
  });
  expect(results[0]).toEqual(results[1]);
  expect(results[0]).toMatchObject({
    breaches: [],
    traceHash: expect.stringMatching(/^[0-9a-f]{64}$/),
  });
  expect(one.stderr).toContain('all 49 hold');
});

test('--save writes every fault that chance has drawn, and the same run comes of it', async () => {
  const flags = '--peers 8 --for 30s --troubles 20 --churn 20s --json';
  const drawn = await session.run(`${lab} sim ${flags} --save plan.json`, folder);
  const { faults } = JSON.parse(readFileSync(join(folder, 'plan.json'), 'utf8'));
  expect(faults.length).toBeGreaterThan(10);
  const saved = await session.run(`${lab} sim plan.json --json`, folder);
  const hashes = [drawn, saved].map(({ stdout }) => JSON.parse(stdout).traceHash);
  expect(hashes[0]).toBe(hashes[1]);
});

test.each([
  [
    '--loss 5% --delay lognormal:50ms:0.7 --churn 1m',
    { network: { loss: 0.05, latencyMs: { kind: 'lognormal', median: 50, sigma: 0.7 } } },
    /^network +3 seeds, 6 peers/m,
  ],
  ['--decide majority', { seed: { decide: 'majority' } }, /^network +3 seeds, 6 peers/m],
  [
    '--transport udp --loss 20% --duplication 20%',
    { transport: 'udp', network: { loss: 0.2, duplication: 0.2 } },
    /^network +a graph of 6 peers/m,
  ],
  [
    '--overlay mesh --transport tls --churn 2m',
    { overlay: 'mesh', transport: 'tls' },
    /^network +a mesh of 6 peers/m,
  ],
  ['--files 5 --loss 20%', { files: { count: 5 } }, /^files +5 files; \d+ fetched/m],
  ['--topics 3 --troubles 6', { agent: { topics: 3 } }, /^agent +\d+ texts?, .* answers$/m],
])('lab sim %s runs that kind of network', async (flags, plan, line) => {
  const command = `${lab} sim --peers 6 --for 30s ${flags} --save plan.json`;
  const { exit, stdout, transcript } = await session.run(command, folder);
  expect(exit, transcript).toBe(0);
  expect(stdout).toMatch(line);
  expect(JSON.parse(readFileSync(join(folder, 'plan.json'), 'utf8'))).toMatchObject(plan);
});

test('a plan file can let a seed lie while others restart with and without their data', async () => {
  const lines = [
    'seeds: 4',
    'peers: 5',
    'forMs: 50000',
    'seed: { decide: majority, dataDir: true }',
    'faults:',
    '  - { kind: lie, atMs: 5000, forMs: 40000, node: seed 4, how: yes }',
    '  - { kind: crash, atMs: 20000, forMs: 5000, node: seed 1, keepsState: true, death: silent }',
    '  - { kind: crash, atMs: 40000, forMs: 5000, node: seed 2, keepsState: false }',
  ];
  writeFileSync(join(folder, 'liar.yaml'), lines.join('\n'));
  const { exit, stdout, transcript } = await session.run(`${lab} sim liar.yaml`, folder);
  expect(exit, transcript).toBe(0);
  expect(stdout).toMatch(/^network +4 seeds, 5 peers/);
});

test('a plan may be as long as those that --save writes', async () => {
  writeFileSync(join(folder, 'long.yaml'), `forMs: 1000\n${`#${' '.repeat(99)}\n`.repeat(30_000)}`);
  const { exit, stderr } = await session.run(`${lab} sim long.yaml --json`, folder);
  expect([exit, stderr]).toEqual([0, expect.stringContaining('all 49 hold')]);
});

test('planCharactersMax: a longer plan is refused before anything runs', async () => {
  writeFileSync(join(folder, 'endless.yaml'), 'forMs: 1000\n#'.padEnd(planCharactersMax + 1));
  const { exit, stderr } = await session.run(`${lab} sim endless.yaml`, folder);
  expect([exit, stderr]).toEqual([2, expect.stringContaining('is too long for such a file')]);
});

test.each([
  ['--save no/plan.json', 'lab: no/plan.json cannot be written (ENOENT)\n'],
  ['--trace /proc/no', 'lab: nothing can be written to /proc/no (ENOENT): name another --trace\n'],
])('%s: what cannot be written is known before anything runs', async (flags, message) => {
  const { exit, stderr } = await session.run(`${lab} sim ${flags}`, folder);
  expect([exit, stderr]).toEqual([2, message]);
});

test('a breach is named, with a command that plays it again, and the exit code is 1', async () => {
  // A seed that lists five peers at the most cannot list twelve.
  const peer = { livenessIntervalMs: 1_000 };
  const plan = { peers: 12, forMs: 5_000, peer, limits: { peersMax: 5 } };
  writeFileSync(join(folder, "it's tight.json"), JSON.stringify(plan));
  const command = `HEARSAY_SEEDS=2 ${lab} sim "it's tight.json" --trace story`;
  const { exit, stdout } = await session.run(command, folder);
  expect(exit).toBe(1);
  expect(stdout).toMatch(/properties \d+ do(es)? not hold/);
  const [, variables, words] = /again: (.*) hearsay lab (.*)/.exec(stdout) ?? [];
  const again = await session.run(`${variables} ${lab} ${words}`, folder);
  const withoutSpeed = (text: string) => text.replace(/^speed .*/m, '');
  expect(withoutSpeed(again.stdout)).toBe(withoutSpeed(stdout));
  const story = readFileSync(join(folder, 'story/story.txt'), 'utf8');
  expect(story).toContain('the faults have ended');
  expect(readdirSync(join(folder, 'story'))).toContain('peerlog_6012.txt');
});

test('--trace deletes the logs of earlier simulations, but never those of a real network', async () => {
  const logs = join(folder, 'real logs');
  mkdirSync(logs);
  writeFileSync(join(logs, 'peerlog_6001.txt'), 'a real one');
  const { exit, stderr } = await session.run(`${lab} sim --trace "real logs"`, folder);
  expect([exit, stderr]).toEqual([
    2,
    'lab: real logs has log files that --trace would delete: name another folder\n',
  ]);
  expect(readdirSync(logs)).toEqual(['peerlog_6001.txt']);
  for (const peers of [3, 2]) {
    const command = `${lab} sim --peers ${peers} --for 1s --trace simulated`;
    expect((await session.run(command, folder)).exit).toBe(0);
    const peerLogs = readdirSync(join(folder, 'simulated')).filter((log) => /^peer/.test(log));
    expect(peerLogs).toHaveLength(peers);
  }
});

test('a plan that cannot be is refused with the line that is wrong, and the exit code is 2', async () => {
  writeFileSync(join(folder, 'plan.yaml'), 'peers: 3\nfaults:\n  - { kind: stopp, atMs: 1 }\n');
  const { exit, stderr } = await session.run(`${lab} sim plan.yaml`, folder);
  expect([exit, stderr]).toEqual([2, expect.stringMatching(/^plan\.yaml:3:\d+: .*kind/)]);
  const wrongFlag = await session.run(`${lab} sim --loss much`, folder);
  expect([wrongFlag.exit, wrongFlag.stderr]).toEqual([2, expect.stringContaining('like 5%')]);
});

test('Ctrl-C ends a run, and its log files say what happened until then', async () => {
  const running = session.start(`exec ${lab} sim --peers 5 --for 200h --trace story`, folder);
  const log = join(folder, 'story/peerlog_6001.txt');
  // The file is there from the first record on; what it says comes later, in large pieces.
  await until('the log file', () => existsSync(log), { transcript: () => running.transcript() });
  expect(await running.interrupt()).toBe(130);
  const lines = readFileSync(log, 'utf8').split('\n');
  expect(lines.pop()).toBe('');
  expect(lines.every((line) => parseLogLine(line).ok)).toBe(true);
});

test('lab fuzz prints the number of runs and the first random seed', async () => {
  const { exit, stdout } = await session.run(`${lab} fuzz --runs 4 --rng 50 --json`, folder);
  expect(exit).toBe(0);
  expect(JSON.parse(stdout)).toMatchObject({ runs: 4, failures: [] });
  expect(readdirSync(folder)).toEqual([]);
});

test('lab fuzz-parsers prints a result for each parser', async () => {
  const { exit, stdout } = await session.run(`${lab} fuzz-parsers --inputs 20`, folder);
  expect(exit).toBe(0);
  for (const parser of ['frame', 'message', 'config', 'log line', 'scenario']) {
    expect(stdout).toMatch(new RegExp(`passed  ${parser} +20 texts`));
  }
});
