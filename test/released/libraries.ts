/** Builds the library of a release from Git's history, so that its peers can join today's. */
import { execFileSync, spawnSync } from 'node:child_process';
import { createRequire } from 'node:module';
import { join } from 'node:path';
import { build, type Plugin } from 'esbuild';
import { readJson, root } from './harness.js';

export interface Message {
  readonly text: string;
  readonly author: string;
  readonly topic?: string;
}

/** The part of a peer that these tests use. */
export interface Peer {
  readonly address: string;
  on(event: 'message', listener: (message: Message) => void): void;
  on(event: 'gap', listener: (gap: object) => void): void;
  on(event: 'warning', listener: (warning: string) => void): void;
  /** Only today's peers have maps. */
  map(name: string): { set(key: string, value: unknown): Promise<void>; get(key: string): unknown };
  publish(content: string | Uint8Array, options: object): Promise<object>;
  neighbors(): unknown[];
  fetchMembers(): Promise<unknown[]>;
  close(): Promise<void>;
}

export interface Library {
  createPeer(options: object): Promise<Peer>;
}

const require = createRequire(import.meta.url);

export const todaysLibrary: Library = require(join(root, 'dist/library/index.js'));

/** A shallow clone or an unpacked archive lacks the release. */
export function isInHistory(release: string): boolean {
  return spawnSync('git', ['cat-file', '-e', `${release}^{commit}`], { cwd: root }).status === 0;
}

/** The release's sources get today's dependencies, since an install would need the network. */
export async function libraryOf(release: string, folder: string): Promise<Library> {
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
