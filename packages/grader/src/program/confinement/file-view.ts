/**
 * Builds the file system that a program sees in its mount namespace. Its root is the skeleton: a
 * read-only tree of empty folders and files. What the program needs is mounted there at its usual
 * path. If that includes something of staff, the skeleton is mounted over it again.
 *
 * Invariant: no program can change the way to a mount point, so `mount` follows none of its links.
 */
import { randomUUID } from 'node:crypto';
import {
  existsSync,
  lstatSync,
  mkdirSync,
  readFileSync,
  readlinkSync,
  statSync,
  symlinkSync,
  writeFileSync,
} from 'node:fs';
import { basename, dirname, join, resolve } from 'node:path';
import { attempt } from '@hearsay/common/result';
import type { FileNeeds } from '../sandbox/process-supervisor.js';
import type { Plan } from './plan.js';
import { foldersAbove, realPaths, temporaryFolders } from './staff-files.js';

/** `private`: a temporary folder of the submission stands in for that of the machine. */
type Access = 'hidden' | 'readable' | 'writable' | 'private';

const devices = ['null', 'zero', 'full', 'random', 'urandom'].map((name) => `/dev/${name}`);
const deviceLinks = {
  '/dev/fd': '/proc/self/fd',
  '/dev/stdin': 'fd/0',
  '/dev/stdout': 'fd/1',
  '/dev/stderr': 'fd/2',
  '/dev/ptmx': 'pts/ptmx',
};
/** A program could read these if the grader is root. */
const systemSecrets = ['/etc/shadow', '/etc/shadow-', '/etc/ssh', '/etc/ssl/private'];

export class FileView {
  /** Where the view is mounted. */
  readonly root: string;
  private readonly skeleton: string;
  private readonly machineMounts = readMounts();
  /** What all programs of the submission get. A longer path overrides a shorter one. */
  private readonly rules = new Map<string, Access>([['/', 'hidden']]);
  /** The folders of the skeleton that contain links. */
  private readonly linkFolders = new Set<string>();
  /** The files with the tables of mounts, by the needs that they meet. */
  private readonly tables = new Map<string, string>();

  constructor(private readonly plan: Plan) {
    this.root = join(plan.scratch, 'view');
    this.skeleton = join(plan.scratch, 'skeleton');
    for (const one of [this.root, join(this.skeleton, 'dev/pts')])
      mkdirSync(one, { recursive: true });
    for (const [path, target] of Object.entries(deviceLinks)) this.addLink(path, target);
    const { rules } = this;
    for (const path of [...plan.secrets, ...plan.surroundings, ...realPaths(systemSecrets)])
      rules.set(path, 'hidden');
    this.allow(rules, 'private', temporaryFolders);
    this.allow(rules, 'readable', [...plan.tools, plan.submission, ...devices, '/proc']);
    this.allow(rules, 'writable', [plan.home, plan.temporary]);
  }

  /** Returns the path of a file in the format of fstab(5). */
  tableFor({ folder, readable = [], writable = [] }: FileNeeds): string {
    const key = JSON.stringify([folder, readable, writable]);
    const known = this.tables.get(key);
    if (known !== undefined) return known;
    const rules = new Map(this.rules);
    this.allow(rules, 'readable', readable);
    this.allow(rules, 'writable', [folder, ...writable]);
    const lines = [...this.mountsFor(rules)].map(([path, access]) => this.lineFor(path, access));
    lines.push(`devpts ${escaped(this.root)}/dev/pts devpts newinstance,ptmxmode=666`);
    const file = join(this.plan.scratch, `mounts-${randomUUID()}`);
    writeFileSync(file, `${lines.join('\n')}\n`);
    this.tables.set(key, file);
    return file;
  }

  private allow(rules: Map<string, Access>, access: Access, paths: readonly string[]): void {
    for (const path of paths) {
      if (existsSync(path)) rules.set(this.copyLinks(resolve(path)), access);
    }
  }

  /** Returns the real path, and gives the skeleton the links that lead there. */
  private copyLinks(path: string): string {
    if (path === '/') return path;
    const place = join(this.copyLinks(dirname(path)), basename(path));
    if (!lstatSync(place, { throwIfNoEntry: false })?.isSymbolicLink()) return place;
    const real = this.copyLinks(resolve(dirname(place), readlinkSync(place)));
    this.addLink(place, real);
    return real;
  }

