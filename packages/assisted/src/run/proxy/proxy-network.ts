/**
 * Proxies all connections between the nodes of a run, so that the lab can record messages and
 * simulate cut, slow and lossy links without special rights.
 *
 * Each node listens at its own address, but knows every other node only by a proxy endpoint, which
 * exists for that pair. Config files contain endpoints, and addresses in messages are translated
 * for the reader. Datagrams are forwarded unchanged.
 *
 * Addresses in encrypted or signed messages cannot be translated. Then each node has one
 * endpoint for all others, which are identified by their own IPs.
 */

import type { Socket } from 'node:net';
import type { Address } from '@hearsay/common/address';
import { BoundedMap } from '@hearsay/common/bounded-map';
import { type NodeName, roleOf } from '@hearsay/grader/history/run-event';
import { openFilesMax } from '@hearsay/runtime/sockets/connection-limits';
import type { DatagramSocket } from '@hearsay/runtime/sockets/datagram-socket';
import { textsIn } from '../../adapters/envelope.js';
import { findAddresses } from '../../adapters/partial-address.js';
import { DatagramProxy } from './datagram-proxy.js';
import type { LinkChange } from './link-conditions.js';
import { ProxyConnection } from './proxy-connection.js';
import { ProxyContext, type ProxyOptions } from './proxy-context.js';
import { ProxyEndpoint } from './proxy-endpoint.js';
import { resetConnection } from './proxy-stream.js';

/** The lab notices a new listening socket within this time, since it looks twice a second. */
const noticeMs = 600;

/** `client` is undefined if several nodes share one config file. */
interface EndpointEntry {
  readonly client: NodeName | undefined;
  readonly target: NodeName;
  readonly endpoint: ProxyEndpoint;
}

const filesMax = openFilesMax() ?? Number.POSITIVE_INFINITY;
/** Files for each connection: one to the node that dials, and one to its target. */
const filesPerConnection = 2;
/**
 * The share of the allowed files that connections may take; without more, the system drops some.
 */
const filesShareMax = 0.8;
/**
 * Connections that one side has ended, of all runs. Many programs open one for each message and
 * never close those they accept.
 */
const halfClosedMax = Math.min(2_000, Math.floor((0.25 * filesMax) / filesPerConnection));

export class ProxyNetwork extends ProxyContext {
  /** The number of connections of all runs in this process. */
  private static openConnections = 0;
  /** Beyond the limit, the oldest half-closed connection of all runs is closed. */
  private static readonly halfClosed = new BoundedMap<ProxyConnection, true>(
    halfClosedMax,
    (_, oldest) => oldest.destroy(),
  );
  /** Why connections may have failed though the programs did nothing wrong. */
  machineFault: string | undefined;

  private readonly endpoints = new Map<string, EndpointEntry>();
  private readonly connections = new Set<ProxyConnection>();

  /** Whether the lab still assumes that a node listens, since it has begun to dial. */
  private readonly isAssumed = new Map<NodeName, boolean>();
  /** Nodes that only the seeds can connect to. */
  readonly hiddenFromPeers = new Set<NodeName>();
  /** The node that was told each port of an endpoint; undefined if several were. */
  private readonly clientsByPort = new Map<number, NodeName | undefined>();
  /** How the lab may have changed what the programs did, as a sentence. */
  disturbance: string | undefined;
  private connectionCount = 0;
  /** This is undefined if the nodes use no UDP. */
  private readonly datagramProxy: DatagramProxy | undefined;

  constructor(options: ProxyOptions) {
    super(options);
    if (options.hasDatagrams) this.datagramProxy = new DatagramProxy(this);
  }

  /** One side of a connection has finished sending; the other may never close. */
  onHalfClosed(connection: ProxyConnection): void {
    ProxyNetwork.halfClosed.set(connection, true);
  }

  onClosed(connection: ProxyConnection): void {
    if (this.connections.delete(connection)) ProxyNetwork.openConnections -= 1;
    ProxyNetwork.halfClosed.delete(connection);
  }

  /** The address that a node has to announce, so that others reach it through the proxy. */
  async advertisedAddressOf(name: NodeName): Promise<Address> {
    const { hasSharedEndpoints, ports } = this.options;
    return hasSharedEndpoints ? this.endpointFor(undefined, name) : ports.addressOf(name);
  }

