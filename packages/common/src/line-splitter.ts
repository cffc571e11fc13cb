/**
 * Splits a byte stream into lines. Repeated lines are reported once with a count, since spinning
 * programs print the same line millions of times.
 *
 * Some programs print a line end before each line instead of after it, so the unfinished line can
 * be requested with `finish`.
 */

const lineEnd = 0x0a;

/** The buffer is valid only during the call. `times` counts consecutive repetitions. */
export type LineHandler = (line: Buffer, times: number) => void;

/** Counts how often the line from `from` to `end` is repeated directly after it. */
function countRepeats(bytes: Buffer, from: number, end: number): number {
  const length = end + 1 - from;
  let next = end + 1;
  for (let times = 0; ; times += 1) {
    if (next + length > bytes.length) return times;
    for (let at = 0; at < length; at += 1) if (bytes[next + at] !== bytes[from + at]) return times;
    next += length;
  }
}

export class LineSplitter {
  /** Completed lines, not counting the one being reported. */
  lineCount = 0;
  /** The length of the unfinished line. */
  pendingBytes = 0;
  private pieces: Buffer[] = [];
  /** Whether the start of the current line was skipped. */
  private isSkipping = false;

  /**
   * @param lineBytesMax longer lines are skipped.
   * @param onSkipped receives the length of skipped data.
   */
  constructor(
    private readonly lineBytesMax: number,
    private readonly onLine: LineHandler,
    private readonly onSkipped: (bytes: number) => void,
  ) {}

  /** The chunk may be reused after the call. */
  push({ buffer, byteOffset, length }: Uint8Array): void {
    const chunk = Buffer.from(buffer, byteOffset, length);
    let from = 0;
    for (let end = chunk.indexOf(lineEnd); end >= 0; end = chunk.indexOf(lineEnd, from)) {
      if (this.pendingBytes > 0 || this.isSkipping) {
        this.buffer(chunk.subarray(from, end));
        this.finish(1);
        this.lineCount += 1;
        from = end + 1;
      } else {
        const times = 1 + countRepeats(chunk, from, end);
        // A line within one chunk is shorter than the limit.
        this.onLine(chunk.subarray(from, end), times);
        this.lineCount += times;
        from += times * (end + 1 - from);
      }
    }
    // The rest is copied, since the caller may reuse the chunk.
    if (from < chunk.length) this.buffer(Buffer.from(chunk.subarray(from)));
  }

  /**
   * Reports the unfinished line.
   *
   * @param endBytes length of its line end.
   */
  finish(endBytes = 0): void {
    const line = this.pieces.length === 1 ? this.pieces[0] : Buffer.concat(this.pieces);
    const { pendingBytes, isSkipping } = this;
    this.reset();
    if (isSkipping || pendingBytes > this.lineBytesMax) this.onSkipped(pendingBytes + endBytes);
    else this.onLine(line as Buffer, 1);
  }

  /** Discards the unfinished line. */
  reset(): void {
    this.pieces = [];
    this.pendingBytes = 0;
    this.isSkipping = false;
  }

  /** Counts the lines of a chunk without reporting them. */
  skip(chunk: Buffer): void {
    for (const byte of chunk) if (byte === lineEnd) this.lineCount += 1;
    this.reset();
    this.isSkipping = chunk.at(-1) !== lineEnd;
  }

  private buffer(piece: Buffer): void {
    this.pendingBytes += piece.length;
    if (this.pendingBytes > this.lineBytesMax || this.isSkipping) this.pieces = [];
    else if (piece.length > 0) this.pieces.push(piece);
  }
}

/** Makes a splitter that reports every line on its own, also if it repeats the one before. */
export function splitterOfSingleLines(
  onLine: (line: Buffer) => void,
  lineBytesMax = Number.POSITIVE_INFINITY,
): LineSplitter {
  const onLines: LineHandler = (line, times) => {
    for (let time = 0; time < times; time += 1) onLine(line);
  };
  return new LineSplitter(lineBytesMax, onLines, () => {});
}
