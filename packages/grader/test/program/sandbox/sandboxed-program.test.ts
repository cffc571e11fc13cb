import { existsSync, mkdtempSync, readdirSync, readFileSync, statSync } from 'node:fs';
import { availableParallelism, getPriority } from 'node:os';
import { join } from 'node:path';
import { afterEach, beforeEach, expect, test, vi } from 'vitest';
import { until } from '../../../../../test/kit/until.js';
import { programEnvironment } from '../../../src/program/sandbox/environment.js';
import type { Limits } from '../../../src/program/sandbox/limits.js';
import { waitUntilListening } from '../../../src/program/sandbox/listening-ports.js';
import { generousLimits, ProgramRunner } from './program-runner.js';

let runner: ProgramRunner;

beforeEach(() => {
  runner = new ProgramRunner();
});

// All processes of a test must be gone after it; `clear` fails if they are not.
afterEach(() => {
  vi.unstubAllEnvs();
  return runner.close();
});

const node = (script: string): string[] => [process.execPath, '-e', script];
const python = (script: string): string[] => ['python3', '-c', script];
const shell = (script: string): string[] => ['sh', '-c', script];

test('output is reported line by line, followed by the exit', async () => {
  const { program, observed } = runner.start(shell('echo one; echo two >&2; exit 3'));
  expect(await program.exited).toMatchObject({ code: 3, signal: null });
  expect(observed.lines).toEqual([
    { number: 1, text: 'one', isComplete: true },
    { number: 2, text: 'two', isComplete: true },
  ]);
  expect(runner.output).toBe('one\ntwo\n');
});

test('a missing program exits immediately and says why', async () => {
  const { program, observed } = runner.start(['no-such-program', '1']);
  expect(await program.exited).toMatchObject({ code: 127 });
  expect(observed.texts.join()).toContain('no-such-program');
});

test('a missing folder ends the program with the reason', async () => {
  const { program, observed } = runner.start(['true'], { folder: join(runner.folder, 'none') });
  expect(await program.exited).toMatchObject({ code: 127 });
  expect(observed.texts.join()).toContain('ENOENT');
});

test('the output of a program that crashes immediately is kept', async () => {
  const { program, observed } = runner.start(python('raise ValueError("no config")'));
  expect(await program.exited).toMatchObject({ code: 1 });
  expect(observed.texts.at(-1)).toBe('ValueError: no config');
});

test('prompts are answered, and the input stays open', async () => {
  const script =
    'port = input("Enter port: "); name = input("Enter name: ")\n' +
    'print("got", port, name)\n' +
    'while True: print("heard", input("> "))';
  const answers = [
    { after: 'port', type: '6001' },
    { after: 'never asked', type: 'wrong' },
    { after: 'name:', type: 'ann' },
  ];
  const { program, observed } = runner.start(python(script), { answers });
  await until(() => observed.texts.includes('got 6001 ann'));
  await until(() => program.type('hello') && observed.texts.join().includes('heard hello'));
  expect(runner.output).toContain('Enter port: \n[typed: 6001]\nEnter name: \n[typed: ann]\n');
  expect(program.exit).toBeUndefined();
});

test('lines arrive when they are printed, even without a terminal', async () => {
  vi.stubEnv('PYTHONUNBUFFERED', undefined);
  const { observed } = runner.start(python('import time; print("now"); time.sleep(60)'));
  await until(() => observed.texts.includes('now'));
});

test('end also stops a program that ignores SIGTERM', async () => {
  const ignoring = shell('trap "" TERM; echo ready; while :; do sleep 0.1; done');
  const { program, observed } = runner.start(ignoring);
  await until(() => observed.texts.includes('ready'));
  expect(await program.end()).toMatchObject({ signal: 'SIGKILL' });
  expect(runner.remainingPids).toEqual([]);
});

test('a program can still print after SIGTERM', async () => {
  const polite = 'process.on("SIGTERM", () => { console.log("bye"); process.exit(0) });';
  const { program, observed } = runner.start(
    node(`${polite} console.log("ready"); setInterval(() => {}, 1000)`),
  );
  await until(() => observed.texts.includes('ready'));
  expect(await program.end()).toMatchObject({ code: 0 });
  expect(observed.texts).toEqual(['ready', 'bye']);
});

