/** The system's limit for files that a process has open at once. Connections count, too. */
import { closeSync, openSync, readFileSync } from 'node:fs';

/** The number of files that this process may open; infinite if the system does not tell. */
export function openFilesMax(): number {
  try {
    const limits = readFileSync('/proc/self/limits', 'latin1');
    return Number(/^Max open files\s+(\d+)/m.exec(limits)?.[1] ?? Number.POSITIVE_INFINITY);
  } catch {
    return Number.POSITIVE_INFINITY;
  }
}

/** Kept open, to be given up for a moment when there is no other. */
let spareFile = openSpare();

/** Reads files even if no more can be opened, as when a program floods its network. */
export function withSpareFile<T>(read: () => T): T {
  try {
    return read();
  } catch (error) {
    if ((error as NodeJS.ErrnoException).code !== 'EMFILE' || spareFile === undefined) throw error;
    closeSync(spareFile);
    try {
      return read();
    } finally {
      spareFile = openSpare();
    }
  }
}

function openSpare(): number | undefined {
  try {
    return openSync('/dev/null', 'r');
  } catch {
    return undefined;
  }
}
