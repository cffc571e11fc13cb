/**
 * The two scripts of an autograder for Gradescope (gradescope-autograders.readthedocs.io):
 * `setup.sh` runs once, as root on Ubuntu, when the image is built; `run_autograder` runs for each
 * submission.
 */
import type { Adapter } from '../../program/adapters/adapter.js';
import { programConfigsOf } from '../../program/adapters/adapter.js';

/** Where Gradescope unpacks the archive; the project has a folder of its own there. */
const projectPath = '/autograder/source/hearsay';
/** The folder of the project with the course's own files. */
export const courseFolder = 'course';
/** The newest releases of the current LTS line of Node, which is supported until April 2029. */
const nodeReleases = 'https://nodejs.org/dist/latest-v26.x';

/** Ubuntu's packages for the programs that adapters call. */
const runtimePackages: readonly (readonly [programs: RegExp, name: string])[] = [
  [/^python(3[\d.]*)?$/, 'python3'],
  [/^pip3?$/, 'python3-pip'],
  [/^(javac?|gradlew|mvnw)$/, 'default-jdk'],
  [/^mvn$/, 'maven'],
  [/^gradle$/, 'gradle'],
  [/^kotlinc?$/, 'kotlin'],
  [/^go$/, 'golang'],
  [/^(cc|c\+\+|gcc|g\+\+|make)$/, 'build-essential'],
  [/^cmake$/, 'cmake'],
  [/^clang(\+\+)?$/, 'clang'],
  [/^(cargo|rustc)$/, 'cargo'],
  [/^dotnet$/, 'dotnet-sdk-8.0'],
  [/^ruby$/, 'ruby'],
  [/^php$/, 'php-cli'],
  [/^(elixir|mix)$/, 'elixir'],
  [/^(erl|escript)$/, 'erlang'],
  [/^ghc$/, 'ghc'],
];

/** The packages that a program needs, by the commands of its adapter. */
export function packagesFor(adapter: Adapter): string[] {
  const { build = '', prepare = '' } = adapter;
  const lines = [build, prepare, ...programConfigsOf(adapter).map(({ run }) => run)];
  // A command can stand inside `sh -c '…'`.
  const words = lines.flatMap((line) => line.match(/[\w.+-]+/g) ?? []);
  return runtimePackages.flatMap(([programs, name]) =>
    words.some((word) => programs.test(word)) ? [name] : [],
  );
}

/** @param packages names of Ubuntu packages. */
export function setupScript(packages: readonly string[]): string {
  // From version 25 on, Node does not start without libatomic.
  const all = [...new Set(['ca-certificates', 'curl', 'libatomic1', 'xz-utils', ...packages])];
  return `#!/usr/bin/env bash
# Gradescope runs this once, as root, when it builds the image.
set -eo pipefail

export DEBIAN_FRONTEND=noninteractive
apt-get update
apt-get install -y ${all.join(' ')}

# The Node of Ubuntu's packages is too old for the lab.
case $(uname -m) in aarch64) cpu=arm64 ;; *) cpu=x64 ;; esac
cd "$(mktemp -d)"
curl -fsSL ${nodeReleases}/SHASUMS256.txt | grep -- "-linux-$cpu.tar.xz$" > checksum
read -r _ file < checksum
curl -fsSL "${nodeReleases}/$file" > "$file"
sha256sum --check checksum
tar -xJf "$file" -C /usr/local --strip-components=1
rm "$file"
`;
}

/** @param hasAdapter whether the archive has one; otherwise each submission brings its own. */
export function runScript(hasAdapter: boolean): string {
  const adapter = hasAdapter ? ` --adapter ${courseFolder}/adapter.yaml` : '';
  return `#!/usr/bin/env bash
# Gradescope runs this for each submission. What it prints is shown to staff.
cd ${projectPath} || exit 1
runs=$(mktemp -d)
node packages/lab/bin/lab.js grade /autograder/submission \\
  --rubric ${courseFolder}/rubric.yaml${adapter} --runs-dir "$runs"
# Without a grade the lab ends with 1, and the file says why.
cp "$runs/latest/results.json" /autograder/results/results.json
`;
}
