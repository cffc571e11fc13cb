/**
 * Compiles the current sources for child processes of tests: a build may be missing or old, and a
 * child that compiles for itself takes a second to start.
 */
import { mkdirSync, readdirSync, readFileSync, symlinkSync, writeFileSync } from 'node:fs';
import { dirname, join, relative, sep } from 'node:path';
import ts from 'typescript';
import { root, scratchFolder } from '../../../test/kit/folders.js';

/** Makes a folder with the packages `common` and `runtime`, and a script from the tests. */
export function transpiledPackages(script: string): string {
  const folder = scratchFolder();
  symlinkSync(join(root, 'node_modules'), join(folder, 'node_modules'));
  writeFileSync(join(folder, 'package.json'), '{ "type": "module" }');
  for (const part of ['common/src', 'runtime/src', 'runtime/test']) {
    const sources = join(root, 'packages', part);
    const names = part.endsWith('test')
      ? [script]
      : readdirSync(sources, { recursive: true, encoding: 'utf8' });
    for (const file of names.filter((name) => name.endsWith('.ts'))) {
      const { outputText } = ts.transpileModule(readFileSync(join(sources, file), 'utf8'), {
        compilerOptions: { module: ts.ModuleKind.ESNext, target: ts.ScriptTarget.ES2025 },
      });
      const target = join(folder, part, file.replace(/ts$/, 'js'));
      const toRoot = relative(dirname(target), folder).split(sep).join('/');
      const localImports = outputText.replace(
        /'@hearsay\/([a-z]+)\/([^']+)'/g,
        `'${toRoot}/$1/src/$2.js'`,
      );
      mkdirSync(dirname(target), { recursive: true });
      writeFileSync(target, localImports);
    }
  }
  return folder;
}
