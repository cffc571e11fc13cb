/**
 * Which lasting writes other members are known to have. No frame exists only for that: a neighbor
 * confirms writes by naming its last number of their writer, or by giving this peer's checksum.
 */

import type { NodeId } from '@hearsay/common/address';
import { BoundedMap } from '@hearsay/common/bounded-map';
import type { Neighbor } from '@hearsay/common/node/service';
import type { ServiceContext } from '../context.js';
import type { Members } from '../members/members.js';
import type { Replica, Writer } from './replica.js';

type Positions = ReadonlyMap<Writer, number>;

/** The replica of a present or former neighbor. */
interface Copy {
  readonly neighbor: Neighbor;
  run: number | undefined;
  /** The numbers at the last equal checksum. Most copies share this table. */
  equal: Positions;
  readonly later: WeakMap<Writer, number>;
}

export class Confirmations {
  private readonly copies: BoundedMap<NodeId, Copy>;
  private latest: { sum: number; positions: Positions } | undefined;

  constructor(
    private readonly context: ServiceContext,
    private readonly members: Members,
    private readonly replica: Replica,
  ) {
    this.copies = new BoundedMap(context.peer.limits.countedNeighborsMax);
    members.list.listeners.add((change, { address }) => {
      if (change === 'left') this.copies.delete(address);
    });
  }

  /** A new connection may lead to a restarted process. Former neighbors are then forgotten too. */
  connected(neighbor: Neighbor): void {
    for (const id of this.copies.keys())
      if (!this.context.neighbors.get(id)) this.copies.delete(id);
    const copy = { neighbor, run: undefined, equal: new Map(), later: new WeakMap() };
    this.copies.setNewest(neighbor.id, copy);
  }

  confirm(neighbor: Neighbor, writer: Writer, last: number): void {
    const copy = this.copyOf(neighbor);
    if (copy && writer.holder === undefined && last > lastAt(copy, writer))
      copy.later.set(writer, last);
  }

  confirmAll(neighbor: Neighbor): void {
    const copy = this.copyOf(neighbor);
    if (copy) copy.equal = this.positions;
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
        if (copies.some((copy) => lastAt(copy, writer) >= last)) continue;
        const confirmed = Math.max(0, ...copies.map((copy) => lastAt(copy, writer)));
        // The number of forgotten deletions is unknown, so they count as one change.
        const count = Math.min(last - confirmed, held + (forgotten > confirmed ? 1 : 0));
        if (count > 0) counts.set(writer, count);
      }
      return counts;
    };
  }

  /** A member out of reach may have crashed, so it counts only if no neighbor can take over. */
  private stayingCopies(): Copy[] {
    const { closing, neighbors } = this.context;
    const staying = [...this.copies.values()].filter(({ neighbor }) => !closing.has(neighbor));
    const connected = staying.filter(
      ({ neighbor }) => neighbors.get(neighbor.id) === neighbor && neighbor.connection,
    );
    if (connected.length > 0) return connected;
    return staying.filter(({ neighbor, run }) => this.members.mayStillRun(neighbor.id, run));
  }

  private copyOf({ id }: Neighbor): Copy | undefined {
    const copy = this.copies.get(id);
    if (copy) copy.run = this.members.runAt(id);
    return copy;
  }

  private get positions(): Positions {
    const { sum, writers } = this.replica;
    if (this.latest?.sum === sum) return this.latest.positions;
    const lasting = [...writers.values()].filter(({ holder }) => holder === undefined);
    this.latest = { sum, positions: new Map(lasting.map((writer) => [writer, writer.last])) };
    return this.latest.positions;
  }
}

function lastAt({ equal, later }: Copy, writer: Writer): number {
  return Math.max(equal.get(writer) ?? 0, later.get(writer) ?? 0);
}
