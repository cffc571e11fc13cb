/** A mesh in which the first letter of a text is its topic. */
import type { AllLimits } from '@hearsay/simulator/all-limits';
import { idAt, type TestClusterOptions } from '@hearsay/simulator/testing/test-cluster';
import type { Description } from './agent-cluster.js';
import { numbered, StreamCluster } from './stream-cluster.js';

type Settings = NonNullable<Description['settings']>;

/** Peer 1 is the author. Each further peer has the topics of its letters, such as `ab`. */
export class Mesh extends StreamCluster {
  constructor(
    topics: readonly string[],
    private readonly settings: Settings = {},
    limits: Partial<AllLimits> = {},
    options: Pick<TestClusterOptions, 'latencyMs' | 'publishLimit'> = {},
  ) {
    super({ transport: settings.transport ?? 'tcp', limits, ...options });
    for (const [at, letters] of ['', ...topics].entries()) this.add(at + 1, letters);
    this.wait(3_000);
  }

  add(port: number, letters: string, more: Settings = {}): this {
    const topics = Object.fromEntries([...letters].map((letter) => [letter, {}]));
    const others = Array.from({ length: port - 1 }, (_, at) => at + 1);
    const lan = {
      overlay: 'mesh',
      livenessIntervalMs: 1_000,
      strikesMax: 6,
      detect: 'fast',
    } as const;
    const settings = { ...lan, messageRate: 10_000_000, ...this.settings, ...more };
    return this.start(port, others, { name: `m${port}`, topics, settings });
  }

  /** Publishes each text in one turn, on the topic of its first letter. */
  send(...texts: string[]): this {
    for (const text of texts) this.burst(1, [text], { topic: text[0] as string });
    return this;
  }

  /** From now on, counts the bytes that reach each peer. */
  countBytes(): (port: number) => number {
    const bytes = new Map<string | undefined, number>();
    this.simulator.tapStreams(({ counterpart }, { length }) => {
      const to = counterpart?.owner.id;
      bytes.set(to, (bytes.get(to) ?? 0) + length);
    });
    return (port) => bytes.get(idAt(port)) ?? 0;
  }
}

export const on = (topic: string, count: number, length = 0) =>
  numbered(1, count, length).map((text) => topic + text);
export const mixed = (count: number) =>
  numbered(1, count).flatMap((n) => [`a${n}`, `b${n}`, `c${n}`]);
