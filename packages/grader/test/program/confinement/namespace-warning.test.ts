/** Imitates an ordinary user on a kernel with AppArmor's restriction of user namespaces. */
import { afterEach, expect, test, vi } from 'vitest';
import { folderWith } from '../../../../../test/kit/folders.js';
import { confined } from '../../../src/program/confinement/confined.js';

const machine = vi.hoisted(() => ({ restriction: '1\n', unshareStatus: 1 }));

vi.mock('node:fs', async (original) => {
  const fs = await original<typeof import('node:fs')>();
  const readFileSync: unknown = (...given: Parameters<typeof fs.readFileSync>) =>
    given[0] === '/proc/sys/kernel/apparmor_restrict_unprivileged_userns'
      ? machine.restriction
      : fs.readFileSync(...given);
  return { ...fs, readFileSync };
});
vi.mock('node:child_process', async (original) => ({
  ...(await original<object>()),
  spawnSync: () => ({ status: machine.unshareStatus }),
}));

afterEach(() => {
  vi.unstubAllEnvs();
  vi.restoreAllMocks();
});

const remedy = 'sudo sysctl -w kernel.apparmor_restrict_unprivileged_userns=0';

if (process.platform === 'linux') {
  test.each([
    ['AppArmor refuses namespaces', '1\n', 1, '', [expect.stringContaining(remedy)]],
    ['a profile of AppArmor allows them', '1\n', 0, '', []],
    ['they fail for another reason', '0\n', 1, '', [expect.stringMatching(/grade as root$/)]],
    [
      'the user has turned them off',
      '1\n',
      1,
      '1',
      [expect.stringMatching(/: unset HEARSAY_NO_NAMESPACES$/)],
    ],
  ])(
    'the remedy is named only where it helps: %s',
    async (_, restriction, status, off, warnings) => {
      Object.assign(machine, { restriction, unshareStatus: status });
      vi.spyOn(process, 'getuid').mockReturnValue(1_000);
      vi.stubEnv('HEARSAY_NO_NAMESPACES', off);
      const run = { submission: folderWith(), results: [], signal: new AbortController().signal };
      expect(await confined(run, async ({ confinement }) => confinement?.warnings)).toEqual(
        warnings,
      );
    },
  );
}
