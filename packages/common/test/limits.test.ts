/** Limits have a comment, a unit and a test, and are consistent with each other. */
import { readdirSync, readFileSync } from 'node:fs';
import { join } from 'node:path';
import { fileURLToPath } from 'node:url';
import { describe, expect, test } from 'vitest';
import { formatAddress } from '../src/address.js';
import { LIMITS } from '../src/limits.js';

const source = readFileSync(new URL('../src/limits.ts', import.meta.url), 'utf8');
const limits: Readonly<Record<string, number>> = LIMITS;
const names = Object.keys(limits);

/** The last of these words in a name is its unit. */
const units = [
  ...['Ms', 'Bytes', 'Characters', 'Records', 'Links', 'Peers', 'Probes', 'Strikes', 'Accusations'],
  ...['Forwards', 'Intervals', 'Reports', 'Seeds', 'Candidates', 'Neighbors', 'Errands', 'Digests'],
  ...['Messages', 'Rows', 'Number', 'Pieces', 'Lists', 'Requests', 'Texts', 'Looks'],
  ...[
    'Makers',
    'Offences',
    'Inquiries',
    'Handshakes',
    'Ballots',
    'Votes',
    'Steps',
    'Removals',
    'Certificates',
    'Claims',
  ],
  ...[
    'Replies',
    'Clients',
    'Hops',
    'Searches',
    'Providers',
    'Files',
    'Fetches',
    'Streams',
    'Topics',
    'Levels',
    'Entries',
    'Tombstones',
    'Writers',
  ],
];

/** All words in all other tests. */
function wordsOfTests(): Set<string> {
  const root = fileURLToPath(new URL('../../../', import.meta.url));
  const packages = readdirSync(join(root, 'packages')).map((name) => `packages/${name}/test`);
  const paths = [...packages, 'test'].flatMap((folder) =>
    readdirSync(join(root, folder), { recursive: true, encoding: 'utf8' })
      .filter((name) => /\.[jt]s$/.test(name))
      .map((name) => join(root, folder, name)),
  );
  const others = paths.filter((path) => path !== fileURLToPath(import.meta.url));
  return new Set(others.flatMap((path) => readFileSync(path, 'utf8').match(/\w+/g) ?? []));
}

const tested = wordsOfTests();

/** The comment of a limit. A comment with `up to` also covers the next limit. */
function commentOf(name: string): string {
  const before = source.slice(0, source.search(new RegExp(`^ {2}${name}: `, 'm')));
  const [comment = '', between = ''] = before.slice(before.lastIndexOf('/**')).split('*/');
  const isNext = comment.includes('up to') && /^\s*\w+: [\d_]+,\s*$/.test(between);
  return between.trim() === '' || isNext ? comment : '';
}

describe.each(names)('%s', (name) => {
  const words = name.replace(/^./, (first) => first.toUpperCase()).match(/[A-Z][a-z]*/g) ?? [];
  const unit = words.findLast((word) => units.includes(word));

  test('is a positive integer with a unit in its name', () => {
    expect(unit).toBeDefined();
    expect(Number.isSafeInteger(limits[name]) && (limits[name] ?? 0) > 0).toBe(true);
  });

  test('has a comment that names its unit, for times and bytes', () => {
    const comment = commentOf(name);
    expect(comment.length).toBeGreaterThan('/** '.length + 20);
    if (unit === 'Ms') expect(comment).toMatch(/milliseconds/i);
    if (unit === 'Bytes') expect(comment).toMatch(/bytes/i);
  });

  test('is mentioned in a test', () => {
    expect(tested).toContain(name);
  });
});

