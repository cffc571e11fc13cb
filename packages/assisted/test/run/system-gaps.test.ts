/** A scenario is skipped only if it needs something that the system lacks. */

import { Random } from '@hearsay/common/random';
import { RunPorts } from '@hearsay/runtime/ports/run-ports';
import { system } from '@hearsay/runtime/system/system';
import { beforeEach, expect, test, vi } from 'vitest';
import { adapterSchema } from '../../src/adapters/adapter.js';
import { scenarioSchema } from '../../src/run/scenario/scenario.js';
import { reasonToSkip } from '../../src/run/system-gaps.js';

const machine = vi.hoisted(() => ({ listsSockets: true, hasOwnIps: true }));

vi.mock('@hearsay/runtime/system/socket-table', () => ({
  canListSockets: async () => machine.listsSockets,
}));
vi.mock('@hearsay/runtime/ports/port-state', () => ({
  portState: async ({ ip }: { ip: string }) =>
    machine.hasOwnIps || ip === '127.0.0.1' ? 'free' : 'not-here',
}));

beforeEach(() => {
  Object.assign(machine, { listsSockets: true, hasOwnIps: true });
  Object.assign(system, { labNodesMax: 40, canSuspend: true, hasProc: true, hasUnixTools: true });
});

function reasonFor({ adapter = {}, steps = [] as object[], peers = 3, runsPing = false } = {}) {
  const program = { name: 'A program', seed: { run: 'seed' }, peer: { run: 'peer' }, ...adapter };
  const scenario = {
    title: 'A scenario',
    network: { seeds: 3, peers },
    steps: [{ start: 'everything' }, ...steps],
  };
  return reasonToSkip(adapterSchema.parse(program), scenarioSchema.parse(scenario), runsPing);
}

test('a network may have labNodesMax nodes, and not one more', async () => {
  expect(await reasonFor({ peers: 37 })).toBeUndefined();
  expect(await reasonFor({ peers: 38 })).toContain('40 nodes');
});

const kill = { steps: [{ kill: 'peer 1' }] };

test.each([
  ['canSuspend', { steps: [{ stop: 'peer 1' }] }, 'freeze'],
  ['hasProc', { adapter: { 'chooses-ports': true } }, 'which port'],
  ['hasUnixTools', { ...kill, runsPing: true }, 'ping'],
])('without %s, only a run that needs it is skipped', async (ability, needs, reason) => {
  expect(await reasonFor(needs)).toBeUndefined();
  Object.assign(system, { [ability]: false });
  expect(await reasonFor(needs)).toContain(reason);
  for (const other of [kill, { runsPing: true }]) expect(await reasonFor(other)).toBeUndefined();
});

test('without a list of sockets, every run is skipped', async () => {
  machine.listsSockets = false;
  expect(await reasonFor()).toContain('netstat');
});

test('with one loopback IP, a run that needs more is skipped, and gets no ports', async () => {
  const needs = { adapter: { 'own-ips': true } };
  expect(await reasonFor(needs)).toBeUndefined();
  machine.hasOwnIps = false;
  expect(await reasonFor(needs)).toContain('loopback IP');
  expect(await reasonFor()).toBeUndefined();
  expect(await RunPorts.claim(['a', 'b'], new Random(1), { ownIps: true })).toMatchObject({
    error: expect.stringContaining('127.0.2.2'),
  });
});
