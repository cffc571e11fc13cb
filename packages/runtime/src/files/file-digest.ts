/**
 * Computes the SHA-256 of a file, even while it is growing. It reads chunks in the background, so
 * that the node stays responsive.
 */
import { createHash } from 'node:crypto';
import { read } from 'node:fs';
import { promisify } from 'node:util';
import { realTime } from '../system/real-time.js';

const readChunk = promisify(read);

/** Hashed without interruption, which takes about half a millisecond. */
const chunkBytes = 262_144;
/** Chunks before a pause that lets the process exit. */
const chunksInRow = 16;

export class FileDigest {
  private readonly hash = createHash('sha256');
  private chunk: Buffer | undefined;
  private hashedBytes = 0;
  private availableBytes = 0;
  private isStopped = false;
  private reading: Promise<void> | undefined;

  /** @param file an open descriptor. It may be closed after `stop` or `digest`. */
  constructor(private readonly file: number) {}

  /** The file now has this many bytes, which will not change. */
  extendTo(availableBytes: number): void {
    this.availableBytes = availableBytes;
    // `digest` will meet the same error and report it.
    if (availableBytes - this.hashedBytes >= chunkBytes) this.readMore().catch(() => {});
  }

  /**
   * The digest as 64 hexadecimal digits; undefined after `stop`. Rejects with system errors. Call
   * it once, after the last `extendTo`.
   */
  async digest(): Promise<string | undefined> {
    while (this.hashedBytes < this.availableBytes && !this.isStopped) await this.readMore();
    return this.isStopped ? undefined : this.hash.digest('hex');
  }

  /** Resolves when the file may be closed. */
  async stop(): Promise<void> {
    this.isStopped = true;
    await this.reading?.catch(() => {});
  }

  private readMore(): Promise<void> {
    this.reading ??= this.readToEnd().finally(() => {
      this.reading = undefined;
    });
    return this.reading;
  }

  private async readToEnd(): Promise<void> {
    this.chunk ??= Buffer.allocUnsafe(chunkBytes);
    for (let chunks = 1; this.hashedBytes < this.availableBytes && !this.isStopped; chunks += 1) {
      const wantedBytes = Math.min(chunkBytes, this.availableBytes - this.hashedBytes);
      const { bytesRead } = await readChunk(
        this.file,
        this.chunk,
        0,
        wantedBytes,
        this.hashedBytes,
      );
      if (bytesRead === 0) throw new Error('the file was truncated');
      this.hash.update(this.chunk.subarray(0, bytesRead));
      this.hashedBytes += bytesRead;
      if (chunks % chunksInRow === 0) await realTime.sleep(1, { ref: false });
    }
  }
}
