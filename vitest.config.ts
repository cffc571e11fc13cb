// Vitest has four projects, and test/projects.ts sorts the files into them. `npm test` runs those
// tests of `core` that are not tagged as slow. projects.ts describes the tags.
import { availableParallelism } from 'node:os';
import { join } from 'node:path';
import { fileURLToPath, pathToFileURL } from 'node:url';
import { defineConfig, type Plugin, type TestUserConfig } from 'vitest/config';
import { patienceMs } from './test/kit/patience.js';
import { type Project, testFiles } from './test/projects.js';
import { LongFilesFirst } from './test/sequencer.js';
import { SkippedTests } from './test/skipped-tests.js';

const packages = fileURLToPath(new URL('./packages/', import.meta.url));

/**
 * Tests import the sources, but get the compiler's output, which test/compile.ts brings up to date.
 * Node loads that directly, which is much faster than Vitest's own loader, for each call too.
 */
const compiledSources: Plugin = {
  name: 'compiled-sources',
  enforce: 'pre',
  resolveId(id, importer = '') {
    const [, name, path] = /^@hearsay\/([a-z]+)\/(.+)$/.exec(id) ?? [];
    if (name !== undefined) return join(packages, name, 'dist', `${path}.js`);
    if (!/^(\.\.\/)+src\//.test(id)) return undefined;
    return fileURLToPath(new URL(id.replace('src/', 'dist/'), pathToFileURL(importer)));
  },
};

/** With `--tags-filter !slow`, Vitest would load each slow file only to skip all its tests. */
const files = process.argv.includes('!slow')
  ? testFiles.filter(({ isSlow }) => !isSlow)
  : testFiles;

function project(name: Project, test: TestUserConfig) {
  return {
    test: {
      name,
      include: files.filter(({ project }) => project === name).map(({ path }) => path),
      setupFiles: ['test/kit/setup.ts'],
      tags: [{ name: 'slow' }, { name: 'platforms' }, { name: 'core' }, { name: 'alone' }],
      expect: { poll: { timeout: patienceMs } },
      testTimeout: 300_000,
      // Hooks build, install and remove whole projects, which can take minutes on a busy disk.
      hookTimeout: 600_000,
      ...test,
    },
  };
}

function withCompiledSources(name: Project, test: TestUserConfig) {
  const server = { deps: { external: [/packages\/\w+\/dist\//] } };
  return { plugins: [compiledSources], ...project(name, { server, ...test }) };
}

/** .ci/run sets this, and fails if the file lists a test whose skip was not asked for. */
const skippedFile = process.env.SKIPPED_TESTS_FILE;

export default defineConfig({
  test: {
    globalSetup: 'test/compile.ts',
    ...(skippedFile && { reporters: ['default', new SkippedTests(skippedFile)] }),
    sequence: { sequencer: LongFilesFirst },
    // Some tests only wait. By default, Vitest would use one of two processors.
    maxWorkers: Math.ceil(1.5 * availableParallelism()),
    projects: [
      // Tests that neither mock modules nor change the process can share the modules of a thread.
      withCompiledSources('core', { pool: 'threads', isolate: false }),
      // Only Vitest's own loader can replace a module, so these tests get the sources.
      {
        resolve: {
          alias: [{ find: /^@hearsay\/([a-z]+)\/(.+)$/, replacement: `${packages}$1/src/$2.ts` }],
        },
        // A process in a namespace would not have the mocks.
        ...project('mocked', { env: { HEARSAY_NO_NAMESPACES: '1' } }),
      },
      // With more workers, the intervals of real programs would be too late on two processors.
      withCompiledSources('processes', { maxWorkers: 3, sequence: { groupOrder: 1 } }),
      withCompiledSources('alone', { maxWorkers: 1, sequence: { groupOrder: 2 } }),
    ],
  },
});
