/** How a seed finds its own line in a config with host names. */
import { formatAddress } from '@hearsay/common/address';
import { failure, success } from '@hearsay/common/result';
import { realMachine } from '@hearsay/runtime/machine';
import { locateSeed } from '@hearsay/seed/cli/own-address';
import { type SeedSettings, seedDefaults } from '@hearsay/seed/settings';
import { expect, test } from 'vitest';

/** The machine has 10.0.0.1. Each lookup of `a` returns the next answer, and `b` has none. */
async function locate(answers: (string | undefined)[], given: Partial<SeedSettings> = {}) {
  const warnings: string[] = [];
  const retryForMs = answers.length > 1 ? 60_000 : 0;
  const lookup = async (host: string) => {
    const ip = host === 'a' ? answers.shift() : undefined;
    return ip === undefined ? failure('ENOTFOUND') : success([ip]);
  };
  const machine = {
    ...realMachine((line) => warnings.push(line), { lookup, retryForMs, retryPauseMs: 0 }),
    canBind: async (ip: string) => ip === '10.0.0.1',
  };
  const values = { ...seedDefaults, ...given, seeds: ['a:5001', 'b:5001'] };
  const { listen, seeds } = await locateSeed(values, machine);
  return { listen: listen.map(formatAddress), lines: seeds.length, warnings };
}

test('a seed waits until a name has its IP, but not for the names of the others', async () => {
  expect(await locate([undefined, '10.0.0.9', '10.0.0.1'])).toEqual({
    listen: ['10.0.0.1:5001'],
    lines: 2,
    warnings: [
      'no name in config.txt (a, b) has an IP of this machine: trying again for 60 s',
      'seeds[1]: no IP of b is known (ENOTFOUND): continuing without this seed until it has one',
    ],
  });
});

test('a seed that is given its address starts although no name resolves', async () => {
  const { listen } = await locate([], { host: '10.0.0.1', port: 5001 });
  expect(listen).toEqual(['10.0.0.1:5001']);
});

test.each<Partial<SeedSettings>>([
  {},
  { port: 5001 },
  { host: '10.0.0.1', port: 5001, decide: 'majority' },
])('with the options %j, a seed does not start without its own name', async (given) => {
  await expect(locate([], given)).rejects.toThrow(/^no name in config.txt \(a, b\) has /);
});
