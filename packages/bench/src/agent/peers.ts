/** Peers as the command starts them, with a handler. They are asked over their control sockets. */
import { connectControl } from '@hearsay/peer/commands/connect-control';
import { withRealNetwork } from '../real-network.js';
import { shellCommand, timeoutMs, type WithNetwork } from './network.js';

const peerFlags = [
  '--quiet',
  '--log-liveness',
  'off',
  '--gossip-interval',
  '1h',
  '--on',
  `query=${shellCommand}`,
];

export const withHandlerPeers: WithNetwork = ({ nodes }, use) =>
  withRealNetwork({ seeds: 3, peers: nodes, seedFlags: ['--quiet'], peerFlags }, (cluster) => {
    cluster.stopReadingLogs();
    const peers = cluster.nodes.filter(({ role }) => role === 'peer');
    return use({
      ask: async (node) => {
        const client = await connectControl({ peer: peers[node]?.address, silenceMs: timeoutMs });
        const beganMs = performance.now();
        const { answers } = await client.ask('ready?', { timeoutMs });
        const ms = performance.now() - beganMs;
        client.close();
        return answers.filter(({ text }) => text.trim() === 'ok').length === nodes ? ms : null;
      },
    });
  });
