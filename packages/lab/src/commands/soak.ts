/** `lab soak`, which `npm run soak` runs: peers are killed and restarted repeatedly. */

import { soak, soakOptions } from '../cluster/start/soak.js';
import { labCommand } from './lab-command.js';

const program = {
  name: 'lab soak',
  summary:
    'Repeatedly kills or stops a peer of a new network, and measures how fast it is removed.',
  examples: {
    'npm run soak': 'twenty runs with eight peers each',
    'npm run soak -- --runs 4 --peers 12': 'four runs of a larger network',
  },
  options: soakOptions,
};

export const soakCommand = labCommand(program, soak);
