/**
 * Finds the measured code where it is installed: Hearsay's bundled library, and the packages and
 * programs of the other systems. Those packages have a folder and a lock file of their own, so that
 * users who only run a network never install them.
 */
import { spawnSync } from 'node:child_process';
import { existsSync, readFileSync, statSync } from 'node:fs';
import { delimiter, join } from 'node:path';
import { fileURLToPath, pathToFileURL } from 'node:url';
import { projectFolder } from '@hearsay/runtime/project-folder';

const folder = fileURLToPath(new URL('../rivals/', import.meta.url));

/** Debian installs nats-server in a folder that only root has in its PATH. */
export const searchPath = [process.env.PATH, '/usr/sbin'].join(delimiter);

/** Loads Hearsay's library as users install it: the bundle, with the types of its sources. */
export function importLibrary(): Promise<typeof import('../../library/src/index.js')> {
  return import(pathToFileURL(join(projectFolder, 'dist/library/index.js')).href);
}

/** The reason why the installation failed. It is null before the first attempt. */
let installError: string | undefined | null = null;

/** Installs the packages if necessary, at most once. Returns the reason if that fails. */
export function installRivals(): string | undefined {
  if (installError === null) installError = install();
  return installError;
}

function install(): string | undefined {
  const installed = join(folder, 'node_modules', '.package-lock.json');
  const isThere =
    existsSync(installed) &&
    statSync(installed).mtimeMs >= statSync(join(folder, 'package-lock.json')).mtimeMs;
  if (isThere) return undefined;
  process.stderr.write('bench: installing the systems to compare with (about ten seconds)\n');
  const { status } = spawnSync('npm', ['ci', '--no-audit', '--no-fund', '--loglevel=error'], {
    cwd: folder,
    stdio: ['ignore', 2, 2],
  });
  return status === 0 ? undefined : 'their packages, which npm could not install';
}

/** The URL of the module that calls the packages of another system. */
export function rivalModule(name: string): string {
  return new URL(`../rivals/${name}.js`, import.meta.url).href;
}

/** Name and version, such as `serf 0.8.2`, of each system whose name begins one of these texts. */
export function versionsIn(texts: ReadonlySet<unknown>): string[] {
  return Object.entries(versionOf).flatMap(([rival, version]) =>
    [...texts].some((text) => String(text).startsWith(rival)) ? [`${rival} ${version()}`] : [],
  );
}

const versionOf: Readonly<Record<string, () => string>> = {
  gossipsub: () => {
    const lock = JSON.parse(readFileSync(join(folder, 'package-lock.json'), 'utf8'));
    return lock.packages['node_modules/@libp2p/gossipsub'].version;
  },
  serf: () => programVersion('serf', 'version'),
  nats: () => programVersion('nats-server', '--version'),
};

function programVersion(program: string, word: string): string {
  const env = { ...process.env, PATH: searchPath };
  const { stdout } = spawnSync(program, [word], { encoding: 'utf8', env });
  return /\d+\.[\w.-]+/.exec(stdout ?? '')?.[0] ?? 'of unknown version';
}

/** Says how to install a missing program. Returns undefined if the program is there. */
export function missingProgram(program: string): string | undefined {
  const isThere = searchPath.split(delimiter).some((one) => existsSync(join(one, program)));
  return isThere ? undefined : `the program ${program} (Debian: apt-get install ${program})`;
}
