/** `lab soak`, which `npm run soak` runs: peers are killed and restarted repeatedly. */

import { soak } from '@hearsay/cluster/start/soak';
import { duration, integer, path } from '@hearsay/runtime/cli/option-values';
import { type Program, type Settings, setting } from '@hearsay/runtime/cli/settings';
import { version } from '@hearsay/runtime/version';
import { defineSubcommand } from './subcommand.js';

const program = {
  name: 'lab soak',
  version,
  meaning:
    'Repeatedly kills or stops a peer of a new network, and measures how fast it is ' + 'removed.',
  examples: [
    { command: 'npm run soak', does: 'twenty runs with eight peers each' },
    { command: 'npm run soak -- --runs 4 --peers 12', does: 'four runs of a larger network' },
  ],
  settings: {
    runs: setting({
      flag: '--runs',
      value: 'N',
      meaning: 'number of networks, run one after the other',
      parse: integer({ min: 1, max: 10_000, example: 20 }),
      fallback: 20,
      fallbackText: '20',
    }),
    peers: setting({
      flag: '--peers',
      value: 'N',
      meaning: 'peers in each network',
      parse: integer({ min: 3, max: 200, example: 8 }),
      fallback: 8,
      fallbackText: '8',
    }),
    intervalMs: setting({
      flag: '--interval',
      value: 'TIME',
      meaning: 'liveness and gossip interval',
      parse: duration({ min: 100, max: 60_000, example: 500 }),
      fallback: 500,
      fallbackText: '500ms',
    }),
    logDir: setting({
      flag: '--log-dir',
      value: 'DIR',
      meaning: 'folder for the log files, with a subfolder for each run',
      parse: path,
      fallback: 'logs/soak',
      fallbackText: 'logs/soak',
    }),
    json: {
      flag: '--json',
      meaning: 'print the results as JSON on stdout, and all else on stderr',
    },
  },
} as const satisfies Program<Settings>;

export const soakCommand = defineSubcommand(program, soak);
