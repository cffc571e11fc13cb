import type { Message } from '@hearsay/common/api';
import { LIMITS } from '@hearsay/common/limits';
import type { LogRecord } from '@hearsay/common/log/records';
import type { ControlListener } from '@hearsay/common/node/control-channel';
import { ControlServer } from '@hearsay/service/control/control-server';
import {
  CONTROL_LIMITS,
  type ControlLimits,
  eventFromJson,
  type JsonEvent,
} from '@hearsay/service/control/protocol';
import { recordsOf, TestCluster } from '@hearsay/simulator/testing/test-cluster';
import { describe, expect, test, vi } from 'vitest';

/** The other end of a session. Its buffer is full after each line while it does not read. */
class Client {
  readonly lines: Record<string, unknown>[] = [];
  readonly session: ControlListener;
  isReading = true;
  isEnded = false;

  constructor(server: ControlServer) {
    this.session = server.accept({
      write: (bytes) => {
        expect(this.isEnded, 'a write after the end').toBe(false);
        this.lines.push(JSON.parse(Buffer.from(bytes).toString()));
        return this.isReading;
      },
      end: () => {
        this.isEnded = true;
      },
    });
  }

  get last() {
    return this.lines.at(-1);
  }

  get messages(): Message[] {
    const events = this.lines.filter((line) => 'event' in line) as unknown as JsonEvent[];
    return events.map(eventFromJson).flatMap((one) => (one.event === 'message' ? one.message : []));
  }

  write(bytes: string | Buffer): this {
    this.session.received(Buffer.from(bytes));
    return this;
  }

  request(method: string, params?: object, id: unknown = 1): this {
    return this.write(`${JSON.stringify({ id, method, params })}\n`);
  }
}

/** Two simulated peers; the first has the control socket. */
function setUp(limits: Partial<ControlLimits> = {}, transport = 'tcp') {
  const publishLimit = { transport: transport as 'tcp' };
  const cluster = new TestCluster({ seeds: 1, peer: { forwardsOnly: true }, publishLimit });
  const [own, other] = [cluster.startSeeds().startPeer(), cluster.startPeer()];
  const run = (forMs: number) => cluster.simulator.run({ forMs });
  run(5_000);
  const records: LogRecord[] = [];
  const server = new ControlServer(
    {
      agent: own.node.agent,
      leave: () => own.node.agent.leave(),
      record: (record) => records.push(record),
      monotonicMs: () => cluster.simulator.nowMs,
    },
    { ...CONTROL_LIMITS, ...limits },
  );
  const { agent } = other.node;
  const received: Message[] = [];
  agent.listen((event) => event.event === 'message' && received.push(event.message));
  const publish = (content: string | Uint8Array) => agent.publish(content, {}, () => {});
  const connect = () => new Client(server);
  return { own, agent, received, records, server, run, publish, connect };
}

const errorOf = (code: string, part: string) => ({
  error: { code, message: expect.stringContaining(part) },
});
const closedFor = (part: string) => [
  { event: 'control-closed', reason: expect.stringContaining(part) },
];

