/**
 * Saves the hand-ins of a class from downloading the same packages again and again. Each build gets
 * a private copy of the packages that earlier builds have needed.
 *
 * Invariant: a build can put anything into its cache, so a file is shared only after a check that
 * does not rest on that build. npm names a file after its hash. For the other tools, the grader
 * downloads the file itself, and shares it if the content is the same. If that fails, later builds
 * only download more.
 */

import { createHash } from 'node:crypto';
import { existsSync, mkdirSync, mkdtempSync, readFileSync, rmSync, writeFileSync } from 'node:fs';
import { cp } from 'node:fs/promises';
import { setGlobalProxyFromEnv } from 'node:http';
import { tmpdir } from 'node:os';
import { basename, dirname, join } from 'node:path';
import { attempt } from '@hearsay/common/result';
import { readInside } from '../sandbox/inside-folder.js';
import { inTurns, listFiles } from '../submission/file-list.js';
import { filesBelow } from '../submission/program-folder.js';
import { mebibyte } from '../submission/size-limit.js';

interface PackageCache {
  /** The file by which a hand-in shows that it uses the tool. */
  readonly manifest: string;
  /** The path in the home folder. */
  readonly folder: string;
  /** The paths in that folder whose content never changes. */
  readonly pattern: RegExp;
  /** Where a file comes from, by the settings in a fresh home folder. npm's files need none. */
  readonly urlOf?: (path: string, home: string) => string;
}

const caches: readonly PackageCache[] = [
  {
    manifest: 'package.json',
    folder: '.npm/_cacache/content-v2',
    pattern: /^sha512\/\w\w\/\w\w\/\w+$/,
  },
  {
    manifest: 'pom.xml',
    folder: '.m2/repository',
    pattern: /^(?!.*SNAPSHOT)[\w./+-]+\.(pom|jar)$/,
    urlOf: (path, home) => `${mavenServer(home)}/${path}`,
  },
  {
    manifest: 'go.mod',
    folder: 'go/pkg/mod/cache/download',
    pattern: /^[\w./!~-]+\/@v\/v[\w.+!-]+\.(mod|zip)$/,
    urlOf: (path, home) => `${goServer(home)}/${path}`,
  },
  {
    manifest: 'Cargo.toml',
    folder: '.cargo/registry/cache',
    pattern: /^index\.crates\.io-\w+\/[\w-]+?-\d+\.\d+\.\d[\w.+-]*\.crate$/,
    urlOf: (path) => {
      const file = basename(path);
      return `https://static.crates.io/crates/${file.replace(/-\d+\.\d+\.\d.*/, '')}/${file}`;
    },
  },
];

function settingsIn(home: string, file: string): string {
  return attempt(() => readFileSync(join(home, file), 'utf8')) ?? '';
}

function mavenServer(home: string): string {
  const settings = settingsIn(home, '.m2/settings.xml').replace(/<!--.*?-->/gs, '');
  const mirror = settings
    .match(/<mirror>.*?<\/mirror>/gs)
    ?.find((one) => /<mirrorOf>([^<]*,)?\s*(\*|external:\*|central)\s*[,<]/.test(one));
  return /<url>\s*(\S+?)\/*\s*<\/url>/.exec(mirror ?? '')?.[1] ?? 'https://repo1.maven.org/maven2';
}

function goServer(home: string): string {
  const named =
    process.env.GOPROXY || /^GOPROXY=(.+)/m.exec(settingsIn(home, '.config/go/env'))?.[1];
  return (named ?? 'https://proxy.golang.org').replace(/\/*([,|].*)?$/, '');
}

/** Each hand-in gets a copy, which must stay quick. */
const cacheBytesMax = 1_024 * mebibyte;
const fileBytesMax = 128 * mebibyte;
const downloadTimeoutMs = 60_000;

interface Store {
  readonly folder: string;
  bytes: number;
  /** The hashes of the files that a build had, and that the grader has yet to download. */
  readonly wanted: Map<string, string>;
}

export class SharedDownloads {
  private readonly stores = new Map<PackageCache, Store>();

  /** Call this with a fresh home folder, before any program of the submission has run. */
  async fill(home: string, submission: string, signal: AbortSignal): Promise<void> {
    const names = new Set(filesBelow(submission).map((path) => basename(path)));
    for (const [cache, store] of this.stores) {
      if (!names.has(cache.manifest)) continue;
      // The server may be down or need a password. The build then tries for itself.
      await download(cache, store, home, signal).catch(() => store.wanted.clear());
      await cp(store.folder, join(home, cache.folder), { recursive: true });
    }
  }

  /** Call this when all programs of the submission have ended. */
  async collect(home: string): Promise<void> {
    for (const cache of caches) {
      const from = join(home, cache.folder);
      // Most submissions have no such folder, and some have made it unreadable.
      const entries = await listFiles(home, () => true, [cache.folder]).catch(() => []);
      for await (const { path: below, status } of inTurns(entries)) {
        const path = below.slice(cache.folder.length + 1);
        if (!status.isFile() || status.size > fileBytesMax || !cache.pattern.test(path)) continue;
        const store = this.storeOf(cache);
        if (existsSync(join(store.folder, path))) continue;
        const bytes = attempt(() => readInside(home, join(from, path), fileBytesMax));
        if (bytes === undefined) continue;
        if (cache.urlOf !== undefined) store.wanted.set(path, hashOf(bytes));
        else if (path.replaceAll('/', '') === `sha512${hashOf(bytes)}`) add(store, path, bytes);
      }
    }
  }

  private storeOf(cache: PackageCache): Store {
    let store = this.stores.get(cache);
    if (store === undefined) {
      const parent = mkdtempSync(join(tmpdir(), 'hearsay-downloads-'));
      process.once('exit', () => rmSync(parent, { recursive: true, force: true }));
      store = { folder: join(parent, 'files'), bytes: 0, wanted: new Map() };
      mkdirSync(store.folder);
      this.stores.set(cache, store);
    }
    return store;
  }
}

/** Waits until a second hand-in uses the tool, so that a single grade downloads nothing twice. */
async function download({ urlOf }: PackageCache, store: Store, home: string, signal: AbortSignal) {
  if (urlOf === undefined) return;
  const restoreProxy = setGlobalProxyFromEnv();
  try {
    for (const [path, hash] of store.wanted) {
      store.wanted.delete(path);
      const timeout = AbortSignal.any([signal, AbortSignal.timeout(downloadTimeoutMs)]);
      const response = await fetch(urlOf(path, home), { signal: timeout });
      const bytes = Buffer.from(await response.arrayBuffer());
      // The file may come from another server, or from the hand-in itself.
      if (!response.ok && response.status !== 404) throw new Error(response.statusText);
      if (response.ok && hashOf(bytes) === hash) add(store, path, bytes);
    }
  } finally {
    restoreProxy();
  }
}

function add(store: Store, path: string, bytes: Buffer): void {
  if (store.bytes + bytes.length > cacheBytesMax) return;
  store.bytes += bytes.length;
  const file = join(store.folder, path);
  mkdirSync(dirname(file), { recursive: true });
  writeFileSync(file, bytes);
}

function hashOf(bytes: Buffer): string {
  return createHash('sha512').update(bytes).digest('hex');
}
