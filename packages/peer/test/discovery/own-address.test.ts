/** The IP on which a peer listens: how it is chosen, and what happens when it is lost. */

import { watchAddress } from '@hearsay/common/node/address-watch';
import { parseEndpoints } from '@hearsay/common/options/parsers';
import { failure, success } from '@hearsay/common/result';
import { locatePeer } from '@hearsay/peer/cli/contacts';
import { type PeerValues, peerDefaults } from '@hearsay/peer/settings/options';
import { realMachine } from '@hearsay/runtime/machine';
import type { SeedSource } from '@hearsay/runtime/node-config';
import { recordsOf, TestCluster } from '@hearsay/simulator/testing/test-cluster';
import { describe, expect, test } from 'vitest';

interface Place {
  readonly ips: readonly string[];
  /** The IP of the interface that has the default route. */
  readonly gateway?: string;
  readonly gateway6?: string;
  readonly names?: Record<string, string[]>;
  /** What /etc/hosts has for the machine's own name. */
  readonly named?: readonly string[];
  /** The IPs at which members already listen. */
  readonly running?: readonly string[];
}

/** Each IP of the machine leads to the addresses that differ from it only in the last part. */
async function locate(connect: string, place: Place, given: Partial<PeerValues & SeedSource> = {}) {
  const { ips, gateway, gateway6, names = {}, named = [], running = [] } = place;
  const warnings: string[] = [];
  const lookup = async (host: string) =>
    names[host] ? success(names[host]) : failure('ENOTFOUND');
  const subnetOf = (ip: string) => ip.replace(/\w+$/, '');
  const machine = {
    ...realMachine((line) => warnings.push(line), { lookup, retryForMs: 0 }),
    ownIps: () => [...ips],
    ipToward: async ({ ip }: { ip: string }) =>
      ips.find((own) => subnetOf(own) === subnetOf(ip)) ?? (ip.includes(':') ? gateway6 : gateway),
    namedIps: () => [...named],
    isListening: async ({ ip }: { ip: string }) => running.includes(ip),
  };
  const endpoints = parseEndpoints(connect);
  const values: PeerValues = {
    ...peerDefaults,
    preset: 'lan',
    open: true,
    noSeeds: true,
    port: 7000,
    connect: endpoints.ok ? endpoints.value : [],
    ...given,
  };
  const { listen, contacts } = await locatePeer(values, machine);
  return { ip: listen.ip, warnings, connect: contacts.connect };
}

const one = { ips: ['10.0.0.5'] };
const two = { ips: ['10.0.0.5', '10.1.0.5'], gateway: '10.0.0.5' };
const dual = { ips: ['10.0.0.5', 'fd00::5'], gateway: '10.0.0.5', gateway6: 'fd00::5' };
const ipv6First = { ...dual, named: ['fd00::5', '10.0.0.5'] };
const ipv6Pod = { ips: ['fd00::5'], gateway: '169.254.172.2', gateway6: 'fd00::5' };
const names = { web: ['10.0.0.9', 'fd00::9'] };