describe('the methods', () => {
  test('the first line names the protocol and the peer', () => {
    const address = '127.0.0.1:6001';
    expect(setUp().connect().lines).toEqual([{ protocol: 1, address, name: address }]);
  });

  test('members lists the tags that setTags has changed', () => {
    const { connect, run } = setUp();
    const client = connect().request('setTags', { tags: { role: 'web', old: 'x' } });
    expect(client.request('setTags', { tags: { old: null } }).last?.result).toEqual({
      role: 'web',
    });
    client.request('members', undefined, 'm');
    run(5_000);
    const result = [{ tags: { role: 'web' } }, { address: '127.0.0.1:6002', status: 'alive' }];
    expect(client.last).toMatchObject({ id: 'm', result });
  });

  test('ask sends each answer as it comes, and the result when the time is over', () => {
    const { connect, run, own, agent } = setUp();
    own.node.agent.respond((_, reply) => reply({ text: 'here' }) ?? true);
    agent.respond(() => true);
    const client = connect().request('ask', { text: 'load', timeoutMs: 10_000 });
    run(5_000);
    expect(client.last).toMatchObject({ id: 1, update: { text: 'here' } });
    run(10_000);
    expect(client.last).toMatchObject({ result: { silent: [{ address: '127.0.0.1:6002' }] } });
  });

  test('16 MiB of content fit into a request, and arrive unchanged', { tags: 'slow' }, () => {
    const { connect, run, received } = setUp();
    const content = Buffer.alloc(LIMITS.largeMessageBytesMax, Buffer.from([0, 255, 10, 13, 200]));
    const client = connect().request('publish', { base64: content.toString('base64') });
    run(30_000);
    expect(client.lines[1]).toMatchObject({ update: { deliveredTo: 0, recipients: 1 } });
    expect(client.last).toMatchObject({ result: { deliveredTo: 1, missing: [] } });
    expect(received.map(({ data }) => content.equals(data as Buffer))).toEqual([true]);
  });

  test.each([
    ['text', Buffer.from('\ufeffgrüße\r\n')],
    ['base64', Buffer.from('grüße', 'latin1')],
    ['base64', Buffer.from('hello', 'utf16le')],
  ])('a monitor gets the bytes of a large message as %s', (field, content) => {
    const { connect, run, publish } = setUp();
    const monitor = connect().request('monitor').request('monitor');
    publish(content);
    run(5_000);
    expect(monitor.last?.message).toHaveProperty(field);
    expect(monitor.messages).toMatchObject([{ data: content, text: content.toString() }]);
  });

  test('only a monitor that asks for gaps gets them', () => {
    const { connect, run, own, agent, publish } = setUp();
    const [plain, asking] = [
      connect().request('monitor'),
      connect().request('monitor', { gaps: true }),
    ];
    asking.request('monitor');
    own.node.agent.subscribe('t');
    run(5_000);
    // The author has not heard of this limit yet.
    own.node.agent.subscribe('t', { size: 1 });
    agent.publish('too long', { topic: 't' }, () => publish('after'));
    run(5_000);
    const gaps = [plain, asking].map(({ lines }) => lines.filter(({ event }) => event === 'gap'));
    expect(gaps).toMatchObject([[], [{ gap: { missed: 1, reason: 'refused' } }]]);
    expect(plain.messages).toMatchObject([{ text: 'after' }]);
  });

  test('a monitor gets the bytes of a request as Base64', () => {
    const { connect, run, agent } = setUp();
    const monitor = connect().request('monitor');
    run(5_000);
    agent.request('127.0.0.1:6001', Buffer.of(0, 255), {}, () => {});
    run(1_000);
    expect(monitor.last?.query).toMatchObject({ base64: 'AP8=' });
    expect(monitor.last?.query).not.toHaveProperty('data');
  });

  test('leave is answered, and then the peer leaves', () => {
    const { connect, run, own } = setUp();
    expect(connect().request('leave').last).toEqual({ id: 1, result: {} });
    run(1_000);
    expect(recordsOf(own, 'stopped')).toHaveLength(1);
  });

  test('a request may come byte by byte, after empty lines, with CRLF and without an ID', () => {
    const client = setUp().connect();
    const line = '\n\r\n{"method":"setTags","params":{"tags":{"city":"Köln"}}}\r\n';
    for (const byte of Buffer.from(line)) client.write(Buffer.of(byte));
    expect(client.lines.slice(1)).toEqual([{ id: null, result: { city: 'Köln' } }]);
  });

  test('a client that has ended its input gets its results, even if it reads late', () => {
    const { connect, run } = setUp();
    const client = connect();
    client.isReading = false;
    client.request('ping').write('{"method":"members"}');
    client.session.ended();
    run(5_000);
    expect(client.isEnded).toBe(false);
    client.session.drained();
    expect([client.isEnded, client.last?.result]).toMatchObject([true, { length: 2 }]);
  });

  test('a monitor that follows another gets each message once', () => {
    const { connect, run, publish } = setUp();
    connect().request('monitor').session.closed();
    const monitor = connect().request('monitor');
    publish('hello');
    run(1_000);
    expect(monitor.messages).toMatchObject([{ text: 'hello' }]);
  });
});

