/** What users and machines do to the data folder of a peer or a seed, seen through the library. */
import { readdirSync, readFileSync, rmSync, writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { createNetwork } from '@hearsay/library/testing/index';
import { describe, expect, test } from 'vitest';
import { real } from '../../packages/library/test/nodes.js';
import { root, scratchFolder } from '../kit/folders.js';
import { skipFor } from '../kit/missing-tools.js';
import { freePort } from '../kit/ports.js';
import { Program } from '../kit/programs.js';
import { whyNoHosts } from './hosts.js';

/** Runs a node that saves these numbers: a peer as keys, and a seed as the ports of its peers. */
async function run(prefix: string, dataDir: string, port: number, added: number[] = []) {
  const network = createNetwork();
  const warnings: string[] = [];
  try {
    const node = await (prefix === 'seed'
      ? network.createSeed({ dataDir, port })
      : network.createPeer({ dataDir, port, noSeeds: true }));
    const text = readFileSync(join(dataDir, `${prefix}${port ? `_${port}` : ''}.txt`), 'utf8');
    const found = 'map' in node ? [...node.map('m').keys()] : text.match(/\d+(?= hearsay)/g);
    for (const number of added)
      await ('map' in node
        ? node.map('m').set(`${number}`, 1)
        : network.createPeer({ port: number }));
    await network.run('1s');
    // A program may add its listener long after the start.
    (node as NodeJS.EventEmitter).on('warning', (warning) => warnings.push(warning));
    await network.run('1ms');
    await node.close();
    return { found: (found ?? []).map(Number).sort(), warnings };
  } finally {
    await network.close();
  }
}

describe.each(['maps', 'seed'])('the %s file', (prefix) => {
  const saved = [6001, 6002];
  const name = `${prefix}_7000.txt`;

  async function prepare() {
    const folder = scratchFolder();
    await run(prefix, folder, 7000, saved);
    return { folder, text: readFileSync(join(folder, name), 'utf8') };
  }

  test.each<[string, (text: string, at: number) => string]>([
    ['is cut off', (text, at) => text.slice(0, at)],
    ['ends in zeros', (text, at) => text.slice(0, at).padEnd(text.length, '\0')],
    ['has a changed byte', (text, at) => `${text.slice(0, at)}3${text.slice(at + 1)}`],
    ['lacks a part', (text, at) => text.slice(0, at) + text.slice(at).replace(/.*\n/, '')],
  ])('that %s at any place is read whole, or is reported and kept', async (_, spoil) => {
    const { text } = await prepare();
    // The places are every fifth byte, and both sides of each line end.
    for (
      let at = 0;
      at < text.length;
      at += text[at] === '\n' ? 1 : Math.min(5, text.indexOf('\n', at) - at)
    ) {
      const [folder, damaged] = [scratchFolder(), spoil(text, at)];
      writeFileSync(join(folder, name), damaged);
      for (const start of ['first', 'second']) {
        const result = await run(prefix, folder, 7000).catch((error) => error);
        if (`${result.found}` === `${saved}`) break;
        const isReported = result.code === 'INVALID_FILE' || result.warnings.length > 0;
        expect(isReported, `the ${start} start with ${damaged}`).toBe(true);
        const texts = readdirSync(folder).map((one) => readFileSync(join(folder, one), 'utf8'));
        expect(texts).toContain(damaged);
      }
    }
  });

  test.each<[string, (text: string) => string | Buffer]>([
    ['a byte order mark and CRLF', (text) => `\ufeff${text.replaceAll('\n', '\r\n')}`],
    ['UTF-16', (text) => Buffer.from(`\ufeff${text}`, 'utf16le')],
    ['spaces, blank lines and no last line end', (text) => text.replaceAll('\n', ' \n\n').trim()],
  ])('saved with %s is read without a warning', async (_, save) => {
    const { folder, text } = await prepare();
    writeFileSync(join(folder, name), save(text));
    expect(await run(prefix, folder, 7000)).toEqual({ found: saved, warnings: [] });
  });

  test('follows a node to its new port, and stays as it is', async () => {
    const { folder, text } = await prepare();
    const warnings = [expect.stringContaining(name)];
    expect(await run(prefix, folder, 7001)).toEqual({ found: saved, warnings });
    expect(readFileSync(join(folder, name), 'utf8')).toBe(text);
  });

  test('is named at each start if it is not clear which file a new port continues', async () => {
    const [{ folder }, other] = [await prepare(), scratchFolder()];
    await run(prefix, other, 7001, [6003]);
    const otherName = `${prefix}_7001.txt`;
    writeFileSync(join(folder, otherName), readFileSync(join(other, otherName)));
    const warnings = expect.arrayContaining(
      [name, otherName].map((one) => expect.stringContaining(one)),
    );
    for (const _ of [1, 2])
      expect(await run(prefix, folder, 7002)).toEqual({ found: [], warnings });
  });
});

test('maps follow a peer from a fixed port to a free one and on, and outdated ones are reported', async () => {
  const folder = scratchFolder();
  await run('maps', folder, 6999);
  expect((await run('maps', folder, 7000, [1])).warnings).toEqual([]);
  await run('maps', folder, 0, [2]);
  expect((await run('maps', folder, 7001)).found).toEqual([1, 2]);
  expect(await run('maps', folder, 7001)).toEqual({ found: [1, 2], warnings: [] });
  rmSync(join(folder, 'maps.txt'));
  expect((await run('maps', folder, 7000)).warnings).toEqual([expect.stringContaining('7001')]);
});

test('a seed keeps its fingerprint, and does not take that of another seed of its list', async () => {
  const [dataDir, one, other] = [scratchFolder(), await freePort(), await freePort()];
  const seeds = [one, other].map((port) => `127.0.0.1:${port}`);
  const fingerprintAt = async (port: number) => {
    const seed = await real.createSeed({ port, seeds, dataDir, transport: 'tls' });
    await seed.close();
    return seed.fingerprint;
  };
  const first = await fingerprintAt(one);
  expect(await fingerprintAt(other)).not.toBe(first);
  expect(await fingerprintAt(one)).toBe(first);
});

test('a blocked peer in another container keeps its file until it is killed', async (context) => {
  skipFor(context, whyNoHosts());
  const options = { noSeeds: true, dataDir: scratchFolder() };
  const program = `require('hearsay').createPeer(${JSON.stringify(options)}).then(async (peer) => {
      await peer.map('m').set('key', 1);
      fs.writeSync(1, 'saved');
      Atomics.wait(new Int32Array(new SharedArrayBuffer(4)), 0, 0);
    })`;
  const words = ['-pf', '--kill-child', '--mount-proc', process.execPath, '-e', program];
  const other = new Program(['unshare', ...words], { cwd: root });
  await other.printed();
  await expect(real.createPeer(options)).rejects.toMatchObject({ code: 'INVALID_FILE' });
  await other.end('SIGKILL');
  expect((await real.createPeer(options)).map('m').get('key')).toBe(1);
});
