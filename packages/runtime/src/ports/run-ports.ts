/**
 * Claims ports for a run, until it releases them or its process exits. Each node gets a block of
 * consecutive ports: the first is its own, and the others are the proxy endpoints at which the
 * other nodes know it.
 *
 * Blocks do not overlap, so two nodes agree on which of them has the smaller address, whichever
 * endpoints they use; some programs resolve crossing connections that way. All ports of a run have
 * the same number of digits, so a message keeps its length when its addresses are translated.
 *
 * The range is divided into slots. Each slot has a lock port, held by the run that owns the slot:
 * parallel labs do not collide, and a crashed lab releases its slots.
 */
import { randomInt } from 'node:crypto';
import type { Server } from 'node:net';
import { setTimeout as elapsed } from 'node:timers/promises';
import type { Address } from '@hearsay/common/address';
import { Random } from '@hearsay/common/random';
import { failure, type Result, success } from '@hearsay/common/result';
import { connectionPorts, holdPort, portState } from './port-state.js';

/** The lab listens at this IP, unless each node has its own IP. */
export const labIp = '127.0.0.1';
/** The first and the last address of a subnet are not used. */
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

/** The last IP of a run if this machine lacks it. By default, macOS has only 127.0.0.1. */
export async function missingIpOf(ownIps: ReadonlyMap<string, string>) {
  const ip = [...ownIps.values()].at(-1) ?? labIp;
  return (await portState({ ip, port: 0 })) === 'not-here' ? ip : undefined;
}

/** The lock ports come first, then the slots. */
export interface PortRange {
  readonly from: number;
  readonly to: number;
}

/** The key is the number of digits of the ports. */
export const portRanges = {
  /** Above it, Linux picks the ports of outgoing connections. */
  5: { from: 10_000, to: 32_767 },
  /** Below it are the ports of system services. */
  4: { from: 2_000, to: 9_999 },
} as const satisfies Record<number, PortRange>;

export type PortDigits = keyof typeof portRanges;

/** A small network takes three slots, so that few ports are wasted. */
const portsPerSlot = 64;
/** Each block has this many additional ports, in case other programs use some. */
const sparePorts = 4;

export function slotsIn({ from, to }: PortRange): number {
  return Math.floor((to + 1 - from) / (portsPerSlot + 1));
}

export function lockPort(slot: number, range: PortRange): number {
  return range.from + slot;
}

function portsPerBlock(nodes: number): number {
  // There is one port for the node, one for each other node, and one for unidentified clients.
  return nodes + 1 + sparePorts;
}

export function slotsFor(nodes: number): number {
  return Math.ceil((nodes * portsPerBlock(nodes)) / portsPerSlot);
}

/** The ports of each node's block. The blocks follow in the order of the names, from a slot on. */
export function blocksFrom(slot: number, names: readonly string[], range: PortRange) {
  const size = portsPerBlock(names.length);
  const first = range.from + slotsIn(range) + slot * portsPerSlot;
  const blockAt = (index: number) =>
    Array.from({ length: size }, (_, n) => first + index * size + n);
  return new Map(names.map((name, index) => [name, blockAt(index)]));
}

/** For about this long, the system keeps ports of closed connections from being used again. */
const rememberedMs = 65_000;
const retryMs = 1_000;

export interface PortOptions {
  /** The number of digits of each port. */
  readonly digits?: PortDigits;
  /** Whether each node gets its own IP. */
  readonly ownIps?: boolean;
}

export class RunPorts {
  private readonly ownAddresses = new Map<string, Address>();

  private constructor(
    /** The ports of each node's block that have not been taken yet. */
    private readonly unused: ReadonlyMap<string, number[]>,
    private readonly locks: readonly Server[],
    /** This has only the nodes with an IP of their own. */
    readonly ips: ReadonlyMap<string, string>,
  ) {}

