// `npm test` runs `core` (the protocol, in virtual time), `tidy` (rules for sources and documents)
// and `quick` (a network of real processes, the library, the commands of README.md).
// `test:all` adds `large` (simulations of large networks), `tools` (pure parts of the lab, the page
// and the benchmarks), `unit` (sockets, files, processes), `mocked` (tests that replace a module),
// `lab` (other people's programs), `released` (what earlier releases promised), `e2e` (networks,
// and all documents), `heavy` (what needs a processor) and `crowd` (what needs the whole machine).
import { readdirSync, readFileSync } from 'node:fs';
import { availableParallelism } from 'node:os';
import { join } from 'node:path';
import { fileURLToPath, pathToFileURL } from 'node:url';
import { defineConfig, type Plugin, type TestUserConfig } from 'vitest/config';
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

/** Only Vitest's own loader can replace a module, so these tests get the sources. */
const mocking = readdirSync(packages)
  .flatMap((name) =>
    readdirSync(join(packages, name, 'test'), { recursive: true, encoding: 'utf8' })
      .filter((path) => path.endsWith('.test.ts'))
      .map((path) => `${name}/test/${path.replaceAll('\\', '/')}`),
  )
  .filter((path) => readFileSync(join(packages, path), 'utf8').includes('vi.mock('))
  .map((path) => `packages/${path}`);

/** Tests that neither mock modules nor change the process can share the modules of a thread. */
const shared = { pool: 'threads', isolate: false, testTimeout: 60_000 } as const;

const large = [
  'packages/simulator/test/simulation/{file-sharing,mesh,udp-graph}.test.ts',
  'packages/simulator/test/simulation/{agent,lan,majority,maps,simulation-run}.test.ts',
  'packages/simulator/test/simulation/service-faults.test.ts',
  'packages/peer/test/variants/mesh/mesh-discovery.test.ts',
  'packages/service/test/members/random-faults.test.ts',
  'packages/peer/test/neighbors/{degrees,overlay-network,unstable-neighbors}.test.ts',
  'packages/seed/test/registration-flood.test.ts',
];
const tools = [
  'test/black-box/*.test.ts',
  'packages/{bench,studies,web}/test/**/*.test.ts',
  'packages/cluster/test/{start,state}/*.test.ts',
  'packages/grader/test/{program/adapters,grade,run/guests,judge,report,yaml}/*.test.ts',
];
const programs = [
  'packages/grader/test/{program/sandbox,program/submission,run,run/proxy}/*.test.ts',
  'packages/grader/test/{class,course,selftest/reference}/*.test.ts',
  'packages/lab/test/commands/{class-settings,run}.test.ts',
  'packages/grader/test/adapt/find-start.test.ts',
];
const quick = [
  'test/e2e/{first-network,documents,documents-flags}.test.ts',
  'packages/library/test/*.test.ts',
];
/**
 * Beside other networks, installs and a simulation of 1,000 peers get too little processor time.
 */
const heavy = ['test/e2e/{frameworks,package}.test.ts', 'test/browser/network-questions.test.ts'];
const crowded = [
  'test/e2e/{attacks,thirty-peers,without-service}.test.ts',
  // It needs a lost point, and on a busy machine the lab rightly leaves that point open.
  'test/browser/network-commands.test.ts',
];

/** With more workers, the intervals of real programs would be too late on two processors. */
const realTime = {
  testTimeout: 300_000,
  maxWorkers: 3,
  sequence: { groupOrder: 1 },
};

/** Hooks build, install and remove whole projects, which can take minutes on a busy disk. */
const hookTimeout = 600_000;

function project(name: string, test: TestUserConfig) {
  return {
    plugins: [compiledSources],
    test: {
      ...test,
      name,
      hookTimeout,
      exclude: [...mocking, ...(test.exclude ?? [])],
      server: { deps: { external: [/packages\/\w+\/dist\//] } },
    },
  };
}

/** .ci/run sets this, and fails if the file lists a test whose skip was not asked for. */
const skippedFile = process.env.SKIPPED_TESTS_FILE;

export default defineConfig({
  test: {
    globalSetup: 'test/compile.ts',
    ...(skippedFile && { reporters: ['default', new SkippedTests(skippedFile)] }),
    // Some tests only wait. By default, Vitest would use one of two processors.
    maxWorkers: Math.ceil(1.5 * availableParallelism()),
    projects: [
      project('core', {
        ...shared,
        include: ['packages/{common,seed,service,peer,simulator}/test/**/*.test.ts'],
        exclude: [...large, 'packages/simulator/test/conformance/**'],
      }),
      project('large', { ...shared, include: large }),
      project('tools', { ...shared, include: tools }),
      project('unit', {
        include: [
          'packages/{runtime,cluster,grader,lab}/test/**/*.test.ts',
          'packages/simulator/test/conformance/**/*.test.ts',
          'test/{ci,prepare,browser/pages,browser/review}.test.ts',
        ],
        exclude: [...tools, ...programs],
        testTimeout: 30_000,
      }),
      {
        resolve: {
          alias: [{ find: /^@hearsay\/([a-z]+)\/(.+)$/, replacement: `${packages}$1/src/$2.ts` }],
        },
        test: {
          name: 'mocked',
          include: mocking,
          // A process in a namespace would not have the mocks.
          env: { HEARSAY_NO_NAMESPACES: '1' },
          testTimeout: 60_000,
          hookTimeout,
        },
      },
      project('tidy', {
        include: ['test/{tidy,pure-core,judge-hash,documents,documents-*}.test.ts'],
        testTimeout: 30_000,
      }),
      project('quick', {
        include: quick,
        env: { DOCUMENTS: 'README.md' },
        testTimeout: 60_000,
      }),
      project('lab', { ...realTime, include: programs }),
      project('released', { ...realTime, include: ['test/released/*.test.ts'] }),
      project('e2e', {
        ...realTime,
        include: ['test/e2e/**/*.test.ts'],
        exclude: [...heavy, ...crowded, 'test/e2e/{first-network,documents-flags}.test.ts'],
        env: { DOCUMENTS: 'docs/' },
      }),
      project('heavy', { ...realTime, include: heavy, sequence: { groupOrder: 2 } }),
      project('crowd', {
        ...realTime,
        include: crowded,
        maxWorkers: 1,
        sequence: { groupOrder: 3 },
      }),
    ],
  },
});
