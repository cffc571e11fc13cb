// Uses the library with real sockets. It runs in a folder with the keys of its release.
import assert from 'node:assert/strict';
import { once } from 'node:events';
import { mkdirSync, readFileSync, writeFileSync } from 'node:fs';
import {
  AbortError,
  ConfigError,
  ConnectError,
  type ConnectedPeer,
  type ConnectedPeerEvents,
  type ConnectOptions,
  connectPeer,
  createPeer,
  createSeed,
  HearsayError,
  ListenError,
  type NodeEvents,
  type PeerCalls,
  PublishError,
  type Seed,
  TimeoutError,
} from 'hearsay';

async function until(condition: () => unknown): Promise<void> {
  while (!condition()) await new Promise((resolve) => setTimeout(resolve, 20));
}

function errorOf(kind: new (...args: never[]) => HearsayError, name: string, code: string) {
  return (error: unknown) => {
    assert.ok(error instanceof kind && error instanceof HearsayError, String(error));
    assert.deepEqual([error.name, error.code], [name, code]);
    return true;
  };
}

const fingerprintOf = (name: string) =>
  JSON.parse(readFileSync(`${name}.json`, 'utf8')).fingerprint;
const keyOf = (name: string) => ({ key: `${name}.public-test.key`, cert: `${name}.crt` });

{
  await using seed: Seed = await createSeed({
    port: 0,
    transport: 'tls',
    logDir: 'logs',
    logFormat: 'json',
  });
  const port = seed.address.split(':')[1];
  writeFileSync('seeds.txt', `${seed.address}\n`);
  await using first = await createPeer({
    config: 'seeds.txt',
    transport: 'tls',
    key: 'first.public-test.key',
    cert: 'first.crt',
    knownPeers: 'met',
  });
  await using second = await createPeer({
    seeds: [seed.address],
    transport: 'tls',
    ...keyOf('second'),
  });
  assert.equal(first.fingerprint, fingerprintOf('first'));
  await until(() => second.neighbors().length > 0);
  const arrival = once(first, 'message');
  await second.publish('signed');
  const [{ text, signer }] = await arrival;
  assert.deepEqual([text, signer], ['signed', fingerprintOf('second')]);
  assert.equal(first.neighbors()[0]?.fingerprint, fingerprintOf('second'));

  await assert.rejects(
    createPeer({ noSeeds: true, port: Number(port) }),
    errorOf(ListenError, 'ListenError', 'ADDRESS_IN_USE'),
  );

  await Promise.all([first.close(), seed.close()]);
  assert.ok(readFileSync('met', 'utf8').includes(fingerprintOf('second')));
  const [line = ''] = readFileSync(`logs/seedlog_${port}.txt`, 'utf8').split('\n');
  assert.equal(JSON.parse(line).fingerprint, seed.fingerprint);
}

{
  const mesh = { overlay: 'mesh', detect: 'fast' } as const;
  await assert.rejects(connectPeer(), errorOf(ConnectError, 'ConnectError', 'NO_PEER'));
  await using served = await createPeer({ ...mesh, name: 'served', control: 'on' });
  const choice: ConnectOptions = { peer: 'served' };
  await using client: ConnectedPeer = await connectPeer(choice);
  assert.deepEqual([client.address, client.closed], [served.address, false]);
  const heard: string[] = [];
  client.on('message', ({ text }) => heard.push(text));
  client.on('member-join', ({ name }) => heard.push(`${name} joins`));
  const calls: PeerCalls = client;
  assert.deepEqual({ ...(await calls.setTags({ role: 'db' })) }, { role: 'db' });

  await using other = await createPeer({
    ...mesh,
    name: 'other',
    control: 'on',
    connect: [served.address],
  });
  await assert.rejects(connectPeer(), errorOf(ConnectError, 'ConnectError', 'SEVERAL_PEERS'));
  other.respond(({ text }) => `${text}: none`);
  await until(() => served.members().some(({ name }) => name === 'other'));
  assert.deepEqual(
    (await calls.fetchMembers()).map(({ name }) => name),
    ['served', 'other'],
  );
  assert.equal((await calls.publish('through the socket')).sentTo, 1);
  await until(() => heard.includes('through the socket'));
  assert.ok(heard.some((text) => text.endsWith(' joins')));
  const { answers } = await calls.ask('load', { timeout: '30s' });
  assert.equal(answers.find(({ name }) => name === 'other')?.text, 'load: none');

  const second = await connectPeer({ peer: Number(other.address.split(':')[1]) });
  await second.close();
  assert.deepEqual([second.closed, other.closed], [true, false]);

  const ended = new Promise<ConnectedPeerEvents['close']>((resolve) =>
    client.on('close', (...args) => resolve(args)),
  );
  const closed = new Promise<NodeEvents['close']>((resolve) =>
    served.on('close', () => resolve([])),
  );
  await client.leave();
  assert.equal(typeof (await ended)[0], 'string');
  await closed;
  await assert.rejects(served.publish('late'), errorOf(PublishError, 'PublishError', 'CLOSED'));
}

{
  await using alone = await createPeer({ noSeeds: true });
  await assert.rejects(alone.publish(''), errorOf(PublishError, 'PublishError', 'INVALID_TEXT'));
  await assert.rejects(
    alone.publish(new Uint8Array(16_777_217)),
    errorOf(PublishError, 'PublishError', 'TEXT_TOO_LONG'),
  );
}
mkdirSync('empty');
const wrong = (code: string) => errorOf(ConfigError, 'ConfigError', code);
await assert.rejects(createPeer({ noSeeds: true, strikes: -1 }), wrong('INVALID_OPTION'));
await assert.rejects(createPeer({ config: 'empty/config.txt' }), wrong('INVALID_CONFIG'));
await assert.rejects(createPeer({ noSeeds: true, share: 'empty/absent' }), wrong('INVALID_FILE'));
await assert.rejects(
  createPeer({ noSeeds: true, signal: AbortSignal.abort() }),
  errorOf(AbortError, 'AbortError', 'ABORT_ERR'),
);

// A program's own tests create these errors, and compare their codes.
const errors = [
  new HearsayError('OWN', 'why', { cause: 1 }),
  new ConfigError('UNKNOWN_HOST', 'why'),
  new ListenError('CANNOT_LISTEN', 'why'),
  new PublishError('TOO_MANY_MESSAGES', 'why'),
  new ConnectError('TOO_MANY_CLIENTS', 'why'),
  new AbortError('ABORT_ERR', 'why'),
  new TimeoutError('TIMEOUT', 'why'),
];
assert.equal(errors[0]?.cause, 1);
for (const error of errors) assert.equal(error.message, 'why');
assert.deepEqual(
  errors.map((error) => `${error.name} ${error.code}`),
  [
    'HearsayError OWN',
    'ConfigError UNKNOWN_HOST',
    'ListenError CANNOT_LISTEN',
    'PublishError TOO_MANY_MESSAGES',
    'ConnectError TOO_MANY_CLIENTS',
    'AbortError ABORT_ERR',
    'TimeoutError TIMEOUT',
  ],
);
console.log('done');
