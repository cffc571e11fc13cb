/** Members on machines that have both IPv4 and IPv6, whose name appears after their start. */
import { expect, type TestContext, test } from 'vitest';
import { skipFor } from '../kit/missing-tools.js';
import type { Program } from '../kit/programs.js';
import { hearsay, ipAt, ipv6At, Lan, whyNoHosts } from './hosts.js';

const line = 'peer --profile lan --open --connect web:7000 --port 7000 --log-format json'.split(
  ' ',
);

/** Starts two members, and waits until they have missed their name. */
async function startEarly(context: TestContext, isIpv6First: boolean) {
  skipFor(context, whyNoHosts());
  const lan = await Lan.create([4, 6]);
  const start = async (number: number, isNamed = isIpv6First) => {
    const host = await lan.addHost(number);
    if (isNamed) {
      host.sh(
        `printf '%s %s\\n' ${ipv6At(number)} $(uname -n) ${ipAt(number)} $(uname -n) > hosts`,
      );
      host.sh('mount --bind hosts /etc/hosts');
    }
    return host.start([...hearsay, ...line]);
  };
  const members = [await start(11), await start(12)];
  for (const member of members)
    await expect.poll(() => member.records('name-unresolved')).not.toEqual([]);
  return { lan, members, start };
}

async function expectNeighbor(member: Program | undefined, address: string): Promise<void> {
  const joined = () => member?.records('member').map(({ peer }) => peer);
  await expect.poll(joined).toContain(address);
}

test.for([
  { family: 'IPv6', isIpv6First: false, ipOf: ipv6At, second: '[fd09::12]:7000' },
  { family: 'IPv4', isIpv6First: true, ipOf: ipAt, second: '10.9.0.12:7000' },
])('members move to $family if their name gets only that family', async (row, context) => {
  const { lan, members } = await startEarly(context, row.isIpv6First);
  lan.pointAtIps('web', [11, 12].map(row.ipOf));
  await expectNeighbor(members[0], row.second);
  for (const member of members)
    expect(member.records('stopped')).toMatchObject([{ reason: 'name-unresolved' }]);
});

test('members stay in the family of their host names, and a newcomer follows them', async (context) => {
  const { lan, members, start } = await startEarly(context, true);
  lan.pointAtIps(
    'web',
    [11, 12, 13].flatMap((number) => [ipAt(number), ipv6At(number)]),
  );
  await expectNeighbor(members[0], '[fd09::12]:7000');
  await expectNeighbor(await start(13, false), '[fd09::11]:7000');
  expect(members.flatMap((member) => member.records('stopped'))).toEqual([]);
});
