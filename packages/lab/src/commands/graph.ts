/** `lab graph`, which `npm run example:datagram` runs: six nodes that gossip by datagram. */

import { DatagramExample, datagramOptions } from '../cluster/start/datagram-example.js';
import { labCommand } from './lab-command.js';

const program = {
  name: 'lab graph',
  summary: 'Starts six nodes that gossip over UDP, and sends the messages you type.',
  examples: {
    'npm run example:datagram': 'until Ctrl-C',
    'npm run example:datagram -- --port 15000': 'the same, on other ports',
  },
  options: datagramOptions,
};

export const graphCommand = labCommand(program, (values, cli) =>
  new DatagramExample(values, cli).run(),
);
