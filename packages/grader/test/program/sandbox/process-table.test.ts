import { spawn } from 'node:child_process';
import { closeSync, openSync } from 'node:fs';
import { getPriority } from 'node:os';
import { expect, test } from 'vitest';
import {
  hasProcessTable,
  lowerPriority,
  processIds,
  readProcess,
} from '../../../src/program/sandbox/process-table.js';

test.runIf(hasProcessTable)('lowerPriority reduces the priority of a process', () => {
  const child = spawn('sleep', ['30']);
  const { pid = 0 } = child;
  try {
    lowerPriority(pid);
    expect(getPriority(pid)).toBeGreaterThan(getPriority());
  } finally {
    child.kill();
  }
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
