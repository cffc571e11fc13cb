// Uses the installed package as a user does, on any system. run.js starts it in such a project.
import assert from 'node:assert/strict';
import { spawn } from 'node:child_process';
import { randomBytes } from 'node:crypto';
import { once } from 'node:events';
import { existsSync, mkdirSync, readdirSync, readFileSync, writeFileSync } from 'node:fs';
import { afterEach, test } from 'node:test';
import { setTimeout as elapsed } from 'node:timers/promises';

const isWindows = process.platform === 'win32';
const read = (path) => (existsSync(path) ? readFileSync(path, 'utf8') : '');
const programs = [];

function node(...words) {
  const child = spawn(process.execPath, words);
  const program = { child, printed: '', closed: once(child, 'close') };
  for (const stream of [child.stdout, child.stderr]) {
    stream.on('data', (text) => {
      program.printed += text;
    });
  }
  programs.push(program);
  return program;
}

function hearsay(line, ...more) {
  return node('node_modules/hearsay/packages/lab/bin/hearsay.js', ...line.split(' '), ...more);
}

async function outputOf(program) {
  const [code] = await program.closed;
  assert.equal(code, 0, program.printed);
  return program.printed;
}

async function until(condition) {
  const deadlineMs = performance.now() + 60_000;
  while (!condition()) {
    const printed = programs.map((program) => program.printed.slice(-2_000)).join('\n');
    assert.ok(performance.now() < deadlineMs, `still waiting for ${condition}\n${printed}`);
    await elapsed(100);
  }
}

async function kill({ child, closed }) {
  child.kill('SIGKILL');
  await closed;
}

afterEach(() => Promise.all(programs.splice(0).map(kill)));

test('a network removes a killed peer, and all other nodes log that they have stopped', async () => {
  const printed = await outputOf(hearsay('start --for 10s --kill-one --log-dir network'));
  assert.match(printed, / killed: reported after .+,\s+removed at (\d) of \1 seeds/);
  assert.doesNotMatch(printed, /was removed or moved/);
  const [, killedPort] = /:(\d+) killed: /.exec(printed);
  const logs = readdirSync('network').filter((name) => name.includes('log_'));
  const cutShort = logs.filter(
    (log) => !read(`network/${log}`).includes(' stopped reason=SIGTERM'),
  );
  assert.deepEqual(cutShort, [`peerlog_${killedPort}.txt`]);
});

test('a seed saves a new peer after it has compacted its data file, and lists it after a kill', async () => {
  const file = 'data/seed_5011.txt';
  const gone = Array.from({ length: 520 }, (_, n) => `peer 127.0.0.1:${2_100 + n} hearsay\n`);
  mkdirSync('data');
  writeFileSync(file, `# Hearsay seed data, format 1\n${gone.join('')}`);
  writeFileSync('seeds.txt', '127.0.0.1:5011\n');
  const startSeed = () => hearsay('seed --config seeds.txt --data-dir data');
  const seed = startSeed();
  // The seed appends a line for each peer that does not answer. Only a compaction removes lines.
  await until(() => read(file).split('\n').length < 100);
  const peer = hearsay('peer --config seeds.txt --port 6011');
  await until(() => peer.printed.includes('majority-reached'));
  assert.match(read(file), /^peer 127.0.0.1:6011 hearsay$/m);
  await kill(seed);
  const restarted = startSeed();
  await until(() => restarted.printed.includes('listed peer=127.0.0.1:6011'));
});

test("the library's example delivers its message", async () => {
  const guide = read('node_modules/hearsay/docs/guides/library.md');
  for (const [, name, code] of guide.matchAll(/```js (\w+\.mjs)\n(.*?)```/gs))
    writeFileSync(name, code);
  const shop = node('shop.mjs');
  await until(() => shop.printed.includes('peer-started'));
  assert.equal(await outputOf(node('customer.mjs')), '2 sold\n');
});

