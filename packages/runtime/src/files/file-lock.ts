/**
 * Lets only one node write a data file. A node puts its claim into the folder `FILE.new`, and has
 * the lock if it then finds no other claim there. Names are never reused, so any node can remove
 * the claims of dead nodes without a race.
 */
import { existsSync, readdirSync, rmdirSync } from 'node:fs';
import { basename, join } from 'node:path';
import { attempt } from '@hearsay/common/result';
import { type Claim, claimPattern, isClaimAlive, makeClaim } from '../system/claim.js';
import { removePath } from '../system/files.js';
import { realTime } from '../system/real-time.js';
import { makeFolder } from './make-folder.js';

/** Nodes that start together all withdraw, and try again after a random part of these times. */
const pausesMs = [20, 50, 100, 200, 400, 0];

export class FileLock {
  private readonly folder: string;
  private claim: Claim | undefined;
  /** Why the last claim could not be made. */
  private error: unknown;
  /** On a read-only disk, dead claims cannot be removed. */
  private readonly dead = new Set<string>();

  constructor(readonly path: string) {
    this.folder = `${path}.new`;
  }

  /** @returns false if a running node has the lock. */
  async acquire(): Promise<boolean> {
    for (const pauseMs of pausesMs) {
      if (!(await this.isUsedByOther()) && this.renew()) return true;
      await realTime.sleep(Math.random() * pauseMs);
    }
    return false;
  }

  /** Also removes what dead nodes have left. */
  async isUsedByOther(): Promise<boolean> {
    for (const name of this.rivals()) {
      if (await isClaimAlive(this.folder, name)) return true;
      this.dead.add(name);
      for (const left of [name, `${name}.txt`]) attempt(() => removePath(join(this.folder, left)));
    }
    return false;
  }

  get isHeld(): boolean {
    return this.claim !== undefined && existsSync(this.claim.path);
  }

  /** Makes a new claim if the disk allows that. @returns false if another node has a claim. */
  renew(): boolean {
    this.release();
    try {
      makeFolder(this.folder);
      this.claim = makeClaim(this.folder);
    } catch (error) {
      this.error = error;
    }
    if (this.rivals().length === 0) return true;
    this.release();
    return false;
  }

  /**
   * Where the next version of the file is written. A node that takes the lock over removes that
   * draft, so a frozen node cannot rename it when it continues. Throws if there is no claim.
   */
  get draftPath(): string {
    if (this.claim === undefined) throw this.error;
    return `${this.claim.path}.txt`;
  }

  release(): void {
    this.claim?.withdraw();
    this.claim = undefined;
    attempt(() => rmdirSync(this.folder));
  }

  private rivals(): string[] {
    const own = basename(this.claim?.path ?? '');
    const names = attempt(() => readdirSync(this.folder)) ?? [];
    return names.filter((name) => claimPattern.test(name) && name !== own && !this.dead.has(name));
  }
}
