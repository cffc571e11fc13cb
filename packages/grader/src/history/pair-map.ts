/** A map for ordered pairs of names. */
import type { NodeName } from './run-event.js';

export class PairMap<T> {
  private readonly rows = new Map<NodeName, Map<string, T>>();

  constructor(private readonly create: () => T) {}

  get(from: NodeName, to: string): T | undefined {
    return this.rows.get(from)?.get(to);
  }

  getOrCreate(from: NodeName, to: string): T {
    const row = this.rows.getOrInsertComputed(from, () => new Map());
    return row.getOrInsertComputed(to, () => this.create());
  }

  allFrom(from: NodeName): ReadonlyMap<string, T> {
    return this.rows.get(from) ?? new Map();
  }

  get values(): T[] {
    return [...this.rows.values()].flatMap((row) => [...row.values()]);
  }

  get keys(): Iterable<NodeName> {
    return this.rows.keys();
  }
}
