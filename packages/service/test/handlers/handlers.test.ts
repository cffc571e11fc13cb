/** The queue and the limits of handlers, in the simulator, with commands that the test plays. */

import type { Answer } from '@hearsay/common/api';
import type { LogRecord } from '@hearsay/common/log/records';
import type { ShellCommand, ShellListener } from '@hearsay/common/node/shell';
import { parseHandler } from '@hearsay/common/options/handler';
import { Random } from '@hearsay/common/random';
import { peerOptions } from '@hearsay/peer/settings/options';
import { ServicePeer } from '@hearsay/peer/with-service/service-peer';
import { variableOf } from '@hearsay/runtime/cli/command-line';
import { HANDLER_LIMITS, Handlers } from '@hearsay/service/handlers/handlers';
import { Simulator } from '@hearsay/simulator/simulator';
import { addressAt } from '@hearsay/simulator/testing/test-cluster';
import { expect, test } from 'vitest';

interface Started extends ShellCommand, ShellListener {
  isAbandoned: boolean;
}

/** A peer with handlers, whose commands hang until the test ends them, and its neighbor. */
function network(on: string[], { timeoutMs = 60_000, concurrency = 4, hasProfiles = true } = {}) {
  const simulator = new Simulator();
  const [started, records] = [[] as Started[], [] as LogRecord[]];
  const after = (ms: number, callback: () => void) => {
    let isCancelled = false;
    simulator.at(simulator.nowMs + ms, () => isCancelled || callback());
    return () => {
      isCancelled = true;
    };
  };
  const start = (command: ShellCommand, listener: ShellListener) => {
    const one = { ...command, ...listener, isAbandoned: false };
    started.push(one);
    let cancel = () => {};
    return {
      end: () => {
        cancel();
        cancel = after(1, () => listener.ended('ended by SIGTERM'));
      },
      abandon: () => {
        one.isAbandoned = true;
      },
    };
  };
  const handlers = on.map(parseHandler).flatMap((one) => (one.ok ? one.value : []));
  const handling = {
    on: handlers,
    handlerTimeoutMs: timeoutMs,
    handlersMax: concurrency,
    messageRate: 1_000_000,
  };
  const tags = { 'data-center': 'a' };
  const spawn = (port: number, name: string) =>
    simulator.spawn(
      addressAt(port),
      (runtime) => {
        const peer = new ServicePeer({
          runtime,
          random: new Random(port),
          self: addressAt(port),
          connect: port === 6001 ? [] : [addressAt(6001)],
          settings: { ...handling, overlay: 'mesh', forwardsOnly: true, livenessIntervalMs: 1_000 },
          profile: { version: '1', ...(hasProfiles && { name, tags, topics: { a: {}, b: {} } }) },
        });
        const running =
          port === 6001
            ? new Handlers(peer.service.context.peer, peer.agent, { start, after })
            : undefined;
        peer.onStopping = () => running?.stop();
        return peer;
      },
      'peer',
      ({ record }) => record.event.startsWith('handler-') && records.push(record),
    );
  const [server, client] = [spawn(6001, 'server'), spawn(6002, 'client')];
  const run = (forMs: number) => simulator.run({ forMs });
  run(3_000);
  const { agent } = client.node;
  const publish = (content: string | Uint8Array, topic?: string, forMs = 10) => {
    agent.publish(content, { topic }, (result) => expect(result.ok).toBe(true));
    run(forMs);
  };
  const answers: Answer[] = [];
  const ask = (text: string) => {
    const onAnswer = (answer: Answer) => answer.name === 'server' && answers.push(answer);
    agent.ask(text, { onAnswer }, () => {});
    run(10);
  };
  const texts = () =>
    started.map(({ variables: one }) => one.HEARSAY_MESSAGE_TEXT ?? one.HEARSAY_QUERY_TEXT);
  const reasons = () =>
    records.flatMap((one) => (one.event === 'handler-failed' ? one.reason : []));
  return { server, client, run, publish, ask, answers, started, texts, records, reasons };
}

