/**
 * Installs Hearsay as a user does, into an empty folder outside the checkout: from the archive of
 * `npm pack`, and from a git URL. Needs the registry, and the ports of the default seeds.
 */
import { randomBytes } from 'node:crypto';
import { once } from 'node:events';
import {
  cpSync,
  existsSync,
  mkdirSync,
  mkdtempSync,
  readdirSync,
  readFileSync,
  writeFileSync,
} from 'node:fs';
import type { AddressInfo } from 'node:net';
import { delimiter, dirname, join } from 'node:path';
import { createServer } from 'node:tls';
import { pathToFileURL } from 'node:url';
import { trustOfSecret } from '@hearsay/runtime/keys/admission';
import { contextOptions } from '@hearsay/runtime/keys/context-options';
import { newKey } from '@hearsay/runtime/keys/credentials';
import { newSecret } from '@hearsay/runtime/keys/secrets';
import { issueCertificate } from '@hearsay/runtime/keys/x509';
import { version } from '@hearsay/runtime/version';
import { build } from 'esbuild';
import { beforeAll, describe, expect, onTestFinished, test, vi } from 'vitest';
import { archiveName, installTool, putArchiveInto } from '../kit/archive.js';
import { root, scratchFolder } from '../kit/folders.js';
import { skipFor, whyMissing } from '../kit/missing-tools.js';
import { runWell } from '../kit/programs.js';
import { documents, Markdown } from '../markdown.js';

const scratch = scratchFolder();
const archive = join(scratch, 'hearsay', archiveName);
const guide = new Markdown('docs/guides/library.md');
const [guideInstall, guideStart, ...otherCommands] = guide.blocks.flatMap(({ info, lines }) =>
  info === 'sh installed' ? lines : [],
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
  return runWell(command, { cwd, env });
}

beforeAll(async () => {
  mkdirSync(dirname(archive));
  await putArchiveInto(dirname(archive));
});

async function makeRepository(): Promise<void> {
  // The files as they are now, committed or not.
  const { stdout } = await run('git ls-files -z --cached --others --exclude-standard', root);
  const files = stdout.split('\0').filter((file) => file !== '' && existsSync(join(root, file)));
  for (const file of files) cpSync(join(root, file), join(repository, file));
  const git = 'git -c user.name=test -c user.email=test@example.org -c commit.gpgsign=false';
  await run(`git init -q && git add -A && ${git} commit -qm test`, repository);
}

