/** A machine that cannot start more processes, because too many are running. */
import type { SpawnOptions } from 'node:child_process';
import { afterAll, expect, test, vi } from 'vitest';
import { ScenarioRunner } from './scenario-runner.js';

vi.mock('node:child_process', async (importOriginal) => {
  const real = await importOriginal<typeof import('node:child_process')>();
  // A missing folder causes the same kind of error, and is easier to create.
  const spawn = (command: string, words: string[], options: SpawnOptions) => {
    const isNode = String(options.cwd).endsWith('seed-1');
    return real.spawn(command, words, { ...options, ...(isNode ? { cwd: '/nowhere' } : {}) });
  };
  return { ...real, spawn };
});

const runner = new ScenarioRunner();
afterAll(() => runner.close());

test('the program is not blamed if the machine cannot start a process', async () => {
  const steps = [{ start: 'seeds' }, { expect: 'keeps-running' }];
  await expect(runner.run({ files: { 'seed.js': '' }, steps })).rejects.toThrow(
    /^no process could be started for seed 1; it had printed: spawn /,
  );
});
