/**
 * Probes members at their addresses. One probe in each liveness interval finds members that died
 * together with all their neighbors, or that a partition has cut off. When a user asks for
 * round-trip times, all members are probed. A probe names the member's run, so that another process
 * at the same address cannot answer for it.
 *
 * A probe of an answering neighbor can only find a firewall, so it is rare with `--profile lan`.
 * A member of the ring that has only dialed is therefore probed once by the members next to it.
 * So is a neighbor that this peer has reached only through a forwarded port.
 */

import { addressOf, type NodeId } from '@hearsay/common/address';
import {
  isTimeout,
  OneShotRequest,
  type OneShotRequestOutcome,
} from '@hearsay/common/node/one-shot-request';
import type { Neighbor } from '@hearsay/common/node/service';
import type { Timer } from '@hearsay/common/node/timers';
import type { ServiceContext } from '../context.js';
import { encodeAgentMessage, probeAnswers } from '../wire/agent-message.js';
import { isLive, type MemberEntry } from './member-entry.js';
import type { MemberList } from './member-list.js';
import type { UnreachedMembers } from './unreached-members.js';

/** So many members dial a newcomer in one interval, if it is slow to dial them. */
const dialsPerInterval = 4;

export class MemberProbes {
  private readonly intervalTimer: Timer;
  private readonly measureTimer: Timer;
  /** These members have not had their periodic probe in this round. */
  private round: MemberEntry[] = [];
  private unmeasured: MemberEntry[] = [];
  private measuringCount = 0;
  private turns = 0;
  private waiting: (() => void)[] = [];
  /** The live members that are no neighbors, with the intervals that they have left to connect. */
  private unconnected = new Map<NodeId, number>();
  private revision = -1;
  private readonly probedOnce = new WeakSet<Neighbor>();

  constructor(
    private readonly context: ServiceContext,
    private readonly members: MemberList,
    private readonly unreached: UnreachedMembers,
  ) {
    this.intervalTimer = context.peer.timers.create(() => this.probeNext());
    this.measureTimer = context.peer.timers.create(() => this.endMeasuring());
  }

  start(): void {
    const { random, settings } = this.context.peer;
    this.intervalTimer.after(random.jitter(settings.livenessIntervalMs));
  }

  /** Members that are not reached within `roundTripMs` keep their last time. */
  measureAll(done: () => void): void {
    this.waiting.push(done);
    if (this.waiting.length > 1) return;
    // Suspects are probed last, since each may block a probe until the time is over.
    const isSuspect = ({ status }: MemberEntry) => Number(status === 'suspect');
    this.unmeasured = this.shuffledOthers().sort((a, b) => isSuspect(b) - isSuspect(a));
    this.measureTimer.after(this.context.peer.limits.roundTripMs);
    this.measureMore();
  }

  endMeasuring(): void {
    this.measureTimer.clear();
    this.unmeasured = [];
    for (const done of this.waiting.splice(0)) done();
  }

  private measureMore(): void {
    const { limits } = this.context.peer;
    while (this.measuringCount < limits.roundTripProbesMax) {
      const entry = this.unmeasured.pop();
      if (entry === undefined) break;
      this.measuringCount += 1;
      this.probe(entry, limits.roundTripMs, 1, () => {
        this.measuringCount -= 1;
        this.measureMore();
      });
    }
    if (this.measuringCount === 0) this.endMeasuring();
  }

  private probeNext(): void {
    const { settings, limits, health } = this.context.peer;
    this.intervalTimer.aboutAfter(settings.livenessIntervalMs);
    if (settings.overlay === 'mesh') this.lookAtMesh();
    // The handshake would probably time out, and cause a retry and a suspicion.
    if (health.isOverloaded) return;
    if (this.round.length === 0) this.round = this.shuffledOthers();
    const entry = this.round.pop();
    if (entry === undefined || !isLive(entry.status)) return;
    if ((this.unconnected.get(entry.claim.address) ?? 0) > 0) return;
    // A handshake would add to the queue, and time out.
    if (this.context.mayBeCongested(entry.claim.address)) return;
    this.turns += 1;
    const neighbor = this.context.neighbors.get(entry.claim.address);
    const isSkipped = health.isCongested || this.turns % limits.neighborProbeIntervals !== 0;
    if (!this.context.isAnswering(entry.claim.address)) this.probeNow(entry);
    else if (!isSkipped) this.probeNeighbor(entry);
    else if (neighbor?.connection?.direction === 'out') this.probeOnce(entry, neighbor);
  }

