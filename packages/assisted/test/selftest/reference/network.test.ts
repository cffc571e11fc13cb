/** The reference submission meets the assignment. */
import { join } from 'node:path';
import { afterEach, expect, test } from 'vitest';
import { until } from '../../../../../test/kit/until.js';
import { loadAdapter } from '../../../src/adapters/load-adapter.js';
import { compileTemplate } from '../../../src/adapters/template.js';
import { ReferenceNetwork, referenceFolder } from './reference-network.js';

let network: ReferenceNetwork;

afterEach(() => network.end());

async function connected(seeds: number, peers: number): Promise<void> {
  network = await ReferenceNetwork.start(seeds, peers);
  await until('each peer has neighbors', () =>
    network.peers.every((peer) => network.count(peer, 'Connected to neighbor') > 0),
  );
}

/** The peers on a seed's list, according to the seed's log. */
function listed(seed: number): Set<string> {
  const peers = new Set<string>();
  for (const line of network.linesOf(seed)) {
    const [, added] = /^Listed (\S+),/.exec(line) ?? [];
    const [, removed] = /^Removed (\S+),/.exec(line) ?? [];
    if (added !== undefined) peers.add(added);
    if (removed !== undefined) peers.delete(removed);
  }
  return peers;
}

test('A8, A14: a typed line reaches every peer, and each logs it once, with its sender', async () => {
  await connected(3, 6);
  const [author = 0, ...others] = network.peers;
  // A second copy of the first line would have arrived before the last line.
  for (const text of ['good morning', 'good day', 'good night']) {
    network.child(author).stdin?.write(`${text.replace(' ', '   ')}\n`);
    await until(`"${text}" is everywhere`, () =>
      others.every((peer) => network.count(peer, 'Received gossip', text) > 0),
    );
  }
  const receipts = others.flatMap((peer) =>
    network.linesOf(peer).filter((line) => line.startsWith('Received gossip')),
  );
  const form = /^Received gossip \S+:GOSSIP\d+(:.+)? from [\d.]+:\d+ at [\d-]{10} [\d:.]{12}$/;
  expect(receipts.filter((line) => !form.test(line))).toEqual([]);
  for (const peer of others) {
    const messages = network.linesOf(peer).flatMap((line) => {
      const [, message] = /^Received gossip (.+) from /.exec(line) ?? [];
      return message === undefined ? [] : [message];
    });
    expect(new Set(messages).size).toBe(messages.length);
  }
});

test('A11, A12: a killed and a suspended peer are reported, removed, and listed again when they return', async () => {
  await connected(3, 5);
  const [killed = 0, stopped = 0, ...living] = network.peers;
  network.child(killed).kill('SIGKILL');
  network.child(stopped).kill('SIGSTOP');
  for (const dead of [killed, stopped]) {
    // A seed hears of the death only if one of the dead node's neighbors is registered with it.
    await until(`${dead} is on no list of a seed that has heard of its death`, () => {
      const report = `Dead Node:127.0.0.1:${dead}:`;
      const told = network.seeds.filter((seed) => network.count(seed, 'Dead node message', report));
      return told.length > 0 && told.every((seed) => !listed(seed).has(`127.0.0.1:${dead}`));
    });
    const reports = living.map((peer) => network.count(peer, `Dead Node:127.0.0.1:${dead}:`));
    expect(Math.max(...reports)).toBe(1);
  }
  for (const peer of living) {
    expect(network.seeds.filter((seed) => listed(seed).has(`127.0.0.1:${peer}`))).toHaveLength(2);
  }
  const messagesOf = (author: number): number[] =>
    living.map((peer) => network.count(peer, 'Received gossip', `:${author}:GOSSIP`));
  const before = new Map([killed, stopped].map((dead) => [dead, messagesOf(dead)]));
  network.child(stopped).kill('SIGCONT');
  await network.run('peer', killed);
  for (const back of [killed, stopped]) {
    await until(`${back} is on the lists again`, () =>
      network.seeds.some((seed) => listed(seed).has(`127.0.0.1:${back}`)),
    );
    await until(`${back} is heard again`, () =>
      messagesOf(back).every((count, index) => count > (before.get(back)?.[index] ?? 0)),
    );
  }

  const adapter = loadAdapter(join(referenceFolder, 'adapter.yaml'));
  if (!adapter.ok) throw new Error(JSON.stringify(adapter.error));
  const { seed, peer } = adapter.value.lines;
  const lines = [...network.seeds, ...network.peers].flatMap((port) => network.linesOf(port));
  const unseen = Object.entries({ ...seed, ...peer }).filter(([, templates]) => {
    const [template = ''] = templates ?? [];
    const compiled = compileTemplate(template, 'within');
    return !compiled.ok || !lines.some((line) => compiled.value.read(line) !== undefined);
  });
  expect(unseen, 'events of the adapter that no line has').toEqual([]);
});

test('A3: peers register again with a seed that died and returned', async () => {
  await connected(1, 2);
  const [seed = 0] = network.seeds;
  network.child(seed).kill('SIGKILL');
  await until('it is gone', () => network.child(seed).signalCode !== null);
  const before = network.linesOf(seed).length;
  await network.run('seed', seed);
  await until('both have registered again', () => {
    const after = network.linesOf(seed).slice(before).join('\n');
    return network.peers.every((peer) =>
      after.includes(`Connection request from 127.0.0.1:${peer}`),
    );
  });
});

test.each(['SIGTERM', 'SIGINT'] as const)('%s ends both programs at once', async (signal) => {
  await connected(1, 2);
  for (const port of [...network.seeds, ...network.peers]) {
    const child = network.child(port);
    child.kill(signal);
    await until(`${port} is gone`, () => child.signalCode === signal);
  }
});