test('a handler gets its events one at a time and in order, and only those of its topic', () => {
  const { publish, started, texts } = network(['message:a=deploy']);
  for (const text of ['1', '2', '3']) publish(text, 'a');
  publish('other topic', 'b');
  publish('no topic');
  expect(texts()).toEqual(['1']);
  for (const one of started) one.ended(undefined);
  expect(texts()).toEqual(['1', '2', '3']);
});

test('a handler for gaps gets their author, number and topics', () => {
  const { server, client, publish, started } = network(['gap=reload']);
  // The author has not heard of this limit yet.
  server.node.agent.subscribe('a', { size: 1 });
  publish('too long', 'a', 1_000);
  expect(started.map(({ variables }) => variables)).toMatchObject([
    {
      HEARSAY_EVENT: 'gap',
      HEARSAY_GAP_AUTHOR: client.node.agent.self.address,
      HEARSAY_GAP_MISSED: '1',
      HEARSAY_GAP_EXACT: 'true',
      HEARSAY_GAP_REASON: 'refused',
      HEARSAY_GAP_TOPICS: '{"a":1}',
    },
  ]);
});

test('a handler that hangs is ended at its time limit, and the next event runs', () => {
  const { publish, run, texts, reasons } = network(['message=deploy']);
  for (const text of ['1', '2']) publish(text);
  run(59_000);
  expect([texts(), reasons()]).toEqual([['1'], []]);
  run(1_000);
  expect([texts(), reasons()]).toEqual([['1', '2'], ['timed out after 60 s (--handler-timeout)']]);
});

test('handlers beyond the concurrency limit wait, the oldest event first, and block no query', () => {
  const on = ['message:a=a', 'message:b=b', 'query=answer'];
  const { publish, ask, started, texts } = network(on, { concurrency: 1 });
  publish('1', 'a');
  publish('2', 'b');
  publish('3', 'a');
  ask('load');
  expect(texts()).toEqual(['1', 'load']);
  started[0]?.ended(undefined);
  expect(texts()).toEqual(['1', 'load', '2']);
});

test('4,096 changes wait for a handler; of more, the oldest are dropped and counted', {
  tags: 'slow',
}, () => {
  const { started, reasons, server, run } = network(['change=apply']);
  for (let index = 0; index <= HANDLER_LIMITS.waitingEventsMax + 100; index += 1) {
    server.node.agent.writeMap({ map: 'm', key: 'k', value: index }, () => {});
    run(2);
  }
  started[0]?.ended(undefined);
  expect(started.map(({ variables }) => variables.HEARSAY_CHANGE_VALUE)).toEqual(['0', '101']);
  expect(reasons()).toEqual(Array(20).fill('not run: too many events wait for this handler'));
  server.node.stopping('SIGTERM');
  run(21_000);
  expect(reasons().at(-1)).toBe(`not run: the peer has ended; nor were ${80 + 4_094} before it`);
});

test('a handler gets each message of a burst, however many wait', { tags: 'slow' }, () => {
  const { client, run, started, texts, reasons } = network(['message:a=deploy']);
  const all = Array.from({ length: 2 * HANDLER_LIMITS.waitingEventsMax }, (_, n) => `${n}`);
  for (const text of all)
    client.node.agent.publish(text, { topic: 'a', waitsForTurn: true }, () => {});
  run(20_000);
  for (const one of started) one.ended(undefined);
  expect([texts(), reasons()]).toEqual([all, []]);
});

test('a handler that hangs slows its publishers for ten seconds, and then loses the oldest messages', {
  tags: 'slow',
}, () => {
  const { run, server, started, reasons } = network(['message=deploy']);
  const publishFrom = (byte: number) =>
    server.node.agent.publish(Buffer.alloc(11 * 2 ** 20, byte), {}, () => {
      if (byte < 71) server.run(() => publishFrom(byte + 1));
    });
  publishFrom(65);
  run(9_000);
  expect(server.node.agent.counts.published).toBe(2);
  run(5_000);
  for (const one of started) one.ended(undefined);
  expect(started.map(({ file }) => file?.content[0])).toEqual([65, 67, 68, 69, 70, 71]);
  expect(reasons()).toHaveLength(1);
});