describe.each<[string, Partial<PeerValues>]>([
  ['the profile lan', {}],
  [
    'a handler',
    { preset: 'course', on: [{ on: 'join', event: 'join', filter: undefined, command: 'true' }] },
  ],
])('without a secret or --open, a peer with %s', (_, kind) => {
  const names = { web: ['10.0.0.9'], localhost: ['127.0.0.1'], debian: ['127.0.1.1'] };
  const locateShy = (connect: string, given: Partial<PeerValues & SeedSource> = {}) =>
    locate(connect, { ...two, names }, { ...kind, open: false, ...given });

  test.each(['', '7001', 'localhost:7001', 'debian:7001'])(
    'stays on loopback with the contacts "%s"',
    async (connect) => expect((await locateShy(connect)).ip).toBe('127.0.0.1'),
  );

  test.each<[string, string, Partial<PeerValues & SeedSource>?]>([
    ['10.0.0.9:7000', '7001,10.0.0.9:7000'],
    ['web:7000', 'web:7000'],
    ['unknown:7000', 'unknown:7000'],
    ['10.0.0.5', '', { host: '10.0.0.5' }],
    ['0.0.0.0', '', { host: '0.0.0.0', advertise: { ip: '127.0.0.1', port: 7000 } }],
    ['10.0.0.1:7000', '', { advertise: { ip: '10.0.0.1', port: 7000 } }],
    ['10.0.0.9:7000', '', { neighbors: [{ host: '10.0.0.9', port: 7000 }] }],
    ['10.0.0.9:5001', '', { noSeeds: false, seeds: ['127.0.0.1:5001', '10.0.0.9:5001'] }],
  ])('refuses to start because of %s (case %#)', async (remote, connect, given) => {
    await expect(locateShy(connect, given)).rejects.toThrow(`${remote} is not a loopback address`);
  });

  test.each([{ secretFile: 'secret' }, { ca: 'ca.pem' }])(
    'leaves loopback with %j',
    async (given) => {
      expect((await locateShy('web:7000', given)).ip).toBe('10.0.0.5');
    },
  );
});

describe('with --profile lan and --open, a peer without --host', () => {
  test.each<[string, string, Place, string]>([
    [
      'the IP that leads to the members',
      'web:7000',
      { ...two, names: { web: ['10.1.0.9'] } },
      '10.1.0.5',
    ],
    ['its only IP while the name does not resolve', 'web:7000', one, '10.0.0.5'],
    ['its only IP without --connect', '', one, '10.0.0.5'],
    [
      'loopback if the members are there',
      '7001,localhost:7002',
      { ...one, names: { localhost: ['::1', '127.0.0.1'] } },
      '127.0.0.1',
    ],
    [
      'the IP that the name has for this machine',
      'web:7000',
      { ips: ['10.0.0.5', '10.0.0.6'], names: { web: ['10.0.0.1', '10.0.0.6'] } },
      '10.0.0.6',
    ],
    [
      "a real IP although Debian's own name is loopback",
      'me:7000,you:7000',
      { ...one, names: { me: ['127.0.1.1'] } },
      '10.0.0.5',
    ],
    [
      'IPv6 if the members have nothing else',
      'web:7000',
      { ips: ['10.0.0.5', 'fd00::5'], names: { web: ['fd00::9'] } },
      'fd00::5',
    ],
  ])('listens on %s', async (_, connect, place, ip) => {
    expect(await locate(connect, place)).toMatchObject({ ip, warnings: [] });
  });

  test.each<[string, Place, string]>([
    ['IPv4 if nothing decides', dual, '10.0.0.5'],
    ["the family of the machine's own name", ipv6First, 'fd00::5'],
    ['that family if the members have both', { ...ipv6First, names }, 'fd00::5'],
    ['IPv4 if members run there', { ...ipv6First, names, running: ['10.0.0.9'] }, '10.0.0.5'],
    ['IPv6 if members run there', { ...dual, names, running: ['fd00::9'] }, 'fd00::5'],
    ['the only family of the members', { ...ipv6First, names: { web: ['10.0.0.9'] } }, '10.0.0.5'],
    ['IPv6 instead of a link-local IP', ipv6Pod, 'fd00::5'],
    ['IPv6 if only a link-local IP leads to IPv4', { ...ipv6Pod, names }, 'fd00::5'],
    ['a link-local IP if it has no other', { ips: [], gateway: '169.254.0.5' }, '169.254.0.5'],
    ['the IPv6 route without IPv4', { ips: ['fd01::5', 'fd00::5'], names }, 'fd00::5'],
  ])('with two families chooses %s', async (_, place, ip) => {
    expect(await locate('web:7000', place)).toMatchObject({ ip, warnings: [] });
  });

  test('says so if only the default route decides between several IPs', async () => {
    expect(await locate('web:7000', two)).toMatchObject({
      ip: '10.0.0.5',
      warnings: [
        'this machine has several IPs (10.0.0.5, 10.1.0.5): listening on 10.0.0.5, that of the ' +
          'default route; choose another with --host',
      ],
    });
  });

  test('does not start if nothing decides between several IPs', async () => {
    await expect(locate('web:7000', { ips: two.ips })).rejects.toThrow(
      'this machine has several IPs (10.0.0.5, 10.1.0.5) and no default route: choose one with --host',
    );
  });

  test('warns if the machine has no network', async () => {
    const { ip, warnings } = await locate('', { ips: [] });
    expect([ip, warnings]).toEqual(['127.0.0.1', [expect.stringContaining('has no network')]]);
  });
});

