/** Opens the file that a seed or a peer keeps in its `--data-dir`. */
import { readdirSync, realpathSync, statSync } from 'node:fs';
import { basename, dirname, join } from 'node:path';
import { attempt } from '@hearsay/common/result';
import { type DataFormat, loadContent, otherFolder } from './data-content.js';
import { FileLock } from './files/file-lock.js';
import { LockedJournal } from './files/locked-journal.js';
import { makeFolder } from './files/make-folder.js';
import { describeError } from './files/system-error.js';
import { removeLeftoverDraft } from './migrations/data-file.js';
import { StartError } from './start-error.js';
import { removePath } from './system/files.js';

export interface DataFile<Data> {
  readonly path: string;
  readonly data: Data;
  readonly file: LockedJournal;
}

type Warn = (line: string) => void;

/** If the path is a link, its target is locked and replaced. */
const lockOf = (path: string) => new FileLock(attempt(() => realpathSync(path)) ?? path);
const namesBeside = (path: string) => attempt(() => readdirSync(dirname(path))) ?? [];

/** Rejects with a {@link StartError}. */
export async function openDataFile<Data>(
  path: string,
  warn: Warn,
  format: DataFormat<Data>,
): Promise<DataFile<Data>> {
  const lock = lockOf(path);
  const inUse = `${path}: another node is writing this file: stop it, or ${otherFolder}`;
  try {
    makeFolder(dirname(path));
    removeLeftoverDraft(lock.path);
    if (!(await lock.acquire())) throw new StartError('INVALID_FILE', inUse);
    const own = loadContent(path, format);
    if (own.warning !== undefined) warn(own.warning);
    for (const name of namesBeside(lock.path)) {
      if (name.startsWith(`${basename(lock.path)}.damaged-`))
        warn(`${path} was damaged earlier, and may lack data: check ${name}, and then delete it`);
    }
    const { unused, isShared } = await filesBeside(path, format);
    const inherited = unused.filter(
      ({ name, data, isDamaged }) => data && !isDamaged && format.inherits?.namePattern.test(name),
    );
    for (const { data } of inherited) format.inherits?.merge(own.data, data as Data);
    const others = unused.filter((one) => !inherited.includes(one));
    const former = dataOfFormerPort(own, others, isShared || inherited.length > 0, warn, format);
    const data = former ?? own.data;
    const isChanged = format.complete?.(data) || inherited.length > 0;
    const { stats, isDamaged, intact } = own;
    const { unwritable } = format.effects;
    const file = new LockedJournal(lock, { ...format, stats, isDamaged, unwritable, warn });
    if (file.replace(format.textOf(data))) {
      for (const other of inherited) deleteIfUnchanged(other.path, other.changedMs);
    } else {
      const { problem } = file;
      if (file.isClosed || (stats ?? former) === undefined) {
        file.close();
        throw new Error(problem);
      }
      if (intact !== undefined && !isChanged) file.resume(intact);
      if (file.sync()) warn(`${path}: ${problem}: the file grows until it can be compacted`);
    }
    return { path, data, file };
  } catch (error) {
    lock.release();
    if (error instanceof StartError) throw error;
    const line = `${path}: ${describeError(error)}: change that, or ${otherFolder}`;
    throw new StartError('INVALID_FILE', line);
  }
}

/**
 * A node without a file continues with the data of another port, if no other node uses the folder
 * and one file has all the data in it. That file stays, since its node may only be stopped.
 * Otherwise, each start warns of the unused files that have data which this node lacks.
 */
function dataOfFormerPort<Data>(
  own: ReturnType<typeof loadContent<Data>>,
  unused: Awaited<ReturnType<typeof filesBeside<Data>>>['unused'],
  isShared: boolean,
  warn: Warn,
  format: DataFormat<Data>,
): Data | undefined {
  const isIn = (data: Data, other?: Data) => other !== undefined && format.includes(data, other);
  const lacking = unused.filter(({ data }) => !isIn(own.data, data));
  const best = lacking.find(({ data }) => data && lacking.every((one) => isIn(data, one.data)));
  const isSuccessor = own.stats === undefined && !isShared;
  if (best !== undefined && !best.isDamaged && isSuccessor) {
    const advice = 'if the port has changed, delete the former file once the new one exists';
    warn(`${own.path} is new, and begins with the data of ${best.name}: ${advice}`);
    return best.data;
  }
  const unusable = lacking.find(({ data, isDamaged }) => data === undefined || isDamaged);
  if (unusable !== undefined && isSuccessor && !format.isEditable) {
    const fix = `rename it to ${basename(own.path)} to see why, or move it away to do without`;
    const line = `${unusable.path}: the file of a former port is damaged or unreadable: ${fix}`;
    throw new StartError('INVALID_FILE', line);
  }
  for (const { name } of lacking) {
    const advice = 'if this node wrote that file at another port, stop it and rename the file';
    warn(`${own.path} lacks data of ${name}, which no node is using: ${advice}`);
  }
  return undefined;
}

/** A file that stayed would grow so old that it could bring deleted entries back. */
function deleteIfUnchanged(path: string, changedMs: number): void {
  const lock = lockOf(path);
  if (lock.renew() && lock.isHeld)
    attempt(() => statSync(path).mtimeMs === changedMs && removePath(path));
  lock.release();
}

/** The files of other ports, the newest first. A file that cannot be read has no `data`. */
async function filesBeside<Data>(ownPath: string, format: DataFormat<Data>) {
  // A node that is just starting has only a lock.
  const all = new Set(namesBeside(ownPath).map((name) => name.replace(/\.new$/, '')));
  const names = all
    .values()
    .filter((one) => format.namePattern.test(one) && one !== basename(ownPath))
    .toArray();
  const loadIfUnused = async (name: string) => {
    const path = join(dirname(ownPath), name);
    if (format.isOfOtherNode?.(name) || (await lockOf(path).isUsedByOther())) return [];
    const { data, isDamaged, stats } = attempt(() => loadContent(path, format)) ?? {};
    return [{ name, path, data, isDamaged, changedMs: stats?.mtimeMs ?? 0 }];
  };
  const unused = (await Promise.all(names.map(loadIfUnused))).flat();
  unused.sort((a, b) => b.changedMs - a.changedMs);
  return { unused, isShared: unused.length < names.length };
}
