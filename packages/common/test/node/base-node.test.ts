import { describe, expect, test } from 'vitest';
import { LIMITS } from '../../src/limits.js';
import { BaseNode } from '../../src/node/base-node.js';
import type { Connection } from '../../src/node/connections.js';
import { toAddress } from '../addresses.js';
import { RecordingHandler } from './connections-harness.js';
import { FakeRuntime, incomingInfo, outgoingInfo } from './fake-runtime.js';

const lateWakeMs = 1_000;

/** Records its calls and does nothing else. */
class IdleNode extends BaseNode {
  readonly calls: string[] = [];
  readonly timer = this.timers.create((nowMs) => this.calls.push(`rang at ${nowMs}`));

  constructor(runtime: FakeRuntime) {
    super(runtime, LIMITS, 10, lateWakeMs);
  }

  protected onStart(): void {
    this.calls.push('begins');
    this.timer.set(100);
  }

  protected onMessage(connection: Connection, text: string): void {
    this.calls.push(text);
    this.connections.send(connection, 'heard');
  }

  protected resetAfterPause(nowMs: number): void {
    this.calls.push(`woke late at ${nowMs}`);
  }

  protected onInputLine(line: string): void {
    this.calls.push(`typed ${line}`);
    this.timer.set(50);
  }

  protected onStop(reason: string): void {
    this.calls.push(`stops: ${reason}`);
  }

  dial(handler: RecordingHandler): Connection {
    return this.connections.dial(toAddress('127.0.0.1:6001'), handler);
  }

  send(connection: Connection, text: string): boolean {
    return this.connections.send(connection, text);
  }

  drop(): void {
    this.log.recordDropped('r', 't', 'f', 1);
  }
}

function startedNode(): { runtime: FakeRuntime; node: IdleNode } {
  const runtime = new FakeRuntime();
  const node = new IdleNode(runtime);
  node.start();
  return { runtime, node };
}

function wakeAt(runtime: FakeRuntime, node: IdleNode, nowMs: number): void {
  runtime.nowMs = nowMs;
  node.wake();
}

describe('a node requests one wake', () => {
  test('for its next timer, and only if that time has changed', () => {
    const { runtime, node } = startedNode();
    expect([node.calls, runtime.wakeRequests]).toEqual([['begins'], [100]]);
    const id = runtime.acceptConnection();
    node.opened(id, incomingInfo(id));
    node.bytesReceived(id, Buffer.from('hello\n'));
    node.drained(id);
    expect(runtime.wakeRequests).toEqual([100]);
    node.lineEntered('sooner');
    expect(runtime.wakeRequests).toEqual([100, 50]);
  });

  test('after each kind of event that can set a timer', () => {
    const { runtime, node } = startedNode();
    wakeAt(runtime, node, 100);
    expect(node.calls.at(-1)).toBe('rang at 100');
    const id = runtime.acceptConnection();
    node.opened(id, incomingInfo(id));
    expect(runtime.wakeRequests.at(-1)).toBe(100 + LIMITS.firstBytesMs);
    node.bytesReceived(id, Buffer.from('127.0.0.1:6001'));
    expect(runtime.wakeRequests.at(-1)).toBe(100 + LIMITS.validTextSilenceMs);
    node.closed(id);
    expect(runtime.wakeRequests.at(-1)).toBe(100 + LIMITS.firstBytesMs);
    const owner = new RecordingHandler();
    owner.onClosed = () => node.timer.set(200);
    const { id: dialed } = node.dial(owner);
    node.dialFailed(dialed, 'refused');
    expect(runtime.wakeRequests.at(-1)).toBe(200);
  });

  test('for a timer that is set or cleared outside of any event', () => {
    const { runtime, node } = startedNode();
    node.timer.set(70);
    node.timer.clear();
    expect(runtime.wakeRequests).toEqual([100, 70, undefined]);
  });

  test('again after a wake that came too early', () => {
    const { runtime, node } = startedNode();
    wakeAt(runtime, node, 99);
    expect([node.calls, runtime.wakeRequests]).toEqual([['begins'], [100, 100]]);
    wakeAt(runtime, node, 100);
    expect(node.calls).toEqual(['begins', 'rang at 100']);
  });
});

