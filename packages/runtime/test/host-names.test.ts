/** Uses a fake lookup. */
import { failure, success } from '@hearsay/common/result';
import { expect, test } from 'vitest';
import { resolveHost } from '../src/host-names.js';
import { searchOrder } from '../src/sockets/name-servers.js';

/** Resolves `seed1`; each attempt returns the next answer, and an empty one is a failure. */
async function resolved(...answers: string[][]) {
  const said: string[] = [];
  const lookup = async () => {
    const ips = answers.shift() ?? [];
    return ips.length > 0 ? success(ips) : failure('ENOTFOUND');
  };
  const options = { retryForMs: answers.length > 1 ? 60_000 : 0, retryPauseMs: 0, lookup };
  return [await resolveHost('seed1', '10.0.0.9', (line) => said.push(line), options), said];
}

test('an IP is returned without a lookup', async () => {
  const lookup = () => expect.fail('it looked it up');
  expect(await resolveHost('[::1]', '::1', expect.fail, { lookup })).toEqual(success('::1'));
});

test('an unknown name is retried, which is reported once', async () => {
  expect(await resolved([], [], ['10.0.0.7'])).toEqual([
    success('10.0.0.7'),
    ['no IPv4 address of seed1 is known (ENOTFOUND): trying again for 60 s'],
  ]);
});

test.each([[[]], [['fd00::1']]])('a name that keeps the IPs %j is an error', async (ips) => {
  expect(await resolved(ips)).toEqual([
    failure('no IPv4 address of seed1 is known (ENOTFOUND)'),
    [],
  ]);
});

test('of several IPs, all nodes choose the same, with a warning', async () => {
  for (const ips of [
    ['10.0.0.7', '10.0.0.3', 'fd00::1'],
    ['10.0.0.3', '10.0.0.7', 'fd00::1'],
  ]) {
    const warning =
      'seed1 has several IPs (10.0.0.3, 10.0.0.7): 10.0.0.3 is used; write the IP you mean';
    expect(await resolved(ips)).toEqual([success('10.0.0.3'), [warning]]);
  }
});

test('a host name that resolves to loopback causes a warning, since other machines cannot use it', async () => {
  const warning = 'seed1 is 127.0.1.1 here, which other machines cannot reach: write its IP';
  expect(await resolved(['127.0.1.1'])).toEqual([success('127.0.1.1'), [warning]]);
});

test.each([
  ['web', 'nameserver 10.0.0.1\n', 'web'],
  ['web', 'search .\n', 'web'],
  ['web', 'domain old\n# search no\nsearch a.test b.test\n', 'web.a.test web.b.test web'],
  ['web.shop', 'search a.test\n', 'web.shop web.shop.a.test'],
  ['web.shop', 'search a.test\noptions edns0 ndots:5\n', 'web.shop.a.test web.shop'],
  ['web', 'search a.test\noptions ndots:0\n', 'web web.a.test'],
  ['web.', 'search a.test\noptions ndots:5\n', 'web.'],
])('%s with the resolv.conf %j is looked up as %s', (host, resolvConf, names) => {
  expect(searchOrder(host, resolvConf).join(' ')).toBe(names);
});
