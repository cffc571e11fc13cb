/** Of members that refuse each other for their clocks, exactly the wrong one steps back. */
import { idAt, recordsOf } from '@hearsay/simulator/testing/test-cluster';
import { expect, test } from 'vitest';
import { AgentCluster } from '../helpers/agent-cluster.js';
import { numbered } from '../helpers/stream-cluster.js';

const cases = [2, 3].flatMap((size) =>
  [600_000, -600_000].flatMap((byMs) =>
    ['at the start', 'later'].map((when) => ({ size, byMs, when })),
  ),
);

test.each(cases)('one of $size clocks is off by $byMs ms $when, and is corrected', (given) => {
  const { size, byMs, when } = given;
  const cluster = new AgentCluster({ latencyMs: 20 });
  const ports = numbered(1, size).map(Number);
  for (const port of ports) cluster.wait(1_000).start(port, ports.slice(0, port - 1));
  const ownersOf = (key: string) =>
    ports.filter((port) => cluster.agent(port).useOwners().of(key, {})?.address === idAt(port));
  const check = (unready: number[]) => {
    cluster.wait(5_000);
    expect(ports.filter((port) => cluster.agent(port).whyNotCaughtUp())).toEqual(unready);
    const owners = numbered(1, 30).map((key) => `${ownersOf(key)}`);
    expect(new Set(owners)).toEqual(
      new Set(ports.filter((one) => !unready.includes(one)).map(String)),
    );
  };
  cluster.agent(1).watchMembers();
  const wrong = when === 'later' ? 1 : size;
  if (when === 'later') check([]);
  cluster.peerAt(wrong).clock.jump(byMs);
  check([wrong]);
  cluster.peerAt(wrong).clock.jump(-byMs);
  check([]);
  expect(ports.filter((port) => recordsOf(cluster.peerAt(port), 'not-ready').length)).toEqual([
    wrong,
  ]);
});
