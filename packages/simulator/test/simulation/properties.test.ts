/** Every property can fail: deliberate defects are found under its name. */
import { LIMITS } from '@hearsay/common/limits';
import type { LogRecord } from '@hearsay/common/log/records';
import type { Member } from '@hearsay/simulator/cluster/cluster-member';
import { type PlanInput, parsePlan } from '@hearsay/simulator/plans/plan';
import { type Property, properties } from '@hearsay/simulator/properties/properties';
import { unmetProperties } from '@hearsay/simulator/properties/recovery-checks';
import { SimulationRun } from '@hearsay/simulator/simulation-run';
import { expect, test } from 'vitest';

/** A network that has formed, in which a test can add false records. */
class FormedNetwork {
  readonly run: SimulationRun;

  constructor(network: PlanInput['network'] = {}) {
    const peer = { livenessIntervalMs: 1_000, gossipIntervalMs: 500 };
    this.run = new SimulationRun(parsePlan({ peers: 6, peer, network }));
    this.run.advance(3_000);
    expect(this.run.breaches).toEqual([]);
  }

  member(name: string): Member {
    return this.run.cluster.memberNamed(name);
  }

  record(name: string, record: LogRecord): void {
    const { role, id } = this.member(name);
    const entry = { wallMs: 0, role, address: id, record };
    this.run.safetyChecker.recorded(this.member(name), entry);
  }

  get brokenProperties(): Property[] {
    return this.run.breaches.map(({ property }) => property);
  }
}

const receipt = (message: string) =>
  ({ event: 'gossip-received', message, hash: '', from: '127.0.0.1:6002' }) as const;
const made = { event: 'gossip-made', message: 'm', hash: '', neighbors: 1 } as const;

function remove(formed: FormedNetwork, name: string): void {
  const peer = formed.member(name).id;
  formed.record('seed 1', { event: 'removed', peer, reason: 'reported', listed: 5 });
}

const breakingActions: Partial<Record<Property, (formed: FormedNetwork) => void>> = {
  'delivered-once': (formed) => {
    formed.record('peer 2', made);
    formed.record('peer 1', receipt('m'));
    expect(formed.brokenProperties).toEqual([]);
    formed.record('peer 1', receipt('m'));
  },
  'delivered-if-made': (formed) => formed.record('peer 1', receipt('never said')),
  'removed-if-unreachable': (formed) => remove(formed, 'peer 3'),
  'within-bounds': (formed) => {
    const { instance } = formed.member('peer 1');
    const status = instance?.node.status() as LogRecord & { event: 'peer-status' };
    const neighbors = Array.from({ length: 65 }, (_, n) => `127.0.0.1:${7_000 + n}`);
    formed.record('peer 1', { ...status, neighbors: neighbors.slice(1) });
    expect(formed.brokenProperties).toEqual([]);
    formed.record('peer 1', { ...status, neighbors });
    // A status names only the first peers of a long list.
    const seed = formed.member('seed 1').instance?.node.status() as LogRecord & {
      event: 'seed-status';
    };
    formed.record('seed 1', { ...seed, listed: LIMITS.peersMax + 1 });
    expect(formed.brokenProperties).toEqual(['within-bounds', 'within-bounds']);
  },
  'not-itself': (formed) =>
    formed.record('peer 1', { event: 'union', peers: [formed.member('peer 1').id] }),
};

test.each(Object.entries(breakingActions))(
  'a violation of %s is found',
  (property, breakProperty) => {
    const formed = new FormedNetwork();
    breakProperty(formed);
    expect(new Set(formed.brokenProperties)).toEqual(new Set([property]));
    expect(formed.run.breaches[0]).toMatchObject({ atMs: 3_000 });
  },
);

test('removed-if-unreachable allows a removal only after a delay between the seed and that peer', () => {
  // One packet in fifty is lost, but none between this seed and a peer.
  const formed = new FormedNetwork({ loss: 0.02, latencyMs: { kind: 'exponential', mean: 5 } });
  for (const { name } of formed.run.cluster.peers) remove(formed, name);
  expect(formed.brokenProperties).toHaveLength(6);
  const slow = new FormedNetwork({ latencyMs: [150, 200] });
  remove(slow, 'peer 3');
  expect(slow.brokenProperties).toEqual([]);
});

test('once-a-link finds a peer that sends a message twice', () => {
  const formed = new FormedNetwork();
  const node = formed.member('peer 1').instance?.node as unknown as {
    neighbors: { list(): Iterable<{ send(text: string): void }> };
  };
  const [neighbor] = node.neighbors.list();
  neighbor?.send('1769938203.000:127.0.0.1:6002:GOSSIP99');
  neighbor?.send('1769938203.000:127.0.0.1:6003:GOSSIP98');
  expect(formed.brokenProperties).toEqual([]);
  neighbor?.send('1769938203.000:127.0.0.1:6002:GOSSIP99');
  expect(formed.brokenProperties).toEqual(['once-a-link']);
});

