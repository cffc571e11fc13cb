/** The comparison reports what a user would miss, and does not report luck. */
import { spawnSync } from 'node:child_process';
import { writeFileSync } from 'node:fs';
import { join } from 'node:path';
import type { Peer } from 'hearsay';
import type { Network } from 'hearsay/testing';
import { describe, expect, test } from 'vitest';
import { root, scratchFolder } from '../kit/folders.js';
import { isInHistory, lastRelease } from '../released/git-history.js';
import { type Difference, findDifferences } from './differences.js';
import { generateProgram } from './generator.js';
import { runProgram, type Version } from './run.js';
import { shrink } from './shrink.js';
import { loadVersion } from './versions.js';

const today = await loadVersion(root);
const all = () => true;

/** Today's library, in which each peer has this defect. */
function withDefect(plant: (peer: Peer, network: Network) => void): Version {
  return {
    createNetwork(options) {
      const network = today.createNetwork(options);
      const start = network.createPeer;
      const createPeer: typeof start = async (given) => {
        const peer = await start(given);
        plant(peer, network);
        return peer;
      };
      return Object.assign(network, { createPeer });
    },
  };
}

function withPublish(replace: (send: () => Promise<unknown>, network: Network) => unknown) {
  return withDefect((peer, network) => {
    const original = peer.publish.bind(peer);
    const publish = (...args: Parameters<Peer['publish']>) =>
      replace(() => original(...args), network);
    Object.assign(peer, { publish });
  });
}

const losing = withPublish(async () => ({}));

const program = `async function alice({ port, createPeer }) {
  const peer = await createPeer({ profile: 'lan', port });
  peer.subscribe('unused');
  await peer.ready({ members: 2 });
  await peer.publish('hello');
}
async function bob({ port, createPeer, got }) {
  const peer = await createPeer({ profile: 'lan', port, connect: [7001] });
  peer.on('message', (message) => got('listener', message));
}
start(alice, 7001);
start(bob, 7002);
await sleep(10000);
`;
const delivery = 'bob#1 gets "hello" in its listener';

describe('main fails', () => {
  const refusing = withPublish(() => Promise.reject({ code: 'CLOSED', message: 'no' }));
  const stalling = withPublish((send, network) => network.run('4s').then(send));
  const call = 'alice#1 completes publish(hello)';

  test.each([
    ['loses a message', losing, { name: delivery, kind: 'message' }],
    ['refuses a call', refusing, { name: call, instead: 'the call fails with CLOSED: no' }],
    ['stalls a message', stalling, { name: delivery, kind: 'stall' }],
  ])('if it %s', async (_, main, expected) => {
    const differences = await findDifferences(program, { release: today, main }, all);
    expect(differences).toContainEqual(expect.objectContaining(expected));
  });
});

describe('the generated programs of the gate find a peer whose', () => {
  const losingAtUnsubscribe = withDefect((peer) => {
    const unsubscribe = peer.unsubscribe.bind(peer);
    const messages = { [Symbol.asyncIterator]: peer[Symbol.asyncIterator].bind(peer) };
    let dropsNext = false;
    Object.assign(peer, {
      unsubscribe(...args: Parameters<Peer['unsubscribe']>) {
        dropsNext = true;
        return unsubscribe(...args);
      },
      async *[Symbol.asyncIterator]() {
        for await (const message of messages) {
          if (dropsNext) dropsNext = false;
          else yield message;
        }
      },
    });
  });

  test('`unsubscribe` discards a message that a loop has yet to read', async () => {
    const versions = { release: today, main: losingAtUnsubscribe };
    const isOfLoop = ({ name }: Difference) => name.endsWith(' in its loop');
    let found: Difference[] = [];
    for (let rng = 1; rng <= 80 && found.length === 0; rng++)
      found = await findDifferences(generateProgram(rng), versions, isOfLoop);
    expect(found[0]).toMatchObject({ kind: 'message' });
  });
});

describe('main passes', () => {
  const losingAt = (isUnlucky: (rng: number) => boolean) =>
    withPublish((send, { rng }) => (isUnlucky(rng) ? Promise.resolve({}) : send()));

  test.each([
    ['delivers more than the release', losing, today],
    ['loses what the release loses with one timing', losingAt((rng) => rng === 16), losing],
    ['loses a race with half of the timings', today, losingAt((rng) => rng <= 8)],
  ])('if it %s', async (_, release, main) => {
    expect(await findDifferences(program, { release, main }, all)).toEqual([]);
  });
});

test('a faster `close` does not shorten the life of the service that is stopped next', async () => {
  const slowToClose = withDefect((peer, network) => {
    const close = peer.close.bind(peer);
    Object.assign(peer, { close: () => network.run('2s').then(() => close()) });
  });
  const stopping = `async function alice({ port, createPeer, onStop }) {
    const peer = await createPeer({ profile: 'lan', port });
    onStop(() => peer.close());
  }
  async function bob({ port, createPeer, sleep, see }) {
    await createPeer({ profile: 'lan', port });
    await sleep(1000);
    see('its first second');
  }
  start(alice, 7001);
  start(bob, 7002);
  await stop(alice);
  kill(bob);`;
  expect(await findDifferences(stopping, { release: slowToClose, main: today }, all)).toEqual([]);
});

test('a generated program runs to its end, and in the same way each time', async () => {
  for (let rng = 1; rng <= 20; rng++) {
    const run = () => runProgram(generateProgram(rng), today, 1);
    const { story, achievements } = await run();
    expect(story.join('\n')).toContain('the operator reaches the end');
    expect(story.join('\n')).not.toMatch(/ReferenceError|TypeError|INVALID_/);
    expect([...(await run()).achievements]).toEqual([...achievements]);
  }
});

test('shrinking removes the statements that the difference does not need', async () => {
  const versions = { release: today, main: losing };
  const [difference] = (await findDifferences(program, versions, all)) as [Difference];
  const shrunk = await shrink({ program, difference }, versions, all);
  expect(shrunk.difference.name).toBe(delivery);
  expect(shrunk.program).toContain("peer.publish('hello')");
  expect(shrunk.program).not.toContain('unused');
});

describe('the command', () => {
  const compare = (...args: string[]) =>
    spawnSync(process.execPath, [join(root, 'scripts/compare.js'), ...args], { encoding: 'utf8' });

  test('runs a saved program with the last release, and prints its events', ({ skip }) => {
    const release = lastRelease(root);
    skip(!isInHistory(root, release), `Git's history lacks the commit ${release}`);
    const file = join(scratchFolder(), 'program.js');
    writeFileSync(file, program);
    const { status, stdout } = compare('--file', file);
    expect([status, stdout.split(delivery).length - 1]).toEqual([0, 2]);
  });

  test.each(['--runs=many', '--release=no-such-commit', '--colour'])('refuses %s', (flag) => {
    expect(compare(flag)).toMatchObject({ status: 2, stderr: expect.stringContaining('Usage') });
  });
});
