/** `hearsay map` and `peer --data-dir` as real processes, with the commands of shared-state.md. */
import { existsSync, readFileSync, writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { createInterface } from 'node:readline';
import { SERVICE_LIMITS } from '@hearsay/service/limits';
import { afterAll, beforeAll, describe, expect, test } from 'vitest';
import { real } from '../../packages/library/test/nodes.js';
import { root, scratchFolder } from '../kit/folders.js';
import { Program } from '../kit/programs.js';
import { until } from '../kit/until.js';
import { Markdown } from '../markdown.js';
import { DailySession } from './control-harness.js';

describe('the peers of the guide', () => {
  const { blocks } = new Markdown('docs/guides/shared-state.md');
  const first = blocks.findIndex(({ info }) => info === 'sh daily');
  const [setup = [], [list = ''] = [], shown = []] = blocks.slice(first).map(({ lines }) => lines);
  const session = new DailySession();
  const pathOf = (name: string) => join(session.folder, name);
  const map = (words: string, peer = 'ops') => session.run(`hearsay map ${words} --peer ${peer}`);

  async function startPeer(command: string) {
    const running = session.start(command);
    const socket = session.socketOf(Number(/600\d/.exec(command)?.[0]));
    await until(() => existsSync(socket));
    return running;
  }

  beforeAll(async () => {
    await session.begin();
    for (const line of setup) {
      if (line.endsWith(' &')) await startPeer(line.slice(0, -2));
      else expect(await session.run(line)).toMatchObject({ exit: 0, stdout: '', stderr: '' });
    }
  });
  afterAll(() => session.end());

  test('print the list that it shows, and run the handler for each change', async () => {
    const printed = async () => (await session.run(list)).stdout;
    await expect.poll(printed).toBe(`${shown.join('\n')}\n`);
    const handled = () => readFileSync(pathOf('changes.txt'), 'utf8').trim().split('\n');
    await expect
      .poll(() => handled().map((line) => JSON.parse(line).change.value))
      .toEqual([true, 'Back at 5 pm']);
  });

  test.each([
    ['-5', -5],
    ['007', '007'],
    ['1.10 --text', '1.10'],
    [`'{"a": [1.50, "12345678901234567890"]}'`, { a: [1.5, '12345678901234567890'] }],
  ])('read the value %s as %j', async (words, value) => {
    expect(JSON.parse((await map(`set values key ${words} --json`)).stdout).value).toEqual(value);
  });

  test.each([
    ['1.10', 'would become 1.1'],
    [`'{"id": 12345678901234567890}'`, 'put it in quotes'],
    ["'{a: 1}'", 'check the quotes of your shell'],
    ['1 --file config.txt', 'give one value'],
    ['--file missing', 'cannot read missing'],
  ])('refuse the value %s with the exit code 2', async (words, message) => {
    const stderr = expect.stringContaining(message);
    expect(await map(`set values key ${words}`)).toMatchObject({ exit: 2, stderr });
  });

  test('give the largest file back unchanged, and refuse a larger one', async () => {
    const bytes = Buffer.alloc(SERVICE_LIMITS.mapValueBytesMax, Buffer.of(0, 255, 10));
    writeFileSync(pathOf('in.bin'), bytes);
    await map('set files key --file - < in.bin');
    await map('get files key > out.bin');
    expect(readFileSync(pathOf('out.bin')).equals(bytes)).toBe(true);
    writeFileSync(pathOf('in.bin'), 'x', { flag: 'a' });
    expect((await map('set files key --file in.bin')).stderr).toContain('use several keys');
  });

  test('print a text as it is for a script, but no control characters in a list', async () => {
    await map(`set texts "$(printf 'a\\033[2J')" 'two words'`);
    expect((await map(`get texts "$(printf 'a\\033[2J')"`)).stdout).toBe('two words\n');
    expect((await map('list texts')).stdout).toMatch(/^KEY +VALUE\na\S+2J +"two words"\n$/);
    expect((await map('list texts')).stdout).not.toContain('\u001b');
    expect(await map('get texts missing')).toMatchObject({ exit: 1, stdout: '' });
  });

  test('watch an ephemeral entry, which only its holder can end', async () => {
    const line = 'hearsay peer --overlay mesh --port 6003 --name brief --connect 6001 --quiet';
    const brief = await startPeer(`${line} --data-dir data`);
    const watch = session.start('hearsay map watch online --peer web');
    await map('set online ann 7 --ephemeral', 'brief');
    await watch.printed(/^ann = 7 /m);
    const stderr = expect.stringContaining('delete it at that member');
    expect(await map('delete online ann', 'web')).toMatchObject({ exit: 1, stderr });
    await session.run('hearsay leave --peer brief');
    await watch.printed(/^ann is gone /m);
    // The other file in its folder belongs to a running peer.
    expect(brief.stderr).toBe('');
  });
});

/** Each value is large, so that many kills fall into a compaction of the file. */
const writer = `
  const { createPeer } = require(process.argv[1]);
  createPeer({ noSeeds: true, dataDir: process.argv[2] }).then(async (peer) => {
    const map = peer.map('m');
    for (let turn = Number(process.argv[3]); ; turn += 1) {
      await map.set('key-' + (turn % 10), { turn, padding: 'x'.repeat(60_000) });
      require('node:fs').writeSync(1, turn + '\\n');
    }
  });`;

test('a peer that is killed again and again while it writes has every confirmed change', async () => {
  const dataDir = scratchFolder();
  for (let round = 1; round <= 8; round += 1) {
    const words = ['-e', writer, join(root, 'dist/library/index.js'), dataDir, `${round * 1e6}`];
    const { child, ended } = new Program([process.execPath, ...words]);
    const confirmed: number[] = [];
    for await (const line of createInterface(child.stdout))
      if (confirmed.push(Number(line)) === 20 + 3 * round) child.kill('SIGKILL');
    expect(await ended).toBe('SIGKILL');
    const peer = await real.createPeer({ noSeeds: true, dataDir });
    for (const turn of confirmed.slice(-10)) {
      const saved = peer.map<{ turn: number }>('m').get(`key-${turn % 10}`);
      expect(saved?.turn).toBeGreaterThanOrEqual(turn);
    }
    await peer.close();
  }
});
