/** `lab graph`, which `npm run example:datagram` runs: six nodes that gossip by datagram. */

import { runDatagramExample } from '@hearsay/cluster/start/datagram-example';
import { count, file } from '@hearsay/common/options/builders';
import { firstPort, portsSpan } from '@hearsay/simulator/testing/six-node-graph';
import { labCommand } from './lab-command.js';

const program = {
  name: 'lab graph',
  summary: 'Starts six nodes that gossip over UDP, and sends the messages you type.',
  examples: {
    'npm run example:datagram': 'until Ctrl-C',
    'npm run example:datagram -- --port 15000': 'the same, on other ports',
  },
  options: {
    port: count('--port N', `${firstPort}`, [1_024, 65_535 - portsSpan, 15_000], {
      help: `port of the first node; the others use ports up to ${portsSpan} higher`,
    }),
    logDir: file('--log-dir DIR', 'logs/graph', { help: 'folder for the log files' }),
  },
};

export const graphCommand = labCommand(program, runDatagramExample);
