/**
 * The environment of foreign programs: the lab's own, without private variables, and with settings
 * that make programs print each line immediately. An adapter can override all of them.
 */
import { execFileSync } from 'node:child_process';
import { delimiter } from 'node:path';
import { folderVariable } from '@hearsay/runtime/control/socket-files';

/** Variables for the lab's own tools, and everything that looks like a secret of the grader. */
const privatePattern =
  /^(HEARSAY|npm|VITEST|GITHUB|ACTIONS|RUNNER)_|^NODE_OPTIONS$|TOKEN|SECRET|PASSW|CREDENTIAL|_KEY$/i;

/**
 * C programs buffer their output unless it goes to a terminal. `stdbuf` changes that through a
 * library named in the environment. Input is unbuffered too, because that makes them print their
 * prompts.
 */
function findLineBuffering(): Record<string, string> {
  try {
    const printed = execFileSync('stdbuf', ['-i0', '-oL', 'env'], {
      encoding: 'utf8',
      stdio: ['ignore', 'pipe', 'ignore'],
    });
    const lines = printed.matchAll(/^(_STDBUF_\w+|LD_PRELOAD|DYLD_\w+)=(.*)$/gm);
    return Object.fromEntries([...lines].map(([, name = '', value = '']) => [name, value]));
  } catch {
    return {};
  }
}

let lineBuffering: Record<string, string> | undefined;

/**
 * @param overrides the adapter's variables.
 * @param pathFolders come first in PATH, for example that of the fake `ping`.
 */
export function programEnvironment(
  overrides: Readonly<Record<string, string>> = {},
  pathFolders: readonly string[] = [],
): Record<string, string> {
  lineBuffering ??= findLineBuffering();
  // A Hearsay peer under test must keep to the folder of control sockets that the user has chosen.
  const isInherited = (name: string) => name === folderVariable || !privatePattern.test(name);
  const inherited = Object.entries(process.env).filter(([name]) => isInherited(name));
  const variables: Record<string, string> = {
    ...(Object.fromEntries(inherited) as Record<string, string>),
    ...lineBuffering,
    PYTHONUNBUFFERED: '1',
    ...overrides,
  };
  const path = [...pathFolders, variables.PATH ?? '/usr/local/bin:/usr/bin:/bin'];
  return { ...variables, PATH: path.join(delimiter) };
}
