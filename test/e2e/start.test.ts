/** `lab start`, which `npm start` runs: its output, and that all its processes end with it. */
import { spawnSync } from 'node:child_process';
import { existsSync, readdirSync, readFileSync, writeFileSync } from 'node:fs';
import { createServer } from 'node:net';
import { join } from 'node:path';
import { fileURLToPath } from 'node:url';
import { portState } from '@hearsay/runtime/ports/port-state';
import { beforeEach, expect, test } from 'vitest';
import { root, scratchFolder } from '../kit/folders.js';
import { freePort } from '../kit/ports.js';
import { commands, Program } from '../kit/programs.js';

const ip = '127.0.0.1';
let folder: string;
let seedPorts: number[];
let config: string;

beforeEach(async () => {
  folder = scratchFolder();
  seedPorts = [await freePort(), await freePort(), await freePort()];
  config = join(folder, 'config.txt');
  writeFileSync(config, seedPorts.map((port) => `${ip}:${port}\n`).join(''));
});

function words(...more: string[]): string[] {
  return ['start', '--config', config, '--log-dir', join(folder, 'logs'), ...more];
}

function startLab(...more: string[]): Program {
  return new Program([...commands.lab, ...words(...more)], { cwd: folder });
}

/** The process ids of the nodes that were reported as started. */
function nodesOf(run: Program): number[] {
  return [...run.stdout.matchAll(/started \(process (\d+)\)/g)].map(([, pid]) => Number(pid));
}

async function untilListening(run: Program, nodes: number): Promise<number[]> {
  await expect.poll(() => nodesOf(run).length).toBe(nodes);
  return nodesOf(run);
}

function living(pids: readonly number[]): number[] {
  return pids.filter((pid) => {
    try {
      return process.kill(pid, 0);
    } catch {
      return false;
    }
  });
}

async function seedsAreGone(): Promise<boolean> {
  const states = await Promise.all(seedPorts.map((port) => portState({ ip, port })));
  return states.every((state) => state === 'free');
}

test('with --kill-one a peer dies, is reported, removed and replaced', async () => {
  const run = startLab('--kill-one', '--json');
  const isReplaced = () => / started peer \S+ in place of/.test(run.stderr);
  await expect.poll(isReplaced).toBe(true);
  run.child.kill('SIGINT');
  expect(await run.ended).toBe(0);
  const summary = JSON.parse(run.stdout);
  expect(summary.deaths).toHaveLength(1);
  const [death] = summary.deaths;
  // Three strikes at intervals of a second, the fourth interval, and two seconds.
  expect(death.removedAfterMs).toBeLessThanOrEqual(6_000);
  expect(death.removedAt).toBe(death.listedAt);
  expect(death.listedAt).toBeGreaterThanOrEqual(2);
  expect(summary.pairs).toBeGreaterThan(0);
  expect(summary).toMatchObject({ delivered: summary.pairs, loggedTwice: 0 });
  expect(summary.logs).toHaveLength(9);
  for (const log of summary.logs) expect(existsSync(join(folder, log))).toBe(true);
  expect(await seedsAreGone()).toBe(true);
});

test('five peers dial fewer neighbors than they have pairs, and routes are shown', async () => {
  const run = startLab('--json');
  await expect.poll(() => run.stderr).toMatch(/ 5 peers · .* took \d hops: \S+ → \S+ → /s);
  run.child.kill('SIGINT');
  expect(await run.ended).toBe(0);
  const logs = JSON.parse(run.stdout).logs.map((log: string) => readFileSync(join(folder, log)));
  expect(logs.join().match(/(?<=neighborsMin=)\d+/g)).toEqual(['1', '2', '2', '2', '2']);
});

test('with --transport tls all connections are encrypted, and the network forms', async () => {
  const run = startLab('--transport', 'tls', '--peers', '2', '--json');
  await expect.poll(() => run.stderr).toMatch(/ 2 peers · messages [1-9]/);
  run.child.kill('SIGINT');
  expect(await run.ended).toBe(0);
  const { formedAfterMs, logs } = JSON.parse(run.stdout);
  expect(formedAfterMs).toBeGreaterThan(0);
  expect(logs).toHaveLength(5);
  for (const log of logs) {
    const [started] = readFileSync(join(folder, log), 'utf8').split('\n');
    expect(started).toMatch(/-started .* transport=tls fingerprint=/);
  }
});

test('with --format literal the messages have no port, and each peer has an IP', async () => {
  const run = startLab('--format', 'literal', '--peers', '2', '--json');
  await expect.poll(() => run.stderr).toMatch(/ 2 peers · messages [1-9]/);
  run.child.kill('SIGINT');
  expect(await run.ended).toBe(0);
  const lastLog = readFileSync(join(folder, JSON.parse(run.stdout).logs.at(-1)), 'utf8');
  const senders = lastLog.match(/(?<="Liveness Request:[\d.]+:)[^"]+/g) ?? [];
  expect(senders.join()).not.toContain(':');
  // The seeds keep their IP, and macOS has no other.
  expect(new Set(senders).size).toBe(process.platform === 'darwin' ? 1 : 3);
});

