/** Who is admitted to a closed network, on real sockets. */
import { connect } from 'node:tls';
import type { Address } from '@hearsay/common/address';
import { describe, expect, onTestFinished, test, vi } from 'vitest';
import { until } from '../../../../test/kit/until.js';
import { type Trust, trustOfSecret } from '../../src/keys/admission.js';
import { contextOptions } from '../../src/keys/context-options.js';
import { type Credentials, makeCredentials, newKey } from '../../src/keys/credentials.js';
import { newSecret } from '../../src/keys/secrets.js';
import { connectClient, openNode } from '../observed-node.js';

const [red, green, blue] = [1, 2, 3].map(() => trustOfSecret(newSecret())) as [Trust, Trust, Trust];

/** A node that acts on `trustReduced` as real nodes do, and whose secrets the test can change. */
async function openMember(...trusts: Trust[]) {
  let onChange = (_: readonly Trust[], _file: string) => {};
  const stopWatching = vi.fn();
  const watch = (callback: typeof onChange) => {
    onChange = callback;
    return stopWatching;
  };
  const credentials: Credentials = { ...(await makeCredentials()), admission: { trusts, watch } };
  const known: Address[] = [];
  const opened = await openNode(
    (runtime, { kind }) => {
      if (kind === 'trustReduced') for (const address of known) runtime.dial(address);
    },
    { credentials, dialMs: 30_000, handshakeMs: 30_000 },
  );
  const trust = (...next: Trust[]) => onChange(next, 'secrets');
  return { ...opened, credentials, known, trust, stopWatching };
}

/** Node's own TLS client, which names one secret and shows a certificate for another. */
function connectAs(to: Address, named: Trust, shown: Trust | undefined, session?: Buffer) {
  const socket = connect({
    ...(shown && contextOptions(shown.identityOf(newKey()), [])),
    ...(session && { session }),
    host: to.ip,
    port: to.port,
    servername: `${named.label}.hearsay.invalid`,
    rejectUnauthorized: false,
  });
  onTestFinished(() => void socket.destroy());
  return socket.on('error', () => {}).resume();
}

describe('two nodes connect, and lose no early byte, if they share', () => {
  test.each([
    ['their only secret', [red], [red]],
    ["the server's second secret", [red], [green, red]],
    ["the client's second secret", [green, red], [red]],
    ['only their second secrets', [green, red], [blue, red]],
    ['two secrets in different orders', [green, red], [red, green]],
  ])('%s', async (_, ofClient, ofServer) => {
    const [client, server] = [await openMember(...ofClient), await openMember(...ofServer)];
    client.runtime.send(client.runtime.dial(server.runtime.listenAddress), Buffer.from('early'));
    await until(() => server.node.text() === 'early');
    expect(server.node.eventNames()).toEqual(['start', 'opened', 'bytesReceived']);
    expect(client.node.received.slice(1)).toMatchObject([
      { kind: 'opened', info: { fingerprint: server.credentials.fingerprint } },
    ]);
    expect(server.node.received[1]).toMatchObject({
      info: { fingerprint: client.credentials.fingerprint },
    });
  });
});

describe('both sides name the cause, and no byte arrives, if', () => {
  const closed = () => openMember(red);
  const other = () => openMember(green, blue);
  const open = async () => openNode(() => {}, { credentials: await makeCredentials() });
  test.each([
    ['the nodes have different secrets', other, closed, 'other-secret', 'other-secret'],
    ['an open node dials a closed one', open, closed, 'needs-secret', 'no-secret'],
    ['a closed node dials an open one', closed, open, 'no-secret', 'needs-secret'],
  ])('%s', async (_, openClient, openServer, clientReason, serverReason) => {
    const [client, server] = [await openClient(), await openServer()];
    client.runtime.send(client.runtime.dial(server.runtime.listenAddress), Buffer.from('hello'));
    await until(() => client.node.received.length > 1 && server.node.received.length > 1);
    expect(client.node.received.slice(1)).toMatchObject([
      { kind: 'dialFailed', reason: clientReason },
    ]);
    expect(server.node.received.slice(1)).toMatchObject([
      { kind: 'handshakeFailed', reason: serverReason },
    ]);
  });
});

test('a client in plain text receives only the alert access_denied', async () => {
  const { runtime, node } = await openMember(red);
  const { socket, received } = await connectClient(runtime.listenAddress);
  socket.write('127.0.0.1:6001\n');
  await until(() => socket.readableEnded);
  expect(Buffer.from(received()).toString('hex')).toBe('15030300020231');
  expect(node.received.slice(1)).toMatchObject([{ kind: 'handshakeFailed', reason: 'no-secret' }]);
});

