/**
 * A hash over all log lines of a run in the order of time: two runs with the same hash are the same
 * run.
 */
import { createHash } from 'node:crypto';
import { formatLogLine, type LogEntry } from '@hearsay/common/log/log-line';

/**
 * Bytes that are hashed at once. One call per line would cost more than the hash, and with a longer
 * buffer the lines have left the processor's caches.
 */
const bufferBytes = 8_192;
/** Maximum UTF-8 bytes per UTF-16 code unit. */
const characterBytesMax = 3;

export class TraceHash {
  lineCount = 0;
  private readonly hash = createHash('sha256');
  private readonly buffer = Buffer.alloc(bufferBytes);
  private bufferedBytes = 0;

  addEntry(entry: LogEntry): void {
    this.add(formatLogLine(entry));
  }

  add(line: string): void {
    this.lineCount += 1;
    const text = `${line}\n`;
    const bytesMax = characterBytesMax * text.length;
    if (this.bufferedBytes + bytesMax > bufferBytes) this.flush();
    if (bytesMax > bufferBytes) this.hash.update(text, 'utf8');
    else this.bufferedBytes += this.buffer.write(text, this.bufferedBytes, 'utf8');
  }

  /** SHA-256 of the lines so far, in hexadecimal. */
  digest(): string {
    this.flush();
    return this.hash.copy().digest('hex');
  }

  private flush(): void {
    this.hash.update(this.buffer.subarray(0, this.bufferedBytes));
    this.bufferedBytes = 0;
  }
}
