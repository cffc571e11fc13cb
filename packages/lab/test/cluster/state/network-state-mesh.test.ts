import { expect, test } from 'vitest';
import {
  formatSummary as describeSummary,
  summarizeNetwork,
} from '../../../src/cluster/start/summary.js';
import { addressAt, LoggedNetwork, startMs } from '../logged-network.js';

function formedNetwork(): LoggedNetwork {
  const logged = new LoggedNetwork([], [6001, 6002, 6003]);
  logged.startAndConnect();
  return logged;
}

function stateOf({ network }: LoggedNetwork, port: number): string | undefined {
  const peer = network.peers.get(addressAt(port));
  return peer && network.stateOf(peer);
}

test('a mesh has formed when every peer is connected to every other', () => {
  const logged = new LoggedNetwork([], [6001, 6002, 6003]);
  for (const port of [6001, 6002, 6003]) logged.startPeer(port);
  const connections = [
    ...[[6001, 6002] as const, [6002, 6001] as const, [6002, 6003] as const],
    ...[[6003, 6002] as const, [6003, 6001] as const, [6001, 6003] as const],
  ];
  for (const [port, other] of connections) {
    logged.network.tick(startMs + 500);
    expect(logged.network.formedMs).toBeUndefined();
    logged.connect(400, port, other);
  }
  logged.network.tick(startMs + 600);
  expect(logged.network.formedMs).toBe(startMs + 600);
});

test('a mesh is not settled while a connection is missing', () => {
  const logged = formedNetwork();
  for (const port of [6001, 6002, 6003]) logged.makeMessage(1_100, port, `of ${port}`);
  expect(logged.network.isSettled).toBe(true);
  logged.loseNeighbor(1_200, 6001, 6002, 'connection breaks again and again');
  expect(logged.network.isSettled).toBe(false);
});

test('a killed peer is removed when all others have noticed, and a new peer completes the mesh', () => {
  const logged = formedNetwork();
  const { network } = logged;
  network.recordExit(addressAt(6003), 'killed', startMs + 2_000);
  logged.loseNeighbor(5_000, 6001, 6003);
  expect(stateOf(logged, 6003)).toBe('killed');
  logged.loseNeighbor(5_200, 6002, 6003);
  expect(stateOf(logged, 6003)).toBe('removed');
  const summary = summarizeNetwork(network, startMs, startMs + 6_000, []);
  expect(describeSummary(summary)).toContain(
    '            127.0.0.1:6003 killed: noticed by 2 of 2 neighbors after 3.2 s',
  );
  expect(network.isComplete).toBe(false);
  logged.startPeer(6004);
  for (const port of [6001, 6002]) {
    expect(network.isComplete).toBe(false);
    logged.connect(6_000, port, 6004);
    logged.connect(6_000, 6004, port);
  }
  expect(network.isComplete).toBe(true);
});

test('a dead peer does not have to notice other deaths', () => {
  const logged = formedNetwork();
  logged.network.recordExit(addressAt(6003), 'killed', startMs + 2_000);
  logged.network.recordExit(addressAt(6002), 'killed', startMs + 2_100);
  logged.loseNeighbor(5_000, 6001, 6003);
  expect(stateOf(logged, 6003)).toBe('removed');
});

test('a suspended peer is silent, then removed, and running again after its next log line', () => {
  const logged = formedNetwork();
  logged.write(3_000, 6001, { event: 'strike', neighbor: addressAt(6003), strikes: 1 });
  expect(stateOf(logged, 6003)).toBe('silent');
  logged.loseNeighbor(5_000, 6001, 6003);
  logged.loseNeighbor(5_100, 6002, 6003);
  expect(stateOf(logged, 6003)).toBe('removed');
  logged.write(9_000, 6003, { event: 'woke-late', lateMs: 7_000 });
  expect(stateOf(logged, 6003)).toBe('running');
});

test('an answered ping resets the strikes', () => {
  const logged = formedNetwork();
  logged.write(3_000, 6001, { event: 'strike', neighbor: addressAt(6003), strikes: 1 });
  logged.write(3_500, 6001, { event: 'ping', neighbor: addressAt(6003), ms: 600 });
  expect(stateOf(logged, 6003)).toBe('running');
});

test('a neighbor lost because it has moved does not count as dead', () => {
  const logged = formedNetwork();
  logged.loseNeighbor(2_000, 6001, 6003, 'moved');
  expect(stateOf(logged, 6003)).toBe('running');
  expect(logged.network.deaths).toEqual([]);
});
