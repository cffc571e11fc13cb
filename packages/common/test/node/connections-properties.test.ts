/** Guarantees for any sequence of events. */
import * as fc from 'fast-check';
import { expect, test } from 'vitest';
import type { Connection } from '../../src/node/connections.js';
import { toAddress } from '../addresses.js';
import { ConnectionsHarness, RecordingHandler } from './connections-harness.js';
import { outgoingInfo } from './fake-runtime.js';

const connectionsMax = 4;

class TrackedConnection {
  readonly acceptedTexts: string[] = [];
  closeCount = 0;
  isOpen: boolean;
  isRetained = false;
  isClosedByHandler = false;

  constructor(readonly connection: Connection) {
    this.isOpen = connection.direction === 'in';
    const handler = new RecordingHandler();
    handler.ended = () => {};
    handler.onClosed = () => {
      this.closeCount += 1;
    };
    connection.handler = handler;
  }

  get isClosed(): boolean {
    return this.closeCount > 0 || this.isClosedByHandler;
  }
}

class RandomHarness extends ConnectionsHarness {
  readonly tracked: TrackedConnection[] = [];
  private numbers = 0;

  constructor() {
    super({ connectionsMax, sendQueueBytesMax: 12, firstBytesMs: 100, unidentifiedSilenceMs: 200 });
    this.initialHandler.onMessage = (connection) =>
      this.tracked.push(new TrackedConnection(connection));
  }

  /** Does nothing if the action is not possible for the connection. */
  perform(action: keyof typeof testActions, index: number, size: number): void {
    const { openConnections } = this;
    const tracked = openConnections[index % Math.max(openConnections.length, 1)];
    if (action === 'accept') this.acceptAndReceive();
    else if (action === 'dial')
      this.track(this.connections.dial(toAddress('127.0.0.1:6001'), new RecordingHandler()));
    else if (action === 'pass') this.advance(5 * size);
    else if (tracked !== undefined) testActions[action](this, tracked, size);
  }

  get openConnections(): TrackedConnection[] {
    return this.tracked.filter(({ isClosed }) => !isClosed);
  }

  track(connection: Connection): void {
    this.tracked.push(new TrackedConnection(connection));
  }

  /** The numbers show the order in which messages arrive. */
  sendNext(tracked: TrackedConnection): void {
    this.numbers += 1;
    const text = `${this.numbers};`;
    if (this.connections.send(tracked.connection, text)) tracked.acceptedTexts.push(text);
  }
}

const testActions = {
  accept: () => {},
  dial: () => {},
  pass: () => {},
  opens: ({ connections }: RandomHarness, tracked: TrackedConnection) => {
    if (!tracked.isOpen) connections.opened(tracked.connection.id, outgoingInfo);
    tracked.isOpen = true;
  },
  fails: ({ connections }: RandomHarness, tracked: TrackedConnection) => {
    if (!tracked.isOpen) connections.dialFailed(tracked.connection.id, 'refused');
  },
  speaks: (harness: RandomHarness, tracked: TrackedConnection, size: number) => {
    if (tracked.isOpen)
      harness.receive(tracked.connection.id, 'x'.repeat(size).concat('\n'.repeat(size % 2)));
  },
  ends: ({ connections }: RandomHarness, tracked: TrackedConnection) => {
    if (tracked.isOpen) connections.ended(tracked.connection.id);
  },
  closes: ({ connections }: RandomHarness, tracked: TrackedConnection) => {
    if (tracked.isOpen) connections.closed(tracked.connection.id);
  },
  fills: ({ runtime }: RandomHarness, tracked: TrackedConnection) => {
    runtime.fullConnections.add(tracked.connection.id);
  },
  drains: ({ runtime, connections }: RandomHarness, tracked: TrackedConnection) => {
    if (runtime.fullConnections.delete(tracked.connection.id))
      connections.drained(tracked.connection.id);
  },
  isSent: (harness: RandomHarness, tracked: TrackedConnection) => harness.sendNext(tracked),
  isKept: ({ connections }: RandomHarness, tracked: TrackedConnection) => {
    connections.retain(tracked.connection);
    tracked.isRetained = true;
  },
  isClosed: ({ connections }: RandomHarness, tracked: TrackedConnection) => {
    connections.close(tracked.connection);
    tracked.isClosedByHandler = true;
  },
};

const testActionNames = Object.keys(testActions) as (keyof typeof testActions)[];
const anyActions = fc.array(
  fc.tuple(fc.constantFrom(...testActionNames), fc.nat({ max: 5 }), fc.nat({ max: 40 })),
  { size: 'max', maxLength: 150 },
);

test('a handler is notified of the end once, or never if it has closed the connection itself', {
  tags: 'slow',
}, async () => {
  await fc.assert(
    fc.property(anyActions, (steps) => {
      const harness = new RandomHarness();
      for (const [action, index, size] of steps) harness.perform(action, index, size);
      for (const { connection, closeCount, isClosedByHandler } of harness.tracked) {
        const { lostMessages } = harness.connections;
        const stands =
          harness.connections.send(connection, '') ||
          harness.connections.lostMessages > lostMessages;
        expect(closeCount).toBe(stands || isClosedByHandler ? 0 : 1);
      }
    }),
  );
});

test('only dialing exceeds the limit, and only if all connections are retained', {
  tags: 'slow',
}, async () => {
  await fc.assert(
    fc.property(anyActions, (steps) => {
      const harness = new RandomHarness();
      for (const [action, index, size] of steps) {
        const before = harness.openConnections;
        harness.perform(action, index, size);
        expect(harness.connections.count).toBe(harness.openConnections.length);
        if (harness.connections.count <= Math.max(connectionsMax, before.length)) continue;
        expect(action).toBe('dial');
        expect(
          before.every(
            ({ isRetained, connection }) => isRetained || connection.direction === 'out',
          ),
        ).toBe(true);
      }
    }),
  );
});

test('accepted messages are sent once and in order, and completely unless the connection breaks', async () => {
  await fc.assert(
    fc.property(anyActions, (steps) => {
      const harness = new RandomHarness();
      for (const [action, index, size] of steps) harness.perform(action, index, size);
      harness.connections.closeAll();
      for (const { connection, closeCount, acceptedTexts } of harness.tracked) {
        const sent = harness.runtime.sentTo(connection.id).join('').replaceAll('\n', '');
        if (closeCount === 0) expect(sent).toBe(acceptedTexts.join(''));
        else expect(acceptedTexts.join('').startsWith(sent)).toBe(true);
      }
    }),
  );
});
