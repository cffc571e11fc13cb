/**
 * Checks msgpack before decoding. The library allocates each array with the length that its header
 * declares, so one datagram of nested headers could take gigabytes and block the node for seconds.
 */

/** For each type byte from 0xc0 on: the size of its length field, and of its fixed-size content. */
const lengthWidths = [...'00001241240000000000000001242424'].map(Number);
const fixedWidths = [0, 0, 0, 0, 0, 0, 0, 1, 1, 1, 4, 8, 1, 2, 4, 8, 1, 2, 4, 8, 2, 3, 5, 9, 17];

/** Where a value ends, not counting nested values, and the number of nested values. */
function readHeader(
  bytes: Uint8Array,
  offset: number,
): { readonly end: number; readonly childCount: number } {
  const typeByte = bytes[offset] as number;
  if (typeByte < 0x80 || typeByte >= 0xe0) return { end: offset + 1, childCount: 0 };
  if (typeByte < 0x90) return { end: offset + 1, childCount: 2 * (typeByte & 0x0f) };
  if (typeByte < 0xa0) return { end: offset + 1, childCount: typeByte & 0x0f };
  if (typeByte < 0xc0) return { end: offset + 1 + (typeByte & 0x1f), childCount: 0 };
  const width = lengthWidths[typeByte - 0xc0] ?? 0;
  const end = offset + 1 + width + (fixedWidths[typeByte - 0xc0] ?? 0);
  const length = bytes
    .subarray(offset + 1, offset + 1 + width)
    .reduce((sum, byte) => 256 * sum + byte, 0);
  if (typeByte < 0xdc) return { end: end + length, childCount: 0 };
  return { end, childCount: typeByte < 0xde ? length : 2 * length };
}

/**
 * Where a value ends, including nested values. The result is infinite if the data has less than one
 * byte for each declared value, or more than `collectionsMax` arrays and maps.
 */
function endOfValue(bytes: Uint8Array, begin: number, collectionsMax = Infinity): number {
  let collections = 0;
  let offset = begin;
  for (let values = 1; values > 0; values -= 1) {
    if (offset + values > bytes.length || collections > collectionsMax) return Infinity;
    const { end, childCount } = readHeader(bytes, offset);
    offset = end;
    values += childCount;
    if (childCount > 0) collections += 1;
  }
  return offset;
}

/** The encoded value of a field in a plausible map; undefined if the map has no such field. */
export function fieldBytes(bytes: Uint8Array, name: string): Uint8Array | undefined {
  let { end: offset, childCount } = readHeader(bytes, 0);
  for (; childCount > 0; childCount -= 2) {
    const valueAt = endOfValue(bytes, offset);
    const end = endOfValue(bytes, valueAt);
    // The key's own header takes one byte, or more in some libraries.
    const key = Buffer.from(bytes.subarray(offset, valueAt)).toString('latin1');
    if (key.endsWith(name) && !/[ -~]/.test(key.slice(1, -name.length))) {
      return bytes.subarray(valueAt, end);
    }
    offset = end;
  }
  return undefined;
}

/** Whether the data holds all that its headers declare, in at most this many arrays and maps. */
export function isPlausibleMsgpack(bytes: Uint8Array, collectionsMax: number): boolean {
  return endOfValue(bytes, 0, collectionsMax) <= bytes.length;
}
