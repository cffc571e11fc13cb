/**
 * Which lasting writes other members are known to have. No frame exists only for that: a neighbor
 * confirms writes by naming its last number of their writer, or by giving this peer's checksum.
 */

import type { ServiceContext } from '../context.js';
import type { Holdings } from '../link/holdings.js';
import type { Link } from '../link/link.js';
import type { Links } from '../link/links.js';
import type { Members } from '../members/members.js';
import type { Replica, Writer } from './replica.js';

type Positions = ReadonlyMap<Writer, number>;

export class Confirmations {
  private latest: { sum: number; positions: Positions } | undefined;

  constructor(
    private readonly context: ServiceContext,
    private readonly members: Members,
    private readonly links: Links,
    private readonly replica: Replica,
  ) {}

  confirm({ holdings }: Link, writer: Writer, last: number): void {
    if (writer.holder === undefined && last > holdings.lastWriteOf(writer))
      holdings.laterWrites.set(writer, last);
  }

  confirmAll({ holdings }: Link): void {
    holdings.equalWrites = this.positions;
  }

  /**
   * Notes the present state.
   * @returns a function that counts, by writer, the changes in it that no staying member has.
   */
  track(): () => Map<Writer, number> {
    const targets = [...this.positions].map(([writer, last]) => {
      return { writer, last, held: writer.entries.size, forgotten: writer.forgotten };
    });
    return () => {
      const copies = this.stayingCopies();
      const counts = new Map<Writer, number>();
      for (const { writer, last, held, forgotten } of targets) {
        if (copies.some((copy) => copy.lastWriteOf(writer) >= last)) continue;
        const confirmed = Math.max(0, ...copies.map((copy) => copy.lastWriteOf(writer)));
        // The number of forgotten deletions is unknown, so they count as one change.
        const count = Math.min(last - confirmed, held + (forgotten > confirmed ? 1 : 0));
        if (count > 0) counts.set(writer, count);
      }
      return counts;
    };
  }

  /** A member out of reach may have crashed, so it counts only if no neighbor can take over. */
  private stayingCopies(): Holdings[] {
    const { open, departed, openedMs } = this.links;
    const staying = [...open.values()].filter(
      ({ neighbor }) => !this.context.closing.has(neighbor),
    );
    if (staying.length > 0) return staying.map(({ holdings }) => holdings);
    // A later connection may have led to the same member after a restart.
    const counts = (id: string, sinceMs: number) =>
      sinceMs >= openedMs || this.context.neighbors.get(id) !== undefined;
    return [...departed]
      .filter(([id, { run, sinceMs }]) => counts(id, sinceMs) && this.members.mayStillRun(id, run))
      .map(([, { holdings }]) => holdings);
  }

  private get positions(): Positions {
    const { sum, writers } = this.replica;
    if (this.latest?.sum === sum) return this.latest.positions;
    const lasting = [...writers.values()].filter(({ holder }) => holder === undefined);
    this.latest = { sum, positions: new Map(lasting.map((writer) => [writer, writer.last])) };
    return this.latest.positions;
  }
}