  private addLink(path: string, target: string): void {
    mkdirSync(join(this.skeleton, dirname(path)), { recursive: true });
    // It may be there already.
    attempt(() => symlinkSync(target, join(this.skeleton, path)));
    const [above, entry] = [dirname(path), basename(path)];
    if (this.rules.get(above) === 'private')
      attempt(() => symlinkSync(target, join(this.privateFolder(above), entry)));
    else this.linkFolders.add(above);
  }

  /** The mounts that put the rules into effect, the outer ones first. */
  private mountsFor(rules: ReadonlyMap<string, Access>): Map<string, Access> {
    const mounts = new Map<string, Access>();
    const paths = new Set([...rules.keys(), ...this.linkFolders, ...this.machineMounts.keys()]);
    for (const path of [...paths].sort()) {
      const way = [...foldersAbove(path), path];
      const outerIndex = way.findLastIndex((one) => mounts.has(one));
      const [outerPath = '', entry = path] = way.slice(outerIndex);
      const [outer, access] = [mounts.get(outerPath), rules.get(path)];
      if (outer === 'private') {
        if ((access ?? 'hidden') === 'hidden' && !this.linkFolders.has(path)) continue;
        // A program can rename a folder that it may write to, but no mount point.
        createMountPoint(join(this.privateFolder(outerPath), basename(entry)), entry);
        mounts.set(entry, 'hidden');
        if (access !== undefined && access !== 'hidden') mounts.set(path, access);
      } else if (access !== undefined && access !== outer) {
        if (existsSync(path)) mounts.set(path, access);
      } else if (outer === 'readable' && this.isWritableMount(path)) {
        // `ro` does not extend to the mounts within a mount.
        mounts.set(path, outer);
      }
    }
    return mounts;
  }

  private isWritableMount(path: string): boolean {
    return this.machineMounts.get(path)?.includes('ro') === false && existsSync(path);
  }

  private privateFolder(path: string): string {
    const folder = join(this.plan.scratch, 'private', path);
    mkdirSync(folder, { recursive: true });
    return folder;
  }

  private lineFor(path: string, access: Access): string {
    const empty = join(this.skeleton, path);
    mkdirSync(dirname(empty), { recursive: true });
    createMountPoint(empty, path);
    let source = access === 'hidden' ? empty : path;
    if (access === 'private') source = this.privateFolder(path);
    // In a user namespace, a read-only mount must repeat the restrictions of its source.
    const origin = [...foldersAbove(source), source].findLast((one) => this.machineMounts.has(one));
    const readOnly = ['ro', ...(this.machineMounts.get(origin ?? '/') ?? [])];
    const options = ['rbind', ...(access === 'hidden' || access === 'readable' ? readOnly : [])];
    return `${escaped(source)} ${escaped(resolve(this.root + path))} none ${options.join(',')}`;
  }
}

/** Creates an empty folder or file, whichever the original is. */
function createMountPoint(place: string, original: string): void {
  if (!existsSync(place)) {
    // Another run of the same submission may create it at the same time.
    attempt(() =>
      statSync(original).isDirectory()
        ? mkdirSync(place)
        : writeFileSync(place, '', { flag: 'wx' }),
    );
  }
  if (lstatSync(place).isSymbolicLink())
    throw new Error(`the submission has put a link in the place of ${original}`);
}

/** The mount points of this machine, with their restrictions. */
function readMounts(): Map<string, string[]> {
  const lines = readFileSync('/proc/self/mounts', 'utf8').matchAll(/^\S* (\S+) \S+ (\S+)/gm);
  return new Map(
    [...lines].map(([, path = '', options = '']) => [
      path.replace(/\\(\d{3})/g, (_, code) => String.fromCharCode(Number.parseInt(code, 8))),
      options.split(',').filter((option) => /^(ro|nosuid|nodev|noexec)$/.test(option)),
    ]),
  );
}

function escaped(path: string): string {
  return path.replace(
    /[ \t-\r\\]/g,
    (one) => `\\${one.charCodeAt(0).toString(8).padStart(3, '0')}`,
  );
}
