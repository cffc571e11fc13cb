/** The data file of a simulated seed. A power failure loses any part of what is not synced. */
import type { Journal } from '@hearsay/common/node/journal';
import type { Random } from '@hearsay/common/random';
import { parseSeedData, seedDataHeader } from '@hearsay/seed/store/seed-data';
import type { SeedStore } from '@hearsay/seed/store/store-writer';

export class SimulatedDisk implements Journal {
  text = seedDataHeader;
  isFull = false;
  private syncedLength = this.text.length;

  /** Reads and replaces the file, as the start of a seed does. Throws if it is invalid. */
  open(): SeedStore {
    const parsed = parseSeedData(this.text);
    if (!parsed.ok) throw new Error(`the data file is invalid: ${JSON.stringify(parsed.error)}`);
    this.replace(parsed.value.data.text());
    return { data: parsed.value.data, file: this };
  }

  losePower(random: Random): void {
    const keptLength = random.below(this.text.length - this.syncedLength + 1);
    this.text = this.text.slice(0, this.syncedLength + keptLength);
  }

  append(lines: string): boolean {
    this.text += this.isFull ? lines.slice(0, lines.length >> 1) : lines;
    return !this.isFull;
  }

  sync(): boolean {
    this.syncedLength = this.text.length;
    return true;
  }

  replace(lines: string): boolean {
    if (this.isFull) return false;
    this.text = seedDataHeader + lines;
    return this.sync();
  }
}
