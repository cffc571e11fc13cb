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
    ports.filter(
      (port) => cluster.agent(port).useOwners().of(key, { tags: {} })?.address === idAt(port),
    );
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

/** Peer 1 is the oldest, and has only peer 2 as its neighbor. */
function lineWithClockAhead(wrong: number, size = 3) {
  const cluster = new AgentCluster({ latencyMs: 20 });
  const ports = numbered(1, size).map(Number);
  for (const port of ports) cluster.wait(1_000).start(port, port === 1 ? [] : [port - 1]);
  cluster.peerAt(wrong).clock.jump(600_000);
  cluster.agent(1).watchMembers();
  const unreadyOf = (some: number[]) => some.filter((port) => cluster.agent(port).whyNotCaughtUp());
  return { cluster: cluster.wait(5_000), unreadyOf };
}

test.each([1, 2])(
  'in a line, the oldest peer steps back only for its own clock (%i is ahead)',
  (wrong) => {
    for (const size of [3, 4])
      expect(lineWithClockAhead(wrong, size).unreadyOf([1, 2])).toEqual([wrong]);
  },
);

test('the older of two clocks counts again when the third member of a line has died', () => {
  const { cluster, unreadyOf } = lineWithClockAhead(1);
  cluster.peerAt(3).kill();
  cluster.wait(30_000);
  expect(unreadyOf([1, 2])).toEqual([2]);
});

test('a member whose clock is behind does not split a line into two sides with a quorum', () => {
  const cluster = new AgentCluster({ latencyMs: 20 });
  const ports = numbered(1, 5).map(Number);
  for (const port of ports) cluster.wait(1_000).start(port, port === 1 ? [] : [port - 1]);
  cluster.peerAt(3).clock.jump(-600_000);
  cluster.agent(1).watchMembers();
  cluster.wait(7_000);
  const ownersOf = (key: string) =>
    ports.filter(
      (port) =>
        cluster.agent(port).useOwners().of(key, { tags: {}, quorum: 3 })?.address === idAt(port),
    );
  expect(Math.max(...numbered(1, 30).map((key) => ownersOf(key).length))).toBe(1);
  expect(ports.filter((port) => cluster.agent(port).whyNotCaughtUp())).toEqual([3]);
  expect(cluster.memberAt(1, 5)).toMatchObject({ status: 'alive' });
});

test('the records that such a member passes on do not count as support for its clock', () => {
  const cluster = new AgentCluster({ latencyMs: 20 });
  for (const port of [1, 2, 3]) cluster.wait(1_000).start(port, port === 1 ? [] : [port - 1]);
  cluster.peerAt(2).clock.jump(-600_000);
  cluster.agent(1).watchMembers();
  expect(cluster.wait(7_000).memberAt(1, 3)).toMatchObject({ status: 'alive' });
  expect(cluster.agent(1).whyNotCaughtUp()).toBeUndefined();
});
