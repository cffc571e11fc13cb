/**
 * Writes zip archives for tests, including malformed ones: names and sizes are written as given.
 * (APPNOTE.TXT of PKWARE: local headers with data, central directory, end.)
 */
import { deflateRawSync } from 'node:zlib';

/** A file or, with a slash at its end, a folder. */
export interface ZipEntry {
  /** A buffer has the name in another encoding than UTF-8. */
  readonly path: string | Buffer;
  readonly text?: string | Buffer;
  /** The size that the archive declares (default: the true one). */
  readonly claimedBytes?: number;
  /** The Unix mode, including the file type. */
  readonly mode?: number;
  /** Whether the archive hides that the name is in UTF-8. */
  readonly isUnmarked?: boolean;
}

/** The bytes of an archive. */
export function zipOf(entries: readonly ZipEntry[]): Buffer {
  const locals: Buffer[] = [];
  const central: Buffer[] = [];
  let offset = 0;
  for (const { path, text = '', claimedBytes, mode = 0o100644, isUnmarked } of entries) {
    const name = Buffer.from(path);
    const data = deflateRawSync(text);
    const common = Buffer.alloc(26);
    common.writeUInt16LE(20, 0); // The version that is needed.
    common.writeUInt16LE(isUnmarked ? 0 : 0x800, 2); // Names are UTF-8.
    common.writeUInt16LE(8, 4); // Deflated.
    common.writeUInt32LE(data.length, 14);
    common.writeUInt32LE(claimedBytes ?? Buffer.byteLength(text), 18);
    common.writeUInt16LE(name.length, 22);
    const local = Buffer.concat([Buffer.from('PK\x03\x04'), common, name, data]);
    const rest = Buffer.alloc(14);
    rest.writeUInt32LE(mode * 0x10000, 6);
    rest.writeUInt32LE(offset, 10);
    const made = Buffer.from([20, 3]); // By a Unix program.
    central.push(Buffer.concat([Buffer.from('PK\x01\x02'), made, common, rest, name]));
    locals.push(local);
    offset += local.length;
  }
  const directory = Buffer.concat(central);
  const end = Buffer.alloc(18);
  end.writeUInt16LE(entries.length, 4);
  end.writeUInt16LE(entries.length, 6);
  end.writeUInt32LE(directory.length, 8);
  end.writeUInt32LE(offset, 12);
  return Buffer.concat([...locals, directory, Buffer.from('PK\x05\x06'), end]);
}
