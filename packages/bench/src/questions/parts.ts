/** The parts in which a busy peer spends most of its time, each measured alone. */
import { readFileSync } from 'node:fs';
import { setImmediate as turn } from 'node:timers/promises';
import { meanOf } from '@hearsay/common/averages';
import { formatNumber } from '@hearsay/common/number-format';
import { decode, encode } from '@hearsay/common/protocol/codec';
import { FrameDecoder } from '@hearsay/common/protocol/framing';
import { Random } from '@hearsay/common/random';
import { medianAt } from '@hearsay/lab/studies/rows';
import type { Row } from '@hearsay/lab/studies/study';
import { DigestSet } from '@hearsay/peer/gossip/seen-messages';
import { parsePlan } from '@hearsay/simulator/plans/plan';
import { SimulationRun } from '@hearsay/simulator/simulation-run';
import { usedBytes } from '@hearsay/simulator/threads/used-memory';
import { type Benchmark, namesIn, type Size } from '../benchmark.js';
import { figureAt, type Goal } from '../goals.js';
import { measureRate } from '../measuring/rate.js';
import { trialFolder } from '../measuring/trial-folder.js';
import { encodedGossip } from '../system.js';
import { openPeerLog } from '../systems/hearsay-in-process.js';

/** 2^20 entries are the maximum of the message list. */
const amounts = {
  full: { entries: 2 ** 20, forMs: 2_000 },
  quick: { entries: 2 ** 12, forMs: 20 },
} as const;
type Amount = (typeof amounts)[Size];

/** The size of a chunk from a busy socket. */
const chunkBytes = 65_536;
const messageBytesMax = 1_024;
/** Gossip as it arrives over a connection. */
const texts = Array.from({ length: 1_000 }, (_, n) => encodedGossip(n % 50, `#${n}`));

const measurements = {
  'codec: decode': ({ forMs }) =>
    messageRate(forMs, () => texts.filter((text) => decode(text).ok).length),
  'codec: encode': ({ forMs }) => {
    const messages = texts.flatMap((text) => {
      const message = decode(text);
      return message.ok ? [message.value] : [];
    });
    return messageRate(forMs, () => messages.filter((one) => encode(one) !== '').length);
  },
  'framing: chunks to lines': ({ forMs }) => {
    const lines = Buffer.from(texts.map((text) => `${text}\n`).join(''));
    const chunk = Buffer.alloc(chunkBytes, lines);
    const frame = new FrameDecoder(messageBytesMax);
    return messageRate(forMs, () => frame.push(chunk).length);
  },
  'digests: add': ({ entries }) => {
    const digests = randomDigests(entries);
    const beforeBytes = usedBytes().buffers;
    const beganMs = performance.now();
    const set = filledSet(digests, entries);
    const tookMs = performance.now() - beganMs;
    const entryBytes = (usedBytes().buffers - beforeBytes) / set.size;
    return { perS: (entries * 1_000) / tookMs, entryBytes };
  },
  'digests: look up': ({ entries, forMs }) => {
    const digests = randomDigests(entries);
    const set = filledSet(digests, entries);
    const perS = lookUpRate(entries, forMs, (entry) =>
      set.has(digests[2 * entry] as number, digests[2 * entry + 1] as number),
    );
    return { perS };
  },
  'digests: forget': ({ entries }) => {
    const set = filledSet(randomDigests(entries), entries);
    const beganMs = performance.now();
    set.forgetBefore(Number.MAX_SAFE_INTEGER);
    return { perS: (entries * 1_000) / (performance.now() - beganMs) };
  },
  // For comparison with the digests, a JavaScript Set holds them as hexadecimal texts.
  'Set of texts: look up': ({ entries, forMs }) => {
    const beforeBytes = usedBytes().heap;
    const digests = randomDigests(entries);
    const hexTexts = Array.from({ length: entries }, (_, n) => textOf(digests, n));
    const set = new Set(hexTexts);
    const entryBytes = (usedBytes().heap - beforeBytes) / entries;
    const perS = lookUpRate(entries, forMs, (entry) => set.has(hexTexts[entry] as string));
    return { perS, entryBytes };
  },
  'log lines to a file': ({ forMs }) => measureLog(forMs, Number.POSITIVE_INFINITY),
  'log lines, 150,000 a second': ({ forMs }) => measureLog(forMs, 150_000),
  'simulator: segments': measureSimulator,
} satisfies Record<string, (amount: Amount) => Row | Promise<Row>>;
type PartName = keyof typeof measurements;