  /**
   * The address at which a client knows the target.
   *
   * @param client undefined if several nodes share one config file; they are then identified by
   * their messages.
   */
  async endpointFor(client: NodeName | undefined, target: NodeName): Promise<Address> {
    const { address } = await this.openEndpoint(client, target);
    if (address !== undefined) return address;
    // Without a free port, the two can only connect directly.
    this.wireComplete = false;
    return this.addressOf(target) ?? this.options.ports.addressOf(target);
  }

  /** Gives a node new endpoints and closes the old ones. */
  async replaceEndpoints(target: NodeName): Promise<void> {
    const oldEndpoints = [...this.endpoints].filter(([, entry]) => entry.target === target);
    for (const [key, { endpoint }] of oldEndpoints) {
      this.endpoints.delete(key);
      // Messages that still contain the old port no longer name the node.
      if (endpoint.address !== undefined) this.namesByPort.delete(endpoint.address.port);
    }
    await Promise.all(oldEndpoints.map(([, { endpoint }]) => endpoint.destroy()));
  }

  /** Gives a node new endpoints, so that it seems to be another. The old ones still lead to it. */
  addIdentity(target: NodeName): void {
    for (const [key, entry] of [...this.endpoints].filter(([, one]) => one.target === target)) {
      this.endpoints.delete(key);
      this.endpoints.set(`${key} at ${entry.endpoint.address?.port}`, entry);
    }
  }

  /** Finds or creates the endpoint at which a client knows the target, without opening it. */
  private entryFor(asking: NodeName | undefined, target: NodeName): EndpointEntry {
    const { hasSharedEndpoints, hasDatagrams, ports } = this.options;
    const client = hasSharedEndpoints ? undefined : asking;
    const key = `${client ?? ''} → ${target}`;
    const known = this.endpoints.get(key);
    if (known !== undefined) return known;
    const endpoint = new ProxyEndpoint(
      ports.ipOf(target),
      // Some programs dial a port of their config file at an IP that is written in their source.
      this.isSealed && !hasDatagrams ? '0.0.0.0' : ports.ipOf(target),
      () => ports.takePort(target) ?? ports.takePort(client ?? target),
      (socket) => this.accept(client, target, socket),
      this.datagramProxy &&
        ((source, bytes) => this.forwardDatagram(client, source, target, bytes)),
    );
    const entry = { client, target, endpoint };
    this.endpoints.set(key, entry);
    return entry;
  }

  private async openEndpoint(
    client: NodeName | undefined,
    target: NodeName,
  ): Promise<ProxyEndpoint> {
    const entry = this.entryFor(client, target);
    await this.update(entry);
    const { address } = entry.endpoint;
    if (address !== undefined) {
      this.namesByPort.set(address.port, target);
      this.clientsByPort.set(address.port, entry.client);
    }
    return entry.endpoint;
  }

  /** Lends the port at which a client knows the target, so that a connection can come from it. */
  async withEndpointPort<T>(
    client: NodeName,
    target: NodeName,
    use: (port?: number) => Promise<T>,
  ) {
    const endpoint = await this.openEndpoint(client, target);
    await endpoint.setListening(false);
    const result = await use(endpoint.address?.port);
    await this.openEndpoint(client, target);
    return result;
  }

  /** Notices an address that a node can only know because the lab has failed to translate it. */
  watchAddresses(writer: NodeName, piece: string): void {
    if (this.options.hasSharedEndpoints || this.options.isBypassed) return;
    for (const { ip, port } of findAddresses(textsIn(piece).join(' '))) {
      const node = port === undefined ? undefined : this.nameOf({ ip, port });
      // Guests split their messages on purpose.
      if (port === undefined || node === undefined || node.startsWith('guest')) continue;
      const holder = this.clientsByPort.has(port) ? this.clientsByPort.get(port) : node;
      // Seeds may share a process or a folder.
      if (holder === undefined || [holder, writer].every((one) => roleOf(one) === 'seed')) continue;
      if (holder === writer) continue;
      this.disturbance ??= `${writer} got an address of ${node} that the grader did not translate`;
    }
  }

  /**
   * While a node is not listening, connections to it are refused. Without this call, they are
   * accepted, and reset if the node does not answer.
   */
  async setListening(name: NodeName, isListening: boolean): Promise<void> {
    if (isListening) this.notListening.delete(name);
    else this.notListening.add(name);
    this.isAssumed.delete(name);
    if (!isListening) this.datagramProxy?.forget(name);
    for (const connection of isListening ? [] : this.connections) {
      if (connection.target === name) connection.resetTarget();
    }
    await this.updateEndpoints(name);
  }

