/** Opens a peer's control socket, and passes its connections to the pure sessions. */
import { once } from 'node:events';
import { chmodSync, mkdirSync, renameSync, rmSync } from 'node:fs';
import { createServer, type Server, type Socket } from 'node:net';
import type { Address } from '@hearsay/common/address';
import type { ControlChannel, ControlListener } from '@hearsay/common/node/control-channel';
import { failure, type Result, success } from '@hearsay/common/result';
import {
  folderProblem,
  folderVariable,
  identityOf,
  pathBytesMax,
  peerFolders,
  removeIfStale,
  removeSocket,
  socketPath,
  socketsIn,
  usesPipes,
} from './socket-files.js';

export interface ControlSocket {
  readonly path: string;
  /** Removes the file and disconnects all clients. */
  close(): void;
}

/** Time for a disconnected client to read its last line. */
const lingerMs = 5_000;
/** Stale files are removed after the start, not during it. */
const sweepDelayMs = 1_000;
/** Sockets that one peer checks: fifty peers that start together must not all dial each other. */
const sweptMax = 16;

const openSockets = new Set<ControlSocket>();

/**
 * Uses the first folder that is fit for it. The socket does not keep the process alive.
 * @param listen the bound address of the peer: no other peer on this machine has it.
 * @returns the socket, or a warning with cause and remedy.
 */
export async function listenForControl(
  listen: Address,
  accept: (channel: ControlChannel) => ControlListener,
): Promise<Result<ControlSocket, string>> {
  const problems: string[] = [];
  for (const folder of peerFolders()) {
    const path = socketPath(folder, listen);
    const server = createServer({ allowHalfOpen: true }).unref();
    const clients = new Set<Socket>();
    server.on('connection', (socket) => {
      clients.add(socket.on('close', () => clients.delete(socket)));
      serve(socket, accept);
    });
    const problem = await bind(server, folder, path).catch(
      ({ code }: NodeJS.ErrnoException) => `${folder} cannot be used (${code})`,
    );
    if (problem === undefined) return success(keepOpen(server, clients, folder, path));
    server.close();
    problems.push(problem);
  }
  return failure(
    `no control socket, since ${problems.join(', and ')}: ` +
      `set ${folderVariable} to a private folder, or use --control off`,
  );
}

/** @returns why the path cannot be used. Throws system errors. */
async function bind(server: Server, folder: string, path: string): Promise<string | undefined> {
  // `exclusive` keeps a worker of node:cluster from sharing the socket.
  const listenAt = (at: string) => once(server.listen({ path: at, exclusive: true }), 'listening');
  if (usesPipes) return listenAt(path).then(() => undefined);
  if (Buffer.byteLength(path) > pathBytesMax) return `${path} has over ${pathBytesMax} bytes`;
  try {
    mkdirSync(folder, { mode: 0o700 });
  } catch (error) {
    if ((error as NodeJS.ErrnoException).code !== 'EEXIST') throw error;
  }
  const problem = folderProblem(folder);
  if (problem !== undefined) return problem;
  // A peer in another container can have the same address.
  if (!(await removeIfStale(path))) return `${path} is in use`;
  // It gets its name when it has its mode and listens, so it never looks stale. Changing the umask
  // instead would affect the files of other threads.
  const draft = path.replace(/sock$/, 'new');
  rmSync(draft, { force: true });
  await listenAt(draft);
  chmodSync(draft, 0o600);
  renameSync(draft, path);
  return undefined;
}

function keepOpen(server: Server, clients: Set<Socket>, folder: string, path: string) {
  const identity = usesPipes ? undefined : identityOf(path);
  const sweeping = setTimeout(() => sweep(folder, path).catch(() => {}), sweepDelayMs).unref();
  // Without file descriptors, accepting fails. The client sees that; the peer goes on.
  server.on('error', () => {});
  const socket: ControlSocket = {
    path,
    close() {
      if (!openSockets.delete(socket)) return;
      if (openSockets.size === 0) process.off('exit', closeAll);
      clearTimeout(sweeping);
      if (!usesPipes) removeSocket(path, identity);
      server.close();
      for (const client of clients) client.destroy();
    },
  };
  if (openSockets.size === 0) process.on('exit', closeAll);
  openSockets.add(socket);
  return socket;
}

function closeAll(): void {
  for (const socket of openSockets) socket.close();
}

/** Removes files of killed peers. Each peer leaves at most one, and removes many. */
async function sweep(folder: string, ownPath: string): Promise<void> {
  if (usesPipes) return;
  const others = socketsIn(folder).filter(({ path }) => path !== ownPath);
  for (let count = 0; count < sweptMax && others.length > 0; count += 1) {
    const [file] = others.splice(Math.floor(Math.random() * others.length), 1);
    if (file !== undefined) await removeIfStale(file.path);
  }
}

function serve(socket: Socket, accept: (channel: ControlChannel) => ControlListener): void {
  // `close` follows.
  socket.on('error', () => {});
  const listener = accept({
    write: (bytes) => socket.write(bytes),
    end: () => {
      // Closing at once would fail the client's writes before it has read the reason.
      socket.end();
      const lingering = setTimeout(() => socket.destroy(), lingerMs).unref();
      socket.on('close', () => clearTimeout(lingering));
    },
  });
  socket.on('data', (chunk) => listener.received(chunk));
  socket.on('drain', () => listener.drained());
  socket.on('end', () => listener.ended());
  socket.on('close', () => listener.closed());
}
