/** The order and the time slices in which the code of the program runs. */
import { expect, test } from 'vitest';
import { Inbox, type Received } from '../src/inbox.js';
import { realEnvironment } from '../src/real-environment.js';

/** An inbox whose clock only the test moves. `deferred` counts its turns of the event loop. */
function setUp() {
  const state = { nowMs: 0, deferred: 0 };
  const { add } = new Inbox({
    ...realEnvironment,
    monotonicMs: () => state.nowMs,
    defer: (callback) => {
      state.deferred += 1;
      setImmediate(callback);
    },
  });
  return { state, add, drained: () => new Promise<void>((resolve) => add(resolve)) };
}

test('quick callbacks cost no turn, and the promises of each run before the next', async () => {
  const { state, add, drained } = setUp();
  const order: string[] = [];
  for (const name of ['a', 'b']) {
    add(async () => {
      order.push(name);
      for (let step = 0; step < 20; step += 1) await null;
      order.push(`${name} goes on`);
    });
  }
  await drained();
  expect(order).toEqual(['a', 'a goes on', 'b', 'b goes on']);
  expect(state.deferred).toBe(0);
});

test('the event loop goes on between slow callbacks', async () => {
  const { state, add, drained } = setUp();
  const order: string[] = [];
  for (const name of ['a', 'b']) {
    add(() => {
      state.nowMs += 10;
      order.push(name);
      setImmediate(() => order.push('turn'));
    });
  }
  await drained();
  expect(order).toEqual(['a', 'turn', 'b', 'turn']);
});

test('a loop that awaits two inboxes in turn does not starve the event loop', async () => {
  const [first, second] = [setUp(), setUp()];
  let [hasTurned, rounds] = [false, 0];
  setImmediate(() => (hasTurned = true));
  for (; !hasTurned && rounds < 1_000; rounds += 1) await first.drained().then(second.drained);
  expect(rounds).toBeLessThan(1_000);
});

test.each(['follows', 'reads'] as const)(
  'messages that suddenly become slow end the slice soon, if the next one %s',
  async (next) => {
    let [nowMs, count] = [0, 0];
    const inbox = new Inbox({ ...realEnvironment, monotonicMs: () => nowMs });
    const handle = () => (nowMs += ++count > 20 ? 10 : 0);
    inbox.onMessage = () => {
      handle();
      queueMicrotask(() => {
        while (inbox.read(() => true, undefined)) handle();
      });
      return next;
    };
    for (let index = 0; index < 10; index += 1)
      inbox.add({ run: { messages: Array(10) }, next: 0 } as Received);
    await new Promise((resolve) => setImmediate(resolve));
    expect(count).toBeGreaterThan(20);
    expect(count).toBeLessThanOrEqual(26);
  },
);
