// Builds dist/ from the TypeScript sources: the commands and the library with all that they use,
// the library's types, and the licences of the bundled packages. CONTRIBUTING.md has the why.
import { mkdirSync, readdirSync, readFileSync, writeFileSync } from 'node:fs';
import { createRequire } from 'node:module';
import { dirname, join } from 'node:path';
import { fileURLToPath } from 'node:url';
import { setFlagsFromString } from 'node:v8';
import { build, transformSync } from 'esbuild';
import nodes from '../packages/runtime/bin/compiled-nodes.cjs';
import { judgeHashOf } from './judge-hash.js';
import { bundleStamp, filesBelow } from './readiness.js';

const root = fileURLToPath(new URL('..', import.meta.url));
const dist = join(root, 'dist');
const read = (...path) => readFileSync(join(root, ...path), 'utf8');
/** `lab/main` is packages/lab/src/main.ts. */
const sourceOf = (name) => join(root, 'packages', `${name.replace('/', '/src/')}.ts`);

const bundles = [
  commonJs(nodes.bundle, { seed: 'seed/cli/main', peer: 'peer/cli/main', mesh: 'peer/cli/mesh' }),
  // One file for both entry points, so that they throw the same classes of errors. It is CommonJS,
  // which Jest and CommonJS projects need and `import` reads too.
  commonJs(join(dist, 'library.cjs'), {
    index: 'library/index',
    'testing/index': 'library/testing/index',
  }),
  // Loaded by the others when they make a certificate.
  { entryPoints: [sourceOf('runtime/keys/x509')], outfile: join(dist, 'x509.cjs') },
  modules(join(dist, 'tools'), {
    hearsay: 'lab/hearsay-command',
    lab: 'lab/main',
    course: 'lab/course-main',
    worker: 'simulator/threads/worker',
    'isolated-process': 'grader/isolated-process',
    'peer-control': 'service/cli/control-main',
    'peer-get': 'peer/cli/get',
    'peer-search': 'peer/cli/search',
    'peer-keygen': 'peer/cli/keygen',
  }),
  // A kit leaves the hidden stages out, and staff read the others as examples.
  {
    entryPoints: filesBelow(join(root, 'packages/grader/src/course/stages')),
    outdir: join(dist, 'stages'),
    format: 'esm',
    minifySyntax: false,
  },
  // Runs in the browser, and is part of every saved page.
  {
    entryPoints: [
      sourceOf('web/page/main'),
      sourceOf('web/page/review'),
      join(root, 'packages/web/src/page/style.css'),
    ],
    outdir: join(dist, 'page'),
    platform: 'browser',
    target: 'es2023',
    minify: true,
  },
];

/** The sources of the shipped declarations. They may import only each other and Node's modules. */
const publicTypes = [
  'common/api',
  ...['index', 'types', 'errors', 'testing/index', 'testing/types'].map((one) => `library/${one}`),
];

/** Modules that look at their own place in packages/, and what the bundles have instead. */
const replacements = {
  [sourceOf('runtime/version')]:
    `export const version = '${JSON.parse(read('package.json')).version}';`,
  [sourceOf('runtime/project-folder')]:
    "import { fileURLToPath } from 'node:url';\n" +
    "export const projectFolder = fileURLToPath(new URL('../../', import.meta.url));",
  [sourceOf('web/page-folder')]: "export const pageFolder = new URL('../page/', import.meta.url);",
  [sourceOf('grader/program/sandbox/isolated-entry')]:
    "export const isolatedEntry = new URL('./isolated-process.js', import.meta.url);",
  [sourceOf('grader/class/judge-hash')]:
    `export const judgeHash = '${judgeHashOf(join(root, 'packages/grader/src/judge'))}';`,
};

