// Gives each option of a node, and looks for its effect in the node's first log record.
import assert from 'node:assert/strict';
import { mkdirSync, readFileSync } from 'node:fs';
import type { Duration, LogDetails, Logger, PeerOptions, SeedOptions } from 'hearsay';
import { createNetwork } from 'hearsay/testing';

type LogRecord = NonNullable<LogDetails['record']>;

function listener() {
  const records: LogRecord[] = [];
  const keep = (line: string, { record }: LogDetails) => {
    if (record === undefined) return;
    assert.ok(line.includes(record.event), line);
    records.push(record);
  };
  const logger: Logger = { info: keep, warn: keep, debug: keep };
  const count = (event: string) => records.filter((record) => record.event === event).length;
  const startedWith = (fields: object) => {
    const started = records.find(({ event }) => event.endsWith('-started'));
    assert.deepEqual(started, { ...started, ...fields });
  };
  return { logger, count, startedWith };
}

const network = createNetwork();
const [seeds, second]: [string[], Duration] = [['10.0.0.1:5005'], '1s'];

const ofSeed = listener();
const seedOptions: SeedOptions = {
  seeds,
  host: '10.0.0.1',
  port: 5005,
  transport: 'tcp',
  decide: 'alone',
  trustReports: true,
  dataDir: 'data',
  probeInterval: '2m',
  statusInterval: second,
  logger: ofSeed.logger,
};
assert.equal((await network.createSeed(seedOptions)).address, '10.0.0.1:5005');
ofSeed.startedWith({ seeds, trustReports: 'true', probeIntervalMs: 120_000 });

const ofVoter = listener();
await network.createSeed({ decide: 'majority', logger: ofVoter.logger });
ofVoter.startedWith({ decide: 'majority', trustReports: 'false', probeIntervalMs: 60_000 });

const ofDefaults = listener();
const plain = await network.createPeer({ seeds, logger: ofDefaults.logger });
ofDefaults.startedWith({
  livenessIntervalMs: 13_000,
  strikesMax: 3,
  neighborsMin: 4,
  neighborsMax: 64,
  alpha: 0.5,
});

const ofPeer = listener();
const stop = new AbortController();
const peerOptions: PeerOptions = {
  seeds,
  overlay: 'ranked',
  host: '10.0.0.2',
  port: 6100,
  advertise: '10.0.0.2:6100',
  neighborsMin: 2,
  neighborsMax: 8,
  alpha: 1,
  gossipInterval: '500ms',
  gossipCount: 3,
  livenessInterval: 2_000,
  strikes: 5,
  detect: 'fast',
  indirectProbes: 'on',
  rng: 42,
  logFormat: 'text',
  logger: ofPeer.logger,
  signal: stop.signal,
};
const peer = await network.createPeer(peerOptions);
assert.equal(peer.address, '10.0.0.2:6100');
ofPeer.startedWith({
  neighborsMin: 2,
  neighborsMax: 8,
  alpha: 1,
  gossipIntervalMs: 500,
  gossipCount: 3,
  livenessIntervalMs: 2_000,
  strikesMax: 5,
  detect: 'fast',
  indirectProbes: 'on',
  rng: 42,
});
await network.run('3s');
assert.ok(ofSeed.count('seed-status') >= 2);
await network.run('20s');
assert.deepEqual([ofPeer.count('gossip-made'), ofDefaults.count('gossip-made')], [3, 0]);
assert.ok(readFileSync('data/seed_5005.txt', 'utf8').includes('10.0.0.2:6100'));

// Only a peer with `history` gets what was sent before its start.
await plain.publish('earlier');
await network.run('1m');
const got = async (history: boolean) => {
  const texts: string[] = [];
  const late = await network.createPeer({ seeds, history, gossipInterval: 'off' });
  late.on('message', ({ text }) => texts.push(text));
  await network.run('1m');
  return texts.includes('earlier');
};
assert.deepEqual([await got(false), await got(true)], [false, true]);
stop.abort();
await network.runUntil(() => peer.closed);

mkdirSync('shared');
const ofGraph = listener();
const udp = { transport: 'udp', detect: 'interval', indirectProbes: 'off' } as const;
await network.createPeer({
  ...udp,
  port: 7000,
  neighbors: [7010],
  diffusion: 50,
  logger: ofGraph.logger,
});
ofGraph.startedWith({ transport: 'udp', given: ['127.0.0.1:7010'], diffusionMs: 50 });

const ofMesh = listener();
const mesh = { overlay: 'mesh', control: 'off', indirectProbes: 'auto' } as const;
const reader = await network.createPeer({ ...mesh, port: 7100, queueSize: 2 });
const writer = await network.createPeer({
  ...mesh,
  connect: [7100],
  period: '3s',
  share: 'shared',
  sharePort: 7200,
  publishRate: 10,
  logger: ofMesh.logger,
});
ofMesh.startedWith({
  overlay: 'mesh',
  livenessIntervalMs: 3_000,
  share: 'shared',
  sharePort: 7200,
});
const beganMs = network.elapsed;
await Promise.all(Array.from({ length: 450 }, (_, index) => writer.publish(`${index}`)));
// After a burst of 400, the other 50 take five seconds.
assert.ok(Math.abs(network.elapsed - beganMs - 5_000) < 500, `${network.elapsed - beganMs} ms`);
await network.run(second);
assert.ok(ofMesh.count('ping') > 0);
await network.close();
const unread: string[] = [];
for await (const { text } of reader) unread.push(text);
assert.deepEqual([unread, reader.droppedMessages], [['448', '449'], 448]);
console.log('done');
