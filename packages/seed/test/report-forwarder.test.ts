import type { RecordOf } from '@hearsay/common/log/records';
import type { RawClient, RawServer } from '@hearsay/simulator/network/raw-client';
import type { SimulatedProcess } from '@hearsay/simulator/network/simulated-process';
import { toAddress } from '@hearsay/simulator/testing/test-cluster';
import { describe, expect, test } from 'vitest';
import type { Seed } from '../src/seed.js';
import { SeedHarness } from './seed-harness.js';

const seeds = ['127.0.0.1:5001', '127.0.0.1:5002', '127.0.0.1:5003'];
const reporter = '127.0.0.1:6099';

/**
 * A Hearsay seed that identifies itself, at once or after a delay, and records what it receives.
 */
class ScriptedSeed {
  /** The received texts, with their times and connections. */
  readonly received: {
    readonly atMs: number;
    readonly text: string;
    readonly client: RawClient;
  }[] = [];
  readonly server: RawServer;

  constructor(harness: SeedHarness, address: string, answer?: string) {
    this.server = harness.simulator.listen(toAddress(address), {
      onData: (client, text) => {
        this.received.push({ atMs: harness.simulator.nowMs, text, client });
        if (answer !== undefined && text.endsWith(':Hearsay/1\n')) client.send(answer);
      },
    });
  }

  get texts(): string[] {
    return this.received.map(({ text }) => text);
  }
}

const hearsaySeed = (harness: SeedHarness, address: string) =>
  new ScriptedSeed(harness, address, 'Extensions:\n');
const classicSeed = (harness: SeedHarness, address: string) => new ScriptedSeed(harness, address);

/** Peers join, and are killed and reported one after the other. Returns the reports. */
function reportDeadPeers(harness: SeedHarness, count: number, firstPort = 6001): string[] {
  const addresses = Array.from({ length: count }, (_, n) => `127.0.0.1:${firstPort + n}`);
  const peers = addresses.map((address) => harness.join(address));
  harness.run(1_000);
  for (const peer of peers) peer.kill();
  for (const address of addresses) harness.report(address);
  harness.run(3);
  return addresses.map((address) => `${address}:1700000000.5:${reporter}`);
}

describe('Membership: an accepted report is forwarded to the other seeds of the config', () => {
  test('once, the first one as a plain report with the tag, later ones as lines `Dead Node Forwarded`', () => {
    const harness = new SeedHarness({ seeds });
    const otherSeeds = seeds.slice(1).map((address) => hearsaySeed(harness, address));
    const [a, b, c] = reportDeadPeers(harness, 3);
    harness.run(5_000);
    for (const otherSeed of otherSeeds) {
      expect(otherSeed.texts.join('')).toBe(
        `Dead Node:${a}:Hearsay/1\nDead Node Forwarded:${b}\nDead Node Forwarded:${c}\n`,
      );
      expect(otherSeed.server.accepted).toHaveLength(1);
      expect(otherSeed.server.accepted[0]?.ended).toBe(false);
    }
    const forwarded = harness.records('report-forwarded');
    expect(forwarded.map(({ peer, seed }) => `${peer} ${seed}`).sort()).toEqual(
      [6001, 6002, 6003].flatMap((port) => [
        `127.0.0.1:${port} 127.0.0.1:5002`,
        `127.0.0.1:${port} 127.0.0.1:5003`,
      ]),
    );
    expect(forwarded[0]?.message).toBe(`Dead Node:${a}:Hearsay/1`);
  });

  test('not if it was refused, and no further reports about the same peer', () => {
    const harness = new SeedHarness({ seeds });
    const otherSeed = hearsaySeed(harness, '127.0.0.1:5002');
    harness.join('127.0.0.1:6001');
    harness.run(1_000);
    harness.report('127.0.0.1:6001');
    harness.report('127.0.0.1:6055');
    harness.run(3_000);
    expect(otherSeed.texts).toEqual([]);
    const peer = harness.join('127.0.0.1:6002');
    harness.run(1_000);
    peer.kill();
    for (let n = 0; n < 5; n += 1) harness.report('127.0.0.1:6002');
    harness.run(3_000);
    expect(otherSeed.texts).toEqual([
      `Dead Node:127.0.0.1:6002:1700000000.5:${reporter}:Hearsay/1\n`,
    ]);
  });

  test('one without a port is forwarded once, even if it removed several peers', () => {
    const harness = new SeedHarness({ seeds });
    const otherSeed = hearsaySeed(harness, '127.0.0.1:5002');
    for (const port of [6001, 6002, 6003]) harness.join(`127.0.0.1:${port}`).kill();
    harness.run(1_000);
    harness.report('127.0.0.1');
    harness.run(3_000);
    expect(harness.removals).toHaveLength(3);
    expect(otherSeed.texts).toEqual([`Dead Node:127.0.0.1:1700000000.5:${reporter}:Hearsay/1\n`]);
  });

  test('--trust-reports: an accepted report is forwarded too', () => {
    const harness = new SeedHarness({ seeds, settings: { trustReports: true } });
    const otherSeed = hearsaySeed(harness, '127.0.0.1:5002');
    harness.join('127.0.0.1:6001');
    harness.report('127.0.0.1:6001');
    harness.run(1_000);
    expect(otherSeed.texts).toHaveLength(1);
  });
});