const workspaceSources = {
  name: 'workspace-sources',
  setup({ onResolve, onLoad, initialOptions }) {
    // The links in node_modules are not followed alike on all systems, and `replacements` needs the
    // real paths.
    onResolve({ filter: /^@hearsay\// }, ({ path }) => ({
      path: sourceOf(path.replace('@hearsay/', '')),
    }));
    // The writer of certificates is loaded from a file of its own, at the first call.
    const loadX509 =
      initialOptions.outdir === undefined
        ? "require('./x509.cjs')"
        : "requireFrom(import.meta.url)('../x509.cjs')";
    onResolve({ filter: /^\.\/x509\.cjs$/ }, ({ path }) => ({ path, external: true }));
    onResolve({ filter: /\/x509\.js$/ }, () => ({ path: 'x509', namespace: 'x509' }));
    onLoad({ filter: /./, namespace: 'x509' }, () => ({
      contents: `export const issueCertificate = (...all) => ${loadX509}.issueCertificate(...all);`,
    }));
    // zod's messages in sixty other languages would be half of its code, and slow every start.
    onLoad({ filter: /zod.v4.locales.index\.js$/ }, () => ({ contents: 'export {};' }));
    // The log uses only winston's logger. Its transports and formats would be shipped three times.
    onLoad({ filter: /winston.lib.winston\.js$/ }, () => ({
      contents:
        "exports.createLogger = require('./winston/create-logger.js');\n" +
        "exports.format = require('logform/format.js');",
    }));
    onLoad({ filter: /winston.config.index\.js$/ }, () => ({
      contents: "exports.npm = require('triple-beam').configs.npm;",
    }));
    // string-width prepares its tables of emoji when it loads, which is a third of a command's
    // start. esbuild loads a module that is required within a function only at the first call.
    onResolve({ filter: /^string-width$/ }, ({ kind, path }) =>
      kind === 'import-statement' ? { path, namespace: 'on-demand' } : undefined,
    );
    onLoad({ filter: /./, namespace: 'on-demand' }, ({ path }) => ({
      contents: `export default (...values) => require('${path}').default(...values);`,
      resolveDir: join(root, 'packages/runtime'),
    }));
    onLoad({ filter: /\.ts$/ }, ({ path }) =>
      path in replacements ? { contents: replacements[path] } : undefined,
    );
  },
};

const results = await Promise.all(bundles.map(bundle));
const outputs = results.flatMap(({ outputFiles }) => outputFiles).map(compacted);
const [nodesCode, libraryCode] = outputs.map(({ contents }) => contents);
// The option tables write the declaration of the library's options that follow from the flags.
const { shippedDeclaration } = await loadSource('library/flag-options');
const files = [
  ...outputs,
  { path: nodes.cacheFile, contents: compiledCodeOf(nodesCode) },
  ...entryFilesOf(libraryCode),
  { path: join(dist, 'library', 'package.json'), contents: '{ "type": "commonjs" }\n' },
  ...publicTypes.map(declarationOf),
  { path: join(dist, 'library', 'flag-options.d.ts'), contents: shippedDeclaration() },
  { path: join(dist, 'THIRD-PARTY-LICENSES.txt'), contents: licenses() },
  { path: join(dist, 'solution-fingerprints.json'), contents: await solutionFingerprints() },
  // Last, so that an interrupted build is repeated.
  { path: join(root, bundleStamp), contents: '' },
];
const { removePath, renamePath } = await loadSource('runtime/system/files');
// Commands may be starting from dist/ meanwhile, so no file is ever missing or half written.
for (const { path, contents } of files) {
  mkdirSync(dirname(path), { recursive: true });
  writeFileSync(`${path}.new`, contents);
  renamePath(`${path}.new`, path);
}
const current = new Set(files.map(({ path }) => path));
for (const path of filesBelow(dist)) if (!current.has(path)) removePath(path);

/** One file that exports a function for each entry. An entry runs when its function is called. */
function commonJs(outfile, entries) {
  const lines = Object.entries(entries).map(
    ([key, name]) => `exports['${key}'] = () => require('@hearsay/${name}');`,
  );
  return {
    stdin: { contents: lines.join('\n'), resolveDir: root },
    outfile,
    // The sources are ES modules, and so strict.
    banner: { js: "'use strict';" },
    // Neither stored compiled code nor Jest can `import`.
    supported: { 'dynamic-import': false },
  };
}

/** A folder of ES modules. What they share or load on demand becomes a file of its own. */
function modules(outdir, entries) {
  return {
    entryPoints: Object.entries(entries).map(([out, name]) => ({ out, in: sourceOf(name) })),
    outdir,
    format: 'esm',
    splitting: true,
    // CommonJS packages load Node's own modules with it.
    banner: {
      js:
        "import { createRequire as requireFrom } from 'node:module';\n" +
        'const require = requireFrom(process.execPath);',
    },
  };
}

