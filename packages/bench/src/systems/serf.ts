/**
 * Serf's agents as real processes. They are measured with two profiles: the default for a LAN, and
 * the one for a single machine, which gossips and probes faster.
 */
import { setTimeout as elapsed } from 'node:timers/promises';
import type { Row } from '@hearsay/lab/studies/study';
import { claimPorts } from '@hearsay/runtime/ports/run-ports';
import { rivalModule } from '../installed.js';
import {
  encodedGossip,
  type MessageTimes,
  type Network,
  type System,
  shellCommand,
  timeoutMs,
} from '../system.js';

type Ability = Exclude<keyof Network, 'fetch'>;

/** One agent, as `rivals/serf.js` starts it. */
interface SerfAgent {
  readonly process: { readonly pid: number; kill(signal: NodeJS.Signals): boolean };
  /** Sends a text as an event. */
  say(text: string): void;
  /** Resolves with the number of agents that replied: when all have, or after the timeout. */
  ask(name: string, replyType: 'ack' | 'response', timeoutMs: number): Promise<number>;
  /** Milliseconds from its start until it knew another agent, if it does. */
  metMs(): number | undefined;
}

/** A failure that the agents have not detected after this many milliseconds has no figure. */
const detectionMsMax = 60_000;
/** Milliseconds between two checks whether all agents have detected a failure. */
const checkMs = 50;

/** Both profiles, by their names in the tables. */
export const serfProfiles = {
  serf: serf({}),
  'serf -profile=local': serf({ flags: ['-profile=local'] }),
};

/** The figures of both profiles for an answer. The second is left out unless it was measured. */
export function serfFigures(rows: readonly Row[], figureOf: (system: string) => string): string {
  return Object.keys(serfProfiles)
    .filter(
      (system) => system === 'serf' || rows.some((row) => Object.values(row).includes(system)),
    )
    .map((system) => `${system}: ${figureOf(system)}`)
    .join(', ');
}

/** With `hasHandler` a shell command answers queries; otherwise agents only acknowledge them. */
export function serf({ flags = [] as readonly string[], hasHandler = false }): System<Ability> {
  return async ({ nodes }) => {
    /** The short messages, by their texts. */
    const messages = new Map<string, MessageTimes & { readonly author: number }>();
    /** For each agent, the others that take it for dead. */
    const accusers = new Map<number, Set<number>>();
    const listener = {
      message(agent: number, text: string): void {
        const message = messages.get(text);
        if (message === undefined) return;
        // The author of a message receives it too.
        if (message.author === agent) message.madeMs = wallMs();
        else {
          message.lastMs = wallMs();
          message.receivers += 1;
        }
      },
      failed(agent: number, other: number): void {
        accusers.getOrInsert(other, new Set()).add(agent);
      },
    };
    // The ports stay claimed until this process exits.
    const { ports } = await claimPorts(2 * nodes);
    const { startSerf } = await import(rivalModule('serf'));
    const handler = hasHandler ? [`-event-handler=query=${shellCommand}`] : [];
    const { agents, end } = await startSerf(nodes, ports, [...flags, ...handler], listener);
    const at = (node: number): SerfAgent => agents[node];
    let running = nodes;
    return {
      pids: agents.map((agent: SerfAgent) => agent.process.pid),
      publish: (node, text) => {
        const [madeMs, gossip] = [wallMs(), encodedGossip(node, text)];
        messages.set(gossip, { author: node, madeMs, lastMs: madeMs, receivers: 0 });
        at(node).say(gossip);
      },
      messageTimes: async () => [...messages.values()],
      ask: async (node) => {
        const beganMs = performance.now();
        const replies = await at(node).ask('ready', hasHandler ? 'response' : 'ack', timeoutMs);
        return replies === nodes ? performance.now() - beganMs : null;
      },
      kill: async (node, manner) => {
        at(node).process.kill(manner === 'killed' ? 'SIGKILL' : 'SIGSTOP');
        running -= 1;
        const beganMs = performance.now();
        const isKnown = () => (accusers.get(node)?.size ?? 0) >= running;
        while (!isKnown() && performance.now() - beganMs < detectionMsMax) await elapsed(checkMs);
        return { nodesMs: isKnown() ? performance.now() - beganMs : null };
      },
      falseDeathsDuring: async (activity) => {
        accusers.clear();
        await activity();
        return accusers.size;
      },
      firstMessageMs: () => at(nodes - 1).metMs() ?? null,
      close: async () => end(),
    };
  };
}

/** Milliseconds since the epoch, with fractions. */
function wallMs(): number {
  return performance.timeOrigin + performance.now();
}
