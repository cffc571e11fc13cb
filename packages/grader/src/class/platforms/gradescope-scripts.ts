/** The two shell scripts that Gradescope calls. */

import { ungradedResults } from '../../report/gradescope-results.js';

/** On Ubuntu 22.04, `default-jdk` is Java 11. The handout names this version too. */
export const javaPackage = 'openjdk-17-jdk';
/** These packages would bring only Ubuntu's default Java. */
const needsJavaPattern = /^(default-j(dk|re)(-headless)?|ant|gradle|kotlin|maven)$/;
const newestJava = `
# If the image has several versions of Java, the newest becomes the default.
for tool in java javac jar; do update-alternatives --auto "$tool"; done
`;
/** The newest releases of the current LTS line of Node, which is supported until April 2029. */
const nodeReleases = 'https://nodejs.org/dist/latest-v26.x';

/**
 * Gradescope runs this script once, as root on Ubuntu, when it builds the image
 * (gradescope-autograders.readthedocs.io).
 *
 * @param packages names of Ubuntu packages.
 */
export function setupScript(packages: readonly string[]): string {
  const java = packages.some((name) => needsJavaPattern.test(name)) ? [javaPackage] : [];
  // From version 25 on, Node does not start without libatomic.
  const forNode = ['ca-certificates', 'curl', 'libatomic1', 'xz-utils'];
  const all = [...new Set([...forNode, ...java, ...packages])];
  return `#!/usr/bin/env bash
# Gradescope runs this once, as root, when it builds the image.
set -eo pipefail

export DEBIAN_FRONTEND=noninteractive
apt-get update
apt-get install -y ${all.join(' ')}
${all.includes(javaPackage) ? newestJava : ''}
# The Node of Ubuntu's packages is too old for the grader.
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

/**
 * The script leaves a valid result however the grader ends, and needs no Node for that.
 *
 * @param flags of `lab grade`, with paths from the project's folder.
 * @param hasHiddenStages whether the message of a crash could quote a hidden stage.
 */
export function runScript(flags: string, hasHiddenStages: boolean): string {
  // The shell expands `$1` in a here-document, and leaves the `\n` of JSON as it is.
  const ungraded = JSON.stringify(ungradedResults(['$1']), undefined, 2);
  const details = hasHiddenStages
    ? "Staff can read its message in the autograder's output."
    : '$(tail -n 20 "$errors" | json_text)';
  return String.raw`#!/usr/bin/env bash
# Gradescope runs this for each submission. What it prints is shown only to staff.
results=/autograder/results/results.json

no_grade() {
  cat > "$results" << END
${ungraded}
END
}

json_text() {
  LC_ALL=C tr -c '\n -~' '?' | sed 's/[\\"]/\\&/g; s/$/\\n/' | tr -d '\n'
}

no_grade 'the grader was stopped before it had finished, for example by a time or memory limit'
runs=$(mktemp -d)
errors=$(mktemp)
{
  cd /autograder/source/hearsay &&
    node packages/lab/bin/lab.js grade /autograder/submission \
      ${flags} --runs-dir "$runs"
} 2> "$errors"
code=$?
cat "$errors" >&2
if [ -s "$runs/latest/results.json" ]; then
  cp "$runs/latest/results.json" "$results"
else
  no_grade "the grader ended with exit code $code.\n${details}"
fi
`;
}
