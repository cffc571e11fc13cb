/** Runs a peer as this process, for the commands `peer` and `hearsay mesh`. */

import { type Address, addressOf, isLoopbackIp } from '@hearsay/common/address';
import type { Machine } from '@hearsay/runtime/machine';
import type { MoveCause } from '@hearsay/runtime/node-mover';
import { runNode } from '@hearsay/runtime/run-node';
import { orExit } from '@hearsay/runtime/start-error';
import { serveControl } from '@hearsay/service/cli/serve-control';
import { type PeerValues, peerOptions } from '../settings/options.js';
import { lanHelp } from '../settings/presets.js';
import { PeerMonitor } from '../with-service/peer-monitor.js';
import type { ServicePeer } from '../with-service/service-peer.js';
import { firstRoute } from './listening-ip.js';
import { seedAdvice } from './seed-advice.js';
import { setUpPeer } from './setup.js';

export const peerProgram = {
  name: 'peer',
  summary: 'Joins a Hearsay network, sends and forwards messages, and watches its neighbors.',
  examples: {
    peer: 'join on a free port',
    'peer --port 6001': 'the same on port 6001',
    'peer --gossip-count 0': 'send messages without end',
    'peer --liveness-interval 500ms': 'detect dead peers within 2 s',
    'peer --detect fast': 'detect killed peers at once',
    'peer --transport udp --port 5000 --neighbors 5010':
      'a node with a fixed neighbor, without seeds',
    'peer --period 3 --port 8081 --connect 127.0.0.1:8080':
      'join through another peer, and show the pings',
    'peer --share files --no-seeds --port 6001': 'share a folder, for peer search and peer get',
    'peer --tag role=web --on query:load=uptime': 'a tagged member that answers the query "load"',
    'peer --profile lan --connect web:7000 --port 7000':
      'a member of a cluster of services, with its secret in HEARSAY_SECRET',
    'peer --profile lan --redis 6379': 'a member through which Redis clients publish and subscribe',
    'peer keygen': 'create a key for --transport tls',
  },
  commands: {
    keygen: 'creates a key and its certificate, for --transport tls',
    search: 'looks for a file that peers share',
    get: 'fetches a file that peers share',
  },
  options: peerOptions,
  commonFlags: [
    '--port',
    '--host',
    '--config',
    '--format',
    '--gossip-interval',
    '--gossip-count',
    '--liveness-interval',
  ],
  get notes() {
    return [lanHelp()];
  },
};

/** @param mayMove whether the peer starts again at another IP if its own becomes useless. */
export function runPeer(values: PeerValues, machine: Machine, mayMove: boolean): void {
  // The commands are bundled as CommonJS, so they cannot await this at their top level.
  void orExit('peer', setUpPeer(values, machine)).then((setup) =>
    runNode(setup, {
      ...values,
      monitor: new PeerMonitor(),
      enterInput: ({ input }, line, next) => input.enter(line, next),
      ...(values.control === 'on' && {
        openControl: ({ agent }, runtime) =>
          serveControl(runtime.listenAddress, {
            agent,
            leave: () => agent.leave(),
            record: (record) => runtime.record(record),
          }),
      }),
      ...(mayMove && {
        move: {
          isPossible: (peer, cause) => hasOtherRoute(peer, targetsOf(peer, cause), machine),
          setUp: () => setUpPeer(values, machine),
        },
      }),
      advice: seedAdvice(values, machine),
      showsPings: values.periodMs !== undefined,
    }),
  );
}

/** The members that the peer should be able to reach from a new IP. */
function targetsOf({ discovery, agent, unusableNames }: ServicePeer, cause: MoveCause): Address[] {
  if (cause === 'address-lost') return discovery.knownPeers.slice(0, 1).map(addressOf);
  // A peer keeps its family as long as it has a neighbor or a contact there.
  const isStranded = agent.neighbors().length === 0 && discovery.contacts?.ids.length === 0;
  return isStranded ? unusableNames.addresses : [];
}

/** Whether another IP of this machine now leads to these members. */
async function hasOtherRoute({ context }: ServicePeer, members: Address[], machine: Machine) {
  const ip = await firstRoute(members, machine);
  return ip !== undefined && ip !== context.self.ip && !isLoopbackIp(ip);
}
