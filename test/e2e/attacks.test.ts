/**
 * Networks of real processes under two attacks at a time, each of which once harmed a network. The
 * peers must go on gossiping, a new peer must join, and no live peer may be removed. The logs must
 * also show that the attacks took place.
 *
 * @module-tag alone
 */
import { statSync } from 'node:fs';
import { constants, setPriority } from 'node:os';
import { fileURLToPath } from 'node:url';
import type { RecordOf } from '@hearsay/common/log/records';
import type { NodeProcess } from '@hearsay/lab/cluster/processes/node-process';
import { expect, test } from 'vitest';
import { Program } from '../kit/programs.js';
import { RealNetwork } from './real-network.js';

const script = fileURLToPath(new URL('../attack/attack.js', import.meta.url));
// A peer of a loaded machine has four liveness intervals to answer.
const peerFlags = [
  '--gossip-interval',
  '500ms',
  '--liveness-interval',
  '1s',
  '--gossip-count',
  '0',
];
const status = ['--status-interval', '500ms'];
/** The seed probes its peers often, so that it would notice one that does not answer. */
const seedFlags = [...status, '--probe-interval', '1s'];
/** Messages that each peer makes before a new one joins: two seconds. */
const messagesEach = 4;
/** Bytes of a log after an attack; without limits it grows to fifty million. */
const logBytesMax = 12_000_000;

type SeedStatus = RecordOf<'seed-status'>;
type PeerStatus = RecordOf<'peer-status'>;

let network: RealNetwork;
const attackers: Program[] = [];

/** Starts an attack, and waits until it has begun. It ends with this process. */
async function startAttack(kind: string, targets: readonly NodeProcess[]): Promise<void> {
  const addresses = (nodes: readonly NodeProcess[]) => nodes.map(({ address }) => address);
  const line = [script, kind, ...addresses(targets), '--', ...addresses(network.peers)];
  const attacker = new Program([process.execPath, ...line]);
  attackers.push(attacker);
  // Real attackers use other machines.
  setPriority(attacker.child.pid as number, constants.priority.PRIORITY_BELOW_NORMAL);
  await attacker.printed();
}

function seeds(is: (status: SeedStatus) => boolean): boolean {
  return network.seeds.some((seed) => network.records(seed, 'seed-status').some(is));
}

function peers(is: (status: PeerStatus) => boolean): boolean {
  return network.peers.some((peer) => network.records(peer, 'peer-status').some(is));
}

function refusedAsNeighbor(why: string): boolean {
  return network.peers.some((peer) =>
    network.records(peer, 'neighbor-refused').some(({ reason }) => reason === why),
  );
}

function lost(why: string): boolean {
  return network.peers.some((peer) =>
    network.records(peer, 'neighbor-lost').some(({ reason }) => reason === why),
  );
}

interface Attack {
  readonly kind: string;
  readonly on: 'one peer' | 'all peers' | 'one seed' | 'all seeds';
  /** Whether the logs show the attack. */
  readonly isVisible: () => boolean;
}

const attacks: readonly Attack[] = [
  { kind: 'gossip', on: 'one peer', isVisible: () => peers(({ refused }) => refused > 10_000) },
  { kind: 'pouring', on: 'one peer', isVisible: () => peers(({ refused }) => refused > 10_000) },
  { kind: 'knocking', on: 'one peer', isVisible: () => peers(({ dropped }) => dropped > 10_000) },
  { kind: 'made-up-names', on: 'all peers', isVisible: () => refusedAsNeighbor('full') },
  { kind: 'bare-requests', on: 'all peers', isVisible: () => refusedAsNeighbor('duplicate') },
  {
    kind: 'dead-reports',
    on: 'one seed',
    isVisible: () => seeds(({ reports }) => reports > 10_000),
  },
  { kind: 'refreshes', on: 'one seed', isVisible: () => seeds(({ dropped }) => dropped > 1_000) },
  {
    kind: 'silent-peers',
    on: 'all seeds',
    isVisible: () => seeds(({ unlistedCount }) => unlistedCount > 100),
  },
  {
    kind: 'impostor',
    on: 'all seeds',
    isVisible: () => seeds(({ registrations }) => registrations > 100),
  },
  { kind: 'flapping', on: 'all seeds', isVisible: () => lost('closed before it answered') },
];
const [onPeers, onSeeds] = [attacks.slice(0, 5), attacks.slice(5)];
const pairs = onPeers.map((one, index) => ({ one, other: onSeeds[index] as Attack }));

test.each(pairs)(
  'attacks by $one.kind on $one.on and by $other.kind on $other.on harm no peer',
  async ({ one, other }) => {
    const pair = [one, other];
    network = new RealNetwork();
    await network.startSeeds(2, seedFlags);
    const first = await network.startPeers(4, [...peerFlags, ...status, '--quiet']);
    await network.untilFormed(first, 3);

    const startedMs = Date.now();
    for (const { kind, on } of pair) {
      const nodes = on.includes('peer') ? first : network.seeds;
      await startAttack(kind, on.startsWith('one') ? nodes.slice(0, 1) : nodes);
    }
    await network.until('all peers go on gossiping, and the logs show the attacks', () => {
      const madeEach = first.map((peer) => network.generatedSince([peer], startedMs).size);
      return Math.min(...madeEach) >= messagesEach && pair.every(({ isVisible }) => isVisible());
    });
    const [newcomer] = (await network.startPeers(1, [...peerFlags, '--quiet'])) as [NodeProcess];
    await network.untilFormed([newcomer], 3);
    await network.until('a new peer receives messages of all during the attacks', () => {
      const authors = new Set(network.received(newcomer).map((message) => message.split(':')[2]));
      return first.every(({ address }) => authors.has(address.split(':')[1]));
    });
    const made = network.generatedSince(first, startedMs);
    for (const { child: attacker } of attackers.splice(0)) {
      expect(attacker.exitCode, 'the attack lasts until now').toBeNull();
      attacker.kill('SIGKILL');
    }

    await network.until('all these messages have reached all peers', () =>
      first.every((peer) => network.hasAll(peer, made)),
    );
    const removed = network.seeds.flatMap((seed) => network.records(seed, 'removed'));
    const living = new Set(network.peers.map(({ address }) => address));
    expect(
      removed.filter(({ peer }) => living.has(peer)),
      'no live peer is removed',
    ).toEqual([]);
    const seedsLost = network.peers.flatMap((peer) =>
      network.entriesOf(peer, 'seed-lost').map(({ wallMs, record }) => {
        return {
          by: peer === newcomer ? 'the newcomer' : 'another',
          at: wallMs - startedMs,
          record,
        };
      }),
    );
    expect(seedsLost, 'no peer loses a seed').toEqual([]);
    for (const node of [...network.seeds, ...network.peers]) {
      expect(node.exit, `${node.address} lives`).toBeUndefined();
      expect(statSync(node.logFile).size, `the log of ${node.address}`).toBeLessThan(logBytesMax);
    }
  },
);
