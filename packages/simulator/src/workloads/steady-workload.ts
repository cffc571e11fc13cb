/**
 * A light and steady load with a deadline. Peer 1 publishes 50 messages a second, and with every
 * fifth it changes a map and sends a request. Each call must have its effect at all other peers in
 * time, so a plan with this load has no faults but the pauses for which its deadline allows.
 */
import type { Agent } from '@hearsay/service/agent';
import type { PeerMember } from '../cluster/cluster-member.js';
import type { SimulatedCluster } from '../cluster/simulated-cluster.js';
import type { Plan } from '../plans/plan.js';
import type { SafetyChecker } from '../properties/safety-checker.js';
import { meetingMs } from '../properties/troubles.js';

export const steadyIntervalMs = 20;
const name = 'steady';
const shortBytes = 200;
const messagesPerLarge = 250;
const messagesPerRequest = 5;

export class SteadyWorkload {
  private readonly agents = new Map<PeerMember, Agent>();
  /** What each peer is still waiting for, such as `peer 2: message 7`. */
  private readonly awaited = new Set<string>();
  private count = 0;

  constructor(
    private readonly cluster: SimulatedCluster,
    private readonly options: NonNullable<Plan['steady']>,
    private readonly checker: SafetyChecker,
  ) {
    cluster.onPeerStarted.push((peer, { agent }) => {
      this.agents.set(peer, agent);
      peer.instance?.run(() => this.listen(peer, agent));
    });
  }

  /** The calls begin when the members have met. */
  makeCalls(): void {
    const { peers, simulator } = this.cluster;
    const { formedMs = Infinity } = this.checker.troubles;
    const [author, ...others] = peers as [PeerMember, ...PeerMember[]];
    if (simulator.nowMs >= formedMs + meetingMs)
      author.instance?.run(() => this.call(author, others));
  }

  private listen(peer: PeerMember, agent: Agent): void {
    const maps = agent.useMaps();
    if (!maps.ok) throw new Error(maps.error.message);
    agent.subscribe(name);
    agent.listen((event) => {
      if (event.event === 'message') this.arrived(peer, event.message.text.trimEnd());
    });
    agent.respond((_, reply) => {
      reply({ text: 'done' });
      return true;
    });
    maps.value.watch(
      () => true,
      (changes) => {
        for (const { key } of changes) this.arrived(peer, key);
      },
    );
  }

  /** A call that fails has no effect, and so misses its deadline. */
  private call(author: PeerMember, others: readonly PeerMember[]): void {
    const agent = this.agents.get(author) as Agent;
    const number = this.count++;
    const [text, key, request] = [`message ${number}`, `change ${number}`, `answer ${number}`];
    const bytes = number % messagesPerLarge === 0 ? this.options.largeBytes : shortBytes;
    this.expect(others, text);
    agent.publish(text.padEnd(bytes), { topic: name, receipts: false }, () => {});
    const responder = others[(number / messagesPerRequest) % others.length];
    if (responder === undefined) return;
    this.expect(others, key);
    agent.writeMap({ map: name, key, value: number }, () => {});
    this.expect([author], request);
    agent.request(responder.id, request, {}, ({ ok }) => ok && this.arrived(author, request));
  }

  private expect(peers: readonly PeerMember[], what: string): void {
    const { deadlineMs } = this.options;
    for (const peer of peers) this.awaited.add(`${peer.name}: ${what}`);
    this.cluster.simulator.clock.after(deadlineMs, () => {
      const late = peers.filter((peer) => this.awaited.has(`${peer.name}: ${what}`));
      if (late.length > 0)
        this.checker.report('in-time', late, `${what} has not arrived after ${deadlineMs} ms`);
    });
  }

  private arrived(peer: PeerMember, what: string): void {
    this.awaited.delete(`${peer.name}: ${what}`);
  }
}
