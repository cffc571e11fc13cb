/** Which nodes end when their terminal is closed or their parent process ends. */
import { describe, expect, onTestFinished, test } from 'vitest';
import { until } from '../../../test/kit/until.js';
import { isAlive } from '../src/system/processes.js';
import {
  canOpenTerminal,
  inTerminal,
  logOf,
  type SpawnedNode,
  spawnNode,
  untilStarted,
} from './spawned-node.js';
import type { Behaviour } from './spawned-node-main.js';

test.each(['SIGHUP', 'SIGUSR1'] as const)(
  'without a terminal (nohup, systemd) a node ignores %s',
  async (signal) => {
    const node = spawnNode('idle');
    await untilStarted(node);
    node.child.kill(signal);
    node.child.kill('SIGTERM');
    expect(await node.ended).toBe(0);
    expect(logOf(node)).toMatch(/ stopped reason=SIGTERM\n$/);
    expect(node.err()).toBe('');
  },
);

test.runIf(canOpenTerminal).each([
  ['', ''],
  [', also with its output in a file,', ' >/dev/null 2>&1'],
])('a node%s ends when its terminal is closed', async (_, redirection) => {
  const node = spawnNode('idle', {
    wrapCommand: (command) => inTerminal(`${command}${redirection}`),
  });
  await untilStarted(node);
  node.child.kill('SIGKILL');
  await until(() => / stopped reason=SIGHUP\n$/.test(logOf(node)));
});

describe('a node that npx started', () => {
  /**
   * Runs the node as npx does: as a child of a shell, which waits for it or does something else.
   */
  function runBehindShell(behaviour: Behaviour, script: string, then = 'wait'): SpawnedNode {
    const node = spawnNode(behaviour, {
      quiet: true,
      wrapCommand: (command) => [
        ...(canOpenTerminal ? (['setsid', 'sh'] as const) : (['sh'] as const)),
        ...['-c', `export npm_lifecycle_script="${script}"; (${command}) & echo $!; ${then}`],
      ],
    });
    onTestFinished(() => {
      const pid = Number(node.out());
      if (isAlive(pid)) process.kill(pid, 'SIGKILL');
    });
    return node;
  }

  /** Waits for more records of a node with the behaviour `chatter`. */
  async function untilWoken(node: SpawnedNode, times: number): Promise<void> {
    const count = () => logOf(node).split('reason=woken bytes=1 ').length;
    const before = count();
    await until(() => count() > before + times);
  }

  test.each(["'peer'", 'peer --port 6001'])(
    'as %s ends with its parent process',
    async (script) => {
      const node = runBehindShell('idle', script);
      await untilStarted(node);
      node.child.kill('SIGTERM');
      await until(() => / stopped reason=parent-ended\n$/.test(logOf(node)));
    },
  );

  test.runIf(canOpenTerminal)('also ends if its parent ended before it started', async () => {
    const node = runBehindShell('idle', 'peer', 'exit');
    await until(() => / stopped reason=parent-ended\n$/.test(logOf(node)));
  });

  test.each([
    ['keeps running if a closed terminal ended its parent (nohup)', "'peer'", ['SIGHUP'] as const],
    ['in the background (&) keeps running without its parent', 'seed & peer &', []],
  ])('%s', async (_, script, signals) => {
    const node = runBehindShell('chatter', script);
    await untilStarted(node);
    const pid = Number(node.out());
    for (const signal of signals) process.kill(pid, signal);
    node.child.kill('SIGTERM');
    await node.ended;
    await untilWoken(node, 200);
    process.kill(pid, 'SIGTERM');
    await until(() => / stopped reason=SIGTERM\n$/.test(logOf(node)));
  });
});
