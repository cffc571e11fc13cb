/**
 * Real peers of a release share a network with today's peers. All peers get every message once, and
 * no peer drops or bans anything. e2d085bd has no numbered streams, so it does not keep the order.
 */
import { execFile } from 'node:child_process';
import { join } from 'node:path';
import { promisify } from 'node:util';
import { type TestContext, test } from 'vitest';
import { patiently, root } from './harness.js';
import { type Peer, releasedLibrary, todaysLibrary, watchedLog } from './libraries.js';

const libraries = {
  old: releasedLibrary('e2d085bd'),
  recent: releasedLibrary('29134f90'),
  '0.2.0': releasedLibrary('fcae024f'),
  '0.3.0': releasedLibrary('edbd10c8'),
  new: todaysLibrary,
};

type Version = keyof typeof libraries;
type Kind = 'plain' | 'two\nlines' | 'topic' | 'bytes' | 'large';

const allKinds: readonly Kind[] = ['large', 'plain', 'bytes', 'topic', 'bytes', 'plain', 'topic'];

interface Setup {
  readonly transport: 'tcp' | 'tls';
  /** e2d085bd has no profiles. */
  readonly profile: 'course' | 'lan';
  readonly shape: 'line' | 'mesh';
}

interface Node {
  readonly version: Version;
  readonly peer: Peer;
  /** Messages are listed by their text without the padding. */
  readonly published: string[];
  readonly received: string[];
  readonly gaps: object[];
}

class Network {
  readonly nodes: Node[] = [];

  constructor(
    readonly context: TestContext,
    readonly setup: Setup,
  ) {}

  /** Starts a peer, and waits until it is connected to the peer that was added before. */
  async add(version: Version, options: object = { topics: ['news'] }): Promise<Node> {
    const { transport, profile, shape } = this.setup;
    const isMesh = shape === 'mesh';
    const previous = this.nodes.at(-1)?.peer.address;
    const link = previous ? { [isMesh ? 'connect' : 'neighbors']: [previous] } : { noSeeds: true };
    const { logger, expectNoComplaint } = watchedLog();
    const peer = await libraries[version].createPeer({
      logger,
      host: '127.0.0.1',
      transport,
      overlay: isMesh ? 'mesh' : 'ranked',
      ...link,
      ...(version !== 'old' && { profile, logEvents: 'all' }),
      ...options,
    });
    this.context.onTestFinished(() => peer.close().then(expectNoComplaint));
    const node: Node = { version, peer, published: [], received: [], gaps: [] };
    peer.on('message', ({ text }) => node.received.push(text.trimEnd()));
    peer.on('gap', (gap) => node.gaps.push(gap));
    const neighbors = isMesh ? this.nodes.length : Math.min(this.nodes.length, 1);
    await this.context.expect.poll(() => peer.neighbors(), patiently).toHaveLength(neighbors);
    this.nodes.push(node);
    return node;
  }

  /** e2d085bd promises a topic's messages only to subscribers that the author knows. */
  async untilAllAreKnown(): Promise<void> {
    for (const { peer } of this.nodes)
      await this.context.expect
        .poll(() => peer.fetchMembers(), patiently)
        .toHaveLength(this.nodes.length);
  }

  /** All authors publish all their messages at once. */
  async publish(authors: readonly Node[], kinds = allKinds): Promise<void> {
    const calls = authors.flatMap(({ peer, published }) =>
      kinds.map((kind) => {
        const text = `${peer.address} ${published.length} ${kind}`;
        published.push(text);
        if (kind === 'plain' || kind === 'two\nlines') return peer.publish(text, {});
        const content = { topic: text, bytes: Buffer.from(text), large: text.padEnd(200_000) };
        return peer.publish(content[kind], { topic: 'news' });
      }),
    );
    await Promise.all(calls);
  }

  async expectAllDelivered(): Promise<void> {
    const { expect } = this.context;
    const owedTo = (node: Node) => this.nodes.flatMap((one) => (one === node ? [] : one.published));
    await expect
      .poll(() => this.nodes.map(({ received }) => received.toSorted()), patiently)
      .toEqual(this.nodes.map((node) => owedTo(node).sort()));
    const ordered = this.nodes.filter(({ version }) => version !== 'old');
    for (const node of ordered) {
      expect(node.gaps).toEqual([]);
      for (const { published } of ordered.filter((author) => author !== node))
        expect(node.received.filter((text) => published.includes(text))).toEqual(published);
    }
  }
}

