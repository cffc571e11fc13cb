/** The parts of the proxy that need no socket, and the ports that runs claim. */

import { once } from 'node:events';
import { createServer } from 'node:net';
import { Random } from '@hearsay/common/random';
import {
  blocksFrom,
  lockPort,
  portRanges,
  RunPorts,
  slotsFor,
  slotsIn,
} from '@hearsay/runtime/ports/run-ports';
import * as fc from 'fast-check';
import { afterEach, describe, expect, test } from 'vitest';
import type { PartialAddress } from '../../../src/adapters/partial-address.js';
import { LinkConditions } from '../../../src/run/proxy/link-conditions.js';
import { findMentions, translateAddresses } from '../../../src/run/proxy/node-directory.js';

const createNames = (count: number) => Array.from({ length: count }, (_, index) => `peer ${index}`);

describe('the port plan', () => {
  /** 64 peers, 9 seeds and some guests. */
  const nodesMax = 80;
  const range = portRanges[5];
  const slotCount = slotsIn(range);

  test('has a block for each node, with a port for each other node, all with five digits', async () => {
    await fc.assert(
      fc.property(fc.integer({ min: 1, max: nodesMax }), fc.nat(), (count, chance) => {
        const slot = chance % (slotCount - slotsFor(count) + 1);
        const blocks = [...blocksFrom(slot, createNames(count), range).values()];
        let before = lockPort(slotCount - 1, range);
        for (const block of blocks) {
          expect(block[0]).toBeGreaterThan(before);
          expect(new Set(block).size).toBeGreaterThan(count);
          before = Math.max(...block);
        }
        expect(blocks[0]?.[0]).toBeGreaterThanOrEqual(10_000);
        expect(before).toBeLessThan(32_768);
        // The ports after it belong to the next free slot.
        const next = blocksFrom(slot + slotsFor(count), ['next'], range).get('next');
        expect(before).toBeLessThan(next?.[0] ?? 0);
      }),
    );
  });

  test('has room for three of the largest networks at once', () => {
    expect(slotsFor(nodesMax) * 3).toBeLessThanOrEqual(slotCount);
  });
});

describe('claimed ports', () => {
  const claims: RunPorts[] = [];

  afterEach(() => {
    for (const ports of claims.splice(0)) ports.release();
  });

  async function claim(names: readonly string[], rng: number): Promise<RunPorts> {
    const ports = await RunPorts.claim(names, new Random(rng));
    if (!ports.ok) throw new Error(ports.error);
    claims.push(ports.value);
    return ports.value;
  }

  test('belong to one run, even if others use the same random seed', async () => {
    const names = createNames(10);
    const runs = await Promise.all([1, 1, 1, 1].map((rng) => claim(names, rng)));
    const own = runs.flatMap((ports) => names.map((name) => ports.addressOf(name).port));
    expect(new Set(own).size).toBe(40);
  });

  test('skip ports used by other programs, and keep the order of the blocks', async () => {
    const names = createNames(3);
    const first = await claim(names, 7);
    const { port } = first.addressOf('peer 1');
    first.release();
    const otherServer = createServer().listen(port, '127.0.0.1');
    await once(otherServer, 'listening');
    const second = await claim(names, 7);
    otherServer.close();
    const ports = names.map((name) => second.addressOf(name).port);
    expect(ports).not.toContain(port);
    expect(ports).toEqual([...ports].sort());
  });

  test('are refused if there are too few', async () => {
    expect(await RunPorts.claim(createNames(200), new Random(1))).toMatchObject({ ok: false });
  });
});

describe('the address translation', () => {
  // Node `a` has port 10001, and the reader knows it as 20001. For `b` it is 10002 and 20002.
  const nameOf = ({ ip, port }: PartialAddress) =>
    ip === '10.0.0.1' ? undefined : { 10001: 'a', 10002: 'b' }[port ?? 0];
  const addresses = new Map([
    ['a', { ip: '127.0.0.1', port: 20_001 }],
    ['b', { ip: '127.0.0.1', port: 20_002 }],
  ]);
  const translate = (text: string) =>
    translateAddresses(text, findMentions(text, nameOf), (node) => addresses.get(node));

  test.each([
    ['127.0.0.1:10001', '127.0.0.1:20001'],
    ['127.0.0.1,10001', '127.0.0.1,20001'],
    ['["127.0.0.1", 10001]', '["127.0.0.1", 20001]'],
    ["('127.0.0.1', 10001), ('127.0.0.1', 10002)", "('127.0.0.1', 20001), ('127.0.0.1', 20002)"],
    ['{"ip":"127.0.0.1","port":10001}', '{"ip":"127.0.0.1","port":20001}'],
    ['{"port":10001,"ip":"127.0.0.1"}', '{"port":20001,"ip":"127.0.0.1"}'],
    ['0.0.0.0:10001 localhost:10002', '0.0.0.0:20001 localhost:20002'],
    ['127.0.1.1:10001', '127.0.0.1:20001'],
    ['10001', '20001'],
    ['Ping:127.0.0.1:100011770000000:hi', 'Ping:127.0.0.1:200011770000000:hi'],
    ['Ping:127.0.0.1:1000112:30:59:hi', 'Ping:127.0.0.1:2000112:30:59:hi'],
    [
      'Dead Node:127.0.0.1:10002:1770010001.10002:127.0.0.1',
      'Dead Node:127.0.0.1:20002:1770010001.10002:127.0.0.1',
    ],
  ])('changes `%s` to `%s`', (text, expected) => {
    expect(translate(text)).toBe(expected);
  });

  test('leaves everything else unchanged', () => {
    const hash = 'Offered:9bf3bf1f4e10001a,10002a671feb52d2';
    for (const text of ['110001', '10001.5', '1.10001', '127.0.0.1:10003', '127.0.0.1', hash, '']) {
      expect(translate(text)).toBe(text);
    }
  });
});

describe('the link conditions', () => {
  test('apply between two groups in both directions until they are cleared', () => {
    const conditions = new LinkConditions(new Random(1));
    conditions.add(['a', 'b'], ['c'], { cut: true });
    expect([
      conditions.isCut('a', 'c'),
      conditions.isCut('c', 'b'),
      conditions.isCut('a', 'b'),
    ]).toEqual([true, true, false]);
    conditions.clear();
    expect(conditions.isCut('a', 'c')).toBe(false);
  });

  test('lose the configured share, and each further loss doubles the delay', () => {
    const conditions = new LinkConditions(new Random(1));
    conditions.add(['a'], ['b'], { delayMs: 10 });
    conditions.add(['a'], ['b'], { lossRate: 0.5 });
    const counts = new Map<number, number>();
    for (let piece = 0; piece < 10_000; piece += 1) {
      const delayMs = conditions.delayMs('a', 'b');
      counts.set(delayMs, (counts.get(delayMs) ?? 0) + 1);
    }
    const share = (delayMs: number) => (counts.get(delayMs) ?? 0) / 10_000;
    expect(share(10)).toBeCloseTo(0.5, 1);
    expect(share(210)).toBeCloseTo(0.25, 1);
    expect(share(610)).toBeCloseTo(0.125, 1);
    expect(Math.max(...counts.keys())).toBe(10 + 200 * 63);
  });
});
