/** The `seed` command. */
import { commandLineOrExit } from '@hearsay/runtime/cli/command-line';
import { secretFromEnvironment } from '@hearsay/runtime/cli/secret-variable';
import { commandMachine } from '@hearsay/runtime/machine';
import { runNode } from '@hearsay/runtime/run-node';
import { orExit } from '@hearsay/runtime/start-error';
import { SeedMonitor } from '../seed-monitor.js';
import { seedOptions } from '../settings.js';
import { setUpSeed } from './setup.js';

const flags = commandLineOrExit({
  name: 'seed',
  summary: 'Keeps the list of peers of a Hearsay network.',
  examples: {
    seed: 'use the next free entry of config.txt',
    'seed --port 5002': 'the seed at port 5002',
    'seed --decide majority': 'vote with the other seeds',
    'seed --data-dir data': 'keep the list across restarts',
    'seed --trust-reports': 'remove reported peers at once',
    'seed --log-format json': 'log as JSON lines',
  },
  options: seedOptions,
  commonFlags: [
    '--port',
    '--host',
    '--config',
    '--format',
    '--decide',
    '--trust-reports',
    '--log-dir',
  ],
});
const values = { ...flags, ...secretFromEnvironment() };

// This file is bundled as CommonJS, which has no `await` at the top level.
void orExit('seed', setUpSeed(values, commandMachine('seed'))).then((setup) =>
  runNode(setup, { ...values, monitor: new SeedMonitor() }),
);
