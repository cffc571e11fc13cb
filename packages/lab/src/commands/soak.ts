/** `lab soak`, which `npm run soak` runs: peers are killed and restarted repeatedly. */

import { soak } from '@hearsay/cluster/start/soak';
import { count, file, time } from '@hearsay/common/options/builders';
import { jsonOption } from '@hearsay/runtime/cli/command';
import { labCommand } from './lab-command.js';

const program = {
  name: 'lab soak',
  summary:
    'Repeatedly kills or stops a peer of a new network, and measures how fast it is removed.',
  examples: {
    'npm run soak': 'twenty runs with eight peers each',
    'npm run soak -- --runs 4 --peers 12': 'four runs of a larger network',
  },
  options: {
    runs: count('--runs N', '20', [1, 10_000], {
      help: 'number of networks, run one after the other',
    }),
    peers: count('--peers N', '8', [3, 200], { help: 'peers in each network' }),
    intervalMs: time('--interval TIME', '500ms', ['100ms', '1m'], {
      help: 'liveness and gossip interval',
    }),
    logDir: file('--log-dir DIR', 'logs/soak', {
      help: 'folder for the log files, with a subfolder for each run',
    }),
    json: jsonOption,
  },
};

export const soakCommand = labCommand(program, soak);
