/** The memory that strings and bytes take. */

/** V8 answers this at once for a string that it stores with one byte for each character. */
const widePattern = /[\u0100-\uffff]/;

/** One character beyond Latin-1 doubles the size of the whole string. */
export function memoryOfText(text: string): number {
  return widePattern.test(text) ? 2 * text.length : text.length;
}

/**
 * An equal string that keeps no other alive. The result of `slice` or of a match refers to the
 * whole text from which it was cut, so a caller's string must pass through this before it is kept.
 */
export function detached(text: string): string {
  return ` ${text}`.slice(1);
}

/**
 * A copy that may be kept for any time. `Buffer.from` cuts copies of up to 32 kB from a slab of
 * 64 kB, so each would keep its short-lived neighbors in memory too.
 */
export function ownBytes(content: string | Uint8Array, encoding?: BufferEncoding): Buffer {
  const copy = Buffer.allocUnsafeSlow(Buffer.byteLength(content, encoding));
  if (typeof content === 'string') copy.write(content, encoding);
  else copy.set(content);
  return copy;
}

/** Below this size, a buffer of its own takes several times as long as a piece of the slab. */
const ownBufferBytesMin = 1_024;

/** A copy for a call that waits. Short ones come in bursts, so they may share a slab. */
export function detachedBytes(content: string | Uint8Array): Buffer {
  return content.length < ownBufferBytesMin ? Buffer.from(content) : ownBytes(content);
}

/**
 * Frees a long buffer at once, which no code may use afterwards. Left to the garbage collector,
 * every few megabytes of such buffers cost a full collection. Short ones may share Node's slab.
 */
export function discard(bytes: Buffer): void {
  if (bytes.length > Buffer.poolSize) (bytes.buffer as ArrayBuffer).transfer(0);
}

/** Lets `text` decode the bytes when it is first read, since that is slow and often needless. */
export function withLazyText<T extends { readonly text: string }>(object: T, data: Buffer): T {
  let decoded: string | undefined;
  return Object.defineProperty(object, 'text', { get: () => (decoded ??= data.toString()) });
}

const cacheBytesMax = 262_144;
const entryBytes = 128;

/** Recent results by the names of topics. Names differ much in length, so bytes are its bound. */
export class NameCache<V> {
  private readonly values = new Map<string, V>();
  private bytes = 0;

  get(name: string): V | undefined {
    return this.values.get(name);
  }

  add(name: string, value: V): V {
    if (this.bytes > cacheBytesMax) this.clear();
    this.bytes += entryBytes + name.length;
    this.values.set(detached(name), value);
    return value;
  }

  clear(): void {
    if (this.bytes > 0) this.values.clear();
    this.bytes = 0;
  }
}