describe('Membership: a report that another seed forwarded', () => {
  test.each([
    ['its first form', `Dead Node:127.0.0.1:6001:1700000000.5:${reporter}:Hearsay/1`],
    ['its later form', `Dead Node Forwarded:127.0.0.1:6001:1700000000.5:${reporter}\n`],
  ])(
    'in %s: the reported peer is probed here too, and the report is not forwarded again',
    (_, message) => {
      const harness = new SeedHarness({ seeds });
      const third = hearsaySeed(harness, '127.0.0.1:5003');
      const peer = harness.join('127.0.0.1:6001');
      harness.run(1_000);
      const otherSeed = harness.connectAndSend(message);
      harness.run(1_000);
      expect(peer.requests).toHaveLength(2);
      expect(harness.removals).toEqual([]);
      expect(harness.refusals).toEqual([`127.0.0.1:6001 it answers ${reporter}`]);
      peer.kill();
      otherSeed.send(message.endsWith('\n') ? message : `${message}\n`);
      harness.run(1_000);
      expect(harness.removals).toEqual(['127.0.0.1:6001 reported']);
      expect(third.texts).toEqual([]);
    },
  );

  test('in its first form is answered with a line, which shows the kind', () => {
    const harness = new SeedHarness({ seeds });
    const otherSeed = harness.connectAndSend(
      `Dead Node:127.0.0.1:6001:1700000000.5:${reporter}:Hearsay/1`,
    );
    harness.run(5);
    expect(otherSeed.received).toBe('Extensions:\n');
    otherSeed.send(`Dead Node Forwarded:127.0.0.1:6002:1700000000.5:${reporter}\n`);
    harness.run(5);
    expect(otherSeed.received).toBe('Extensions:\n');
    expect(harness.records('dead-reported')).toHaveLength(2);
  });

  test('together with a direct one: the direct one is forwarded', () => {
    const harness = new SeedHarness({ seeds });
    const third = hearsaySeed(harness, '127.0.0.1:5003');
    harness.join('127.0.0.1:6001').pause();
    harness.run(1_000);
    harness.connectAndSend(`Dead Node Forwarded:127.0.0.1:6001:1700000000.5:${reporter}\n`);
    harness.run(10);
    harness.report('127.0.0.1:6001', '127.0.0.1:6098');
    harness.run(2_000);
    expect(third.texts).toEqual([
      'Dead Node:127.0.0.1:6001:1700000000.5:127.0.0.1:6098:Hearsay/1\n',
    ]);
  });
});

