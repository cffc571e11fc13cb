/** Relaying datagrams between nodes: finding the sender, and losing some of them. */
import { createSocket, type Socket } from 'node:dgram';
import { once } from 'node:events';
import type { NodeName } from '@hearsay/grader/history/run-event';
import { afterEach, beforeEach, expect, test } from 'vitest';
import { until } from '../../../../../test/kit/until.js';
import { ProxyHarness } from './proxy-harness.js';

const names = ['peer 1', 'peer 2', 'peer 3'];
const dialect = { gossip: '{clock}{text}' };
const greeting = '20/12/2026 10:30:00hello';

let harness: ProxyHarness;
let sockets: Map<NodeName, Socket>;
/** What each node has received, and from which port. */
let received: [to: NodeName, text: string, fromPort: number][];

beforeEach(async () => {
  harness = await ProxyHarness.open(names, dialect, { hasDatagrams: true });
  sockets = new Map();
  received = [];
  for (const name of names) {
    const { ip, port } = harness.ports.addressOf(name);
    harness.proxy.add(name, { ip, port });
    const socket = createSocket('udp4');
    socket.on('message', (bytes, from) => received.push([name, bytes.toString(), from.port]));
    socket.bind(port, ip);
    await once(socket, 'listening');
    sockets.set(name, socket);
  }
});

afterEach(async () => {
  for (const socket of sockets.values()) socket.close();
  await harness.close();
});

async function send(from: NodeName, to: NodeName, text: string): Promise<void> {
  const { ip, port } = await harness.proxy.endpointFor(from, to);
  sockets.get(from)?.send(text, port, ip);
}

test('a datagram arrives from the address at which the receiver knows the sender', async () => {
  await send('peer 1', 'peer 2', greeting);
  await until('it arrives', () => received.length === 1);
  expect(received).toEqual([['peer 2', greeting, await harness.knownPort('peer 2', 'peer 1')]]);
  expect(harness.events).toMatchObject([
    {
      kind: 'said',
      from: 'peer 1',
      to: 'peer 2',
      text: greeting,
      message: { kind: 'gossip', id: '20/12/2026_10:30:00 hello' },
    },
  ]);
});

test('a datagram from a temporary port arrives from an unknown address', async () => {
  const { ip, port } = await harness.proxy.endpointFor('peer 1', 'peer 2');
  const otherSocket = createSocket('udp4');
  otherSocket.send(greeting, port, ip, () => otherSocket.close());
  await until('it arrives', () => received.length === 1);
  const [, text, fromPort] = received[0] ?? [];
  expect(text).toBe(greeting);
  expect(harness.proxy.nameOf({ ip, port: fromPort })).toBeUndefined();
  expect(harness.events).toMatchObject([{ from: 'peer 1', to: 'peer 2', nameless: true }]);
});

test('a request from a temporary port is answered there', async () => {
  const { ip, port } = await harness.proxy.endpointFor('peer 1', 'peer 2');
  const otherSocket = createSocket('udp4');
  const answers: [text: string, fromPort: number][] = [];
  otherSocket.on('message', (bytes, from) => answers.push([bytes.toString(), from.port]));
  otherSocket.send(greeting, port, ip);
  await until('it arrives', () => received.length === 1);
  sockets.get('peer 2')?.send('good day', received[0]?.[2] ?? 0, ip);
  await until('the answer arrives', () => answers.length === 1);
  expect(answers).toEqual([['good day', port]]);
  otherSocket.close();
});

test('datagrams are lost on cut links and to nodes that do not listen', async () => {
  await harness.proxy.changeLinks(['peer 1'], ['peer 2'], { cut: true });
  await harness.proxy.setListening('peer 3', false);
  await send('peer 1', 'peer 2', greeting);
  await send('peer 1', 'peer 3', greeting);
  await until('both are told', () => harness.events.length === 2);
  expect(harness.events).toMatchObject([{ lost: true }, { lost: true }]);
  await harness.proxy.heal();
  await send('peer 1', 'peer 2', 'again');
  await until('the link has healed', () => received.length > 0);
  expect(received.map(([to, text]) => [to, text])).toEqual([['peer 2', 'again']]);
});

test('a node that has sent a datagram can be answered before it counts as listening', async () => {
  await harness.proxy.setListening('peer 3', false);
  await send('peer 3', 'peer 1', greeting);
  await until('it arrives', () => received.length === 1);
  await send('peer 1', 'peer 3', 'good day');
  await until('the answer arrives', () => received.length === 2);
  expect(received[1]?.slice(0, 2)).toEqual(['peer 3', 'good day']);
});

test('slow links delay datagrams, and lossy ones drop some', async () => {
  await harness.proxy.changeLinks(['peer 1'], ['peer 2'], { delayMs: 100 });
  const beganMs = performance.now();
  await send('peer 1', 'peer 2', greeting);
  await until('it arrives', () => received.length === 1);
  expect(performance.now() - beganMs).toBeGreaterThan(95);
  await harness.proxy.changeLinks(['peer 1'], ['peer 3'], { lossRate: 0.5 });
  for (let number = 0; number < 40; number += 1) await send('peer 1', 'peer 3', `${number}`);
  await until('all are told', () => harness.events.length === 41);
  const lost = harness.events.filter((event) => event.kind === 'said' && event.lost).length;
  expect(lost).toBeGreaterThan(5);
  expect(lost).toBeLessThan(35);
  await until('the others arrive', () => received.length === 41 - lost);
});
