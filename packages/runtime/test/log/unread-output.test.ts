/** A node whose output is not read keeps running in bounded memory, answers others, and ends. */
import { spawnSync } from 'node:child_process';
import { readFileSync, statSync, writeFileSync } from 'node:fs';
import { createServer } from 'node:net';
import { join } from 'node:path';
import { LIMITS } from '@hearsay/common/limits';
import { describe, expect, test } from 'vitest';
import { scratchFolder } from '../../../../test/kit/folders.js';
import { until } from '../../../../test/kit/until.js';
import { connectClient, listenOnLoopback } from '../observed-node.js';
import {
  canOpenTerminal,
  countLines,
  inTerminal,
  logOf,
  patientLimits,
  type SpawnedNode,
  spawnNode,
  untilStarted,
} from '../spawned-node.js';

/** Filled within a second; still more than the last lines of a node. */
const limits = { outputQueueBytesMax: 2_000_000 };

function logBytes({ logDir }: SpawnedNode, port: number, role = 'peer'): number {
  return statSync(join(logDir, `${role}log_${port}.txt`)).size;
}

/** Waits until the node echoes a message. */
async function untilAnswered(port: number): Promise<void> {
  const { socket, received } = await connectClient({ ip: '127.0.0.1', port });
  socket.write('are you there?');
  await until(() => received() === 'are you there?');
}

describe('a node that prints into a pipe that is not read (`peer | less`)', () => {
  test('warns once, keeps running, answers others, and ends on SIGTERM', async () => {
    const node = spawnNode('flood', { unread: true, limits });
    const port = await untilStarted(node);
    await until(() => node.err() !== '');
    const before = logBytes(node, port);
    await until(() => logBytes(node, port) > before + 1_000_000);
    await untilAnswered(port);
    node.child.kill('SIGTERM');
    expect(await node.ended).toBe(0);
    expect(node.err()).toBe(
      'peer: the output is read too slowly or not at all: lines are omitted\n',
    );
    expect(logOf(node)).toContain('stopped reason=SIGTERM');
  });

  test('outputQueueBytesMax: keeps as many lines for the screen, and the log file has all', async () => {
    const node = spawnNode('chatter', { unread: true, limits: { ...limits, ...patientLimits } });
    await until(() => node.err() !== '');
    node.read();
    await until(() => node.out().includes(' left-out '));
    node.child.kill('SIGTERM');
    expect(await node.ended).toBe(0);
    await until(() => node.out().includes('stopped reason=SIGTERM'));
    const all = countLines(logOf(node));
    const shown = countLines(node.out());
    expect(all.missing).toBe(0);
    expect(shown.missing).toBeGreaterThan(0);
    expect(shown.there + shown.missing).toBe(all.there);
    const [kept = ''] = node.out().split(' left-out ');
    expect(kept.length).toBeGreaterThan(limits.outputQueueBytesMax);
    expect(kept.length).toBeLessThan(2 * limits.outputQueueBytesMax);
  });

  test('logFlushMs: the node waits as long for its last lines to be read, then ends', async () => {
    const node = spawnNode('chatter', { unread: true, limits });
    await until(() => node.err() !== '');
    const startMs = performance.now();
    node.child.kill('SIGTERM');
    expect(await node.ended).toBe(0);
    // Timers may fire a millisecond early.
    expect(performance.now() - startMs).toBeGreaterThanOrEqual(LIMITS.logFlushMs - 1);
    // Node reads the rest of a child's pipe when the child has ended.
    await until(() => node.child.stdout.readableEnded);
    expect(node.out()).not.toContain('stopped reason=SIGTERM');
    expect(logOf(node)).toContain('stopped reason=SIGTERM');
  });

  test('still prints the stack of a bug, and exits with 70', async () => {
    const node = spawnNode('flood-and-throw', { unread: true, limits });
    expect(await node.ended).toBe(70);
    expect(node.err()).toContain('Error: thrown in wake\n');
  });
});

describe('a node whose log file is a pipe', () => {
  async function withPipe(): Promise<{ host: string; port: number; logDir: string; path: string }> {
    // The port is in use on 127.0.0.1 until the test ends, and free on 127.0.0.2.
    const { port } = await listenOnLoopback(createServer());
    const logDir = scratchFolder();
    const path = join(logDir, `peerlog_${port}.txt`);
    spawnSync('mkfifo', [path]);
    return { host: '127.0.0.2', port, logDir, path };
  }
  const hasPipes = process.platform === 'linux';

  test.runIf(hasPipes)('that is not read keeps running, and ends on SIGTERM', async () => {
    const { path, ...place } = await withPipe();
    const node = spawnNode('chatter', place);
    await until(() => node.out().split('woken').length > 2_000);
    node.child.kill('SIGTERM');
    expect(await node.ended).toBe(0);
    expect(node.err()).toBe('');
    expect(node.out()).toContain('stopped reason=SIGTERM');
  });
});

describe('a node in a terminal', () => {
  test.runIf(canOpenTerminal)(
    'that is paused (Ctrl-S) keeps running, answers others, and ends on SIGTERM',
    async () => {
      const logDir = scratchFolder();
      const pidFile = join(logDir, 'process');
      const node = spawnNode('chatter', {
        role: 'seed',
        logDir,
        wrapCommand: (command) => inTerminal(`echo $$ > ${pidFile}; ${command}`),
      });
      const port = await untilStarted(node);
      node.child.stdin.write('\u0013');
      // A terminal buffers some kilobytes; after that, a blocking write would stop the node.
      const before = logBytes(node, port, 'seed');
      await until(() => logBytes(node, port, 'seed') > before + 1_000_000);
      await untilAnswered(port);
      expect(node.out().length).toBeLessThan(logOf(node).length);
      process.kill(Number(readFileSync(pidFile, 'utf8')), 'SIGTERM');
      expect(await node.ended).toBe(0);
      expect(logOf(node)).toContain('stopped reason=SIGTERM');
    },
  );

  test.runIf(canOpenTerminal)(
    'ends on Ctrl-C although a page of text was pasted that it does not read',
    async () => {
      const node = spawnNode('idle', { role: 'seed', quiet: true, wrapCommand: inTerminal });
      await untilStarted(node);
      node.child.stdin.write('a line that was pasted\n'.repeat(1_000));
      node.child.stdin.write('\u0003');
      expect(await node.ended).toBe(0);
      expect(logOf(node)).toContain('stopped reason=SIGINT');
    },
  );

  test.runIf(canOpenTerminal)(
    'reads no keys if another program shows its output (`seed | less`)',
    async () => {
      const typeAt = async (behind: string) => {
        const node = spawnNode('idle', {
          role: 'seed',
          quiet: true,
          wrapCommand: (command) => inTerminal(`sh -c '${command}'${behind}`),
        });
        const port = await untilStarted(node);
        node.child.stdin.write('a key\n');
        // After the terminal's echo, a node that reads keys has them by the time that it answers.
        await until(() => node.out().includes('a key'));
        await untilAnswered(port);
        return node;
      };
      const alone = await typeAt('');
      await until(() => alone.out().includes('you typed a key'));

      const signal = join(scratchFolder(), 'signal');
      spawnSync('mkfifo', [signal]);
      const piped = await typeAt(` | (cat ${signal}; sed "s/^/less got /" /dev/tty)`);
      writeFileSync(signal, '');
      await until(() => piped.out().includes('less got a key'));
      expect(logOf(piped)).not.toContain('typed');
    },
  );
});
