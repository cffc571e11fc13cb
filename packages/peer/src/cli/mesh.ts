/** The `hearsay mesh` command: a peer of an encrypted full mesh, with few options. */

import { port, time } from '@hearsay/common/options/builders';
import { readOrExit } from '@hearsay/runtime/cli/command-line';
import { commandMachine, ipToward } from '@hearsay/runtime/machine';
import { behaviorOf } from '../settings/behavior.js';
import { peerValuesOrExit } from './peer-values.js';
import { peerProgram, runPeer } from './run-peer.js';

const { host, connect, quiet, key, cert, knownPeers } = peerProgram.options;

const program = {
  name: 'hearsay mesh',
  summary:
    'Runs a member of an encrypted full mesh, and shows the pings that it sends and receives. ' +
    'It is short for: peer --overlay mesh --transport tls --period 5',
  examples: {
    'hearsay mesh': 'the first member',
    'hearsay mesh --port 8081 --connect 127.0.0.1:8080': 'another member',
    'hearsay mesh --host 192.0.2.1': 'a first member that other machines can join',
  },
  options: {
    periodMs: time('--period TIME', '5', ['50ms', '1h'], {
      help: 'time between pings: 500ms, 5s, 2m (a bare number is seconds)',
    }),
    port: port('--port N', '8080', { help: 'port to listen on' }),
    host: { ...host, help: 'IP to listen on; with --connect, a member finds it itself' },
    connect: { ...connect, help: 'members to join through: HOST:PORT, or a local port' },
    quiet,
    key: { ...key, heading: 'Options:' as const },
    cert,
    knownPeers: { ...knownPeers, heading: 'Options:' as const },
  },
};
const given = readOrExit(program, process.argv.slice(2));
// The other options of a peer keep their defaults, or come from the environment.
const values = { ...peerValuesOrExit([]).values, ...given.values };
const hasHost = given.setByUser.includes('host');
// A member that joins another machine listens on the IP by which it reaches that machine.
const machine = { ...commandMachine('peer'), ...(!hasHost && { ipToward }) };
if (!hasHost && values.connect.length === 0) {
  machine.warn(
    'only members on this machine can join. For other machines, give the IP of this one with --host',
  );
}
const choosesIp = behaviorOf(values).choosesIp && !hasHost;
runPeer({ ...values, overlay: 'mesh', transport: 'tls' }, machine, choosesIp);
