import { afterEach, expect, test, vi } from 'vitest';
import { courseEnvironment, programEnvironment } from '../../../src/program/sandbox/environment.js';

afterEach(() => void vi.unstubAllEnvs());

test("a program under test gets the user's folder of control sockets, and no other option", () => {
  vi.stubEnv('HEARSAY_CONTROL_DIR', 'sockets');
  vi.stubEnv('HEARSAY_PORT', '6001');
  const own = Object.entries(programEnvironment()).filter(([name]) => name.startsWith('HEARSAY_'));
  expect(own).toEqual([['HEARSAY_CONTROL_DIR', 'sockets']]);
});

test('.NET makes no memory file that the limit on the size of files would end', () => {
  for (const environment of [programEnvironment(), courseEnvironment()])
    expect(environment.DOTNET_EnableWriteXorExecute).toBe('0');
});
