/**
 * Opens a peer's control socket, and passes its connections to the pure sessions. If the file is
 * lost, as when the runtime folder is removed at logout, it listens again.
 */
import { once } from 'node:events';
import { chmodSync, mkdirSync, renameSync } from 'node:fs';
import { createServer, type Server, type Socket } from 'node:net';
import { dirname } from 'node:path';
import { BoundedMap } from '@hearsay/common/bounded-map';
import type { LogRecord } from '@hearsay/common/log/records';
import type { ControlChannel, ControlListener } from '@hearsay/common/node/control-channel';
import { attempt, failure, type Result, success } from '@hearsay/common/result';
import { errorCodeOf } from '../files/system-error.js';
import { realTime, type Timer } from '../system/real-time.js';
import { system } from '../system/system.js';
import {
  folderProblem,
  folderVariable,
  identityOf,
  peerFolders,
  removeIfStale,
  type SocketName,
  socketPath,
  socketsIn,
} from './socket-files.js';

export interface ControlSocket {
  readonly path: string;
  /** Removes the file and disconnects all clients. */
  close(): void;
}

interface SocketOwner {
  accept(channel: ControlChannel): ControlListener;
  record(record: LogRecord): void;
}

/** A server, and the file that it has made. */
interface Binding {
  readonly server: Server;
  readonly path: string;
  readonly identity: string | undefined;
}

/** Time for a disconnected client to read its last line. */
const lingerMs = 5_000;
/** Time between two looks at the file. */
const checkMs = 1_000;
/** Stale files are removed after the start, not during it. */
const cleanUpDelayMs = 1_000;
/** Sockets that one peer checks: fifty peers that start together must not all dial each other. */
const checkedSocketsMax = 16;

/**
 * Windows lets every user open a pipe for reading. Such a client cannot send a request, and must
 * not crowd out the owner's clients. Beyond this number, the oldest silent one is closed.
 */
const silentPipeClientsMax = 32;

const { usesPipes, socketPathBytesMax: pathBytesMax } = system;
const openSockets = new Set<ControlSocket>();

/**
 * The socket does not keep the process alive.
 * @returns the socket, or a warning with cause and remedy.
 */
export async function listenForControl(
  name: SocketName,
  owner: SocketOwner,
): Promise<Result<ControlSocket, string>> {
  const folders = peerFolders();
  const clients = new Set<Socket>();
  const silent = new BoundedMap<Socket, true>(silentPipeClientsMax, (_, oldest) =>
    oldest.destroy(),
  );
  const listen = () =>
    listenInFirst(folders, name, (socket) => {
      clients.add(socket.on('close', () => clients.delete(socket)));
      serve(socket, owner);
      if (!usesPipes) return;
      silent.set(socket, true);
      for (const event of ['data', 'close']) socket.once(event, () => silent.delete(socket));
    });
  const first = await listen();
  return first.ok ? success(new WatchedSocket(first.value, listen, clients, owner)) : first;
}

class WatchedSocket implements ControlSocket {
  path: string;
  private binding: Binding | undefined;
  private lastProblem: string | undefined;
  private readonly checkTimer = realTime.setTimeout(() => void this.check(), checkMs).unref();
  private readonly cleanUpTimer: Timer | undefined;

  constructor(
    first: Binding,
    private readonly listen: () => Promise<Result<Binding, string>>,
    private readonly clients: ReadonlySet<Socket>,
    private readonly owner: SocketOwner,
  ) {
    this.binding = first;
    this.path = first.path;
    // In a folder that the user has chosen, a peer leaves all other sockets alone.
    if (!usesPipes && !process.env[folderVariable]) {
      this.cleanUpTimer = realTime
        .setTimeout(() => removeStaleSockets(this.path).catch(() => {}), cleanUpDelayMs)
        .unref();
    }
    if (openSockets.size === 0) process.on('exit', closeAll);
    openSockets.add(this);
  }

  close(): void {
    if (!openSockets.delete(this)) return;
    if (openSockets.size === 0) process.off('exit', closeAll);
    realTime.clearTimeout(this.checkTimer);
    realTime.clearTimeout(this.cleanUpTimer);
    if (this.binding !== undefined) unbind(this.binding);
    for (const client of this.clients) client.destroy();
  }

  /** Clients that are connected stay so. */
  private async check(): Promise<void> {
    const identity = identityOf(this.path);
    if (this.binding !== undefined && identity !== this.binding.identity) {
      this.recordLoss(`the file was ${identity === undefined ? 'removed' : 'replaced'}`);
      unbind(this.binding);
      this.binding = undefined;
    }
    if (this.binding === undefined) await this.listenAgain();
    if (openSockets.has(this)) this.checkTimer.refresh();
  }

