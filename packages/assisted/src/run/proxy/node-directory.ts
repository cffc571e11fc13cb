/**
 * Maps addresses to nodes. Every port of a run belongs to one node, as its own or as an endpoint,
 * so a port identifies a node whatever IP a program uses for this machine.
 */

import { networkInterfaces } from 'node:os';
import { type Address, formatEndpoint, isWildcardIp } from '@hearsay/common/address';
import { excerptOf } from '@hearsay/grader/history/excerpts';
import type { NodeName, WireMessage } from '@hearsay/grader/history/run-event';
import { labIp } from '@hearsay/runtime/ports/run-ports';
import { changeTexts, textsIn } from '../../adapters/envelope.js';
import type { ParsedMessage } from '../../adapters/message-codec.js';
import type { CompleteMessage } from '../../adapters/message-splitter.js';
import {
  applyChanges,
  findAddresses,
  type PartialAddress,
} from '../../adapters/partial-address.js';
import { extensionMessageIn } from './extension-messages.js';

/** The contents of a directory, as a recording stores them. */
export interface DirectoryEntries {
  readonly ownIps: readonly [NodeName, string][];
  readonly addresses: readonly [NodeName, Address][];
  readonly namesByPort: readonly [number, NodeName][];
  readonly dialersByPort: readonly [number, NodeName][];
  readonly machineIps: readonly string[];
  readonly isSealed?: boolean;
}

export class NodeDirectory {
  /** An address is undefined until a program that chooses its own port has announced it. */
  private readonly addresses = new Map<NodeName, Address | undefined>();
  /** Has each node's own port, and the ports at which other nodes know it. */
  protected readonly namesByPort = new Map<number, NodeName>();
  private readonly namesByIp: ReadonlyMap<string, NodeName>;

  /** The nodes for which the lab has dialed, by the local port of its connection. */
  private readonly dialersByPort = new Map<number, NodeName>();
  private readonly machineIps = new Set(
    Object.values(networkInterfaces()).flatMap((all = []) => all.map(({ address }) => address)),
  );

  /** Without a network interface but loopback, every IP that a program can reach is local. */
  protected isSealed = Object.values(networkInterfaces()).every((all = []) =>
    all.every(({ internal }) => internal),
  );

  /** @param ownIps the IPs of the nodes that have one of their own. */
  constructor(readonly ownIps: ReadonlyMap<NodeName, string>) {
    this.namesByIp = new Map(ownIps.entries().map(([name, ip]) => [ip, name]));
  }

  static from(entries: DirectoryEntries): NodeDirectory {
    const directory = new NodeDirectory(new Map(entries.ownIps));
    for (const [name, address] of entries.addresses) directory.addresses.set(name, address);
    for (const [port, name] of entries.namesByPort) directory.namesByPort.set(port, name);
    for (const [port, name] of entries.dialersByPort) directory.addSocket(port, name);
    for (const ip of entries.machineIps) directory.machineIps.add(ip);
    directory.isSealed = entries.isSealed ?? false;
    return directory;
  }

  get entries(): DirectoryEntries {
    return {
      ownIps: [...this.ownIps],
      addresses: [...this.addresses].filter((one): one is [NodeName, Address] => !!one[1]),
      namesByPort: [...this.namesByPort],
      dialersByPort: [...this.dialersByPort],
      machineIps: [...this.machineIps],
      isSealed: this.isSealed,
    };
  }

  /**
   * Adds a node, or updates its address.
   *
   * @param address undefined if the program chooses its port; it is then learned from the first
   * registration.
   */
  add(name: NodeName, address: Address | undefined): void {
    // A node that listens on all IPs is reached at the one it has announced, or at the lab's.
    const isEverywhere = address !== undefined && isWildcardIp(address.ip);
    const ip = this.addressOf(name)?.ip ?? this.ownIps.get(name) ?? labIp;
    this.addresses.set(name, isEverywhere ? { ip, port: address.port } : address);
    if (address !== undefined) this.namesByPort.set(address.port, name);
  }

