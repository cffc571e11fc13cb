// Builds dist/ from the TypeScript sources: the library, the commands with all that they use, and
// the notices of the bundled packages.
//
// - The root of the repository is the npm package, so that a git URL installs it.
// - The library contains no other package, and the build fails if its imports differ from the
//   root's `dependencies`. build/library.js explains the library's two forms.
// - The commands are bundled with their dependencies, so that the course kit and the autograder
//   need no other package. A clone runs the same bundles.
//
// TypeScript 7 (`typescript-native`) compiles the code, because it is faster. TypeScript 6 is
// installed for the tools that need its API.
import { mkdirSync, writeFileSync } from 'node:fs';
import { dirname, join } from 'node:path';
import {
  asciiFile,
  bundle,
  commonJs,
  dist,
  loadSource,
  modules,
  read,
  root,
  sourceOf,
} from './build/bundler.js';
import { libraryFiles } from './build/library.js';
import { noticeFiles } from './build/notices.js';
import { bundleStamp, filesBelow } from './readiness.js';

const bundles = [
  commonJs(join(dist, 'nodes.cjs'), {
    seed: 'seed/cli/main',
    peer: 'peer/cli/main',
    mesh: 'peer/cli/mesh',
  }),
  modules(join(dist, 'tools'), {
    hearsay: 'lab/hearsay-command',
    lab: 'lab/main',
    course: 'lab/course-main',
    worker: 'simulator/threads/worker',
    'isolated-process': 'lab/isolated-process',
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
    target: 'es2025',
    minify: true,
  },
];

const results = await Promise.all(bundles.map(bundle));
const [nodes, ...others] = results.flatMap(({ outputFiles }) => outputFiles);
const files = [
  asciiFile(nodes),
  ...others,
  ...(await libraryFiles()),
  ...noticeFiles(results.flatMap(({ metafile }) => Object.keys(metafile.inputs))),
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

async function solutionFingerprints() {
  const { fingerprintsOf } = await loadSource('grader/course/fingerprints');
  const paths = ['course/solution', 'packages/lab/reference'].flatMap((folder) => [
    `${folder}/seed.py`,
    `${folder}/peer.py`,
  ]);
  return JSON.stringify(
    Object.fromEntries(paths.map((one) => [one, fingerprintsOf(one, read(one))])),
  );
}
