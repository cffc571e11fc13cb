/**
 * Connections that the lab cannot read: each node has one address, and its IP shows who is
 * connecting.
 */
import { afterEach, beforeEach, expect, test } from 'vitest';
import { until } from '../../../../../test/kit/until.js';
import { ProxyHarness, type TestConnection } from './proxy-harness.js';

const names = ['peer 1', 'peer 2', 'peer 3'];

let harness: ProxyHarness;

beforeEach(async () => {
  harness = await ProxyHarness.open(
    names,
    {},
    { ownIps: true, hasSharedEndpoints: true, isOpaque: true },
  );
  for (const name of names) await harness.start(name);
});

afterEach(() => harness.close());

async function dial(from: string, to: string): Promise<TestConnection> {
  return harness.dialAt(await harness.proxy.endpointFor(from, to), harness.ports.ipOf(from));
}

test.runIf(process.platform === 'linux')('all nodes know a node at the same address', async () => {
  const [one, other] = [
    await harness.proxy.endpointFor('peer 1', 'peer 3'),
    await harness.proxy.endpointFor('peer 2', 'peer 3'),
  ];
  expect(one).toEqual(other);
  expect(harness.proxy.nameOf(one)).toBe('peer 3');
});

test.runIf(process.platform === 'linux')(
  'a node with a new address is no longer reachable at the old one',
  async () => {
    const before = await harness.proxy.endpointFor('peer 1', 'peer 3');
    await harness.proxy.replaceEndpoints('peer 3');
    const after = await harness.proxy.endpointFor('peer 1', 'peer 3');
    expect(after).not.toEqual(before);
    expect([before, after].map((at) => harness.proxy.nameOf(at))).toEqual([undefined, 'peer 3']);
    const late = harness.dialAt(before, harness.ports.ipOf('peer 1'));
    await until('the connection is refused', () => late.events.includes('ECONNREFUSED'));
    await harness.connect('peer 1', 'peer 3');
  },
);

test.runIf(process.platform === 'linux')('opaque connections are not translated', async () => {
  const { ip, port } = harness.ports.addressOf('peer 1');
  const text = `New Connect Request From:${ip}:${port}\n\x00\xff`;
  const caller = await dial('peer 1', 'peer 2');
  caller.send(text);
  await until('it arrives', () => harness.accepted.get('peer 2')?.[0]?.receivedText === text);
  expect(harness.events).toMatchObject([{ kind: 'dialed', from: 'peer 1', to: 'peer 2' }]);
  expect(harness.proxy.wireComplete).toBe(false);
});

test.runIf(process.platform === 'linux')(
  'with shared endpoints alone, messages are read but not translated',
  async () => {
    await harness.close();
    harness = await ProxyHarness.open(names, {}, { ownIps: true, hasSharedEndpoints: true });
    for (const name of names) await harness.start(name);
    const { ip, port } = harness.ports.addressOf('peer 1');
    const text = `New Connect Request From:${ip}:${port}\n`;
    const heard = () => harness.accepted.get('peer 2')?.[0]?.receivedText;
    const caller = await dial('peer 1', 'peer 2');
    caller.send(text);
    await until('the first arrives', () => heard() === text);
    caller.send(text);
    await until('the second arrives', () => heard() === text + text);
    const said = { kind: 'said', from: 'peer 1', message: { kind: 'connect', peer: 'peer 1' } };
    expect(harness.events).toMatchObject([{ kind: 'dialed' }, said, said]);
    expect(harness.proxy.wireComplete).toBe(true);
  },
);

test.runIf(process.platform === 'linux')('a cut affects only the given nodes', async () => {
  const [cut, kept] = [await dial('peer 1', 'peer 3'), await dial('peer 2', 'peer 3')];
  await until('both are accepted', () => harness.accepted.get('peer 3')?.length === 2);
  await harness.proxy.changeLinks(['peer 1'], ['peer 3'], { cut: true });
  await until('one breaks', () => cut.events.includes('close'));
  const again = await dial('peer 1', 'peer 3');
  await until('it is not accepted again', () => again.events.includes('close'));
  kept.send('still here');
  const heard = () => harness.accepted.get('peer 3')?.map((end) => end.receivedText);
  await until('the other goes on', () => heard()?.includes('still here') === true);
  await harness.proxy.heal();
  const healed = await dial('peer 1', 'peer 3');
  healed.send('back');
  await until('the link has healed', () => heard()?.includes('back') === true);
});
