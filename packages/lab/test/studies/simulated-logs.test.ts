/**
 * Simulated nodes write the same log lines as real ones, so the live view can read them.
 *
 * @module-tag slow
 */

import { parseLogLine } from '@hearsay/common/log/log-line';
import { parsePlan } from '@hearsay/simulator/plans/plan';
import { SimulationRun } from '@hearsay/simulator/simulation-run';
import { expect, test } from 'vitest';
import { NetworkState } from '../../src/cluster/state/network-state.js';

test('the live view sees the whole network in the log lines of a simulated run', () => {
  const network = new NetworkState(8);
  let nowMs = 0;
  const peer = { gossipIntervalMs: 500, livenessIntervalMs: 1_000, statusIntervalMs: 1_000 };
  const run = new SimulationRun(parsePlan({ forMs: 20_000, peers: 8, peer }), {
    logged: (_, line) => {
      const entry = parseLogLine(line);
      if (!entry.ok) throw new Error(line);
      nowMs = entry.value.wallMs;
      network.apply(entry.value);
      network.tick(nowMs);
    },
  });
  while (!run.isOver) run.advance(1_000);
  network.finish(nowMs);
  expect(network.formedMs).toBeDefined();
  expect(network.totals().made).toBe(run.oracle.messageCount);
  expect(network.totals().received).toBeGreaterThan(0.99 * run.oracle.deliveryCount);
});
