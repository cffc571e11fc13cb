/** Builds lists by a key, one item at a time. */

/** Adds an item to the group of a key, and starts that group if there is none. */
export function append<T, K>(groups: Map<K, T[]>, key: K, item: T): void {
  const group = groups.get(key);
  if (group === undefined) groups.set(key, [item]);
  else group.push(item);
}