describe('bad input', () => {
  test.each([
    [{ method: 'constructor' }, '"method" must be one of ping, members'],
    [{ method: 'ask', text: 'load' }, 'move text into "params"'],
    [{ method: 'ask', params: [] }, '"params" must be an object'],
    [{ method: 'ask', params: { text: 'a', tag: {} } }, 'no parameter tag: it takes text, tags'],
    [{ method: 'ask', params: { text: 1 } }, '"text" must be a JSON string'],
    [{ method: 'setTags', params: { tags: null } }, '"tags" must be a JSON object'],
    [{ method: 'publish', params: { text: 'a', base64: '' } }, 'either "text" or "base64"'],
    [{ method: 'publish', params: { base64: 'no base64' } }, '"base64" is invalid'],
  ])('%j gets an error, and the connection stays', (request, message) => {
    const client = setUp().connect();
    client.write(`${JSON.stringify({ id: 7, ...request })}\n`);
    expect(client.last).toEqual({ id: 7, ...errorOf('INVALID_REQUEST', message) });
    expect(client.request('ping').last).toEqual({ id: 1, result: {} });
  });

  test('a tag of 10 kB is refused, and the tags stay', () => {
    const client = setUp().connect();
    client.request('setTags', { tags: { notes: 'x'.repeat(10_000) } });
    expect(client.last).toMatchObject(errorOf('INVALID_OPTION', '10000 bytes'));
    expect(client.request('setTags', { tags: {} }).last?.result).toEqual({});
  });

  test.each([
    'GET / HTTP/1.1',
    '[]',
    'null',
    '{"method":"publish","params":{"text":"gr\xfc\xdfe"}}',
    `{"id":${'['.repeat(100_000)}${']'.repeat(100_000)}}`,
  ])('garbage ends the connection, and what follows it is not run: %#', (garbage) => {
    const { connect, records, run, own } = setUp();
    const client = connect().write(Buffer.from(`${garbage}\n{"method":"leave"}\n`, 'latin1'));
    client.request('leave');
    run(1_000);
    expect(client.lines.slice(1)).toEqual([errorOf('INVALID_REQUEST', 'send lines like')]);
    expect([client.isEnded, records, recordsOf(own, 'stopped')]).toEqual([true, closedFor(''), []]);
  });

  test('a client that sends garbage in a loop does not fill the log', () => {
    const { connect, records } = setUp();
    for (let count = 0; count < 500; count += 1) connect().write('?\n');
    expect(records).toHaveLength(20);
  });

  test('a client that hangs up in the middle of a request frees its place and its bytes', () => {
    const { connect, run, server, received } = setUp({ clientsMax: 1 });
    const client = connect().request('monitor').request('ask', { text: 'load' });
    client.write('{"method":"publish","params":{"text":"half');
    client.session.closed();
    const linesBefore = client.lines.length;
    run(10_000);
    expect([client.lines.length, server.unfinishedBytes, received]).toEqual([linesBefore, 0, []]);
    expect(connect().request('ping').last).toEqual({ id: 1, result: {} });
  });
});

