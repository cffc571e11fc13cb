/** The commands that talk to a running peer, with real processes. */
import { once } from 'node:events';
import { existsSync, readdirSync, readFileSync, writeFileSync } from 'node:fs';
import { connect } from 'node:net';
import { join } from 'node:path';
import { LIMITS } from '@hearsay/common/limits';
import { beforeEach, expect, test } from 'vitest';
import { DailySession } from './control-harness.js';

let session: DailySession;

beforeEach(() => {
  session = new DailySession();
  return session.begin();
});

/** The first peer is at 6001, and the others join it. */
async function startPeer(port: number, flags = '') {
  const join = port === 6001 ? '--no-seeds' : '--connect 6001';
  const peer = session.start(
    `echo $$ > ${port}.pid; exec hearsay peer --port ${port} ${join} --gossip-interval off ${flags}`,
  );
  await peer.printed(port === 6001 ? / peer-started / : / neighbor /);
  await expect.poll(() => existsSync(session.socketOf(port))).toBe(true);
  return peer;
}

async function startMonitor(flags: string) {
  const monitor = session.start(`exec hearsay monitor ${flags}`);
  await expect.poll(() => monitor.stderr).toContain('watching');
  return monitor;
}

/** Runs a command, and checks its exit code and a part of its output. */
async function expectRun(command: string, code: number, part = ''): Promise<string> {
  const { exit, stdout, stderr, transcript } = await session.run(command);
  expect(exit, transcript).toBe(code);
  expect(stdout + stderr).toContain(session.localize(part));
  return stdout;
}

const signal = (name: string, port: number) => expectRun(`kill -${name} $(cat ${port}.pid)`, 0);
const jsonLines = (text: string) => (text.match(/.+\n/g) ?? []).map((line) => JSON.parse(line));

test('a command finds the only peer, or one of several by port, address or name', async () => {
  await expectRun('hearsay tag', 3, 'no peer of this user runs here');
  await startPeer(6001, '--name one --tag n=1');
  await expectRun('hearsay tag', 0, 'n=1');
  await startPeer(6002, '--name two --tag n=2');
  for (const peer of ['6002', '127.0.0.1:6002', 'two']) {
    await expectRun(`hearsay tag --peer ${peer}`, 0, 'n=2');
  }
  await expectRun('hearsay leave', 2, '127.0.0.1:6002 (two)');
  await expectRun('hearsay tag --peer three', 3, 'no peer matches three');
  await signal('STOP', 6001);
  await expectRun('hearsay tag --peer two --timeout 1h', 0, 'n=2');
  await signal('KILL', 6001);
  await expect.poll(async () => (await session.run('hearsay tag')).stdout).toBe('n=2\n');
  expect(existsSync(session.socketOf(6001)), 'the stale file').toBe(false);
});

test('a peer removes its socket at the end, and runs on without a usable folder', async () => {
  await (await startPeer(6001)).interrupt();
  expect(readdirSync(session.sockets)).toEqual([]);
  const start = 'chmod 755 sockets; exec hearsay peer --no-seeds';
  const [off, on] = [session.start(`${start} --control off`), session.start(start)];
  await expect.poll(() => on.stderr).toMatch(/^peer: no control socket, since .* open/);
  await off.printed(/ peer-started /);
  await expectRun('hearsay members', 3, 'is open to other users');
  expect([await on.interrupt(), await off.interrupt(), off.stderr]).toEqual([0, 0, '']);
});

test('the table of members counts two columns for a wide character', async () => {
  await startPeer(6001, '--name 東京サーバー');
  const [header = '', row = ''] = (await expectRun('LC_ALL=C.UTF-8 hearsay members', 0)).split(
    '\n',
  );
  // Its six characters take twelve columns, so the next cell comes six characters earlier.
  expect(row.indexOf('127.0.0.1')).toBe(header.indexOf('ADDRESS') - 6);
});

test('a tag that changes while running shows in the members of another peer', async () => {
  await startPeer(6001);
  await startPeer(6002, '--name two --tag role=web --tag old=1');
  await expectRun('hearsay tag --peer two role=db --delete old --json', 0, '{"role":"db"}');
  const listed = async () =>
    jsonLines((await session.run('hearsay members --peer 6001 --tag role=db --json')).stdout);
  await expect.poll(listed).toMatchObject([{ name: 'two', status: 'alive' }]);
  await expectRun('hearsay members --peer 6001 --status dead', 1, 'no member matches');
  await expectRun(`hearsay tag --peer two a=${'x'.repeat(10_000)}`, 2, '10000 bytes');
  await expectRun('hearsay leave --peer two', 0, 'two has left');
  await expectRun('hearsay members --status left --status dead', 0, 'role=db');
});

