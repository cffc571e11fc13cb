import { describe, expect, test } from 'vitest';
import { SeedHarness } from './seed-harness.js';

const one = '127.0.0.1:6001';
const two = '127.0.0.1:6002';
const reporter = '127.0.0.1:6099';

/** A seed with listed peers, whose last answers are old enough for a report to cause a probe. */
function harnessWithPeers(addresses: readonly string[], options = {}) {
  const harness = new SeedHarness(options);
  const peers = addresses.map((address) => harness.join(address));
  harness.run(1_000);
  return { harness, peers };
}

describe('A12: the seed removes a peer that is reported dead and does not answer', () => {
  test('a killed one within a round trip, because its connections are refused', () => {
    const { harness, peers } = harnessWithPeers([one, two]);
    peers[0]?.kill();
    harness.report(one);
    harness.run(20);
    expect(harness.records('removed')).toEqual([
      { event: 'removed', peer: one, reason: 'reported', listed: 1, reporter },
    ]);
    expect(harness.list).toEqual([two]);
  });

  test('a paused one after probeMs and the latency, not before', () => {
    const { harness, peers } = harnessWithPeers([one, two]);
    peers[0]?.pause();
    harness.report(one);
    harness.run(harness.limits.probeMs);
    expect(harness.removals).toEqual([]);
    harness.run(20);
    expect(harness.removals).toEqual([`${one} reported`]);
  });

  test('classicAnswerMs: a paused classic one later, because many classic peers are slow', () => {
    const harness = new SeedHarness();
    const peer = harness.join(one, 'bare');
    harness.run(1_000);
    peer.pause();
    harness.report(one);
    harness.run(harness.limits.classicAnswerMs - 50);
    peer.resume();
    harness.run(1_000);
    expect(harness.refusals).toEqual([`${one} it answers ${reporter}`]);
    peer.pause();
    harness.report(one);
    harness.run(harness.limits.classicAnswerMs + 20);
    expect(harness.removals).toEqual([`${one} reported`]);
  });

  test('one with a wrong answer, because another program uses its port', () => {
    const { harness, peers } = harnessWithPeers([one]);
    if (peers[0] !== undefined) peers[0].answer = () => '220 mail.example ESMTP';
    harness.report(one);
    harness.run(harness.limits.probeMs + 20);
    expect(harness.removals).toEqual([`${one} reported`]);
  });

  test.each([
    ['a line', `Dead Node:${one}:1700000000.5:${reporter}\n`],
    ['bare', `Dead Node:${one}:1700000000.5:${reporter}`],
    ['without the reporter`s port', `Dead Node:${one}:1700000000.5:127.0.0.1\n`],
    ['with whole seconds', `Dead Node:${one}:1700000000:127.0.0.1:6099`],
    ['the oldest form, no port at all', 'Dead Node:127.0.0.1:1700000000.5:127.0.0.1'],
    ['no port of the dead, one of the reporter', `Dead Node:127.0.0.1:1700000000.5:${reporter}`],
  ])('for every form of the report: %s', (_, report) => {
    const { harness, peers } = harnessWithPeers([one]);
    peers[0]?.kill();
    harness.connectAndSend(report);
    harness.run(harness.limits.validTextSilenceMs + 20);
    expect(harness.removals).toEqual([`${one} reported`]);
  });

  test('for a report over the connection of a registration, and one that ends with the stream', () => {
    const { harness, peers } = harnessWithPeers([one, two]);
    peers[0]?.kill();
    peers[1]?.connection?.send(`Dead Node:${one}:1700000000.5:${two}\n`);
    const client = harness.connectAndSend(`Dead Node:${two}:1700000000.5:${reporter}`);
    client.end();
    harness.run(20);
    expect(harness.removals).toEqual([`${one} reported`]);
    expect(harness.refusals).toEqual([`${two} it answers ${reporter}`]);
  });

  test('a removal closes the registration connections, so a living peer registers again', () => {
    const { harness, peers } = harnessWithPeers([one]);
    peers[0]?.stopListening();
    const second = harness.register(one);
    harness.report(one);
    harness.run(20);
    expect([peers[0]?.connection?.ended, second.ended]).toEqual([true, true]);
    harness.join(one);
    expect(harness.list).toEqual([one]);
  });
});

