/**
 * A map that evicts its oldest entry to make room for a new one. Data about other nodes needs such
 * a bound, because an attacker can invent any number of addresses and names.
 */
export class BoundedMap<K, V> extends Map<K, V> {
  /** @param onEvict is called with each evicted entry, before the new entry is added. */
  constructor(
    private readonly sizeMax: number,
    private readonly onEvict?: (value: V, key: K) => void,
  ) {
    super();
  }

  /** As in any map, a key that is already present keeps its age. */
  override set(key: K, value: V): this {
    if (this.size >= this.sizeMax && !this.has(key)) this.evictOldest();
    return super.set(key, value);
  }

  /** Sets the value and makes the entry the newest, so that it is evicted last. */
  setNewest(key: K, value: V): void {
    this.delete(key);
    this.set(key, value);
  }

  /** The inherited `getOrInsert` methods never call `set`, so they would ignore the bound. */
  override getOrInsert(key: K, value: V): V {
    return this.getOrInsertComputed(key, () => value);
  }

  override getOrInsertComputed(key: K, create: (key: K) => V): V {
    const existing = this.get(key);
    if (existing !== undefined || this.has(key)) return existing as V;
    const created = create(key);
    this.set(key, created);
    return created;
  }

  private evictOldest(): void {
    const [oldest] = this;
    if (oldest === undefined) return;
    this.delete(oldest[0]);
    this.onEvict?.(oldest[1], oldest[0]);
  }
}
