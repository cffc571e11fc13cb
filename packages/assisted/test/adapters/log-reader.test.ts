/** Turning log lines of programs into events. */
import { expect, test } from 'vitest';
import { adapterSchema } from '../../src/adapters/adapter.js';
import { dialectSchema } from '../../src/adapters/dialect.js';
import { knownLogEvents, LogReader } from '../../src/adapters/log-reader.js';
import { MessageCodec } from '../../src/adapters/message-codec.js';
import type { PartialAddress } from '../../src/adapters/partial-address.js';

const names: Readonly<Record<string, string>> = {
  '127.0.0.1:5001': 'seed 1',
  '127.0.0.1:6001': 'peer 1',
  '127.0.0.1:6002': 'peer 2',
};
const nodeNames = {
  nameOf: ({ ip, port }: PartialAddress) => names[`${ip}:${port}`],
  nameOfSocket: (port: number) => (port === 40_000 ? 'peer 2' : undefined),
  withOwnAddresses: (text: string) => text,
  nodesIn: (text: string) =>
    Object.entries(names).flatMap(([address, name]) => (text.includes(address) ? name : [])),
};

function adapterOf(lines: object, more: object = {}) {
  const program = { run: 'program', log: 'log.txt' };
  return adapterSchema.parse({
    name: 'x',
    seed: program,
    peer: program,
    dialect: {},
    lines,
    ...more,
  });
}

function read(lines: object, text: string, node: string | null = 'peer 1') {
  const adapter = adapterOf(lines);
  const reader = new LogReader(adapter, new MessageCodec(adapter.dialect), nodeNames);
  const role = node?.startsWith('seed') ? 'seed' : 'peer';
  return reader.read({ node: node ?? undefined, role, file: 'log.txt', line: 3 }, text);
}

test('a receipt contains the message, its sender and the time', () => {
  const received = 'At {clock} from {from}: {message}';
  const message = '1770000000.5:127.0.0.1:6002:GOSSIP1';
  expect(read({ peer: { received } }, `At 10:20:30 from 127.0.0.1:40000: ${message}`)).toEqual([
    {
      kind: 'logged',
      node: 'peer 1',
      event: 'received',
      file: 'log.txt',
      line: 3,
      id: '1770000000.5 127.0.0.1 6002 1',
      from: 'peer 2',
      time: '10:20:30',
      text: `At 10:20:30 from 127.0.0.1:40000: ${message}`,
    },
  ]);
});

test('where messages stand alone in their lines, no other line is one', () => {
  const received = '{message}';
  expect(read({ peer: { received } }, '1770000000:127.0.0.1:6002:GOSSIP1')).toHaveLength(1);
  const [other] = read({ peer: { received } }, 'listening on 127.0.0.1:6001');
  expect(other).toMatchObject({ event: 'other' });
});

test('an address can be split into two fields, or be only a port', () => {
  const received = 'Parent IP: {from-ip} Parent Port: {from-port} Message: {message}';
  const line = 'Parent IP: 127.0.0.1 Parent Port: 6002 Message: 1.5:127.0.0.1:6002:1';
  expect(read({ peer: { received } }, line)).toMatchObject([{ from: 'peer 2' }]);
  expect(read({ peer: { reported: 'dead: {port}' } }, 'dead: 6002')).toMatchObject([
    { about: 'peer 2' },
  ]);
});

test('a line can name its writer; lines of the other role are ignored', () => {
  const list = '{node} got {peers}';
  const [event] = read({ peer: { list } }, '127.0.0.1:6002 got 127.0.0.1:6001', null);
  expect(event).toMatchObject({ node: 'peer 2', peers: ['peer 1'] });
  expect(read({ peer: { list } }, '127.0.0.1:5001 got 127.0.0.1:6001', null)).toEqual([]);
  // No node has this address, so it is the node that wrote the log.
  expect(read({ peer: { list } }, '10.0.0.1:1 got 127.0.0.1:6001')).toMatchObject([
    { node: 'peer 1' },
  ]);
});

test('in a shared log, only lines that name their writer count', () => {
  const lines = { peer: { list: '{node} got {peers}', made: 'made {message}' } };
  expect([...knownLogEvents(adapterOf(lines)).peer]).toEqual(['list', 'made']);
  expect([...knownLogEvents(adapterOf(lines, { folder: 'shared' })).peer]).toEqual(['list']);
  const own = { folder: 'shared', peer: { run: 'program', log: 'log-{port}.txt' } };
  expect([...knownLogEvents(adapterOf(lines, own)).peer]).toEqual(['list', 'made']);
});

test('a message without a number is identified by its time and text, or by its text alone', () => {
  const received = ['typed {time}: {text}', 'heard {text} from {from-port}'];
  expect(read({ peer: { received } }, 'typed 17: good morning')).toMatchObject([
    { id: '17 good_morning' },
  ]);
  expect(read({ peer: { received } }, 'heard good morning from 6002')).toMatchObject([
    { id: 'good_morning', from: 'peer 2' },
  ]);
});

test('the time of a log line does not identify the message', () => {
  const received = ['{clock} {text} from {from-port}', '{clock}: number {number} of {time}'];
  expect(read({ peer: { received } }, '10:30:01 hello from 6002')).toMatchObject([
    { id: 'hello', time: '10:30:01' },
  ]);
  expect(read({ peer: { received } }, '10:30:01: number 3 of 1770000000')).toMatchObject([
    { id: '1770000000 3', time: '10:30:01' },
  ]);
});

test('a message has the same ID on the wire and in a log, even if its time contains a space', () => {
  const dated = String.raw`(?<time>\S+ \S+):(?<ip>[^:]+):(?<port>\d+):(?<number>\d+)`;
  const message = '2026-02-01 10:30:00:127.0.0.1:6002:1';
  const codec = new MessageCodec(dialectSchema.parse({ gossip: `/${dated}/` }));
  expect(read({ peer: { received: `/got ${dated}/` } }, `got ${message}`)).toMatchObject([
    { id: codec.gossipId(message) },
  ]);
});

test('a line that no template knows is kept with the nodes that it names', () => {
  const lines = { peer: { neighbor: 'Connected to {peer}' } };
  expect(read(lines, 'New friend 127.0.0.1:6002')).toEqual([
    {
      kind: 'logged',
      node: 'peer 1',
      event: 'other',
      peers: ['peer 2'],
      ports: { 6002: 'peer 2' },
      file: 'log.txt',
      line: 3,
      text: 'New friend 127.0.0.1:6002',
    },
  ]);
  // A message or an announcement of one may have no number.
  expect(read(lines, 'waiting')).toMatchObject([{ event: 'other', peers: [] }]);
  expect(read(lines, '-----')).toEqual([]);
});
