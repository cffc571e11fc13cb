/**
 * Keeps the writes of answers that broke off, so that the next request continues behind them. They
 * cannot be merged yet, because the writes that have replaced their omissions are still missing.
 *
 * The same process only needs to send the rest. Another neighbor may have another state, so it gets
 * an audit. Its answer then tells exactly which of the kept writes it would have sent itself.
 */

import { sumOf } from '@hearsay/common/averages';
import type { Link } from '../link/link.js';
import { emptyPart, fitsDelta, memoryOfUnmerged, type Part } from '../wire/map-delta.js';
import type { Replica } from './replica.js';

export class BrokenAnswers {
  private readonly kept = new Map<string, Part>();
  /** The sender of all kept writes, unless the next request must be an audit in any case. */
  private source: Link | undefined;

  /** Each answer frame asks for the memory, which would take too long to count each time. */
  private readonly sizes = new WeakMap<Part, number>();

  constructor(private readonly replica: Replica) {}

  get isEmpty(): boolean {
    return this.kept.size === 0;
  }

  get memoryBytes(): number {
    let bytes = 0;
    for (const part of this.kept.values()) {
      bytes += this.sizes.getOrInsertComputed(part, () => sumOf(part.writes, memoryOfUnmerged));
    }
    return bytes;
  }

  /** The numbers for the next request. */
  positions(): Part[] {
    this.prune();
    const others = [...this.replica.writers.values()].filter(({ id }) => !this.kept.has(id));
    return [
      ...others.map((writer) => emptyPart(writer, writer.last)),
      ...[...this.kept.values()].map(({ writer, last }) => emptyPart(writer, last)),
    ];
  }

  needsAudit({ neighbor, startMs = Infinity }: Link): boolean {
    const { source } = this;
    return !this.isEmpty && !(source?.neighbor.id === neighbor.id && startMs <= source.offeredMs);
  }

  keep(from: Link, parts: readonly Part[]): void {
    if (parts.length === 0) return;
    // A later request no longer shows that this peer has missed a forgotten deletion.
    const hasWrites = !this.isEmpty || this.replica.count > 0;
    const hidesDeletion = hasWrites && parts.some(({ after, forgotten }) => forgotten > after);
    this.source = hidesDeletion || this.needsAudit(from) ? undefined : from;
    for (const part of parts) {
      const last = part === parts.at(-1) ? (part.writes.at(-1)?.number ?? part.after) : part.last;
      const before = this.kept.get(part.writer.id) ?? emptyPart(part.writer, part.after);
      if (before.last !== part.after || last === part.after) continue;
      this.kept.set(part.writer.id, { ...joined(before, part), last, outdated: [] });
    }
    const writes = [...this.kept.values()].flatMap((part) => part.writes);
    const bytes = writes.reduce((sum, write) => sum + write.bytes, 0);
    if (!fitsDelta(writes.length + this.kept.size, bytes)) this.kept.clear();
  }

  /** Makes a whole answer of its rest. Where the kept writes do not suffice, a hole remains. */
  complete(from: Link, parts: readonly Part[]): Part[] {
    const isAudit = this.needsAudit(from);
    const whole = new Map(isAudit ? [] : this.kept);
    for (const part of parts) {
      const { id } = part.writer;
      const before = this.kept.get(id);
      const start = before && (isAudit ? this.heldIn(before, part) : before);
      if (start === undefined) this.kept.delete(id);
      whole.set(id, start ? joined(start, part) : part);
    }
    if (isAudit) this.source = undefined;
    return [...whole.values()];
  }

  /** Drops what the replica has by now, and what no longer follows on from it. */
  prune(): void {
    for (const [id, { writer, after, last }] of this.kept) {
      const merged = this.replica.lastOf(writer);
      if (merged >= last || merged < after) this.kept.delete(id);
    }
  }

  clear(): void {
    this.kept.clear();
  }

  /** @returns the kept writes that an audited neighbor holds, unless it holds others too. */
  private heldIn(kept: Part, { after, outdated }: Part): Part | undefined {
    let index = 0;
    const writes = kept.writes.filter(({ number }) => {
      while ((outdated[index]?.[1] ?? Infinity) < number) index += 1;
      return number <= after && number < (outdated[index]?.[0] ?? Infinity);
    });
    let held = Math.max(0, after - kept.after);
    for (const [first, last] of outdated)
      held -= Math.max(0, last - Math.max(first - 1, kept.after));
    return writes.length === held ? { ...kept, writes } : undefined;
  }
}

function joined(start: Part, rest: Part): Part {
  const writes = start.writes.filter(({ number }) => number <= rest.after).concat(rest.writes);
  return { ...rest, after: Math.min(start.after, rest.after), writes };
}
