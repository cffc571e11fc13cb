/** Serf's agents: events of the largest size that they accept, and queries. */
import { randomBytes } from 'node:crypto';
import { type SerfAgents, withSerf } from '../processes/serf.js';
import type { SerfSystem } from '../rivals.js';
import { shellCommand, timeoutMs, type WithNetwork } from './network.js';
import { Receipts, receiptFor } from './receipts.js';

type SerfAgent = SerfAgents['agents'][number];

/** @param hasHandler whether a shell command answers; otherwise the agents only acknowledge. */
export const withSerfNetwork =
  (system: SerfSystem, hasHandler: boolean): WithNetwork =>
  ({ nodes, bytes }, use) => {
    const receipts = new Receipts(nodes, timeoutMs);
    const message = (agent: number, text: string) => receipts.add(agent, receiptFor(text));
    const measure = async ({ agents }: SerfAgents) => {
      const at = (node: number) => agents[node] as SerfAgent;
      const bytesMax = await largestAccepted(at(0), bytes);
      return use({
        bytesMax,
        publish: (node) => {
          const text = randomText(bytesMax);
          const sent = receiptFor(text);
          at(node).say(text);
          return receipts.timeToAll(node, sent);
        },
        ask: async (node) => {
          const beganMs = performance.now();
          const replies = await at(node).ask('ready', hasHandler ? 'response' : 'ack', timeoutMs);
          return replies === nodes ? performance.now() - beganMs : null;
        },
      });
    };
    const flags = hasHandler ? [`-event-handler=query=${shellCommand}`] : [];
    return withSerf(system, nodes, { message }, measure, flags);
  };

/** Tries the wanted size, and bisects if the agent refuses it. */
async function largestAccepted(agent: SerfAgent, wanted: number): Promise<number> {
  let [accepted, refused] = [0, wanted + 1];
  for (let bytes = wanted; bytes > accepted; bytes = Math.floor((accepted + refused) / 2)) {
    if ((await agent.trySay(randomText(bytes))) === '') accepted = bytes;
    else refused = bytes;
  }
  return accepted;
}

function randomText(bytes: number): string {
  return randomBytes(bytes).toString('latin1');
}
