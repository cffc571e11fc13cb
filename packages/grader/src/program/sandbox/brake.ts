/** Provides the library that slows down busy loops around sockets (`bin/brake.c`). */

import { spawnSync } from 'node:child_process';
import { mkdtempSync, rmSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { projectFolder } from '@hearsay/runtime/project-folder';
import { system } from '@hearsay/runtime/system/system';

const source = join(projectFolder, 'packages/lab/bin/brake.c');

/**
 * Returns the path of the library, or an empty text if the machine cannot compile or load it. The
 * lab's child processes inherit the answer, so that it is compiled only once.
 */
export function brakeLibrary(): string {
  process.env.HEARSAY_BRAKE ??= system.canPreload ? compile() : '';
  return process.env.HEARSAY_BRAKE;
}

function compile(): string {
  const folder = mkdtempSync(join(tmpdir(), 'hearsay-brake-'));
  process.once('exit', () => rmSync(folder, { recursive: true, force: true }));
  const library = join(folder, 'brake.so');
  spawnSync('cc', ['-shared', '-fPIC', '-o', library, source, '-ldl']);
  const trial = spawnSync('/bin/sh', ['-c', ':'], { env: { LD_PRELOAD: library } });
  return trial.status === 0 && trial.stderr.length === 0 ? library : '';
}
