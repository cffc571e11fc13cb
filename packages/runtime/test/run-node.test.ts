import { existsSync, readdirSync, symlinkSync } from 'node:fs';
import { createServer } from 'node:net';
import { join } from 'node:path';
import { parseLogLine } from '@hearsay/common/log/log-line';
import { describe, expect, test } from 'vitest';
import { scratchFolder } from '../../../test/kit/folders.js';
import { until } from '../../../test/kit/until.js';
import { connectClient, listenOnLoopback } from './observed-node.js';
import {
  canOpenTerminal,
  inTerminal,
  logOf,
  patientLimits,
  spawnNode,
  untilStarted,
} from './spawned-node.js';

describe('a node as a process', () => {
  test.each(['SIGINT', 'SIGTERM'] as const)(
    'on %s writes its last records and exits with 0',
    async (signal) => {
      const node = spawnNode('idle', { limits: patientLimits });
      await untilStarted(node);
      node.child.kill(signal);
      expect(await node.ended).toBe(0);
      const lines = logOf(node).trimEnd().split('\n');
      expect(lines).toHaveLength(5_002);
      const last = parseLogLine(lines.at(-1) as string);
      expect(last.ok && last.value.record).toEqual({ event: 'stopped', reason: signal });
      expect(node.out()).toBe(logOf(node));
      expect(node.err()).toBe('');
    },
  );

  test('loses none of 100,000 records that it wrote just before it ended', async () => {
    const node = spawnNode('finish-after-burst', { quiet: true });
    expect(await node.ended).toBe(0);
    expect(logOf(node).trimEnd().split('\n')).toHaveLength(100_001);
    expect(node.out()).toBe('');
  });

  test('sends all waiting bytes before it ends', async () => {
    const node = spawnNode('farewell', { quiet: true, limits: patientLimits });
    const port = await untilStarted(node);
    const { socket, received } = await connectClient({ ip: '127.0.0.1', port });
    await new Promise((resolve) => socket.once('end', resolve));
    expect(received()).toHaveLength(20_000_000);
    expect(await node.ended).toBe(0);
  });

  test('that waits for its last bytes to be read ends at once on a second Ctrl-C', async () => {
    const node = spawnNode('farewell', { quiet: true, limits: patientLimits });
    const { socket } = await connectClient({ ip: '127.0.0.1', port: await untilStarted(node) });
    socket.pause();
    await until(() => socket.bytesRead > 0);
    node.child.kill('SIGTERM');
    node.child.kill('SIGINT');
    expect(await node.ended).toBe(130);
  });

  test.each([
    ['throw', 'thrown in start'],
    ['throw-later', 'thrown in wake'],
  ] as const)(
    'with a bug (%s) completes its log, prints the stack, and exits with 70',
    async (behaviour, message) => {
      const node = spawnNode(behaviour, { quiet: true });
      expect(await node.ended).toBe(70);
      expect(node.err()).toMatch(new RegExp(`^peer: this is a bug.*\nError: ${message}\n +at `));
      expect(logOf(node)).toContain(behaviour === 'throw' ? 'last-words' : 'bytes=100');
    },
  );

  test('with a bug loses none of the records that it wrote before', async () => {
    const node = spawnNode('throw', { quiet: true, limits: patientLimits });
    expect(await node.ended).toBe(70);
    const lines = logOf(node).trimEnd().split('\n').slice(1);
    expect(lines).toHaveLength(5_000);
    expect(lines.findIndex((line, index) => !line.includes(` bytes=${index + 1} `))).toBe(-1);
  });

  test('with a bug in the log code prints the stack, and exits with 70', async () => {
    const node = spawnNode('throw-in-log', { quiet: true });
    expect(await node.ended).toBe(70);
    expect(node.err()).toMatch(/^peer: this is a bug.*\nError: thrown in log\n +at /);
    expect(logOf(node)).toContain('last-words');
  });

  test('with a bug in its shutdown still completes its log', async () => {
    const node = spawnNode('throw-at-end', { quiet: true });
    await untilStarted(node);
    node.child.kill('SIGTERM');
    expect(await node.ended).toBe(70);
    expect(logOf(node)).toContain('stopped reason=SIGTERM');
  });

  test('whose port is taken says so in one line, exits with 2, and leaves the log alone', async () => {
    const first = spawnNode('idle', { quiet: true });
    const port = await untilStarted(first);
    const second = spawnNode('idle', { quiet: true, port, logDir: first.logDir });
    expect(await second.ended).toBe(2);
    expect(second.err()).toBe(
      `peer: cannot listen: 127.0.0.1:${port} is in use by another program; ` +
        'choose another port with --port, or stop the program that uses it\n',
    );
    expect(readdirSync(first.logDir)).toEqual([`peerlog_${port}.txt`]);
  });

  test('on a wildcard address says which option it needs, and exits with 2', async () => {
    const node = spawnNode('idle', { host: '0.0.0.0' });
    expect(await node.ended).toBe(2);
    expect(node.err()).toMatch(
      /^peer: other nodes cannot dial 0\.0\.0\.0: .*--advertise IP:PORT.*\n$/,
    );
  });

  test('keeps running when the reader of its output has ended (`peer | head`)', async () => {
    const node = spawnNode('chatter');
    await until(() => node.out().includes('woken'));
    node.child.stdout.destroy();
    const lengthBefore = logOf(node).length;
    await until(() => logOf(node).length > lengthBefore + 100_000);
    node.child.kill('SIGTERM');
    expect(await node.ended).toBe(0);
    expect(node.err()).toBe('');
    expect(logOf(node)).toContain('stopped reason=SIGTERM');
  });

  test.runIf(existsSync('/dev/full'))('on a full disk warns once, and keeps running', async () => {
    const logDir = scratchFolder();
    const port = (await listenOnLoopback(createServer())).port;
    // The port is in use on 127.0.0.1 until the test ends, and free on 127.0.0.2.
    symlinkSync('/dev/full', join(logDir, `peerlog_${port}.txt`));
    const node = spawnNode('chatter', { host: '127.0.0.2', port, logDir });
    await until(() => node.out().split('woken').length > 2_000);
    node.child.kill('SIGTERM');
    expect(await node.ended).toBe(0);
    expect(node.err()).toMatch(/^peer: cannot write the log file .*ENOSPC.*will retry\n$/);
    expect(node.out()).toContain('stopped reason=SIGTERM');
  });

  test('that can open no more files closes new connections, and keeps the others', async () => {
    const node = spawnNode('idle', {
      quiet: true,
      wrapCommand: (command) => ['sh', '-c', `ulimit -n 48; ${command}`],
    });
    const port = await untilStarted(node);
    const callers: Awaited<ReturnType<typeof connectClient>>[] = [];
    for (let i = 0; i < 60; i += 1) callers.push(await connectClient({ ip: '127.0.0.1', port }));
    await until(() => callers.some(({ socket }) => socket.closed || socket.readableEnded));
    expect(callers.some(({ socket }) => !socket.closed && !socket.readableEnded)).toBe(true);
    node.child.kill('SIGTERM');
    expect(await node.ended).toBe(0);
    expect(node.err()).toBe('');
  });

  test('does not read standard input unless it is a terminal', async () => {
    const node = spawnNode('idle', { quiet: true });
    await untilStarted(node);
    node.child.stdin.end('hello\n');
    node.child.kill('SIGTERM');
    expect(await node.ended).toBe(0);
    expect(logOf(node)).not.toContain('typed');
    expect(logOf(node)).toContain('stopped reason=SIGTERM');
  });

  test.runIf(canOpenTerminal)('in a terminal answers typed lines, and ends on Ctrl-C', async () => {
    const node = spawnNode('idle', {
      quiet: true,
      wrapCommand: inTerminal,
    });
    await untilStarted(node);
    await until(() => node.out().includes('> '));
    node.child.stdin.write('hello\r');
    await until(() => node.out().includes('you typed hello\r\n'));
    node.child.stdin.write('half a line\u0003');
    expect(await node.ended).toBe(0);
    expect(logOf(node)).toContain('reason="typed hello"');
    expect(logOf(node)).not.toContain('half');
    expect(logOf(node)).toContain('stopped reason=SIGINT');
  });
});
