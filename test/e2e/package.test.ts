/**
 * Installs Hearsay as a user does, into an empty folder outside the checkout: from the archive of
 * `npm pack`, and from a git URL. Needs the registry, and the ports of the default seeds.
 */
import { exec } from 'node:child_process';
import { once } from 'node:events';
import {
  cpSync,
  existsSync,
  mkdirSync,
  mkdtempSync,
  readdirSync,
  rmSync,
  writeFileSync,
} from 'node:fs';
import { createServer } from 'node:net';
import { tmpdir } from 'node:os';
import { delimiter, dirname, join } from 'node:path';
import { pathToFileURL } from 'node:url';
import { promisify } from 'node:util';
import { version } from '@hearsay/runtime/version';
import { build } from 'esbuild';
import { afterAll, beforeAll, describe, expect, onTestFinished, test, vi } from 'vitest';
import { Markdown, root } from '../markdown.js';

const scratch = mkdtempSync(join(tmpdir(), 'hearsay-package-'));
const archive = join(scratch, 'hearsay', `hearsay-${version}.tgz`);
const [readmeInstall, readmeStart, ...otherCommands] = new Markdown('README.md').blocks.flatMap(
  ({ info, lines }) => (info === 'sh installed' ? lines : []),
);
const repository = join(scratch, 'repository');
const tsc6 = join(root, 'node_modules/typescript/bin/tsc');
const tsc7 = join(root, 'node_modules/typescript-native/bin/tsc');
const installMs = 600_000;

/** Without the commands of the checkout, and what npm and Vitest have set for it. */
const env = {
  ...Object.fromEntries(
    Object.entries(process.env).filter(
      ([name]) => !/^(HEARSAY_|NODE_(ENV|PATH)|npm_(package|lifecycle|config_local))/.test(name),
    ),
  ),
  PATH: process.env.PATH?.split(delimiter)
    .filter((path) => !path.includes('node_modules'))
    .join(delimiter),
};

function run(command: string, cwd: string) {
  return promisify(exec)(command, { cwd, env }).catch((error) => {
    throw new Error(`${error.message}\n${error.stdout}`);
  });
}

/** CI runs this file with several versions of Node at once, so they take turns at these ports. */
async function takeDefaultSeedPorts(): Promise<void> {
  const turn = createServer();
  const take = () => once(turn.listen(9299, '127.0.0.1'), 'listening');
  await vi.waitFor(take, { timeout: 240_000, interval: 200 });
  onTestFinished(() => void turn.close());
}

beforeAll(async () => {
  mkdirSync(dirname(archive));
  await run(`npm pack --pack-destination "${dirname(archive)}"`, root);
}, installMs);

async function makeRepository(): Promise<void> {
  // The files as they are now, committed or not.
  const { stdout } = await run('git ls-files -z --cached --others --exclude-standard', root);
  const files = stdout.split('\0').filter((file) => file !== '' && existsSync(join(root, file)));
  for (const file of files) cpSync(join(root, file), join(repository, file));
  const git = 'git -c user.name=test -c user.email=test@example.org -c commit.gpgsign=false';
  await run(`git init -q && git add -A && ${git} commit -qm test`, repository);
}

afterAll(() => rmSync(scratch, { recursive: true }));