test('a handler gets a message as text, whatever it would mean to a shell', async () => {
  const text = 'a" & echo x > broken & "b %OS% !OS! ^ | $(echo c) ü';
  const variable = isWindows ? '"%HEARSAY_MESSAGE_TEXT%"' : '"$HEARSAY_MESSAGE_TEXT"';
  writeFileSync('save.cjs', "require('fs').appendFileSync('saved', process.argv[2] + '\\n');");
  const handlers = [`node save.cjs ${variable}`, `echo ${variable} >> echoed`];
  const flags = handlers.flatMap((command) => ['--on', `message=${command}`]);
  hearsay('peer --overlay mesh --port 6012', ...flags);
  const log = () => read('logs/peerlog_6012.txt');
  await until(() => log().includes('peer-started'));
  const sender = hearsay('peer --overlay mesh --port 6013 --connect 6012');
  await until(() => sender.printed.includes(' neighbor '));
  for (const one of [text, 'plain words']) await outputOf(hearsay('publish --peer 6013', one));
  await until(() => log().match(/handler-(ended|failed)/g)?.length === 4);
  assert.equal(read('saved'), `${text}\nplain words\n`);
  assert.match(read('echoed'), /plain words/);
  assert.equal(existsSync('broken'), false);
  assert.equal(/handler-failed .*cmd does not get HEARSAY_MESSAGE_TEXT/.test(log()), isWindows);
});

test('a peer saves a change after it has compacted its maps, and has it after a kill', async () => {
  const startPeer = async () => {
    const peer = hearsay('peer --overlay mesh --port 6015 --data-dir maps');
    await until(() => peer.printed.includes('peer-started'));
    return peer;
  };
  const peer = await startPeer();
  writeFileSync(
    'fill.mjs',
    `import { createPeer } from 'hearsay';
    const peer = await createPeer({ overlay: 'mesh', connect: [6015] });
    await peer.map('m').ready();
    for (let turn = 0; turn < 30; turn += 1) await peer.map('m').set('large', 'x'.repeat(50_000));
    await peer.close();`,
  );
  await outputOf(node('fill.mjs'));
  await outputOf(hearsay('map set m größe {"a":"ü"} --peer 6015'));
  await kill(peer);
  assert.ok(read('maps/maps_6015.txt').length < 1_000_000);
  await startPeer();
  assert.equal(await outputOf(hearsay('map get m größe --peer 6015')), '{"a":"ü"}\n');
  assert.match(await outputOf(hearsay('map list --peer 6015')), /^m +2$/m);
});

test('a shared file arrives whole', async () => {
  const content = randomBytes(100_000).toString('hex');
  mkdirSync('shared');
  writeFileSync('shared/notes.txt', content);
  const provider = hearsay('peer --no-seeds --port 6014 --share shared');
  await until(() => provider.printed.includes('peer-started'));
  await outputOf(hearsay('peer get notes.txt --connect 6014'));
  assert.equal(read('notes.txt'), content);
});

test('the lab plays a scenario, and names one that this system cannot play as skipped', async () => {
  const scenarios = 'scenarios/killed-peer.yaml scenarios/stopped-peer.yaml';
  const printed = await outputOf(hearsay(`lab run ${scenarios}`));
  assert.match(printed, /^PASS {2}killed-peer/m);
  assert.match(printed, isWindows ? /^SKIP {2}stopped-peer/m : /^PASS {2}stopped-peer/m);
});

test("a course's starter passes stage 1, and shows what stage 2 is missing", async () => {
  await outputOf(hearsay('course init mine --language javascript'));
  // Wine cannot link to a folder, so the grader must copy this library.
  mkdirSync('mine/node_modules/tiny', { recursive: true });
  writeFileSync('mine/node_modules/tiny/index.js', '');
  writeFileSync('mine/seed.mjs', "import 'tiny';\n", { flag: 'a' });
  const tester = hearsay('course test mine --rng 1');
  assert.deepEqual(await tester.closed, [1, null], tester.printed);
  assert.match(tester.printed, /^✓ 1 .*\n✗ 2 (.*\n)+.*← missing/);
});
