/** Before a class is graded, each program is tried in a network of the kind it was written for. */
import { join } from 'node:path';
import { projectFolder } from '@hearsay/runtime/project-folder';
import { beforeEach, expect, test } from 'vitest';
import { scratchFolder } from '../../../../test/kit/folders.js';
import { loadAdapter } from '../../src/adapters/load-adapter.js';
import { checkStart } from '../../src/grading/start-check.js';

let folder: string;

beforeEach(() => {
  folder = scratchFolder();
});

test.runIf(process.platform === 'linux').each(['reference', 'reference-graph', 'reference-files'])(
  '%s starts',
  async (name) => {
    const submission = join(projectFolder, 'packages/lab', name);
    const adapter = loadAdapter(join(submission, 'adapter.yaml'));
    if (!adapter.ok) throw new Error(JSON.stringify(adapter.error));
    const { signal } = new AbortController();
    const options = { adapter: adapter.value, submission, folder, rng: 1, signal };
    expect(await checkStart(options)).toBeUndefined();
  },
);
