/** Applies the rules of the `peer` command to the values of its options, and logs the start. */

import { formatAddress } from '@hearsay/common/address';
import { LIMITS } from '@hearsay/common/limits';
import { addressesOf } from '@hearsay/common/node/host-name';
import { closedBy, type StartFacts } from '@hearsay/common/options/node-options';
import { Random } from '@hearsay/common/random';
import type { PeerOptions } from './peer-options.js';
import {
  completeSettings,
  isMesh,
  isUdp,
  neighborsMaxOf,
  type PeerSettings,
  type PeerValues,
} from './settings/options.js';

export interface PeerStart extends Omit<PeerOptions, 'random'> {
  /** The random seed. */
  readonly rng: number;
  readonly started: StartFacts<'peer-started'>;
}

/**
 * The command, the library and the simulator all build their peers from this result.
 * `start.settings` replaces settings that would follow from the values.
 */
export function preparePeer(values: PeerValues, start: PeerStart): PeerOptions {
  const { runtime, rng, seeds, neighbors = [] } = start;
  const connect = start.connect?.flatMap(addressesOf) ?? [];
  const settings = completeSettings({
    ...values,
    ...commandRules(values, start),
    ...start.settings,
  });
  const { config, transport, overlay, alpha, detect, indirectProbes, diffusionMs } = settings;
  const { gossipIntervalMs, gossipCount, preset, network, format } = settings;
  const closure = closedBy(settings);
  runtime.record({
    event: 'peer-started',
    ...(seeds && { config, seeds: seeds.flatMap(addressesOf).map(formatAddress) }),
    ...(neighbors.length > 0 && { given: neighbors.map(formatAddress) }),
    ...(connect.length > 0 && { connect: connect.map(formatAddress) }),
    ...(transport !== 'tcp' && { transport }),
    ...(closure !== undefined && { closedBy: closure }),
    ...(network !== undefined && { network }),
    ...(preset !== 'course' && { profile: preset }),
    ...(format === 'literal' && { format }),
    ...(overlay === 'mesh' ? { overlay } : { alpha }),
    ...(diffusionMs !== undefined && { diffusionMs }),
    ...(!settings.forwardsOnly && { gossipIntervalMs, gossipCount }),
    livenessIntervalMs: settings.livenessIntervalMs,
    strikesMax: settings.strikesMax,
    neighborsMin: settings.neighborsMin,
    neighborsMax: settings.neighborsMax,
    ...(detect === 'fast' && { detect }),
    ...(indirectProbes !== 'auto' && { indirectProbes }),
    rng,
    ...start.started,
  });
  return { ...start, random: new Random(rng), settings };
}

/** The settings that depend on several options, or on the nodes that the options name. */
function commandRules(values: PeerValues, start: PeerStart): Partial<PeerSettings> {
  const { seeds, neighbors = [], connect = [], limits = LIMITS } = start;
  // Seeds and clients need connections too.
  const neighborsMax = Math.min(neighborsMaxOf(values), Math.ceil(limits.peerConnectionsMax / 2));
  // With fixed neighbors the peer connects to all of them, and looks for no others.
  const wanted = seeds !== undefined || connect.length > 0 ? values.neighborsMin : 1;
  // In these modes people type, so automatic messages are sent only on request. They also go on
  // to exchange keys or members after the first neighbor has answered.
  const isUdpOrMesh = isUdp(values) || isMesh(values);
  const isOff = values.gossipIntervalMs === Number.POSITIVE_INFINITY;
  return {
    forwardsOnly: isOff || (isUdpOrMesh && values.gossipCount === undefined),
    startsEarly: !isUdpOrMesh,
    livenessIntervalMs: values.periodMs ?? values.livenessIntervalMs,
    neighborsMin: Math.min(Math.max(wanted, neighbors.length), neighborsMax),
    neighborsMax,
    logsLiveness: values.logLiveness === 'on',
    // A peer of the library has a log file only on request.
    logsNewRows: values.logDir !== '',
  };
}
