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

/** Below this size, a buffer of its own would cost much more than its content. */
const ownBufferBytesMin = 1_024;

/**
 * A copy that may be kept. `Buffer.from` cuts copies of up to 32 kB from a slab of 64 kB, so each
 * would keep its short-lived neighbors in memory too.
 */
export function detachedBytes(content: string | Uint8Array): Buffer {
  if (content.length < ownBufferBytesMin) return Buffer.from(content);
  const copy = Buffer.allocUnsafeSlow(Buffer.byteLength(content));
  if (typeof content === 'string') copy.write(content);
  else copy.set(content);
  return copy;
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