  /** Refuses connections to a node that dials, but does not listen. */
  async neverListens(name: NodeName): Promise<void> {
    this.notListening.add(name);
    this.isAssumed.set(name, false);
    await this.updateEndpoints(name);
  }

  /**
   * Resolves when a node that has just started can be called back. It may listen already, but the
   * lab needs some time to notice, and accepts connections for it until then.
   */
  async assumeListening(name: NodeName): Promise<void> {
    if (!this.notListening.has(name)) return;
    if (!this.isAssumed.has(name)) {
      this.isAssumed.set(name, true);
      const refuse = () => this.isAssumed.get(name) && this.neverListens(name);
      setTimeout(refuse, noticeMs).unref();
    }
    await this.updateEndpoints(name);
  }

  /** Changes the links between two groups. A cut resets their connections and refuses new ones. */
  async changeLinks(
    one: readonly NodeName[],
    other: readonly NodeName[],
    change: LinkChange,
  ): Promise<void> {
    this.conditions.add(one, other, change);
    const updated = this.updateEndpoints();
    for (const connection of change.cut ? [...this.connections] : []) {
      const { dialer, target } = connection;
      if (dialer !== undefined && this.conditions.isCut(dialer, target)) connection.reset();
    }
    await updated;
  }

  /** Restores all links. */
  heal(): Promise<void> {
    this.conditions.clear();
    return this.updateEndpoints();
  }

  /** Closes all endpoints and connections. The caller releases the ports. */
  async close(): Promise<void> {
    this.datagramProxy?.close();
    this.isAssumed.clear();
    const closed = [...this.endpoints.values()].map(({ endpoint }) => endpoint.destroy());
    for (const connection of [...this.connections]) connection.reset();
    await Promise.all(closed);
  }

  /** Updates the endpoints of one target, or of all. */
  private async updateEndpoints(name?: NodeName): Promise<void> {
    const affected = [...this.endpoints.values()].filter(
      ({ target }) => target === (name ?? target),
    );
    await Promise.all(affected.map((entry) => this.update(entry)));
  }

  /** Opens or closes an endpoint according to the current faults. */
  private update({ client, target, endpoint }: EndpointEntry): Promise<void> {
    const isCut = client !== undefined && this.conditions.isCut(client, target);
    const isHidden = this.hiddenFromPeers.has(target) && roleOf(client ?? '') === 'peer';
    const isUp = this.isAssumed.get(target) || !this.notListening.has(target);
    return endpoint.setListening(isUp && !isCut && !isHidden);
  }

  private accept(client: NodeName | undefined, target: NodeName, socket: Socket): void {
    const ip = this.options.hasSharedEndpoints ? socket.remoteAddress : undefined;
    const dialer = ip === undefined ? client : this.nameOf({ ip, port: undefined });
    if (dialer !== undefined && this.conditions.isCut(dialer, target)) {
      resetConnection(socket);
      return;
    }
    this.connectionCount += 1;
    const connection = new ProxyConnection(this.connectionCount, dialer, target, socket, this);
    this.connections.add(connection);
    ProxyNetwork.openConnections += 1;
    const files = ProxyNetwork.openConnections * filesPerConnection;
    if (files > filesShareMax * filesMax)
      this.machineFault = `the grader may open only ${filesMax} files`;
    void connection.connect();
  }

  /** Drops the datagram if its sender cannot be identified. */
  private forwardDatagram(
    client: NodeName | undefined,
    source: Address,
    target: NodeName,
    bytes: Uint8Array,
  ): void {
    // A program without its own IP may still send from its own port.
    const byIp = this.options.hasSharedEndpoints ? { ip: source.ip, port: undefined } : source;
    const from = client ?? this.nameOf(byIp) ?? this.nameOf(source);
    if (from !== undefined) this.datagramProxy?.forward({ from, source, to: target }, bytes);
  }

  /**
   * The socket from which a client gets the target's datagrams; a promise if it is not open yet.
   */
  datagramsFor(
    client: NodeName,
    target: NodeName,
  ): DatagramSocket | Promise<DatagramSocket | undefined> {
    const open = this.entryFor(client, target).endpoint.datagrams;
    return open ?? this.openEndpoint(client, target).then(({ datagrams }) => datagrams);
  }

  /** The address of a node in a message. `reader` is undefined if it is not identified yet. */
  addressFor(reader: NodeName | undefined, node: NodeName): Address | Promise<Address> {
    const isKnown = reader === node || this.options.isBypassed;
    const own = isKnown ? this.addressOf(node) : undefined;
    return own ?? this.endpointFor(reader, node);
  }
}