export const parts: Benchmark<{ part: PartName }> = {
  question: 'Throughput of single components',
  setting: 'Gossip of 50 bytes, and a million digests in the message list.',
  varied: ['part'],
  columns: {
    part: { title: 'component' },
    perS: { title: 'operations per second' },
    mbPerS: { title: 'MB per second' },
    entryBytes: { title: 'bytes of memory per entry' },
    lost: { title: 'log lines dropped', isShare: true },
  },
  points: () => namesIn(measurements).map((part) => ({ part })),
  measure: async ({ part }, size) => [await measurements[part](amounts[size])],
  conclude: (rows) => {
    const at = (part: PartName) => formatNumber(medianAt(rows, 'perS', { part }) / 1e6, 1);
    return {
      answer:
        `Per second, single components decode ${at('codec: decode')} million messages, look up ` +
        `${at('digests: look up')} million hashes, or log ${at('log lines to a file')} million ` +
        'lines. A whole peer is far slower.',
      panels: [{ x: 'part', y: 'perS', isLogY: true }],
    };
  },
  isNeededForGoals: ({ part }) => /^(digests: (add|look up)|log lines)/.test(part),
  goals: [
    goal('digests: add', 'entryBytes', 'bytes of memory per digest', { atMost: 24 }, ' B'),
    goal('digests: look up', 'perS', 'digest lookups per second', { atLeast: 5e6 }),
    {
      ...goal('log lines to a file', 'perS', 'log lines per second', { atLeast: 150_000 }),
      wanted: 300_000,
    },
    goal('log lines, 150,000 a second', 'lost', 'share of these dropped', { atMost: 0 }),
  ],
};

function goal(part: PartName, column: string, name: string, must: Goal['must'], unit = ''): Goal {
  return { name, must, isForEachRound: column === 'lost', ...figureAt(column, { part }, unit) };
}

/** Measures work on the gossip texts, in messages and in megabytes per second. */
function messageRate(forMs: number, work: () => number): Row {
  const perS = measureRate(forMs, work);
  return { perS, mbPerS: (perS * meanOf(texts.map((text) => text.length + 1))) / 1e6 };
}

/** This many digests are looked up between two readings of the clock. */
const batch = 10_000;
/** A prime step that visits all entries, each far from the one before. */
const stride = 514_229;

function lookUpRate(entries: number, forMs: number, has: (entry: number) => boolean): number {
  let entry = 0;
  let lost = 0;
  const perS = measureRate(forMs, () => {
    for (let n = 0; n < batch; n += 1) {
      entry = (entry + stride) % entries;
      if (!has(entry)) lost += 1;
    }
    return batch;
  });
  if (lost > 0) throw new Error(`the set lost ${lost} entries`);
  return perS;
}

/** Each digest is two random 32-bit integers, so hashing is not measured. */
function randomDigests(entries: number): Uint32Array {
  const random = new Random(1);
  return Uint32Array.from({ length: 2 * entries }, () => random.below(2 ** 32));
}

function filledSet(digests: Uint32Array, entries: number): DigestSet {
  const set = new DigestSet(entries);
  for (let at = 0; at < digests.length; at += 2) {
    set.add(digests[at] as number, digests[at + 1] as number, 0, 0);
  }
  return set;
}

function textOf(digests: Uint32Array, entry: number): string {
  return [digests[2 * entry], digests[2 * entry + 1]]
    .map((half) => (half as number).toString(16).padStart(8, '0'))
    .join('');
}

/** This many records are logged in each turn of the event loop. */
const burst = 256;
const hash = 'c0ffee'.repeat(11).slice(0, 64);

/**
 * Measures the log of a peer until its last line is written, as after SIGTERM. The records are
 * received messages, which are most of a busy peer's log, and come in bursts as from a socket.
 */
async function measureLog(forMs: number, perSMax: number): Promise<Row> {
  const log = openPeerLog({ ip: '127.0.0.1', port: 6_001 }, trialFolder());
  const beganMs = performance.now();
  let records = 0;
  for (let passedMs = 0; passedMs < forMs;) {
    await turn();
    passedMs = performance.now() - beganMs;
    // Without a rate limit, a whole burst is always due.
    const due = (passedMs * perSMax) / 1_000 - records;
    for (let n = 0; n < Math.min(due, burst); n += 1) {
      const message = encodedGossip(n % 50, `#${records}`);
      log.record({ event: 'gossip-received', message, hash, from: '127.0.0.1:6002' });
      records += 1;
    }
  }
  await log.close();
  const tookMs = performance.now() - beganMs;
  const text = readFileSync(log.path, 'latin1');
  const lines = text.split('gossip-received').length - 1;
  return {
    perS: (lines * 1_000) / tookMs,
    mbPerS: text.length / 1_000 / tookMs,
    lost: 1 - lines / records,
  };
}

/** With a million entries the simulator gets two hundred peers. */
const entriesPerPeer = 5_000;
/** Virtual milliseconds for the network to form. */
const joinMs = 10_000;
/** Virtual milliseconds between two readings of the real clock. */
const stepMs = 100;

/** Measures the segments per second that the simulator delivers on one processor. */
function measureSimulator({ entries, forMs }: Amount): Row {
  const peers = Math.max(3, Math.round(entries / entriesPerPeer));
  const peer = { gossipIntervalMs: 1_000, gossipCount: 0 };
  const run = new SimulationRun(parsePlan({ peers, seeds: 3, joinMs, forMs: 1e9, peer }));
  run.advance(joinMs);
  const before = run.traffic.segments;
  const beganMs = performance.now();
  while (performance.now() - beganMs < forMs) run.advance(stepMs);
  const segments = run.traffic.segments - before;
  return { perS: (segments * 1_000) / (performance.now() - beganMs) };
}
