/** When a peer that joins through a host name is ready, as behind a headless service. */
import { failure } from '@hearsay/common/result';
import { PeerMonitor } from '@hearsay/peer/with-service/peer-monitor';
import { addressAt, TestCluster } from '@hearsay/simulator/testing/test-cluster';
import { expect, test } from 'vitest';

/** Starts a peer at 10.0.0.11, and says after 30 seconds why it is not ready. */
function whyNotReady(prepare: (simulator: TestCluster['simulator']) => void) {
  const cluster = new TestCluster({ ipOf: () => '10.0.0.11' });
  prepare(cluster.simulator);
  const connect = [{ host: 'web', port: 7000, ips: [] }];
  const peer = cluster.startWithoutSeeds(7000, { connect, settings: { overlay: 'mesh' } });
  const monitor = new PeerMonitor();
  monitor.watch(peer.node);
  cluster.simulator.run({ forMs: 30_000 });
  return monitor.whyNotReady();
}

test('a name that does not exist founds no cluster', () => {
  expect(whyNotReady(() => {})).toContain('because web has no address: correct the name, or list');
});

test.each([
  { listsItself: false, isReady: false },
  { listsItself: true, isReady: true },
])(
  'two peers beside a name that does not exist are ready: $isReady',
  ({ listsItself, isReady }) => {
    const cluster = new TestCluster();
    const monitors = [7000, 7001].map((port) => {
      const connect = [{ host: 'wbe', port, ips: [] }, addressAt(14_001 - port)];
      const settings = { overlay: 'mesh', announcesAtStart: true } as const;
      const monitor = new PeerMonitor();
      monitor.watch(cluster.startWithoutSeeds(port, { connect, listsItself, settings }).node);
      return monitor;
    });
    cluster.simulator.run({ forMs: 600_000 });
    expect(monitors.map((one) => one.stats())).toMatchObject(
      Array(2).fill({ ready: isReady, neighbors: 1 }),
    );
  },
);

test('the first pod is ready if the name has only its own IP', () => {
  expect(whyNotReady(({ hostNames }) => hostNames.set('web', ['10.0.0.11']))).toBeUndefined();
});

test('a peer is not ready while the name has another IP that it cannot reach', () => {
  const why = whyNotReady(({ hostNames }) => hostNames.set('web', ['10.0.0.11', '10.0.0.12']));
  expect(why).toContain('cannot connect to a peer that it expects');
});

test('a peer is not ready while the name has only IPs of the other family', () => {
  const why = whyNotReady(({ hostNames }) => hostNames.set('web', ['fd00::12']));
  expect(why).toContain('web has only IPs such as [fd00::12], which cannot be used from 10.0.0.11');
});

test('a peer is ready when a name of the other family changes to its own IP', () => {
  const why = whyNotReady((simulator) => {
    simulator.ipsOf = () => (simulator.nowMs < 10_000 ? ['fd00::12'] : ['10.0.0.11']);
  });
  expect(why).toBeUndefined();
});

test('the first pod stays ready when its name disappears', () => {
  const why = whyNotReady((simulator) => {
    simulator.ipsOf = () => (simulator.nowMs < 10_000 ? ['10.0.0.11'] : []);
  });
  expect(why).toBeUndefined();
});

test('a peer is not ready while the name server fails', () => {
  const why = whyNotReady((simulator) => {
    simulator.resolve = () => failure('EAI_AGAIN');
  });
  expect(why).toContain('the name server has not answered');
});
