/** The `peer` command. */
import { commandLineOrExit } from '@hearsay/runtime/cli/command-line';
import { commandMachine } from '@hearsay/runtime/machine';
import { runNode } from '@hearsay/runtime/run-node';
import type { SocketRuntime } from '@hearsay/runtime/sockets/socket-runtime';
import { orExit } from '@hearsay/runtime/start-error';
import { serveControl } from './commands/serve-control.js';
import { peerProgram } from './options.js';
import type { Peer } from './peer.js';
import { setUpPeer } from './setup.js';

const values = commandLineOrExit(peerProgram);

// No `await`, since this is bundled as CommonJS.
void orExit('peer', setUpPeer(values, commandMachine('peer'))).then((setup) =>
  runNode({
    ...setup,
    logDir: values.logDir,
    logFormat: values.logFormat,
    quiet: values.quiet,
    readsInput: values.stdin,
    ...(values.control === 'on' && { openControl }),
    advice: {
      'majority-lacking': `Too few seeds answer. Start one in another terminal: ${seedCommand()}`,
    },
  }),
);

function openControl({ control }: Peer, runtime: SocketRuntime) {
  return serveControl(runtime.listenAddress, {
    agent: control.agent,
    transport: values.transport,
    leave: () => control.leave(),
    record: (record) => runtime.record(record),
  });
}

/** Starts a seed that this peer can use. */
function seedCommand(): string {
  const { config, transport } = values;
  const name = config.includes(' ') ? `"${config}"` : config;
  const configOption = config === 'config.txt' ? '' : ` --config ${name}`;
  return `npx --no-install seed${configOption}${transport === 'tls' ? ' --transport tls' : ''}`;
}
