/** A terminal advises starting a seed only while too many seeds are down. */
import type { LogRecord } from '@hearsay/common/log/records';
import type { SeedLoss } from '@hearsay/common/reasons';
import { expect, test } from 'vitest';
import { seedAdvice } from '../../src/cli/seed-advice.js';
import { peerDefaults } from '../../src/settings/options.js';

const addresses: Record<string, string> = {
  a: '127.0.0.1:5001',
  b: '127.0.0.1:5002',
  c: '127.0.0.1:5003',
  o: '10.0.0.5:5001',
  x: '10.0.0.8:5001',
  y: '[fd00::9]:5001',
  z: 'unresolved:5001',
};
const idsOf = (seeds: string) => [...seeds].map((letter) => addresses[letter] as string);

const lost = (seeds: string, reason: SeedLoss): LogRecord[] =>
  idsOf(seeds).map((seed) => ({ event: 'seed-lost', seed, reason, retryMs: 1 }));

function majority(seeds: string): LogRecord {
  const event = seeds.length >= 2 ? 'majority-reached' : 'majority-lacking';
  return { event, registered: seeds.length, needed: 2, seeds: idsOf(seeds) };
}

/** The peer's machine has the IP of the seed `o`. */
function adviceAfter(records: readonly LogRecord[], values = peerDefaults): string[] {
  const advise = seedAdvice(values, { ownIps: () => ['10.0.0.5'] });
  return records.flatMap((record) => advise(record) ?? []);
}

const cutOff = [majority('ab'), ...lost('ab', 'closed')];

test.each<[string, LogRecord[]]>([
  ['the seeds have closed the connections of a frozen peer', [...cutOff, majority('c')]],
  ['that happens while one seed is down', [...cutOff, ...lost('c', 'refused'), majority('')]],
  ['the seeds have another secret', [...lost('abc', 'other-secret'), majority('')]],
  ['the seeds are frozen', [...lost('abc', 'unanswered'), majority('')]],
  ['a majority is left', [...lost('c', 'refused'), majority('ab'), ...lost('c', 'refused')]],
])('a peer does not advise starting a seed if %s', (_, records) => {
  expect(adviceAfter(records)).toEqual([]);
});

test.each<SeedLoss>(['refused', 'timed-out', 'unreachable'])(
  'a peer advises once if its dials to most seeds end as %s',
  (reason) => {
    const records = [...lost('ab', reason), majority('c'), ...lost('abab', reason)];
    expect(adviceAfter(records)).toEqual([expect.stringMatching(/Start one .*seed$/)]);
  },
);

test('a peer advises each time that its seeds end later', () => {
  const outage = [...cutOff, majority('c'), ...lost('ab', 'refused')];
  expect(adviceAfter([...outage, ...outage])).toHaveLength(2);
});

test('the advice names the options that the seed needs', () => {
  const values = { ...peerDefaults, config: 'my seeds.txt', transport: 'tls' } as const;
  expect(adviceAfter([...lost('abc', 'refused'), majority('')], values)).toEqual([
    expect.stringMatching(/seed --config "my seeds.txt" --transport tls$/),
  ]);
});

test.each(['', 'o'])(
  'a peer does not advise starting a seed here if only those of other machines are down (%s)',
  (running) => {
    const [advice] = adviceAfter([...lost('xyz', 'refused'), majority(running)]);
    expect(advice).toContain('cannot reach 10.0.0.8:5001, [fd00::9]:5001, unresolved:5001.');
    expect(advice).not.toContain('another terminal');
  },
);

test("a peer advises starting a seed that has this machine's IP", () => {
  expect(adviceAfter([...lost('xo', 'refused'), majority('y')])).toEqual([
    expect.stringContaining('Start one in another terminal'),
  ]);
});
