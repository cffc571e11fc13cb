/** Reads the options of a peer from the command line, the environment and its profile. */
import { readOrExit } from '@hearsay/runtime/cli/command-line';
import { secretFromEnvironment } from '@hearsay/runtime/cli/secret-variable';
import type { peerOptions } from '../settings/options.js';
import { withPreset } from '../settings/presets.js';
import { peerProgram } from './run-peer.js';

export function peerValuesOrExit(args: readonly string[]) {
  const { values, setByUser } = readOrExit(peerProgram, args);
  const isGiven = (name: keyof typeof peerOptions) => setByUser.includes(name);
  return { values: withPreset({ ...values, ...secretFromEnvironment() }, isGiven), isGiven };
}