describe('To classic seeds', () => {
  test('all reports are sent plain with the tag, over one open connection, and at least classicSpacingMs apart', () => {
    const harness = new SeedHarness({ seeds });
    const otherSeed = classicSeed(harness, '127.0.0.1:5002');
    const [first, ...reports] = reportDeadPeers(harness, 6);
    harness.run(1_000);
    expect(otherSeed.texts).toEqual([`Dead Node:${first}:Hearsay/1\n`]);
    harness.run(2_000);
    const later = reportDeadPeers(harness, 2, 6_101);
    harness.run(60_000);
    const marked = [first, ...reports, ...later].map((report) => `Dead Node:${report}:Hearsay/1\n`);
    expect(otherSeed.texts).toEqual(marked);
    const times = otherSeed.received.map(({ atMs }) => atMs);
    for (const [n, atMs] of times.slice(1).entries()) {
      expect(atMs - (times[n] as number)).toBeGreaterThanOrEqual(harness.limits.classicSpacingMs);
    }
    expect(otherSeed.server.accepted).toHaveLength(1);
    expect(otherSeed.server.accepted[0]?.ended).toBe(false);
  });

  test('the connection stays open, although both sides are silent for an hour', () => {
    const harness = new SeedHarness({ seeds });
    const otherSeed = classicSeed(harness, '127.0.0.1:5002');
    reportDeadPeers(harness, 1);
    harness.run(3_600_000);
    expect(otherSeed.server.accepted[0]?.open).toBe(true);
    expect(otherSeed.server.accepted[0]?.ended).toBe(false);
  });

  test.each([
    ['below', -1, 1],
    ['at', 0, 2],
    ['above', 1, 2],
  ])(
    'seedAnswerMs: a silent seed is waited for %s the limit, and not longer',
    (_, moreMs, count) => {
      const harness = new SeedHarness({ seeds });
      const otherSeed = classicSeed(harness, '127.0.0.1:5002');
      const reports = reportDeadPeers(harness, 2);
      harness.runUntil(() => otherSeed.received.length === 1);
      harness.run(harness.limits.seedAnswerMs + moreMs);
      const marked = reports.map((report) => `Dead Node:${report}:Hearsay/1\n`);
      expect(otherSeed.texts).toEqual(marked.slice(0, count));
    },
  );

  test.each([
    ['below', -1, 'Dead Node Forwarded:', '\n'],
    ['above', 1, 'Dead Node:', ':Hearsay/1\n'],
  ])(
    'seedAnswerMs: an answer %s the limit shows the kind in time or not',
    (_, moreMs, before, after) => {
      const harness = new SeedHarness({ seeds });
      const otherSeed = classicSeed(harness, '127.0.0.1:5002');
      const [, second] = reportDeadPeers(harness, 2);
      harness.runUntil(() => otherSeed.received.length === 1);
      // The report takes a millisecond to the other seed, and its answer another one.
      harness.run(harness.limits.seedAnswerMs + moreMs - 2);
      otherSeed.server.accepted[0]?.send('Extensions:\n');
      harness.run(10);
      expect(otherSeed.texts.at(-1)).toBe(`${before}${second}${after}`);
    },
  );

  test.each([
    ['below', -1, 2],
    ['at', 0, 3],
    ['above', 1, 3],
  ])('classicSpacingMs: the next one arrives %s the limit or not', (_, moreMs, count) => {
    const harness = new SeedHarness({ seeds });
    const otherSeed = classicSeed(harness, '127.0.0.1:5002');
    reportDeadPeers(harness, 3);
    harness.runUntil(() => otherSeed.received.length === 2);
    harness.run(harness.limits.classicSpacingMs + moreMs);
    expect(otherSeed.received).toHaveLength(count);
  });

  test('a Hearsay seed that answers late is treated as one from then on', () => {
    const harness = new SeedHarness({ seeds });
    const otherSeed = classicSeed(harness, '127.0.0.1:5002');
    reportDeadPeers(harness, 1);
    harness.run(harness.limits.seedAnswerMs + 100);
    otherSeed.server.accepted[0]?.send('Extensions:\n');
    harness.run(10);
    const [later] = reportDeadPeers(harness, 1, 6_101);
    harness.run(100);
    expect(otherSeed.texts.at(-1)).toBe(`Dead Node Forwarded:${later}\n`);
  });
});