test('the handlers of one member run in the order of its events', () => {
  const { client, run, started } = network(['join=add', 'join=greet', 'left=remove']);
  client.node.leave();
  run(5_000);
  const commands = () => started.map(({ text }) => text);
  started[0]?.ended(undefined);
  expect(commands()).toEqual(['add', 'greet']);
  started[1]?.ended(undefined);
  expect(commands()).toEqual(['add', 'greet', 'remove']);
});

test.each([
  ['bytes', Buffer.of(0xff, 0, 0x20, 0x0a), { data: Buffer.of(0xff, 0, 0x20, 0x0a) }],
  ['a text', Buffer.from('\ufeffa \n\n'), { text: '\ufeffa \n' }],
])('an answer of %s keeps all but the last line break of a text', (_, output, expected) => {
  const { ask, answers, started, run } = network(['query=cat']);
  ask('file');
  for (const byte of output) started[0]?.output('stdout', Buffer.of(byte));
  started[0]?.ended(undefined);
  run(100);
  expect(answers).toMatchObject([expected]);
});

test('each handler has its own 64 MB while memory lasts', { tags: 'slow' }, () => {
  const topics = ['a', 'b', 'c'];
  const { run, server, started, reasons } = network(topics.map((one) => `message:${one}=deploy`));
  for (const topic of topics) server.node.agent.subscribe(topic);
  for (const topic of [...topics, ...topics, ...topics])
    server.node.agent.publish(Buffer.alloc(15_000_000), { topic }, () => {});
  run(1_000);
  for (const one of started) one.ended(undefined);
  expect([started.length, reasons()]).toEqual([9, []]);
});

test.each([
  ['short lines', 'y\n', 200],
  ['one endless line', 'y', 1],
])('a handler that floods with %s is logged up to a limit, and runs on', (_, unit, count) => {
  const { publish, started, records } = network(['message=flood']);
  publish('go');
  const [flood] = started as [Started];
  const wanted = [1, 2, 3].map(() => flood.output('stdout', Buffer.alloc(30_000, unit)));
  flood.output('stderr', Buffer.from('the cause'));
  flood.ended(undefined);
  expect(wanted).toEqual([true, true, false]);
  expect(records.slice(count)).toMatchObject([
    { stream: 'stdout', text: expect.stringContaining('further output is not logged') },
    { stream: 'stderr', text: 'the cause' },
    { event: 'handler-ended', on: 'message', command: 'flood' },
  ]);
  expect(JSON.stringify(records[0]).length).toBeLessThan(1_200);
});

test('the handler of the first word answers a query with its output, or else the general one', () => {
  const { ask, started, answers, run } = network(['query=any', 'query:load=uptime']);
  for (const text of ['load now', 'loader']) ask(text);
  expect(started.map(({ text }) => text)).toEqual(['uptime', 'any']);
  for (const byte of Buffer.from(' é\n0.5\n')) started[0]?.output('stdout', Uint8Array.of(byte));
  started[0]?.output('stderr', Buffer.from('a warning'));
  started[0]?.ended(undefined);
  started[1]?.ended('exit code 3');
  run(10);
  expect(answers.map(({ text, error }) => [text, error])).toEqual([
    [' é\n0.5', undefined],
    ['', 'exit code 3'],
  ]);
});

test('a query for which no handler has the word is answered at once', () => {
  const { ask, answers } = network(['query:load=uptime']);
  ask('disk');
  expect(answers).toMatchObject([{ error: 'no handler' }]);
});

test('a query handler that floods is ended, and its answer is cut off', () => {
  const { ask, started, answers, run } = network(['query=yes']);
  ask('all');
  started[0]?.output('stdout', Buffer.alloc(20_000, 'y'));
  run(100);
  expect(answers).toMatchObject([
    { text: 'y'.repeat(16_384), error: 'ended after an answer of more than 16384 bytes' },
  ]);
});

test('a query that has expired in the queue is not run', () => {
  const { ask, run, started, texts, reasons } = network(['query=slow'], { concurrency: 1 });
  for (const text of ['first', 'expires']) ask(text);
  run(3_000);
  ask('fresh');
  started[0]?.ended(undefined);
  expect(texts()).toEqual(['first', 'fresh']);
  expect(reasons()).toEqual([expect.stringContaining('the query has expired')]);
});

