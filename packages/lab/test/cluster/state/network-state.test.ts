import * as fc from 'fast-check';
import { expect, test } from 'vitest';
import { addressAt, LoggedNetwork, startMs } from '../logged-network.js';

const seeds = [5001, 5002];
const peers = [6001, 6002, 6003];

function formedNetwork(): LoggedNetwork {
  const logged = new LoggedNetwork(seeds, peers);
  logged.startAndConnect();
  return logged;
}

function stateOf(logged: LoggedNetwork, port: number): string | undefined {
  const peer = logged.network.peers.get(addressAt(port));
  return peer && logged.network.stateOf(peer);
}

test('a network has formed when all peers are registered, listed and connected', () => {
  const logged = new LoggedNetwork(seeds, peers);
  logged.startAndConnect();
  expect(logged.network.formedMs).toBe(startMs + 1_000);
});

test.each([
  ['a peer is missing', (logged: LoggedNetwork) => logged.network.peers.delete(addressAt(6003))],
  ['one is not listed', unlistPeers],
  ['one has no neighbor', (logged: LoggedNetwork) => isolatePeer(logged, 6003)],
  ['one lacks its seeds', (logged: LoggedNetwork) => restartUnregistered(logged, 6003)],
])('a network has not formed while %s', (_, change) => {
  const logged = formedNetwork();
  logged.network.formedMs = undefined;
  change(logged);
  logged.network.tick(startMs + 2_000);
  expect(logged.network.formedMs).toBeUndefined();
});

function unlistPeers(logged: LoggedNetwork): void {
  logged.network.seeds.get(addressAt(5001))?.open.listed.clear();
}

function isolatePeer(logged: LoggedNetwork, port: number): void {
  for (const other of peers) {
    logged.loseNeighbor(1_500, port, other);
    logged.loseNeighbor(1_500, other, port);
  }
}

function restartUnregistered(logged: LoggedNetwork, port: number): void {
  logged.startPeer(port, { process: 1 });
  logged.connect(1_500, port, 6001);
}

test('a peer that begins a new log file has not restarted', () => {
  const logged = formedNetwork();
  logged.startPeer(6003);
  expect([stateOf(logged, 6003), logged.network.isComplete]).toEqual(['running', true]);
});

test('a seed that has stopped keeps its last list', () => {
  const logged = formedNetwork();
  logged.write(2_000, 5001, { event: 'stopped', reason: 'SIGTERM' });
  expect(logged.network.seeds.get(addressAt(5001))?.open.listed.size).toBe(3);
});

test('status records set the counters, and later events increase them', () => {
  const logged = formedNetwork();
  logged.writeStatus(1_500, 6001, { made: 10, received: 20, duplicates: 30, ml: 30 });
  logged.makeMessage(1_600, 6001, 'a');
  logged.receiveMessage(1_600, 6001, 'b');
  expect(logged.network.peers.get(addressAt(6001))?.counters).toMatchObject({
    made: 11,
    received: 21,
    duplicates: 30,
    messageList: 30,
  });
});

test('a killed peer is shown as killed, then reported, then removed', () => {
  const logged = formedNetwork();
  logged.network.recordExit(addressAt(6003), 'killed', startMs + 2_000);
  expect(stateOf(logged, 6003)).toBe('killed');
  const message = { peer: addressAt(6003), message: 'Dead Node', seeds: seeds.map(addressAt) };
  logged.write(5_000, 6001, { event: 'dead-reported', ...message });
  expect(stateOf(logged, 6003)).toBe('reported');
  const removed = {
    event: 'removed',
    peer: addressAt(6003),
    reason: 'reported',
    listed: 2,
  } as const;
  logged.write(5_100, 5001, removed);
  expect(stateOf(logged, 6003)).toBe('reported');
  logged.write(5_200, 5002, removed);
  expect(stateOf(logged, 6003)).toBe('removed');
  const [death] = logged.network.deaths;
  expect(death && logged.network.removedMs(death)).toBe(startMs + 5_200);
  expect(death?.reportedMs).toBe(startMs + 5_000);
});

