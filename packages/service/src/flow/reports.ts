/**
 * The slow readers of all members. Each member sends a report to its neighbors when its slow
 * readers change, and repeats it while it has any. Outside of a mesh, the neighbors pass it on.
 * A report needs no goodbye, because each reader in it counts only until it would be stuck.
 */

import type { NodeId } from '@hearsay/common/address';
import { BoundedMap } from '@hearsay/common/bounded-map';
import { RateLimiter } from '@hearsay/common/token-bucket';
import type { HostContext } from '../host-context.js';
import type { Link } from '../link/link.js';
import type { Links } from '../link/links.js';
import type { SlowReport } from '../wire/stream-message.js';

export interface SlowReader {
  readonly id: string;
  /** The keys of the topics and patterns that it reads. Undefined stands for all of its member. */
  readonly keys: readonly string[] | undefined;
  /** The readers that its own calls of `publish` depend on. */
  readonly waitsFor: readonly string[];
  readonly progressMs: number;
}

interface Known {
  readonly serial: number;
  readonly readers: readonly SlowReader[];
  readonly heardMs: number;
}

/** With these bounds, a report fits into a frame. */
const countsMax = { readers: 32, keys: 512, waitsFor: 16 };

export class Reports {
  readonly byMember: BoundedMap<NodeId, Known>;
  private own: readonly SlowReader[] = [];
  /** Invariant: this only grows. It follows the clock, so that it also grows at a restart. */
  private serial = 0;
  private readonly rates: RateLimiter;

  constructor(
    private readonly peer: HostContext,
    private readonly links: Links,
  ) {
    const { memberPeersMax, slowReportsPerSecondMax: rate, countedNeighborsMax } = peer.limits;
    this.byMember = new BoundedMap(memberPeersMax);
    this.rates = new RateLimiter(rate, rate, countedNeighborsMax);
    links.listeners.push({ opened: (link) => this.own.length > 0 && this.sendOwn([link]) });
  }

  /** @param isRepeated whether to send the report even if only the progress has changed. */
  setOwn(readers: readonly SlowReader[], isRepeated: boolean): void {
    const isNews = textOf(readers) !== textOf(this.own);
    this.own = readers;
    if (isNews || (isRepeated && readers.length > 0)) this.sendOwn(this.links.open.values());
  }

  private sendOwn(links: Iterable<Link>): void {
    const { runtime, selfId: member } = this.peer;
    const nowMs = runtime.monotonicMs();
    this.serial = Math.max(this.serial + 1, Math.floor(runtime.wallMs()));
    const readers = bounded(this.own, member).map(({ progressMs, ...reader }) => ({
      ...reader,
      quietMs: Math.ceil(Math.min(Math.max(0, nowMs - progressMs), this.peer.limits.stuckMs)),
    }));
    send({ member, serial: this.serial, readers }, links);
  }

  /** @returns whether the report was new. */
  receive(from: Link, report: SlowReport): boolean {
    const { runtime, selfId, settings } = this.peer;
    const { member, serial } = report;
    const nowMs = runtime.monotonicMs();
    if (member === selfId || serial <= (this.byMember.get(member)?.serial ?? 0)) return false;
    if (!this.rates.take(from.neighbor.id, nowMs)) return false;
    const readers = report.readers.map(({ id, keys, waitsFor, quietMs }) => {
      return { id, keys, waitsFor, progressMs: nowMs - quietMs };
    });
    this.byMember.setNewest(member, { serial, readers: bounded(readers, member), heardMs: nowMs });
    // A neighbor that takes no more messages for the sake of such a reader is not stuck.
    if (member === from.neighbor.id)
      for (const { progressMs } of readers) from.progressed(progressMs);
    const isOther = (link: Link) => link !== from && link.neighbor.id !== member;
    if (settings.overlay !== 'mesh') send(report, this.links.open.values().filter(isOther));
    return true;
  }

  forgetOld(): void {
    const oldMs = this.peer.runtime.monotonicMs() - this.peer.limits.stuckMs;
    for (const [member, { heardMs }] of this.byMember)
      if (heardMs < oldMs) this.byMember.delete(member);
  }
}

/** A full connection leaves a report out, since the next one replaces it. */
function send(slow: SlowReport, links: Iterable<Link>): void {
  for (const link of links) if (link.hasRoom) link.send({ type: 'notes', notes: [], slow });
}

function textOf(readers: readonly SlowReader[]): string {
  return JSON.stringify(readers.map(({ id, keys, waitsFor }) => [id, keys, waitsFor]));
}

/** Surplus readers become one, and a reader with surplus keys stands for all of its member. */
function bounded(all: readonly SlowReader[], member: NodeId): SlowReader[] {
  const readers = all.toSorted((a, b) => b.waitsFor.length - a.waitsFor.length);
  const rest = readers.splice(countsMax.readers);
  if (rest.length > 0) {
    const keys = rest.every(({ keys }) => keys) ? rest.flatMap(({ keys = [] }) => keys) : undefined;
    const progressMs = rest.reduce((ms, one) => Math.max(ms, one.progressMs), -Infinity);
    readers.push({ id: `${member}#rest`, keys, waitsFor: [], progressMs });
  }
  let room = countsMax.keys;
  return readers.map((reader) => {
    const keys = (reader.keys?.length ?? 0) <= room ? reader.keys : undefined;
    room -= keys?.length ?? 0;
    return { ...reader, keys, waitsFor: reader.waitsFor.slice(0, countsMax.waitsFor) };
  });
}
