/**
 * Answers a peer that joins through this one (`--connect`). It asks as it would ask a seed, and
 * gets this peer's neighbors, which it can ask in turn. Every kind of peer answers.
 */
import { isLoopbackId, type NodeId, sharesLoopback } from '@hearsay/common/address';
import type { Connection } from '@hearsay/common/node/connections';
import { encode } from '@hearsay/common/protocol/codec';
import { noSeedExtension } from '@hearsay/common/protocol/message';
import { TokenBucket } from '@hearsay/common/token-bucket';
import type { PeerContext } from '../context.js';
import type { Discovery } from '../neighbors/discovery.js';
import type { Neighbors } from '../neighbors/neighbors.js';

export class NeighborLists {
  private readonly answerRate: TokenBucket;

  constructor(
    private readonly context: PeerContext,
    private readonly discovery: Discovery,
    private readonly neighbors: Neighbors,
  ) {
    const { unlistedMessagesMax, unlistedMessagesPerSecondMax } = context.limits;
    this.answerRate = new TokenBucket(unlistedMessagesMax, unlistedMessagesPerSecondMax);
  }

  /** Lists as many neighbors as fit into one message. */
  answer(connection: Connection, requester: NodeId): void {
    const { runtime, random, limits, connections, settings, self } = this.context;
    // A wrong line in a config.txt may lead here, and must not count as a registration (A3). Only a
    // peer with neither seeds nor a mesh may stand in for a seed.
    const isNoSeed = this.discovery.usesSeeds === true || settings.overlay === 'mesh';
    if (isNoSeed) {
      // A classic program would not understand that this is no seed, so it gets no list.
      if (!connection.isLineFramed) return connections.close(connection);
      connections.send(connection, encode({ kind: 'extensions', names: [noSeedExtension] }));
    }
    if (!this.answerRate.take(runtime.monotonicMs())) return connections.close(connection);
    // A mesh names only neighbors whose address is confirmed.
    const isNamed = (id: NodeId) => settings.overlay !== 'mesh' || this.discovery.knows(id);
    const isLocal = sharesLoopback(self, connection.remote.ip);
    const named = [...this.neighbors.ids()].filter(isNamed);
    const others = random.shuffle(named.filter((id) => isLocal || !isLoopbackId(id)));
    const textOf = (count: number) =>
      encode({ kind: 'peer-list', peers: [...others.slice(0, count), requester] });
    let count = others.length;
    while (textOf(count).length >= limits.messageBytesMax) count = Math.floor(0.9 * count);
    // A trailing comma marks a list of one address.
    connections.send(connection, count > 0 ? textOf(count) : `${textOf(0)},`);
  }
}
