/**
 * Assigns ports to the nodes of a run. Each node gets a block of consecutive ports: the first is
 * its own; the others are proxy endpoints, at which the other nodes know it.
 *
 * Blocks do not overlap, so two nodes agree on which of them has the smaller address, whichever
 * endpoints they use; some programs resolve crossing connections that way. All ports of a run have
 * the same number of digits, so a message keeps its length when its addresses are translated.
 *
 * The range is divided into slots. Each slot has a lock port, held by the run that owns the slot:
 * parallel labs do not collide, and a crashed lab releases its slots.
 */

/** Listening address of the lab, unless each node has its own IP. */
export const labIp = '127.0.0.1';
/** A subnet without its first and last address. */
const ipsPerSubnet = 254;

/**
 * Gives each node its own IP, as if it ran on its own machine. On Linux, all of 127.0.0.0/8 is
 * local; 127.0.1.1 is skipped because Debian assigns it to the host name.
 */
export function ownIpsFor(names: readonly string[]): Map<string, string> {
  const ipOf = (index: number) =>
    `127.0.${2 + Math.floor(index / ipsPerSubnet)}.${1 + (index % ipsPerSubnet)}`;
  return new Map(names.map((name, index) => [name, ipOf(index)]));
}

/** The lock ports come first, then the slots. */
export interface PortRange {
  readonly from: number;
  readonly to: number;
}

/** By number of digits. */
export const portRanges = {
  /** Above it, Linux picks the ports of outgoing connections. */
  5: { from: 10_000, to: 32_767 },
  /** Below it are the ports of system services. */
  4: { from: 2_000, to: 9_999 },
} as const satisfies Record<number, PortRange>;

export type PortDigits = keyof typeof portRanges;

/** A small network takes three slots, so that few ports are wasted. */
const portsPerSlot = 64;
/** Additional ports per block, in case other programs use some. */
export const sparePorts = 4;

export function slotsIn({ from, to }: PortRange): number {
  return Math.floor((to + 1 - from) / (portsPerSlot + 1));
}

export function lockPort(slot: number, range: PortRange): number {
  return range.from + slot;
}

/** The ports from `from`, the node's own, to `to`. */
export interface PortBlock {
  readonly from: number;
  readonly to: number;
}

function portsPerBlock(nodes: number): number {
  // One for the node, one for each other node, and one for unidentified clients.
  return nodes + 1 + sparePorts;
}

export function slotsFor(nodes: number): number {
  return Math.ceil((nodes * portsPerBlock(nodes)) / portsPerSlot);
}

/** In the order of the names, starting at a slot. */
export function blocksFrom(
  slot: number,
  names: readonly string[],
  range: PortRange,
): Map<string, PortBlock> {
  const size = portsPerBlock(names.length);
  const first = range.from + slotsIn(range) + slot * portsPerSlot;
  return new Map(
    names.map((name, index) => {
      const from = first + index * size;
      return [name, { from, to: from + size - 1 }];
    }),
  );
}
