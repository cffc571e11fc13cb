/**
 * How claims travel between member lists. A peer floods each new claim. Neighbors also compare a
 * checksum of the live members, when they connect and at intervals, and send claims if it differs.
 *
 * In a mesh, a flood would cross every link, and a new member would exchange its list with all
 * others. So between neighbors in the ring, the first sender of a claim tells all members, and they
 * pass it only to adjacent members, which covers a missing link. A peer compares its list with the
 * first few neighbors that it dials, and once more when no further neighbors have come.
 */

import { hash } from 'node:crypto';
import type { NodeId } from '@hearsay/common/address';
import type { Neighbor } from '@hearsay/common/node/service';
import type { Timer } from '@hearsay/common/node/timers';
import { RateLimiter, TokenBucket } from '@hearsay/common/token-bucket';
import type { ServiceContext } from '../context.js';
import { encodeAgentMessage, type MemberClaim } from '../wire/agent-message.js';
import { isLive, type MemberEntry } from './member-entry.js';
import type { OwnRecord } from './own-record.js';

export class ListExchange {
  private readonly compareTimer: Timer;
  private readonly listRates: RateLimiter;
  private readonly newNeighborRate: TokenBucket;
  private newest: Neighbor | undefined;
  private readonly newestTimer: Timer;
  /** The last neighbor whose claim has found the list full, since the last comparison. */
  private refused: Neighbor | undefined;

  constructor(
    private readonly context: ServiceContext,
    private readonly own: OwnRecord,
    private readonly entries: ReadonlyMap<NodeId, MemberEntry>,
    private readonly live: ReadonlySet<MemberEntry>,
    private readonly former: ReadonlySet<MemberEntry>,
  ) {
    const { timers, limits } = context.peer;
    this.listRates = new RateLimiter(2, 1, limits.countedNeighborsMax);
    this.newNeighborRate = new TokenBucket(limits.meshListsMax, 1_000 / limits.repairIntervalMs);
    this.compareTimer = timers.create(() => this.compareNext());
    this.newestTimer = timers.create(() => {
      if (this.newest && context.partners.has(this.newest)) this.sendSum(this.newest);
      this.newest = undefined;
    });
  }

  start(): void {
    const { random, limits } = this.context.peer;
    this.compareTimer.aboutAfter(random.jitter(limits.repairIntervalMs));
  }

  /** Introduces this peer to a new partner. */
  greet(neighbor: Neighbor): void {
    const { runtime, settings } = this.context.peer;
    const isDialed = neighbor.connection?.direction === 'out';
    const compares =
      !neighbor.isInRing ||
      this.context.partners.size === 1 ||
      (isDialed && this.newNeighborRate.take(runtime.monotonicMs()));
    // If the checksum goes first, the echo of the record marks the end of the neighbor's list.
    if (compares && settings.announcesAtStart) this.sendSum(neighbor);
    this.send(neighbor, this.own.claim);
    if (compares && !settings.announcesAtStart) this.sendSum(neighbor);
    if (!neighbor.isInRing) return;
    this.newest = neighbor;
    this.newestTimer.aboutAfter(2 * settings.livenessIntervalMs);
  }

  /** @param from is undefined if this peer is the first sender of the line. */
  spread(line: string, from: Neighbor | undefined): void {
    // A sender outside of the ring may know only a few members.
    const isRelayed = from?.isInRing === true;
    this.context.sendToPartners(line, (one) => one === from || (isRelayed && one.isFarInRing));
  }

  /** A neighbor has sent an outdated claim about itself. It must learn what it has to refute. */
  correct(neighbor: Neighbor, sent: MemberClaim): void {
    const known = this.entries.get(neighbor.id)?.claim;
    if (!neighbor.isInRing || known === undefined) return;
    if (known.incarnation !== sent.incarnation || known.status !== sent.status)
      this.send(neighbor, known);
  }

  /** The list has had no room for a claim of this neighbor, but may have some soon. */
  compareAgain(neighbor: Neighbor): void {
    this.refused = neighbor;
  }

  sendSum(neighbor: Neighbor): void {
    neighbor.forwardByConnection(encodeAgentMessage({ kind: 'members', sum: this.sum() }));
  }

  receiveSum(neighbor: Neighbor, sum: string): void {
    const { runtime, limits } = this.context.peer;
    if (sum === this.sum() || !this.listRates.take(neighbor.id, runtime.monotonicMs())) return;
    // A peer that has missed an earlier end finds it by its own probes.
    const untold = new Set([...this.former].slice(0, -limits.sentFormerMembersMax));
    for (const [address, entry] of this.entries)
      if (!untold.has(entry) || address === neighbor.id) this.send(neighbor, entry.claim);
  }

  send(neighbor: Neighbor, claim: MemberClaim): void {
    neighbor.forwardByConnection(encodeAgentMessage(claim));
  }

  private compareNext(): void {
    this.start();
    const { partners, peer } = this.context;
    const [chosen] = peer.random.shuffle([...partners]);
    for (const one of partners) if (one === chosen || one === this.refused) this.sendSum(one);
    this.refused = undefined;
  }

  /** The checksum covers only live members, since peers forget the others at different times. */
  private sum(): string {
    const lines = [...this.live]
      .filter(({ claim }) => isLive(claim.status))
      .map(({ claim }) => `${claim.address} ${claim.incarnation} ${claim.status}`);
    return hash('sha256', lines.sort().join('\n'), 'hex').slice(0, 8);
  }
}
