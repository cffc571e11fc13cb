/** The random choices and the layout that the parts of the generator share. */
import { Dice } from '../black-box/dice.js';

export type Lines = readonly string[];

/** The shrinker removes a block as a whole, and finds its end by the indentation. */
export function block(head: string, body: Lines, tail = '}'): Lines {
  return [head, ...body.map((line) => `  ${line}`), tail];
}

export class Writer extends Dice {
  private labels = 0;

  chance(percent: number): boolean {
    return this.below(100) < percent;
  }

  maybe(percent: number, ...lines: Lines): Lines {
    return this.chance(percent) ? lines : [];
  }

  oneOf(...forms: (() => Lines)[]): Lines {
    return this.pick(forms)();
  }

  several(min: number, max: number, form: () => Lines): Lines[] {
    return Array.from({ length: min + this.below(max - min + 1) }, form);
  }

  shuffle<T>(items: readonly T[]): T[] {
    const rest = [...items];
    return items.flatMap(() => rest.splice(this.below(rest.length), 1));
  }

  /** A name that is unique in the program, such as `handler3`. */
  label(kind: string): string {
    return `${kind}${++this.labels}`;
  }

  sleep(...choicesMs: number[]): string {
    return `await sleep(${this.pick(choicesMs)});`;
  }
}