describe('a full socket', () => {
  test('the 65th client is refused with the reason, until another has gone', () => {
    const { connect, records } = setUp();
    const clients = Array.from({ length: 65 }, connect);
    expect(clients.filter(({ isEnded }) => isEnded)).toEqual([clients[64]]);
    expect(clients[64]?.lines).toMatchObject([errorOf('TOO_MANY_CLIENTS', '64 clients')]);
    expect(records).toEqual(closedFor('64 clients'));
    clients[0]?.session.ended();
    expect(connect().isEnded).toBe(false);
  });

  test.each(['', '\n'])('a request above the limit ends the connection: %j', (end) => {
    const { connect, records } = setUp({ requestBytesMax: 100 });
    const request = '{"method":"ping"}';
    expect(connect().write(request.padEnd(100) + end).isEnded).toBe(false);
    const client = connect().write(request.padEnd(101) + end);
    expect(client.last).toEqual(errorOf('INVALID_REQUEST', 'over 100 bytes'));
    expect([client.isEnded, records]).toEqual([true, closedFor('over 100 bytes')]);
  });

  test('the unfinished requests of all clients together are limited', () => {
    const { connect, records, server } = setUp({ requestBytesMax: 100, unfinishedBytesMax: 200 });
    const clients = [100, 100, 1].map((bytes) => connect().write('x'.repeat(bytes)));
    expect(clients.map(({ isEnded }) => isEnded)).toEqual([false, false, true]);
    expect([server.unfinishedBytes, records]).toEqual([200, closedFor('200 bytes together')]);
  });

  test('any number of requests may be in flight while their memory lasts', () => {
    const { connect, run, own } = setUp();
    const client = connect();
    for (let id = 1; id <= 200; id += 1) client.request('members', {}, id);
    own.node.agent.memory.shares.clients.bytesMax = 1;
    expect(client.request('ping').lines.slice(1)).toEqual([
      { id: 1, ...errorOf('TOO_MANY_REQUESTS', '200 requests') },
    ]);
    run(10_000);
    expect(client.lines.filter((line) => 'result' in line)).toHaveLength(200);
    expect(client.request('ping').last).toEqual({ id: 1, result: {} });
  });

  test('a monitor that has stopped reading is disconnected, and others miss nothing', () => {
    const { connect, run, publish, records, own } = setUp();
    own.node.agent.memory.shares.unread.bytesMax = 10_000;
    const [stuck, reading] = [connect().request('monitor'), connect().request('monitor')];
    stuck.isReading = false;
    for (let count = 0; count < 40; count += 1) publish(`message ${count}`);
    run(9_000);
    expect(stuck.isEnded).toBe(false);
    run(2_000);
    publish('one more');
    run(1_000);
    expect(stuck.lines.slice(3)).toEqual([errorOf('CLOSED', 'stopped reading')]);
    expect([stuck.isEnded, records]).toEqual([true, closedFor('stopped reading')]);
    expect(reading.messages).toHaveLength(41);
  });

  test('a client that leaves too many results unread is disconnected', () => {
    const { connect, records } = setUp({ unreadBytesMax: 2_000 });
    const client = connect();
    client.isReading = false;
    for (let count = 0; count < 20; count += 1) client.request('ping');
    expect([client.isEnded, records]).toEqual([true, closedFor('over 2000 bytes unread')]);
  });

  test('a monitor of some topics is sent no other messages', () => {
    const { connect, run, own, agent } = setUp();
    own.node.agent.subscribe({ pattern: '*' });
    const monitor = connect().request('monitor', { only: { topics: ['a'], patterns: ['c*'] } });
    run(5_000);
    for (const topic of ['a', 'b', 'cd', undefined]) agent.publish('x', { topic }, () => {});
    run(5_000);
    expect(monitor.messages.map(({ topic }) => topic)).toEqual(['a', 'cd']);
  });

  const wide = `[${'{},'.repeat(200_000)}1]`;
  test.each([
    ['mapSet', `{"map":"m","key":"k]","value":${wide}}`, 'INVALID_ENTRY'],
    ['mapSet', `{"map":"m","key":"k","value":"${'\\"'.repeat(300_000)}"}`, 'INVALID_ENTRY'],
    ['publish', `{"text":"\\\\","topic":${wide}}`, 'INVALID_REQUEST'],
    ['ask', `{"text":"${'x'.repeat(600_000)}"}`, 'TEXT_TOO_LONG'],
  ])('a long line for %s is refused without being parsed (%#)', (method, params, code) => {
    const client = setUp().connect();
    const parse = vi.spyOn(JSON, 'parse');
    client.write(`{"params":${params},"method":"${method}","id":7}\n`);
    const longest = Math.max(...parse.mock.calls.map(([text]) => text.length));
    parse.mockRestore();
    expect(client.last).toEqual({ id: 7, ...errorOf(code, 'too large') });
    expect([longest < 1_000, client.isEnded]).toEqual([true, false]);
  });

  test('a monitor that pauses gets every message in order', () => {
    const { connect, run, publish } = setUp({ unreadBytesMax: 4_000 });
    const monitor = connect().request('monitor');
    const texts = Array.from({ length: 60 }, (_, count) => `message ${count}`);
    for (const [index, text] of texts.entries()) {
      monitor.isReading = index % 15 === 14;
      publish(text);
      run(100);
      if (index % 5 === 4) monitor.session.drained();
    }
    expect(monitor.messages.map(({ text }) => text)).toEqual(texts);
  });

  test.each([
    ['tcp', 400, 50],
    ['udp', 160, 20],
  ])(
    'messages beyond what neighbors accept are refused: %s',
    { tags: 'slow' },
    (transport, burst, perSecond) => {
      const { connect, run, received } = setUp({}, transport);
      const client = connect();
      for (let count = 0; count < 1_000; count += 1) {
        if (count === 500) run(1_000);
        client.request('publish', { text: `message ${count}` });
      }
      run(5_000);
      expect(client.last).toMatchObject(errorOf('TOO_MANY_MESSAGES', `${perSecond} messages a`));
      expect(client.lines.filter((line) => 'result' in line)).toHaveLength(burst + perSecond);
      expect(received).toHaveLength(burst + perSecond);
    },
  );

  test('typed messages use up the allowance of the socket, but are never held back', () => {
    const { connect, run, received, own } = setUp();
    const client = connect();
    for (let count = 0; count < 399; count += 1) own.node.lineEntered(`line ${count}`);
    own.node.lineEntered('/peers');
    expect(client.request('publish', { text: 'the 400th' }).last).toHaveProperty('result');
    expect(client.request('publish', { text: 'one more' }).last).toHaveProperty('error');
    own.node.lineEntered('typed');
    run(1_000);
    expect(received.slice(399).map(({ text }) => text)).toEqual(['the 400th', 'typed']);
  });
});

