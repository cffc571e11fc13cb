/**
 * Creates a peer from plain options. The defaults are those of the `peer` command, except that
 * automatic messages are also sent with `udp` and `mesh`.
 */
import type { Address } from '@hearsay/common/address';
import { LIMITS } from '@hearsay/common/limits';
import { defaultNeighborsMax, type PeerSettings } from './context.js';
import { MemberDiscovery } from './discovery/member-discovery.js';
import { MeshDiscovery } from './discovery/mesh-discovery.js';
import { SeedDiscovery } from './discovery/seed-discovery.js';
import { datedFormat, numberedFormat, signedFormat } from './gossip/message-format.js';
import type { DiscoveryFactory } from './neighbors/discovery.js';
import { type NeighborSelector, RankedSelector } from './neighbors/neighbor-selector.js';
import { Peer, type PeerParts } from './peer.js';

type AssembledParts =
  | 'limits'
  | 'discovery'
  | 'neighborSelector'
  | 'messageFormat'
  | 'udpGossip'
  | 'settings';

export interface PeerOptions extends Omit<PeerParts, AssembledParts> {
  readonly limits?: PeerParts['limits'];
  /** Seeds to register with. Without seeds, peers are found through `neighbors` and `connect`. */
  readonly seeds?: readonly Address[] | undefined;
  /** Number of seeds in the config, if the addresses of some are not known. */
  readonly seedCount?: number | undefined;
  /** Fixed neighbors. */
  readonly neighbors?: readonly Address[];
  /** Peers to join through. */
  readonly connect?: readonly Address[];
  /** `mesh` connects to all peers. Default: `ranked`, a few neighbors, older peers first. */
  readonly overlay?: 'ranked' | 'mesh';
  /** Preference for older peers; 0 = uniform. Default: 0.5. */
  readonly alpha?: number;
  /** Default: `tcp`. */
  readonly transport?: 'tcp' | 'tls' | 'udp';
  /** Required with `transport: 'udp'`. */
  readonly udp?: UdpOptions | undefined;
  readonly settings?: Partial<PeerSettings>;
  /** Replaces the discovery that follows from the options above. */
  readonly discovery?: DiscoveryFactory;
  /** Replaces the selection of neighbors by `alpha`. */
  readonly neighborSelector?: NeighborSelector;
}

export interface UdpOptions {
  /** Random text from which the keys of the neighbors are derived. */
  readonly secret: string;
  /** Name in automatic messages. */
  readonly name: string;
  /** Offset of the local time zone from UTC at a time. */
  readonly utcOffsetMsAt: (wallMs: number) => number;
}

export function createPeer(options: PeerOptions): Peer {
  const { transport = 'tcp', overlay = 'ranked', alpha = 0.5, neighbors = [], udp } = options;
  if (transport === 'udp' && udp === undefined) throw new Error("transport 'udp' needs `udp`");
  return new Peer({
    ...options,
    discovery: options.discovery ?? discoveryFor(options),
    neighborSelector: options.neighborSelector ?? new RankedSelector(alpha),
    messageFormat: messageFormatFor(options),
    udpGossip:
      transport === 'udp' && udp !== undefined
        ? { fixedNeighbors: neighbors, secret: udp.secret }
        : undefined,
    settings: withDefaults(options.settings ?? {}, transport, overlay),
    limits: options.limits ?? LIMITS,
  });
}

function withDefaults(
  settings: Partial<PeerSettings>,
  transport: 'tcp' | 'tls' | 'udp',
  overlay: 'ranked' | 'mesh',
): PeerSettings & Record<keyof PeerSettings, unknown> {
  return {
    gossipIntervalMs: settings.gossipIntervalMs ?? 5_000,
    gossipCount: settings.gossipCount ?? 10,
    wantsHistory: settings.wantsHistory,
    startsEarly: settings.startsEarly,
    forwardsOnly: settings.forwardsOnly,
    diffusionMs: settings.diffusionMs,
    limitsAuthors: settings.limitsAuthors ?? transport === 'udp',
    livenessIntervalMs: settings.livenessIntervalMs ?? 13_000,
    strikesMax: settings.strikesMax ?? 3,
    detectsFast: settings.detectsFast,
    indirectProbes: settings.indirectProbes,
    neighborsMin: settings.neighborsMin ?? 4,
    neighborsMax: settings.neighborsMax ?? defaultNeighborsMax(overlay),
    isFullMesh: settings.isFullMesh ?? overlay === 'mesh',
    logsPings: settings.logsPings,
    logsLiveness: settings.logsLiveness,
    logsNewRows: settings.logsNewRows,
    refusesClassic: settings.refusesClassic ?? transport !== 'tcp',
    statusIntervalMs: settings.statusIntervalMs ?? 10_000,
  };
}

function discoveryFor(options: PeerOptions): DiscoveryFactory {
  const { overlay, seeds, seedCount, neighbors = [], connect = [] } = options;
  return (context, events) => {
    if (overlay === 'mesh') return new MeshDiscovery(context, events, connect);
    if (seeds === undefined) return new MemberDiscovery(context, events, neighbors, connect);
    return new SeedDiscovery(context, events, seeds, seedCount);
  };
}

function messageFormatFor({ transport, udp, signer, readSigned }: PeerOptions) {
  if (transport === 'udp' && udp !== undefined) return datedFormat(udp.utcOffsetMsAt, udp.name);
  return signer === undefined ? numberedFormat : signedFormat(signer, readSigned);
}
