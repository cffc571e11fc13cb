/**
 * Gossip by datagram like the classic program: a node forwards each new message once to all
 * neighbors, including the sender, without acknowledgements. Unlike that program it never forgets a
 * message.
 */
import { createSocket } from 'node:dgram';
import { once } from 'node:events';
import { formatLocalTime } from '@hearsay/common/protocol/local-time';
import { neighborsIn } from '../graph.js';
import type { LossyTraffic } from '../measuring/lossy-traffic.js';
import type { InProcess, System } from '../system.js';

const ip = '127.0.0.1';

export function plainDatagrams(traffic: LossyTraffic): System<InProcess> {
  return async (graph, onMessage) => {
    const nodes = neighborsIn(graph).map((neighbors) => {
      const socket = createSocket('udp4');
      return { socket, neighbors, port: 0, seen: new Set<string>() };
    });
    /** Forwards a message if it is new to the node. Returns whether it is. */
    const forward = (node: number, text: string): boolean => {
      const { socket, neighbors, seen } = nodes[node] as (typeof nodes)[number];
      if (seen.has(text)) return false;
      seen.add(text);
      const bytes = Buffer.from(text);
      for (const other of neighbors) {
        if (traffic.send(bytes)) socket.send(bytes, nodes[other]?.port, ip);
      }
      return true;
    };
    for (const [number, node] of nodes.entries()) {
      node.socket.on('message', (bytes) => {
        const text = bytes.toString();
        if (forward(number, text)) onMessage(text);
      });
      await once(node.socket.bind(0, ip), 'listening');
      node.port = node.socket.address().port;
    }
    return {
      publish: (node, text) => forward(node, formatLocalTime(Date.now(), 0) + text),
      close: async () => {
        for (const { socket } of nodes) socket.close();
      },
    };
  };
}
