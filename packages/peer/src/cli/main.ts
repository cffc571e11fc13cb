/** The `peer` command. */

import { existsSync } from 'node:fs';
import { commandLineOrExit, variableOf } from '@hearsay/runtime/cli/command-line';
import { commandMachine } from '@hearsay/runtime/machine';
import { typedCommand } from '@hearsay/runtime/process/typed-command';
import { usesSeeds } from '../settings/options.js';
import { peerProgram, runPeer } from './run-peer.js';

const values = commandLineOrExit(peerProgram);
const machine = commandMachine('peer');

// `peer --period 5 --port 8080` is how people start the first member of a mesh, which has no seeds.
const startsAlone =
  values.periodMs !== undefined &&
  usesSeeds(values) &&
  !namesConfig() &&
  !existsSync(values.config);
if (startsAlone) {
  machine.warn(
    `there is no ${values.config}, so this peer starts a network without seeds, which others ` +
      `join with --connect. For an encrypted full mesh, use: ${typedCommand('mesh')}`,
  );
}
runPeer({ ...values, noSeeds: values.noSeeds || startsAlone }, machine);

function namesConfig(): boolean {
  const { flag } = peerProgram.options.config;
  const isTyped = process.argv.some((word) => word.split('=')[0] === flag);
  return isTyped || (process.env[variableOf(flag)] ?? '') !== '';
}