test('in a mesh all notice a killed peer, and the mesh is complete again with a new one', async () => {
  const run = startLab('--overlay', 'mesh', '--peers', '4', '--kill-one', '--json');
  const formed = () => run.stderr.match(/the mesh is complete: all 4 peers are connected/g)?.length;
  await expect.poll(formed, { timeout: 90_000 }).toBe(2);
  run.child.kill('SIGINT');
  expect(await run.ended).toBe(0);
  expect(run.stderr).toMatch(/ started peer \S+ in place of/);
  const summary = JSON.parse(run.stdout);
  expect(summary).toMatchObject({ overlay: 'mesh', deadReports: 0, loggedTwice: 0 });
  expect(summary.deaths).toEqual([
    expect.objectContaining({ how: 'killed', listedAt: 3, removedAt: 3 }),
  ]);
  expect(summary.logs).toHaveLength(5);
  for (const log of summary.logs) {
    expect(readFileSync(join(folder, log), 'utf8')).toMatch(/ peer-started .* transport=tls /);
  }
});

test.each(['SIGINT', 'SIGTERM'] as const)(
  '%s ends every process and prints a summary',
  async (signal) => {
    const run = startLab('--peers', '2');
    const nodes = await untilListening(run, 5);
    run.child.kill(signal);
    expect(await run.ended).toBe(0);
    expect(living(nodes)).toEqual([]);
    expect(run.stdout).toMatch(/\nmessages {4}\d+ made.*\n(.*\n)+logs {8}\S+seedlog_\d+\.txt\n/);
  },
);

test('one Ctrl-C through npm counts once: the nodes complete their logs, and a summary follows', async () => {
  const npmStart = ['npm', 'start', '--', ...words('--peers', '2').slice(1)];
  const run = new Program(npmStart, { cwd: root, isGroup: true });
  const nodes = await untilListening(run, 5);
  // A terminal signals all of its foreground's processes, and npm passes the signal on once more.
  expect(await run.end('SIGINT')).toBe(0);
  expect(living(nodes)).toEqual([]);
  expect(run.stdout).toMatch(/\nmessages {4}\d+ made.*\n/);
  // At a second Ctrl-C the nodes would have been killed before their last word.
  for (const name of readdirSync(join(folder, 'logs')).filter((log) => log.endsWith('.txt'))) {
    expect(readFileSync(join(folder, 'logs', name), 'utf8')).toContain(' stopped reason=SIGTERM');
  }
});

test('Ctrl-C before everything has started leaves no process behind', async () => {
  const run = startLab('--peers', '12');
  await expect.poll(() => nodesOf(run).length).toBeGreaterThan(0);
  run.child.kill('SIGINT');
  expect(await run.ended).toBe(0);
  expect(living(nodesOf(run))).toEqual([]);
  expect(await seedsAreGone()).toBe(true);
});

test('when it is killed, its nodes end as well', async () => {
  const run = startLab('--peers', '2');
  await untilListening(run, 5);
  run.child.kill('SIGKILL');
  await run.ended;
  await expect.poll(seedsAreGone).toBe(true);
});

test('it ends when the reader of its output has ended', async () => {
  const run = startLab('--peers', '1');
  const nodes = await untilListening(run, 4);
  run.child.stdout?.destroy();
  await run.ended;
  expect(living(nodes)).toEqual([]);
});

test('it reports a taken seed port in one line, with exit code 2', async () => {
  const other = createServer().listen(seedPorts[1], ip);
  const run = startLab();
  expect(await run.ended).toBe(2);
  other.close();
  expect(run.stdout).toBe('');
  expect(run.stderr).toMatch(
    new RegExp(`^lab: the port of seed ${ip}:${seedPorts[1]} is in use: stop .*config\\.txt\\n$`),
  );
});

test('it names the seeds of other machines, and starts those of this one', async () => {
  // 203.0.113.0/24 is for documentation (RFC 5737). Without peers, nothing connects to it.
  writeFileSync(config, `203.0.113.1:5001\n${ip}:${seedPorts[0]}\n`);
  const run = startLab('--peers', '0', '--for', '1s');
  expect(await run.ended).toBe(0);
  expect(run.stderr).toContain('203.0.113.1:5001 is not an address of this machine');
  expect(run.stdout).toMatch(/seed \S+ started .*all nodes have started; the network ends in 1 s/s);
  expect(nodesOf(run)).toHaveLength(1);
});

test.each([
  [['--peer', '3'], 'Did you mean --peers 3?'],
  [['--peers', 'many'], 'whole number from 0 to 200'],
  [['--for', 'ever'], 'like 30s'],
  [['--timing', 'slow'], 'quick, assignment'],
  [['--overlay', 'mesh', '--peers', '0'], 'use --peers 1'],
  [['--config', 'none.txt'], 'none.txt: there is no such file'],
])('%j gets a suggestion, and exit code 2', async (flags, fix) => {
  const run = startLab(...flags);
  expect(await run.ended).toBe(2);
  expect(run.stderr).toContain(fix);
});

