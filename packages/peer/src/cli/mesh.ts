/** The `hearsay mesh` command: a peer of an encrypted full mesh, with five options. */

import { isLoopbackIp } from '@hearsay/common/address';
import { port, time } from '@hearsay/common/options/builders';
import { commandLineOrExit } from '@hearsay/runtime/cli/command-line';
import { commandMachine, ipToward } from '@hearsay/runtime/machine';
import { behaviorOf } from '../settings/behavior.js';
import { peerValuesOrExit } from './peer-values.js';
import { peerProgram, runPeer } from './run-peer.js';

const { connect, key, cert } = peerProgram.options;

const given = commandLineOrExit({
  name: 'hearsay mesh',
  summary:
    'Runs a member of an encrypted full mesh, and shows the pings that it sends and receives. ' +
    'It is short for: peer --overlay mesh --transport tls --period 5',
  examples: {
    'hearsay mesh': 'the first member',
    'hearsay mesh --port 8081 --connect 127.0.0.1:8080': 'another member',
  },
  options: {
    periodMs: time('--period TIME', '5', ['50ms', '1h'], {
      help: 'time between pings: 500ms, 5s, 2m (a bare number is seconds)',
    }),
    port: port('--port N', '8080', { help: 'port to listen on' }),
    connect: { ...connect, help: 'members to join through: HOST:PORT, or a local port' },
    key: { ...key, heading: 'Options:' },
    cert,
  },
});
// The other options of a peer keep their defaults, or come from the environment.
const values = { ...peerValuesOrExit([]).values, ...given };
// A member that joins another machine listens on the IP by which it reaches that machine.
const machine = { ...commandMachine('peer'), ipToward };
if (values.connect.length === 0 && isLoopbackIp(values.host)) {
  machine.warn(
    'only members on this machine can join. For other machines, set the environment variable ' +
      'HEARSAY_HOST to the IP of this one',
  );
}
runPeer({ ...values, overlay: 'mesh', transport: 'tls' }, machine, behaviorOf(values).choosesIp);
