import { spawn } from 'node:child_process';
import { once } from 'node:events';
import { expect, test } from 'vitest';
import { ProcessTracker } from '../../../src/program/sandbox/process-tracker.js';

test('a registered process is recognized even without a marker', async () => {
  const tracker = new ProcessTracker();
  const child = spawn('sleep', ['60'], { stdio: 'ignore', env: {}, detached: true });
  await once(child, 'spawn');
  const pid = child.pid as number;
  try {
    tracker.add(pid, 7);
    const found: [number, number][] = [];
    tracker.scan((process, node) => found.push([process.pid, node]));
    expect(found).toEqual([[pid, 7]]);
  } finally {
    child.kill();
  }
});

test('a scan is incomplete while a new process is unidentified', async () => {
  const tracker = new ProcessTracker();
  while (!tracker.scan(() => {}));
  const child = spawn('sleep', ['60'], { stdio: 'ignore', env: {}, detached: true });
  await once(child, 'spawn');
  expect(tracker.scan(() => {})).toBe(false);
  child.kill();
});
