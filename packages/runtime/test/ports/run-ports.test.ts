/** Ports that the system still remembers, as after a program with thousands of connections. */
import { Random } from '@hearsay/common/random';
import { expect, test, vi } from 'vitest';
import { RunPorts } from '../../src/ports/run-ports.js';

const system = vi.hoisted(() => ({ hasForgotten: false }));

vi.mock('../../src/ports/port-state.js', async (importOriginal) => ({
  ...(await importOriginal<object>()),
  connectionPorts: () => new Set(),
  portState: async ({ port }: { port: number }) =>
    port === 0 || system.hasForgotten ? 'free' : 'taken',
}));

vi.mock('node:timers/promises', () => ({
  setTimeout: async () => {
    system.hasForgotten = true;
  },
}));

test('a run waits until ports are free again', async () => {
  const ports = await RunPorts.claim(['seed 1', 'peer 1'], new Random(1));
  expect(ports).toMatchObject({ ok: true });
  expect(system.hasForgotten).toBe(true);
  if (ports.ok) ports.value.release();
});
