/** `hearsay start`, `lab start` and `npm start`: starts a network and shows it live. */

import { start, startOptions } from '../cluster/start/start.js';
import { labCommand } from './lab-command.js';

const programNamed = (name: string) => ({
  name,
  summary: 'Starts the seeds of config.txt and some peers, and shows the network live.',
  commonFlags: ['--peers', '--for', '--kill-one', '--timing', '--format', '--web'],
  examples: {
    [name]: 'five peers, until Ctrl-C',
    [`${name} --web`]: 'also as a page in the browser',
    [`${name} --peers 8 --for 30s --kill-one`]: 'kills one peer, and ends after 30 s',
    [`${name} --timing assignment`]: 'the intervals of the assignment',
    [`${name} --transport tls`]: 'with encrypted connections',
    [`${name} --overlay mesh`]: 'a full mesh, without seeds',
  },
  options: startOptions,
});

export function startCommand(name: 'hearsay start' | 'lab start') {
  return labCommand(programNamed(name), start);
}
