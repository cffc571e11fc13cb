import { closeSync, openSync } from 'node:fs';
import { getPriority } from 'node:os';
import { expect, test } from 'vitest';
import { Program } from '../../../../../test/kit/programs.js';
import {
  hasProcessTable,
  lowerPriority,
  processIds,
  readProcess,
} from '../../../src/program/sandbox/process-table.js';

test.runIf(hasProcessTable)('lowerPriority reduces the priority of a process', () => {
  const { pid = 0 } = new Program(['sleep', '30']).child;
  lowerPriority(pid);
  expect(getPriority(pid)).toBeGreaterThan(getPriority());
  // The process does not exist, which must not cause an error.
  lowerPriority(2 ** 22 + 1);
});

test.runIf(hasProcessTable)('processes are found even if no more files can be opened', () => {
  const files: number[] = [];
  try {
    for (;;) files.push(openSync('/dev/null', 'r'));
  } catch {
    expect(processIds()).toContain(process.pid);
    expect(readProcess(process.pid)?.pid).toBe(process.pid);
  } finally {
    for (const file of files) closeSync(file);
  }
});
