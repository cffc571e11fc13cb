/**
 * The history of a black-box run. All processes append lines to one file, so the order of the lines
 * is the order in real time. A member notes a call before it makes it, and a result afterwards.
 */
import { appendFileSync } from 'node:fs';

export const historyFile = 'history.jsonl';
export const topics = ['red', 'green', 'blue'];
export const topicOf = (number: number) => topics[number % topics.length] as string;

/** The subscriptions to these topics change all the time. A message on one of them is a *post*. */
export const rooms = ['room:a1', 'room:a2', 'room:a3', 'room:b1', 'room:b2', 'room:b3'];
export const roomOf = (number: number) => rooms[number % rooms.length] as string;
export const patterns: Readonly<Record<string, readonly string[]>> = {
  'room:*': rooms,
  'room:a*': ['room:a1', 'room:a2', 'room:a3'],
  'room:?1': ['room:a1', 'room:b1'],
  '*:b[23]': ['room:b2', 'room:b3'],
};

type MessageRule = 'order' | 'invented' | 'lost' | 'gap' | 'early' | 'ended' | 'starved';

export interface Violation {
  readonly rule: MessageRule | 'ready' | 'maps' | 'error' | 'too-little';
  readonly text: string;
}

export interface Gap {
  readonly author: string;
  readonly missed: number;
  readonly exact: boolean;
  readonly topics: Readonly<Record<string, number>>;
  readonly unknown?: boolean | undefined;
}

/** The map that all members change, and the size of a large one that is written only once. */
export interface Maps {
  readonly entries: Readonly<Record<string, string>>;
  readonly ballast: number;
}

export type Fact =
  | { is: 'starting'; address: string; topics: readonly string[] }
  | { is: 'started' | 'flushed' | 'flush-failed' | 'closing' | 'closed' | 'killed' }
  | ({ is: 'ready' | 'read' } & Maps)
  /** Each process numbers its messages from 0. */
  | { is: 'publish'; count: number }
  | { is: 'delivered'; author: string; numbers: number[] }
  /** Posts have numbers of their own, and so have the subscriptions of each process. */
  | { is: 'post' | 'posted'; count: number }
  | { is: 'subscribing'; id: number; selector: string; sink: 'handler' | 'redis' }
  | { is: 'subscribed' | 'unsubscribed' | 'disconnected'; id: number }
  | { is: 'heard'; id: number; author: string; number: number }
  /** The process has not run for a while, because of a fault or a busy machine. */
  | { is: 'stalled' }
  /** A busy process has ended one more stretch of its work. */
  | { is: 'worked' }
  | { is: 'dead'; name: string }
  | ({ is: 'gap' } & Gap)
  | { is: 'set' | 'delete'; key: string; value?: string }
  | { is: 'ballast'; count: number }
  | { is: 'warning' | 'error' | 'round' | 'cut' | 'frozen' | 'blocked'; text: string }
  | { is: 'deployed' | 'job' | 'healed' }
  /** In this round, more is published than the members retain. */
  | { is: 'overflow' }
  /** The end of a round: no member writes, and all have had time to catch up. */
  | { is: 'settled' }
  | { is: 'memory'; rss: number; heapUsed: number; heapTotal: number; external: number };

/** `by` names a process, and `at` is in milliseconds of the machine's monotonic clock. */
export type Line = Fact & { by: string; at: number };

export function append(by: string, facts: readonly Fact[]): void {
  const at = Number(process.hrtime.bigint() / 1_000_000n);
  const lines = facts.map((fact) => `${JSON.stringify({ at, by, ...fact })}\n`);
  if (lines.length > 0) appendFileSync(historyFile, lines.join(''));
}
