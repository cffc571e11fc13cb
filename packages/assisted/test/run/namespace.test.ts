/** Scenarios run in namespaces of their own where the machine allows that. */

import { spawnSync } from 'node:child_process';
import { once } from 'node:events';
import { existsSync, readFileSync, writeFileSync } from 'node:fs';
import { type AddressInfo, createServer } from 'node:net';
import { delimiter, join } from 'node:path';
import { fileURLToPath } from 'node:url';
import { afterEach, describe, expect, onTestFinished, test, vi } from 'vitest';
import { folderWith } from '../../../../test/kit/folders.js';
import { useHome } from '../../../../test/kit/home.js';
import { Program } from '../../../../test/kit/programs.js';
import { until } from '../../../../test/kit/until.js';
import { processesWithVariable } from '../../../grader/test/program/sandbox/program-runner.js';
import { adapterSchema } from '../../src/adapters/adapter.js';
import { scenarioSchema } from '../../src/run/scenario/scenario.js';
import { runSuite } from '../../src/run/suite-run.js';

const user = process.getuid?.() === 0 ? '' : '--user --map-root-user';
const probe = `unshare ${user} --net --pid --fork --mount-proc ip link set lo up`;
const hasNamespaces = spawnSync('sh', ['-c', `PATH=$PATH:/usr/sbin; ${probe}`]).status === 0;

afterEach(() => vi.unstubAllEnvs());

const prelude = `const net = require('node:net');
  const up = () => net.createServer().listen(+process.argv[2], '127.0.0.1');`;
const seed = { run: 'node seed.js {port}' };
const scenarioOf = (wait: string) => ({
  title: 'A seed runs',
  network: { seeds: 1, peers: 0 },
  steps: [{ start: 'seeds' }, { expect: 'keeps-running', rule: 'A2' }, { wait }],
});

/** Runs scenarios with one seed, whose source calls `up` to listen. */
function run(
  source: string,
  {
    ids = ['one'],
    wait = '10ms',
    keys = {},
    folder = folderWith(),
    signal = new AbortController().signal,
  } = {},
) {
  return runSuite({
    adapter: adapterSchema.parse({ name: 'trial', seed, peer: seed, ...keys }),
    submission: folderWith({ 'seed.js': prelude + source }),
    scenarios: ids.map((id) => ({ id, scenario: scenarioSchema.parse(scenarioOf(wait)) })),
    folder,
    rng: 1,
    processesMax: undefined,
    scored: new Set(),
    callbacks: {},
    signal,
  });
}

/** A server of the test, which stands for everything outside the namespace. */
async function outsideServer() {
  const seen = { connections: 0, port: 0 };
  const server = createServer((socket) => {
    seen.connections += 1;
    socket.end();
  });
  await once(server.listen(0, '127.0.0.1'), 'listening');
  onTestFinished(() => void server.close());
  seen.port = (server.address() as AddressInfo).port;
  return seen;
}

/** Puts an `unshare` first in PATH that fails for one flag, as in a container. */
function refuse(flag: string): void {
  const folder = folderWith();
  const script = `#!/bin/sh
    case "$*" in *${flag}*) exit 1 ;; esac
    PATH='${process.env.PATH}' exec unshare "$@"`;
  writeFileSync(join(folder, 'unshare'), script, { mode: 0o755 });
  vi.stubEnv('PATH', folder + delimiter + process.env.PATH);
}

const dialing = (port: number) =>
  `net.connect(${port}, '127.0.0.1').on('error', () => {}).on('close', up).resume();`;
const passed = (protection: string) => ({ protection, outcomes: [{ verdict: 'pass' }] });

test.each([
  ['they are switched off', () => vi.stubEnv('HEARSAY_NO_NAMESPACES', '1')],
  ['unshare is refused', () => refuse('--net')],
])('a scenario runs without namespaces if %s, and its report says so', async (_, prepare) => {
  useHome(folderWith());
  prepare();
  const outside = await outsideServer();
  expect(await run(dialing(outside.port))).toMatchObject([passed('limits')]);
  expect(outside.connections).toBe(1);
});

