/** `lab graph`, which `npm run example:datagram` runs: six nodes that gossip by datagram. */

import { runDatagramExample } from '@hearsay/cluster/start/datagram-example';
import { integer, path } from '@hearsay/runtime/cli/option-values';
import { type Program, type Settings, setting } from '@hearsay/runtime/cli/settings';
import { version } from '@hearsay/runtime/version';
import { firstPort, portsSpan } from '@hearsay/simulator/testing/six-node-graph';
import { defineSubcommand } from './subcommand.js';

const program = {
  name: 'lab graph',
  version,
  meaning: 'Starts six nodes that gossip over UDP, and sends the messages you type.',
  examples: [
    { command: 'npm run example:datagram', does: 'until Ctrl-C' },
    { command: 'npm run example:datagram -- --port 15000', does: 'the same, on other ports' },
  ],
  settings: {
    port: setting({
      flag: '--port',
      value: 'N',
      meaning: `port of the first node; the others use ports up to ${portsSpan} higher`,
      parse: integer({ min: 1_024, max: 65_535 - portsSpan, example: 15_000 }),
      fallback: firstPort,
      fallbackText: String(firstPort),
    }),
    logDir: setting({
      flag: '--log-dir',
      value: 'DIR',
      meaning: 'folder for the log files',
      parse: path,
      fallback: 'logs/graph',
      fallbackText: 'logs/graph',
    }),
  },
} as const satisfies Program<Settings>;

export const graphCommand = defineSubcommand(program, runDatagramExample);
