/**
 * Repeats the simulated runs in `corpus`, each of which failed once. They run as processes, so that
 * a run that never ends can be ended.
 */
import { readdirSync } from 'node:fs';
import { join } from 'node:path';
import { beforeEach, expect, test } from 'vitest';
import { root } from '../kit/folders.js';
import { Session } from './documents-harness.js';

let session: Session;

beforeEach(() => {
  session = new Session();
});

test.each(readdirSync(join(root, 'corpus')))('%s', async (file) => {
  const command = `node packages/lab/bin/lab.js sim corpus/${file} --json`;
  const { exit, transcript } = await session.run(command, root);
  expect(exit, transcript).toBe(0);
});
