/**
 * A node of a test as a process. Its first argument says what it does; it logs what happens as
 * `dropped` records, which take any text.
 */
import { LIMITS } from '@hearsay/common/limits';
import type { Node, Runtime } from '@hearsay/common/node/runtime';
import { LineOutput } from '../src/log/line-output.js';
import { runNode } from '../src/run-node.js';

/** What the node does after it has started. */
export type Behaviour =
  | 'idle'
  | 'chatter'
  | 'flood'
  | 'flood-and-throw'
  | 'farewell'
  | 'finish-after-burst'
  | 'throw'
  | 'throw-in-log'
  | 'throw-later'
  | 'throw-at-end';

type Words = [Behaviour, string, string, string, 'seed' | 'peer', string, ...string[]];
const [behaviour, logDir, host, port, role, quietFlag, ...limits] = process.argv.slice(2) as Words;
const isFlood = behaviour.startsWith('flood');
const isWoken = isFlood || behaviour === 'chatter' || behaviour === 'throw-later';
let wakes = 0;
for (const limit of limits) {
  const [name, value] = limit.split('=') as [string, string];
  Object.assign(LIMITS, { [name]: Number(value) });
}

function writeRecords(runtime: Runtime, reason: string, count = 1): void {
  for (let bytes = 1; bytes <= count; bytes += 1) {
    runtime.record({ event: 'dropped', reason, bytes, text: 'x', from: '127.0.0.1:1' });
  }
}

function start(runtime: Runtime): void {
  writeRecords(runtime, 'start');
  if (behaviour === 'finish-after-burst') {
    writeRecords(runtime, 'burst', 100_000);
    runtime.exit();
  }
  if (behaviour === 'throw') {
    writeRecords(runtime, 'last-words', 5_000);
    throw new Error('thrown in start');
  }
  if (behaviour === 'throw-in-log') {
    writeRecords(runtime, 'last-words');
    LineOutput.prototype.add = () => {
      throw new Error('thrown in log');
    };
    writeRecords(runtime, 'too-late');
  }
  if (isWoken) runtime.wakeAt(runtime.monotonicMs() + 20);
}

function wake(runtime: Runtime): void {
  wakes += 1;
  writeRecords(runtime, 'woken', isFlood ? 2_000 : 100);
  const isLast = wakes === (isFlood ? 20 : 1);
  if (isLast && behaviour.includes('throw')) throw new Error('thrown in wake');
  runtime.wakeAt(runtime.monotonicMs() + (isFlood ? 0 : 5));
}

await runNode(
  {
    role,
    listen: [{ ip: host, port: Number(port) }],
    advertise: (bound) => bound,
    limits: LIMITS,
    makeNode: (runtime): Node => ({
      start: () => start(runtime),
      lookedUp: () => {},
      trustReduced: () => {},
      opened: (connection) => {
        if (behaviour === 'farewell') {
          runtime.send(connection, Buffer.alloc(20_000_000, 'a'));
          runtime.exit();
        }
      },
      bytesReceived: (connection, chunk) => void runtime.send(connection, chunk),
      ended: () => {},
      closed: () => {},
      dialFailed: () => {},
      handshakeFailed: () => {},
      drained: () => {},
      wake: () => wake(runtime),
      batchEnded: () => {},
      lineEntered: (line) => {
        writeRecords(runtime, `typed ${line}`);
        runtime.print([`you typed ${line}`]);
      },
      datagramReceived: () => {},
      stopping: (reason) => {
        writeRecords(runtime, 'burst', 5_000);
        runtime.record({ event: 'stopped', reason });
        if (behaviour === 'throw-at-end') throw new Error('thrown in stopping');
        runtime.exit();
      },
    }),
  },
  { logDir, logFormat: 'text', quiet: quietFlag === 'quiet' },
);