  private async listenAgain(): Promise<void> {
    const opened = await this.listen();
    if (!openSockets.has(this)) return opened.ok ? unbind(opened.value) : undefined;
    if (!opened.ok) return this.recordLoss(`${opened.error}; the peer keeps trying`);
    this.binding = opened.value;
    this.path = opened.value.path;
    this.lastProblem = undefined;
    this.owner.record({ event: 'control-reopened', path: this.path });
  }

  private recordLoss(reason: string): void {
    if (reason === this.lastProblem) return;
    this.lastProblem = reason;
    this.owner.record({ event: 'control-lost', path: this.path, reason });
  }
}

/** Uses the first folder that is fit for it. */
async function listenInFirst(
  folders: readonly string[],
  name: SocketName,
  onConnection: (socket: Socket) => void,
): Promise<Result<Binding, string>> {
  const problems: string[] = [];
  for (const folder of folders) {
    const path = socketPath(folder, name);
    const server = createServer({ allowHalfOpen: true }, onConnection).unref();
    // Without file descriptors, accepting fails. The client sees that; the peer goes on.
    server.on('error', () => {});
    const problem = await bind(server, folder, path).catch(
      ({ code }: NodeJS.ErrnoException) => `${usesPipes ? path : folder} cannot be used (${code})`,
    );
    if (problem === undefined) return success({ server, path, identity: identityOf(path) });
    server.close();
    problems.push(problem);
  }
  const fix = usesPipes
    ? 'end the program that has this pipe, because commands would reach it instead of this peer'
    : `set ${folderVariable} to a private folder, or use --control off`;
  return failure(`no control socket, since ${problems.join(', and ')}: ${fix}`);
}

/** @returns why the path cannot be used. Throws system errors. */
async function bind(server: Server, folder: string, path: string): Promise<string | undefined> {
  // `exclusive` keeps a worker of node:cluster from sharing the socket.
  const listen = () => once(server.listen({ path, exclusive: true }), 'listening');
  if (usesPipes) return listen().then(() => undefined);
  if (Buffer.byteLength(path) > pathBytesMax) return `${path} has over ${pathBytesMax} bytes`;
  const code = errorCodeOf(() => mkdirSync(folder, { mode: 0o700 }));
  if (code !== undefined && code !== 'EEXIST') return `${folder} cannot be used (${code})`;
  const problem = folderProblem(folder);
  if (problem !== undefined) return problem;
  // A peer in another container can have the same address.
  if (!(await removeIfStale(path))) return `${path} is in use`;
  // systemd-tmpfiles spares a socket only under the name with which it was bound, so the file is
  // never renamed. Until it has its mode, the folder keeps other users out.
  await listen();
  chmodSync(path, 0o600);
  return undefined;
}

/**
 * Closing a server removes the file at its path, so a file that has replaced its own steps aside.
 */
function unbind({ server, path, identity }: Binding): void {
  const aside = `${path}.${process.pid}`;
  // Renaming fails if the file is gone, or the folder is read-only.
  const hasMoved = identityOf(path) !== identity && !errorCodeOf(() => renameSync(path, aside));
  server.close();
  if (hasMoved) attempt(() => renameSync(aside, path));
}

function closeAll(): void {
  for (const socket of openSockets) socket.close();
}

/** Removes files of killed peers. Each peer leaves few, and removes many. */
async function removeStaleSockets(ownPath: string): Promise<void> {
  const others = socketsIn(dirname(ownPath)).filter(({ path }) => path !== ownPath);
  for (let count = 0; count < checkedSocketsMax && others.length > 0; count += 1) {
    const [file] = others.splice(Math.floor(Math.random() * others.length), 1);
    if (file !== undefined) await removeIfStale(file.path);
  }
}

function serve(socket: Socket, owner: SocketOwner): void {
  // `close` follows.
  socket.on('error', () => {});
  const listener = owner.accept({
    write: (bytes) => socket.write(bytes),
    end: () => {
      // Closing at once would fail the client's writes before it has read the reason.
      socket.end();
      const lingering = realTime.setTimeout(() => socket.destroy(), lingerMs).unref();
      socket.on('close', () => realTime.clearTimeout(lingering));
    },
  });
  socket.on('data', (chunk: Buffer) => listener.received(chunk));
  socket.on('drain', () => listener.drained());
  socket.on('end', () => listener.ended());
  socket.on('close', () => listener.closed());
}
