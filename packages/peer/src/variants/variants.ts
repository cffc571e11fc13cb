/**
 * The variants of the assignment: gossip over UDP, a full mesh, other networks without seeds, and
 * file sharing. Each is off unless an option turns it on, so a reader can skip this folder.
 */

import type { Address } from '@hearsay/common/address';
import type { Contact } from '@hearsay/common/node/host-name';
import type { PeerContext } from '../context.js';
import type { MessageFormat } from '../gossip/message-format.js';
import type { MessageList } from '../gossip/message-list.js';
import { logIfCutOff } from '../neighbors/cut-off.js';
import type { Discovery, DiscoveryEvents } from '../neighbors/discovery.js';
import type { Neighbor } from '../neighbors/neighbor.js';
import type { Neighbors } from '../neighbors/neighbors.js';
import { isMesh, isUdp } from '../settings/options.js';
import { isFileMessage } from './files/file-message.js';
import { FileSharing, type FileSharingOptions } from './files/file-sharing.js';
import { MeshDiscovery } from './mesh/mesh-discovery.js';
import { MemberDiscovery } from './seedless/member-discovery.js';
import { datedFormat } from './udp/dated-format.js';
import { Diffusion } from './udp/diffusion.js';
import { type ReceivedDatagram, UdpGossip } from './udp/udp-gossip.js';

export interface VariantOptions {
  /** Peers to join through. */
  readonly connect?: readonly Contact[];
  /** Whether the user has also named this peer itself there. */
  readonly listsItself?: boolean;
  /** The other workers of this host at the start. Unlike `connect`, they need not return. */
  readonly siblings?: readonly Address[];
  /** Fixed neighbors. */
  readonly neighbors?: readonly Address[];
  /** Required with `transport: 'udp'`. */
  readonly udp?: UdpOptions | undefined;
  readonly files?: FileSharingOptions | undefined;
}

interface UdpOptions {
  /** Random text from which the keys of the neighbors are derived. */
  readonly secret: string;
  /** Name in automatic messages. */
  readonly name: string;
  /** Offset of the local time zone from UTC at a time. */
  readonly utcOffsetMsAt: (wallMs: number) => number;
}

/** Finds peers through `connect` and `neighbors`. */
export function discoveryWithoutSeeds(
  context: PeerContext,
  events: DiscoveryEvents,
  { neighbors = [], connect: given = [], siblings = [] }: VariantOptions,
): Discovery {
  const hasFixedGraph = neighbors.length > 0 && given.length === 0;
  const connect = hasFixedGraph ? given : [...given, ...siblings];
  return isMesh(context.settings)
    ? new MeshDiscovery(context, events, connect)
    : new MemberDiscovery(context, events, neighbors, connect);
}

/** Holds the variants that use datagrams. Each field is undefined while its variant is off. */
export class Variants {
  readonly udp: UdpGossip | undefined;
  readonly format: MessageFormat | undefined;
  readonly diffusion: Diffusion | undefined;
  readonly files: FileSharing | undefined;

  /** @param startGossip is called when a classic UDP program turns out to be a neighbor. */
  constructor(
    private readonly context: PeerContext,
    messages: MessageList,
    private readonly neighbors: Neighbors,
    { udp, files, neighbors: fixed = [] }: VariantOptions,
    startGossip: () => void,
  ) {
    const { settings } = context;
    if (isUdp(settings)) {
      if (udp === undefined) throw new Error("transport 'udp' needs `udp`");
      this.udp = new UdpGossip(context, messages, neighbors, fixed, udp.secret, startGossip);
      this.format = datedFormat(udp.utcOffsetMsAt, udp.name);
    }
    if (settings.diffusionMs !== undefined)
      this.diffusion = new Diffusion(context, settings.diffusionMs);
    this.files = files && new FileSharing(context, files);
  }

  /** @returns the datagram if it may be gossip. */
  readDatagram(from: Address, bytes: Uint8Array): ReceivedDatagram | undefined {
    if (this.files === undefined || !isFileMessage(bytes)) return this.udp?.read(from, bytes);
    this.files.readDatagram(from, bytes);
    return undefined;
  }

  neighborRemoved(neighbor: Neighbor): void {
    this.diffusion?.neighborRemoved(neighbor);
    const { size } = this.udp ?? this.neighbors;
    if (!this.neighbors.hasLeft) logIfCutOff(this.context, size, neighbor.id);
  }
}