describe('the archive', () => {
  const unpacked = join(scratch, 'package');
  const read = (path: string) => readFileSync(join(unpacked, path), 'utf8');
  let paths: string[];
  const pathsLike = (pattern: RegExp) => paths.filter((path) => pattern.test(path));
  const isMissing = (file: string, link: string) =>
    !existsSync(join(unpacked, dirname(file), link));

  beforeAll(async () => {
    await run(`tar -xzf "${archive}"`, scratch);
    paths = readdirSync(unpacked, { recursive: true, encoding: 'utf8' });
  });

  test('it has no tests, logs or code cache', () => {
    expect(pathsLike(/\.test\.ts$|(^|\/)logs\/|\.cache/)).toEqual([]);
  });

  test('every link and picture of the manual and the API reference leads to a file in it', () => {
    expect(paths).toEqual(expect.arrayContaining(documents().map(({ path }) => path)));
    const broken = pathsLike(/\.md$|^docs\/.*\.html$/).flatMap((file) => {
      const inTags = read(file).match(/(?<= (href|src)=")[^"]+/g) ?? [];
      return [...inTags, ...(file.endsWith('.md') ? new Markdown(file).links : [])]
        .filter((link) => !/^\w+:/.test(link) && isMissing(file, link.replace(/[#?].*/, '')))
        .map((link) => `${file}: ${link}`);
    });
    expect(broken).toEqual([]);
  });

  test('each module of the library keeps its opening comment, and maps to a shipped source', () => {
    const maps = pathsLike(/^dist\/modules\/.*\.map$/);
    expect(maps).toContain('dist/modules/peer/src/peer.js.map');
    for (const map of maps) {
      const source = read(join(dirname(map), JSON.parse(read(map)).sources[0]));
      expect(read(map.replace(/\.map$/, ''))).toContain(source.split('*/')[0]);
    }
  });

  test('the library contains no other package', () => {
    const { sources } = JSON.parse(read('dist/library.cjs.map'));
    expect(sources).not.toContainEqual(expect.stringContaining('node_modules'));
  });

  test('no file of the commands or the library is minified', () => {
    const meanWidth = (text: string) => text.length / text.split('\n').length;
    const files = pathsLike(/^dist\/(?!page).*\.c?js$/);
    expect(files.filter((file) => meanWidth(read(file)) > 100)).toEqual([]);
  });

  test('every bundled package is in the SBOM and has a notice, also one inside another', () => {
    const components: { name: string; version: string }[] = JSON.parse(
      read('dist/bundled.cdx.json'),
    ).components;
    // The bundler names the source of each part in a comment.
    const bundled = pathsLike(/^dist\/.*\.c?js$/).flatMap((file) =>
      [...read(file).matchAll(/^\/\/ \S*node_modules\/((?:@[^/]+\/)?[^/]+)/gm)].map(
        ([, name]) => name,
      ),
    );
    expect(bundled).toEqual(expect.arrayContaining(['winston', 'tar', '@dabh/diagnostics']));
    const insideOthers = ['delaunator', 'json-stringify-pretty-compact'];
    expect(components.map(({ name }) => name)).toEqual(
      expect.arrayContaining([...bundled, ...insideOthers]),
    );
    const notices = read('dist/THIRD-PARTY-LICENSES.txt').split(/^=== /m);
    for (const { name, version } of components) {
      expect(notices.find((one) => one.startsWith(`${name} ${version} `))).toMatch(/copyright/i);
    }
  });
});

/** Uses both entry points, a log file, and every dependency but msgpack. */
const libraryUser = `
  async function useLibrary({ createPeer, ConfigError }, { createNetwork }, options) {
    const first = await createPeer({ overlay: 'mesh', logDir: 'library-logs', ...options });
    const second = await createPeer({ overlay: 'mesh', connect: [first.address], ...options });
    const arrived = new Promise((resolve) => first.once('message', resolve));
    await second.publish('hello');
    const { text } = await arrived;
    await Promise.all([first.close(), second.close()]);
    const error = await createNetwork().createPeer({ overlai: 'mesh' }).catch((error) => error);
    return [text, error instanceof ConfigError, error.message.includes('overlay')].join(' ');
  }`;
const libraryResult = 'hello true true';
const transports = [{}, { transport: 'tls' }, { secret: randomBytes(32).toString('hex') }];

test('library.md shows no other commands for an installed package than the two that run here', () => {
  expect(otherCommands).toEqual([]);
});

test('npm link puts hearsay on the path, and its hints then need no npx', async () => {
  const prefix = join(scratch, 'prefix');
  mkdirSync(prefix);
  await run(`npm_config_prefix="${prefix}" npm link`, root);
  const { stdout } = await run(`PATH="${prefix}/bin:$PATH" hearsay peer --help`, scratch);
  expect(stdout).toContain('Examples:\n  hearsay peer');
});

describe('installed from the archive', () => testInstalled('the archive', archive, tsc7));

describe('installed from a git URL', { tags: 'platforms' }, () =>
  testInstalled('a git URL', `git+${pathToFileURL(repository)}`, tsc6),
);

function testInstalled(name: string, source: string, tsc: string): void {
  const project = join(scratch, name);
  const npx = (command: string) => run(`npx --no-install ${command}`, project);

  beforeAll(async () => {
    if (source !== archive) await makeRepository();
    mkdirSync(project);
    writeFileSync(
      join(project, 'package.json'),
      '{ "name": "user", "version": "1.0.0", "type": "module" }',
    );
    const install = source === archive ? guideInstall : `npm install --allow-git=root "${source}"`;
    await run(`${install} --prefer-offline --no-audit`, project);
  });

  /** Writes a program that imports one entry point and requires the other. */
  function writeProgram(optionSets: readonly object[]): string {
    writeFileSync(join(project, 'required.cjs'), "exports.testing = require('hearsay/testing');");
    const program = `
      import hearsay, { createPeer } from 'hearsay';
      import { testing } from './required.cjs';
      ${libraryUser}
      for (const options of ${JSON.stringify(optionSets)})
        useLibrary({ ...hearsay, createPeer }, testing, options).then(console.log);`;
    writeFileSync(join(project, 'program.mjs'), program);
    return join(project, 'program.mjs');
  }

  test("npm shows the library's dependencies, and installs none of the commands'", async () => {
    await run('npm ls --all', project);
    const { components } = JSON.parse(
      (await run('npm sbom --sbom-format cyclonedx', project)).stdout,
    );
    expect(components.map(({ name }: { name: string }) => name).sort()).toEqual([
      '@msgpack/msgpack',
      '@types/node',
      'asn1js',
      'chardet',
      'fastest-levenshtein',
      'hearsay',
      'pure-rand',
      'pvtsutils',
      'pvutils',
      'tslib',
      'undici-types',
    ]);
  });

  test('a peer without TLS or files does not load the packages for them', async () => {
    const program = `require('hearsay').createPeer({ overlay: 'mesh' })
      .then((peer) => peer.close()).then(() => console.log(Object.keys(require.cache).join()))`;
    const { stdout } = await run(`node -e "${program}"`, project);
    expect(stdout).toContain('pure-rand');
    expect(stdout).not.toMatch(/asn1js|msgpack/);
  });

  test('the API reference has a page for every export, and the options that are flags', async () => {
    const api = join(project, 'node_modules/hearsay/docs/api');
    const pages = readdirSync(api, { recursive: true }).join();
    const names = "Object.keys({ ...require('hearsay'), ...require('hearsay/testing') }).join()";
    const { stdout } = await run(`node -p "${names}"`, project);
    for (const name of stdout.trim().split(',')) expect(pages).toContain(`.${name}.html`);
    const options = readFileSync(join(api, 'interfaces/hearsay.PeerOptions.html'), 'utf8');
    expect(options).toContain('livenessInterval');
  });

  test.each(['node', 'node --conditions module'])(
    'with source maps, %s traces an error to the installed TypeScript line',
    async (node) => {
      const program =
        "import('hearsay').then(({ createPeer }) => createPeer({ port: -1 })).catch(console.log)";
      const { stdout } = await run(`${node} --enable-source-maps -e "${program}"`, project);
      const [, file = '', line] = /\((\/.+\.ts):(\d+):\d+\)/.exec(stdout) ?? [];
      expect(file).toContain('node_modules/hearsay/packages/library/src/');
      expect(readFileSync(file, 'utf8').split('\n')[Number(line) - 1]).toContain('new ConfigError');
    },
  );

  test('Node runs a program with import and require', async () => {
    const { stdout } = await run(`node "${writeProgram(transports)}"`, project);
    expect(stdout).toBe(`${libraryResult}\n`.repeat(transports.length));
  });

  test('a program that may read only its own folder starts a peer, and gets hints', async () => {
    const knows = (flag: string) => `$(node --help | grep -ow -m1 -- ${flag})`;
    const model = `${knows('--permission')} ${knows('--experimental-permission')}`;
    const flags = `${model} ${knows('--allow-net')} "--allow-fs-read=${project}/*"`;
    const program = `const { createPeer } = require('hearsay');
      console.log(process.permission.has('fs.read', '/usr'));
      createPeer({ profile: 'lan', host: '127.0.0.1' })
        .then((peer) => peer.close())
        .then(() => createPeer({ profile: 'lan', secret: 'short' }))
        .catch(({ name }) => console.log(name));`;
    writeFileSync(join(project, 'confined.cjs'), program);
    expect((await run(`node ${flags} confined.cjs`, project)).stdout).toBe('false\nConfigError\n');
  });

  /** The library is loaded during a request, and a handler prints the context that it has. */
  async function contextOfHandler(runtime: string): Promise<string> {
    const program = `import { AsyncLocalStorage } from 'node:async_hooks';
      import { createRequire } from 'node:module';
      const storage = new AsyncLocalStorage();
      storage.run('a request', async () => {
        const { createPeer } = createRequire(import.meta.url)('hearsay');
        const peer = await createPeer({ profile: 'lan', host: '127.0.0.1', echo: true });
        peer.subscribe('t', () => console.log(storage.getStore() ?? 'none'));
        await peer.publish('x', { topic: 't' });
        console.log(storage.getStore());
        await peer.close();
      });`;
    writeFileSync(join(project, 'context.mjs'), program);
    const { stdout } = await run(`${runtime} context.mjs`, project);
    return stdout.trim().split('\n').sort().join(', ');
  }

  if (source === archive)
    describe('in other runtimes', { tags: 'platforms' }, () => {
      test.for([
        ['bun', 'bun'],
        ['deno', 'deno run -A'],
      ] as const)('in %s, only the caller has the context of its request', async (row, context) => {
        skipFor(context, whyMissing(row[0]));
        expect(await contextOfHandler(row[1])).toBe('a request, none');
      });

      test(
        'Bun 1.5 runs that program',
        async () => {
          const name = `@oven/bun-${process.platform}-${process.arch.replace('arm64', 'aarch64')}`;
          const bun = join(await installTool(name, '1.5.0'), 'bin/bun');
          const { stdout } = await run(`"${bun}" "${writeProgram(transports)}"`, project);
          expect(stdout).toBe(`${libraryResult}\n`.repeat(transports.length));
          expect(await contextOfHandler(`"${bun}"`)).toBe('a request, none');
        },
        installMs,
      );

      test("the machine's Bun runs it without TLS, and refuses TLS if it is older", async (context) => {
        skipFor(context, whyMissing('bun'));
        const runWith = (options: object) => run(`bun "${writeProgram([options])}"`, project);
        expect((await runWith({})).stdout).toBe(`${libraryResult}\n`);
        const { stdout } = await run(
          `bun -p "Bun.semver.order(Bun.version, '1.5.0') < 0"`,
          project,
        );
        if (stdout.includes('true'))
          await expect(runWith({ transport: 'tls' })).rejects.toThrow(/ConfigError.*Bun 1\.5/);
      });

      test('Deno runs that program, and refuses --ca and a forged certificate', async (context) => {
        skipFor(context, whyMissing('deno'));
        const deno = (file: string) => run(`deno run -A "${file}"`, project);
        const { stdout } = await deno(writeProgram(transports));
        expect(stdout).toBe(`${libraryResult}\n`.repeat(transports.length));
        const withCa = writeProgram([{ ca: 'ca.pem', key: 'node.key', cert: 'node.crt' }]);
        await expect(deno(withCa)).rejects.toThrow(/ConfigError.*not safe in Deno/);

        // This server knows the label of the secret, which anyone can see, but not the secret.
        const [secret, privateKey] = [newSecret(), newKey()];
        const issuer = { name: trustOfSecret(secret).label, privateKey: newKey() };
        const chain = `${issueCertificate({ name: 'hearsay', privateKey }, issuer)}`;
        const onData = vi.fn();
        const forger = createServer(contextOptions({ privateKey, chain }, []), (socket) =>
          socket.on('error', () => {}).on('data', onData),
        );
        onTestFinished(() => void forger.close());
        await once(forger.listen(0, '127.0.0.1'), 'listening');
        const connect = [`127.0.0.1:${(forger.address() as AddressInfo).port}`];
        const program = `import { createPeer } from 'hearsay';
      const peer = await createPeer(${JSON.stringify({ overlay: 'mesh', secret, connect })});
      peer.on('warning', (text) => /another secret/.test(text) && peer.close());`;
        writeFileSync(join(project, 'forged.mjs'), program);
        await deno('forged.mjs');
        expect(onData).not.toHaveBeenCalled();
      });
    });

  if (source === archive)
    test(
      'Jest runs the library without a configuration',
      async () => {
        const jest = join(await installTool('jest', '30.5.2'), 'bin/jest.js');
        const program = `${libraryUser}
      test.each(${JSON.stringify(transports)})('%#', async (options) => {
        const result = await useLibrary(require('hearsay'), require('hearsay/testing'), options);
        expect(result).toBe('${libraryResult}');
      }, 60000);`;
        writeFileSync(join(project, 'library.test.cjs'), program);
        const { stdout } = await run(`node "${jest}" --json`, project);
        expect(JSON.parse(stdout).numPassedTests).toBe(transports.length);
      },
      installMs,
    );

  test('hearsay start runs a network without a config.txt, and writes only logs/', async () => {
    const before = readdirSync(project);
    const { stdout, stderr } = await run(`npm_config_yes=false ${guideStart} --for 3s`, project);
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
        expect(stdout).toContain(`Usage: ${typed} `);
      }
    },
  );

  test('a course kit has the notices and the SBOM of the bundled packages', async () => {
    await run('node_modules/.bin/hearsay course kit', project);
    for (const file of ['dist/THIRD-PARTY-LICENSES.txt', 'dist/bundled.cdx.json']) {
      expect(readFileSync(join(project, 'kit', file), 'utf8')).toContain('winston');
    }
  });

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
    const parts = blocks.filter(({ info }) => info === 'ts part');
    expect(parts).not.toEqual([]);
    const start = "import { connectPeer, type Peer } from 'hearsay'; declare const peer: Peer;";
    for (const { line, lines } of parts)
      writeFileSync(join(project, `part-${line}.ts`), [start, ...lines].join('\n'));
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

  test('a CommonJS program compiles, and catches errors by class', async () => {
    const program = `
      import { ConfigError } from 'hearsay';
      import { createNetwork } from 'hearsay/testing';
      const starting = createNetwork().createPeer({ strikes: 0 });
      starting.catch((error) => console.log(error instanceof ConfigError));`;
    writeFileSync(join(project, 'common.cts'), program);
    const flags = '--strict --skipLibCheck --target es2022 --module node16';
    await run(`node "${tsc}" ${flags} common.cts`, project);
    // As in Jest, whose `require` cannot load ES modules.
    const { stdout } = await run('node --no-experimental-require-module common.cjs', project);
    expect(stdout).toBe('true\n');
  });

  test.each([
    ['esm', 'program.mjs'],
    ['cjs', 'program.cjs'],
  ] as const)(
    'a program that esbuild bundles as %s needs no banner and no other file',
    async (format, file) => {
      const folder = mkdtempSync(join(scratch, 'bundled-'));
      const entryPoints = [writeProgram(transports)];
      const outfile = join(folder, file);
      const { warnings } = await build({
        entryPoints,
        bundle: true,
        platform: 'node',
        format,
        outfile,
      });
      expect(warnings).toEqual([]);
      const { stdout } = await run(`node ${file}`, folder);
      expect(stdout).toBe(`${libraryResult}\n`.repeat(transports.length));
      expect(readdirSync(join(folder, 'library-logs'))).toEqual(
        transports.map(() => expect.stringMatching(/^peerlog_/)),
      );
    },
  );

  if (source === archive)
    test('the lab finds its scenarios, and draws a chart', async () => {
      await npx('lab run scenarios/gossip.yaml --adapter adapters/hearsay.yaml');
      await npx('lab study spread --quick');
      expect(readdirSync(join(project, 'studies'))).toEqual(['spread.csv', 'spread.svg']);
    });
}
