/**
 * Compiles the changed sources before Vitest runs tests, since the tests load the compiled code.
 */
import { spawnSync } from 'node:child_process';
import { createRequire } from 'node:module';
import { dirname, join } from 'node:path';
import type { TestProject } from 'vitest/node';

const home = dirname(createRequire(import.meta.url).resolve('typescript-native/package.json'));

/** The compiler prints type errors and still writes its output, so the tests run in any case. */
function compile(): void {
  const cwd = join(home, '../..');
  spawnSync(process.execPath, [join(home, 'bin/tsc'), '-b'], { cwd, stdio: 'inherit' });
}

export default function setUp(project: TestProject): void {
  compile();
  project.onTestsRerun(compile);
}
