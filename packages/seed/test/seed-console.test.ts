import { expect, test } from 'vitest';
import { SeedHarness } from './seed-harness.js';

function printedFor({ seed, simulator }: SeedHarness, line: string): string[] {
  const before = seed.printed.length;
  seed.type(line);
  simulator.run({ forMs: 0 });
  return seed.printed.slice(before);
}

test('A2: /peers shows the Peer List, and apart from it the peers that have not answered', () => {
  const harness = new SeedHarness();
  expect(printedFor(harness, '/peers')).toEqual(['0 peers listed']);
  harness.join('127.0.0.1:6002');
  harness.join('127.0.0.1:6001');
  harness.register('127.0.0.1:6003');
  expect(printedFor(harness, ' /Peers ')).toEqual([
    '2 peers listed',
    '127.0.0.1:6002',
    '127.0.0.1:6001',
    '1 peer registered, but not listed yet',
    '127.0.0.1:6003',
  ]);
});

test('/peers counts the rest of a very long list', () => {
  const harness = new SeedHarness({ limits: { peersPerListMax: 1 } });
  for (const port of [6001, 6002, 6003]) harness.join(`127.0.0.1:${port}`);
  expect(printedFor(harness, '/peers')).toEqual(['3 peers listed', '127.0.0.1:6001', 'and 2 more']);
});

test('/help names the commands, and any other line leads to them', () => {
  const harness = new SeedHarness();
  expect(printedFor(harness, '/help').map((line) => line.split(' ')[0])).toEqual([
    '/peers',
    '/help',
  ]);
  expect(printedFor(harness, 'peers')).toEqual([
    'unknown command peers. Did you mean /peers? /help lists all commands',
  ]);
  expect(printedFor(harness, 'a\x1b[2J')).toEqual([
    'unknown command a [2J. /help lists all commands',
  ]);
  expect(printedFor(harness, ' ')).toEqual([]);
});