describe.runIf(hasNamespaces)('in a network namespace', () => {
  const kinds = [
    ['with a PID namespace', () => {}],
    ['without a PID namespace', () => refuse('--mount-proc')],
  ] as const;

  test.each(kinds)('%s, a program does not reach a server outside', async (_, prepare) => {
    prepare();
    const outside = await outsideServer();
    expect(await run(dialing(outside.port))).toMatchObject([passed('namespace')]);
    expect(outside.connections).toBe(0);
  });

  test("two runs listen on the same port of an address that is not the machine's", async () => {
    const source = `net.createServer().listen(5000, '192.0.2.7', up);`;
    const reports = await run(source, { ids: ['one', 'two'], wait: '3s' });
    expect(reports).toMatchObject([passed('namespace'), passed('namespace')]);
  });

  test('a program sees no process outside', async () => {
    const other = new Program(['sh', '-c', 'read line']).child;
    const source = `if (!require('node:fs').existsSync('/proc/${other.pid}/cmdline')) up();`;
    expect(await run(source)).toMatchObject([passed('namespace')]);
  });

  test('all scenarios share a build, which reaches the outside', async () => {
    const outside = await outsideServer();
    const keys = {
      build: `node -e "require('net').connect(${outside.port}, '127.0.0.1').resume()"`,
    };
    const reports = await run('up()', { ids: ['one', 'two'], keys });
    expect(reports).toMatchObject([passed('namespace'), passed('namespace')]);
    expect(outside.connections).toBe(1);
  });

  test('the error of a command that runs outside reaches the report', async () => {
    const [report] = await run('up()', { keys: { prepare: 'ls no-such-key' } });
    expect(report?.notes.join()).toMatch(/`prepare` failed: .*no-such-key/);
  });

  test("a program that kills the lab's process leaves its verdicts open", async () => {
    const [report] = await run(`process.kill(process.ppid, 'SIGKILL'); up()`);
    expect(report).toMatchObject({ wasCutShort: true, outcomes: [{ verdict: 'unknown' }] });
    expect(report?.notes.join()).toContain("the grader's process in the namespace ended early");
  });

  /** A seed that ignores SIGTERM, and writes a file when it has started. */
  function stubbornSeed() {
    const folder = folderWith();
    const source = `process.on('SIGTERM', () => {}); up();
      require('node:fs').mkdirSync(process.env.HEARSAY_CONTROL_DIR, { recursive: true });
      require('node:fs').writeFileSync('started', process.env.HEARSAY_CONTROL_DIR);`;
    vi.stubEnv('STAGE', folder);
    const left = () => processesWithVariable(`STAGE=${folder}`);
    const files = ['one', 'latest/long'].map((run) => join(folder, run, 'seed-1/started'));
    return { source, folder, left, started: () => until(() => files.find(existsSync)) };
  }

  test('an interruption ends the run, and leaves no process and no control folder', async () => {
    const { source, folder, left, started } = stubbornSeed();
    const interruption = new AbortController();
    const reports = run(source, { wait: '100s', signal: interruption.signal, folder });
    const file = await started();
    expect(left()).not.toEqual([]);
    interruption.abort();
    const [report] = await reports;
    expect(report?.tookMs).toBeLessThan(50_000);
    expect(left()).toEqual([]);
    expect(existsSync(readFileSync(file, 'utf8'))).toBe(false);
  });

  test.each(kinds)('%s, no process survives a lab that is killed', async (_, prepare) => {
    prepare();
    const { source, folder: runs, left, started } = stubbornSeed();
    const folder = folderWith({
      'seed.js': prelude + source,
      'adapter.yaml': JSON.stringify({ name: 'trial', seed, peer: seed }),
      'long.yaml': JSON.stringify(scenarioOf('100s')),
    });
    const command = fileURLToPath(new URL('../../../lab/bin/lab.js', import.meta.url));
    const words = ['run', 'long.yaml', '--adapter', 'adapter.yaml', '--submission', '.'];
    const lab = new Program([process.execPath, command, ...words, '--runs-dir', runs], {
      cwd: folder,
    }).child;
    await started();
    lab.kill('SIGKILL');
    await until(() => left().length === 0);
  });
});

test.runIf(hasNamespaces)('a scenario ends though half a message follows its result', async () => {
  // The length of a further message arrives together with the result, and the message never does.
  const preload = `const send = process.send;
    let isDone = false;
    if (send) process.send = (message, ...rest) => {
      if (isDone || !('value' in message)) return isDone || send.call(process, message, ...rest);
      isDone = true;
      const body = require('node:v8').serialize(message);
      const length = Buffer.alloc(4);
      length.writeUInt32BE(body.length);
      require('node:fs').writeSync(3, Buffer.concat([length, body, length]));
      require('node:fs').writeFileSync(__filename + '.used', '');
    };`;
  const file = join(folderWith({ 'preload.cjs': preload }), 'preload.cjs');
  vi.stubEnv('NODE_OPTIONS', `--require "${file}"`);
  expect(await run('up();')).toMatchObject([passed('namespace')]);
  expect(existsSync(`${file}.used`)).toBe(true);
});
