// A cluster of js-libp2p nodes that run gossipsub over TCP and yamux with default settings. They
// connect along the edges of the graph, either signed and with Noise, as the documentation of
// libp2p shows, or unsigned in plain text.
import { setTimeout as elapsed } from 'node:timers/promises';
import { gossipsub } from '@libp2p/gossipsub';
import { identify } from '@libp2p/identify';
import { noise } from '@libp2p/noise';
import { plaintext } from '@libp2p/plaintext';
import { tcp } from '@libp2p/tcp';
import { yamux } from '@libp2p/yamux';
import { multiaddr } from '@multiformats/multiaddr';
import { createLibp2p } from 'libp2p';

const topic = 'bench';
/** Minimum neighbors in the mesh of a node: gossipsub's `Dlo`. */
const meshMin = 4;
/** Milliseconds between two checks whether the meshes have formed. */
const pollMs = 50;

/** @param isSigned whether messages are signed and connections encrypted. */
export async function openGossipsub(graph, heard, messageOf, isSigned) {
  const nodes = [];
  for (let node = 0; node < graph.nodes; node += 1) nodes.push(await start(isSigned));
  for (const [from, to] of graph.edges) await nodes[from].dial(nodes[to].getMultiaddrs()[0]);
  for (const { services } of nodes) {
    services.pubsub.subscribe(topic);
    services.pubsub.addEventListener('message', ({ detail }) =>
      heard(Buffer.from(detail.data).toString('latin1')),
    );
  }
  const degree = (2 * graph.edges.length) / graph.nodes;
  const isReady = ({ services: { pubsub } }) =>
    pubsub.getSubscribers(topic).length === degree &&
    pubsub.getMeshPeers(topic).length >= Math.min(meshMin, degree);
  while (!nodes.every(isReady)) await elapsed(pollMs);
  return {
    publish: (node, saying) =>
      void nodes[node].services.pubsub
        .publish(topic, Buffer.from(messageOf(node, saying)))
        .catch(() => {}),
    close: async () => void (await Promise.all(nodes.map((node) => node.stop()))),
  };
}

/** The adapter for one node in a process of its own: unsigned, and in plain text. */
export async function startClient({ others, neighborsMin }, onMessage) {
  // Message IDs are the default: the SHA-256 of the data.
  const node = await start(false, {});
  const { pubsub } = node.services;
  pubsub.subscribe(topic);
  pubsub.addEventListener('message', ({ detail }) => onMessage(detail.data));
  for (const address of others) await node.dial(multiaddr(address));
  return {
    address: String(node.getMultiaddrs()[0]),
    isReady: () => pubsub.getMeshPeers(topic).length >= neighborsMin,
    neighbors: () => node.getConnections().length,
    publish: (data) => pubsub.publish(topic, data),
  };
}

/** @param unsignedIds unsigned messages have no sender and number, but each text is unique. */
function start(isSigned, unsignedIds = { msgIdFn: ({ data }) => data }) {
  return createLibp2p({
    addresses: { listen: ['/ip4/127.0.0.1/tcp/0'] },
    transports: [tcp()],
    connectionEncrypters: [isSigned ? noise() : plaintext()],
    streamMuxers: [yamux()],
    // All nodes connect from one address at once, which the default limits would slow down.
    connectionManager: {
      maxConnections: 1_000,
      inboundConnectionThreshold: 1e6,
      maxIncomingPendingConnections: 1_000,
    },
    services: {
      identify: identify(),
      pubsub: gossipsub({
        globalSignaturePolicy: isSigned ? 'StrictSign' : 'StrictNoSign',
        emitSelf: false,
        allowPublishToZeroTopicPeers: true,
        ...(isSigned ? {} : unsignedIds),
      }),
    },
  });
}
