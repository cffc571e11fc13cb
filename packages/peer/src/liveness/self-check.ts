/**
 * Detects two problems of this peer that only others notice:
 * - A wrong clock, because of which its messages are refused. Liveness requests contain the time of
 *   their sender, so the peer compares its clock with those of seeds and neighbors.
 * - An unreachable address, because of which no seed lists it. A seed connects to a new peer; if
 *   none does, the peer tries to connect to itself. That also succeeds at the inner IP of a
 *   container, so a peer with remote seeds also warns if no node at all connects to it.
 */
import { addressOf, formatEndpoint, isLoopbackIp, type NodeId } from '@hearsay/common/address';
import { type LivenessRequest, timestampMs } from '@hearsay/common/protocol/message';
import type { PeerContext } from '../context.js';
import type { Discovery } from '../neighbors/discovery.js';
import type { ConnectionSource } from '../neighbors/neighbor.js';
import type { Neighbors } from '../neighbors/neighbors.js';
import { probeAddress } from '../neighbors/probe.js';

export class SelfCheck {
  /** How far this clock is ahead of each sender's. */
  private readonly clockAheadMs = new Map<NodeId, number>();
  private isClockWrong = false;
  /** Whether a request since the last comparison had a time that is far off. */
  private hasSeenSkew = false;
  /** Undefined once a seed has connected, or the check was made. */
  private addressCheckAtMs: number | undefined;
  /** Undefined once a node with another IP has connected, or the warning was given. */
  private warnAtMs: number | undefined = Number.POSITIVE_INFINITY;

  constructor(
    private readonly context: PeerContext,
    private readonly discovery: Discovery,
    private readonly neighbors: Neighbors,
  ) {
    this.addressCheckAtMs = context.runtime.monotonicMs() + context.limits.reachedMs;
  }

  /** Called once an interval. */
  runChecks(nowMs: number): void {
    this.compareClocks();
    if (nowMs >= (this.warnAtMs ?? Number.POSITIVE_INFINITY) && this.hasRemoteSeed) this.warn();
    const isDue = this.addressCheckAtMs !== undefined && nowMs >= this.addressCheckAtMs;
    if (!isDue || this.seeds.length === 0) return;
    this.addressCheckAtMs = undefined;
    if (this.warnAtMs !== undefined) this.warnAtMs = nowMs + this.context.limits.reachedByAnyMs;
    this.checkAddress(this.context.settings.strikesMax);
  }

  livenessRequested(request: LivenessRequest, { neighbor, connection }: ConnectionSource): void {
    const mayBeProbe = neighbor === undefined && connection.isLineFramed;
    const seeds = (mayBeProbe && this.discovery.probedBy?.(request)) || [];
    if (seeds.length > 0) this.addressCheckAtMs = undefined;
    if (connection.direction === 'in' && request.ip !== this.context.self.ip)
      this.warnAtMs = undefined;
    const requester = neighbor?.id ?? seeds[0] ?? formatEndpoint(request.ip, request.port);
    const isKnown = this.seeds.includes(requester) || this.neighbors.has(requester);
    const theirMs = timestampMs(request.timestamp);
    if (!isKnown || Number.isNaN(theirMs)) return;
    const aheadMs = this.context.runtime.wallMs() - theirMs;
    this.clockAheadMs.set(requester, aheadMs);
    this.hasSeenSkew ||= Math.abs(aheadMs) > this.context.limits.clockSkewMs;
  }

  /** Requests that arrived during the pause have old timestamps. */
  resetAfterPause(): void {
    this.clockAheadMs.clear();
  }

  /** The seeds at which the peer is registered; none if all of them are classic programs. */
  private get seeds(): readonly NodeId[] {
    return this.discovery.canRefresh ? this.discovery.registeredSeeds : [];
  }

  private get hasRemoteSeed(): boolean {
    const ips = this.seeds.map((seed) => addressOf(seed).ip);
    return ips.some((ip) => ip !== this.context.self.ip && !isLoopbackIp(ip));
  }

  private compareClocks(): void {
    const { runtime, limits } = this.context;
    const seeds = this.seeds;
    const hasFormer = this.clockAheadMs.size > seeds.length + this.neighbors.size;
    if (!this.hasSeenSkew && !this.isClockWrong && !hasFormer) return;
    this.hasSeenSkew = false;
    for (const id of this.clockAheadMs.keys()) {
      if (!seeds.includes(id) && !this.neighbors.has(id)) this.clockAheadMs.delete(id);
    }
    const sorted = [...this.clockAheadMs.values()].sort((a, b) => a - b);
    if (sorted.length < 2) return;
    // The clock counts as wrong only if more than half of the others differ from it.
    const atLeastMs = sorted[(sorted.length - 1) >> 1] as number;
    const atMostMs = sorted[sorted.length >> 1] as number;
    const isAhead = atLeastMs > limits.clockSkewMs;
    const isWrong = isAhead || atMostMs < -limits.messageWindowMs;
    if (isWrong && !this.isClockWrong) {
      runtime.record({
        event: 'clock-differs',
        aheadMs: Math.round(isAhead ? atLeastMs : atMostMs),
        others: [...this.clockAheadMs.keys()],
        remedy:
          'set the clock of this machine: others refuse its messages (if it is right, set theirs)',
      });
    }
    this.isClockWrong = isWrong;
  }

  /** Packets can be lost, so only several failures in a row count. */
  private checkAddress(attemptsLeft: number): void {
    probeAddress(this.context, this.context.self, ({ kind }) => {
      if (kind === 'answered') return;
      if (attemptsLeft > 1) return this.checkAddress(attemptsLeft - 1);
      this.warn();
    });
  }

  private warn(): void {
    const { runtime, connections, selfId } = this.context;
    this.warnAtMs = undefined;
    runtime.record({
      event: 'unreachable',
      advertised: selfId,
      seeds: this.seeds,
      remedy:
        connections.failedHandshakes.incomingProblem ??
        'give --advertise an IP:PORT at which others can connect to this peer, and open the ' +
          'port in its firewall: until then no seed lists it',
    });
  }
}