test.runIf(process.platform === 'linux')('the table fits a narrow terminal', async () => {
  await startPeer(6001, `--name one --tag notes=${'x'.repeat(200)}`);
  const table = await expectRun(`script -qec 'stty cols 40; hearsay members' /dev/null`, 0);
  expect(table).toMatch(/^NAME +ADDRESS +STATUS +TAGS\r\none +\S+ +alive +notes=x+…\r\n$/);
  expect(table.split('\r\n').filter((line) => line.length > 40)).toEqual([]);
  await expectRun('hearsay members', 0, 'x'.repeat(200));
});

test('files in any encoding, standard input and 16 MiB arrive unchanged', async () => {
  const text = 'Grüße\r\n';
  const contents = [
    Buffer.from(`\ufeff${text}`),
    Buffer.from(text, 'latin1'),
    Buffer.from(`\ufeff${text}`, 'utf16le'),
    Buffer.alloc(LIMITS.largeMessageBytesMax, Buffer.from([0, 255, 10])),
  ];
  await startPeer(6001);
  await startPeer(6002, '--topic files');
  const monitor = await startMonitor('--peer 6002 --topic files --json');
  await expectRun('hearsay publish --peer 6001 "on no topic"', 0, 'sent to 1 neighbor');
  for (const [index, content] of contents.entries()) {
    writeFileSync(join(session.folder, 'file'), content);
    const source = index === 1 ? '- < file' : '--file file';
    await expectRun(`hearsay publish --peer 6001 --topic files ${source}`, 0, 'to 1 of 1 peer');
  }
  await expect.poll(() => monitor.stdout.split('\n').length).toBe(5);
  const arrived = jsonLines(monitor.stdout).map(({ message: { text, base64 } }) =>
    base64 === undefined ? Buffer.from(text) : Buffer.from(base64, 'base64'),
  );
  expect(contents.map((one, index) => one.equals(arrived[index] as Buffer))).not.toContain(false);
  expect(await monitor.interrupt()).toBe(0);
});

test('publish says why a message reaches no other peer', async () => {
  await startPeer(6001);
  await expectRun('hearsay publish hello', 1, 'no neighbor');
  await expectRun('hearsay publish --file /dev/zero', 2, '16 MB');
  await expectRun('hearsay publish --file missing', 2, 'cannot read missing: it does not exist');
  await expectRun('hearsay publish', 2, 'give one message');
  await startPeer(6002, '--name small --topic news,size=10');
  const publish = 'hearsay publish --peer 6001';
  await expectRun(`${publish} --topic nwes hello`, 1, 'no other live member subscribes to nwes');
  await expectRun(`${publish} --topic news "hello, world"`, 2, 'set by small');
  await expectRun(`HEARSAY_TOPIC=news ${publish} "hello, world"`, 0, 'sent to 1 neighbor');
  await expectRun('hearsay monitor --peer 6001 --topic news', 2, 'does not subscribe to news');
  await signal('STOP', 6002);
  await expectRun(`echo hello | ${publish} --for 1s -`, 1, 'small lacks it: silent');
});

test('ask names the members that answered, failed, have no handler or are silent', async () => {
  await startPeer(6001, `--name good --on query:x="printf 'a\\033[2J\\nb\\n'"`);
  await startPeer(6002, `--name bad --on query='exit 7'`);
  await startPeer(6003, '--name plain');
  const ask = 'hearsay ask x --peer 6001';
  const lines = jsonLines(await expectRun(`${ask} --for 1m --json`, 1));
  const summary = { answered: [{ name: 'good' }], noHandler: [{ name: 'plain' }], silent: [] };
  expect(lines.map(({ type }) => type)).toEqual(['answer', 'answer', 'answer', 'summary']);
  expect(lines[3]).toMatchObject({ ...summary, failed: [{ name: 'bad' }] });
  const answer = await expectRun(`${ask} --for 1m`, 1, 'failed: bad (exit code 7)');
  expect(answer).toBe('good: a\\u{1b}[2J\ngood: b\n');
  await expectRun(`${ask} --tag role=none`, 1, 'no live member has these tags');
  await signal('STOP', 6003);
  // The peer is not silent: it answers pings while the query waits.
  await expectRun(`${ask} --for 5s --timeout 3s`, 1, 'silent: plain');
});

test('ask --one gives the request to a single member that can answer it', async () => {
  await startPeer(6001, '--name idle --tag role=worker');
  const handler = `--on query='echo "$HEARSAY_PEER_NAME" >> runs; echo done'`;
  for (const port of [6002, 6003])
    await startPeer(port, `--name w${port} --tag role=worker ${handler}`);
  const ask = 'hearsay ask job --peer 6001 --one --for 1m --tag role=none';
  expect(await expectRun(`${ask} --tag role=worker`, 0)).toMatch(/^w\d+: done\n$/);
  expect(readFileSync(join(session.folder, 'runs'), 'utf8')).toMatch(/^w\d+\n$/);
  await expectRun(ask, 1, 'no live member has these tags');
});

