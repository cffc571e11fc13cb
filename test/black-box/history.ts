/**
 * The history of a black-box run. All processes append lines to one file, so the order of the lines
 * is the order in real time. A member notes a call before it makes it, and a result afterwards.
 */
import { appendFileSync } from 'node:fs';

export const historyFile = 'history.jsonl';
export const topics = ['red', 'green', 'blue'];
export const topicOf = (number: number) => topics[number % topics.length] as string;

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