test('without the profile and without --connect, a peer stays on loopback', async () => {
  expect(await locate('', one, { preset: 'course' })).toMatchObject({ ip: '127.0.0.1' });
});

describe('with seeds and no --host, a peer', () => {
  const withSeeds = (seeds: string[], place: Place) =>
    locate('', place, { preset: 'course', noSeeds: false, seeds });

  test.each<[string, string, Place, string]>([
    ['the IP that leads to its seeds', '10.1.0.9:5001', two, '10.1.0.5'],
    ["a seed's IP if that is of this machine", '10.1.0.5:5001', two, '10.1.0.5'],
    ["the IP that leads to a seed's name", 'web:5001', { ...one, names }, '10.0.0.5'],
    ['IPv6 if its seeds do', '[fd00::9]:5001', dual, 'fd00::5'],
    ['loopback if its seeds do', '127.0.0.1:5001', two, '127.0.0.1'],
  ])('listens on %s', async (_, seed, place, ip) => {
    expect(await withSeeds([seed], place)).toMatchObject({ ip, warnings: [] });
  });

  test.each<[Place, string]>([
    [one, '10.0.0.5'],
    [{ ips: [] }, '127.0.0.1'],
  ])('says what cannot work if only some seeds are on loopback (%j)', async (place, ip) => {
    expect(await withSeeds(['10.0.0.9:5001', '127.0.0.1:5001'], place)).toMatchObject({
      ip,
      warnings: [
        expect.stringMatching(/^seeds\[1\]: 127.0.0.1:5001 is a loopback .* cannot reach/),
      ],
    });
  });

  test("is reachable although Debian resolves this machine's seed to loopback", async () => {
    const place = { ...one, names: { ...names, me: ['127.0.1.1'] } };
    expect(await withSeeds(['me:5001', 'web:5001'], place)).toMatchObject({
      ip: '10.0.0.5',
      warnings: [expect.stringContaining('me is 127.0.1.1 here')],
    });
  });

  test('does not start if no route leads to its seeds', async () => {
    await expect(withSeeds(['10.2.0.9:5001', '10.2.0.9:5002'], one)).rejects.toThrow(
      'this machine has no route to 10.2.0.9: connect it to that network, or give its IP with --host',
    );
  });
});

test('a peer skips its own address in --connect', async () => {
  const { connect } = await locate('10.0.0.5:7000,10.0.0.6:7000', one, { host: '10.0.0.5' });
  expect(connect).toEqual([{ ip: '10.0.0.6', port: 7000 }]);
});

test('a peer logs once that its IP is gone, what the machine has instead, and that it is back', async () => {
  const cluster = new TestCluster();
  const peer = cluster.startInMesh(7000);
  let ips = ['10.0.0.5'];
  const canBind = async (ip: string) => ips.includes(ip);
  watchAddress(peer.node.context, 'peer', '10.0.0.5', { canBind, ownIps: () => ips });
  for (ips of [['10.0.0.5'], [], ['10.0.0.6'], ['10.0.0.5']]) {
    for (let second = 0; second < 10; second += 1) {
      cluster.simulator.run({ forMs: 1_000 });
      await Promise.resolve();
    }
  }
  expect(recordsOf(peer, 'address-lost').map(({ remedy }) => remedy)).toEqual([
    "check the machine's network; the peer rejoins when this IP returns",
    'the peer rejoins when this IP returns; to use 10.0.0.6 instead, restart the peer unless ' +
      'it does so itself',
  ]);
  expect(recordsOf(peer, 'address-restored')).toMatchObject([{ ip: '10.0.0.5' }]);
});
