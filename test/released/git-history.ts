/** Finds the last release in the history of the clone at `root`, and builds its library. */
import { execFileSync, spawnSync } from 'node:child_process';
import { existsSync, mkdirSync, mkdtempDisposableSync, readFileSync, renameSync } from 'node:fs';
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
 * Returns the path of a CommonJS module with the exports of `hearsay` and `hearsay/testing` at a
 * commit. It is built once, and then kept in `node_modules/.cache`. From there it loads today's
 * dependencies, since an install would need the network.
 */
export async function builtLibrary(root: string, commit: string): Promise<string> {
  const git = (...words: string[]) => execFileSync('git', words, { cwd: root, encoding: 'utf8' });
  const cache = join(root, 'node_modules/.cache/hearsay-libraries');
  const library = join(cache, `${git('rev-parse', `${commit}^{commit}`).trim()}.cjs`);
  if (existsSync(library)) return library;

  mkdirSync(cache, { recursive: true });
  using folder = mkdtempDisposableSync(join(cache, 'sources-'));
  git('archive', '-o', join(folder.path, 'sources.tar'), commit, 'package.json', 'packages');
  execFileSync('tar', ['-xf', 'sources.tar'], { cwd: folder.path });
  // Another test may be loading the library, so the file appears in one step.
  renameSync(await bundleLibrary(folder.path), library);
  return library;
}

async function bundleLibrary(folder: string): Promise<string> {
  const { version } = JSON.parse(readFileSync(join(folder, 'package.json'), 'utf8'));
  const sources: Plugin = {
    name: 'released-sources',
    setup({ onResolve, onLoad }) {
      onResolve({ filter: /^@hearsay\// }, ({ path }) => ({
        path: join(folder, `${path.replace(/^@hearsay\/(\w+)/, 'packages/$1/src')}.ts`),
      }));
      // The release's own build also replaces this module, which looks for package.json.
      onLoad({ filter: /runtime.src.version\.ts$/ }, () => ({
        contents: `export const version = '${version}';`,
      }));
    },
  };
  const entries = ['index', 'testing/index'].map((name) => `@hearsay/library/${name}`);
  const outfile = join(folder, 'library.cjs');
  await build({
    stdin: { contents: entries.map((entry) => `export * from '${entry}';`).join('\n') },
    outfile,
    bundle: true,
    platform: 'node',
    packages: 'external',
    tsconfigRaw: {},
    plugins: [sources],
  });
  return outfile;
}