  /** A new member dials all others. If they all dialed it at once, the handshakes would fail. */
  private lookAtMesh(): void {
    const { neighbors, partners, peer } = this.context;
    const { live, revision } = this.members;
    const before = this.unconnected;
    if (revision === this.revision && live.size === partners.size + 1 && before.size === 0) return;
    this.revision = revision;
    this.unconnected = new Map();
    const newWait = () => 1 + peer.random.below(Math.ceil(live.size / dialsPerInterval));
    for (const entry of live) {
      const { address } = entry.claim;
      const neighbor = neighbors.get(address);
      if (neighbor?.isAdjacent) this.probeOnce(entry, neighbor);
      else if (!neighbor && entry.status === 'alive' && address !== peer.selfId)
        this.unconnected.set(address, (before.get(address) ?? newWait() + 1) - 1);
    }
    const missing = [...this.unconnected].flatMap(([address, left]) => (left > 0 ? [] : address));
    if (missing.length > 0) neighbors.introduce(missing);
  }

  private probeOnce(entry: MemberEntry, neighbor: Neighbor): void {
    const { health } = this.context.peer;
    const { connection, id } = neighbor;
    if (connection === undefined || connection.from === id || this.probedOnce.has(neighbor)) return;
    if (health.isOverloaded || health.isCongested) return;
    this.probedOnce.add(neighbor);
    this.probeNeighbor(entry);
  }

  /** A member warns after two failures, so a rare probe that fails is repeated. */
  private probeNeighbor(entry: MemberEntry): void {
    const { settings, limits } = this.context.peer;
    this.probe(entry, settings.livenessIntervalMs, 2, (isAnswered) => {
      const isRare = limits.neighborProbeIntervals > 1;
      if (isRare && !isAnswered && this.context.isAnswering(entry.claim.address))
        this.probeNow(entry);
    });
  }

  private shuffledOthers(): MemberEntry[] {
    const [, ...others] = this.members.live;
    return this.context.peer.random.shuffle(others);
  }

  /** Probes a member outside of its turn. */
  probeNow(entry: MemberEntry): void {
    this.probe(entry, this.context.peer.settings.livenessIntervalMs, 2);
  }

  /** @param attempts may be 2, as one timeout can be a lost packet and a suspicion is costly. */
  private probe(
    entry: MemberEntry,
    answerTimeoutMs: number,
    attempts: number,
    done?: (isAnswered: boolean) => void,
  ): void {
    const { claim } = entry;
    const onOutcome = (outcome: OneShotRequestOutcome): void => {
      if (isTimeout(outcome) && attempts > 1)
        return this.probe(entry, answerTimeoutMs, attempts - 1, done);
      // A member that has sent a new record meanwhile is alive.
      const isCurrent = entry.claim === claim;
      const isHere = outcome.kind === 'answered' && outcome.text !== probeAnswers.absent;
      if (isHere) {
        entry.rttMs = Math.round(10 * outcome.ms) / 10;
        this.members.probeAnswered(entry);
      } else if (outcome.kind === 'answered') {
        // If the member still answers as a neighbor, its address leads to another process.
        const isSameRun = entry.claim.profile.run === claim.profile.run;
        if (isSameRun && this.context.isAnswering(claim.address)) this.unreached.probeFailed(entry);
        if (isCurrent) this.members.accuse(claim.address, 'dead');
      } else if (outcome.kind === 'failed' && outcome.reason !== 'no-resources') {
        if (isCurrent) this.unreached.probeFailed(entry);
      }
      done?.(isHere);
    };
    const to = addressOf(claim.address);
    const text = encodeAgentMessage({ kind: 'probe', run: claim.profile.run ?? 0 });
    const isAnswer = (line: string) => line === probeAnswers.here || line === probeAnswers.absent;
    const request = { to, text, isLineFramed: true, answerTimeoutMs, isAnswer };
    new OneShotRequest(this.context.peer, request, onOutcome);
  }
}