const hasScript = spawnSync('script', ['--version']).stdout?.includes('util-linux') === true;

test.runIf(hasScript)('in a terminal of 40 columns no line wraps', () => {
  const command = ['stty cols 40 rows 24; exec', ...commands.lab, ...words('--for', '2s')];
  const { status, stdout } = spawnSync('script', ['-qec', command.join(' '), '/dev/null'], {
    encoding: 'utf8',
    cwd: folder,
    env: { ...process.env, TERM: 'xterm', NO_COLOR: '1' },
  });
  expect(status).toBe(0);
  const [live = '', after = ''] = stdout.split('\x1b[?1049l');
  const frames = live.split('\x1b[H').slice(1);
  expect(frames.length).toBeGreaterThan(3);
  for (const line of frames.flatMap((frame) => frame.split('\r\n'))) {
    // biome-ignore lint/suspicious/noControlCharactersInRegex: what is left of the escape codes.
    expect(line.replaceAll(/\x1b\[[\d?]*[A-Za-z]|\r/g, '').length).toBeLessThanOrEqual(40);
  }
  expect(frames.at(-1)).toContain('3 seeds · 5 peers');
  expect(after).toContain('delivered   ');
});

/** A command on a terminal of its own, on which the test types. */
function onTerminal(command: string): Program & { type: (keys: string) => void } {
  const variables = { TERM: 'xterm', NO_COLOR: '1', PS1: '$ ' };
  // With its terminal all that was started there goes, what stands still as well.
  const run = new Program(['script', '-qec', command, '/dev/null'], { cwd: folder, variables });
  return Object.assign(run, { type: (keys: string) => void run.child.stdin.write(keys) });
}

function startOnTerminal(...more: string[]): ReturnType<typeof onTerminal> {
  return onTerminal(`exec "${[...commands.lab, ...words(...more)].join('" "')}"`);
}

function startShell(): ReturnType<typeof onTerminal> {
  return onTerminal('bash --norc --noprofile -i');
}

const suspend = '\u001a';
const interrupt = '\u0003';

test.runIf(hasScript)('Ctrl-Z returns to the shell, and fg shows the table again', async () => {
  const run = startShell();
  const says = (text: string) => expect.poll(() => run.stdout).toContain(text);
  run.type(`"${[...commands.lab, ...words('--peers', '1')].join('" "')}"\n`);
  await says('3 seeds · 1 peer');
  run.type(suspend);
  await says('Stopped');
  expect(run.stdout).toContain('\x1b[?1049l');
  run.type('echo the shell says $((40 + 2))\n');
  await says('the shell says 42');
  run.type('fg\n');
  await expect.poll(() => run.stdout.split('\x1b[?1049h').length).toBe(3);
  run.type(interrupt);
  await says('delivered   ');
  expect(await seedsAreGone()).toBe(true);
  run.type('exit\n');
  expect(await run.ended).toBe(0);
});

test.runIf(hasScript)('Ctrl-Z suspends a peer with its parent process, such as npx', async () => {
  const run = startShell();
  const says = (text: string) => expect.poll(() => run.stdout).toContain(text);
  const peer = fileURLToPath(new URL('../../packages/peer/bin/peer.js', import.meta.url));
  // The second command keeps sh from making way for the first.
  run.type(`sh -c '"${process.execPath}" ${peer} --config ${config} --log-dir ${folder}; true'\n`);
  await says('peer-started');
  run.type('half a li');
  await says('half a li');
  run.type(suspend);
  await says('Stopped');
  run.type('echo the shell says $((40 + 2))\n');
  await says('the shell says 42');
  run.type('fg\n');
  await expect.poll(() => run.stdout).toMatch(/fg.*half a li/s);
  run.type('ne\n');
  await says('half a line"');
  run.type(interrupt);
  await says('stopped reason=SIGINT');
  run.type('exit\n');
  expect(await run.ended).toBe(0);
});

test.runIf(hasScript)('Ctrl-C works after a page of text was pasted', async () => {
  const run = startOnTerminal('--peers', '1');
  await expect.poll(() => run.stdout).toContain('3 seeds · 1 peer');
  run.type('a line that was pasted\n'.repeat(500));
  run.type('\u0003');
  expect(await run.ended).toBe(0);
  expect(await seedsAreGone()).toBe(true);
});

test.runIf(hasScript)('a paused terminal (Ctrl-S) does not pause the network', async () => {
  const run = startOnTerminal('--peers', '1', '--for', '4s');
  await expect.poll(() => run.stdout).toContain('3 seeds');
  run.type('\u0013');
  await expect.poll(seedsAreGone).toBe(true);
  run.type('\u0011');
  expect(await run.ended).toBe(0);
  expect(run.stdout).toContain('delivered   ');
});
