/** What a seed logs when its machine loses an IP. */
import { realMachine } from '@hearsay/runtime/machine';
import { Simulator } from '@hearsay/simulator/simulator';
import { recordsOf } from '@hearsay/simulator/testing/test-cluster';
import { expect, test } from 'vitest';
import { setUpSeed } from '../src/cli/setup.js';
import { seedDefaults } from '../src/settings.js';

const self = { ip: '10.0.0.5', port: 5001 };

/** Runs a seed whose machine has each of these sets of IPs in turn. */
async function seedWith(host: string | undefined, stages: readonly string[][]) {
  let ips = stages[0] ?? [];
  const canBind = async (ip: string) => ips.includes(ip);
  const machine = { ...realMachine(() => {}), canBind, ownIps: () => ips };
  const setup = await setUpSeed({ ...seedDefaults, host, seeds: ['10.0.0.5:5001'] }, machine);
  const simulator = new Simulator();
  const seed = simulator.spawn(self, (runtime) => setup.makeNode(runtime, self), 'seed');
  for (ips of stages) {
    for (let second = 0; second < 10; second += 1) {
      simulator.run({ forMs: 1_000 });
      await Promise.resolve();
    }
  }
  return seed;
}

test.each([undefined, '10.0.0.5', '0.0.0.0'])(
  'a seed with the host %s logs that its IP is gone, and that it is back',
  async (host) => {
    const seed = await seedWith(host, [['10.0.0.5'], ['10.0.0.6'], ['10.0.0.5']]);
    expect(recordsOf(seed, 'address-lost')).toMatchObject([
      {
        ip: '10.0.0.5',
        remedy: expect.stringContaining("10.0.0.6 instead, change the seed's line"),
      },
    ]);
    expect(recordsOf(seed, 'address-restored')).toMatchObject([{ ip: '10.0.0.5' }]);
  },
);

test('a seed behind a router does not miss the public IP, which its machine never had', async () => {
  expect(recordsOf(await seedWith('0.0.0.0', [['192.168.0.5']]), 'address-lost')).toEqual([]);
});
