/** `lab run`, as students use it. */
import { cpSync } from 'node:fs';
import { join } from 'node:path';
import { expect, test } from 'vitest';
import { folderWith } from '../../../../test/kit/folders.js';
import { referenceFolder } from '../../../assisted/test/selftest/reference/reference-network.js';
import { runCommand } from '../../src/commands/run.js';

const scenario = `title: A peer registers
network: { seeds: 1, peers: 1 }
steps:
  - start: everything
  - expect: registers-with-majority
    rule: A3
    within: 20s
`;

test('a program in a subfolder is found, with its own adapter', async () => {
  const folder = folderWith({ 'register.yaml': scenario, 'mine/report.pdf': 'x' });
  cpSync(referenceFolder, join(folder, 'mine/code'), { recursive: true });
  const mine = ['--submission', join(folder, 'mine'), '--runs-dir', join(folder, 'runs')];
  expect(await runCommand.run([join(folder, 'register.yaml'), ...mine])).toBe(0);
});

test.runIf(process.platform === 'linux')(
  "a guest's gossip is followed though the guest announces the address of its proxy",
  async () => {
    const [glued, adapter] = ['scenarios/glued.yaml', 'adapters/hearsay-majority.yaml'];
    expect(await runCommand.run([glued, '--adapter', adapter, '--runs-dir', folderWith()])).toBe(0);
  },
);
