/** The `seed` command. */
import { commandLineOrExit } from '@hearsay/runtime/cli/command-line';
import { seedProgram } from './options.js';

const values = commandLineOrExit(seedProgram);

// Loaded only now, so that the help, the version and errors in the options come at once.
const [{ setUpSeed }, { commandMachine }, { runNode }, { orExit }] = await Promise.all([
  import('./setup.js'),
  import('@hearsay/runtime/machine'),
  import('@hearsay/runtime/run-node'),
  import('@hearsay/runtime/start-error'),
]);

await runNode({
  ...(await orExit('seed', setUpSeed(values, commandMachine('seed')))),
  logDir: values.logDir,
  logFormat: values.logFormat,
  quiet: values.quiet,
});
