/** A proxy over real sockets, with nodes that the test controls. */
import { once } from 'node:events';
import { connect, createServer, type Socket } from 'node:net';
import type { Address } from '@hearsay/common/address';
import { Random } from '@hearsay/common/random';
import type { NodeName, WireEvent } from '@hearsay/grader/history/run-event';
import { type PortOptions, RunPorts } from '@hearsay/runtime/ports/run-ports';
import { until } from '../../../../../test/kit/until.js';
import { dialectSchema } from '../../../src/adapters/dialect.js';
import { MessageCodec } from '../../../src/adapters/message-codec.js';
import type { ProxyOptions } from '../../../src/run/proxy/proxy-context.js';
import { ProxyNetwork } from '../../../src/run/proxy/proxy-network.js';

/** One end of a connection, with the data it has received. */
export class TestConnection {
  /** The received chunks. */
  readonly pieces: Buffer[] = [];
  /** What happened to it: `end`, `close`, or an error code. */
  readonly events: string[] = [];

  constructor(readonly socket: Socket) {
    socket.on('data', (piece: Buffer) => this.pieces.push(piece));
    socket.on('error', (error: NodeJS.ErrnoException) => this.events.push(error.code ?? ''));
    socket.on('end', () => this.events.push('end'));
    socket.on('close', () => this.events.push('close'));
  }

  get receivedText(): string {
    return Buffer.concat(this.pieces).toString('latin1');
  }

  send(text: string): void {
    this.socket.write(text, 'latin1');
  }
}

/** The nodes of one test. `close` stops them all. */
export class ProxyHarness {
  readonly events: WireEvent[] = [];
  /** The connections that each node has accepted. */
  readonly accepted = new Map<NodeName, TestConnection[]>();
  readonly proxy: ProxyNetwork;
  private readonly cleanups: (() => unknown)[] = [];

  private constructor(
    readonly ports: RunPorts,
    readonly codec: MessageCodec,
    mode: Partial<ProxyOptions>,
  ) {
    const report = (event: WireEvent) => this.events.push(event);
    this.proxy = new ProxyNetwork({ ...mode, ports, codec, random: new Random(1), report });
  }

  static async open(
    names: readonly NodeName[],
    dialect: object = {},
    { ownIps = false, ...mode }: Pick<PortOptions, 'ownIps'> & Partial<ProxyOptions> = {},
  ): Promise<ProxyHarness> {
    const random = new Random(Math.floor(Math.random() * 2 ** 31));
    const ports = await RunPorts.claim(names, random, { ownIps });
    if (!ports.ok) throw new Error(ports.error);
    return new ProxyHarness(ports.value, new MessageCodec(dialectSchema.parse(dialect)), mode);
  }

  /** Makes a node listen at its address. */
  async start(
    name: NodeName,
    address: Address | undefined = this.ports.addressOf(name),
  ): Promise<void> {
    this.proxy.add(name, address);
    await this.listen(name, address);
  }

  async listen(name: NodeName, { ip, port }: Address = this.ports.addressOf(name)): Promise<void> {
    const connections: TestConnection[] = [];
    this.accepted.set(name, connections);
    const server = createServer({ allowHalfOpen: true }, (socket) =>
      connections.push(new TestConnection(socket)),
    );
    server.listen(port, ip);
    await once(server, 'listening');
    this.cleanups.push(() => {
      server.close();
      for (const { socket } of connections) socket.destroy();
    });
  }

  /** Connects a node to another one, at the address by which it knows it. */
  async dial(client: NodeName | undefined, target: NodeName): Promise<TestConnection> {
    return this.dialAt(await this.proxy.endpointFor(client, target));
  }

  /** @param from the IP to connect from; by default the system chooses. */
  dialAt({ ip, port }: Address, from?: string): TestConnection {
    const caller = from === undefined ? {} : { localAddress: from };
    const connection = new TestConnection(
      connect({ host: ip, port, allowHalfOpen: true, ...caller }),
    );
    this.cleanups.push(() => connection.socket.destroy());
    return connection;
  }

  /**
   * Connects two nodes.
   *
   * @returns both ends, once the other node has accepted.
   */
  async connect(
    client: NodeName | undefined,
    target: NodeName,
  ): Promise<[TestConnection, TestConnection]> {
    const connections = this.accepted.get(target) ?? [];
    const before = connections.length;
    const dialer = await this.dial(client, target);
    await until(`${target} accepts`, () => connections.length > before);
    return [dialer, connections[before] as TestConnection];
  }

  /** The port by which one node knows the other. */
  async knownPort(client: NodeName, target: NodeName): Promise<number> {
    const { port } =
      client === target
        ? this.ports.addressOf(target)
        : await this.proxy.endpointFor(client, target);
    return port;
  }

  async close(): Promise<void> {
    for (const connection of this.cleanups) connection();
    await this.proxy.close();
    this.ports.release();
  }
}