/** Forks twice, starts its own session, and continues in the background. */
const daemon =
  'import os, time\n' +
  'if os.fork(): os._exit(0)\n' +
  'os.setsid()\n' +
  'if os.fork(): os._exit(0)\n' +
  'print("daemon", os.getpid()); time.sleep(1000)';

test('a program that continues in the background is still running, and end stops it', async () => {
  const { program, observed } = runner.start(python(daemon));
  await until(() => observed.texts.join().includes('daemon'));
  const pid = Number(observed.texts[0]?.split(' ')[1]);
  await until(() => program.processes.join() === String(pid));
  expect(program.exit).toBeUndefined();
  await program.end();
  expect(runner.remainingPids).toEqual([]);
});

test('a daemon with an empty environment is found by its parent or session', async () => {
  const script =
    'import os, time\nif os.fork() == 0:\n  os.setsid()\n' +
    '  os.execve("/bin/sh", ["sh", "-c", "echo ready; exec sleep 1000"], {})\n' +
    'time.sleep(1000)';
  const { program, observed } = runner.start(python(script));
  await until(() => observed.texts.includes('ready') && program.processes.length === 2);
  const before = program.processes;
  await program.end();
  expect(before.filter((pid) => isAlive(pid))).toEqual([]);
});

test('a daemon that has left its parent, its session and its environment at once is found', async () => {
  const { observed, program } = runner.start([
    'env',
    '-i',
    'setsid',
    'sh',
    '-c',
    'sleep 60 & echo $!',
  ]);
  await expect.poll(() => observed.texts).toHaveLength(1);
  const daemon = Number(observed.texts[0]);
  await program.end();
  expect(isAlive(daemon)).toBe(false);
});

test('processes that fork and exit repeatedly are all found', async () => {
  // Each process lives only briefly, in its own session.
  const forkChain =
    'import os, time\nprint("ready")\n' +
    'while True:\n  if os.fork(): os._exit(0)\n  os.setsid(); time.sleep(0.002)';
  const { program, observed } = runner.start(python(forkChain));
  await until(() => observed.texts.includes('ready'));
  await program.end();
  expect(runner.remainingPids).toEqual([]);
});

test('suspend and resume apply to all processes of a program', async () => {
  // Each line is written in one piece; separate writes could mix with the other program's output.
  const ticks =
    'import os, time\nos.fork() or os.setsid()\n' +
    'while True: os.write(1, b"%d\\n" % os.getpid()); time.sleep(0.01)';
  const { program, observed } = runner.start(python(ticks));
  await until(() => new Set(observed.texts).size === 2);
  program.suspend();
  await until(() => program.processes.map(stateOf).join('') === 'TT');
  program.resume();
  const before = observed.lines.length;
  await until(() => observed.lines.length > before + 50);
  program.suspend();
  await program.end();
  expect(runner.remainingPids).toEqual([]);
});

test('a program is ready when it listens, which is checked without connecting', async () => {
  const listens =
    'const server = require("net").createServer(() => console.log("disturbed"));' +
    'setTimeout(() => server.listen(0, "127.0.0.1", () => console.log(server.address().port)), 99)';
  const { program, observed } = runner.start(node(listens));
  const ready = await waitUntilListening(program, [], 10_000);
  await until(() => observed.lines.length > 0);
  const port = Number(observed.texts[0]);
  expect(ready).toEqual({ kind: 'listening', at: [{ ip: '127.0.0.1', port }] });
  expect(observed.texts).toEqual([String(port)]);
});

test('a program that listens on the wrong port is reported with that port', async () => {
  const listens = 'require("net").createServer().listen(0, "::", () => console.log("listening"))';
  const { program, observed } = runner.start(node(listens));
  await until(() => observed.texts.includes('listening'));
  // IPv6 is checked only every half second, and an earlier test may have used that check.
  const ready = await waitUntilListening(program, [1], 600);
  expect(ready).toMatchObject({ kind: 'silent', at: [{ ip: '::' }] });
});

test('waiting distinguishes programs that never listen from those that exit', async () => {
  const never = runner.start(['sleep', '1000']);
  expect(await waitUntilListening(never.program, [], 100)).toEqual({ kind: 'silent', at: [] });
  const ends = runner.start(['true']);
  expect(await waitUntilListening(ends.program, [], 10_000)).toEqual({ kind: 'exited' });
});

