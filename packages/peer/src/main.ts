/** The `peer` command. */
import { commandLineOrExit } from '@hearsay/runtime/cli/command-line';
import { peerProgram } from './options.js';

const values = commandLineOrExit(peerProgram);

// Loaded only now, so that the help, the version and errors in the options come at once.
const [{ setUpPeer }, { commandMachine }, { runNode }, { orExit }] = await Promise.all([
  import('./setup.js'),
  import('@hearsay/runtime/machine'),
  import('@hearsay/runtime/run-node'),
  import('@hearsay/runtime/start-error'),
]);

await runNode({
  ...(await orExit('peer', setUpPeer(values, commandMachine('peer')))),
  logDir: values.logDir,
  logFormat: values.logFormat,
  quiet: values.quiet,
  readsInput: values.stdin,
  advice: {
    'majority-lacking': `Too few seeds answer. Start one in another terminal: ${seedCommand()}`,
  },
});

/** Starts a seed that this peer can use. */
function seedCommand(): string {
  const { config, transport } = values;
  const name = config.includes(' ') ? `"${config}"` : config;
  const configOption = config === 'config.txt' ? '' : ` --config ${name}`;
  return `npx --no-install seed${configOption}${transport === 'tls' ? ' --transport tls' : ''}`;
}