describe('the methods for maps', () => {
  const entry = { map: 'm', key: 'k', author: '127.0.0.1:6001', ephemeral: false };

  function setUpMaps() {
    const { connect, run, ...rest } = setUp();
    const client = connect();
    const call = (method: string, params?: object) => {
      client.request(method, params);
      run(3_000);
      return client.last;
    };
    return { call, connect, run, ...rest };
  }

  test('set, list and delete JSON and bytes', () => {
    const { call } = setUpMaps();
    const [json, bytes] = [
      { ...entry, value: null },
      { ...entry, key: 'b', base64: 'AP8=' },
    ];
    expect(call('mapSet', { map: 'm', key: 'k', value: null })?.result).toEqual([json]);
    expect(call('mapSet', { map: 'm', key: 'b', base64: 'AP8=' })?.result).toEqual([bytes]);
    expect(call('mapList', { map: 'm' })?.result).toEqual([bytes, json]);
    expect(call('mapList')?.result).toEqual([{ map: 'm', size: 2 }]);
    expect(call('mapDelete', { map: 'm', key: 'k' })?.result).toEqual([]);
    expect(call('mapList', { map: 'm', key: 'k' })?.result).toEqual([]);
  });

  test('mapWatch sends the entries and then each change once, until its client is gone', () => {
    const { call, connect, run } = setUpMaps();
    call('mapSet', { map: 'm', key: 'k', value: 1 });
    const watcher = connect().request('mapWatch', { map: 'm' });
    run(10);
    call('mapSet', { map: 'other', key: 'k', value: 2 });
    call('mapDelete', { map: 'm', key: 'k' });
    watcher.session.closed();
    call('mapSet', { map: 'm', key: 'k', value: 3 });
    expect(watcher.lines.slice(1)).toEqual([
      { event: 'change', change: { ...entry, value: 1 } },
      { id: 1, result: {} },
      { event: 'change', change: { ...entry, deleted: true } },
    ]);
  });

  test('mapSet accepts the largest exact integer, but not the next', () => {
    const { call } = setUpMaps();
    const set = (id: number) => call('mapSet', { map: 'm', key: 'k', value: [{ id }] });
    expect(set(Number.MAX_SAFE_INTEGER)).toHaveProperty('result');
    expect(set(-(2 ** 53))).toMatchObject(errorOf('INVALID_ENTRY', 'put it in quotes'));
  });

  test.each<[string, object, string, string]>([
    ['mapSet', { map: 'm', key: 'k' }, 'INVALID_REQUEST', 'either "value" or "base64"'],
    ['mapSet', { map: 'm', key: 'k', base64: '???' }, 'INVALID_REQUEST', 'standard Base64'],
    ['mapSet', { key: 'k', value: 1 }, 'INVALID_OPTION', 'the name of a map'],
    ['mapDelete', { map: 'm' }, 'INVALID_ENTRY', 'the key is invalid'],
  ])('%s with %j is refused', (method, params, code, message) => {
    expect(setUpMaps().call(method, params)).toMatchObject(errorOf(code, message));
  });
});
