/** The `peer` command, but with no service plugged in. */
import { setUpBasicPeer } from '@hearsay/peer/cli/basic-setup';
import { Peer } from '@hearsay/peer/peer';
import { peerOptions } from '@hearsay/peer/settings/options';
import { commandLineOrExit } from '@hearsay/runtime/cli/command-line';
import { commandMachine } from '@hearsay/runtime/machine';
import { runNode } from '@hearsay/runtime/run-node';

const values = commandLineOrExit({ name: 'peer', summary: '', examples: {}, options: peerOptions });
void setUpBasicPeer(values, commandMachine('peer'), (options) => new Peer(options)).then((setup) =>
  runNode(setup, values),
);
