import { afterEach, expect, test, vi } from 'vitest';
import { programEnvironment } from '../../src/sandbox/environment.js';

afterEach(() => void vi.unstubAllEnvs());

test("a program under test neither learns of the user's control sockets nor opens one", () => {
  vi.stubEnv('HEARSAY_CONTROL_DIR', 'sockets');
  const own = Object.entries(programEnvironment()).filter(([name]) => name.startsWith('HEARSAY_'));
  expect(own).toEqual([['HEARSAY_CONTROL', 'off']]);
});
