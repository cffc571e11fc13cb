/**
 * Programs for the last release's library still compile strictly, and give the same results, after
 * the steps that the changelog gives for an upgrade.
 */
import { chmodSync, mkdirSync, symlinkSync, writeFileSync } from 'node:fs';
import { createRequire } from 'node:module';
import { join } from 'node:path';
import { describe, expect, test } from 'vitest';
import { copyOf, currentRelease, files, filesIn, read, root, run } from './harness.js';
import { unusedParts } from './unused-parts.js';

const tsc = createRequire(import.meta.url).resolve('typescript/bin/tsc');
const strictly =
  '--strict --exactOptionalPropertyTypes --noUncheckedIndexedAccess --verbatimModuleSyntax ' +
  '--module nodenext --target es2022 --lib es2023 --types node';

/** Without seeds, a peer has the profile `course` only if it asks for it. */
const upgraded = (program: string) =>
  program.replaceAll(
    /(?<=(?:\(|= )\{ )(?=overlay: 'mesh'|transport: 'udp', detect)/g,
    "profile: 'course', ",
  );

describe('the programs for the released library', () => {
  const library = join(files, currentRelease, 'library');
  const programs = filesIn(library).filter((path) => !path.startsWith('dist/'));

  test('use every released export, option, method, event and value', () => {
    const paths = programs.map((name) => join(library, name));
    expect(unusedParts(paths, join(library, 'dist'))).toEqual([]);
  });

  test("compile against today's declarations, and run to their end", async () => {
    const project = copyOf(currentRelease, 'keys');
    for (const name of ['first', 'second'])
      chmodSync(join(project, `${name}.public-test.key`), 0o600);
    for (const name of programs) writeFileSync(join(project, name), upgraded(read(library, name)));
    writeFileSync(join(project, 'package.json'), '{ "type": "module" }');
    mkdirSync(join(project, 'node_modules'));
    symlinkSync(root, join(project, 'node_modules/hearsay'));
    symlinkSync(join(root, 'node_modules/@types'), join(project, 'node_modules/@types'));

    await run(['node', tsc, ...strictly.split(' '), ...programs], project);
    for (const name of programs) {
      // These programs end with a loss that they do not listen for.
      const flags = /^(losses|messages)/.test(name) ? ['--disable-warning=HearsayWarning'] : [];
      const { stdout, stderr } = await run(['node', ...flags, name.replace(/ts$/, 'js')], project);
      // The library prints no failure, and a program exits by itself when its nodes are closed.
      expect({ name, stdout, stderr }).toEqual({ name, stdout: 'done', stderr: '' });
    }

    const required =
      "require('hearsay').createPeer.call && require('hearsay/testing').createNetwork.call";
    expect((await run(['node', '-p', `typeof (${required})`], project)).stdout).toBe('function');
  });
});