test('a spinning program is recognized, however many others spin', async () => {
  const spinning = Array.from({ length: 3 * availableParallelism() }, () =>
    runner.start(shell('while :; do :; done')),
  );
  const idle = runner.start(['sleep', '1000']);
  // It polls a hundred times a second and still uses little CPU.
  const looking = runner.start(
    python('import time\nprint("looks", flush=True)\nwhile True: time.sleep(0.01)'),
  );
  // Starting Python takes much CPU time, so the measurement begins after that.
  await until(() => looking.observed.lines.length > 0);
  const all = [idle, looking, ...spinning].map(({ observed }) => ({
    observed,
    from: observed.loads.length + 1,
  }));
  await until(() => all.every(({ observed, from }) => observed.loads.length >= from + 3));
  // The median of three values, because the machine may stall during one of them.
  const middle = (figure: 'share' | 'waitedMs') =>
    all.map(({ observed, from }) => {
      const figures = observed.loads.slice(from, from + 3).map((load) => load[figure]);
      return figures.sort((a, b) => a - b)[1];
    });
  const [ofIdle, ofLooking, ...ofSpinning] = middle('share');
  for (const share of ofSpinning) expect(share).toBeGreaterThan(0.9);
  expect(middle('waitedMs')[2]).toBeGreaterThan(200);
  expect(ofLooking).toBeLessThan(0.9);
  expect(ofIdle).toBeLessThan(0.05);
});

test('the spinning thread of a program gets a low priority, and its other threads do not', async () => {
  const spins =
    'import threading, time\n' +
    'idle = threading.Thread(target=time.sleep, args=[99]); idle.start()\n' +
    'print(idle.native_id, threading.get_native_id(), flush=True)\nwhile True: pass';
  const { observed } = runner.start(python(spins));
  await until(() => observed.lines.length > 0);
  const [idle, spinning] = (observed.texts[0] ?? '').split(' ').map(Number);
  await until(() => getPriority(spinning) === 15);
  expect(getPriority(idle)).toBe(Math.min(19, getPriority() + 5));
});

test('a program whose threads take turns in spinning counts as a tenth of a processor', async () => {
  const spins =
    'import threading\ndef spin():\n  while True: pass\n' +
    'for _ in range(6): threading.Thread(target=spin).start()\nprint("up", flush=True)';
  runner.start(python(spins));
  await until(() => runner.supervisor.usage.processors === 0.1);
  expect(runner.supervisor.usage.nodes).toBe(1);
});

test.runIf(existsSync('/proc/self/autogroup'))(
  'the session of a program has a low priority only while the program spins',
  async () => {
    const spins = 'trap "exec sleep 99" USR1; echo $$; while :; do :; done';
    const { observed } = runner.start(shell(spins));
    await until(() => observed.lines.length > 0);
    const pid = Number(observed.texts[0]);
    const session = () => readFileSync(`/proc/${pid}/autogroup`, 'latin1');
    await until(() => session().endsWith('nice 10\n'));
    process.kill(pid, 'SIGUSR1');
    await until(() => session().endsWith('nice 0\n'));
  },
);

test('exceeding a limit ends the program, and the limit is reported', async () => {
  const manyProcesses = 'for i in 1 2 3 4 5 6 7 8 9; do sleep 99 & done; wait';
  const manyFiles = 'i=0; while :; do i=$((i+1)); head -c 1000000 /dev/zero >f$i; sleep 0.02; done';
  const muchMemory = 'import time; kept = b"x" * 400_000_000; time.sleep(99)';
  // Only one limit is low in each case. On a slow machine, a program could otherwise reach a second
  // one first: filling 400 MB can take a second of CPU time.
  const violations: [string, Partial<Limits>, string[]][] = [
    ['more than 256 MiB of memory', { memory: 256 }, python(muchMemory)],
    ['more than 8 processes', { processes: 8 }, shell(manyProcesses)],
    ['more than 8 MiB written', { disk: 8 }, shell(manyFiles)],
    ['more than 1 seconds of processor time', { 'cpu-seconds': 1 }, node('for (;;);')],
  ];
  for (const [limitText, limit, command] of violations) {
    const { program, observed } = runner.start(command, {
      limits: { ...generousLimits, ...limit },
    });
    await program.exited;
    expect(observed.exceededLimits).toEqual([limitText]);
    expect(runner.remainingPids).toEqual([]);
  }
});

