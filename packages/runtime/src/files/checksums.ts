/**
 * Detects damage in a data file. Each change ends with a checksum of all lines so far, and the
 * heading counts the changes that were synced, which tells a shortened file from a crash. Both are
 * comments, so the file's parser skips them. Comments, line ends and blank lines are not summed.
 */
import { createHash } from 'node:crypto';

const countDigits = 12;
const countPattern = /(?<=^# Process \d+ writes here, and has saved )\d{12}(?= changes)/m;
const sumPattern = /^# sum \w{8}$/;

export class Checksums {
  constructor(
    private readonly hash = createHash('sha256'),
    public count = 0,
  ) {}

  /** The line that follows the last change. */
  get line(): string {
    return `# sum ${this.hash.copy().digest('hex').slice(0, 8)}`;
  }

  /** The width is fixed, so that the count can be overwritten. */
  get countText(): string {
    return `${this.count}`.padStart(countDigits, '0');
  }

  get heading(): string {
    return `# Process ${process.pid} writes here, and has saved ${this.countText} changes.\n`;
  }

  /** Returns the state after one more change. */
  after(lines: Buffer): Checksums {
    const next = new Checksums(this.hash.copy(), this.count + 1);
    for (const { line } of numberedLines(lines)) next.add(line);
    return next;
  }

  /** A carriage return ends a line too. */
  add(text: string): void {
    for (const line of text.split('\r').map((part) => part.trim()))
      if (line !== '' && !line.startsWith('#')) this.hash.update(`${line}\n`);
  }
}

/** The count and its position, if the heading has one. */
export function savedCountIn(text: Buffer): { value: number; at: number } | undefined {
  const match = countPattern.exec(text.toString('latin1', 0, 1_024));
  return match ? { value: Number(match[0]), at: match.index } : undefined;
}

/** Each line without its spaces, its number, and the position of its first byte. */
export function* numberedLines(text: Buffer) {
  const lineEnd = text.includes(0x0a) ? 0x0a : 0x0d;
  for (let at = 0, number = 1; at < text.length; number += 1) {
    const next = text.indexOf(lineEnd, at) + 1 || text.length;
    yield { line: text.toString('utf8', at, next).trim(), number, at };
    at = next;
  }
}

/** Sums a file up to its first wrong checksum, and names the lines that this checksum covers. */
export function verify(text: Buffer): { sums: Checksums; wrong?: { from: number; to: number } } {
  const sums = new Checksums();
  let from = 1;
  for (const { line, number } of numberedLines(text)) {
    sums.add(line);
    if (!sumPattern.test(line)) continue;
    if (line !== sums.line) return { sums, wrong: { from, to: number } };
    sums.count += 1;
    from = number + 1;
  }
  return { sums };
}
