/** Finding the sender of file messages, where each node has a single address for all others. */
import { createSocket, type Socket } from 'node:dgram';
import { once } from 'node:events';
import type { NodeName, RunEventOf } from '@hearsay/grader/history/run-event';
import {
  encodeFileMessage,
  type FileBlock,
  type FileMessage,
} from '@hearsay/peer/variants/files/file-message';
import { afterEach, beforeEach, expect, test } from 'vitest';
import { until } from '../../../../../test/kit/until.js';
import { FileMessageReader } from '../../../src/run/proxy/datagram-proxy.js';
import { ProxyHarness } from './proxy-harness.js';

const names = ['peer 1', 'peer 2', 'peer 3'];
const isLinux = process.platform === 'linux';

let harness: ProxyHarness;
let sockets: Map<NodeName, Socket>;
/** What each node has received, and from where. */
let received: [to: NodeName, bytes: number, from: string][];

beforeEach(async () => {
  harness = await ProxyHarness.open(
    names,
    {},
    { ownIps: isLinux, hasSharedEndpoints: true, isOpaque: true, hasDatagrams: true },
  );
  sockets = new Map();
  received = [];
  for (const name of names) {
    const { ip, port } = harness.ports.addressOf(name);
    harness.proxy.add(name, { ip, port });
    const socket = createSocket('udp4');
    socket.on('message', (bytes, { address, port: fromPort }) =>
      received.push([name, bytes.length, `${address}:${fromPort}`]),
    );
    socket.bind(port, ip);
    await once(socket, 'listening');
    sockets.set(name, socket);
  }
});

afterEach(async () => {
  for (const socket of sockets.values()) socket.close();
  await harness.close();
});

async function send(from: NodeName, to: NodeName, message: FileMessage): Promise<void> {
  const { ip, port } = await harness.proxy.endpointFor(from, to);
  sockets.get(from)?.send(encodeFileMessage(message), port, ip);
}

const sentEvents = () => harness.events as unknown as RunEventOf<'said'>[];

test.runIf(isLinux)("a datagram arrives from the sender's common address", async () => {
  await send('peer 1', 'peer 2', { msgtype: 'ping', msgid: 'a' });
  await send('peer 3', 'peer 2', { msgtype: 'ping', msgid: 'b' });
  await until('both arrive', () => received.length === 2);
  const known = await Promise.all(
    ['peer 1', 'peer 3'].map((name) => harness.proxy.endpointFor('peer 2', name)),
  );
  expect(received.map(([, , from]) => from).sort()).toEqual(
    known.map(({ ip, port }) => `${ip}:${port}`).sort(),
  );
  expect(sentEvents().map(({ from }) => from)).toEqual(['peer 1', 'peer 3']);
});

test.runIf(isLinux)('recorded messages contain node names instead of addresses', async () => {
  const atpeer = await harness.proxy.endpointFor('peer 1', 'peer 3');
  await send('peer 1', 'peer 2', { msgtype: 'search', msgid: 'a', filename: 'notes.txt' });
  await send('peer 2', 'peer 1', { msgtype: 'searchresult', replyto: 'a', atpeer });
  await until('both arrive', () => received.length === 2);
  expect(sentEvents()).toMatchObject([
    { message: { what: 'search', id: 'a', file: 'notes.txt' } },
    { message: { what: 'searchresult', id: 'a', peers: ['peer 3'] } },
  ]);
  expect(sentEvents()[0]?.text).toBe('search msgid=a filename=notes.txt');
});

test.each([
  ['an integer in 64 bits', 'd30000000000000007', '07', '7'],
  ['text that is not UTF-8', 'a361ff62', 'a361ff62', '61ff62'],
  ['such text in two forms', 'd90361fe62', 'da000361fe62', '61fe62'],
  ['text in the 16-bit form', 'da000161', 'a161', 'a'],
  ['an array', '920102', '920102', '920102'],
])('a request and its answer have the same ID: %s', (_, msgid, replyto, shown) => {
  const reader = new FileMessageReader(() => undefined);
  const read = (type: string, key: string, id: string) => {
    const fields = ['msgtype', type, key].flatMap((field) => [
      Buffer.of(0xa0 + field.length), // A short text, written with its length.
      Buffer.from(field),
    ]);
    const bytes = Buffer.concat([Buffer.of(0x82), ...fields, Buffer.from(id, 'hex')]);
    return reader.read('peer 1', 'peer 2', bytes);
  };
  const asked = read('ping', 'msgid', msgid);
  const answered = read('pong', 'replyto', replyto);
  expect([asked?.text, answered?.text]).toEqual([`ping msgid=${shown}`, `pong replyto=${shown}`]);
  expect(asked?.message).toMatchObject({ what: 'ping' });
  expect(answered?.message).toEqual({
    ...asked?.message,
    what: 'pong',
    datagramBytes: expect.any(Number),
  });
});

test.runIf(isLinux)(
  'only some blocks of a file are reported, with the total of their bytes',
  async () => {
    const size = 1_000_000;
    const filecontents = new Uint8Array(1_000);
    const block: FileBlock = { msgtype: 'filecontents', replyto: 'a', filecontents, size };
    await send('peer 1', 'peer 2', { ...block, offset: 0 });
    for (let number = 1; number <= 100; number += 1) {
      await send('peer 1', 'peer 2', { ...block, offset: number * 1_000 });
    }
    await until('all arrive', () => received.length === 101);
    expect(sentEvents().length).toBeLessThan(50);
    // Wait until the next message is reported again.
    await new Promise((resolve) => setTimeout(resolve, 150));
    await send('peer 1', 'peer 2', { ...block, offset: 101_000 });
    await until('the last arrives', () => received.length === 102);
    const reportedBytes = sentEvents().flatMap(({ message }) =>
      message.kind === 'files' ? [message.contentsBytes ?? 0] : [],
    );
    expect(reportedBytes.reduce((sum, bytes) => sum + bytes, 0)).toBe(102_000);
  },
);
