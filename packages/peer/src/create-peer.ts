/**
 * Builds a peer. `createPeer` completes its settings and chooses its discovery. `startPeer` first
 * applies the rules of the `peer` command to the values of the options, and logs the start.
 */
import { type Address, formatAddress } from '@hearsay/common/address';
import { LIMITS } from '@hearsay/common/limits';
import type { StartFacts } from '@hearsay/common/options/node-options';
import { Random } from '@hearsay/common/random';
import { MemberDiscovery } from './discovery/member-discovery.js';
import { MeshDiscovery } from './discovery/mesh-discovery.js';
import { SeedDiscovery } from './discovery/seed-discovery.js';
import type { DiscoveryFactory } from './neighbors/discovery.js';
import { Peer, type PeerParts } from './peer.js';
import {
  completeSettings,
  isMesh,
  isUdp,
  neighborsMaxOf,
  type PeerSettings,
  type PeerValues,
} from './settings/options.js';

export interface PeerOptions extends PeerParts {
  /** Seeds to register with. Without seeds, peers are found through `neighbors` and `connect`. */
  readonly seeds?: readonly Address[] | undefined;
  /** Number of seeds in the config, if the addresses of some are not known. */
  readonly seedCount?: number | undefined;
  /** Peers to join through. */
  readonly connect?: readonly Address[];
  readonly settings?: Partial<PeerSettings>;
  /** Replaces the discovery that follows from the options above. */
  readonly discovery?: DiscoveryFactory;
}

export function createPeer(options: PeerOptions): Peer {
  const { seeds, seedCount, neighbors = [], connect = [] } = options;
  const settings = completeSettings(options.settings ?? {});
  const discovery: DiscoveryFactory = (context, events) => {
    if (isMesh(settings)) return new MeshDiscovery(context, events, connect);
    if (seeds === undefined) return new MemberDiscovery(context, events, neighbors, connect);
    return new SeedDiscovery(context, events, seeds, seedCount);
  };
  return new Peer(options, settings, options.discovery ?? discovery);
}

export interface PeerStart extends Omit<PeerOptions, 'random'> {
  /** The random seed. */
  readonly rng: number;
  readonly started: StartFacts<'peer-started'>;
}

/**
 * The command, the library and the simulator all start their peers with this function.
 * `start.settings` replaces settings that would follow from the values.
 */
export function startPeer(values: PeerValues, start: PeerStart): Peer {
  const { runtime, rng, seeds, neighbors = [], connect = [] } = start;
  const settings = completeSettings({
    ...values,
    ...commandRules(values, start),
    ...start.settings,
  });
  const { config, transport, overlay, alpha, detect, indirectProbes, diffusionMs } = settings;
  const { gossipIntervalMs, gossipCount } = settings;
  runtime.record({
    event: 'peer-started',
    ...(seeds && { config, seeds: seeds.map(formatAddress) }),
    ...(neighbors.length > 0 && { given: neighbors.map(formatAddress) }),
    ...(connect.length > 0 && { connect: connect.map(formatAddress) }),
    ...(transport !== 'tcp' && { transport }),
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
  return createPeer({ ...start, random: new Random(rng), settings });
}

/** The settings that depend on several options, or on the nodes that the options name. */
function commandRules(values: PeerValues, start: PeerStart): Partial<PeerSettings> {
  const { seeds, neighbors = [], connect = [], limits = LIMITS } = start;
  // Seeds and clients need connections too.
  const neighborsMax = Math.min(neighborsMaxOf(values), Math.ceil(limits.peerLinksMax / 2));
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
