/** Real Hearsay nodes form one network through the proxy. */
import { readFileSync, writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { dialectSchema } from '@hearsay/assisted/adapters/dialect';
import { MessageCodec } from '@hearsay/assisted/adapters/message-codec';
import { ProxyNetwork } from '@hearsay/assisted/run/proxy/proxy-network';
import { addressOf, formatAddress } from '@hearsay/common/address';
import { parseLogLine } from '@hearsay/common/log/log-line';
import type { EventName, LogRecord } from '@hearsay/common/log/records';
import { Random } from '@hearsay/common/random';
import type { WireEvent, WireMessage } from '@hearsay/grader/history/run-event';
import { NodeProcess } from '@hearsay/lab/cluster/processes/node-process';
import { RunPorts } from '@hearsay/runtime/ports/run-ports';
import { afterEach, expect, test } from 'vitest';
import { scratchFolder } from '../kit/folders.js';
import { until } from '../kit/until.js';

const cleanups: (() => unknown)[] = [];

afterEach(async () => {
  for (const end of cleanups.splice(0).reverse()) await end();
});

const dialect = dialectSchema.parse({
  register: ['{ip}:{port}', '{ip}:{port}:Hearsay/1'],
  connect: [
    'New Connect Request From:{ip}:{port}',
    'New Connect Request From:{ip}:{port}:Hearsay/1',
  ],
  'ends-with': 'newline',
  connections: 'kept',
});

const seeds = ['seed 1', 'seed 2'];
const peers = ['peer 1', 'peer 2', 'peer 3', 'peer 4'];

type RecordOf<E extends EventName> = Extract<LogRecord, { readonly event: E }>;
type SentEvent<K extends WireMessage['kind']> = WireEvent & {
  readonly text: string;
  readonly message: Extract<WireMessage, { readonly kind: K }>;
};

function isSentMessage<K extends WireMessage['kind']>(
  event: WireEvent,
  kind: K,
): event is SentEvent<K> {
  return event.kind === 'said' && event.message.kind === kind;
}

function nameIn(proxy: ProxyNetwork, address: string): string {
  return proxy.nameOf(addressOf(address)) ?? address;
}

test('2 seeds and 4 peers of Hearsay form one network through the proxy', async () => {
  const claimed = await RunPorts.claim([...seeds, ...peers], new Random(Date.now() | 0));
  if (!claimed.ok) throw new Error(claimed.error);
  const ports = claimed.value;
  cleanups.push(() => ports.release());
  const events: WireEvent[] = [];
  const codec = new MessageCodec(dialect);
  const report = (event: WireEvent) => events.push(event);
  const proxy = new ProxyNetwork({ ports, codec, random: new Random(1), report });
  cleanups.push(() => proxy.close());
  const folder = scratchFolder();

  for (const name of seeds) proxy.add(name, ports.addressOf(name));
  for (const name of peers) proxy.add(name, ports.addressOf(name));
  const nodes = new Map<string, NodeProcess>();
  for (const name of [...seeds, ...peers]) {
    const config = join(folder, `${name}.txt`);
    const known = seeds.map((seed) =>
      seed === name ? ports.addressOf(seed) : proxy.endpointFor(name, seed),
    );
    const lines = (await Promise.all(known)).map((address) => `${formatAddress(address)}\n`);
    writeFileSync(config, lines.join(''));
    const role = name.startsWith('seed') ? 'seed' : 'peer';
    const timing = ['--gossip-interval', '300ms', '--liveness-interval', '4s', '--strikes', '2'];
    const flags = role === 'peer' ? timing : [];
    const node = new NodeProcess({
      role,
      address: ports.addressOf(name),
      config,
      logDir: folder,
      flags,
    });
    cleanups.push(() => node.end());
    nodes.set(name, node);
  }
  const recordsOf = <E extends EventName>(name: string, event: E): RecordOf<E>[] => {
    const text = readFileSync((nodes.get(name) as NodeProcess).logFile, 'utf8');
    const entries = text.split('\n').flatMap((line) => {
      const entry = parseLogLine(line);
      return entry.ok ? [entry.value.record] : [];
    });
    return entries.filter((record): record is RecordOf<E> => record.event === event);
  };
  const tenthMessagesReceived = (name: string): number =>
    recordsOf(name, 'gossip-received').filter(({ message }) => message.endsWith('P10')).length;
  await until('each peer has got the tenth message of each other', () =>
    peers.every((name) => tenthMessagesReceived(name) === peers.length - 1),
  );
  for (const seed of seeds) {
    const listed = recordsOf(seed, 'listed').map(({ peer }) => nameIn(proxy, peer));
    expect(listed.sort()).toEqual(peers);
    expect(recordsOf(seed, 'report-refused')).toEqual([]);
  }
  for (const name of peers) {
    expect(recordsOf(name, 'strike')).toEqual([]);
    expect(recordsOf(name, 'connect-failed')).toEqual([]);
    expect(recordsOf(name, 'dropped')).toEqual([]);
    // Every gossip message was recorded as sent by its author to each neighbor.
    const made = recordsOf(name, 'gossip-made');
    expect(made.length).toBe(10);
    for (const { message, neighbors } of made) {
      const id = codec.gossipId(message);
      const heard = events.filter(
        (event) => isSentMessage(event, 'gossip') && event.message.id === id && event.from === name,
      );
      expect(new Set(heard.map(({ to }) => to)).size).toBe(neighbors);
    }
  }
  // Messages that only Hearsay peers exchange are not in the assignment; guests and other programs
  // must never receive them.
  const others = events.filter((event) => isSentMessage(event, 'other'));
  const ownWords = /^(Extensions|Compare|Holding|Offered|Wanted):/;
  expect(others.filter(({ text }) => !ownWords.test(text))).toEqual([]);
  expect(proxy.wireComplete).toBe(true);

  nodes.get('peer 2')?.kill();
  await until('both seeds have removed the dead peer', () =>
    seeds.every((seed) =>
      recordsOf(seed, 'removed').some(({ peer }) => nameIn(proxy, peer) === 'peer 2'),
    ),
  );
  const reports = events.filter((event) => isSentMessage(event, 'dead-node'));
  expect(new Set(reports.map(({ message }) => message.dead))).toEqual(new Set(['peer 2']));
}, 60_000);
