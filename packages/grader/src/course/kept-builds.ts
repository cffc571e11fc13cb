/**
 * Keeps a student's builds from one test to the next. A grading never uses them.
 *
 * A build may contain its own path, so it stays in the slot where it was made. A test claims a slot
 * and then looks for its key. A test that clears a slot removes the key and then looks for claims.
 * Two terminals therefore never lose a build that one of them uses.
 */
import { createHash } from 'node:crypto';
import {
  existsSync,
  lstatSync,
  mkdirSync,
  mkdtempSync,
  readdirSync,
  readlinkSync,
  realpathSync,
  writeFileSync,
} from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { attempt } from '@hearsay/common/result';
import { type Claim, claimPattern, isClaimAlive, makeClaim } from '@hearsay/runtime/system/claim';
import { removePath } from '@hearsay/runtime/system/files';
import { version } from '@hearsay/runtime/version';
import { inTurns, listFiles } from '../program/submission/file-list.js';
import type { Source } from '../program/submission/source.js';
import { fileHash, removeFolder } from '../program/submission/submission-files.js';

/** After some days, systems remove single files from their temporary folder. */
const keptMs = 24 * 3_600_000;
const keyPrefix = 'key-';
const logPattern = /(seed|peer)log_\d+\.txt$|\.(log|out|swp)$/;
const compilerVariablePattern = /^(PATH|CC|CXX|\w*FLAGS|CLASSPATH|JAVA_HOME|RUSTUP_TOOLCHAIN)$/i;

export class KeptBuilds {
  private readonly claims: Claim[] = [];

  private constructor(private readonly folder: string) {}

  /** Returns undefined if there is no folder that belongs to this user alone. */
  static open(): KeptBuilds | undefined {
    const user = process.getuid?.();
    const folder = join(realpathSync(tmpdir()), `hearsay-builds-${user ?? 'own'}`);
    attempt(() => mkdirSync(folder, { mode: 0o700 }));
    const status = attempt(() => lstatSync(folder));
    if (!status?.isDirectory()) return undefined;
    const isPrivate = user === undefined || (status.uid === user && (status.mode & 0o077) === 0);
    return isPrivate ? new KeptBuilds(folder) : undefined;
  }

  /** The slot with this build. `build` fills a new one if necessary, and throws if it fails. */
  async slotFor(source: Source, commands: string, build: (slot: string) => Promise<void>) {
    const name = createHash('sha256').update(`${source.root}\n${commands}`).digest('hex');
    const prefix = join(this.folder, `${name.slice(0, 12)}-`);
    const key = await keyOf(source);
    const slots = readdirSync(this.folder).map((one) => join(this.folder, one));
    for (const slot of slots.filter((one) => one.startsWith(prefix) && !isOld(one))) {
      const hasKey = () => existsSync(join(slot, key));
      if (hasKey() && attempt(() => this.claims.push(makeClaim(slot))) && hasKey()) return slot;
    }
    for (const slot of slots.filter((one) => one.startsWith(prefix) || isOld(one))) {
      // Another terminal may be clearing it too.
      await clear(slot).catch(() => {});
    }
    const slot = mkdtempSync(`${prefix}${Date.now()}-`);
    this.claims.push(makeClaim(slot));
    await build(slot);
    // The student may have saved a file before it was copied.
    if (key === (await keyOf(source).catch(() => ''))) writeFileSync(join(slot, key), '');
    return slot;
  }

  close(): void {
    for (const claim of this.claims) claim.withdraw();
  }
}

function isOld(slot: string): boolean {
  return Date.now() - Number(slot.split('-').at(-2)) > keptMs;
}

async function clear(slot: string): Promise<void> {
  const names = readdirSync(slot);
  // Its creator is about to claim it.
  if (names.length === 0 && !isOld(slot)) return;
  for (const name of names) if (name.startsWith(keyPrefix)) removePath(join(slot, name));
  for (const name of readdirSync(slot)) {
    if (claimPattern.test(name) && (await isClaimAlive(slot, name))) return;
  }
  await removeFolder(slot);
}

/** The source counts by its content. Libraries are too large for that, and count by their times. */
async function keyOf({ root, entries, libraries }: Source): Promise<string> {
  const variables = Object.entries(process.env).filter(([name]) =>
    compilerVariablePattern.test(name),
  );
  const hash = createHash('sha256').update(JSON.stringify([version, variables.sort()]));
  for await (const { path, status } of inTurns(entries)) {
    if (logPattern.test(path)) continue;
    hash.update(`${path}\0${status.mode}\0`);
    if (status.isFile()) hash.update(await fileHash(join(root, path)));
    if (status.isSymbolicLink()) hash.update(readlinkSync(join(root, path)));
  }
  const installed = await listFiles(
    root,
    ({ path }) => !/\/(__pycache__|\.cache)$/.test(path),
    libraries.map(({ path }) => path),
  );
  for (const { path, status } of installed) {
    hash.update(`${path}\0${status.isFile() && status.ctimeMs}\0`);
  }
  return keyPrefix + hash.digest('hex');
}