describe('A15: a false report removes no peer', () => {
  test('about a living peer: it stays, and the report is logged with its reporter', () => {
    const { harness, peers } = harnessWithPeers([one, two]);
    const attacker = harness.report(one);
    harness.run(2_000);
    expect(peers[0]?.requests).toHaveLength(2);
    expect(harness.removals).toEqual([]);
    expect(harness.records('report-refused')).toEqual([
      {
        event: 'report-refused',
        peer: one,
        reason: 'it answers',
        reporter,
        from: `127.0.0.1:${attacker.address.port}`,
      },
    ]);
    expect(harness.list).toEqual([one, two]);
  });

  test('without a port: all listed peers at that IP are probed, and only silent ones are removed', () => {
    const three = '127.0.0.1:6003';
    const { harness, peers } = harnessWithPeers([one, two, three, '127.0.0.2:6001', '[::1]:6001']);
    peers[1]?.kill();
    peers[2]?.pause();
    harness.report('127.0.0.1');
    harness.run(1_000);
    expect(harness.removals).toEqual([`${two} reported`, `${three} reported`]);
    expect(harness.refusals).toEqual([]);
    expect(peers.map(({ requests }) => requests.length)).toEqual([2, 1, 1, 1, 1]);
    expect(harness.list).toEqual([one, '127.0.0.2:6001', '[::1]:6001']);
  });

  test('without a port: a new peer at that IP keeps its time to start listening', () => {
    const { harness, peers } = harnessWithPeers([one]);
    const newcomer = harness.register(two, 'bare');
    peers[0]?.kill();
    harness.report('127.0.0.1');
    harness.run(2_000);
    expect(harness.removals).toEqual([`${one} reported`]);
    expect(newcomer.ended).toBe(false);
  });

  test('about a new peer that is not listed yet: the dial-back decides', () => {
    const { harness } = harnessWithPeers([]);
    harness.register(one, 'bare');
    harness.report(one);
    harness.run(5_000);
    expect(harness.removals).toEqual([]);
    expect(harness.refusals).toEqual([`${one} not listed yet ${reporter}`]);
  });

  test.each([
    ['an unknown node', '127.0.0.1:6055'],
    ['the seed itself', '127.0.0.1:5001'],
    ['an IP without peers', '10.1.2.3'],
  ])('about %s: refused without a probe', (_, accused) => {
    const { harness, peers } = harnessWithPeers([one]);
    harness.report(accused);
    harness.run(1_000);
    expect(harness.refusals).toEqual([`${accused} not on the list ${reporter}`]);
    expect(peers[0]?.requests).toHaveLength(1);
  });

  test.each([
    'Dead Node',
    'Dead Node:',
    'Dead Node:127.0.0.1:6001',
    'Dead Node:127.0.0.1:6001:1700000000.5',
    'Dead Node:127.0.0.1:6001:soon:127.0.0.1:6099',
    'Dead Node:127.0.0.1:66001:1700000000.5:127.0.0.1:6099',
    'Dead Node:127.0.0.1:6001:1700000000.5:127.0.0.1:6099:6100',
    'Dead Node:127.0.0.1:6001:1700000000.5:no-address',
    'Dead Node:127.0.0.1:6001:99999999999999999999:127.0.0.1',
    'dead node:127.0.0.1:6001:1700000000.5:127.0.0.1:6099',
  ])('malformed, it is dropped and logged, and the connection stays open: %s', (text) => {
    const { harness, peers } = harnessWithPeers([one]);
    peers[0]?.kill();
    const client = harness.connectAndSend(`${text}\n`);
    harness.run(1_000);
    expect(harness.removals).toEqual([]);
    expect(harness.records('dead-reported')).toEqual([]);
    expect(harness.records('dropped').map((dropped) => dropped.text)).toEqual([text]);
    client.send(`Dead Node:${one}:1700000000.5:${reporter}\n`);
    harness.run(20);
    expect(harness.removals).toEqual([`${one} reported`]);
  });
});

