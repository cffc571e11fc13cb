/**
 * Each peer serves all channels, so to a client for Redis Cluster it is a cluster of one node that
 * has every slot. Such a client learns that from one of `SLOTS`, `NODES` and `SHARDS`.
 * `Topology` decides which clients get these answers.
 */

import type { ByteString } from '@hearsay/common/protocol/topic-name';
import type { Client } from './client.js';
import type { Command, Commands } from './command.js';
import { array, bulk, error, infoLines, integer, map, ok, verbatim } from './replies.js';
import type { TopologyQuestion } from './topology.js';

const nodeId = '0'.repeat(40);
const slotCount = 16_384;
const allSlots = [integer(0), integer(slotCount - 1)];

function slots({ socket: { local } }: Client): ByteString {
  const node = array([bulk(local.ip), integer(local.port), bulk(nodeId)]);
  return array([array([...allSlots, node])]);
}

/** Redis writes even an IPv6 address without brackets here. The port for other nodes is 0. */
function nodes({ socket: { local }, protocol }: Client): ByteString {
  const node = `${nodeId} ${local.ip}:${local.port}@0 myself,master`;
  return verbatim(protocol, `${node} - 0 0 1 connected 0-${slotCount - 1}\n`);
}

function shards({ socket: { local }, protocol }: Client): ByteString {
  const node = map(protocol, {
    id: bulk(nodeId),
    port: integer(local.port),
    ip: bulk(local.ip),
    endpoint: bulk(local.ip),
    role: bulk('master'),
    'replication-offset': integer(0),
    health: bulk('online'),
  });
  return array([map(protocol, { slots: array(allSlots), nodes: array([node]) })]);
}

/** rueidis looks for the word "cluster", and shows this text if it has several addresses. */
const refusal = error(
  'This instance has cluster support disabled for this client, so give it a single address',
);

const descriptions = { slots, nodes, shards };

function topologyCommand(question: TopologyQuestion): Command {
  const run = (client: Client): ByteString => {
    const answer = client.topology.answer(question);
    if (answer === 'refusal') return refusal;
    return answer === 'empty' ? array([]) : descriptions[question](client);
  };
  return { words: [2, 2], run };
}

const state = infoLines({
  cluster_state: 'ok',
  cluster_slots_assigned: slotCount,
  cluster_slots_ok: slotCount,
  cluster_slots_pfail: 0,
  cluster_slots_fail: 0,
  cluster_known_nodes: 1,
  cluster_size: 1,
  cluster_current_epoch: 1,
  cluster_my_epoch: 1,
});

export const clusterCommands: Commands = {
  'cluster|slots': topologyCommand('slots'),
  'cluster|nodes': topologyCommand('nodes'),
  'cluster|shards': topologyCommand('shards'),
  'cluster|myid': { words: [2, 2], run: () => bulk(nodeId) },
  'cluster|info': { words: [2, 2], run: ({ protocol }) => verbatim(protocol, state) },
  // These choose between a node and its replicas, of which there are none.
  readonly: { words: [1, 1], run: () => ok },
  readwrite: { words: [1, 1], run: () => ok },
};