  /**
   * Handles the address that a node announces. It is accepted if the node chooses its own port and
   * none is known yet, or if only the IP differs, since the node may listen only there. A wrong
   * port is a fault of the program, and must have the same effect as without the lab.
   */
  learnAddress(name: NodeName, { ip, port }: PartialAddress): void {
    const known = this.addressOf(name)?.port ?? port;
    if (port === undefined || port !== known || !this.isLocalIp(ip)) return;
    if ((this.namesByPort.get(port) ?? name) === name) this.add(name, { ip, port });
  }

  /**
   * Learns a node's address from a message that no template knows: the only address in it that
   * belongs to no other node, or the only number that can be a chosen port.
   */
  learnAddressFrom(name: NodeName, text: string): void {
    const readable = textsIn(text).join(' ');
    const found = findAddresses(readable).filter(({ port }) => port !== undefined);
    const numbers = readable.match(/(?<![\w.])\d{5}(?![\w.])/g) ?? [];
    const ip = this.addressOf(name)?.ip ?? labIp;
    const all = found.length > 0 ? found : numbers.map((port) => ({ ip, port: Number(port) }));
    const [own, other] = all.filter((address) => (this.nameOf(address) ?? name) === name);
    if (own !== undefined && other === undefined) this.learnAddress(name, own);
  }

  get firstWithoutAddress(): NodeName | undefined {
    return this.addresses.entries().find(([, address]) => address === undefined)?.[0];
  }

  /**
   * A text with each node's own address in place of those at which its writer knows the others. Two
   * nodes that write down the same message then have the same text.
   */
  withOwnAddresses(text: string): string {
    return this.withAddresses(text, (node) => this.addressOf(node));
  }

  /** Replaces the address of each node that a text mentions, also inside an envelope. */
  withAddresses(text: string, addressOf: (node: NodeName) => Address | undefined): string {
    return changeTexts(text, (one) => translateAddresses(one, this.mentionsIn(one), addressOf));
  }

  private mentionsIn(text: string): AddressMention[] {
    return findMentions(text, (address) => this.nameOf(address));
  }

  /** Records that the target of a connection sees this port as the dialer's. */
  addSocket(port: number, dialer: NodeName): void {
    this.dialersByPort.set(port, dialer);
  }

  /** The node whose connection a program sees as coming from this port and IP. */
  nameOfSocket(port: number, ip: string = labIp): NodeName | undefined {
    return this.namesByIp.get(ip) ?? this.dialersByPort.get(port);
  }

  nodesIn(text: string): NodeName[] {
    const mentions = textsIn(text).flatMap((one) => this.mentionsIn(one));
    return [...new Set(mentions.map(({ node }) => node))];
  }

  /** The node that has this address, as its own or as one of its endpoints. */
  nameOf({ ip, port }: PartialAddress): NodeName | undefined {
    if (port === undefined) return this.namesByIp.get(ip);
    return this.isLocalIp(ip) ? this.namesByPort.get(port) : undefined;
  }

  /** The event of a message, without its sender and its receiver. */
  describe({ text, parsed }: CompleteMessage) {
    // The data was read as Latin-1, which preserves all bytes.
    const shown = excerptOf(Buffer.from(text, 'latin1').toString('utf8'));
    const extension = parsed.kind === 'other' ? extensionMessageIn(text) : undefined;
    return { kind: 'said', message: extension ?? this.withNames(parsed), text: shown } as const;
  }

