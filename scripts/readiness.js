// Checks whether a clone has the dependencies of the lock file, and a build that is not older than
// its sources. This file uses no dependencies, since it runs before there are any.
import { existsSync, readdirSync, readFileSync, statSync } from 'node:fs';
import { join } from 'node:path';

/** Whether the packages that stand in node_modules are those of the lock file. */
export function isInstalled(folder) {
  const wanted = lockedPackages(join(folder, 'package-lock.json'));
  // npm writes down what it has installed, in the lock file's own form.
  const present = lockedPackages(join(folder, 'node_modules', '.package-lock.json'));
  if (wanted === undefined || present === undefined) return false;
  return Object.entries(wanted).every(([path, entry]) => {
    const installed = present[path];
    // The project itself and its workspaces are no installed packages; the links to them are. What
    // is optional depends on the machine.
    if (!path.includes('node_modules/')) return true;
    if (installed === undefined) return entry.optional === true || entry.peer === true;
    // Of packages for other machines the lock file may know no integrity.
    const isSame = entry.integrity === undefined || installed.integrity === entry.integrity;
    return installed.version === entry.version && isSame;
  });
}

function lockedPackages(file) {
  try {
    return JSON.parse(readFileSync(file, 'utf8')).packages;
  } catch {
    return undefined;
  }
}

/** Whether every package is built, and none of its sources is newer than its build. */
export function isBuilt(folder) {
  const settings = newestMs(folder, ['scripts/config/tsconfig.base.json']);
  return readdirSync(join(folder, 'packages')).every((name) => {
    const home = join(folder, 'packages', name);
    if (!existsSync(join(home, 'tsconfig.json'))) return true;
    const files = existsSync(join(home, 'src')) ? filesBelow(join(home, 'src')) : [];
    // The compiler does not run for a style sheet.
    const sources = files.filter((file) => !file.endsWith('.css'));
    const newest = Math.max(settings, newestMs(home, ['tsconfig.json']), newestMs('', sources));
    const built = newestMs(home, [join('dist', '.tsbuildinfo')]);
    return built >= newest;
  });
}

/** Written when dist/ is complete. */
export const bundleStamp = join('dist', '.bundled');

/** Whether dist/ is newer than all that it is made of. */
export function isBundled(folder) {
  const sources = readdirSync(join(folder, 'packages'))
    .map((name) => join(folder, 'packages', name, 'src'))
    .flatMap((src) => (existsSync(src) ? filesBelow(src) : []));
  const settings = ['package.json', 'node_modules/.package-lock.json'];
  const scripts = filesBelow(join(folder, 'scripts'));
  const newest = Math.max(newestMs(folder, settings), newestMs('', [...sources, ...scripts]));
  return newestMs(folder, [bundleStamp]) >= newest;
}

export function filesBelow(folder) {
  return readdirSync(folder, { withFileTypes: true, recursive: true })
    .filter((entry) => entry.isFile())
    .map((entry) => join(entry.parentPath, entry.name));
}

/** The latest change of the files; minus infinity if none is there. */
function newestMs(folder, files) {
  const times = files.map(
    (file) => statSync(join(folder, file), { throwIfNoEntry: false })?.mtimeMs,
  );
  return Math.max(...times.map((time) => time ?? Number.NEGATIVE_INFINITY));
}
