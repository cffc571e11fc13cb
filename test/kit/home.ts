/** Keeps a test away from the real home folder, where a grader without namespaces changes modes. */
import { delimiter, dirname, join } from 'node:path';
import { onTestFinished, vi } from 'vitest';

/** Until the test ends, this is the home folder, and only its tools and the system's are found. */
export function useHome(home: string): void {
  onTestFinished(() => void vi.unstubAllEnvs());
  for (const [name, value] of Object.entries(process.env))
    if (value?.includes(`${process.env.HOME}/`)) vi.stubEnv(name, undefined);
  vi.stubEnv('HOME', home);
  const folders = [join(home, '.local/bin'), dirname(process.execPath), '/usr/bin', '/bin'];
  vi.stubEnv('PATH', folders.join(delimiter));
}