test('never-throws finds a node that throws an error', () => {
  const formed = new FormedNetwork();
  const node = formed.member('peer 1').instance?.node as { wake(): void };
  node.wake = () => {
    throw new Error('out of order');
  };
  formed.run.advance(10_000);
  expect(formed.brokenProperties).toEqual(['never-throws']);
  expect(formed.run.breaches[0]?.found).toContain('out of order');
  expect(formed.run.isOver).toBe(true);
});

test('connected and registered do not hold while a network is split', { tags: 'slow' }, () => {
  const names = (from: number, to: number) =>
    Array.from({ length: to - from + 1 }, (_, n) => `peer ${from + n}`);
  const run = new SimulationRun(
    parsePlan({
      peers: 8,
      forMs: 60_000,
      peer: { livenessIntervalMs: 1_000 },
      faults: [
        {
          kind: 'cut',
          atMs: 5_000,
          forMs: 40_000,
          from: ['seed 1', ...names(1, 4)],
          to: ['seed 2', 'seed 3', ...names(5, 8)],
        },
      ],
    }),
  );
  run.advance(4_900);
  expect([...unmetProperties(run.cluster)]).toEqual([]);
  run.advance(30_000);
  const unmet = new Set([...unmetProperties(run.cluster)].map(({ property }) => property));
  expect(unmet).toEqual(new Set(['connected', 'registered']));
  while (!run.isOver) run.advance(1_000);
  expect(run.breaches).toEqual([]);
});

test('lists-true does not hold while a seed lists a dead peer', () => {
  const formed = new FormedNetwork();
  formed.member('peer 4').instance?.kill('ended');
  const [unmet] = unmetProperties(formed.run.cluster);
  expect(unmet?.property).toBe('lists-true');
  expect(unmet?.members.map(({ name }) => name)).toContain('peer 4');
});

test('reaches-all finds a peer that the final messages do not reach', () => {
  const run = new SimulationRun(parsePlan({ peers: 6, forMs: 5_000 }));
  run.advance(4_000);
  const { peers } = run.cluster;
  // One peer ignores gossip, while everything else works.
  const node = peers[5]?.instance?.node as unknown as { gossip: { receive(): void } };
  node.gossip.receive = () => {};
  while (!run.isOver) run.advance(10_000);
  expect(run.breaches.map(({ property, nodes }) => [property, nodes])).toEqual([
    ['reaches-all', ['peer 6 (127.0.0.1:6006)']],
  ]);
});

test.each([
  [false, ['nothing-lost']],
  [true, []],
])(
  'nothing-lost finds missed messages, unless the peer repairs them (repairs: %s)',
  { tags: 'slow' },
  (repairs, broken) => {
    const peer = { livenessIntervalMs: 1_000, gossipIntervalMs: 1_000, gossipCount: 0 };
    const run = new SimulationRun(parsePlan({ peers: 6, forMs: 30_000, peer }));
    run.advance(15_000);
    const node = run.cluster.peers[5]?.instance?.node as unknown as {
      gossip: { receive?: () => void };
      repair: { requestMissing?: () => void };
    };
    node.gossip.receive = () => {};
    if (!repairs) node.repair.requestMissing = () => {};
    run.advance(3_000);
    // Restores the method of the class.
    delete node.gossip.receive;
    while (!run.isOver) run.advance(10_000);
    expect(run.breaches.map(({ property }) => property)).toEqual(broken);
  },
);

test('every property has a test that violates it', () => {
  const others = ['once-a-link', 'never-throws', 'connected', 'registered', 'lists-true'];
  const late = ['nothing-lost', 'reaches-all'];
  // Tested in file-sharing.test.ts.
  const ofFiles = ['file-as-given', 'search-once', 'no-flood', 'file-arrives'];
  // Tested in majority.test.ts.
  const ofVotes = ['majority-signed', 'votes-true', 'minority-waits', 'steps-rise'];
  // Tested in agent.test.ts.
  const ofAgent = ['delivered-if-wanted', 'answers-true', 'members-agree', 'agent-reaches-all'];
  const ofStreams = ['in-order-or-gap', 'no-needless-gap', 'nothing-unreported'];
  // Tested in lan.test.ts.
  const ofLan = ['dead-if-unreachable', 'no-flapping', 'strangers-stay-out', 'last-event-true'];
  // Tested in maps.test.ts.
  const ofMaps = ['maps-agree', 'deleted-stays-deleted', 'ephemeral-if-held', 'last-writer-wins'];
  const tested = new Set([
    ...Object.keys(breakingActions),
    ...others,
    ...late,
    ...ofFiles,
    ...ofVotes,
    ...ofAgent,
    ...ofStreams,
    ...ofLan,
    ...ofMaps,
    ...['ready-means-caught-up', 'one-owner'],
    // These are in service-faults.test.ts.
    ...['handed-over', 'closes-in-time', 'gaps-true', 'calls-succeed', 'in-time'],
    // These are in subscriptions.test.ts.
    ...['begins-at-call', 'no-needless-resend'],
    // These are in excuses.test.ts.
    ...['arrives-in-time', 'history-owed'],
    // These are in readers.test.ts.
    ...['reader-loses-nothing', 'readers-go-on', 'slows-own-topics'],
  ]);
  expect(tested).toEqual(new Set(Object.keys(properties)));
});
