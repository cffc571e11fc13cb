/**
 * The upper bound that sockets allow: nodes that only forward lines over connections like
 * Hearsay's, with one write per connection and turn of the event loop. They have no addresses,
 * liveness checks, limits or logs.
 *
 * `bareFlood` recognizes each message by its SHA-256 and forwards it once, like gossip. `rawTcp`
 * does even less: the author sends each message to all others over connections of its own.
 */
import { hash } from 'node:crypto';
import { once } from 'node:events';
import { type AddressInfo, connect, createServer, type Socket } from 'node:net';
import { setTimeout as elapsed } from 'node:timers/promises';
import { type BenchGraph, completeGraph } from '../graph.js';
import {
  checkMs,
  encodedGossip,
  type InProcess,
  type ReceiptHandler,
  type Running,
  type System,
} from '../system.js';

export const bareFlood: System<InProcess> = {
  start: (graph, onMessage) => start(graph, onMessage, true),
};

export const rawTcp: System<InProcess> = {
  start: ({ nodes }, onMessage) => start(completeGraph(nodes), onMessage, false),
};

async function start(
  graph: BenchGraph,
  onMessage: ReceiptHandler,
  isFlooding: boolean,
): Promise<Running<InProcess>> {
  const nodes = Array.from({ length: graph.nodes }, () => new BareNode(onMessage, isFlooding));
  await Promise.all(nodes.map((node) => node.listen()));
  await Promise.all(graph.edges.map(([from, to]) => nodes[from]?.dial(nodes[to]?.port as number)));
  // The dialed node accepts its connection a moment later.
  const isWhole = () =>
    nodes.reduce((sum, { degree }) => sum + degree, 0) === 2 * graph.edges.length;
  while (!isWhole()) await elapsed(checkMs);
  return {
    publish: (node, text) => nodes[node]?.publish(encodedGossip(node, text)),
    copies: () => nodes.reduce((sum, node) => sum + node.copies, 0),
    close: async () => {
      for (const node of nodes) node.close();
    },
  };
}

/** A socket with the lines to write at the end of this turn. */
interface BareConnection {
  readonly socket: Socket;
  lines: string;
  /** The beginning of an incomplete line. */
  rest: string;
}

class BareNode {
  copies = 0;
  private readonly connections: BareConnection[] = [];
  private readonly seen = new Set<string>();
  private readonly server = createServer((socket) => this.addConnection(socket));
  private isFlushDue = false;

  constructor(
    private readonly onMessage: ReceiptHandler,
    private readonly isFlooding: boolean,
  ) {}

  get degree(): number {
    return this.connections.length;
  }

  get port(): number {
    return (this.server.address() as AddressInfo).port;
  }

  async listen(): Promise<void> {
    await once(this.server.listen(0, '127.0.0.1'), 'listening');
  }

  async dial(port: number): Promise<void> {
    const socket = connect(port, '127.0.0.1');
    await once(socket, 'connect');
    this.addConnection(socket);
  }

  publish(text: string): void {
    if (this.isFlooding) this.seen.add(hash('sha256', text));
    this.send(text, undefined);
  }

  close(): void {
    this.server.close();
    for (const { socket } of this.connections) socket.destroy();
  }

  private addConnection(socket: Socket): void {
    const connection: BareConnection = { socket, lines: '', rest: '' };
    this.connections.push(connection);
    socket.setNoDelay(true);
    socket.on('error', () => {});
    socket.on('data', (bytes) => {
      const lines = (connection.rest + bytes.toString('latin1')).split('\n');
      connection.rest = lines.pop() as string;
      for (const line of lines) this.receive(line, connection);
    });
  }

  private receive(text: string, from: BareConnection): void {
    this.copies += 1;
    if (this.isFlooding) {
      const digest = hash('sha256', text);
      if (this.seen.has(digest)) return;
      this.seen.add(digest);
      this.send(text, from);
    }
    this.onMessage(text);
  }

  private send(text: string, except: BareConnection | undefined): void {
    for (const connection of this.connections)
      if (connection !== except) connection.lines += `${text}\n`;
    if (this.isFlushDue) return;
    this.isFlushDue = true;
    setImmediate(() => {
      this.isFlushDue = false;
      for (const connection of this.connections) {
        if (connection.lines === '') continue;
        connection.socket.write(connection.lines, 'latin1');
        connection.lines = '';
      }
    });
  }
}
