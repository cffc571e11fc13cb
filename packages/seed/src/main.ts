/** The `seed` command. */
import { commandLineOrExit } from '@hearsay/runtime/cli/command-line';
import { commandMachine } from '@hearsay/runtime/machine';
import { runNode } from '@hearsay/runtime/run-node';
import { orExit } from '@hearsay/runtime/start-error';
import { seedProgram } from './options.js';
import { setUpSeed } from './setup.js';

const values = commandLineOrExit(seedProgram);

// No `await`, since this is bundled as CommonJS.
void orExit('seed', setUpSeed(values, commandMachine('seed'))).then((setup) =>
  // No copy, since the credentials may change when the data file is read.
  runNode(
    Object.assign(setup, {
      logDir: values.logDir,
      logFormat: values.logFormat,
      quiet: values.quiet,
    }),
  ),
);
