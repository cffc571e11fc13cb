/**
 * Messages that begin with their author and their number, so that a subscriber can check order and
 * completeness without trusting the system that carried them.
 */

export type Content = string | Uint8Array;

/**
 * In every system, a message or an answer counts as lost after this time. A stalled machine and
 * gossipsub's first turn must stay well below it.
 */
export const lostAfterMs = 60_000;

/** Authors are numbered from 0 to 9, and their messages from 0. A buffer is changed in place. */
export function numberedMessage(author: number, number: number, filler: string | Buffer): Content {
  if (typeof filler === 'string') return `${author}${number} `.padEnd(filler.length, filler);
  filler[0] = author;
  filler.writeUInt32BE(number, 1);
  return filler;
}

/** What one subscriber has received since its start. */
export class Tally {
  /** Messages of the right length, including those that are out of order. */
  delivered = 0;
  /** Messages that came twice, or after a later message of their author. */
  disordered = 0;
  /** Messages that the system has reported as missed. */
  inGaps = 0;
  readonly #highest: number[] = [];

  add(content: Content, expectedLength: number): void {
    if (content.length !== expectedLength) return;
    const isText = typeof content === 'string';
    const author = Number(content[0]);
    const number = isText
      ? Number.parseInt(content.slice(1, 12), 10)
      : Buffer.prototype.readUInt32BE.call(content, 1);
    this.delivered += 1;
    if (number > (this.#highest[author] ?? -1)) this.#highest[author] = number;
    else this.disordered += 1;
  }
}

/** The faults of all subscribers together, each of which should have got `published` messages. */
export function faultsOf(tallies: readonly Omit<Tally, 'add'>[], published: readonly number[]) {
  const faults = { inGaps: 0, lost: 0, disordered: 0 };
  for (const [n, { delivered, inGaps, disordered }] of tallies.entries()) {
    faults.inGaps += inGaps;
    // A gap that is too large is as wrong as a silent loss.
    faults.lost += Math.abs((published[n] as number) - delivered - inGaps);
    faults.disordered += disordered;
  }
  return faults;
}
