// `npm test` runs `core` (the protocol, in virtual time), `tidy` (rules for sources and documents)
// and `quick` (a network of real processes, the library, the commands of README.md and START.md).
// `test:all` adds `tools` (pure parts of the lab, the page and the benchmarks), `unit` (sockets,
// files, processes), `lab` (other people's programs), `released` (what earlier releases promised),
// `e2e` (networks, and all documents) and `crowd` (networks and installs that need the whole
// machine).
import { availableParallelism } from 'node:os';
import { fileURLToPath } from 'node:url';
import { defineConfig } from 'vitest/config';

// Packages import one another by subpath. Tests run the sources, without a build.
const packages = fileURLToPath(new URL('./packages/', import.meta.url));
const alias = [{ find: /^@hearsay\/([a-z]+)\/(.+)$/, replacement: `${packages}$1/src/$2.ts` }];

/** Tests that neither mock modules nor change the process can share the modules of a thread. */
const shared = { pool: 'threads', isolate: false, testTimeout: 60_000 } as const;

const tools = [
  'packages/{bench,studies,web}/test/**/*.test.ts',
  'packages/cluster/test/start/*.test.ts',
  'packages/grader/test/{program/adapters,grade,run/guests,judge,report,yaml}/*.test.ts',
];
const programs = [
  'packages/grader/test/{program/sandbox,program/submission,run,run/proxy}/*.test.ts',
  'packages/grader/test/{class,selftest/reference}/*.test.ts',
  'packages/lab/test/commands/{class-settings,run}.test.ts',
];
const quick = [
  'test/e2e/{first-network,documents,documents-flags}.test.ts',
  'packages/library/test/*.test.ts',
];
const crowded = [
  'test/e2e/{attacks,package,thirty-peers}.test.ts',
  // It needs a lost point, and on a busy machine the lab rightly leaves that point open.
  'test/browser/network-commands.test.ts',
];

/** With more workers, the intervals of real programs would be too late on two processors. */
const realTime = {
  testTimeout: 300_000,
  hookTimeout: 60_000,
  maxWorkers: 3,
  sequence: { groupOrder: 1 },
};

export default defineConfig({
  resolve: { alias },
  test: {
    // Some tests only wait. By default, Vitest would use one of two processors.
    maxWorkers: Math.ceil(1.5 * availableParallelism()),
    projects: [
      {
        extends: true,
        test: {
          ...shared,
          name: 'core',
          include: ['packages/{common,seed,peer,simulator}/test/**/*.test.ts'],
          exclude: ['packages/simulator/test/conformance/**'],
        },
      },
      { extends: true, test: { ...shared, name: 'tools', include: tools } },
      {
        extends: true,
        test: {
          name: 'unit',
          include: [
            'packages/{runtime,cluster,grader,lab}/test/**/*.test.ts',
            'packages/simulator/test/conformance/**/*.test.ts',
            'test/{prepare,browser/pages}.test.ts',
          ],
          exclude: [...tools, ...programs],
          pool: 'forks',
          testTimeout: 30_000,
          hookTimeout: 60_000,
        },
      },
      {
        extends: true,
        test: {
          name: 'tidy',
          testTimeout: 30_000,
          include: ['test/{tidy,pure-core,documents,documents-*}.test.ts'],
        },
      },
      {
        extends: true,
        test: {
          name: 'quick',
          include: quick,
          env: { DOCUMENTS: 'README.md|docs/START.md' },
          testTimeout: 60_000,
          hookTimeout: 60_000,
        },
      },
      { extends: true, test: { ...realTime, name: 'lab', include: programs } },
      {
        extends: true,
        test: { ...realTime, name: 'released', include: ['test/released/*.test.ts'] },
      },
      {
        extends: true,
        test: {
          ...realTime,
          name: 'e2e',
          include: ['test/e2e/**/*.test.ts', 'test/browser/network-*.test.ts'],
          exclude: [...crowded, 'test/e2e/{first-network,documents-flags}.test.ts'],
          env: { DOCUMENTS: 'docs/(?!START)' },
        },
      },
      {
        extends: true,
        test: {
          ...realTime,
          name: 'crowd',
          include: crowded,
          maxWorkers: 1,
          sequence: { groupOrder: 2 },
        },
      },
    ],
  },
});
