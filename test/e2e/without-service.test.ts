/**
 * The assignment needs nothing of packages/service.
 *
 * @module-tag alone
 */
import { readFileSync, writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { runCommand } from '@hearsay/lab/commands/run';
import { build } from 'esbuild';
import { expect, test } from 'vitest';
import { folderWith } from '../kit/folders.js';

test('a peer that is built without the service registers, gossips and reports a death', async () => {
  // The program reads its version from the folder above its own.
  const folder = folderWith({ 'package.json': '{ "version": "0.0.0" }' });
  const [program, adapter] = [join(folder, 'bin/peer.mjs'), join(folder, 'adapter.yaml')];
  const { metafile } = await build({
    entryPoints: [join(import.meta.dirname, 'peer-without-service.ts')],
    outfile: program,
    bundle: true,
    platform: 'node',
    format: 'esm',
    banner: { js: "const require = (await import('node:module')).createRequire(import.meta.url);" },
    metafile: true,
  });
  const used = Object.keys(metafile.inputs).flatMap((one) => /^packages\/\w+/.exec(one) ?? []);
  expect(new Set(used)).toEqual(new Set(['packages/common', 'packages/runtime', 'packages/peer']));

  const usual = readFileSync('adapters/hearsay.yaml', 'utf8');
  const changed = usual.replace('{submission}/packages/peer/bin/peer.js', program);
  expect(changed).not.toBe(usual);
  writeFileSync(adapter, changed);
  const flags = ['--adapter', adapter, '--submission', '.', '--runs-dir', join(folder, 'runs')];
  const scenarios = ['registration', 'gossip', 'killed-peer'].map((one) => `scenarios/${one}.yaml`);
  expect(await runCommand.run([...scenarios, ...flags])).toBe(0);
});
