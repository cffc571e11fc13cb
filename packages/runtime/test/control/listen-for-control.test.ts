import { spawnSync } from 'node:child_process';
import { once } from 'node:events';
import {
  chmodSync,
  existsSync,
  mkdirSync,
  readdirSync,
  readFileSync,
  renameSync,
  rmSync,
  statSync,
  symlinkSync,
  writeFileSync,
} from 'node:fs';
import { connect, createServer } from 'node:net';
import { join } from 'node:path';
import type { LogRecord } from '@hearsay/common/log/records';
import { afterEach, beforeEach, expect, onTestFinished, test, vi } from 'vitest';
import { scratchFolder } from '../../../../test/kit/folders.js';
import { listenForControl } from '../../src/control/listen-for-control.js';
import { searchedFolders, socketsIn } from '../../src/control/socket-files.js';

let base: string;
let folder: string;
let records: LogRecord[];
const userId = process.geteuid?.() as number;

beforeEach(() => {
  base = scratchFolder();
  records = [];
  folder = join(base, 'sockets');
  vi.stubEnv('HEARSAY_CONTROL_DIR', folder);
});

afterEach(() => {
  vi.unstubAllEnvs();
  vi.restoreAllMocks();
});

/** A socket that greets with a word. */
async function open(word = 'hello', ip = '127.0.0.1') {
  const opened = await listenForControl(
    { listen: { ip, port: 6001 } },
    {
      accept: (channel) => {
        channel.write(Buffer.from(word));
        return { received: () => {}, drained: () => {}, ended: channel.end, closed: () => {} };
      },
      record: (record) => records.push(record),
    },
  );
  if (!opened.ok) throw new Error(opened.error);
  onTestFinished(() => opened.value.close());
  return opened.value;
}

async function greetingAt(path: string): Promise<string> {
  const socket = connect(path);
  const [chunk] = await once(socket, 'data');
  socket.destroy();
  return `${chunk}`;
}

/** The sockets of a process that was killed. */
function leaveStale(ports: readonly number[]): void {
  mkdirSync(folder, { mode: 0o700, recursive: true });
  const program = `for (const port of ${JSON.stringify(ports)})
    require('net').createServer().listen('127.0.0.1_' + port + '.sock');
    process.kill(process.pid, 'SIGKILL');`;
  spawnSync(process.execPath, ['-e', program], { cwd: folder });
  expect(readdirSync(folder)).toHaveLength(ports.length);
}

function useDefaultFolders(): void {
  vi.stubEnv('HEARSAY_CONTROL_DIR', '');
  vi.stubEnv('TMPDIR', base);
  vi.stubEnv('XDG_RUNTIME_DIR', join(base, 'run'));
  folder = join(base, 'run', 'hearsay');
  mkdirSync(join(base, 'run'));
}

const untilRecorded = (count: number) => expect.poll(() => records).toHaveLength(count);

test('the socket has mode 0600 in a folder of mode 0700, whatever the umask', async () => {
  const umask = process.umask(0);
  const { path } = await open().finally(() => process.umask(umask));
  expect([path, folder].map((one) => statSync(one).mode & 0o777)).toEqual([0o600, 0o700]);
  expect(readdirSync(folder)).toEqual(['127.0.0.1_6001.sock']);
});

test('closing removes the file and disconnects the clients', async () => {
  const socket = await open();
  const client = connect(socket.path);
  await once(client, 'data');
  socket.close();
  await once(client, 'close');
  expect(readdirSync(folder)).toEqual([]);
});

test('peers with one port on different IPs each have a socket', async () => {
  const ips = ['127.0.0.1', '127.0.0.2', '::1'];
  await Promise.all(ips.map((ip) => open(ip, ip)));
  const files = socketsIn(folder);
  expect(files.map(({ listen }) => listen.ip).sort()).toEqual(ips);
  for (const { path, listen } of files) expect(await greetingAt(path)).toBe(listen.ip);
});

test('the socket of a live peer is never taken', async () => {
  const { path } = await open('first');
  await expect(open('second')).rejects.toThrow(`${path} is in use`);
  expect(await greetingAt(path)).toBe('first');
});

test('a file that is not a socket is never replaced', async () => {
  mkdirSync(folder, { mode: 0o700 });
  const path = join(folder, '127.0.0.1_6001.sock');
  writeFileSync(path, 'notes');
  await expect(open()).rejects.toThrow('is in use');
  expect(readFileSync(path, 'utf8')).toBe('notes');
});

test('in a default folder, a new peer removes stale sockets, but no live one', async () => {
  useDefaultFolders();
  leaveStale([6001, 6002, 6003]);
  const sockets = [await open('new'), await open('other', '127.0.0.2')];
  await expect.poll(() => readdirSync(folder)).toHaveLength(2);
  expect(await Promise.all(sockets.map(({ path }) => greetingAt(path)))).toEqual(['new', 'other']);
});

