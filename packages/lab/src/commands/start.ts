/** `lab start`, which `npm start` runs: starts a network and shows it live. */

import { start } from '@hearsay/cluster/start/start';
import {
  choice,
  count,
  described,
  file,
  flag,
  time,
  unset,
} from '@hearsay/common/options/builders';
import { decideOption, labCommand } from './lab-command.js';
import { servePage, webOptions } from './serve-page.js';

const program = {
  name: 'lab start',
  summary: 'Starts the seeds of config.txt and some peers, and shows the network live.',
  examples: {
    'hearsay start': 'five peers, until Ctrl-C',
    'npm start': 'the same in the checkout of Hearsay',
    'hearsay start --web': 'also as a page in the browser',
    'hearsay start --peers 8 --for 30s --kill-one': 'kills one peer, and ends after 30 s',
    'hearsay start --timing assignment': 'the intervals of the assignment',
    'hearsay start --transport tls': 'with encrypted connections',
    'hearsay start --overlay mesh': 'a full mesh, without seeds',
  },
  options: {
    peers: count('--peers N', '5', [0, 200], { help: 'number of peers' }),
    forMs: time('--for TIME', described('until Ctrl-C', 0), ['1s', '24h', '30s'], {
      help: 'time to run after all nodes have started',
    }),
    killOne: flag('--kill-one', { help: 'kill a random peer once the network has formed' }),
    timing: choice('--timing WHICH', 'quick', ['quick', 'assignment'], {
      help:
        'quick: gossip and liveness requests every second; ' +
        'assignment: ten messages, one every 5 s, and liveness requests every 13 s',
    }),
    overlay: choice('--overlay WHICH', 'ranked', ['ranked', 'mesh'], {
      help:
        'ranked: a few neighbors each, preferring older peers; mesh: every peer connects to ' +
        'every other, without seeds',
    }),
    transport: choice('--transport HOW', unset('tcp, or tls in a mesh'), ['tcp', 'tls'], {
      help: 'tcp, or tls for encrypted connections',
    }),
    decide: decideOption,
    config: file('--config FILE', unset('config.txt, or three local seeds if there is none'), {
      help: 'file that lists the seeds',
    }),
    logDir: file('--log-dir DIR', 'logs', { help: 'folder for the log files' }),
    web: flag('--web', { help: 'also show the network in the browser; prints the address' }),
    ...webOptions,
    json: flag('--json', { help: 'print the summary as JSON on stdout, and all else on stderr' }),
  },
};

/**
 * A mesh uses TLS by default: its peers keep trying to reconnect to lost peers, and only a key
 * shows whether another node has taken the port.
 */
export const startCommand = labCommand(program, (values, cli) => {
  const transport = values.transport ?? (values.overlay === 'mesh' ? 'tls' : 'tcp');
  const serve = async () => {
    const { followLogs } = await import('@hearsay/web/read/open-folder');
    return servePage(followLogs(values.logDir), values);
  };
  const isServed = values.web || values.webPort !== undefined;
  return start({ ...values, transport, servePage: isServed ? serve : undefined }, cli);
});