describe('A12: if all neighbors of a dead peer report it, only the first report removes it', () => {
  test.each([one, '127.0.0.1'])('later ones are "already removed": %s', (accused) => {
    const { harness, peers } = harnessWithPeers([one]);
    peers[0]?.kill();
    harness.report(one);
    harness.run(3_000);
    harness.report(accused, '127.0.0.1:6098');
    harness.report(two);
    harness.run(20);
    expect(harness.removals).toEqual([`${one} reported`]);
    expect(harness.refusals).toEqual([
      `${accused} already removed 127.0.0.1:6098`,
      `${two} not on the list ${reporter}`,
    ]);
  });

  test('the removal of a peer that was never listed is not remembered', () => {
    const { harness } = harnessWithPeers([]);
    harness.register(one, 'bare');
    harness.runUntil(() => harness.removals.length > 0);
    harness.report(one);
    harness.run(20);
    expect(harness.removals).toEqual([`${one} never answered`]);
    expect(harness.refusals).toEqual([`${one} not on the list ${reporter}`]);
  });

  test('the last removed peers are remembered, up to the limit', () => {
    const { harness, peers } = harnessWithPeers([one, two], { limits: { removedPeersMax: 1 } });
    for (const peer of peers) {
      peer.kill();
      harness.report(peer.id);
      harness.run(20);
    }
    for (const accused of [one, two]) harness.report(accused);
    harness.run(20);
    expect(harness.refusals).toEqual([
      `${one} not on the list ${reporter}`,
      `${two} already removed ${reporter}`,
    ]);
  });
});

describe('A15: a seed cannot be used to flood a peer', () => {
  test('several reports at once cost one probe and one removal; each is answered', () => {
    const { harness, peers } = harnessWithPeers([one]);
    peers[0]?.pause();
    for (const port of [6091, 6092, 6093]) harness.report(one, `127.0.0.1:${port}`);
    harness.run(harness.limits.probeMs + 50);
    peers[0]?.resume();
    harness.run(50);
    expect(peers[0]?.requests).toHaveLength(2);
    expect(harness.records('removed').map((removed) => removed.reporter)).toEqual([
      '127.0.0.1:6091',
    ]);
    expect(harness.refusals).toEqual([
      `${one} already removed 127.0.0.1:6092`,
      `${one} already removed 127.0.0.1:6093`,
    ]);
  });

  test('several reports at once about a living peer cost one probe; each is refused', () => {
    const { harness, peers } = harnessWithPeers([one]);
    for (const port of [6091, 6092, 6093]) harness.report(one, `127.0.0.1:${port}`);
    harness.run(100);
    expect(peers[0]?.requests).toHaveLength(2);
    expect(harness.refusals).toEqual(
      [6091, 6092, 6093].map((port) => `${one} it answers 127.0.0.1:${port}`),
    );
  });

  test('after an answer, reports wait until refutedMs have passed, and share a probe', () => {
    const { harness, peers } = harnessWithPeers([one]);
    harness.report(one);
    harness.runUntil(() => harness.refusals.length === 1);
    const answeredMs = harness.simulator.nowMs;
    harness.report(one);
    harness.run(100);
    harness.report(one);
    harness.run(harness.limits.refutedMs - 100 - 1);
    expect(peers[0]?.requests).toHaveLength(2);
    harness.run(20);
    expect(peers[0]?.requests).toHaveLength(3);
    expect(peers[0]?.requests[2]?.atMs).toBeGreaterThanOrEqual(
      answeredMs + harness.limits.refutedMs,
    );
    expect(harness.refusals).toHaveLength(3);
  });

  test('refutedMs after an answer a report causes a probe at once', () => {
    const { harness, peers } = harnessWithPeers([one]);
    harness.report(one);
    harness.runUntil(() => harness.refusals.length === 1);
    harness.run(harness.limits.refutedMs);
    harness.report(one);
    harness.run(10);
    expect(peers[0]?.requests).toHaveLength(3);
  });

  test.each([
    ['of others', reporter],
    ['that seem to be its own', one],
  ])('a flood of reports %s causes at most two probes per second', (_, from) => {
    const { harness, peers } = harnessWithPeers([one]);
    const flood = harness.connectAndSend('');
    for (let n = 0; n < 500; n += 1) {
      flood.send(`Dead Node:${one}:1700000000.5:${from}\n`);
      harness.run(10);
    }
    harness.run(1_000);
    const probes = (peers[0]?.requests.length ?? 0) - 1;
    expect(probes).toBeGreaterThan(5);
    expect(probes).toBeLessThanOrEqual(11);
    expect(harness.refusals).toHaveLength(500);
    expect(harness.list).toEqual([one]);
  });

  test.each([
    ['below', 63, 0],
    ['at', 64, 0],
    ['above', 70, 6],
  ])('waitingReportsMax: %s the limit', (_, count, refused) => {
    const { harness, peers } = harnessWithPeers([one]);
    peers[0]?.pause();
    const client = harness.connectAndSend('');
    for (let n = 0; n < count; n += 1) {
      client.send(`Dead Node:${one}:1700000000.5:127.0.0.1:${6100 + n}\n`);
    }
    harness.run(100);
    expect(harness.refusals).toEqual(
      Array.from(
        { length: refused },
        (_none, n) => `${one} too many reports at once 127.0.0.1:${6164 + n}`,
      ),
    );
    harness.run(1_000);
    expect(harness.removals).toEqual([`${one} reported`]);
    expect(harness.refusals).toHaveLength(count - 1);
  });
});

