/** Real seeds and peers with `--format literal`, and what `grep` finds in their log files. */
import { readFileSync } from 'node:fs';
import { expect, test } from 'vitest';
import { RealNetwork } from './real-network.js';

const ip = String.raw`127\.0\.0\.\d+`;
const timestamp = String.raw`\d{10}\.\d+`;
const forms = [
  `${timestamp}:${ip}:\\d+`,
  `"Liveness Request:${timestamp}:${ip}"`,
  `"Liveness Reply:${timestamp}:${ip}:${ip}"`,
  `"Dead Node:${ip}:${timestamp}:${ip}"`,
].map((form) => new RegExp(` message=${form} `));

test.each([
  ['an IP each', process.platform !== 'darwin', []],
  ['one IP and seeds that vote', false, ['--decide', 'majority']],
])(
  'A7, A10, A11: five peers with %s gossip, and remove a killed peer',
  async (_, hasOwnIps, flags) => {
    const network = new RealNetwork();
    await network.startSeeds(3, ['--format', 'literal', ...flags]);
    const timing = [
      '--gossip-interval',
      '300ms',
      '--gossip-count',
      '0',
      '--liveness-interval',
      '1s',
    ];
    const peers = await network.startPeers(5, ['--format', 'literal', ...timing], hasOwnIps);
    expect(new Set(peers.map(({ address }) => address.split(':')[0])).size).toBe(hasOwnIps ? 5 : 1);
    await network.untilFormed(peers, 4);
    const formedMs = Date.now();
    for (const author of peers) {
      await network.until(`all hear ${author.address}`, () => {
        const [message = ''] = network.generatedSince([author], formedMs);
        return peers.every((peer) => peer === author || network.received(peer).includes(message));
      });
    }

    const [victim, ...others] = peers;
    if (victim === undefined) throw new Error('no peer has started');
    const death = await network.cluster.takeDown(victim, 'killed', 30_000);
    expect(network.cluster.network.removedMs(death)).toBeDefined();
    await network.until('all report it', () =>
      others.every((peer) => network.records(peer, 'dead-reported').length > 0),
    );
    expect(network.cluster.network.removedPeers()).toEqual([victim.address]);
    for (const { logFile } of others) {
      const lines = readFileSync(logFile, 'utf8').match(/] (gossip|liveness|dead)-.*\n/g) ?? [];
      const found = lines.map((line) => forms.find((form) => form.test(line)) ?? line);
      expect(new Set(found)).toEqual(new Set(forms));
    }
  },
);