test('member handlers get the member as JSON and in variables', () => {
  const { client, run, started } = network(['join=add', 'dead=restart']);
  started[0]?.ended(undefined);
  client.kill();
  run(20_000);
  expect(started.map(({ text }) => text)).toEqual(['add', 'restart']);
  expect(JSON.parse(`${started[1]?.input}`)).toMatchObject({
    event: 'dead',
    member: { name: 'client', status: 'dead' },
  });
  expect(started[1]?.variables).toMatchObject({
    HEARSAY_EVENT: 'dead',
    HEARSAY_PEER: '127.0.0.1:6001',
    HEARSAY_PEER_NAME: 'server',
    HEARSAY_MEMBER_NAME: 'client',
    HEARSAY_MEMBER_ADDRESS: '127.0.0.1:6002',
    HEARSAY_MEMBER_TAG_DATA_CENTER: 'a',
  });
});

test.each([
  ['join', '1'],
  ['message', undefined],
])('only a handler for members starts their exchange: %s', (event, version) => {
  const { client } = network([`${event}=command`], { hasProfiles: false });
  expect(client.node.agent.members()[1]?.version).toBe(version);
});

test('no variable of an event is an option of a peer, is too long, or has a NUL byte', () => {
  const { publish, ask, started, texts } = network(['message=m', 'query=q', 'join=j']);
  for (const text of ['fits', 'a\0b', 'x'.repeat(16_385)]) publish(text, 'a', 100);
  ask('load');
  for (const one of started) one.ended(undefined);
  expect(texts()).toEqual([undefined, 'fits', 'load', undefined, undefined]);
  const options = Object.values(peerOptions).map(({ flag }) => variableOf(flag));
  const names = started.flatMap(({ variables }) => Object.keys(variables));
  expect(names.filter((name) => options.includes(name))).toEqual([]);
});

test('a peer that ends lets its handlers finish the messages that it has', () => {
  const { publish, server, started, texts, reasons, run } = network(['message=deploy']);
  for (const text of ['1', '2']) publish(text);
  server.node.stopping('SIGTERM');
  for (const one of started) {
    run(5_000);
    server.run(() => one.ended(undefined));
    run(1_000);
  }
  expect([texts(), reasons(), server.hasExited]).toEqual([['1', '2'], [], true]);
});

test('at its timeout it ends its handlers, and says which events were not run', () => {
  const { publish, server, started, reasons, run } = network(['message=deploy']);
  for (const text of ['1', '2']) publish(text);
  server.node.stopping('SIGTERM');
  run(20_000);
  expect(started).toMatchObject([{ isAbandoned: true }]);
  expect(server.node.agent.life.unfinished).toEqual(['2 events of the handler message']);
  expect(reasons()).toEqual(['ended with the peer', 'not run: the peer has ended']);
});

test('a handler for changes gets those of its map, with a text, JSON, bytes or a deletion', () => {
  const { client, run, started } = network(['change:flags=apply']);
  const contents = [{ value: 'a "text"' }, { value: { on: [1] } }, { value: Buffer.of(255) }, {}];
  for (const content of contents) {
    for (const map of ['other', 'flags'])
      client.node.agent.writeMap({ map, key: '$(key)', ...content }, () => {});
    run(1_000);
    started.at(-1)?.ended(undefined);
  }
  const subject = {
    HEARSAY_EVENT: 'change',
    HEARSAY_PEER: '127.0.0.1:6001',
    HEARSAY_PEER_NAME: 'server',
    HEARSAY_PEER_RUN: expect.stringMatching(/^[1-4]$/),
    HEARSAY_CHANGE_MAP: 'flags',
    HEARSAY_CHANGE_KEY: '$(key)',
    HEARSAY_CHANGE_AUTHOR: '127.0.0.1:6002',
    HEARSAY_CHANGE_EPHEMERAL: 'false',
  };
  expect(started.map(({ variables }) => variables)).toEqual([
    { ...subject, HEARSAY_CHANGE_VALUE: 'a "text"' },
    { ...subject, HEARSAY_CHANGE_VALUE: '{"on":[1]}' },
    { ...subject, HEARSAY_CHANGE_BASE64: '/w==' },
    { ...subject, HEARSAY_CHANGE_DELETED: 'true' },
  ]);
});
