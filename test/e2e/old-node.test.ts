/** The commands with a version of Node that is too old. */
import { spawnSync } from 'node:child_process';
import { join } from 'node:path';
import { expect, test } from 'vitest';
import { root } from '../kit/folders.js';

function helpWith(version: string, launcher: string) {
  const code = `Object.defineProperty(process.versions, 'node', { value: '${version}' })`;
  const words = ['--import', `data:text/javascript,${code}`, join(root, launcher), '--help'];
  return spawnSync(process.execPath, words, { encoding: 'utf8' });
}

test.each(['packages/seed/bin/seed.js', 'packages/lab/bin/hearsay.js'])(
  '%s refuses a Node that is too old, and names the one to install',
  (launcher) => {
    const [old, current] = [helpWith('24.1.0', launcher), helpWith('26.0.0', launcher)];
    expect(current).toMatchObject({ status: 0, stderr: '' });
    expect(old).toMatchObject({ status: 2, stdout: '' });
    expect(old.stderr).toContain('Node 24.1.0 is too old: install Node 26 or later');
  },
);