test('a command times out at a peer that is stopped, before or during its request', async () => {
  const peer = await startPeer(6001, `--on query='sleep 20'`);
  const asking = session.start('hearsay ask x --for 5m --timeout 3s');
  await peer.printed(/ query-received /);
  await signal('STOP', 6001);
  await expectRun(
    'hearsay members --timeout 200ms',
    3,
    '127.0.0.1:6001 has not answered for 200ms',
  );
  expect([await asking.untilExit(), asking.stderr]).toEqual([
    4,
    expect.stringMatching(/sent, but not confirmed: .* has not answered for 3s/),
  ]);
  await signal('CONT', 6001);
  await expectRun('hearsay leave', 0, 'has left');
});

test('a message that was not sent never goes out, and an unconfirmed one may', async () => {
  const peer = await startPeer(6001);
  const other = await startPeer(6002);
  const publish = 'hearsay publish --peer 6001 --json --timeout';
  await signal('STOP', 6001);
  expect(await expectRun(`${publish} 200ms early`, 3, 'publish: not sent: ')).toBe('');
  await signal('CONT', 6001);
  await expectRun(`${publish} 1m first`, 0);
  await other.printed(/first/);
  expect(peer.stdout + other.stdout).not.toContain('early');
  await expectRun('hearsay members --peer 6001', 0, '127.0.0.1:6002');
  // A large message waits for the receipt of the stopped recipient.
  await signal('STOP', 6002);
  const waiting = session.start(`echo late | ${publish} 1m -`);
  await peer.printed(/ published /);
  await signal('KILL', 6001);
  expect(await waiting.untilExit()).toBe(4);
  expect(waiting.stderr).toContain('publish: sent, but not confirmed: ');
  await signal('CONT', 6002);
});

test('several values for one tag are alternatives in a filter, and a warning otherwise', async () => {
  const on = `--on query='echo here'`;
  const web = await startPeer(6001, `--name web --tag role=x --tag role=web --tag dc=eu ${on}`);
  await startPeer(6002, `--name db --tag role=db --tag dc=us ${on}`);
  await startPeer(6003, `--name cache --tag role=cache --tag dc=eu ${on}`);
  expect(web.stderr).toContain('role=web replaces role=x');
  const namesOf = async (words: string) =>
    jsonLines(
      await expectRun(`hearsay ${words} --tag role=web --tag role=db --json --peer 6001`, 0),
    )
      .flatMap(({ name }) => name ?? [])
      .sort();
  for (const command of ['members', 'ask x --for 1m']) {
    expect(await namesOf(command)).toEqual(['db', 'web']);
    expect(await namesOf(`${command} --tag dc=eu --tag role=web`)).toEqual(['web']);
  }
  await expectRun('hearsay tag --peer 6001 --delete a a=1', 0, 'a=1 replaces --delete a');
  const many = [...'abcdef'].map((key) => `--tag ${key}=1 --tag ${key}=2`).join(' ');
  await expectRun(`hearsay ask x ${many}`, 2, 'over 32 combinations');
  await expectRun('hearsay membrs --peer 6001', 2, "unknown command 'membrs'");
});

test('a full socket refuses a command with the reason, until a client has gone', async () => {
  const peer = await startPeer(6001);
  const clients = Array.from({ length: 64 }, () => connect(session.socketOf(6001)));
  await Promise.all(clients.map((client) => once(client, 'data')));
  await expectRun('hearsay members', 3, 'the control socket has 64 clients');
  await peer.printed(/ control-closed reason=.*64 clients/);
  for (const client of clients) client.destroy();
  await expectRun('hearsay members', 0, 'alive');
});

test('a monitor that is not read is disconnected, and the peer goes on', async () => {
  await startPeer(6001);
  const monitor = session.start('hearsay monitor --json | sleep 300');
  await expect.poll(() => monitor.stderr).toContain('watching');
  writeFileSync(join(session.folder, 'file'), Buffer.alloc(LIMITS.largeMessageBytesMax));
  const log = join(session.folder, session.localize('logs/peerlog_6001.txt'));
  const publish = async () => {
    await expectRun('hearsay publish --file file', 1, 'no neighbor');
    return readFileSync(log, 'utf8');
  };
  await expect.poll(publish).toMatch(/ control-closed reason="the client has stopped reading"/);
  await expectRun('hearsay members', 0, 'alive');
});

test('a monitor escapes control characters, and ends with its pipe or its peer', async () => {
  await startPeer(6001, '--topic t --topic u');
  const [text, json] = [await startMonitor(''), await startMonitor('--json --topic t --topic u')];
  const piped = session.start('{ hearsay monitor; echo "exit $?" >&2; } | true');
  await expect.poll(() => piped.stderr).toContain('watching');
  await session.run(`hearsay publish --topic t "$(printf '\\033[2J\\302\\233')"`);
  await text.printed(/ message on t from \S+: \\u\{1b\}\[2J\\u\{9b\}$/m);
  await json.printed(/"text":"\\u001b\[2J\\u009b"/);
  await piped.untilExit();
  expect(piped.stderr).toMatch(/ends it\nexit 0\n$/);
  await expectRun('hearsay leave', 0);
  expect(await text.untilExit()).toBe(3);
});