describe('A12: a peer that leaves reports itself', () => {
  test('it is believed if it no longer listens, even just after an answer', () => {
    const { harness, peers } = harnessWithPeers([one]);
    harness.report(one);
    harness.runUntil(() => harness.refusals.length === 1);
    peers[0]?.stopListening();
    peers[0]?.connection?.send(`Dead Node:${one}:1700000000.5:${one}\n`);
    harness.run(harness.limits.refutedMs + 50);
    expect(harness.records('removed').map((removed) => removed.reporter)).toEqual([one]);
  });

  test('A15: it is not believed if the peer answers', () => {
    const { harness } = harnessWithPeers([one]);
    harness.report(one, one);
    harness.run(2_000);
    expect(harness.removals).toEqual([]);
    expect(harness.refusals).toEqual([`${one} it answers ${one}`]);
  });
});

describe('--trust-reports: the literal rule of the older editions', () => {
  const options = { settings: { trustReports: true } };

  test('A12: a report with a port removes at once, without a probe', () => {
    const { harness, peers } = harnessWithPeers([one, two], options);
    harness.report(one);
    harness.run(5);
    expect(harness.records('removed')).toEqual([
      { event: 'removed', peer: one, reason: 'reported', listed: 1, reporter },
    ]);
    expect(peers[0]?.requests).toHaveLength(1);
    expect(peers[0]?.connection?.ended).toBe(true);
  });

  test('a report without a port removes the only listed peer at that IP', () => {
    const { harness } = harnessWithPeers([one, '127.0.0.2:6001'], options);
    harness.register(two, 'bare');
    harness.report('127.0.0.1');
    harness.run(5);
    expect(harness.removals).toEqual([`${one} reported`]);
  });

  test('a report without a port removes none of several listed peers', () => {
    const { harness, peers } = harnessWithPeers([one, two], options);
    peers[0]?.kill();
    harness.report('127.0.0.1');
    harness.run(2_000);
    expect(harness.removals).toEqual([]);
    expect(harness.refusals).toEqual([`127.0.0.1 several peers at this IP ${reporter}`]);
  });

  test('a report about an unknown peer is refused', () => {
    const { harness } = harnessWithPeers([one], options);
    harness.report(two);
    harness.run(5);
    expect(harness.refusals).toEqual([`${two} not on the list ${reporter}`]);
  });
});