test('a dead seed does not have to remove peers', () => {
  const logged = formedNetwork();
  logged.network.recordExit(addressAt(6003), 'killed', startMs + 2_000);
  logged.network.recordExit(addressAt(5002), 'killed', startMs + 2_500);
  logged.write(5_100, 5001, {
    event: 'removed',
    peer: addressAt(6003),
    reason: 'reported',
    listed: 2,
  });
  expect(stateOf(logged, 6003)).toBe('removed');
});

test('a suspended peer is silent, and running again when it answers', () => {
  const logged = formedNetwork();
  logged.write(2_000, 6001, { event: 'strike', neighbor: addressAt(6003), strikes: 2 });
  expect(stateOf(logged, 6003)).toBe('silent');
  expect(logged.network.peers.get(addressAt(6001))?.open.strike.get(addressAt(6003))?.count).toBe(
    2,
  );
  logged.writeStatus(2_500, 6001, { struck: [addressAt(6003)] });
  expect(stateOf(logged, 6003)).toBe('silent');
  logged.writeStatus(3_000, 6001);
  expect(stateOf(logged, 6003)).toBe('running');
});

test('a peer removed while suspended is back after its next log line', () => {
  const logged = formedNetwork();
  for (const seed of seeds) {
    logged.write(5_000, seed, {
      event: 'removed',
      peer: addressAt(6003),
      reason: 'reported',
      listed: 2,
    });
  }
  expect(stateOf(logged, 6003)).toBe('removed');
  logged.write(9_000, 6003, { event: 'woke-late', lateMs: 7_000 });
  expect(stateOf(logged, 6003)).toBe('running');
  expect(logged.network.deaths[0]?.returnedMs).toBe(startMs + 9_000);
});

test('delivery is counted in any order of the log lines', async () => {
  await fc.assert(
    fc.property(fc.shuffledSubarray([0, 1, 2], { minLength: 3 }), (order) => {
      const logged = formedNetwork();
      const lines = [
        () => logged.makeMessage(2_000, 6001, 'a'),
        () => logged.receiveMessage(2_005, 6002, 'a'),
        () => logged.receiveMessage(2_009, 6003, 'a'),
      ];
      for (const line of order) lines[line]?.();
      logged.network.finish(startMs + 4_000);
      expect(logged.network.deliveries.counts).toEqual({
        messages: 1,
        pairs: 2,
        delivered: 2,
        loggedTwice: 0,
      });
    }),
  );
});

test('missing and duplicate receipts are counted', () => {
  const logged = formedNetwork();
  logged.makeMessage(2_000, 6001, 'a');
  logged.receiveMessage(2_005, 6002, 'a');
  logged.receiveMessage(2_006, 6002, 'a');
  logged.makeMessage(2_100, 6003, 'b');
  logged.network.finish(startMs + 4_000);
  // Both receipts of b are missing. 6001 and 6002 have logged nothing since, so they do not count.
  expect(logged.network.deliveries.counts).toMatchObject({
    pairs: 2,
    delivered: 1,
    loggedTwice: 1,
  });
});

test('messages made before the network formed, or just before its end, do not count', () => {
  const logged = formedNetwork();
  logged.makeMessage(900, 6001, 'early');
  logged.makeMessage(3_500, 6001, 'late');
  logged.network.finish(startMs + 4_000);
  expect(logged.network.deliveries.counts.messages).toBe(0);
});

test('dead peers, and peers that joined later, are not expected to receive a message', () => {
  const logged = formedNetwork();
  logged.startPeer(6004);
  logged.makeMessage(2_000, 6001, 'a');
  logged.connect(2_500, 6004, 6001);
  logged.receiveMessage(2_005, 6002, 'a');
  logged.network.recordExit(addressAt(6003), 'killed', startMs + 2_001);
  logged.network.finish(startMs + 4_000);
  expect(logged.network.deliveries.counts).toMatchObject({ pairs: 1, delivered: 1 });
});

test('totals include peers whose rows were dropped', () => {
  const many = Array.from({ length: 20 }, (_, index) => 6_001 + index);
  const logged = new LoggedNetwork(seeds, many);
  logged.startAndConnect();
  for (const peer of many) {
    logged.writeStatus(1_500, peer, { made: 1, received: 2, duplicates: 3, reports: 1 });
    logged.network.recordExit(addressAt(peer), 'killed', startMs + 2_000);
  }
  expect(logged.network.peers.size).toBe(8);
  expect(logged.network.totals()).toEqual({ made: 20, received: 40, duplicates: 60, reports: 20 });
});

