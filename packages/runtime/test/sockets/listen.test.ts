import { createServer } from 'node:net';
import { describe, expect, onTestFinished, test } from 'vitest';
import { until } from '../../../../test/kit/until.js';
import { describeListenErrors, listen } from '../../src/sockets/listen.js';
import { dialFailureOf, socketIp, sourceIp } from '../../src/sockets/socket-address.js';
import { listenOnLoopback, openNode } from '../observed-node.js';

describe('listening', () => {
  test('the first available address is used, and port 0 chooses a free one', async () => {
    const taken = await listenOnLoopback(createServer());
    const elsewhere = { ip: '192.0.2.1', port: taken.port };
    const free = { ip: '127.0.0.1', port: 0 };
    const found = await listen([taken, elsewhere, free]);
    if (!found.ok) throw new Error('not found');
    onTestFinished(() => void found.value.server.close());
    expect(found.value.listenAddress).toEqual({ ip: '127.0.0.1', port: expect.any(Number) });
    expect(found.value.listenAddress.port).not.toBe(taken.port);
  });

  test('a client that cannot be accepted does not end the server', async () => {
    const found = await listen([{ ip: '127.0.0.1', port: 0 }]);
    if (!found.ok) throw new Error('not found');
    onTestFinished(() => void found.value.server.close());
    found.value.server.emit('error', Object.assign(new Error('accept'), { code: 'EMFILE' }));
    expect(found.value.server.listening).toBe(true);
  });

  test('if no address is available, one line contains all reasons and a fix', async () => {
    const taken = await listenOnLoopback(createServer());
    const found = await listen([taken, { ip: '192.0.2.1', port: 5001 }]);
    if (found.ok) throw new Error('found');
    expect(found.error.map(({ code }) => code)).toEqual(['EADDRINUSE', 'EADDRNOTAVAIL']);
    expect(describeListenErrors(found.error)).toBe(
      `cannot listen: 127.0.0.1:${taken.port} is in use by another program, ` +
        '192.0.2.1:5001 is not an address of this machine; ' +
        'choose another port with --port, or stop the program that uses it',
    );
  });

  test.each([
    ['EADDRNOTAVAIL', 'not an address of this machine', '--host'],
    ['EINVAL', 'link-local', '--host'],
    ['EACCES', 'more permissions', 'from 1024'],
    ['EPERM', 'more permissions', 'from 1024'],
    ['ENOTSUP', 'failed (ENOTSUP)', 'another port'],
  ])('%s has its own cause and fix', (code, cause, fix) => {
    const line = describeListenErrors([{ address: { ip: '127.0.0.1', port: 80 }, code }]);
    expect(line.split('; ')).toEqual([
      expect.stringContaining(cause),
      expect.stringContaining(fix),
    ]);
  });
});

describe('socket addresses and errors', () => {
  test('IPv4-mapped addresses become IPv4, and interfaces are removed', () => {
    expect(socketIp('::ffff:10.0.0.7')).toBe('10.0.0.7');
    expect(socketIp('::FFFF:10.0.0.7')).toBe('10.0.0.7');
    expect(socketIp('fe80::1%eth0')).toBe('fe80::1');
    expect(socketIp('10.0.0.7')).toBe('10.0.0.7');
  });

  test('outgoing connections use the listening IP, unless it is a wildcard or of another family', () => {
    expect(sourceIp('127.0.0.2', { ip: '127.0.0.1', port: 1 })).toBe('127.0.0.2');
    expect(sourceIp('10.0.0.7', { ip: '10.0.0.8', port: 1 })).toBe('10.0.0.7');
    expect(sourceIp('fd00::7', { ip: 'fd00::8', port: 1 })).toBe('fd00::7');
    expect(sourceIp('0.0.0.0', { ip: '127.0.0.1', port: 1 })).toBeUndefined();
    expect(sourceIp('::', { ip: '::1', port: 1 })).toBeUndefined();
    expect(sourceIp('127.0.0.1', { ip: '::1', port: 1 })).toBeUndefined();
  });

  test('outgoing connections are not bound to an IP that the system uses anyway', () => {
    expect(sourceIp('127.0.0.1', { ip: '127.0.0.1', port: 1 })).toBeUndefined();
    expect(sourceIp('::1', { ip: '::1', port: 1 })).toBeUndefined();
    // Linux would use 127.0.0.1 here.
    expect(sourceIp('127.0.0.2', { ip: '127.0.0.2', port: 1 })).toBe('127.0.0.2');
  });

  test.each([
    ['127.0.0.1', '127.0.0.1'],
    ['::1', '::1'],
    ['127.0.0.2', '127.0.0.1'],
    ['127.0.0.2', '127.0.0.2'],
    ['127.0.0.1', '127.0.0.2'],
  ])('a node that listens on %s and dials %s is seen with its listening IP', async (ip, to) => {
    const { runtime: callee, node: hearer } = await openNode(() => {}, {
      listen: { ip: to, port: 0 },
    });
    const { runtime } = await openNode(() => {}, { listen: { ip, port: 0 } });
    runtime.dial(callee.listenAddress);
    await until(() => hearer.eventNames().includes('opened'));
    expect(hearer.received[1]).toMatchObject({ info: { remote: { ip } } });
  });

  test.each([
    ['ECONNREFUSED', 'refused'],
    ['ETIMEDOUT', 'timed-out'],
    ['EHOSTUNREACH', 'unreachable'],
    ['ENETUNREACH', 'unreachable'],
    ['EMFILE', 'no-resources'],
    ['EADDRNOTAVAIL', 'no-resources'],
    [undefined, 'unreachable'],
  ])('%s is %s', (code, reason) => {
    expect(dialFailureOf(code)).toBe(reason);
  });
});