  /** The error is a sentence for the report. */
  static async claim(
    names: readonly string[],
    random: Random,
    { digits = 5, ownIps = false }: PortOptions = {},
  ): Promise<Result<RunPorts, string>> {
    const range = portRanges[digits];
    const ips = ownIps ? ownIpsFor(names) : new Map<string, string>();
    const ip = await missingIpOf(ips);
    if (ip !== undefined)
      return failure(`Each node needs a loopback IP, but ${ip} does not belong to this machine.`);
    const places = slotsIn(range) - slotsFor(names.length) + 1;
    if (places < 1) return failure(`There are not enough ports for ${names.length} nodes.`);
    const untilMs = performance.now() + rememberedMs;
    while (performance.now() < untilMs) {
      const ports = await RunPorts.claimFrom(random.below(places), names, range, ips);
      if (ports !== undefined) return success(ports);
      await elapsed(retryMs);
    }
    return failure('Other runs use all ports: wait until some of them have ended.');
  }

  /** Claims the first free slots, beginning with this one. Returns undefined if none are free. */
  private static async claimFrom(
    firstSlot: number,
    names: readonly string[],
    range: PortRange,
    ips: ReadonlyMap<string, string>,
  ): Promise<RunPorts | undefined> {
    const needed = slotsFor(names.length);
    const slotCount = slotsIn(range);
    let slot = firstSlot;
    for (let tried = 0; tried < slotCount;) {
      const locks = await lockSlots(slot, needed, range);
      if (locks.length === needed) {
        const ports = new RunPorts(blocksFrom(slot, names, range), locks, ips);
        // Without a free file descriptor, the locks are released, and the claim tries again.
        if (await ports.chooseOwnAddresses().catch(() => false)) return ports;
      }
      for (const server of locks) server.close();
      // Continue after the first slot that is taken.
      tried += locks.length + 1;
      slot += locks.length + 1;
      if (slot > slotCount - needed) slot = 0;
    }
    return undefined;
  }

  /** The address at which a node listens. */
  addressOf(name: string): Address {
    const address = this.ownAddresses.get(name);
    if (address === undefined) throw new Error(`no ports were claimed for ${name}`);
    return address;
  }

  ipOf(name: string): string {
    return this.ips.get(name) ?? labIp;
  }

  /** The next unused port of a node's block, if any is left. */
  takePort(name: string): number | undefined {
    return this.unused.get(name)?.shift();
  }

  release(): void {
    for (const server of this.locks) server.close();
  }

  /** @returns false if other programs use all ports of a block. */
  private async chooseOwnAddresses(): Promise<boolean> {
    const remembered = connectionPorts();
    const all = [...this.unused.keys()].map(async (name) => {
      for (let skipped = 0; skipped <= sparePorts; skipped += 1) {
        const port = this.takePort(name);
        if (port === undefined || remembered.has(port)) continue;
        const address = { ip: this.ipOf(name), port };
        if ((await portState(address)) !== 'free') continue;
        this.ownAddresses.set(name, address);
        return true;
      }
      return false;
    });
    return (await Promise.all(all)).every(Boolean);
  }
}

/** Locks consecutive slots, up to the first that is taken. */
async function lockSlots(slot: number, count: number, range: PortRange): Promise<Server[]> {
  const locks: Server[] = [];
  while (locks.length < count) {
    const address = { ip: labIp, port: lockPort(slot + locks.length, range) };
    // Without a free file descriptor, the caller releases its locks and tries again later.
    const held = await holdPort(address).catch(() => 'taken');
    if (typeof held === 'string') break;
    locks.push(held.unref());
  }
  return locks;
}

/** Claims ports for something other than a scenario run. They come in ascending order. */
export async function claimPorts(count: number) {
  // A claim for n names has more than n² ports, since a run needs one for each pair.
  const names = Array.from({ length: Math.ceil(Math.sqrt(count)) }, (_, index) => String(index));
  const claimed = await RunPorts.claim(names, new Random(randomInt(2 ** 31)));
  if (!claimed.ok) throw new Error(claimed.error);
  const ports: number[] = [];
  for (const name of names) {
    for (let port = claimed.value.takePort(name); port; port = claimed.value.takePort(name)) {
      if (ports.length < count && (await portState({ ip: labIp, port })) === 'free')
        ports.push(port);
    }
  }
  if (ports.length < count) {
    claimed.value.release();
    throw new Error(`too few ports of ${labIp} are free`);
  }
  return { ip: labIp, ports, release: () => claimed.value.release() };
}
