/** Runs serf agents, which forward messages as events. */
import { claimPorts } from '@hearsay/cluster/ports/run-ports';
import { encodedGossip } from '../dissemination/measured-cluster.js';
import { rivalModule, type SerfSystem } from '../rivals.js';
import type { MessageTimes, WithProcessCluster } from './process-cluster.js';

/** Callbacks for what the agents report. */
export interface SerfListener {
  /** An agent has received a message, possibly its own. */
  message?(agent: number, text: string): void;
  /** An agent takes another for dead. */
  failed?(agent: number, other: number): void;
}

export interface SerfAgents {
  readonly agents: readonly {
    readonly process: { readonly pid: number; kill(signal: NodeJS.Signals): boolean };
    say(text: string): void;
    /** The same. Resolves with the agent's error, which is empty if it accepts the text. */
    trySay(text: string): Promise<string>;
    /** Resolves with the number of agents that replied: when all have, or after the timeout. */
    ask(name: string, replyType: 'ack' | 'response', timeoutMs: number): Promise<number>;
    /** Milliseconds from its start until it knew another agent, if it does. */
    metMs(): number | undefined;
  }[];
  end(): void;
}

/** Starts agents, calls `use`, and ends them. */
export async function withSerf<T>(
  system: SerfSystem,
  nodes: number,
  listener: SerfListener,
  use: (serf: SerfAgents) => Promise<T>,
  moreFlags: readonly string[] = [],
): Promise<T> {
  const { ports, release } = await claimPorts(2 * nodes);
  let serf: SerfAgents | undefined;
  try {
    const { startSerf } = await import(rivalModule('serf'));
    const flags = [...system.split(' ').slice(1), ...moreFlags];
    serf = (await startSerf(nodes, ports, flags, listener)) as SerfAgents;
    return await use(serf);
  } finally {
    serf?.end();
    release();
  }
}

export const withAgents =
  (system: SerfSystem): WithProcessCluster =>
  (nodes, use) => {
    const messages = new Map<number, MessageTimes & { readonly author: number }>();
    const message = (agent: number, text: string): void => {
      const message = messages.get(Number(text.split('#')[1]));
      if (message === undefined) return;
      const nowMs = wallMs();
      // The author of a message receives it too.
      if (message.author === agent) {
        message.madeMs = nowMs;
        return;
      }
      message.lastMs = nowMs;
      message.receivers += 1;
    };
    return withSerf(system, nodes, { message }, ({ agents }) =>
      use({
        pids: agents.map(({ process }) => process.pid),
        publish: (node, number) => {
          const madeMs = wallMs();
          messages.set(number, { author: node, madeMs, lastMs: madeMs, receivers: 0 });
          agents[node]?.say(encodedGossip(node, `#${number}`));
        },
        messageTimes: async () => messages,
      }),
    );
  };

/** Milliseconds since the epoch, with fractions. */
function wallMs(): number {
  return performance.timeOrigin + performance.now();
}
