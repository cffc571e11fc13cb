/**
 * Sorts the test files into Vitest's four projects. A file's folder decides, unless the file mocks
 * a module, or its opening comment names a project as in `@module-tag alone`.
 */
import { readdirSync, readFileSync } from 'node:fs';
import { join } from 'node:path';
import { fileURLToPath } from 'node:url';

export type Project = 'core' | 'mocked' | 'processes' | 'alone';

const root = fileURLToPath(new URL('..', import.meta.url));

/** The tests in these folders only compute, mostly in virtual time. */
const coreFolders = [
  /^packages\/(common|seed|service|peer|web|studies|bench)\//,
  /^packages\/simulator\/test\/(?!conformance\/)/,
  /^packages\/cluster\/test\/(start|state)\//,
  /^packages\/grader\/test\/(program\/adapters|grade|run\/guests|judge|report|values|yaml)\//,
  /^test\/(black-box\/|tidy|documents|judge-hash|pure-core)/,
];

function projectOf(path: string, text: string): Project {
  if (text.includes('vi.mock(')) return 'mocked';
  const [, named] = /@module-tag (core|alone)\b/.exec(text) ?? [];
  if (named !== undefined) return named as Project;
  return coreFolders.some((folder) => folder.test(path)) ? 'core' : 'processes';
}

export const testFiles = readdirSync(join(root, 'packages'))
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
