/** A command can be interrupted whatever it waits for. */
import { execFileSync } from 'node:child_process';
import { join } from 'node:path';
import { fileURLToPath } from 'node:url';
import { expect, test } from 'vitest';
import { folderWith } from '../../../test/kit/folders.js';
import { Program } from '../../../test/kit/programs.js';

test('a command that waits for a file that never opens can be interrupted', async () => {
  const pipe = join(folderWith(), 'pipe');
  execFileSync('mkfifo', [pipe]);
  const module = fileURLToPath(new URL('../dist/cli/interrupt.js', import.meta.url));
  // At the second answer, a thread is waiting for the pipe.
  const script = `
    import { open, stat } from 'node:fs';
    import { endNow } from ${JSON.stringify(module)};
    open(${JSON.stringify(pipe)}, 'r', () => {});
    stat('.', endNow);`;
  const { ended } = new Program([process.execPath, '--input-type=module', '-e', script]);
  expect(await ended).toBe('SIGINT');
});