const networks: readonly (Setup & { versions: string })[] = [
  { shape: 'line', versions: 'new old new', transport: 'tcp', profile: 'course' },
  { shape: 'line', versions: 'new old new', transport: 'tls', profile: 'lan' },
  { shape: 'line', versions: 'old new new old', transport: 'tcp', profile: 'lan' },
  { shape: 'line', versions: 'old new new old', transport: 'tls', profile: 'course' },
  { shape: 'mesh', versions: 'old new old new', transport: 'tcp', profile: 'lan' },
  { shape: 'mesh', versions: 'new new old', transport: 'tls', profile: 'course' },
  { shape: 'line', versions: 'new recent new', transport: 'tcp', profile: 'course' },
  { shape: 'line', versions: 'recent new new recent', transport: 'tls', profile: 'course' },
  { shape: 'line', versions: 'old new recent new', transport: 'tcp', profile: 'lan' },
  { shape: 'mesh', versions: 'recent new old new', transport: 'tls', profile: 'lan' },
  { shape: 'line', versions: '0.2.0 new 0.2.0 new', transport: 'tcp', profile: 'course' },
  { shape: 'mesh', versions: '0.2.0 new recent 0.2.0 old', transport: 'tls', profile: 'lan' },
  { shape: 'line', versions: '0.3.0 new 0.3.0 new', transport: 'tls', profile: 'course' },
  { shape: 'mesh', versions: '0.3.0 new 0.2.0 0.3.0 recent', transport: 'tcp', profile: 'lan' },
];

test.concurrent.for(networks)(
  'all peers of the $shape $versions get all kinds of messages ($transport, $profile)',
  async (setup, context) => {
    const network = new Network(context, setup);
    for (const version of setup.versions.split(' ')) await network.add(version as Version);
    await network.untilAllAreKnown();
    // A late second copy of the first round would show up in the second.
    for (let round = 0; round < 2; round += 1) {
      await network.publish(network.nodes);
      const todays = network.nodes.filter(({ version }) => version === 'new');
      await network.publish(todays, ['plain', 'two\nlines', 'plain']);
      await network.expectAllDelivered();
    }
  },
);

test.concurrent('an old peer gets a text that a distant author publishes just after it has joined', async (context) => {
  const network = new Network(context, { shape: 'line', transport: 'tcp', profile: 'lan' });
  // Without topics, the peers have no reason to exchange a member list.
  const author = await network.add('new', {});
  await network.add('new', {});
  await network.add('old', {});
  await network.publish([author], ['plain', 'plain']);
  await network.expectAllDelivered();
});

test.concurrent('an old peer with history gets what was published before any old peer was there', async (context) => {
  const network = new Network(context, { shape: 'line', transport: 'tcp', profile: 'course' });
  await network.add('new');
  await network.add('new');
  await network.untilAllAreKnown();
  await network.publish(network.nodes);
  await network.expectAllDelivered();
  await network.add('old', { topics: ['news'], history: true });
  await network.expectAllDelivered();
});

test.concurrent('new peers share a map beside an old peer, which is not disturbed by that', async (context) => {
  const { expect } = context;
  const network = new Network(context, { shape: 'mesh', transport: 'tcp', profile: 'lan' });
  const old = await network.add('old', { topics: ['news'], control: 'on' });
  const [author, reader] = [await network.add('new'), await network.add('new')];
  const warnings: string[] = [];
  author.peer.on('warning', (warning) => warnings.push(warning));
  await author.peer.map('m').set('key', 1);
  await expect.poll(() => reader.peer.map('m').get('key'), patiently).toBe(1);
  await expect.poll(() => `${warnings}`, patiently).toContain('not all members share the maps');
  await network.untilAllAreKnown();
  await network.publish(network.nodes);
  await network.expectAllDelivered();
  const command = [
    join(root, 'packages/lab/bin/hearsay.js'),
    'map',
    'list',
    '--peer',
    old.peer.address,
  ];
  await expect(promisify(execFile)(process.execPath, command)).rejects.toThrow('an older version');
});
