/**
 * One run of `npm run soak` with a suspended peer. documents.test.ts runs one with a killed peer.
 */
import { runSoakOnce } from '@hearsay/lab/cluster/start/soak';
import { beforeEach, expect, test } from 'vitest';
import { scratchFolder } from '../kit/folders.js';

let logDir: string;

beforeEach(() => {
  logDir = scratchFolder();
});

test('A11: every seed that lists a suspended peer removes it, and no other', async () => {
  // A busy machine may be late. The simulator's tests check the time limit, in virtual time.
  const options = { peers: 6, intervalMs: 1_000, how: 'stopped', extraWaitMs: 15_000 } as const;
  const run = await runSoakOnce({ ...options, logDir });
  const { removedAfterMs, wronglyRemoved } = run.ok ? run.value : {};
  expect(removedAfterMs, JSON.stringify(run)).toEqual(expect.any(Number));
  expect(wronglyRemoved, JSON.stringify(run)).toEqual([]);
});