function bundle(options) {
  return build({
    absWorkingDir: root,
    bundle: true,
    platform: 'node',
    target: 'node20.12',
    // Of ES modules only what is used is bundled.
    mainFields: ['module', 'main'],
    conditions: ['module'],
    // Leaves out winston's debugging of itself.
    define: { 'process.env.NODE_ENV': '"production"' },
    // yaml's build for Node reads an environment variable for each token, to debug itself.
    alias: { yaml: './node_modules/yaml/browser/index.js' },
    // Vega would use it for pictures that are not SVG.
    external: ['canvas'],
    plugins: [workspaceSources],
    // Names and line breaks stay, for stack traces.
    minifySyntax: true,
    metafile: true,
    write: false,
    ...options,
  });
}

/**
 * V8 keeps a source in memory, with two bytes a character if one is beyond Latin-1; esbuild leaves
 * such characters in comments and patterns. Files that consist mostly of other packages are
 * minified, which keeps the archive small. Our own code stays readable, for the stack traces in bug
 * reports, but loses its doc comments.
 */
function compacted(file) {
  const text = file.text.replace(/^ +\/\*\*(?:[^*]|\*(?!\/))*\*\/\n/gm, '');
  if (/(nodes|library)\.cjs$/.test(file.path)) {
    const escaped = (unit) => `\\u${unit.charCodeAt(0).toString(16).padStart(4, '0')}`;
    // The library repeats most of nodes.cjs, so it keeps its names but not its layout.
    const dense = { minifyWhitespace: true, lineLimit: 200, target: 'node20.12' };
    const code = file.path.endsWith('library.cjs') ? transformSync(text, dense).code : text;
    return { path: file.path, contents: code.replace(/[\x80-\uffff]/g, escaped) };
  }
  const count = (pattern) => text.match(pattern)?.length ?? 0;
  const isOurs = count(/^\/\/ node_modules\//gm) <= count(/^\/\/ packages\//gm);
  if (isOurs) return { path: file.path, contents: text };
  const { code } = transformSync(file.text, { minify: true, target: 'node20.12' });
  return { path: file.path, contents: code };
}

function compiledCodeOf(source) {
  // By default V8 compiles a function only at its first call.
  setFlagsFromString('--no-lazy');
  const script = nodes.compile(source);
  setFlagsFromString('--lazy');
  return script.createCachedData();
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

/** Returns the exports of a TypeScript source, which need not have been compiled. */
async function loadSource(name) {
  const { outputFiles } = await bundle(commonJs('source.cjs', { source: name }));
  return loadersIn(outputFiles[0].text).source();
}

/** Runs a file that `commonJs` has described, and returns its exports. */
function loadersIn(source) {
  const loaders = {};
  nodes.compile(source).runInThisContext()(loaders, createRequire(import.meta.url));
  return loaders;
}

async function solutionFingerprints() {
  const { fingerprintsOf } = await loadSource('grader/course/fingerprints');
  const paths = ['course/solution', 'packages/lab/reference'].flatMap((folder) => [
    `${folder}/seed.py`,
    `${folder}/peer.py`,
  ]);
  return JSON.stringify(Object.fromEntries(paths.map((one) => [one, fingerprintsOf(read(one))])));
}

function licenses() {
  const inputs = results.flatMap(({ metafile }) => Object.keys(metafile.inputs));
  const folders = inputs.flatMap((path) => /^.*node_modules\/(?:@[^/]+\/)?[^/]+/.exec(path) ?? []);
  const sections = [...new Set(folders)].sort().map((folder) => {
    const { name, version, license } = JSON.parse(read(folder, 'package.json'));
    const texts = readdirSync(join(root, folder))
      .filter((file) => /^(licen[cs]e|notice|copyrightnotice)/i.test(file))
      .map((file) => read(folder, file).trim());
    return [`=== ${name} ${version} (${license})`, ...texts].join('\n\n');
  });
  return `The bundles in this folder contain these packages.\n\n${sections.join('\n\n')}\n`;
}
