/** Builds the library of a release from Git's history, so that its peers can join today's. */
import { execFileSync, spawnSync } from 'node:child_process';
import { existsSync, mkdtempSync, rmSync } from 'node:fs';
import { createRequire } from 'node:module';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { build, type Plugin } from 'esbuild';
import { afterAll, beforeAll, beforeEach, expect } from 'vitest';
import { readJson, root } from './harness.js';

export interface Message {
  readonly text: string;
  readonly author: string;
  readonly topic?: string;
}

interface SharedMap extends Iterable<[string, unknown]> {
  get(key: string): unknown;
  set(key: string, value: unknown, options?: object): Promise<void>;
  delete(key: string): Promise<void>;
}

/** The part of a peer that these tests use. */
export interface Peer {
  readonly address: string;
  on(event: 'message', listener: (message: Message) => void): void;
  on(event: 'gap', listener: (gap: object) => void): void;
  on(event: 'warning', listener: (warning: string) => void): void;
  publish(content: string | Uint8Array, options: object): Promise<object>;
  neighbors(): unknown[];
  fetchMembers(): Promise<unknown[]>;
  setTags(tags: object): Promise<object>;
  respond(responder: (query: Message) => string): void;
  ask(text: string, options: object): Promise<{ answers: { text: string }[] }>;
  close(): Promise<void>;

  // e2d085bd lacks these methods.
  request(member: string, text: string, options: object): Promise<{ text: string }>;
  map(name: string): SharedMap;
  owner(key: string): { name: string } | undefined;

  // These came with fcae024f.
  readonly redisUrl: string;
  flush(options: object): Promise<void>;
}

export interface Library {
  createPeer(options: object): Promise<Peer>;
  createSeed(options: object): Promise<Pick<Peer, 'address' | 'close'>>;
}

const require = createRequire(import.meta.url);

export const todaysLibrary: Library = require('hearsay');

/** A node logs these events for what it cannot understand or accept, and for a ban. */
const complaints = ['dropped', 'dropped-more', 'gossip-refused', 'message-refused', 'shut-out'];

/** Give `logger` to a node, and call `expectNoComplaint` when the node has closed. */
export function watchedLog() {
  const records: { event: string }[] = [];
  const log = (_: string, { record }: { record?: { event: string } }) =>
    record && records.push(record);
  const expectNoComplaint = () => {
    expect(records.map(({ event }) => event)).toContain('stopped');
    expect(records.filter(({ event }) => complaints.includes(event))).toEqual([]);
  };
  return { logger: { info: log, warn: log, debug: log }, expectNoComplaint };
}

/** Builds a release before the tests of a file. Only a missing commit lets them be skipped. */
export function releasedLibrary(release: string): Library {
  const folder = mkdtempSync(join(tmpdir(), 'released-'));
  let library: Library;
  beforeAll(async () => {
    if (isInHistory(release)) library = await libraryOf(release, folder);
  });
  beforeEach(({ skip }) => skip(!library, `Git's history lacks the commit ${release}`));
  afterAll(() => rmSync(folder, { recursive: true }));
  return {
    createPeer: (options) => library.createPeer(options),
    createSeed: (options) => library.createSeed(options),
  };
}

/** A shallow clone or an unpacked archive lacks the release. */
function isInHistory(release: string): boolean {
  if (!existsSync(join(root, '.git'))) return false;
  const words = ['rev-parse', '--verify', '--quiet', `${release}^{commit}`];
  const { status, error, stderr } = spawnSync('git', words, { cwd: root });
  if (status === 0 || status === 1) return status === 0;
  throw new Error(`Git cannot look for ${release}: ${error ?? stderr}`);
}

/** The release's sources get today's dependencies, since an install would need the network. */
async function libraryOf(release: string, folder: string): Promise<Library> {
  const archive = join(folder, 'release.tar');
  execFileSync('git', ['archive', '-o', archive, release, 'package.json', 'packages'], {
    cwd: root,
  });
  execFileSync('tar', ['-xf', archive], { cwd: folder });
  const sourceOf = (name: string) => join(folder, 'packages', `${name.replace('/', '/src/')}.ts`);
  const sources: Plugin = {
    name: 'released-sources',
    setup({ onResolve, onLoad }) {
      onResolve({ filter: /^@hearsay\// }, ({ path }) => ({
        path: sourceOf(path.slice('@hearsay/'.length)),
      }));
      // The release's own build also replaces this module, which looks for package.json.
      onLoad({ filter: /runtime.src.version\.ts$/ }, () => ({
        contents: `export const version = '${readJson(folder, 'package.json').version}';`,
      }));
    },
  };
  const outfile = join(folder, 'library.cjs');
  await build({
    entryPoints: [sourceOf('library/index')],
    outfile,
    bundle: true,
    platform: 'node',
    nodePaths: [join(root, 'node_modules')],
    tsconfigRaw: {},
    plugins: [sources],
  });
  return require(outfile);
}
