/**
 * Sorts the test files into Vitest's four projects. A file's folder decides, unless the file mocks
 * a module, or its opening comment names a project as in `@module-tag alone`.
 *
 * - `core`: tests that only compute, and share their threads. A file outside `coreFolders` gets
 *   here with `@module-tag core`.
 * - `mocked`: tests that replace a module with `vi.mock`.
 * - `processes`: tests with real sockets, files and processes. This is the default.
 * - `alone`: tests that need the whole machine.
 *
 * `npm test` runs `core` without its slow tests. If a test there takes more than about 300 ms, give
 * it the option `{ tags: 'slow' }`. Give a file `@module-tag slow` if it takes over a second for a
 * special case. CI runs the slow tests at a low priority, so they must not depend on real time.
 */
import { readdirSync, readFileSync } from 'node:fs';
import { join } from 'node:path';
import { fileURLToPath } from 'node:url';
import { packageNames } from './kit/packages.js';

export type Project = 'core' | 'mocked' | 'processes' | 'alone';

const root = fileURLToPath(new URL('..', import.meta.url));

/** The tests in these folders only compute, mostly in virtual time. */
const coreFolders = [
  /^packages\/(common|seed|service|peer|web|bench)\//,
  /^packages\/simulator\/test\/(?!conformance\/)/,
  /^packages\/lab\/test\/(cluster\/(start|state)|studies)\//,
  /^packages\/grader\/test\/(grade|report|yaml)\//,
  /^packages\/assisted\/test\/(adapters|guides|judge|migrations\/added|values)\//,
  /^test\/(black-box\/|tidy|documents|pure-core)/,
];

function projectOf(path: string, text: string): Project {
  if (text.includes('vi.mock(')) return 'mocked';
  const [, named] = /@module-tag (core|alone)\b/.exec(text) ?? [];
  if (named !== undefined) return named as Project;
  return coreFolders.some((folder) => folder.test(path)) ? 'core' : 'processes';
}

export const testFiles = packageNames
  .map((name) => `packages/${name}/test`)
  .concat('test')
  .flatMap((folder) =>
    readdirSync(join(root, folder), { recursive: true, encoding: 'utf8' })
      .filter((path) => path.endsWith('.test.ts'))
      .map((path) => `${folder}/${path.replaceAll('\\', '/')}`),
  )
  .map((path) => {
    const text = readFileSync(join(root, path), 'utf8');
    return { path, project: projectOf(path, text), isSlow: text.includes('@module-tag slow') };
  });