describe('a late wake', () => {
  test.each([0, lateWakeMs - 1, lateWakeMs])('by %i ms is normal up to the limit', (byMs) => {
    const { runtime, node } = startedNode();
    wakeAt(runtime, node, 100 + byMs);
    expect(node.calls).toEqual(['begins', `rang at ${100 + byMs}`]);
    expect(runtime.records).toEqual([]);
  });

  test('beyond the limit is logged, and handled before timers fire', () => {
    const { runtime, node } = startedNode();
    wakeAt(runtime, node, 100 + lateWakeMs + 0.6);
    expect(node.calls).toEqual(['begins', 'woke late at 1100.6', 'rang at 1100.6']);
    expect(runtime.records).toEqual([{ event: 'woke-late', lateMs: 1_001 }]);
  });

  test('is reported once', () => {
    const { runtime, node } = startedNode();
    wakeAt(runtime, node, 100_000);
    node.timer.set(100_100);
    node.lineEntered('');
    node.timer.set(100_100);
    node.drained(0);
    wakeAt(runtime, node, 100_100);
    expect(runtime.records).toHaveLength(1);
  });

  test('is not reported if no wake was requested', () => {
    const runtime = new FakeRuntime();
    const node = new IdleNode(runtime);
    wakeAt(runtime, node, 100_000);
    expect([node.calls, runtime.records]).toEqual([[], []]);
  });
});

describe('events of the runtime', () => {
  test('incoming messages are received and answered', () => {
    const { runtime, node } = startedNode();
    const id = runtime.acceptConnection();
    node.opened(id, incomingInfo(id));
    node.bytesReceived(id, Buffer.from('hello\n'));
    expect([node.calls.at(-1), runtime.sentTo(id)]).toEqual(['hello', ['heard\n']]);
  });

  test('an unidentified client that has half-closed is closed after its answer', () => {
    const { runtime, node } = startedNode();
    const id = runtime.acceptConnection();
    node.opened(id, incomingInfo(id));
    node.bytesReceived(id, Buffer.from('hello'));
    node.ended(id);
    expect(runtime.calls.get(id)).toEqual(['sent heard', 'close']);
  });

  test('events of a dialed connection reach its handler', () => {
    const { runtime, node } = startedNode();
    const owner = new RecordingHandler();
    const connection = node.dial(owner);
    node.opened(connection.id, outgoingInfo);
    runtime.fullConnections.add(connection.id);
    for (const text of ['a', 'b']) node.send(connection, text);
    expect(runtime.sentTo(connection.id)).toEqual(['a']);
    runtime.fullConnections.clear();
    node.drained(connection.id);
    expect(runtime.sentTo(connection.id)).toEqual(['a', 'b']);
    node.bytesReceived(connection.id, Buffer.from('hello\n'));
    node.closed(connection.id);
    expect(owner.events).toEqual(['opened', 'message hello', 'closed closed']);
  });

  test('entered lines and the end of the process reach the node', () => {
    const { node } = startedNode();
    node.lineEntered('/peers');
    node.stopping('SIGTERM');
    expect(node.calls).toEqual(['begins', 'typed /peers', 'stops: SIGTERM']);
  });

  test('before it stops, a node reports suppressed records', () => {
    const { runtime, node } = startedNode();
    for (let n = 0; n <= LIMITS.droppedRecordsPerSecondMax; n += 1) node.drop();
    node.stopping('SIGTERM');
    expect(runtime.recordsOf('dropped-more')).toEqual([{ event: 'dropped-more', count: 1 }]);
  });
});
