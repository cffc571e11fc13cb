/**
 * Finds the readers that each reader of this peer depends on, because it publishes to them, or to
 * readers that depend on them. A dependency lasts for as long as its obstacle does, even if no call
 * waits. A cycle would otherwise seem to end whenever one of its readers goes on.
 */

import type { Reader } from '../memory/reader.js';
import type { Obstacle } from './obstacles.js';

export class Dependencies {
  /** The IDs of the obstacles that each reader has published into. */
  private readonly direct = new Map<Reader, Set<string>>();

  /** @returns whether the dependency is new. */
  add(reader: Reader, { id }: Obstacle): boolean {
    const ids = this.direct.getOrInsertComputed(reader, () => new Set());
    const isNew = !ids.has(id);
    ids.add(id);
    return isNew;
  }

  /** Sets `waitsFor` in each reader. @returns whether any has changed. */
  update(obstacles: readonly Obstacle[]): boolean {
    let hasChanged = false;
    for (const [reader, ids] of this.direct) {
      const present = obstacles.filter(({ id }) => ids.has(id));
      const waitsFor = [...new Set(present.flatMap((one) => [one.id, ...one.waitsFor]))].sort();
      if (present.length === 0) this.direct.delete(reader);
      else this.direct.set(reader, new Set(present.map(({ id }) => id)));
      hasChanged ||= waitsFor.join() !== reader.waitsFor.join();
      reader.waitsFor = waitsFor;
    }
    return hasChanged;
  }
}

/** Whether the obstacle can end only after the reader has gone on. */
export function dependsOn({ id, waitsFor }: Obstacle, reader: Reader): boolean {
  return id === reader.id || waitsFor.includes(reader.id);
}
