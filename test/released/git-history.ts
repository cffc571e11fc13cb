/** Finds releases in the history of the clone at `root`, and builds their modules. */
import { execFileSync, spawnSync } from 'node:child_process';
import { existsSync, readFileSync } from 'node:fs';
import { join } from 'node:path';
import { build, type Plugin } from 'esbuild';

/** The commit in the last row of the table of versions in this folder's README. */
export function lastRelease(root: string): string {
  const readme = readFileSync(join(root, 'test/released/README.md'), 'utf8');
  const commit = readme.match(/(?<=^\| [\d.]+ \| )\w+(?= \|\r?$)/gm)?.at(-1);
  if (commit === undefined) throw new Error('test/released/README.md has no table of versions.');
  return commit;
}

/** A shallow clone or an unpacked archive lacks the release. */
export function isInHistory(root: string, release: string): boolean {
  if (!existsSync(join(root, '.git'))) return false;
  const words = ['rev-parse', '--verify', '--quiet', `${release}^{commit}`];
  const { status, error, stderr } = spawnSync('git', words, { cwd: root });
  if (status === 0 || status === 1) return status === 0;
  throw new Error(`Git cannot look for ${release}: ${error ?? stderr}`);
}

/**
 * Bundles a module such as `library/index` in an empty folder, and returns a path for `require`.
 * The release's sources get today's dependencies, since an install would need the network.
 */
export async function buildModule(
  root: string,
  release: string,
  module: string,
  folder: string,
): Promise<string> {
  const archive = join(folder, 'release.tar');
  execFileSync('git', ['archive', '-o', archive, release, 'package.json', 'packages'], {
    cwd: root,
  });
  execFileSync('tar', ['-xf', archive], { cwd: folder });
  const { version } = JSON.parse(readFileSync(join(folder, 'package.json'), 'utf8'));
  const sourceOf = (name: string) => join(folder, 'packages', `${name.replace('/', '/src/')}.ts`);
  const sources: Plugin = {
    name: 'released-sources',
    setup({ onResolve, onLoad }) {
      onResolve({ filter: /^@hearsay\// }, ({ path }) => ({
        path: sourceOf(path.slice('@hearsay/'.length)),
      }));
      // The release's own build also replaces this module, which looks for package.json.
      onLoad({ filter: /runtime.src.version\.ts$/ }, () => ({
        contents: `export const version = '${version}';`,
      }));
    },
  };
  const outfile = join(folder, 'library.cjs');
  await build({
    entryPoints: [sourceOf(module)],
    outfile,
    bundle: true,
    platform: 'node',
    nodePaths: [join(root, 'node_modules')],
    tsconfigRaw: {},
    plugins: [sources],
  });
  return outfile;
}
