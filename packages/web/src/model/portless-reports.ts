/**
 * Finds the peers behind `Dead Node:IP:ts:IP`, which names neither the port of the accused peer nor
 * that of its reporter. The rest of the model can then treat it like any other report.
 */
import { isFoundDead, type ReportRefusal } from '@hearsay/common/reasons';
import { forwarded } from './network-event.js';
import type { Mark, Span } from './source.js';

/** A seed decides on a report within this time, and all neighbors of a dead peer report it. */
const sameDeathMs = 15_000;
/** Another seed may need this much longer to find the same peer dead. */
const probeMs = 2_000;
/** A seed decides within so many of its own marks, unless it is flooded. */
const decisionMarksMax = 200;
const notListed: ReportRefusal = 'not on the list';
const alreadyRemoved: ReportRefusal = 'already removed';

export function isBareIp(name = ''): boolean {
  return /^([\d.]+|\[.*\])$/.test(name);
}

/** Whether a name in a report is the address of a node, or its IP. */
function mayName(name: string | undefined, node: string | undefined): boolean {
  return `${node}:`.startsWith(`${name}:`);
}

/** Completes the names in the marks of the seeds. A name stays an IP if the logs leave it open. */
export function withPorts(marks: readonly Mark[], spans: readonly Span[]): readonly Mark[] {
  const ofSeeds = marks.filter(({ reporter }) => reporter !== undefined);
  if (!ofSeeds.some(({ other, reporter }) => isBareIp(other) || isBareIp(reporter))) return marks;
  const attribution = new Attribution(marks, spans);
  for (const own of Map.groupBy(ofSeeds, ({ node, reporter }) => `${node} ${reporter}`).values())
    attribution.complete(own);
  return marks.map((mark) => attribution.completed.get(mark) ?? mark);
}

class Attribution {
  readonly completed = new Map<Mark, Mark>();
  private readonly reportsByStamp = new Map<string | undefined, Mark[]>();
  private readonly removals: readonly Mark[];
  private readonly listings: ReadonlyMap<string | undefined, Span[]>;

  constructor(marks: readonly Mark[], spans: readonly Span[]) {
    for (const mark of marks)
      if (mark.kind === 'report') this.reportsByStamp.getOrInsert(mark.stamp, []).push(mark);
    this.removals = marks.filter(({ kind, reason }) => kind === 'remove' && isFoundDead(reason));
    const listings = spans.filter(({ kind }) => kind === 'listed');
    this.listings = Map.groupBy(listings, ({ other }) => other);
  }

  /** @param own the marks of one seed that have the same name for the reporter. */
  complete(own: readonly Mark[]): void {
    const delivered = new Set<Mark>();
    /** The latest arrival over each socket, and about each peer. */
    const bySocket = new Map<string | undefined, Mark>();
    const byPeer = new Map<string | undefined, Mark>();
    for (const [index, mark] of own.entries()) {
      if (mark.kind !== 'arrival') {
        const arrival = mark.kind === 'remove' ? byPeer.get(mark.other) : bySocket.get(mark.from);
        if (arrival !== undefined) this.completed.set(mark, this.decisionOn(arrival, mark));
        continue;
      }
      // Reports of the same millisecond can have the same text.
      const alike = this.reportsByStamp
        .get(mark.stamp)
        ?.filter(({ node, other }) => mayName(mark.reporter, node) && mayName(mark.other, other));
      const sent = alike?.find((one) => !delivered.has(one)) ?? alike?.[0];
      if (sent !== undefined && mark.reason !== forwarded) delivered.add(sent);
      const other = sent?.other ?? this.accusedIn(mark, own.slice(index, index + decisionMarksMax));
      this.completed.set(mark, { ...mark, other, reporter: sent?.node ?? mark.reporter });
      bySocket.set(mark.from, mark);
      byPeer.set(other, mark);
    }
  }

  /** Without the reporter's log, only the decisions of the seeds show which peer was meant. */
  private accusedIn(arrival: Mark, following: readonly Mark[]): string | undefined {
    if (!isBareIp(arrival.other)) return arrival.other;
    const isRelated = ({ kind, other, atMs }: Mark) =>
      kind !== 'arrival' &&
      Math.abs(atMs - arrival.atMs) < sameDeathMs &&
      mayName(arrival.other, other);
    const decision = following.find(
      (one) => isRelated(one) && (one.kind === 'remove' || one.from === arrival.from),
    );
    if (decision?.kind === 'remove') return decision.other;
    // A report that removes no peer is usually about a death that a seed confirms as well.
    const last = decision ?? arrival;
    const death = this.removals.findLast((one) => one.atMs < last.atMs + probeMs && isRelated(one));
    return death !== undefined && this.absenceOf(death.other, last) ? death.other : last.other;
  }

  private decisionOn(arrival: Mark, decision: Mark): Mark {
    const { other, reporter } = this.completed.get(arrival) as Mark;
    if (other === decision.other) return { ...decision, reporter };
    if (!isBareIp(arrival.other) || !mayName(arrival.other, decision.other)) return decision;
    // The answers of other peers at the IP say nothing about a peer that the seed does not list.
    return {
      ...decision,
      other,
      reporter,
      reason: this.absenceOf(other, decision) ?? decision.reason,
    };
  }

  /** Says why a peer is not on a seed's list at one of its marks. Returns undefined if it is. */
  private absenceOf(peer: string | undefined, { node: seed, atMs }: Mark) {
    const listing = this.listings
      .get(peer)
      ?.findLast(({ node, fromMs }) => node === seed && fromMs <= atMs);
    if (listing === undefined) return notListed;
    return listing.toMs !== undefined && listing.toMs <= atMs ? alreadyRemoved : undefined;
  }
}
