/** Reads the first record of a TLS client (RFC 8446, 4.1.2), before any TLS library sees it. */
import { attempt } from '@hearsay/common/result';

const recordHeaderBytes = 5;

/** The record's header, the message's type and length, the version, and the random bytes. */
const fixedBytes = recordHeaderBytes + 4 + 2 + 32;

const serverNameExtension = 0;

export function isWholeRecord(bytes: Buffer): boolean {
  const bodyBytes = bytes.length - recordHeaderBytes;
  return bodyBytes >= 0 && bodyBytes >= bytes.readUInt16BE(3);
}

/** Undefined if the record has no server name, or is malformed. */
export function serverNameOf(hello: Buffer): string | undefined {
  const skip = (at: number, lengthBytes: number) =>
    at + lengthBytes + hello.readUIntBE(at, lengthBytes);
  // A read beyond the end throws.
  return attempt(() => {
    const cipherSuitesAt = skip(fixedBytes, 1);
    const compressionsAt = skip(cipherSuitesAt, 2);
    let at = skip(compressionsAt, 1) + 2;
    while (hello.readUInt16BE(at) !== serverNameExtension) at = skip(at + 2, 2);
    // The name's length follows the extension's type and length, the list's length, and a type.
    return hello.toString('latin1', at + 9, skip(at + 7, 2));
  });
}
