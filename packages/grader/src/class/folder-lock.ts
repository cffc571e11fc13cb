/**
 * Prevents two labs from grading a class into the same folder, where each would delete the other's
 * work as leftovers. The lock is a file that names the process.
 */
import { existsSync, readFileSync, writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { failure, type Result, success } from '@hearsay/common/result';
import { readProcess } from '@hearsay/runtime/process/process-entry';
import { removePath } from '@hearsay/runtime/system/files';
import { isAlive } from '@hearsay/runtime/system/processes';

const fileName = 'grading.pid';

/**
 * Locks the folder of a class. Returns a function that unlocks it, or the id of the process that
 * has the lock. The lock of a dead process is replaced.
 */
export function lockFolder(folder: string): Result<() => void, number> {
  const file = join(folder, fileName);
  const owner = lockOwnerOf(file);
  if (owner !== undefined) return failure(owner);
  if (existsSync(file)) removePath(file);
  // If two start at the same moment, one fails here. Both could continue only if they found the
  // lock of a dead process.
  writeFileSync(file, processSignature(process.pid), { flag: 'wx' });
  return success(() => removePath(file));
}

function lockOwnerOf(file: string): number | undefined {
  if (!existsSync(file)) return undefined;
  const signature = readFileSync(file, 'utf8');
  const pid = Number.parseInt(signature, 10);
  const isRunning = pid === process.pid || isAlive(pid);
  return isRunning && signature === processSignature(pid) ? pid : undefined;
}

/** The system reuses process ids, so the signature includes the start time. */
function processSignature(pid: number): string {
  return `${pid} ${readProcess(pid)?.startTicks ?? ''}\n`;
}
