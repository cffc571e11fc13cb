/** The `hearsay mesh` command: a peer of an encrypted full mesh, with five options. */
import { isLoopbackIp } from '@hearsay/common/address';
import { commandLineOrExit } from '@hearsay/runtime/cli/command-line';
import { certSetting, keySetting } from '@hearsay/runtime/cli/common-settings';
import { commandMachine, ipToward } from '@hearsay/runtime/machine';
import { version } from '@hearsay/runtime/version';
import { peerProgram } from '../options.js';
import { runPeer } from './run-peer.js';

const { period, port, connect } = peerProgram.settings;

const meshProgram = {
  name: 'hearsay mesh',
  version,
  meaning:
    'Runs a member of an encrypted full mesh, and shows its pings. ' +
    'It is short for: peer --overlay mesh --transport tls',
  examples: [
    { command: 'npx --no-install hearsay mesh', does: 'the first member' },
    {
      command: 'npx --no-install hearsay mesh --port 8081 --connect 127.0.0.1:8080',
      does: 'another member',
    },
  ],
  settings: {
    period: {
      ...period,
      heading: 'Options:',
      meaning: 'time between pings: 500ms, 5s, 2m (a bare number is seconds)',
      fallback: 5_000,
      fallbackText: '5',
    },
    port: { ...port, heading: 'Options:', fallback: 8080, fallbackText: '8080' },
    connect: { ...connect, meaning: 'members to join through: HOST:PORT, or a local port' },
    key: keySetting,
    cert: certSetting,
  },
} as const;

const given = commandLineOrExit(meshProgram);
// The other options of a peer keep their defaults, or come from the environment.
const values = { ...commandLineOrExit(peerProgram, []), ...given };
// A member that joins another machine listens on the IP by which it reaches that machine.
const machine = { ...commandMachine('peer'), ipToward };
if (values.connect.length === 0 && isLoopbackIp(values.host)) {
  machine.warn(
    'only members on this machine can join. For other machines, set the environment variable ' +
      'HEARSAY_HOST to the IP of this one',
  );
}
runPeer({ ...values, overlay: 'mesh', transport: 'tls' }, machine);
