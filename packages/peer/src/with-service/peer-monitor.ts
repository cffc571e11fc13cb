/** The figures and the readiness of a peer. */

import type { PeerStats } from '@hearsay/common/api';
import type { LogRecord } from '@hearsay/common/log/records';
import { Monitor } from '@hearsay/common/node/monitor';
import { whyNotFirst } from './expected-peers.js';
import type { ServicePeer } from './service-peer.js';

export class PeerMonitor extends Monitor<ServicePeer, PeerStats> {
  private seedsNeeded = 0;
  private missed = 0;

  override record(record: LogRecord): void {
    super.record(record);
    if (record.event === 'gap') this.missed += record.missed;
    else if (record.event === 'peer-started') this.missed = 0;
    else if (record.event === 'majority-reached' || record.event === 'majority-lacking')
      this.seedsNeeded = record.needed;
  }

  override watch(peer: ServicePeer): void {
    super.watch(peer);
    const { settings } = peer.context;
    // The metrics and the operator's log need the member list. It starts now, because an HTTP
    // request must change nothing in the network.
    if (settings.http !== undefined || settings.logEvents === 'operator') peer.agent.watchMembers();
  }

  stats(): PeerStats {
    const status = this.node.status();
    const members = { alive: 0, suspect: 0, dead: 0, left: 0 };
    for (const member of this.node.agent.members()) members[member.status] += 1;
    return {
      ...this.nodeStats(status),
      members,
      neighbors: status.neighbors.length,
      seedsRegistered: status.seeds.length,
      seedsNeeded: this.seedsNeeded,
      messagesPublished: status.made + this.node.agent.counts.published,
      messagesReceived: status.received + this.node.agent.counts.delivered,
      messagesRefused: status.refused + this.count('message-refused'),
      messagesMissed: this.missed,
      gaps: this.count('gap'),
      strikes: this.count('strike'),
      handlerFailures: this.count('handler-failed'),
      ...this.node.agent.memory.stats,
      ...this.node.redis?.stats,
    };
  }

  protected get log() {
    return this.node.log;
  }

  protected whyNotJoined(members: number): string | undefined {
    if (!this.node.agent.life.takesWork) return 'this node is leaving';
    if (this.node.agent.life.isConnecting) return 'this peer is still looking for other peers';
    const isAlone = this.node.agent.neighbors().length === 0;
    const problem = (isAlone && whyNotFirst(this.node)) || this.node.agent.whyNotCaughtUp();
    if (problem !== undefined || members <= 1) return problem;
    // Until a member's own record arrives, its topics are unknown, and it may be long dead.
    const live = this.node.agent.liveMembers().filter((one) => one.version !== undefined).length;
    return live < members ? `this peer knows ${live} of ${members} live members` : undefined;
  }
}
