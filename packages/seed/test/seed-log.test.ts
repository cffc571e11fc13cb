import { formatLogLine, parseLogLine } from '@hearsay/common/log/log-line';
import * as fc from 'fast-check';
import { describe, expect, test } from 'vitest';
import { SeedHarness } from './seed-harness.js';

const one = '127.0.0.1:6001';

/** The seed's log as lines. */
const linesOf = (harness: SeedHarness) => harness.seed.records.map(formatLogLine);

/** Each record is one line that can be parsed again. */
function expectParsableLog(harness: SeedHarness): void {
  for (const entry of harness.seed.records) {
    const line = formatLogLine(entry);
    // biome-ignore lint/suspicious/noControlCharactersInRegex: none of them may stand in a log.
    expect(line).not.toMatch(/[\u0000-\u001f\u007f-\u009f\u2028\u2029]/);
    expect(parseLogLine(line)).toEqual({ ok: true, value: entry });
  }
}

describe('A13: a seed logs each connection request and each dead report, as received', () => {
  test.each([
    ['of a Hearsay peer', `${one}:Hearsay/1`],
    ['of a person', `${one}\n`],
    ['of a classic peer', '0.0.0.0:6001'],
    ['in a long form of IPv6', '[0:0:0:0:0:0:0:1]:6001\n'],
  ])('a registration %s', (_, text) => {
    const harness = new SeedHarness();
    const client = harness.connectAndSend(text);
    harness.run(200);
    const from = `127.0.0.1:${client.address.port}`;
    expect(harness.records('registered')).toMatchObject([{ message: text.trimEnd(), from }]);
    const line = linesOf(harness).find((each) => each.includes(' registered '));
    expect(line).toContain(` message=${text.trimEnd()} `);
    expect(line).toMatch(/^\d{4}-\d\d-\d\dT\d\d:\d\d:\d\d\.\d{3}Z \[seed 127\.0\.0\.1:5001\] /);
    expect(line?.endsWith(` from=${from}`)).toBe(true);
    expectParsableLog(harness);
  });

  test('a registration that is refused', () => {
    const harness = new SeedHarness();
    harness.register('127.0.0.1:5001');
    expect(linesOf(harness).join('\n')).toMatch(
      / register-refused peer=\S+ reason="the address of a seed" message=127\.0\.0\.1:5001 from=\S+/,
    );
    expectParsableLog(harness);
  });

  test.each([
    [`Dead Node:${one}:1700000000.123:127.0.0.1:6099`, one],
    ['Dead Node:127.0.0.1:1700000000:127.0.0.1', '127.0.0.1'],
    [`Dead Node Forwarded:${one}:1700000000.5:127.0.0.1:6099`, one, 'by another seed'],
    ['Dead Node:[::1]:6001:1700000000.5:[::1]:6099', '[::1]:6001'],
    [`Dead Node:${one}:1700000000.5:127.0.0.1:6099:Hearsay/1`, one, 'by another seed'],
  ])('%s', (text, peer, forwarded = undefined) => {
    const harness = new SeedHarness();
    const client = harness.connectAndSend(`${text}\n`);
    harness.run(10);
    const from = `127.0.0.1:${client.address.port}`;
    expect(harness.records('dead-reported')).toEqual([
      { event: 'dead-reported', peer, message: text, forwarded, from },
    ]);
    const origin = forwarded ? ` forwarded="${forwarded}"` : '';
    expect(linesOf(harness).join('\n')).toContain(` message="${text}"${origin} from=${from}`);
    expectParsableLog(harness);
  });

  test('each of many reports is logged, however fast they arrive', () => {
    const harness = new SeedHarness();
    harness.connectAndSend(`Dead Node:${one}:1700000000.5:127.0.0.1:6099\n`.repeat(500));
    harness.run(10);
    expect(harness.records('dead-reported')).toHaveLength(500);
  });

  test('invalid input is escaped, and takes one line', () => {
    const harness = new SeedHarness();
    const hostileText =
      'Dead Node:\u001b[2J"\\\r\u0085\u202e\u2028 2026-01-01T00:00:00.000Z [seed a] removed';
    harness.connectAndSend(`${hostileText}\n`);
    harness.connectAndSend(Buffer.from([0xff, 0xfe, 0x00, 0x0a]));
    harness.run(10);
    expect(harness.records('dropped').map(({ text }) => text)).toEqual([hostileText, 'ÿþ\u0000']);
    expectParsableLog(harness);
  });

  test('after any bytes the log stays intact and the next peer is served', {
    tags: 'slow',
  }, async () => {
    const piece = fc.oneof(
      fc.string({ unit: 'binary' }).map((text) => Buffer.from(text)),
      fc.uint8Array({ maxLength: 40 }),
      fc
        .constantFrom('Dead Node:', '127.0.0.1', ':', '6001', '\n', ',', ':Hearsay/1', '1.5', '[')
        .map((text) => Buffer.from(text)),
    );
    await fc.assert(
      fc.property(fc.array(fc.array(piece, { maxLength: 12 }), { maxLength: 5 }), (connections) => {
        const harness = new SeedHarness();
        for (const pieces of connections) harness.connectAndSend(Buffer.concat(pieces)).end();
        harness.run(10_000);
        expectParsableLog(harness);
        harness.join('127.0.0.5:7000');
      }),
      { numRuns: 200 },
    );
  });
});

