/** The commands of handlers as real processes. */
import { existsSync, readFileSync, writeFileSync } from 'node:fs';
import { join } from 'node:path';
import type { ShellCommand } from '@hearsay/common/node/shell';
import { afterEach, describe, expect, onTestFinished, test, vi } from 'vitest';
import { scratchFolder } from '../../../test/kit/folders.js';
import { readProcess } from '../src/process/process-entry.js';
import { isAlive } from '../src/system/processes.js';
import { systemShell } from '../src/system-shell.js';

function start(text: string, more: Partial<ShellCommand> = {}, wantsMore = true) {
  const printed = { stdout: '', stderr: '' };
  let ended = (_: string | undefined) => {};
  const problem = new Promise<string | undefined>((resolve) => {
    ended = resolve;
  });
  const output = (stream: 'stdout' | 'stderr', bytes: Uint8Array) => {
    printed[stream] += bytes;
    return wantsMore;
  };
  const running = systemShell.start(
    { text, variables: {}, input: Buffer.of(), ...more },
    { output, ended },
  );
  onTestFinished(() => running.abandon());
  /** The process ID that the command prints. */
  const pid = async () => {
    await expect.poll(() => printed.stdout).toMatch(/^\d+\n/);
    const id = Number.parseInt(printed.stdout, 10);
    onTestFinished(() => void (runs(id) && process.kill(id, 'SIGKILL')));
    return id;
  };
  return { running, printed, problem, pid };
}

/** In a container, an orphan may stay a zombie. */
const runs = (pid: number) =>
  isAlive(pid) && (process.platform !== 'linux' || readProcess(pid) !== undefined);

afterEach(() => void vi.unstubAllEnvs());

describe.runIf(process.platform !== 'win32')('with /bin/sh', () => {
  test('input and variables arrive as text, and both streams and the exit code come back', async () => {
    const text = '$(echo no); `echo no` \'"';
    const command = 'cat /dev/stdin; printf %s "$HEARSAY_X" >&2; exit 3';
    const { printed, problem } = start(command, {
      input: Buffer.from(text),
      variables: { HEARSAY_X: text },
    });
    expect([await problem, printed]).toEqual(['exit code 3', { stdout: text, stderr: text }]);
  });

  test('a binary message arrives byte for byte in a private file, which is then removed', async () => {
    const content = Buffer.alloc(2 ** 21, Buffer.from([0, 255, 10, 13, 200]));
    const copy = join(scratchFolder(), 'copy');
    const file = { variable: 'F', content };
    const { printed, problem } = start(`cp "$F" ${copy}; ls -ld "\${F%/*}"`, { file });
    expect(await problem).toBeUndefined();
    expect(readFileSync(copy).equals(content)).toBe(true);
    expect(printed.stdout).toMatch(/^drwx------/);
    expect(existsSync(printed.stdout.trim().split(' ').at(-1) as string)).toBe(false);
  });

  test('a command inherits no option of the peer, but the folder of control sockets', async () => {
    for (const name of ['PORT', 'MESSAGE_TOPIC', 'CONTROL_DIR']) vi.stubEnv(`HEARSAY_${name}`, '1');
    vi.stubEnv('npm_lifecycle_script', 'peer');
    const { printed, problem } = start('env | grep -E "^(HEARSAY_|npm_lifecycle)"');
    await problem;
    expect(printed.stdout).toBe('HEARSAY_CONTROL_DIR=1\n');
  });

  test('a command need not read its input', async () => {
    expect(await start('true', { input: Buffer.alloc(2 ** 22) }).problem).toBeUndefined();
  });

  test('a missing script, one that is not executable, and a missing folder are named', async () => {
    const script = join(scratchFolder(), 'deploy.sh');
    expect(await start(script).problem).toBe('exit code 127: the command was not found');
    writeFileSync(script, 'true');
    expect(await start(script).problem).toContain('chmod +x');
    vi.stubEnv('TMPDIR', `${script}.d`);
    expect(await start('true').problem).toMatch(/^cannot be started: ENOENT/);
  });

  test('end kills the whole group, also a child that ignores SIGTERM', async () => {
    const { running, problem, pid } = start(`sh -c 'trap "" TERM; echo $$; exec sleep 600' & wait`);
    const child = await pid();
    running.end();
    expect(await problem).toBe('ended by SIGTERM');
    await expect.poll(() => runs(child)).toBe(false);
  });

  test('a command has ended when its shell exits, and its daemon can go on printing', async () => {
    const [go, done] = ['go', 'done'].map((name) => join(scratchFolder(), name)) as [
      string,
      string,
    ];
    const daemon = `until [ -e ${go} ]; do sleep 0.02; done; seq 200000 && seq 9 >&2 && >${done}`;
    const { running, problem, pid } = start(`(${daemon}) & echo $!`);
    await pid();
    expect(await problem).toBeUndefined();
    running.end();
    writeFileSync(go, '');
    await expect.poll(() => existsSync(done)).toBe(true);
  });

  test('a command that floods runs to its end, without this process reading the flood', async () => {
    const { printed, problem } = start('head -c 50000000 /dev/zero', {}, false);
    expect(await problem).toBeUndefined();
    expect(printed.stdout.length).toBeLessThanOrEqual(65_536);
  });

  test('abandon ends the group without waiting', async () => {
    const { running, pid } = start('sleep 600 & echo $!; wait');
    const child = await pid();
    running.abandon();
    await expect.poll(() => runs(child)).toBe(false);
  });
});