test('a folder that others can enter, replace or own is refused', async () => {
  mkdirSync(folder);
  chmodSync(folder, 0o750);
  await expect(open()).rejects.toThrow(/open to other users .* set HEARSAY_CONTROL_DIR/);
  chmodSync(folder, 0o700);
  symlinkSync(folder, join(base, 'link'));
  vi.stubEnv('HEARSAY_CONTROL_DIR', join(base, 'link'));
  await expect(open()).rejects.toThrow('is a file or a link');
  vi.stubEnv('HEARSAY_CONTROL_DIR', folder);
  vi.spyOn(process as { geteuid(): number }, 'geteuid').mockReturnValue(userId + 1);
  await expect(open()).rejects.toThrow('belongs to another user');
  expect(readdirSync(folder)).toEqual([]);
});

test('a path that is too long for a socket is refused, not cut off', async () => {
  vi.stubEnv('HEARSAY_CONTROL_DIR', join(base, 'x'.repeat(100)));
  await expect(open()).rejects.toThrow(/has over 10\d bytes/);
  expect(readdirSync(base)).toEqual([]);
});

test('XDG_RUNTIME_DIR comes first, then the temporary folder; commands search both', async () => {
  vi.stubEnv('HEARSAY_CONTROL_DIR', '');
  vi.stubEnv('TMPDIR', base);
  vi.stubEnv('XDG_RUNTIME_DIR', base);
  const folders = [join(base, 'hearsay'), join(base, `hearsay-${userId}`)];
  expect(searchedFolders().slice(0, 2)).toEqual(folders);
  await open();
  expect(folders.map((one) => existsSync(one))).toEqual([true, false]);
  vi.stubEnv('XDG_RUNTIME_DIR', join(base, 'missing'));
  expect((await open()).path).toBe(join(folders[1] as string, '127.0.0.1_6001.sock'));
  vi.stubEnv('XDG_RUNTIME_DIR', undefined);
  expect(searchedFolders(), 'under cron').toContain(`/run/user/${userId}/hearsay`);
});

test('in a chosen folder, a new peer replaces its stale socket and touches no other', async () => {
  leaveStale([6001, 6002]);
  const { path } = await open('new');
  // This is noticed after the removal of stale sockets.
  rmSync(path);
  await untilRecorded(2);
  expect(await greetingAt(path)).toBe('new');
  expect(readdirSync(folder)).toEqual(['127.0.0.1_6001.sock', '127.0.0.1_6002.sock']);
});

test.runIf(process.platform === 'linux')('systemd-tmpfiles can see that it is live', async () => {
  const { path } = await open();
  expect(readFileSync('/proc/net/unix', 'utf8')).toContain(` ${path}\n`);
});

test.each<[string, string, (path: string) => void]>([
  ['folder', 'removed', () => rmSync(folder, { recursive: true })],
  ['file', 'removed', (path) => rmSync(path)],
  [
    'file',
    'replaced',
    (path) => {
      rmSync(path);
      leaveStale([6001]);
    },
  ],
])('after its %s was %s, a peer listens again and keeps its clients', async (_, how, damage) => {
  const socket = await open();
  const { path } = socket;
  const client = connect(path);
  await once(client, 'data');
  damage(path);
  await untilRecorded(2);
  expect(records).toEqual([
    { event: 'control-lost', path, reason: `the file was ${how}` },
    { event: 'control-reopened', path },
  ]);
  expect([await greetingAt(path), client.closed]).toEqual(['hello', false]);
  socket.close();
  await once(client, 'close');
  expect(readdirSync(folder)).toEqual([]);
});

test('without its runtime folder, a peer moves to the temporary one', async () => {
  useDefaultFolders();
  const socket = await open();
  rmSync(join(base, 'run'), { recursive: true });
  await untilRecorded(2);
  expect(socket.path).toBe(join(base, `hearsay-${userId}`, '127.0.0.1_6001.sock'));
  expect(await greetingAt(socket.path)).toBe('hello');
});

test('a live socket that has replaced its own stays, and the peer waits for its end', async () => {
  const { path } = await open();
  const other = createServer((client) => client.on('error', () => {}).end('other'));
  onTestFinished(() => void other.close());
  await once(other.listen(join(folder, 'other')), 'listening');
  renameSync(join(folder, 'other'), path);
  await untilRecorded(2);
  expect(records[1]).toMatchObject({ reason: expect.stringMatching(/is in use.*keeps trying/) });
  // The next attempt fails alike, and is not logged again.
  await once(other, 'connection');
  expect(await greetingAt(path)).toBe('other');
  other.close();
  await untilRecorded(3);
  expect([records[2]?.event, await greetingAt(path)]).toEqual(['control-reopened', 'hello']);
});
