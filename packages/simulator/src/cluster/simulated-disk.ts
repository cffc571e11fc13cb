/** The data file of a simulated node. A power failure loses any part of what is not synced. */

import type { Journal, Lines } from '@hearsay/common/node/journal';
import type { Random } from '@hearsay/common/random';
import type { Result } from '@hearsay/common/result';
import { parseSeedData, seedDataHeader } from '@hearsay/seed/store/seed-data';
import type { SeedStore } from '@hearsay/seed/store/store-writer';
import { type MapStore, parseMapFile, replicaText } from '@hearsay/service/maps/map-file';
import type { AllLimits } from '../all-limits.js';

export class SimulatedDisk implements Journal {
  text = '';
  isFull = false;
  /** Whether there is room for changes, but not for a second file. */
  isNearlyFull = false;
  private syncedLength = 0;
  /** The characters at the end of the text that a failed append has left. */
  private tornLength = 0;

  constructor(private readonly header = seedDataHeader) {}

  /** Reads and replaces the file, as the start of a seed does. Throws if it is invalid. */
  open(): SeedStore {
    return this.rewritten(parseSeedData(this.text), (data) => data.text());
  }

  openMaps(limits: AllLimits): MapStore {
    return this.rewritten(parseMapFile(Buffer.from(this.text), limits), replicaText);
  }

  private rewritten<T>(parsed: Result<{ data: T }, unknown>, textOf: (data: T) => Lines) {
    if (!parsed.ok) throw new Error(`the data file is invalid: ${JSON.stringify(parsed.error)}`);
    this.store(textOf(parsed.value.data));
    return { data: parsed.value.data, file: this };
  }

  losePower(random: Random): void {
    const keptLength = random.below(this.text.length - this.syncedLength + 1);
    this.text = this.text.slice(0, this.syncedLength + keptLength);
  }

  append(given: Lines): boolean {
    const lines = given.toString();
    const whole = this.tornLength > 0 ? this.text.slice(0, -this.tornLength) : this.text;
    this.tornLength = this.isFull ? lines.length >> 1 : 0;
    this.text = whole + (this.isFull ? lines.slice(0, this.tornLength) : lines);
    return !this.isFull;
  }

  sync(): boolean {
    this.syncedLength = this.text.length;
    return true;
  }

  replace(lines: Lines): boolean {
    return !this.isFull && !this.isNearlyFull && this.store(lines);
  }

  private store(lines: Lines): boolean {
    this.tornLength = 0;
    this.text = this.header + lines.toString();
    return this.sync();
  }
}
