/** Bounds what the grader unpacks and copies of a submission. */

/** The folders in which tools usually put libraries and builds. They may also hold source code. */
const bulkyPattern =
  /(^|\/)(node_modules|site-packages|\.?v?env|vendor|target|[^/]*build[^/]*|bin|obj|out|dist)\//i;

export const mebibyte = 1_048_576;
export const copiedBytesMax = 256 * mebibyte;

/** Whether a path with slashes lies in a folder that may be large without the student's doing. */
export function isBulky(path: string): boolean {
  return bulkyPattern.test(path);
}

export class SizeLimit {
  private readonly own = { files: 0, bytes: 0, filesMax: 20_000, bytesMax: copiedBytesMax };
  private readonly bulky = { files: 0, bytes: 0, filesMax: 200_000, bytesMax: 4_096 * mebibyte };

  /** Counts a file or a folder. Returns the limit that is now exceeded, in words. */
  add(path: string, bytes: number): string | undefined {
    const count = isBulky(path) ? this.bulky : this.own;
    count.files += 1;
    count.bytes += bytes;
    if (count.files > count.filesMax) return `${count.filesMax} files`;
    return count.bytes > count.bytesMax ? `${count.bytesMax / mebibyte} MiB` : undefined;
  }
}
