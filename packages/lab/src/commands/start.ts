/** `lab start`, which `npm start` runs: starts a network and shows it live. */

import type { Overlay } from '@hearsay/cluster/start/network-state';
import type { Timing, TransportName } from '@hearsay/cluster/start/node-flags';
import { start } from '@hearsay/cluster/start/start';
import { duration, integer, oneOf, path } from '@hearsay/runtime/cli/option-values';
import { type Program, type Settings, setting } from '@hearsay/runtime/cli/settings';
import { version } from '@hearsay/runtime/version';
import { decideSetting } from './run-settings.js';
import { defineSubcommand } from './subcommand.js';
import { servePage, webSettings } from './web-settings.js';

const hourMs = 3_600_000;

const program = {
  name: 'lab start',
  version,
  meaning: 'Starts the seeds of config.txt and some peers, and shows the network live.',
  examples: [
    { command: 'npx --no-install hearsay start', does: 'five peers, until Ctrl-C' },
    { command: 'npm start', does: 'the same in the checkout of Hearsay' },
    { command: 'npx --no-install hearsay start --web', does: 'also as a page in the browser' },
    {
      command: 'npx --no-install hearsay start --peers 8 --for 30s --kill-one',
      does: 'kills one peer, and ends after 30 s',
    },
    {
      command: 'npx --no-install hearsay start --timing assignment',
      does: 'the intervals of the assignment',
    },
    {
      command: 'npx --no-install hearsay start --transport tls',
      does: 'with encrypted connections',
    },
    {
      command: 'npx --no-install hearsay start --overlay mesh',
      does: 'a full mesh, without seeds',
    },
  ],
  settings: {
    peers: setting({
      flag: '--peers',
      value: 'N',
      meaning: 'number of peers',
      parse: integer({ min: 0, max: 200, example: 5 }),
      fallback: 5,
      fallbackText: '5',
    }),
    forMs: setting({
      flag: '--for',
      value: 'TIME',
      meaning: 'time to run after all nodes have started',
      parse: duration({ min: 1_000, max: 24 * hourMs, example: 30_000 }),
      fallback: 0,
      fallbackText: 'until Ctrl-C',
    }),
    killOne: {
      flag: '--kill-one',
      meaning: 'kill a random peer once the network has formed',
    },
    timing: setting<Timing>({
      flag: '--timing',
      value: 'WHICH',
      meaning:
        'quick: gossip and liveness requests every second; ' +
        'assignment: ten messages, one every 5 s, and liveness requests every 13 s',
      parse: oneOf(['quick', 'assignment']),
      fallback: 'quick',
      fallbackText: 'quick',
    }),
    overlay: setting<Overlay>({
      flag: '--overlay',
      value: 'WHICH',
      meaning:
        'ranked: a few neighbors each, preferring older peers; mesh: every peer connects to ' +
        'every other, without seeds',
      parse: oneOf(['ranked', 'mesh']),
      fallback: 'ranked',
      fallbackText: 'ranked',
    }),
    transport: setting<TransportName | undefined>({
      flag: '--transport',
      value: 'HOW',
      meaning: 'tcp, or tls for encrypted connections',
      parse: oneOf(['tcp', 'tls']),
      fallback: undefined,
      fallbackText: 'tcp, or tls in a mesh',
    }),
    decide: decideSetting('alone, or majority: the seeds vote on each change of their lists'),
    config: setting<string | undefined>({
      flag: '--config',
      value: 'FILE',
      meaning: 'file that lists the seeds',
      parse: path,
      fallback: undefined,
      fallbackText: 'config.txt, or three local seeds if there is none',
    }),
    logDir: setting({
      flag: '--log-dir',
      value: 'DIR',
      meaning: 'folder for the log files',
      parse: path,
      fallback: 'logs',
      fallbackText: 'logs',
    }),
    web: { flag: '--web', meaning: 'also show the network in the browser; prints the address' },
    ...webSettings,
    json: {
      flag: '--json',
      meaning: 'print the summary as JSON on stdout, and all else on stderr',
    },
  },
} as const satisfies Program<Settings>;

/**
 * A mesh uses TLS by default: its peers keep trying to reconnect to lost peers, and only a key
 * shows whether another node has taken the port.
 */
export const startCommand = defineSubcommand(program, (values) => {
  const transport = values.transport ?? (values.overlay === 'mesh' ? 'tls' : 'tcp');
  const serve = async () => {
    const { followLogs } = await import('@hearsay/web/read/open-folder');
    return servePage(followLogs(values.logDir), values);
  };
  return start({
    ...values,
    transport,
    servePage: values.web || values.webPort !== undefined ? serve : undefined,
  });
});
