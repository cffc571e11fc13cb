// Compiles and starts test/compare/command.ts, which runs generated programs with the last release
// and with main. test/compare/README.md explains the comparison.
import { mkdtempSync, rmSync, symlinkSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { fileURLToPath, pathToFileURL } from 'node:url';
import { buildSync } from 'esbuild';

const root = fileURLToPath(new URL('..', import.meta.url));
const folder = mkdtempSync(join(tmpdir(), 'compare-'));
process.on('exit', () => rmSync(folder, { recursive: true, force: true }));
process.on('SIGINT', () => process.exit(130));

symlinkSync(join(root, 'node_modules'), join(folder, 'node_modules'), 'junction');
const outfile = join(folder, 'command.mjs');
buildSync({
  entryPoints: [join(root, 'test/compare/command.ts')],
  outfile,
  bundle: true,
  platform: 'node',
  format: 'esm',
  packages: 'external',
});
const { compare } = await import(pathToFileURL(outfile));
process.exitCode = await compare(process.argv.slice(2), root);
