/**
 * The home folder of one submission. It has the user's settings for package managers, and caches
 * of its own, to which shared-downloads.ts may add packages. They last from the build to the run.
 */
import {
  existsSync,
  mkdirSync,
  readdirSync,
  readFileSync,
  symlinkSync,
  writeFileSync,
} from 'node:fs';
import { homedir } from 'node:os';
import { basename, dirname, join } from 'node:path';
import { attempt } from '@hearsay/common/result';
import { homeTools } from './installed-tools.js';

/** Files with settings, by their usual folder and the variable that moves it. */
const settings = [
  { folder: '', variable: 'HOME', files: ['.npmrc', '.yarnrc', '.condarc', '.pip/pip.conf'] },
  { folder: '', variable: 'HOME', files: ['.m2/settings.xml', '.m2/toolchains.xml'] },
  { folder: '', variable: 'HOME', files: ['.nuget/NuGet/NuGet.Config'] },
  {
    folder: '.config',
    variable: 'XDG_CONFIG_HOME',
    files: ['pip/pip.conf', 'uv/uv.toml', 'go/env'],
  },
  { folder: '.cargo', variable: 'CARGO_HOME', files: ['config', 'config.toml'] },
  { folder: '.gradle', variable: 'GRADLE_USER_HOME', files: ['gradle.properties', 'init.gradle'] },
];

/** A setting that names a certificate, or a folder of packages. */
const configuredPathPattern =
  /(?:(?:cafile|cert|cainfo|find-links|directory|local-registry) *= *"?|file:\/\/)(\/[^\s"<,]+)/g;

/** The user's own variables and settings may put these folders where a submission cannot write. */
const writtenFolders = {
  HOME: '',
  XDG_CACHE_HOME: '.cache',
  XDG_CONFIG_HOME: '.config',
  XDG_DATA_HOME: '.local/share',
  XDG_STATE_HOME: '.local/state',
  XDG_RUNTIME_DIR: '',
  CARGO_HOME: '.cargo',
  CCACHE_DIR: '.cache/ccache',
  GOCACHE: '.cache/go-build',
  GOMODCACHE: 'go/pkg/mod',
  GOPATH: 'go',
  GRADLE_USER_HOME: '.gradle',
  DOTNET_CLI_HOME: '',
  NUGET_PACKAGES: '.nuget/packages',
  PIP_CACHE_DIR: '.cache/pip',
  PYENV_HOOK_PATH: '.pyenv.d',
  PYTHONUSERBASE: '.local',
  UV_CACHE_DIR: '.cache/uv',
  npm_config_cache: '.npm',
};

/** Creates the folder, and returns the paths outside of it that its settings name. */
export function createHome(home: string): string[] {
  const placeFor = (name: string): string => {
    mkdirSync(dirname(join(home, name)), { recursive: true });
    return join(home, name);
  };
  mkdirSync(home);
  for (const name of homeTools) {
    if (existsSync(join(homedir(), name))) symlinkSync(join(homedir(), name), placeFor(name));
  }
  // After `pip install`, pyenv would fail to rewrite its own commands, which are read-only.
  writeFileSync(
    placeFor('.pyenv.d/exec/no-rehash.bash'),
    'pyenv-rehash() { :; }; export -f pyenv-rehash\n',
  );
  const named: string[] = [];
  for (const { folder, variable, files } of settings) {
    const from = process.env[variable] || join(homedir(), folder);
    for (const file of files) {
      const bytes = attempt(() => readFileSync(join(from, file)));
      if (bytes === undefined) continue;
      writeFileSync(placeFor(join(folder, file)), bytes);
      for (const [, path = ''] of String(bytes).matchAll(configuredPathPattern)) named.push(path);
    }
  }
  // Python finds the modules that the user has installed, and pip can still add others.
  const libraries = join(process.env.PYTHONUSERBASE || join(homedir(), '.local'), 'lib');
  for (const version of attempt(() => readdirSync(libraries)) ?? []) {
    const modules = join(libraries, version, 'site-packages');
    if (!existsSync(modules)) continue;
    writeFileSync(placeFor(`.local/lib/${version}/site-packages/staff.pth`), `${modules}\n`);
    named.push(modules);
  }
  return named;
}

/** Lets other tools find their installation through HOME, unless the submission writes there. */
export function linkTools(home: string, tools: readonly string[]): void {
  const written = Object.values(writtenFolders).map((path) => path.split('/')[0]);
  for (const tool of tools.filter((path) => dirname(path) === homedir())) {
    const link = join(home, basename(tool));
    if (!written.includes(basename(tool)) && !existsSync(link)) symlinkSync(tool, link);
  }
}

/** The variables that make tools use this home folder. */
export function homeVariables(home: string): Record<string, string> {
  const folders = Object.entries(writtenFolders).map(([name, path]) => [name, join(home, path)]);
  // Java ignores HOME.
  const maven = `-Duser.home=${home} -Dmaven.repo.local=${home}/.m2/repository`;
  return { ...Object.fromEntries(folders), MAVEN_OPTS: `${process.env.MAVEN_OPTS ?? ''} ${maven}` };
}