test('the archive has the manual and licences but no sources or tests', async () => {
  const paths = (await run(`tar -tzf "${archive}"`, scratch)).stdout.split('\n');
  for (const path of ['README.md', 'docs/guides/library.md', 'dist/THIRD-PARTY-LICENSES.txt']) {
    expect(paths).toContain(`package/${path}`);
  }
  expect(paths.filter((path) => /(?<!\.d)\.ts$|\/test\/|\/logs\//.test(path))).toEqual([]);
});

test('README.md shows no other commands for an installed package than the two that run here', () => {
  expect(otherCommands).toEqual([]);
});

test('npm link puts hearsay on the path, and its hints then need no npx', async () => {
  const prefix = join(scratch, 'prefix');
  mkdirSync(prefix);
  await run(`npm_config_prefix="${prefix}" npm link`, root);
  const { stdout } = await run(`PATH="${prefix}/bin:$PATH" hearsay peer --help`, scratch);
  expect(stdout).toContain('Examples:\n  hearsay peer');
});

describe.each([
  ['the archive', archive, tsc7],
  ['a git URL', `git+${pathToFileURL(repository)}`, tsc6],
])('installed from %s', (name, source, tsc) => {
  const project = join(scratch, name);
  const npx = (command: string) => run(`npx --no-install ${command}`, project);

  beforeAll(async () => {
    if (source !== archive) await makeRepository();
    mkdirSync(project);
    writeFileSync(join(project, 'package.json'), '{ "type": "module" }');
    const install = source === archive ? readmeInstall : `npm install "${source}"`;
    await run(`${install} --prefer-offline --no-audit`, project);
  }, installMs);

  test("it brings no package but Node's types", () => {
    const names = readdirSync(join(project, 'node_modules')).filter((one) => !one.startsWith('.'));
    expect(names).toEqual(['@types', 'hearsay', 'undici-types']);
  });

  test('hearsay start runs a network without a config.txt, and writes only logs/', async () => {
    await takeDefaultSeedPorts();
    const before = readdirSync(project);
    const { stdout, stderr } = await run(`npm_config_yes=false ${readmeStart} --for 3s`, project);
    expect(stderr).toContain('no config.txt here: using the three default seeds');
    expect(stdout).toMatch(/^messages +[1-9]\d* made/m);
    expect(readdirSync(project).filter((one) => !before.includes(one))).toEqual(['logs']);
    expect(readdirSync(join(project, 'logs')).filter((one) => /log_/.test(one))).toHaveLength(8);
  });

  test.each(['seed', 'peer', 'peer keygen', 'lab sim'])(
    '%s runs alone and behind hearsay',
    async (command) => {
      for (const typed of [command, `hearsay ${command}`]) {
        const { stdout } = await run(`node_modules/.bin/${typed} --help`, project);
        expect(stdout).toContain(`Usage: ${command} `);
      }
    },
  );

  test('hearsay tells its version, and what a mistyped command may mean', async () => {
    expect((await npx('hearsay --version')).stdout).toBe(`${version}\n`);
    await expect(npx('hearsay strat')).rejects.toThrow('Did you mean hearsay start?');
  });

  test('the examples of the guides pass the type checker and print what is shown', async () => {
    const blocks = ['library', 'shared-state'].flatMap(
      (name) => new Markdown(`docs/guides/${name}.md`).blocks,
    );
    const examples = blocks.flatMap(({ info, lines }, at) =>
      info === 'ts' ? [{ file: `example-${at}`, lines, output: blocks[at + 1]?.lines }] : [],
    );
    expect(examples).toHaveLength(3);
    for (const { file, lines } of examples)
      writeFileSync(join(project, `${file}.ts`), lines.join('\n'));
    // Fails if the types are `any`.
    const wrong = "(await createPeer()).on('message', ({ txet }) => txet);";
    writeFileSync(
      join(project, 'wrong.ts'),
      `import { createPeer } from 'hearsay';\n// @ts-expect-error\n${wrong}`,
    );
    await run(`node "${tsc}" --strict --module nodenext --target es2022 *.ts`, project);
    for (const { file, output } of examples) {
      expect((await run(`node ${file}.js`, project)).stdout.trim().split('\n')).toEqual(output);
    }
  });

  test.each([
    ['--module node16', tsc],
    // TypeScript 7 no longer has this way to find modules.
    ['--module commonjs --moduleResolution node10 --ignoreDeprecations 6.0', tsc6],
  ])('a CommonJS program compiles with %s, and catches errors by class', async (flags, tsc) => {
    const program = `
      import { ConfigError } from 'hearsay';
      import { createNetwork } from 'hearsay/testing';
      createNetwork().createPeer().catch((error) => console.log(error instanceof ConfigError));`;
    writeFileSync(join(project, 'common.cts'), program);
    await run(`node "${tsc}" --strict --skipLibCheck --target es2022 ${flags} common.cts`, project);
    // As in Jest, whose `require` cannot load ES modules.
    const { stdout } = await run('node --no-experimental-require-module common.cjs', project);
    expect(stdout).toBe('true\n');
  });

  test('a program that is bundled into one file needs no file of the package', async () => {
    const contents = `require('hearsay')
      .createPeer({ overlay: 'mesh', transport: 'tls', logDir: 'logs' })
      .then((peer) => peer.close());`;
    const folder = mkdtempSync(join(scratch, 'bundled-'));
    const stdin = { contents, resolveDir: project };
    await build({ stdin, bundle: true, platform: 'node', outfile: join(folder, 'program.cjs') });
    await run('node program.cjs', folder);
    expect(readdirSync(join(folder, 'logs'))).toEqual([expect.stringMatching(/^peerlog_/)]);
  });

  test.runIf(source === archive)('the lab finds its scenarios, and draws a chart', async () => {
    await npx('lab run scenarios/gossip.yaml --adapter adapters/hearsay.yaml');
    await npx('lab study spread --quick');
    expect(readdirSync(join(project, 'studies'))).toEqual(['spread.csv', 'spread.svg']);
  });
});