  /** Replaces addresses with node names. Unknown addresses are kept. */
  withNames(parsed: ParsedMessage): WireMessage {
    const name = ({ ip, port }: PartialAddress): NodeName =>
      this.nameOf({ ip, port }) ?? formatEndpoint(ip, port);
    // An IP alone identifies a node only if each has its own.
    const nameIfCertain = (endpoint: PartialAddress | undefined): NodeName | undefined =>
      endpoint?.port === undefined ? endpoint && this.nameOf(endpoint) : name(endpoint);
    switch (parsed.kind) {
      case 'register':
      case 'connect':
        return { kind: parsed.kind, peer: nameIfCertain(parsed.peer) };
      case 'list':
        // A seed may name itself beside its list.
        return { kind: 'list', peers: parsed.peers.map(name).filter((one) => !/^seed/.test(one)) };
      case 'gossip':
        return { kind: 'gossip', id: parsed.id };
      case 'dead-node':
        return {
          kind: 'dead-node',
          dead: nameIfCertain(parsed.dead),
          by: parsed.peer && name(parsed.peer),
          lacks: missingFieldOf(parsed),
        };
      default:
        return { kind: parsed.kind };
    }
  }

  /** Returns undefined until it is known. */
  addressOf(name: NodeName): Address | undefined {
    return this.addresses.get(name);
  }

  private isLocalIp(ip: string): boolean {
    const isLoopback = ip.startsWith('127.') || ip === '::1';
    return this.isSealed || isLoopback || isWildcardIp(ip) || this.machineIps.has(ip);
  }
}

/**
 * A required field that a dead-node message lacks, unless the template skips part of the message.
 */
function missingFieldOf({ time, peer, saysMore }: Extract<ParsedMessage, { kind: 'dead-node' }>) {
  if (saysMore) return undefined;
  if (time === undefined) return 'its time';
  return peer === undefined ? 'its reporter' : undefined;
}

/** The position of a node's IP or port in a text. */
export interface AddressMention {
  readonly part: 'ip' | 'port';
  readonly start: number;
  readonly end: number;
  readonly node: NodeName;
}

/**
 * Finds ports that are not part of a longer number or an IP. Hashes and keys are matched as a
 * whole, since they may contain any digits.
 */
const numberPattern = new RegExp(
  [
    // Without a terminator, the time or the IP that begins the next message touches the port.
    /(?<=[:,] ?)\d{5}(?=1[7-9]\d{8}|20\d\d-\d\d-|\d\d[:.-]\d\d[:.-]\d\d|127\.0\.)/.source,
    /(?<![\w.])[\da-f]{8,}(?!\w)|(?<![\d.])\d{4,5}(?![\d]|\.\d)/.source,
  ].join('|'),
  'g',
);

/** Finds the IPs and ports of nodes in a text, in the order of their positions. */
export function findMentions(
  text: string,
  nameOf: (endpoint: PartialAddress) => NodeName | undefined,
): AddressMention[] {
  const mentions: AddressMention[] = [];
  for (const { index: start, 0: digits } of text.matchAll(numberPattern)) {
    const node = nameOf({ ip: labIp, port: Number(digits) });
    if (node !== undefined)
      mentions.push({ node, part: 'port', start, end: start + digits.length });
  }
  if (mentions.length === 0) return mentions;
  for (const { ip, port, host, hostAt, portAt } of findAddresses(text)) {
    const node = nameOf({ ip, port });
    // Host names that mean the loopback IP can stay.
    if (node === undefined || portAt === undefined || isGenericHost(host)) continue;
    mentions.push({ node, part: 'ip', start: hostAt, end: hostAt + host.length });
  }
  return mentions.sort((a, b) => a.start - b.start);
}

/**
 * Replaces addresses in a message with those at which its reader knows the same nodes. A port alone
 * also counts, since programs write `127.0.0.1 6001`, put the port before the IP, or send only the
 * port.
 */
export function translateAddresses(
  text: string,
  mentions: readonly AddressMention[],
  addressOf: (node: NodeName) => Address | undefined,
): string {
  const changes = mentions.flatMap(({ node, part, start, end }) => {
    const address = addressOf(node);
    return address === undefined ? [] : { start, end, text: String(address[part]) };
  });
  return applyChanges(text, changes);
}

function isGenericHost(host: string): boolean {
  return host === 'localhost' || host === '0.0.0.0';
}
