import { createServer as createPlainServer, type Server, type Socket } from 'node:net';
import { connect, createServer, type SecureContextOptions } from 'node:tls';
import type { Address } from '@hearsay/common/address';
import { describe, expect, onTestFinished, test } from 'vitest';
import { until } from '../../../../test/kit/until.js';
import { makeCredentials } from '../../src/keys/credentials.js';
import {
  createForgedCertificate,
  createStolenCertificate,
  createTestCertificate,
  type TestCertificate,
} from '../keys/certificates.js';
import { connectClient, listenOnLoopback, openNode } from '../observed-node.js';

const credentials = await makeCredentials();
const validCertificate = await createTestCertificate('Ed25519');

/** Certificates that are refused from clients and servers, with the reason. */
const rejectedCertificates: [string, TestCertificate, string][] = [
  ['a certificate of another’s key', await createStolenCertificate(), 'certificate-forged'],
  ['a certificate whose signature is none', await createForgedCertificate(), 'certificate-forged'],
  [
    'a certificate that has run out',
    await createTestCertificate('Ed25519', [-3, -1]),
    'certificate-expired',
  ],
  [
    'a certificate for tomorrow',
    await createTestCertificate('Ed25519', [1, 3]),
    'certificate-not-yet-valid',
  ],
  ['an RSA key', await createTestCertificate('RSA'), 'certificate-unfit'],
  ['a key of another curve', await createTestCertificate('EC'), 'certificate-unfit'],
];

const handshakeFailureAlert = Buffer.from('15030300020228', 'hex');

/** Connects with Node's own TLS client. */
function connectTls(to: Address, options: SecureContextOptions): Socket {
  const socket = connect({ ...options, host: to.ip, port: to.port, rejectUnauthorized: false });
  onTestFinished(() => void socket.destroy());
  return socket.on('error', () => {});
}

describe('an encrypted connection', () => {
  test('opens on both sides with the other fingerprint, and comes from the listening IP', async () => {
    const others = await makeCredentials();
    const { runtime: listener, node: listenerNode } = await openNode(() => {}, {
      credentials: others,
    });
    const listen = { ip: '127.0.0.2', port: 0 };
    const { runtime, node } = await openNode(() => {}, { credentials, listen });
    runtime.dial(listener.listenAddress);
    await until(
      () => node.eventNames().includes('opened') && listenerNode.eventNames().includes('opened'),
    );
    const { fingerprint } = credentials;
    expect(node.received[1]).toMatchObject({ info: { fingerprint: others.fingerprint } });
    expect(listenerNode.received[1]).toMatchObject({
      info: { fingerprint, remote: { ip: listen.ip } },
    });
  });

  test('sends messages of one turn in one write', async () => {
    const { runtime: listener, node: listenerNode } = await openNode(() => {}, { credentials });
    const { runtime, node } = await openNode(() => {}, { credentials });
    const connection = runtime.dial(listener.listenAddress);
    await until(() => node.eventNames().includes('opened'));
    const pieces = Array.from({ length: 500 }, (_, index) => `${index}\n`);
    for (const piece of pieces) runtime.send(connection, Buffer.from(piece));
    await until(() => listenerNode.text() === pieces.join(''));
    expect(listenerNode.eventNames()).toEqual(['start', 'opened', 'bytesReceived']);
  });
});

describe('an incoming connection is refused if the client sends', () => {
  test.each([
    ...rejectedCertificates.map(
      ([what, certificate, reason]) =>
        [what, (to: Address) => connectTls(to, certificate), reason] as const,
    ),
    ['no certificate', (to: Address) => connectTls(to, {}), 'no-certificate'],
    [
      'TLS 1.2',
      (to: Address) => connectTls(to, { ...validCertificate, maxVersion: 'TLSv1.2' }),
      'old-tls',
    ],
    [
      'plain text',
      async (to: Address) => (await connectClient(to)).socket.write('127.0.0.1:6001\n'),
      'no-tls',
    ],
    [
      'the beginning of a handshake, and goes',
      async (to: Address) => (await connectClient(to)).socket.end('\x16\x03\x01'),
      'hung-up',
    ],
    ['nothing', connectClient, 'handshake-timed-out'],
    [
      'one byte after the other',
      async (to: Address) => {
        const { socket } = await connectClient(to);
        const timer = setInterval(() => socket.write('\x16'), 20);
        socket.on('close', () => clearInterval(timer));
      },
      /handshake-timed-out|no-tls/,
    ],
  ] as const)('%s', async (_, dial, reason) => {
    const { runtime, node } = await openNode(() => {}, { credentials, handshakeMs: 400 });
    const friend = connectTls(runtime.listenAddress, validCertificate);
    await until(() => node.eventNames().includes('opened'));
    await dial(runtime.listenAddress);
    await until(() => node.eventNames().includes('handshakeFailed'));
    friend.write('undisturbed');
    await until(() => node.text() === 'undisturbed');
    expect(node.eventNames()).toEqual(['start', 'opened', 'handshakeFailed', 'bytesReceived']);
    expect(node.received[2]).toEqual({
      kind: 'handshakeFailed',
      from: { ip: '127.0.0.1', port: expect.any(Number) },
      reason: expect.stringMatching(reason),
    });
  });
});

