/** The `peer` command. */

import { existsSync } from 'node:fs';
import { commandMachine, ipToward } from '@hearsay/runtime/machine';
import { typedCommand } from '@hearsay/runtime/process/typed-command';
import { behaviorOf } from '../settings/behavior.js';
import { usesSeeds } from '../settings/options.js';
import { peerValuesOrExit } from './peer-values.js';
import { runPeer } from './run-peer.js';

const { values, isGiven } = peerValuesOrExit(process.argv.slice(2));
const machine = { ...commandMachine('peer'), ...(!isGiven('host') && { ipToward }) };
const mayMove = behaviorOf(values).choosesIp && !isGiven('host');

// `peer --period 5 --port 8080` is how people start the first member of a mesh, which has no seeds.
const startsAlone =
  values.periodMs !== undefined &&
  usesSeeds(values) &&
  !isGiven('config') &&
  !existsSync(values.config);
if (startsAlone) {
  machine.warn(
    `there is no ${values.config}, so this peer starts a network without seeds, which others ` +
      `join with --connect. For an encrypted full mesh, use: ${typedCommand('mesh')}`,
  );
}
runPeer({ ...values, noSeeds: values.noSeeds || startsAlone }, machine, mayMove);
