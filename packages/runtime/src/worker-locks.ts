/**
 * The workers of `node:cluster` or pm2 cannot talk to each other without help from their parent. So
 * each worker holds a lock for each port that it listens on. Probing the ports instead could lead
 * into the network of another program.
 */
import { mkdirSync, readdirSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import type { Address } from '@hearsay/common/address';
import { attempt } from '@hearsay/common/result';
import { folderProblem, peerFolders } from './control/socket-files.js';
import { FileLock } from './files/file-lock.js';
import { writeErrorOf } from './files/make-folder.js';
import { isAlive } from './system/processes.js';
import { realTime, type Timer } from './system/real-time.js';
import { system } from './system/system.js';

/** A lock's name has the parent's ID and the given address, and then a port and the worker's ID. */
const namePattern = /^((worker-\d+-.+_)(\d+)_(\d+))\.new$/;

/** A cleaner of temporary files may remove a lock. A new worker waits longer than this for it. */
const restoreMs = 1_000;

/** The locks of all workers that have this parent and this given address. */
export class WorkerLocks {
  private readonly prefix: string;
  private readonly own: FileLock[] = [];
  private timer: Timer | undefined;

  /** Returns undefined if there is no folder that only this user can write. */
  static open(given: Address): WorkerLocks | undefined {
    // XDG_RUNTIME_DIR comes last, since it ends with the login session in which pm2 was started.
    const folders = system.usesPipes ? [join(tmpdir(), 'hearsay')] : peerFolders().toReversed();
    const folder = folders.find(makePrivateFolder);
    return folder === undefined ? undefined : new WorkerLocks(folder, given);
  }

  private constructor(
    private readonly folder: string,
    { ip, port }: Address,
  ) {
    this.prefix = `worker-${process.ppid}-${ip.replaceAll(':', '-')}_${port}_`;
  }

  take(port: number): void {
    const lock = new FileLock(join(this.folder, `${this.prefix}${port}_${process.pid}`));
    lock.renew();
    this.own.push(lock);
    this.timer ??= realTime.setInterval(() => this.restore(), restoreMs).unref();
  }

  private restore(): void {
    for (const lock of this.own) if (!lock.isHeld && makePrivateFolder(this.folder)) lock.renew();
  }

  /** The ports of the running workers. This also removes the locks of all killed workers. */
  async heldPorts(): Promise<number[]> {
    const portOf = async (name: string) => {
      const [, file = '', prefix, port, pid] = namePattern.exec(name) ?? [];
      const hasEnded = Number(pid) !== process.pid && !isAlive(Number(pid));
      if (prefix === undefined || (prefix !== this.prefix && !hasEnded)) return [];
      const lock = new FileLock(join(this.folder, file));
      if (await lock.isUsedByOther()) return prefix === this.prefix ? [Number(port)] : [];
      if (hasEnded) lock.release();
      return [];
    };
    const names = attempt(() => readdirSync(this.folder)) ?? [];
    return (await Promise.all(names.map(portOf))).flat();
  }

  release(): void {
    realTime.clearInterval(this.timer);
    for (const lock of this.own.splice(0)) lock.release();
  }
}

function makePrivateFolder(folder: string): boolean {
  attempt(() => mkdirSync(folder, 0o700));
  return attempt(() => folderProblem(folder) === undefined) === true && !writeErrorOf(folder);
}