describe('dialing fails if the other side sends', () => {
  const encrypted = (options: SecureContextOptions) => () => createServer(options);
  test.each<[string, () => Server, string]>([
    ...rejectedCertificates.map(([what, certificate, reason]): [string, () => Server, string] => [
      what,
      encrypted(certificate),
      reason,
    ]),
    ['TLS 1.2', encrypted({ ...validCertificate, maxVersion: 'TLSv1.2' }), 'old-tls'],
    ['plain text', () => plainServer((socket) => socket.write('127.0.0.1:6001\n')), 'no-tls'],
    ['nothing, and hangs up', () => plainServer((socket) => socket.end()), 'hung-up'],
    ['an alert', () => plainServer((socket) => socket.end(handshakeFailureAlert)), 'tls-alert'],
    ['nothing', () => plainServer(() => {}), 'handshake-timed-out'],
  ])('%s', async (_, makeServer, reason) => {
    const server = makeServer();
    const received: unknown[] = [];
    server.on('secureConnection', (socket: Socket) => {
      socket.on('error', () => {}).on('data', (chunk) => received.push(`${chunk}`));
    });
    const { runtime, node } = await openNode(() => {}, { credentials, dialMs: 400 });
    const connection = runtime.dial(await listenOnLoopback(server));
    runtime.send(connection, Buffer.from('for a friend'));
    await until(() => node.eventNames().length > 1);
    expect(node.received.slice(1)).toEqual([{ kind: 'dialFailed', connection, reason }]);
    expect(received).toEqual([]);
  });
});

/** A server without TLS that answers the first bytes. */
function plainServer(answer: (socket: Socket) => void): Server {
  return createPlainServer((socket) => {
    socket.on('error', () => {}).once('data', () => answer(socket));
  });
}

test('beyond the limit of handshakes, the oldest is closed, and valid clients can connect', async () => {
  const bounds = { handshakesMax: 2, handshakeMs: 60_000 };
  const { runtime, node } = await openNode(() => {}, { credentials, ...bounds });
  const idle: Socket[] = [];
  while (idle.length < 5) idle.push((await connectClient(runtime.listenAddress)).socket);
  await until(() => node.eventNames().length === 4);
  const ports = idle.map((socket) => socket.localPort);
  connectTls(runtime.listenAddress, validCertificate);
  await until(() => node.eventNames().includes('opened'));
  const rejected = node.received.flatMap((event) =>
    event.kind === 'handshakeFailed' ? [[event.from.port, event.reason]] : [],
  );
  expect(rejected).toEqual(ports.slice(0, 4).map((port) => [port, 'handshake-timed-out']));
});

test('a handshake that is interrupted by stopListening produces no events', async () => {
  const { runtime, node } = await openNode(() => {}, { credentials, handshakesMax: 1 });
  const [first, second] = [
    await connectClient(runtime.listenAddress),
    await connectClient(runtime.listenAddress),
  ];
  await until(() => node.eventNames().includes('handshakeFailed'));
  const gone = new Promise((resolve) => second.socket.once('close', resolve));
  runtime.stopListening();
  second.socket.end();
  await gone;
  expect(first.received()).toBe('');
  expect(node.eventNames()).toEqual(['start', 'handshakeFailed']);
});

test('a client in plain text receives a short TLS alert', async () => {
  const { runtime } = await openNode(() => {}, { credentials });
  const { socket, received } = await connectClient(runtime.listenAddress);
  socket.write('127.0.0.1:6001\n');
  await until(() => received() !== '');
  expect(received().startsWith('\x15\x03')).toBe(true);
});

test('clients with incomplete handshakes do not block others', async () => {
  const limits = { handshakesMax: 2, handshakeMs: 60_000 };
  const { runtime, node } = await openNode(() => {}, { credentials, ...limits });
  const stopped = await Promise.all([
    connectClient(runtime.listenAddress),
    connectClient(runtime.listenAddress),
  ]);
  for (const { socket } of stopped) socket.write(Buffer.from('1603010200', 'hex'));
  // A successful connection shows that the handshakes were handled; the first one was closed for
  // it.
  connectTls(runtime.listenAddress, validCertificate);
  await until(() => node.eventNames().includes('opened'));
  connectTls(runtime.listenAddress, validCertificate);
  await until(() => node.eventNames().filter((event) => event === 'opened').length === 2);
});