test('log lines without a valid address are ignored', () => {
  const logged = formedNetwork();
  const before = logged.network.peers.size;
  const record = { event: 'stopped', reason: '' } as const;
  logged.network.apply({ wallMs: 0, role: 'peer', address: '\x1b[2J', record });
  expect(logged.network.peers.size).toBe(before);
});

test('a network has settled when it has formed and every peer has sent a message', () => {
  const logged = formedNetwork();
  for (const port of peers) {
    expect(logged.network.isSettled).toBe(false);
    logged.makeMessage(1_600, port, `of ${port}`);
  }
  expect(logged.network.isSettled).toBe(true);
  logged.network.formedMs = undefined;
  expect(logged.network.isSettled).toBe(false);
});

test('a death keeps each report and removal at each seed, and when the last neighbor noticed', () => {
  const logged = formedNetwork();
  const { network } = logged;
  const [peer, other] = [addressAt(6003), addressAt(6002)];
  const death = network.recordDeath(peer, 'stopped', startMs + 2_000);
  for (const port of [6001, 6002]) {
    logged.loseNeighbor(port - 3_000, port, 6003);
    const message = `Dead Node:${peer}:1770000000.5:${addressAt(port)}`;
    logged.write(3_010, 5001, { event: 'dead-reported', peer, message });
    logged.write(port - 2_900, 5001, { event: 'removed', peer, reason: 'reported', listed: 2 });
  }
  logged.write(4_000, 5002, { event: 'removed', peer: other, reason: 'silent', listed: 2 });
  expect(death).toMatchObject({
    droppedMs: startMs + 3_002,
    reportCounts: new Map([[addressAt(5001), 2]]),
    removals: new Map([[addressAt(5001), [startMs + 3_101, startMs + 3_102]]]),
  });
  expect(network.removedPeers()).toEqual([peer, other]);
  expect(network.removedPeers(startMs + 3_500)).toEqual([other]);
});

/** Counts the objects that can be reached from a value, and the entries of their collections. */
function sizeOf(value: unknown, seen = new Set<unknown>()): number {
  if (typeof value !== 'object' || value === null || seen.has(value)) return 1;
  seen.add(value);
  const parts = value instanceof Map || value instanceof Set ? [...value] : Object.values(value);
  return parts.reduce((sum: number, part) => sum + sizeOf(part, seen), 1);
}

test('the state stops growing while peers keep joining, gossiping and dying', {
  tags: 'slow',
}, () => {
  const logged = formedNetwork();
  const sizes: number[] = [];
  for (let round = 1; round <= 2_200; round += 1) {
    const [port, ms] = [7_000 + round, 1_000 * round];
    const peer = addressAt(port);
    logged.startPeer(port);
    logged.join(port);
    logged.connect(ms, 6001, port);
    logged.write(ms, 6001, { event: 'ping', neighbor: peer, ms: 1 });
    logged.makeMessage(ms, port, `${round}`);
    logged.receiveMessage(ms, 6001, `${round}`);
    logged.network.recordExit(peer, 'killed', startMs + ms);
    logged.write(ms, 6001, { event: 'strike', neighbor: peer, strikes: 1 });
    logged.loseNeighbor(ms, 6001, port);
    for (const seed of seeds)
      logged.write(ms, seed, { event: 'removed', peer, reason: 'reported', listed: 3 });
    logged.network.tick(startMs + ms);
    if (round % 1_100 === 0) sizes.push(sizeOf(logged.network));
  }
  expect(logged.network.totals().made).toBe(2_200);
  expect(sizes[1]).toBe(sizes[0]);
});

test('only the middle of a chain is the only path between other peers', () => {
  const logged = formedNetwork();
  const onlyPaths = () => peers.filter((port) => logged.network.isOnlyPath(addressAt(port)));
  expect(onlyPaths()).toEqual([]);
  logged.loseNeighbor(1_200, 6002, 6003, 'surplus');
  logged.loseNeighbor(1_200, 6003, 6002, 'surplus');
  expect(onlyPaths()).toEqual([6001]);
});