describe('answered and dropped messages', () => {
  test('a liveness request is answered with its own fields and the address of the seed', () => {
    const harness = new SeedHarness();
    const bare = harness.connectAndSend('Liveness Request:1700000000.10:127.0.0.1:6001');
    const line = harness.connectAndSend('Liveness Request:1700000000:127.0.0.1\n');
    harness.run(200);
    expect(bare.received).toBe('Liveness Reply:1700000000.10:127.0.0.1:6001:127.0.0.1:5001');
    expect(line.received).toBe('Liveness Reply:1700000000:127.0.0.1:127.0.0.1:5001\n');
  });

  test.each([
    ['gossip: seeds do not gossip (A2)', '1700000000.5:127.0.0.1:6001:GOSSIP1', 'gossip at a seed'],
    ['a list', '127.0.0.1:6001,127.0.0.1:6002', 'peer-list at a seed'],
    ['a connect request', 'New Connect Request From:127.0.0.1:6001', 'connect-request at a seed'],
    ['port 0', '127.0.0.1:0', 'malformed registration'],
    ['a port too high', '127.0.0.1:65536', 'malformed registration'],
    ['words', 'hello seed', 'unknown message'],
  ])('%s is dropped, and the connection stays open', (_, text, reason) => {
    const harness = new SeedHarness();
    const client = harness.connectAndSend(`${text}\n`);
    harness.run(10);
    expect(harness.records('dropped')).toMatchObject([{ reason, text }]);
    client.send(`${one}\n`);
    harness.run(10);
    expect(client.received).toBe(`${one}\n`);
  });
});

describe('status records', () => {
  test('have the list and the counters; an unchanged one is not logged', () => {
    const harness = new SeedHarness();
    expect(harness.records('seed-status')).toHaveLength(1);
    const peer = harness.join(one);
    harness.register('127.0.0.1:6002');
    harness.run(1_100);
    expect(harness.records('seed-status').at(-1)).toEqual({
      event: 'seed-status',
      peers: [one],
      unlisted: ['127.0.0.1:6002'],
      unlistedCount: 1,
      registrations: 2,
      reports: 0,
      refused: 0,
      removals: 0,
      links: 2,
      dropped: 0,
      lost: 0,
    });
    harness.run(30_000);
    const count = harness.records('seed-status').length;
    harness.run(20_000);
    expect(harness.records('seed-status')).toHaveLength(count);
    harness.report('127.0.0.1:6055');
    peer.kill();
    harness.report(one);
    harness.connectAndSend('garbage\n');
    harness.run(1_100);
    expect(harness.records('seed-status').at(-1)).toMatchObject({
      peers: [],
      unlisted: [],
      unlistedCount: 0,
      reports: 2,
      refused: 1,
      removals: 2,
      dropped: 1,
      lost: 0,
    });
  });
});

describe('a seed that is told to stop', () => {
  test('logs the reason, and the drops that it had only counted', () => {
    const harness = new SeedHarness();
    harness.connectAndSend('garbage\n'.repeat(25));
    harness.run(10);
    harness.seed.interrupt('SIGTERM');
    harness.run(10);
    expect(harness.seed.records.slice(-2).map(({ record }) => record)).toEqual([
      { event: 'dropped-more', count: 5 },
      { event: 'stopped', reason: 'SIGTERM' },
    ]);
    expect(harness.seed.hasExited).toBe(true);
    expectParsableLog(harness);
  });
});
