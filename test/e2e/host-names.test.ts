/** Nodes on separate machines that find each other through a real name server. */
import { writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { expect, test } from 'vitest';
import { skipFor } from '../kit/missing-tools.js';
import type { Program } from '../kit/programs.js';
import { type Host, hearsay, ipAt, Lan, whyNoHosts } from './hosts.js';

const secret = {
  HEARSAY_SECRET: '8f3a61c07be94d25a1c6f08d73b52e9914ad6c03e7f85b2190cd4a7e63b1f5d8',
};
const json = ['--log-format', 'json'];
const line = ['peer', '--profile', 'lan', '--connect', 'web:7000', '--port', '7000'];

const startMember = (host: Host) => host.start([...hearsay, ...line, ...json], secret);

async function expectMembers(host: Host, ...numbers: number[]): Promise<void> {
  const alive = async () => {
    const members = host.start([...hearsay, 'members', '--status', 'alive']);
    await members.ended;
    return [...new Set(members.stdout.match(/10\.9\.0\.\d+/g))].sort();
  };
  await expect.poll(alive).toEqual(numbers.map(ipAt));
}

async function logged(node: Program, event: Parameters<Program['records']>[0]) {
  await expect.poll(() => node.records(event)).not.toEqual([]);
  return node.records(event);
}

test('members with the same command line follow records that appear late and change', async (context) => {
  skipFor(context, whyNoHosts());
  const lan = await Lan.create();
  const [a, b, c] = [await lan.addHost(11), await lan.addHost(12), await lan.addHost(13)];
  const [first, second] = [startMember(a), startMember(b)];
  for (const member of [first, second])
    expect(await logged(member, 'name-unresolved')).toMatchObject([{ reason: 'ENOTFOUND' }]);
  lan.point('web', 12, 10, 11);
  await expectMembers(a, 11, 12);

  // The newcomer knows no name, so only a new lookup by the first member can find it.
  await second.end();
  const third = c.start([...hearsay, 'peer', '--profile', 'lan', '--port', '7000'], secret);
  lan.point('web', 13, 11);
  await expectMembers(c, 11, 13);

  a.sh(`ip addr del ${ipAt(11)}/24 dev eth0`);
  expect(await logged(first, 'address-lost')).toMatchObject([{ ip: ipAt(11) }]);
  a.sh(`ip addr add ${ipAt(11)}/24 dev eth0`);
  await logged(first, 'address-restored');
  await expectMembers(c, 11, 13);
  expect([first.stderr, third.stderr]).toEqual(['', '']);

  // The system's resolver would now keep the process from exiting for five minutes.
  a.sh(`echo 'options timeout:30 attempts:5' >> /etc/resolv.conf`);
  lan.nameServer.child.kill('SIGSTOP');
  const late = startMember(b);
  expect(await logged(late, 'name-unresolved')).toMatchObject([{ reason: 'ETIMEOUT' }]);
  void Promise.all([first.end(), late.end()]);
  await expect.poll(() => [first.child.exitCode, late.child.exitCode]).toEqual([0, 0]);
});

test('a peer joins by each name that the system resolves, behind a silent search domain', async (context) => {
  skipFor(context, whyNoHosts());
  const lan = await Lan.create();
  const [a, b] = [await lan.addHost(11), await lan.addHost(12)];
  const listen = "dgram.createSocket('udp4').bind(54, () => console.log('ready'))";
  const deaf = b.start([process.execPath, '--eval', listen]);
  const nameServer = b.start([
    ...['dnsmasq', '--no-daemon', '--conf-file=/dev/null', '--no-resolv', '--no-hosts'],
    ...['--server=/silent.test/127.0.0.1#54', '--local=/#/'],
    `--host-record=web.test,xn--zrich-kva.test,${ipAt(11)}`,
  ]);
  await Promise.all([deaf.printed(), nameServer.printed(/./, 'stderr')]);
  b.sh(`echo 'nameserver 127.0.0.1' > /etc/resolv.conf`);
  const resolver = { LOCALDOMAIN: 'silent.test', RES_OPTIONS: 'ndots:5 timeout:1 attempts:1' };
  const start = (host: Host, ...words: string[]) =>
    host.start([...hearsay, 'peer', '--profile', 'lan', ...words, ...json], {
      ...secret,
      ...resolver,
    });
  start(a, '--port', '7000');
  const [missing, ...joining] = ['missing.test', 'web.test', 'WEB.test.', 'zürich.test'].map(
    (name, index) => start(b, '--port', `${7001 + index}`, '--connect', `${name}:7000`),
  );
  for (const peer of joining) await logged(peer, 'member');
  // The system says that this name does not exist, but it may exist in the silent domain.
  expect(await logged(missing as Program, 'name-unresolved')).toMatchObject([
    { reason: 'ETIMEOUT' },
  ]);
});

test('a closed seed waits for its own name, and its peer follows it to a new IP', async (context) => {
  skipFor(context, whyNoHosts());
  const lan = await Lan.create();
  const [a, b, c] = [await lan.addHost(11), await lan.addHost(12), await lan.addHost(13)];
  const config = ['--config', join(lan.folder, 'config.txt'), ...json];
  writeFileSync(join(lan.folder, 'config.txt'), 'seed:5001\n');
  const seedLine = [...hearsay, 'seed', '--data-dir', join(lan.folder, 'data'), ...config];
  const peer = c.start([...hearsay, 'peer', '--host', ipAt(13), ...config], secret);
  await logged(peer, 'name-unresolved');
  for (const [index, host] of [a, b].entries()) {
    const seed = host.start(seedLine, secret);
    await expect.poll(() => seed.stderr).toContain('trying again for 10 s');
    lan.point('seed', 11 + index);
    expect(await logged(seed, 'seed-started')).toMatchObject([
      { transport: 'tls', closedBy: 'secret' },
    ]);
    await logged(seed, 'registered');
    expect(seed.stderr).not.toContain('new key');
    await seed.end();
  }
});

test('a member whose machine gets another IP warns, and moves there by itself', async (context) => {
  skipFor(context, whyNoHosts());
  const lan = await Lan.create();
  const [a, b] = [await lan.addHost(11), await lan.addHost(12)];
  lan.point('web', 11, 12);
  const first = startMember(a);
  const words = [...hearsay, ...line, ...json, '--name', 'mover', '--http', '9100'];
  const mover = b.start(words, secret);
  await expectMembers(a, 11, 12);
  b.sh(`ip addr del ${ipAt(12)}/24 dev eth0 && ip addr add ${ipAt(22)}/24 dev eth0`);
  expect(await logged(mover, 'address-lost')).toMatchObject([{ ip: ipAt(12) }]);
  await expectMembers(a, 11, 22);
  await expectMembers(b, 11, 22);
  expect(first.records('member').at(-1)).toMatchObject({ name: 'mover', peer: `${ipAt(22)}:7000` });
  const probe = "fetch('http://127.0.0.1:9100/readyz').then(({ status }) => console.log(status))";
  const readiness = b.start([process.execPath, '--eval', probe]);
  await readiness.ended;
  expect(readiness.stdout).toBe('200\n');
  await mover.end();
  await expect.poll(() => first.records('member').at(-1)?.change).toBe('left');
});
