/** The traffic at rest and the detection times of a `lan` mesh in the simulator's virtual time. */

import type { Row } from '@hearsay/lab/studies/study';
import { peerDefaults } from '@hearsay/peer/settings/options';
import { withPreset } from '@hearsay/peer/settings/presets';
import type { SimulatedProcess } from '@hearsay/simulator/network/simulated-process';
import { addressAt, TestCluster } from '@hearsay/simulator/testing/test-cluster';

/** The headers of Ethernet, IP, TCP and TLS for one write, and half of an acknowledgement. */
const overheadBytes = 121;
const joinPauseMs = 50;
const settleMs = 20_000;
const restMs = 30_000;

export function measureSimulatedMesh(members: number): Row {
  const cluster = new TestCluster();
  const { simulator } = cluster;
  const lan = withPreset({ ...peerDefaults, preset: 'lan' as const }, () => false);
  const { gossipCount: _, neighborsMax: __, ...settings } = lan;
  let deaths = 0;
  for (let port = 1; port <= members; port += 1) {
    const profile = { version: 'simulated', name: `m${port}` };
    const connect = port === 1 ? [] : [addressAt(1)];
    const peer = cluster.startWithoutSeeds(port, { profile, connect, settings });
    shareBatchEnds(peer);
    peer.node.agent.listen(({ event }) => {
      if (event === 'dead') deaths += 1;
    });
    simulator.run({ forMs: joinPauseMs });
  }
  const peers = [...cluster.peers.values()];
  const isComplete = () => peers.every(({ node }) => node.neighbors.size === members - 1);
  for (let seconds = 0; !isComplete(); seconds += 1) {
    if (seconds > members) throw new Error(`${members} members have not formed a mesh`);
    simulator.run({ forMs: 1_000 });
  }
  simulator.run({ forMs: settleMs });
  let bytes = 0;
  simulator.tapStreams((_socket, { length }) => {
    bytes += length + overheadBytes;
  });
  simulator.run({ forMs: restMs });
  const bytesPerS = bytes / (restMs / 1_000) / members;
  const msUntilAllKnow = (others: number) => {
    const beganMs = simulator.nowMs;
    deaths = 0;
    const isKnown = simulator.runUntil(() => deaths === others, { withinMs: restMs });
    return isKnown ? simulator.nowMs - beganMs : null;
  };
  cluster.peerAt(members).kill('ended');
  const killedMs = msUntilAllKnow(members - 1);
  cluster.peerAt(members - 1).suspend();
  return { bytesPerS, killedMs, frozenMs: msUntilAllKnow(members - 2) };
}

/** As on real sockets, the requests of one turn share one end. That saves much of the time. */
function shareBatchEnds(peer: SimulatedProcess): void {
  let isRequested = false;
  peer.requestBatchEnd = () => {
    if (isRequested) return;
    isRequested = true;
    peer.run(() => {
      isRequested = false;
      peer.node.batchEnded();
    });
  };
}