test('one file cannot fill the disk, however fast it grows', async () => {
  const limits = { ...generousLimits, disk: 8 };
  const fills = shell('exec cat /dev/zero >full');
  const { program, observed } = runner.start(fills, { limits, folder: runner.folder });
  await program.exited;
  expect(observed.exceededLimits).toEqual(['more than 8 MiB written']);
  expect(statSync(join(runner.folder, 'full')).size).toBeLessThan(10 * 1_048_576);
});

test('data in a shared folder is divided between its nodes', async () => {
  const limits = { ...generousLimits, disk: 8 };
  const folder = mkdtempSync(join(runner.folder, 'common-'));
  const nodes = [1, 2, 3].map((n) =>
    runner.start(shell(`sleep 1; head -c 6000000 /dev/zero >f${n}; sleep 60`), { limits, folder }),
  );
  // Together they have written 18 MB when the disk is measured again.
  await until(() => readdirSync(folder).length === 3);
  const counts = nodes.map(({ observed }) => observed.loads.length);
  await until(() =>
    nodes.every(({ observed }, at) => observed.loads.length > (counts[at] ?? 0) + 2),
  );
  expect(nodes.flatMap(({ observed }) => observed.exceededLimits)).toEqual([]);
});

test('frequent events do not delay the supervision', async () => {
  const { program, observed } = runner.start(['sleep', '60']);
  const activity = setInterval(() => program.resume(), 50);
  await until(() => observed.loads.length > 0);
  clearInterval(activity);
});

test('a fork bomb is stopped, even across sessions', async () => {
  // Eight generations are 256 processes, so the bomb stays small even if the lab fails to stop it.
  const bomb =
    'import os, time\nfor _ in range(8):\n  os.fork()\n  try: os.setsid()\n' +
    '  except OSError: pass\ntime.sleep(20)';
  const { program, observed } = runner.start(python(bomb));
  await program.exited;
  expect(observed.exceededLimits).toEqual(['more than 32 processes']);
  expect(runner.remainingPids).toEqual([]);
});

test('a hundred megabytes of output fill neither memory nor disk', async () => {
  const before = process.memoryUsage().rss;
  const { program, observed } = runner.start(
    shell('echo first; head -c 100M /dev/zero; echo; echo last'),
  );
  await program.exited;
  expect(observed.texts[0]).toBe('first');
  expect(observed.texts).toContain('last');
  expect(program.skippedBytes).toBeGreaterThan(100_000_000);
  expect(process.memoryUsage().rss - before).toBeLessThan(100_000_000);
  expect(runner.output.length).toBeLessThan(100_000);
});

test('endless output is stored in a few lines, and does not delay other programs', async () => {
  const { program, observed } = runner.start(python('while True: print("Invalid choice, again")'));
  await until(() => observed.lines.length > 0);
  const output = join(runner.folder, 'other.txt');
  const other = runner.start(shell('read line; echo "heard $line"'), { output });
  other.program.type('you');
  await other.program.exited;
  expect(other.observed.texts).toEqual(['heard you']);
  await program.end();
  expect(observed.lines.length).toBeLessThan(100);
  expect(program.skippedBytes).toBe(0);
  expect(runner.output).toMatch(
    /^Invalid choice, again\n\[the last line was repeated \d{4,} times\]\n/,
  );
});

test("the environment contains no secrets, and the adapter's variables override it", async () => {
  vi.stubEnv('GRADER_TOKEN', 'x');
  vi.stubEnv('HEARSAY_PORT', '1');
  // A program could write its own grade into this file of GitHub Actions.
  vi.stubEnv('GITHUB_OUTPUT', '/tmp/output');
  const environment = programEnvironment({ PORT: '6001', PYTHONUNBUFFERED: '' }, ['/lent']);
  const { observed, program } = runner.start(['env'], { environment });
  await program.exited;
  const variables = observed.texts.filter((text) =>
    /^(PORT|PYTHONUN.*|.*TOKEN|HEARSAY_P.*|GITHUB_.*)=/.test(text),
  );
  expect(variables.sort()).toEqual(['PORT=6001', 'PYTHONUNBUFFERED=']);
  expect(observed.texts.find((text) => text.startsWith('PATH='))).toMatch(/^PATH=\/lent:./);
});

function stateOf(pid: number): string {
  return readFileSync(`/proc/${pid}/stat`, 'latin1').replace(/^.*\) /s, '')[0] ?? '';
}

function isAlive(pid: number): boolean {
  try {
    return !/[ZX]/.test(stateOf(pid));
  } catch {
    return false;
  }
}