test.each([
  ['no certificate', undefined, 'no-secret'],
  ['a certificate for another secret', blue, 'other-secret'],
  ['a certificate for a secret that it has not named', green, 'other-secret'],
])('a client that knows the label is refused if it shows %s', async (_, shown, reason) => {
  const { runtime, node } = await openMember(red, green);
  connectAs(runtime.listenAddress, red, shown).write('hello');
  await until(() => node.received.length > 1);
  expect(node.received.slice(1)).toMatchObject([{ kind: 'handshakeFailed', reason }]);
});

test('a server that knows only the label is refused, and receives nothing', async () => {
  const [client, server] = [
    await openMember(red),
    await openMember({ ...red, identityOf: blue.identityOf }),
  ];
  client.runtime.send(client.runtime.dial(server.runtime.listenAddress), Buffer.from('hello'));
  await until(() => client.node.received.length > 1);
  await until(() => /closed|ended|handshakeFailed/.test(server.node.eventNames().join()));
  expect(client.node.received[1]).toMatchObject({ kind: 'dialFailed', reason: 'other-secret' });
  expect(server.node.text()).toBe('');
});

test('a session cannot be resumed in place of a certificate', async () => {
  const { runtime, node } = await openMember(red);
  const first = connectAs(runtime.listenAddress, red, red);
  const session = await new Promise<Buffer>((resolve) => first.once('session', resolve));
  connectAs(runtime.listenAddress, red, undefined, session);
  await until(() => node.received.length > 2);
  expect(node.eventNames()).toEqual(['start', 'opened', 'handshakeFailed']);
});

test('removing a secret closes the connections of exactly the nodes that have no other', async () => {
  const [hub, updated, former] = [
    await openMember(red, green),
    await openMember(red, green),
    await openMember(red),
  ];
  const [toUpdated] = [updated, former].map(({ runtime }) => {
    hub.known.push(runtime.listenAddress);
    return hub.runtime.dial(runtime.listenAddress);
  }) as [number, number];
  await until(() => hub.node.received.length === 3);
  hub.trust(green);
  await until(() => former.node.eventNames().includes('ended'));
  expect(hub.records).toEqual([
    { event: 'trust-changed', file: 'secrets', trusted: 1 },
    { event: 'trust-ended', connections: 1 },
  ]);
  hub.runtime.send(toUpdated, Buffer.from('still connected'));
  await until(() => updated.node.text() === 'still connected');
  former.runtime.dial(hub.runtime.listenAddress);
  await until(() => former.node.eventNames().includes('dialFailed'));
});

test('a dial that began with a secret that is then removed succeeds with the new one', async () => {
  const [client, server] = [await openMember(red, green), await openMember(red, green)];
  client.runtime.dial(server.runtime.listenAddress);
  client.trust(green);
  await until(() => client.node.received.length > 1);
  expect(client.node.eventNames()).toEqual(['start', 'opened']);
});

test('a member whose first proof is lost gets another chance', async () => {
  const [hub, member] = [await openMember(red, green), await openMember(red, green)];
  hub.runtime.dial(member.runtime.listenAddress);
  await until(() => hub.node.received.length === 2);
  hub.trust(green);
  hub.known.push(member.runtime.listenAddress);
  await until(() => hub.node.received.length === 5);
  expect(hub.node.eventNames().slice(2)).toEqual(['trustReduced', 'trustReduced', 'opened']);
});

test('adding a secret admits its holders and disturbs no connection', async () => {
  const [hub, old, fresh] = [await openMember(red), await openMember(red), await openMember(green)];
  old.runtime.dial(hub.runtime.listenAddress);
  await until(() => hub.node.received.length === 2);
  hub.trust(red, green);
  fresh.runtime.dial(hub.runtime.listenAddress);
  await until(() => hub.node.received.length === 3);
  expect(hub.node.eventNames()).toEqual(['start', 'opened', 'opened']);
});

test('a node that ends stops watching its files', async () => {
  const { runtime, stopWatching } = await openMember(red);
  runtime.destroy();
  expect(stopWatching).toHaveBeenCalled();
});

test.each(['end', 'resetAndDestroy'] as const)(
  'a load balancer that opens the port and calls %s causes no event',
  async (leave) => {
    const { runtime, node } = await openMember(red);
    const { socket } = await connectClient(runtime.listenAddress);
    await new Promise((resolve) => socket.once('close', resolve)[leave]());
    connectAs(runtime.listenAddress, red, red);
    await until(() => node.received.length > 1);
    expect(node.eventNames()).toEqual(['start', 'opened']);
  },
);
