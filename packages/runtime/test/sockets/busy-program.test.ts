/** The program around a node works between the poll of the sockets and the node's wake. */
import { setImmediate as nextTurn } from 'node:timers/promises';
import { LIMITS } from '@hearsay/common/limits';
import { BaseNode } from '@hearsay/common/node/base-node';
import type { Runtime } from '@hearsay/common/node/runtime';
import { expect, onTestFinished, test } from 'vitest';
import { until } from '../../../../test/kit/until.js';
import { openSocketRuntime } from '../../src/sockets/socket-runtime.js';
import { busyWait, connectClient } from '../observed-node.js';

class WaitingNode extends BaseNode {
  readonly events: string[] = [];
  readonly tick = this.timers.create(() => this.events.push('tick'));
  readonly deadline = this.timers.create(() => this.events.push('deadline'));

  constructor(runtime: Runtime) {
    super(runtime, LIMITS, 10, Number.POSITIVE_INFINITY);
  }

  protected onMessage(_: unknown, text: string): void {
    this.events.push(text);
    // An answer that takes this long makes the reader schedule a turn.
    if (text === 'answer') busyWait(2);
  }

  protected onStart(): void {}
  protected resetAfterPause(): void {}
  protected onInputLine(): void {}
  protected onStop(): void {}
}

test('a deadline that passes during that work fires one turn later, after the answer', async () => {
  let node!: WaitingNode;
  const makeNode = (runtime: Runtime) => (node = new WaitingNode(runtime));
  const options = { makeNode, log: { record() {} }, print() {}, onExit() {}, limits: {} };
  const opened = await openSocketRuntime({ ip: '127.0.0.1', port: 0 }, options);
  if (!opened.ok) throw new Error(JSON.stringify(opened.error));
  onTestFinished(() => opened.value.destroy());
  const { socket } = await connectClient(opened.value.listenAddress);
  socket.setNoDelay().write('hello\n');
  await until(() => node.events.includes('hello'));

  await nextTurn();
  node.tick.after(20);
  busyWait(40);
  // This turn begins the wake for the tick, which comes only after the program's own immediate.
  await nextTurn();
  node.deadline.after(5);
  socket.write('answer\n');
  busyWait(40);
  for (let turns = 0; turns < 2; turns += 1) await nextTurn();
  expect(node.events).toEqual(['hello', 'tick', 'answer', 'deadline']);
});
