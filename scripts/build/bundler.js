// Runs esbuild on the TypeScript sources. It leaves the code of other packages as it is.
import { readFileSync } from 'node:fs';
import { createRequire } from 'node:module';
import { join } from 'node:path';
import { fileURLToPath } from 'node:url';
import { compileFunction } from 'node:vm';
import { build } from 'esbuild';

export const root = fileURLToPath(new URL('../..', import.meta.url));
export const dist = join(root, 'dist');
export const read = (...path) => readFileSync(join(root, ...path), 'utf8');
export const manifest = JSON.parse(read('package.json'));
/** `lab/main` is packages/lab/src/main.ts. */
export const sourceOf = (name) => join(root, 'packages', `${name.replace('/', '/src/')}.ts`);

/** Modules that look at their own place in packages/, and what the bundles have instead. */
export const replacements = {
  [sourceOf('runtime/version')]: `export const version = '${manifest.version}';`,
  [sourceOf('runtime/project-folder')]:
    "import { fileURLToPath } from 'node:url';\n" +
    "export const projectFolder = fileURLToPath(new URL('../../', import.meta.url));",
  [sourceOf('web/page-folder')]: "export const pageFolder = new URL('../page/', import.meta.url);",
};

const workspaceSources = {
  name: 'workspace-sources',
  setup({ onResolve, onLoad }) {
    // The links in node_modules are not followed alike on all systems, and `replacements` needs the
    // real paths.
    onResolve({ filter: /^@hearsay\// }, ({ path }) => ({
      path: sourceOf(path.replace('@hearsay/', '')),
    }));
    onLoad({ filter: /\.ts$/ }, ({ path }) =>
      path in replacements ? { contents: replacements[path] } : undefined,
    );
  },
};

/**
 * These packages take long to load, and most starts never call them. An ES module cannot put off an
 * import without becoming asynchronous, so our sources get functions that load the package at their
 * first call. Such a function can be called, also with `new`, but not used with `instanceof`.
 */
const onDemand = {
  name: 'on-demand',
  setup({ onResolve, onLoad }) {
    const filter = /^(@msgpack\/msgpack|asn1js|fastest-levenshtein|string-width)$/;
    onResolve({ filter }, ({ importer, path }) =>
      importer.endsWith('.ts') ? { path, namespace: 'on-demand' } : undefined,
    );
    onLoad({ filter, namespace: 'on-demand' }, async ({ path }) => {
      const functions = Object.entries(await import(path))
        .filter(([, value]) => typeof value === 'function')
        .map(
          ([name]) => `function _${name}(...values) {
            loaded ??= require('${path}');
            return new.target ? new loaded.${name}(...values) : loaded.${name}(...values);
          }
          export { _${name} as ${name} };`,
        );
      return { contents: ['let loaded;', ...functions].join('\n'), resolveDir: root };
    });
  },
};

/** One file that exports a function for each entry. An entry runs when its function is called. */
export function commonJs(outfile, entries) {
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
export function modules(outdir, entries) {
  return {
    entryPoints: Object.entries(entries).map(([out, name]) => ({ out, in: sourceOf(name) })),
    outdir,
    format: 'esm',
    splitting: true,
    // Names and line breaks stay, for stack traces.
    minifySyntax: true,
    // CommonJS packages load Node's own modules with it.
    banner: {
      js:
        "import { createRequire as requireFrom } from 'node:module';\n" +
        'const require = requireFrom(process.execPath);',
    },
  };
}

export function bundle(options) {
  return build({
    absWorkingDir: root,
    bundle: true,
    platform: 'node',
    target: 'node26',
    // Of ES modules only what is used is bundled.
    mainFields: ['module', 'main'],
    conditions: ['module'],
    // Leaves out winston's debugging of itself.
    define: { 'process.env.NODE_ENV': '"production"' },
    alias: {
      // yaml's build for Node reads an environment variable for each token, to debug itself.
      yaml: './node_modules/yaml/browser/index.js',
      // tar's main entry is minified, which would make stack traces unreadable.
      tar: 'tar/raw',
    },
    // Vega would use it for pictures that are not SVG.
    external: ['canvas'],
    plugins: [workspaceSources, onDemand],
    metafile: true,
    write: false,
    ...options,
  });
}

/** Returns the exports of a TypeScript source, which need not have been compiled. */
export async function loadSource(name) {
  const { outputFiles } = await bundle(commonJs('source.cjs', { source: name }));
  return loadersIn(outputFiles[0].text).source();
}

/** Runs a file that `commonJs` has described, and returns its exports. */
export function loadersIn(source) {
  const loaders = {};
  compileFunction(source, ['exports', 'require'])(loaders, createRequire(import.meta.url));
  return loaders;
}

/**
 * V8 keeps a source in memory, with two bytes a character if one is beyond Latin-1. esbuild leaves
 * such characters in comments and patterns.
 */
export function asciiFile({ path, text }) {
  const escaped = (unit) => `\\u${unit.charCodeAt(0).toString(16).padStart(4, '0')}`;
  return { path, contents: text.replace(/[\x80-\uffff]/g, escaped) };
}
