/**
 * Hearsay as users run it: three seeds and some peers with default settings and full logs. The
 * deliveries are read from these logs at the end.
 */
import { createReadStream } from 'node:fs';
import { createInterface } from 'node:readline';
import type { NodeProcess } from '@hearsay/cluster/processes/node-process';
import { withRealNetwork } from '../real-network.js';
import type { MessageTimes, WithProcessCluster } from './process-cluster.js';

/** The peers send only what they are told to. */
const peerFlags = ['--quiet', '--log-liveness', 'off', '--gossip-interval', '1h'];

export const withPeers: WithProcessCluster = (nodes, use) => {
  const options = { seeds: 3, peers: nodes, seedFlags: ['--quiet'], peerFlags, takesInput: true };
  return withRealNetwork(options, (cluster) => {
    cluster.stopReadingLogs();
    const peers = cluster.nodes.filter(({ role }) => role === 'peer');
    const messages = new Map<number, MessageTimes>();
    return use({
      pids: peers.map(({ pid }) => pid as number),
      publish: (node, number) => {
        const madeMs = Date.now();
        messages.set(number, { madeMs, lastMs: madeMs, receivers: 0 });
        peers[node]?.type(`#${number}`);
      },
      messageTimes: async () => {
        await cluster.end();
        for (const peer of peers) await readDeliveries(messages, peer);
        return messages;
      },
    });
  });
};

/** The log line of a typed message, when it is sent first or received, with its number. */
const gossipPattern = /^(\S+) \[peer \S+\] gossip-(made|received) message=\S+:#(\d+) /;

/** Adds the messages that a peer has sent and received. */
async function readDeliveries(
  messages: Map<number, MessageTimes>,
  { logFile }: NodeProcess,
): Promise<void> {
  for await (const line of createInterface({ input: createReadStream(logFile) })) {
    if (line.includes('] left-out ')) throw new Error('a peer could not log all messages');
    const [, time = '', how, number] = gossipPattern.exec(line) ?? [];
    const message = messages.get(Number(number));
    if (message === undefined) continue;
    const atMs = Date.parse(time);
    if (how === 'made') {
      message.madeMs = atMs;
      continue;
    }
    message.lastMs = Math.max(message.lastMs, atMs);
    message.receivers += 1;
  }
}
