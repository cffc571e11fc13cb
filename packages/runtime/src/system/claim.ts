/**
 * A claim is an entry in a folder that shows whether its creator still runs. It has no content, so
 * it needs no block of the disk.
 *
 * On Linux it is a listening socket, for which the kernel answers in every container, even while
 * the creator is frozen. On other systems, and in folders without sockets, it is an open file. The
 * creator also touches it regularly, for observers that can ask neither, such as other machines.
 */
import { createHash, randomBytes } from 'node:crypto';
import { once } from 'node:events';
import { closeSync, ftruncateSync, openSync, readlinkSync, statSync, utimesSync } from 'node:fs';
import { connect, createServer } from 'node:net';
import { hostname } from 'node:os';
import { join } from 'node:path';
import { LIMITS } from '@hearsay/common/limits';
import { attempt } from '@hearsay/common/result';
import { readProc, removePath } from './files.js';
import { hasFileOpen } from './processes.js';
import { realTime } from './real-time.js';
import { system } from './system.js';

export interface Claim {
  readonly path: string;
  withdraw(): void;
}

/** A name has the scope, the process ID and a random part. */
export const claimPattern = /^(\w{16})-(\d+)-\w{16}$/;
const touchMs = LIMITS.lockSilenceMs / 6;

/** Only processes with the same scope can ask the system about each other's claims. */
function scopeOf(detail: unknown): string {
  const machine = readProc('sys/kernel/random/boot_id') || hostname();
  return createHash('sha256').update(`${machine} ${detail}`).digest('hex').slice(0, 16);
}

const socketScope = (folder: string) => scopeOf(statSync(folder).dev);
/** A process ID means the same to all processes with this scope. */
export const processScope = () => scopeOf(attempt(() => readlinkSync('/proc/self/ns/pid')));
const newName = (scope: string) => `${scope}-${process.pid}-${randomBytes(8).toString('hex')}`;

/** The path of a socket may have only about 100 bytes, and that of a folder can be longer. */
function withShortPath<T>(folder: string, name: string, use: (path: string) => T): T {
  const opened = openSync(folder, 'r');
  try {
    return use(`/proc/self/fd/${opened}/${name}`);
  } finally {
    closeSync(opened);
  }
}

function setTimes(path: string): void {
  const seconds = realTime.wallMs() / 1_000;
  utimesSync(path, seconds, seconds);
}

function socketIn(folder: string) {
  const name = newName(socketScope(folder));
  const path = join(folder, name);
  const server = createServer((socket) => socket.destroy()).on('error', () => {});
  withShortPath(folder, name, (short) => server.listen({ path: short, exclusive: true }).unref());
  const touch = () => setTimes(path);
  try {
    touch();
    if (server.listening) return { path, touch, close: () => server.close() };
  } catch {
    // The folder has no sockets, or has a fixed owner who alone may set times.
  }
  server.close();
  removePath(path);
  return undefined;
}

function fileIn(folder: string) {
  const path = join(folder, newName(processScope()));
  const file = openSync(path, 'wx');
  const touch = () => {
    // Not every file system allows the first call, and not every one sets the time in the second.
    attempt(() => setTimes(path));
    ftruncateSync(file);
  };
  return { path, touch, close: () => closeSync(file) };
}

/** Throws system errors. */
export function makeClaim(folder: string): Claim {
  const socket = system.hasProc && attempt(() => socketIn(folder));
  const { path, touch, close } = socket || fileIn(folder);
  const timer = realTime.setInterval(() => attempt(touch), touchMs).unref();
  const withdraw = () => {
    realTime.clearInterval(timer);
    close();
    attempt(() => removePath(path));
  };
  return { path, withdraw };
}

/** A creator in another scope counts as dead while it is frozen. */
export async function isClaimAlive(folder: string, name: string): Promise<boolean> {
  const [, scope, pid] = claimPattern.exec(name) ?? [];
  const path = join(folder, name);
  try {
    if (scope === processScope() && Number(pid) !== process.pid)
      return hasFileOpen(Number(pid), path);
    if (scope === socketScope(folder)) {
      const socket = withShortPath(folder, name, (short) => connect(short));
      await once(socket, 'connect');
      socket.destroy();
      return true;
    }
  } catch (error) {
    const { code } = error as NodeJS.ErrnoException;
    if (code === 'ECONNREFUSED') return false;
    // The backlog of a frozen process is full.
    if (code === 'EAGAIN') return true;
  }
  return changesWithin(path, LIMITS.lockSilenceMs);
}

/** Watches a file. Its age would prove nothing, because the clocks of machines differ. */
async function changesWithin(path: string, withinMs: number): Promise<boolean> {
  const changedAt = () => {
    // Opening a file makes a network file system drop its cached times.
    attempt(() => closeSync(openSync(path, 'r')));
    return attempt(() => statSync(path).mtimeMs);
  };
  const first = changedAt();
  const pauseMs = 50;
  for (let waitedMs = 0; waitedMs < withinMs; waitedMs += pauseMs) {
    await realTime.sleep(pauseMs);
    const latest = changedAt();
    if (latest === undefined) return false;
    if (latest !== first) return true;
  }
  return false;
}
