/** Nodes pay for what appears in their shared folders, but not for what a build puts there. */
import { renameSync, rmSync, writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { expect, test } from 'vitest';
import { scratchFolder } from '../../../../../test/kit/folders.js';
import { DiskAccount, DiskMeter } from '../../../src/program/sandbox/disk-meter.js';

const mebibyte = 2 ** 20;

test('nodes share new files that no build explains, until the files are deleted', async () => {
  const shared = scratchFolder();
  const meter = new DiskMeter(() => [shared]);
  const nodes = [1, 2].map(() => ({ disk: new DiskAccount(scratchFolder()), processes: [] }));
  const write = (name: string) => writeFileSync(join(shared, name), Buffer.alloc(4 * mebibyte, 1));
  const charged = async () => {
    await meter.measure(nodes);
    return nodes.map(({ disk }) => Math.round(disk.bytes / mebibyte));
  };
  write('from before');
  expect(await charged()).toEqual([0, 0]);
  await meter.whileBuilding(Promise.resolve(write('of a build')));
  expect(await charged()).toEqual([0, 0]);
  write('of a node');
  expect(await charged()).toEqual([2, 2]);
  rmSync(join(shared, 'of a node'));
  expect(await charged()).toEqual([0, 0]);
});

test('nodes do not pay for old files after a measurement of their folder has failed', async () => {
  const shared = scratchFolder();
  const aside = join(scratchFolder(), 'aside');
  const meter = new DiskMeter(() => [shared]);
  const node = { disk: new DiskAccount(scratchFolder()), processes: [] };
  writeFileSync(join(shared, 'from before'), Buffer.alloc(4 * mebibyte, 1));
  await meter.measure([node]);
  // A missing folder has no size, like one that takes too long to measure.
  renameSync(shared, aside);
  await meter.measure([node]);
  renameSync(aside, shared);
  await meter.measure([node]);
  expect(node.disk.bytes).toBe(0);
});