describe('limits are consistent', () => {
  const longest = formatAddress({ ip: '2001:1db8:2db8:3db8:4db8:5db8:6db8:7db8', port: 65_535 });

  test('a list of namedPeersMax IPv6 peers and the receiver fits listBytesMax', () => {
    expect(longest).toHaveLength(47);
    const bytes = (LIMITS.namedPeersMax + 1) * (longest.length + 1);
    expect(bytes).toBeLessThanOrEqual(LIMITS.listBytesMax);
  });

  test('messages and lists have the size that classic programs read at once', () => {
    expect(LIMITS.messageBytesMax).toBe(1_024);
    expect(LIMITS.classicListBytesMax).toBe(10_240);
    expect(LIMITS.classicListBytesMax).toBeLessThanOrEqual(LIMITS.listBytesMax);
  });

  test('a quote is shorter than a message, and a send queue holds many messages', () => {
    expect(LIMITS.quotedCharactersMax).toBeLessThan(LIMITS.messageBytesMax);
    expect(LIMITS.linkQueueBytesMax).toBeGreaterThan(100 * LIMITS.messageBytesMax);
  });

  test('forwarded messages leave room in the queue of a classic neighbor', () => {
    const { errandsRelayedPerNeighborMax, errandsPerNeighborMax, errandsAtOnceMax } = LIMITS;
    const ownMax = errandsPerNeighborMax - errandsRelayedPerNeighborMax;
    expect(ownMax).toBeGreaterThan(errandsAtOnceMax);
  });

  test('backoffs grow, and are longest for peers that waste a neighbor slot', () => {
    const { candidateRestMs, candidateRestMsMax, unprovenRestMsMax } = LIMITS;
    expect(candidateRestMs).toBeLessThan(candidateRestMsMax);
    expect(candidateRestMsMax).toBeLessThan(unprovenRestMsMax);
  });

  test('the pause that ends a message is shorter than all answer timeouts', () => {
    const { stillnessMs, unfinishedMs, probeMs, connectAnswerMs, registerAnswerMs, seedAnswerMs } =
      LIMITS;
    for (const waitMs of [unfinishedMs, probeMs, connectAnswerMs, registerAnswerMs, seedAnswerMs]) {
      expect(waitMs).toBeGreaterThan(2 * stillnessMs);
    }
  });

  test('invalid bytes are dropped before a silent connection is closed, and that before an idle one', () => {
    expect(LIMITS.unfinishedMs).toBeLessThan(LIMITS.firstWordMs);
    expect(LIMITS.firstWordMs).toBeLessThan(LIMITS.visitorSilenceMs);
  });

  test('dialing survives one lost SYN, which costs a second', () => {
    expect(LIMITS.dialMs).toBe(1_000 + 500);
  });

  test('a seed has room for connections of all listed peers and of unidentified clients', () => {
    expect(LIMITS.seedLinksMax).toBeGreaterThanOrEqual(
      LIMITS.peersMax + LIMITS.seedVisitorLinksMax,
    );
  });

  test('each backoff starts below its maximum', () => {
    expect(LIMITS.dialBackPauseMs).toBeLessThan(LIMITS.dialBackPauseMsMax);
    expect(LIMITS.dialBackPauseMsMax).toBeLessThan(LIMITS.dialBackMs);
    expect(LIMITS.seedPauseMs).toBeLessThan(LIMITS.seedPauseMsMax);
    expect(LIMITS.refreshFirstMs).toBeLessThan(LIMITS.refreshFewMs);
  });

  test('a config file of seedsMax lines has room for comments', () => {
    expect(LIMITS.configBytesMax).toBeGreaterThanOrEqual(
      LIMITS.seedsMax * 4 * (longest.length + 1),
    );
  });

  test('the message list holds a thousand messages per second for the window and the clock skew', () => {
    const seconds = (LIMITS.messageWindowMs + LIMITS.clockSkewMs) / 1_000;
    expect(LIMITS.digestsMax).toBeGreaterThanOrEqual(1_000 * seconds);
  });

  test('message numbers are safe integers', () => {
    expect(LIMITS.messageNumberMax).toBe(2 ** 53 - 1);
  });

  test('logged rows are among the stored messages', () => {
    expect(LIMITS.messageRowsMax).toBeLessThanOrEqual(LIMITS.recentMessagesMax);
    expect(LIMITS.errandsAtOnceMax).toBeLessThanOrEqual(LIMITS.errandsPerNeighborMax);
  });
});
