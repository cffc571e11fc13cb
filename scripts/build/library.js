// Builds the library in two forms. Both have source maps, and neither contains another package.
//
// - dist/modules is the compiler's output: an ES module for each source file, with its comments.
//   Bundlers choose it by the condition `module`, whether a program uses `import` or `require`.
// - dist/library.cjs has the same modules in one readable file, and Node and Bun load it. Loading
//   250 single files would nearly double the start time of a peer. It is CommonJS, which Jest needs
//   for `require`, and which `import` reads too.
//
// So a program gets only one form, and one set of error classes.
import { execFileSync } from 'node:child_process';
import { mkdtempDisposableSync, readFileSync, writeFileSync } from 'node:fs';
import { createRequire, isBuiltin } from 'node:module';
import { tmpdir } from 'node:os';
import { dirname, join, relative, sep } from 'node:path';
import {
  asciiFile,
  bundle,
  commonJs,
  dist,
  loadersIn,
  loadSource,
  manifest,
  replacements,
  root,
  sourceOf,
} from './bundler.js';

const entries = { index: 'library/index', 'testing/index': 'library/testing/index' };
const packages = join(root, 'packages');
const modules = join(dist, 'modules');

/** The sources of the shipped declarations. They may import only each other and Node's modules. */
const publicTypes = [
  'common/api',
  ...['index', 'types', 'warning-types', 'errors'].map((one) => `library/${one}`),
  ...['index', 'types'].map((one) => `library/testing/${one}`),
];

export async function libraryFiles() {
  const { outputFiles, metafile } = await bundle({
    ...commonJs(join(dist, 'library.cjs'), entries),
    packages: 'external',
    sourcemap: true,
    // The archive has the sources themselves.
    sourcesContent: false,
  });
  checkDependencies(Object.values(metafile.outputs).flatMap(({ imports }) => imports));
  const sources = Object.keys(metafile.inputs).filter((path) => path.startsWith('packages/'));
  // The option tables write the declaration of the library's options that follow from the flags.
  const { shippedDeclaration } = await loadSource('library/flag-options');
  return [
    ...outputFiles.map(asciiFile),
    ...entryFilesOf(outputFiles.find(({ path }) => path.endsWith('.cjs')).text),
    { path: join(dist, 'library', 'package.json'), contents: '{ "type": "commonjs" }\n' },
    ...publicTypes.map(declarationOf),
    { path: join(dist, 'library', 'flag-options.d.ts'), contents: shippedDeclaration() },
    ...compiledModules(sources.map((path) => join(root, path))),
  ];
}

/** In a clone every import works, because the workspaces have installed their packages. */
function checkDependencies(imports) {
  const paths = imports.map(({ path }) => path).filter((path) => !isBuiltin(path));
  const names = new Set(paths.map((path) => /^(@[^/]+\/)?[^/]+/.exec(path)[0]));
  const imported = [...names].sort().join(', ');
  const declared = Object.keys(manifest.dependencies).sort().join(', ');
  if (imported === declared) return;
  throw new Error(
    `The library imports ${imported}, but the dependencies in package.json are ${declared}. ` +
      'Change the imports or the dependencies.',
  );
}

function compiledModules(sources) {
  using folder = mkdtempDisposableSync(join(tmpdir(), 'hearsay-build-'));
  const outDir = folder.path;
  const compilerOptions = {
    outDir,
    rootDir: packages,
    types: [],
    noCheck: true,
    noResolve: true,
    composite: false,
    declaration: false,
    declarationMap: false,
  };
  const project = {
    extends: join(root, 'scripts/config/tsconfig.base.json'),
    compilerOptions,
    files: sources,
  };
  writeFileSync(join(outDir, 'tsconfig.json'), JSON.stringify(project));
  const compiler = join(root, 'node_modules/typescript-native/bin/tsc');
  execFileSync(process.execPath, [compiler, '-p', outDir], { stdio: ['ignore', 2, 2] });
  return sources.flatMap((source) => moduleFiles(source, outDir));
}

/** A module and its source map. The archive has no workspaces, so their imports become relative. */
function moduleFiles(source, outDir) {
  const outputOf = (file, folder) => join(folder, relative(packages, file).replace(/ts$/, 'js'));
  const path = outputOf(source, modules);
  if (source in replacements) return [{ path, contents: `${replacements[source]}\n` }];
  const linkTo = (file) =>
    relative(dirname(path), file)
      .replaceAll(sep, '/')
      .replace(/^(?!\.)/, './');
  const code = readFileSync(outputOf(source, outDir), 'utf8').replace(
    /(?<=['"])@hearsay\/([\w/-]+)/g,
    (_, name) => linkTo(outputOf(sourceOf(name), modules)),
  );
  const map = JSON.parse(readFileSync(`${outputOf(source, outDir)}.map`, 'utf8'));
  // The compiler drops a file's opening comment together with an `import type` below it.
  const [opening = ''] = /^\/\*\*.*?\*\/\n/s.exec(readFileSync(source, 'utf8')) ?? [];
  const lost = code.startsWith(opening) ? '' : opening;
  const mappings = ';'.repeat(lost.split('\n').length - 1) + map.mappings;
  // `import hearsay from 'hearsay'` works with the CommonJS form, so it must work in a bundle too.
  const isEntry = Object.values(entries).map(sourceOf).includes(source);
  const ending = isEntry ? `export * as default from '${linkTo(path)}';\n` : '';
  return [
    { path, contents: lost + code.replace(/^(?=\/\/# sourceMappingURL)/m, ending) },
    {
      path: `${path}.map`,
      contents: JSON.stringify({ ...map, sources: [linkTo(source)], mappings }),
    },
  ];
}

/** They name each export, since `import` finds only the names that stand in a CommonJS file. */
function entryFilesOf(source) {
  return Object.entries(loadersIn(source)).map(([key, load]) => {
    const lines = [
      `const entry = require('${'../'.repeat(key.split('/').length)}library.cjs')['${key}']();`,
      ...Object.keys(load()).map((name) => `exports.${name} = entry.${name};`),
    ];
    return { path: join(dist, 'library', `${key}.js`), contents: `${lines.join('\n')}\n` };
  });
}

function declarationOf(name) {
  // `import` would take seconds to look for its exports.
  const { transpileDeclaration } = createRequire(import.meta.url)('typescript');
  const source = readFileSync(sourceOf(name), 'utf8');
  const file = `${name.slice(name.indexOf('/') + 1)}.d.ts`;
  const api = file.includes('/') ? '../api.js' : './api.js';
  const { outputText } = transpileDeclaration(source, {});
  return {
    path: join(dist, 'library', file),
    contents: outputText.replaceAll('@hearsay/common/api', api),
  };
}
