/**
 * Finds the measured code where it is installed: Hearsay's built library, and the packages and
 * programs of the other systems. Those packages have a folder and a lock file of their own, so that
 * users who only run a network never install them.
 */
import { spawnSync } from 'node:child_process';
import { existsSync, readFileSync, statSync } from 'node:fs';
import { delimiter, join } from 'node:path';
import { fileURLToPath, pathToFileURL } from 'node:url';
import type { Row } from '@hearsay/lab/studies/study';
import { projectFolder } from '@hearsay/runtime/project-folder';

const folder = fileURLToPath(new URL('../rivals/', import.meta.url));

/** Debian installs nats-server in a folder that only root has in its PATH. */
export const searchPath = [process.env.PATH, '/usr/sbin'].join(delimiter);

/** Loads Hearsay's library as users install it, with the types of its sources. */
export function importLibrary(): Promise<typeof import('../../library/src/index.js')> {
  return import(pathToFileURL(join(projectFolder, 'dist/library/index.js')).href);
}

/** The other systems. A trial uses one if a value of its point begins with that name. */
const rivals: Record<string, { readonly program?: string; version(): string }> = {
  gossipsub: {
    version: () => {
      const lock = JSON.parse(readFileSync(join(folder, 'package-lock.json'), 'utf8'));
      return lock.packages['node_modules/@libp2p/gossipsub'].version;
    },
  },
  serf: { program: 'serf', version: () => programVersion('serf', 'version') },
  redis: { program: 'redis-server', version: () => programVersion('redis-server', '--version') },
  nats: { program: 'nats-server', version: () => programVersion('nats-server', '--version') },
};

function rivalsIn(rows: readonly Row[]) {
  const texts = rows.flatMap((row) => Object.values(row)).map(String);
  return Object.entries(rivals).filter(([name]) => texts.some((text) => text.startsWith(name)));
}

/** The name and version, such as `serf 0.8.2`, of each other system that these rows measure. */
export function versionsIn(rows: readonly Row[]): string[] {
  return rivalsIn(rows).map(([name, { version }]) => `${name} ${version()}`);
}

/** Whether the packages could be installed. It is undefined before the only attempt. */
let hasPackages: boolean | undefined;

/** Prepares the system of a trial. Returns what this machine lacks for it, if anything. */
export function missingRequirementOf(point: Row, path = searchPath): string | undefined {
  for (const [, { program }] of rivalsIn([point])) {
    if (program && !path.split(delimiter).some((one) => existsSync(join(one, program))))
      return `the program ${program} (Debian: apt-get install ${program})`;
    hasPackages ??= install();
    if (!hasPackages) return 'their packages, which npm could not install';
  }
  return undefined;
}

/** Installs the packages unless they are up to date. Returns whether they are there. */
function install(): boolean {
  const installed = join(folder, 'node_modules', '.package-lock.json');
  const isThere =
    existsSync(installed) &&
    statSync(installed).mtimeMs >= statSync(join(folder, 'package-lock.json')).mtimeMs;
  if (isThere) return true;
  process.stderr.write('bench: installing the systems to compare with (about ten seconds)\n');
  const { status } = spawnSync('npm', ['ci', '--no-audit', '--no-fund', '--loglevel=error'], {
    cwd: folder,
    stdio: ['ignore', 2, 2],
  });
  return status === 0;
}

/** The URL of the module that calls the packages of another system. */
export function rivalModule(name: string): string {
  return new URL(`../rivals/${name}.js`, import.meta.url).href;
}

function programVersion(program: string, word: string): string {
  const env = { ...process.env, PATH: searchPath };
  const { stdout } = spawnSync(program, [word], { encoding: 'utf8', env });
  return /\d+\.[\w.-]+/.exec(stdout ?? '')?.[0] ?? 'of unknown version';
}
