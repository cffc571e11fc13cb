/**
 * The upper bound that sockets allow: nodes that only forward lines over connections like
 * Hearsay's, with one write per connection and turn of the event loop. They have no addresses,
 * liveness checks, limits or logs.
 *
 * A flooding node recognizes each message by its SHA-256 and forwards it once, like gossip. Without
 * flooding there is even less to do: the author sends each message to all others directly.
 */
import { hash } from 'node:crypto';
import { once } from 'node:events';
import { type AddressInfo, connect, createServer, type Socket } from 'node:net';
import { setTimeout as elapsed } from 'node:timers/promises';
import { completeGraph } from '../graph.js';
import {
  checkMs,
  encodedGossip,
  type InProcess,
  type ReceiptHandler,
  type System,
} from '../system.js';

export function bare({ isFlooding }: { readonly isFlooding: boolean }): System<InProcess> {
  return async (graph, onMessage) => {
    const { edges } = isFlooding ? graph : completeGraph(graph.nodes);
    const nodes = Array.from({ length: graph.nodes }, () => new BareNode(onMessage, isFlooding));
    await Promise.all(nodes.map(({ server }) => once(server.listen(0, '127.0.0.1'), 'listening')));
    await Promise.all(edges.map(([from, to]) => nodes[from]?.dial(nodes[to] as BareNode)));
    const connections = () => nodes.flatMap((node) => node.connections);
    // The dialed node accepts its connection a moment later.
    while (connections().length < 2 * edges.length) await elapsed(checkMs);
    return {
      publish: (node, text) => nodes[node]?.publish(encodedGossip(node, text)),
      copies: () => nodes.reduce((sum, node) => sum + node.copies, 0),
      close: async () => {
        for (const { server } of nodes) server.close();
        for (const { socket } of connections()) socket.destroy();
      },
    };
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
  readonly connections: BareConnection[] = [];
  private readonly seen = new Set<string>();
  readonly server = createServer((socket) => this.addConnection(socket));
  private isFlushDue = false;

  constructor(
    private readonly onMessage: ReceiptHandler,
    private readonly isFlooding: boolean,
  ) {}

  async dial({ server }: BareNode): Promise<void> {
    const socket = connect((server.address() as AddressInfo).port, '127.0.0.1');
    await once(socket, 'connect');
    this.addConnection(socket);
  }

  publish(text: string): void {
    if (this.isFlooding) this.seen.add(hash('sha256', text));
    this.send(text, undefined);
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
