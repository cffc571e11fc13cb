// Installs the archive into an empty project, and runs installed.js there. The arguments are the
// command that starts Node, such as Wine with a node.exe. The default is this Node.
import { execSync, spawnSync } from 'node:child_process';
import * as fs from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';

const [node = process.execPath, ...words] = process.argv.slice(2);
// The folders of many users have a space in their names.
const project = fs.mkdtempSync(join(tmpdir(), 'hearsay user-'));
const npm = (command, cwd) => execSync(`npm ${command} --loglevel error`, { cwd }).toString();

function pack() {
  const printed = npm(`pack --pack-destination "${project}"`, new URL('../..', import.meta.url));
  return `./${printed.trim().split('\n').at(-1)}`;
}

try {
  const archive = process.env.PACKED_ARCHIVE ?? pack();
  fs.writeFileSync(join(project, 'package.json'), '{ "type": "module" }');
  npm(`install --prefer-offline --legacy-peer-deps --no-audit "${archive}"`, project);
  fs.copyFileSync(new URL('installed.js', import.meta.url), join(project, 'installed.js'));
  // Wine cannot give a Unix pipe to a program, so all standard streams are files.
  const report = join(project, 'report.txt');
  const output = fs.openSync(report, 'a');
  const input = fs.openSync(join(project, 'package.json'), 'r');
  const { status, error } = spawnSync(node, [...words, '--test-reporter=spec', 'installed.js'], {
    cwd: project,
    stdio: [input, output, output],
    timeout: 180_000,
  });
  for (const file of [input, output]) fs.closeSync(file);
  process.stdout.write(`${fs.readFileSync(report, 'utf8')}${error?.message ?? ''}\n`);
  process.exitCode = status ?? 1;
} finally {
  fs.rmSync(project, { recursive: true, maxRetries: 5 });
}