describe('Membership: another seed that is unavailable does no harm', () => {
  test('reports for it are lost, and the next report after its return reaches it', () => {
    const harness = new SeedHarness({ seeds });
    const third = hearsaySeed(harness, '127.0.0.1:5003');
    reportDeadPeers(harness, 2);
    harness.run(5_000);
    expect(third.texts).toHaveLength(2);
    expect(harness.records('report-forwarded').map(({ seed }) => seed)).toEqual(
      Array(2).fill('127.0.0.1:5003'),
    );
    const second = hearsaySeed(harness, '127.0.0.1:5002');
    const [later] = reportDeadPeers(harness, 1, 6_101);
    harness.run(5_000);
    expect(second.texts).toEqual([`Dead Node:${later}:Hearsay/1\n`]);
  });

  test('a closed connection is opened again for the next report, with the tag', () => {
    const harness = new SeedHarness({ seeds });
    const otherSeed = hearsaySeed(harness, '127.0.0.1:5002');
    reportDeadPeers(harness, 2);
    harness.run(2_000);
    otherSeed.server.accepted[0]?.end();
    harness.run(10);
    const [later] = reportDeadPeers(harness, 1, 6_101);
    harness.run(2_000);
    expect(otherSeed.server.accepted).toHaveLength(2);
    expect(otherSeed.texts.at(-1)).toBe(`Dead Node:${later}:Hearsay/1\n`);
  });

  test('a classic seed that has replaced it is detected', () => {
    const harness = new SeedHarness({ seeds });
    const otherSeed = hearsaySeed(harness, '127.0.0.1:5002');
    reportDeadPeers(harness, 2);
    harness.run(2_000);
    otherSeed.server.close();
    otherSeed.server.accepted[0]?.end();
    harness.run(10);
    const classic = classicSeed(harness, '127.0.0.1:5002');
    const [first, second] = reportDeadPeers(harness, 2, 6_101);
    harness.run(5_000);
    expect(classic.texts).toEqual([
      `Dead Node:${first}:Hearsay/1\n`,
      `Dead Node:${second}:Hearsay/1\n`,
    ]);
  });

  test.each([
    ['below', 3],
    ['at', 4],
    ['above', 9],
  ])(
    'forwardedReportsMax: reports wait for a seed that answers slowly, %s the limit',
    (_, waiting) => {
      const harness = new SeedHarness({ seeds, limits: { forwardedReportsMax: 4 } });
      const otherSeed = classicSeed(harness, '127.0.0.1:5002');
      reportDeadPeers(harness, 1);
      harness.run(20);
      const reports = reportDeadPeers(harness, waiting, 6_101);
      harness.run(5_000);
      const marked = reports.slice(0, 4).map((each) => `Dead Node:${each}:Hearsay/1\n`);
      expect(otherSeed.texts.slice(1)).toEqual(marked);
    },
  );
});

describe('three real seeds', () => {
  test('A12: a death reported to one is known to all; each has sent its own probe', () => {
    const harness = new SeedHarness({ seeds });
    const others = seeds.slice(1).map((address) => harness.startSeed(toAddress(address)));
    const peers = ['127.0.0.1:6001', '127.0.0.1:6002'].map((address) => harness.join(address));
    for (const { address } of others) {
      for (const peer of peers) harness.simulator.connect(address).send(`${peer.id}\n`);
    }
    harness.run(2_000);
    peers[0]?.kill();
    for (const peer of peers) harness.report(peer.id);
    harness.run(5_000);
    for (const instance of [harness.seed, ...others]) {
      expect(removedAt(harness, instance).map(({ peer }) => peer)).toEqual(['127.0.0.1:6001']);
    }
    expect(harness.records('report-forwarded')).toHaveLength(2);
    for (const instance of others)
      expect(harness.records('report-forwarded', instance)).toEqual([]);
  });

  test('A15: a forged report about a living peer is not forwarded', () => {
    const harness = new SeedHarness({ seeds });
    const others = seeds.slice(1).map((address) => harness.startSeed(toAddress(address)));
    harness.join('127.0.0.1:6001');
    harness.report('127.0.0.1:6001');
    harness.run(5_000);
    for (const instance of others) expect(harness.records('dead-reported', instance)).toEqual([]);
  });
});

function removedAt(harness: SeedHarness, instance: SimulatedProcess<Seed>): RecordOf<'removed'>[] {
  return harness.records('removed', instance);
}
