/**
 * Receives the output of a program through a named pipe, which is polled.
 *
 * Node's own pipes for child processes are sockets: they are full after about 280 short writes, and
 * wake the reader at each one, so a spinning program would occupy the lab's processor. A real pipe
 * holds 64 KiB of writes of any size, and can wait a few milliseconds.
 */
import { type ChildProcess, execFileSync } from 'node:child_process';
import { closeSync, constants, mkdtempDisposableSync, openSync, readSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import type { Readable } from 'node:stream';
import { finished } from 'node:stream/promises';
import { system } from '@hearsay/runtime/system/system';
import { nextPoll } from './shared-timer.js';

/** Polling interval while there is output. */
const busyMs = 10;
/** The interval after the pipe was full. It is shorter, since the program is then blocked. */
const fullMs = 4;
/** Longest interval while there is no output. A poll takes some microseconds. */
const idleMs = 40;
/** One poll reads at most this much. */
const readBytesMax = 524_288;

/** Shared by all pipes, which are read one at a time. */
const chunk = Buffer.allocUnsafeSlow(65_536);

/** The file descriptors of a pipe. */
interface PipeEnds {
  /** This end is closed once the program has it. */
  readonly writeFd: number;
  readonly readFd: number;
}

/**
 * Pipes are created in batches: Node cannot create one itself, and starting `mkfifo` takes longer
 * than its work.
 */
const poolSize = 16;
const pipePool: PipeEnds[] = [];

function createPipes(): PipeEnds[] {
  // Open pipes remain usable without their names.
  using folder = mkdtempDisposableSync(join(tmpdir(), 'hearsay-pipe-'));
  const paths = Array.from({ length: poolSize }, (_, index) => join(folder.path, String(index)));
  // A program of another user may open /dev/stdout. Only the grader can enter the folder.
  execFileSync('mkfifo', ['-m', '622', ...paths]);
  return paths.map((path) => {
    // Without O_NONBLOCK, opening one end waits for the other.
    const readFd = openSync(path, constants.O_RDONLY | constants.O_NONBLOCK);
    return { readFd, writeFd: openSync(path, constants.O_WRONLY) };
  });
}

export interface OutputPipe {
  /** What `spawn` takes for the program's stdout and stderr. */
  readonly stdio: number | 'pipe';
  /**
   * Passes on all output; resolves when every writer has exited. The buffer is valid only during
   * the call.
   */
  read(child: ChildProcess, onPiece: (piece: Buffer) => void): Promise<void>;
  /** Stops reading, even if a process can still write. */
  close(): void;
}

export function openOutputPipe(): OutputPipe {
  return system.hasUnixTools ? new PolledPipe() : new ChildStreams();
}

/** Without `mkfifo`, Node's own pipes serve. They keep no order between stdout and stderr. */
class ChildStreams implements OutputPipe {
  readonly stdio = 'pipe';
  private streams: Readable[] = [];

  async read({ stdout, stderr }: ChildProcess, onPiece: (piece: Buffer) => void): Promise<void> {
    this.streams = [stdout, stderr].flatMap((stream) => stream ?? []);
    await Promise.allSettled(this.streams.map((stream) => finished(stream.on('data', onPiece))));
  }

  close(): void {
    for (const stream of this.streams) stream.destroy();
  }
}

class PolledPipe implements OutputPipe {
  readonly stdio: number;
  private readonly ends: PipeEnds;
  private isOpen = true;

  constructor() {
    if (pipePool.length === 0) pipePool.push(...createPipes());
    this.ends = pipePool.pop() as PipeEnds;
    this.stdio = this.ends.writeFd;
  }

  async read(_: ChildProcess, onPiece: (piece: Buffer) => void): Promise<void> {
    closeSync(this.ends.writeFd);
    let delayMs = busyMs;
    while (this.isOpen) {
      const bytes = this.readAvailable(onPiece);
      if (bytes >= chunk.length) delayMs = fullMs;
      else delayMs = bytes > 0 ? busyMs : Math.min(idleMs, 2 * delayMs);
      if (this.isOpen) await nextPoll(delayMs);
    }
  }

  close(): void {
    if (this.isOpen) closeSync(this.ends.readFd);
    this.isOpen = false;
  }

  /** Returns the number of bytes read. */
  private readAvailable(onPiece: (piece: Buffer) => void): number {
    let read = 0;
    try {
      for (let piece = -1; piece !== 0 && read < readBytesMax; read += piece) {
        piece = readSync(this.ends.readFd, chunk);
        if (piece > 0) onPiece(chunk.subarray(0, piece));
        else this.close();
      }
    } catch (error) {
      if ((error as NodeJS.ErrnoException).code !== 'EAGAIN') throw error;
    }
    return read;
  }
}
