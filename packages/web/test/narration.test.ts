/** The sentence above the map, and the messages that travel over it. */
import { expect, test } from 'vitest';
import { folderWith } from '../../../test/kit/folders.js';
import { dotsMax, Flights, hopMs } from '../src/model/flights.js';
import { episodesIn, Narrator, sentenceOf } from '../src/model/narration.js';
import { Network } from '../src/model/network.js';
import { firstWaveOf, type Spread, spreadOf } from '../src/model/spread.js';
import {
  address,
  logLine,
  made,
  networkOf,
  open,
  received,
  started,
  startMs,
} from './sample-logs.js';

const killed = () =>
  networkOf({
    joinMs: 2_000,
    faults: [{ kind: 'crash', atMs: 8_000, node: 'peer 3', forMs: null }],
  });

/** A message of peer 6001, with the sender of each receiver. */
function spreadWith(network: Network, senders: [number, number][], atMs = startMs): Spread {
  const receipts = senders.map(([to, from]) => ({ node: address(to), from: address(from) }));
  const lines = [{ node: address(6001) }, ...receipts].map((one) => ({ ...one, atMs, line: '' }));
  return spreadOf(network, lines) as Spread;
}

/** Plays a network with constant gossip. Returns each sentence with the time that it stayed. */
function play(network: Network, fromMs: number, lengthMs: number, speed = 1) {
  const [narrator, episodes] = [new Narrator(), episodesIn(network)];
  const shown: { text: string; forMs: number }[] = [];
  for (let nowMs = 0; nowMs < lengthMs; nowMs += 100) {
    const atMs = startMs + fromMs + speed * nowMs;
    const gossip = spreadWith(network, [[6002 + (Math.floor(nowMs / 100) % 2), 6001]], atMs);
    const sentence = narrator.tell({ network, episodes, atMs, gossip }, 10_000 + nowMs);
    const text = `${network.timeOf(sentence?.atMs ?? 0)} ${sentence?.text}`;
    const last = shown.at(-1);
    if (last?.text === text) last.forMs += 100;
    else shown.push({ text, forMs: 100 });
  }
  return shown;
}

test('a death is told step by step amid gossip, and the report stays although the removal follows at once', {
  tags: 'slow',
}, async () => {
  const gossip = 'peer 6001 sent a message that reached 1 peer in 1 hop';
  const shown = play(await killed(), 5_000, 13_000).slice(1);
  expect(shown.map(({ text, forMs }) => `${text} (${forMs} ms)`)).toEqual([
    `7.0 s ${gossip} (900 ms)`,
    '7.9 s peer 6003 fell silent (1300 ms)',
    '9.1 s peer 6005 missed its first reply from 6003 (1000 ms)',
    '10.1 s peer 6005 missed its second reply from 6003 (1000 ms)',
    '11.1 s peer 6005 missed its third reply from 6003 and reported it as dead (2000 ms)',
    '11.2 s seed 5001 and seed 5003 removed peer 6003 from their lists (2000 ms)',
    `15.2 s ${gossip} (2000 ms)`,
    `17.2 s ${gossip} (800 ms)`,
  ]);
});

test('a message from before the last event is not told after it', async () => {
  const { network } = await open(folderWith({ 'a.log': started(6001) + started(6001, 9_000, 2) }));
  const story = { network, episodes: episodesIn(network), atMs: startMs + 20_000 };
  const kindWith = (sentMs: number) =>
    new Narrator().tell({ ...story, gossip: spreadWith(network, [], startMs + sentMs) })?.kind;
  expect([kindWith(8_000), kindWith(10_000)]).toEqual(['start', 'send']);
});

test('at a high speed, each sentence is still readable and old episodes are skipped', async () => {
  const logs = Array.from({ length: 20 }, (_, index) => [
    `${index}.log`,
    started(6001 + index, 5_000 * index),
  ]);
  const { network } = await open(folderWith(Object.fromEntries(logs)));
  const shown = play(network, 0, 6_000, 60);
  expect(shown.map(({ text, forMs }) => `${/60\d\d/.exec(text)} ${forMs}`)).toEqual([
    '6001 2000',
    '6016 2000',
    '6017 2000',
  ]);
});

