/** Random choices that follow from a seed. */
import { createHash } from 'node:crypto';

export class Dice {
  private throws = 0;

  constructor(private readonly seed: string) {}

  below(end: number): number {
    const hash = createHash('sha256').update(`${this.seed} ${this.throws++}`);
    return hash.digest().readUInt32BE() % end;
  }

  pick<T>(choices: readonly T[]): T {
    return choices[this.below(choices.length)] as T;
  }
}
