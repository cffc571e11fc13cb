/** `lab start`, which `npm start` runs: starts a network and shows it live. */

import { start, startOptions } from '@hearsay/cluster/start/start';
import { labCommand } from './lab-command.js';

const program = {
  name: 'lab start',
  summary: 'Starts the seeds of config.txt and some peers, and shows the network live.',
  commonFlags: ['--peers', '--for', '--kill-one', '--timing', '--format', '--web'],
  examples: {
    'hearsay start': 'five peers, until Ctrl-C',
    'npm start': 'the same in the checkout of Hearsay',
    'hearsay start --web': 'also as a page in the browser',
    'hearsay start --peers 8 --for 30s --kill-one': 'kills one peer, and ends after 30 s',
    'hearsay start --timing assignment': 'the intervals of the assignment',
    'hearsay start --transport tls': 'with encrypted connections',
    'hearsay start --overlay mesh': 'a full mesh, without seeds',
  },
  options: startOptions,
};

export const startCommand = labCommand(program, start);
