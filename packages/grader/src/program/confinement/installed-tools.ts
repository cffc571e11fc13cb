/**
 * Finds the compilers, interpreters and libraries of this machine, which a submission may read. It
 * looks only at the grader's own environment and at what staff names, since a submission could name
 * any folder.
 */

import { readdirSync } from 'node:fs';
import { homedir } from 'node:os';
import { basename, dirname, isAbsolute, join, resolve } from 'node:path';
import { attempt } from '@hearsay/common/result';
import { labVariables } from '../sandbox/environment.js';
import { startOf } from '../submission/build-products.js';
import { isInside } from '../submission/submission-files.js';
import { hearsayFolders, realPaths, type StaffFiles, temporaryFolders } from './staff-files.js';

const systemPaths = [
  ...['/usr', '/bin', '/sbin', '/lib', '/lib32', '/lib64', '/etc', '/opt'],
  ...['/nix/store', '/gnu/store', '/snap', '/var/lib/gems', '/var/lib/ghc'],
  ...['/sys/devices/system/cpu', '/var/lib/ca-certificates'],
  // This is often a link into /run.
  '/etc/resolv.conf',
];

/** What version managers install in a home folder. Their commands look for it there. */
export const homeTools = [
  ...['.rustup', '.pyenv', '.nvm', '.volta', '.sdkman', '.jdks', '.rbenv', '.ghcup', 'sdk'],
  ...['.asdf', '.tool-versions', '.conda/envs', '.config/mise', '.node_modules'],
  ...['mise', 'uv/python', 'fnm', 'gem'].map((name) => `.local/share/${name}`),
];

/** The variables that name installations, libraries, certificates and settings of tools. */
const variablePatterns = [
  /^(JAVA|JDK|MAVEN|M2|GRADLE|RUSTUP|VOLTA)_HOME$|^(GO|PYENV_|RBENV_|DOTNET_|EB)ROOT/,
  /^(NVM|SDKMAN|ASDF|ASDF_DATA|MISE_DATA)_DIR$|^(CONDA_PREFIX|VIRTUAL_ENV|PYTHONHOME)$/,
  /^(PYTHON|CLASS|C|NODE_|GEM_|PKG_CONFIG_|CMAKE_PREFIX_|\w*LIBRARY_|\w+_INCLUDE_)PATH$/,
  /SSL_CERT_|_CA_?(BUNDLE|CERTS|INFO)|^PIP_(CERT|CONFIG_FILE|FIND_LINKS)$/,
];

/** The folder above one with such a name is the installation to which its commands belong. */
const commandFolderPattern = /^(s?bin|shims|condabin)$/;
/** What belongs to the tools in a folder that also holds other things, such as a home folder. */
const installationParts = ['lib', 'lib64', 'libexec', 'include', 'pyvenv.cfg'];

const namedByStaff = new Set<string>();

/** Shows these tools to all later submissions, unless they are among staff's secret files. */
export function showToSubmissions(paths: readonly string[]): void {
  for (const path of paths) namedByStaff.add(resolve(path));
}

/** Other folders of the system, such as /etc and /opt, may have hidden parts. */
const publicPattern = /^(\/usr(\/local)?)?\/(s?bin|lib\w*|include|share\/java)(\/|$)|^\/dev\/null$/;

/** Whether a submission could read more than the system's tools if staff named this path. */
export function wouldReveal(path: string): boolean {
  const [real] = realPaths([resolve(path)]);
  if (real === undefined || realPaths(['/', ...temporaryFolders]).includes(real)) return false;
  return !publicPattern.test(real);
}

/** The absolute paths in a list such as PATH. */
export function pathsIn(list = ''): string[] {
  return list.split(':').flatMap((path) => (isAbsolute(path) ? resolve(path) : []));
}

/**
 * Returns existing paths, which may lead through links.
 *
 * @param configured the paths that the settings of package managers name.
 */
export function installedTools(staff: StaffFiles, configured: readonly string[]): string[] {
  const hidden = [...staff.secrets, ...staff.surroundings];
  const commandFolders = pathsIn(labVariables().PATH);
  const links = [...new Set(realPaths(commandFolders).flatMap(redirectionsIn))];
  const isSecret = (real: string) => staff.secrets.some((secret) => isInside(secret, real));
  const named = [...namedByStaff].filter((path) => realPaths([path]).some((one) => !isSecret(one)));
  const commands = [...named, ...realPaths([...links, ...named])];
  const folders = new Set([...commandFolders, ...commands.map((path) => dirname(path))]);
  const variables = Object.keys(process.env).filter((name) =>
    variablePatterns.some((pattern) => pattern.test(name)),
  );
  const paths = new Set([
    ...systemPaths,
    ...commandFolders,
    ...links.filter((link) => !realPaths([link])[0]?.startsWith('/usr/')),
    ...[...folders].flatMap((folder) => installationOf(folder, hidden)),
    ...homeTools.map((name) => join(homedir(), name)),
    ...variables.flatMap((name) => pathsIn(process.env[name])),
    ...configured,
    ...named,
  ]);
  // A link to the command `hearsay` leads to the solutions.
  const ownCode = hearsayFolders().flatMap((one) => [
    join(one, 'packages'),
    join(one, 'node_modules'),
  ]);
  const isShowable = (real: string): boolean =>
    real !== '/' && !hidden.includes(real) && !ownCode.some((one) => isInside(one, real));
  return [...paths].filter((path) => realPaths([path]).some(isShowable));
}

function installationOf(commandFolder: string, hidden: readonly string[]): string[] {
  if (!commandFolderPattern.test(basename(commandFolder))) return [];
  const root = dirname(commandFolder);
  // These two hold the user's trash and passwords.
  const holdsMore =
    ['.local', '.cargo'].includes(basename(root)) ||
    realPaths([root]).some((real) => hidden.some((path) => isInside(real, path)));
  return holdsMore ? [commandFolder, ...installationParts.map((one) => join(root, one))] : [root];
}

/** The commands in a folder that are links, and the commands that scripts there start. */
function redirectionsIn(folder: string): string[] {
  const entries = attempt(() => readdirSync(folder, { withFileTypes: true })) ?? [];
  return entries.flatMap((entry) => {
    const path = join(folder, entry.name);
    if (entry.isSymbolicLink()) return path;
    // Under WSL, PATH names thousands of files on the slow drives of Windows.
    if (!entry.isFile() || /^\/(usr\/s?bin|mnt\/\w\/)/.test(folder)) return [];
    const script = (attempt(() => startOf(path)) ?? '').replace(/\$HOME|\$\{HOME\}|~/g, homedir);
    return (script.startsWith('#!') && script.match(/\/[\w./+-]+\/bin\/[\w.+-]+/g)) || [];
  });
}
