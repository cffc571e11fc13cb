/** The frame of a command: where its output goes, and how it ends. */
import { afterEach, beforeEach, expect, test, vi } from 'vitest';
import { command, type Job, jsonOption } from '../../src/cli/command.js';
import { UsageError } from '../../src/cli/usage-error.js';

const program = { name: 'lab try', summary: 'Tries.', examples: {}, options: { json: jsonOption } };

async function run(job: Job<typeof program.options>, ...words: string[]) {
  const output = { stdout: '', stderr: '' };
  for (const name of ['stdout', 'stderr'] as const) {
    vi.spyOn(process[name], 'write').mockImplementation((text) => {
      output[name] += text;
      return true;
    });
  }
  const code = await command(program, job, 'lab').run(words);
  return { code, ...output };
}

// An interrupt sets a timer that would end this process.
beforeEach(() => {
  vi.useFakeTimers({ toFake: ['setTimeout'] });
});

afterEach(() => {
  vi.useRealTimers();
  vi.restoreAllMocks();
});

test('with --json, stdout has only the JSON, in which no character controls a terminal', async () => {
  const job: Job<typeof program.options> = async (_, cli) => {
    cli.print(['text']);
    cli.printJson({ name: '\u009b' });
    cli.tell('a warning');
    return 1;
  };
  expect(await run(job)).toEqual({ code: 1, stdout: 'text\n', stderr: 'lab: a warning\n' });
  expect(await run(job, '--json')).toEqual({
    code: 1,
    stdout: '{"name":"\\u009b"}\n',
    stderr: 'text\nlab: a warning\n',
  });
});

test.each([
  [new UsageError('no such folder'), 'lab: no such folder\n'],
  [new UsageError('a.yaml:3: no such key', true), 'a.yaml:3: no such key\n'],
])('a usage error is printed and gives exit code 2 (%s)', async (error, stderr) => {
  expect(await run(() => Promise.reject(error))).toEqual({ code: 2, stdout: '', stderr });
});

test('a bug is not hidden, and the cleanups still run, the last one first', async () => {
  const cleaned: string[] = [];
  const running = run(async (_, cli) => {
    cli.atEnd(() => cleaned.push('first'));
    cli.atEnd(() => cleaned.push('second'));
    throw new TypeError('a bug');
  });
  await expect(running).rejects.toThrow('a bug');
  expect(cleaned).toEqual(['second', 'first']);
});

test('Ctrl-C aborts the signal and gives exit code 130, and no listener remains', async () => {
  const listeners = process.listenerCount('SIGINT');
  const { code } = await run(async (_, cli) => {
    const signal = cli.catchInterrupt();
    process.listeners('SIGINT').at(-1)?.('SIGINT');
    expect(signal.aborted).toBe(true);
    return 0;
  });
  expect(code).toBe(130);
  expect(process.listenerCount('SIGINT')).toBe(listeners);
});

test('for a server, Ctrl-C is the normal end', async () => {
  const { code } = await run(async (_, cli) => {
    const ended = cli.untilInterrupt();
    process.listeners('SIGINT').at(-1)?.('SIGINT');
    await ended;
    return 0;
  });
  expect(code).toBe(0);
});