test.each([
  [{ kind: 'leave', atMs: 8_000, node: 'peer 3', forMs: null }, 'peer 6003 left the network'],
  [
    { kind: 'cut', atMs: 6_000, forMs: 6_000, from: ['peer 1'], to: ['peer 4'], isOneWay: true },
    'kept peer 6004, because it answered a probe',
  ],
] as const)(
  '%j is told, and no peer is said to report itself',
  { tags: 'slow' },
  async (fault, sentence) => {
    const network = await networkOf({ joinMs: 2_000, faults: [JSON.parse(JSON.stringify(fault))] });
    const texts = episodesIn(network).map((one) => sentenceOf(network, one, Infinity).text);
    expect(texts).toContainEqual(expect.stringContaining(sentence));
    expect(texts.filter((text) => /^$|peer (\d+) .*(reported|from).* \1/.test(text))).toEqual([]);
  },
);

test('a sentence names only the nodes that have acted until the moment', async () => {
  const removed = (port: number, afterMs: number) =>
    started(port) +
    logLine(port, afterMs, {
      event: 'removed',
      peer: address(6001),
      reason: 'reported',
      listed: 0,
    });
  const { network } = await open(
    folderWith({
      'a.log': removed(5002, 9_000),
      'b.log': removed(5001, 9_500),
      'c.log': started(6001),
    }),
  );
  const story = { network, episodes: episodesIn(network), gossip: undefined };
  const textAt = (ms: number) => new Narrator().tell({ ...story, atMs: startMs + ms })?.text;
  expect([textAt(-1), textAt(9_000), textAt(9_500)]).toEqual([
    undefined,
    'seed 5002 removed peer 6001 from its list',
    'seed 5001 and seed 5002 removed peer 6001 from their lists',
  ]);
});

test('the messages of a period are all counted, and the latest come with their receipts', async () => {
  const { recording } = await open(
    folderWith({
      'a.log': started(6001) + made(6001, 10, 1) + made(6001, 40, 4) + made(6001, 50, 5),
      'b.log': started(6002) + made(6002, 20, 2) + made(6002, 30, 3) + received(6002, 41, 6001, 4),
    }),
  );
  const period = { run: '', isAligned: false, fromMs: startMs + 10, toMs: startMs + 40 };
  const { sent, latest } = recording.queries(false).messages({ ...period, limit: 2 });
  const times = latest.map((receipts) => receipts.map(({ atMs }) => atMs - startMs));
  expect([sent, times]).toEqual([3, [[30], [40, 41]]]);
  expect(recording.queries(false).messages({ ...period, limit: 0 })).toEqual({ sent, latest: [] });
});

test('a delivery long after a message was sent does not travel with it, unless a clock explains the delay', async () => {
  const { network } = await open(folderWith({ 'a.log': started(6001) }));
  const receipts = [0, 5, 9_000].map((ms, index) => ({
    node: address(6001 + index),
    from: index === 0 ? undefined : address(6001),
    atMs: startMs + ms,
    line: '',
  }));
  const clocks = [{ node: address(6003), aheadMs: 9_000, errorMs: 1, varies: false }];
  const networks = [network, new Network({ ...network.overview, clocks })];
  expect(networks.map((one) => firstWaveOf(one, receipts)?.hops.length)).toEqual([2, 3]);
});

test('hops that were logged in one millisecond travel one after another', async () => {
  const { network } = await open(folderWith({ 'a.log': started(6001) }));
  const flights = new Flights();
  // biome-ignore format: each receiver with its sender
  flights.launch(spreadWith(network, [[6004, 6002], [6002, 6001], [6003, 6001]]), 0);
  const dotsAt = (hops: number) =>
    flights
      .dotsAt(hops * hopMs)
      ?.map(({ from, to, share }) => `${from.at(-1)}>${to.at(-1)} ${share}`);
  expect([-0.5, 0.5, 1.25, 2].map(dotsAt)).toEqual([
    [],
    ['1>2 0.5', '1>3 0.5'],
    ['2>4 0.25'],
    undefined,
  ]);
});

test('a large network shows one message at a time, with a bounded number of dots', async () => {
  const { network } = await open(folderWith({ 'a.log': started(6001) }));
  const flights = new Flights();
  expect([5, 20, 1_000].map((peers) => flights.roomAt(0, peers))).toEqual([10, 2, 1]);
  const star = Array.from({ length: 999 }, (_, index): [number, number] => [6002 + index, 6001]);
  flights.launch(spreadWith(network, star), 0);
  expect([flights.roomAt(1, 1_000), flights.roomAt(hopMs, 1_000)]).toEqual([0, 1]);
  expect(flights.dotsAt(1)?.length).toSatisfy((count) => count > dotsMax / 2 && count <= dotsMax);
});
