/**
 * The port of a peer in a worker of `node:cluster` or pm2. All workers are given the same port, and
 * each listens on the first free one from there on.
 *
 * A worker that gets the given port must not take itself for the first member while other workers
 * run. So each worker holds a lock that is named after its port. Probing the ports instead could
 * lead into the network of another program.
 */
import { mkdirSync, readdirSync } from 'node:fs';
import type { Socket } from 'node:net';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import type { Address } from '@hearsay/common/address';
import { attempt } from '@hearsay/common/result';
import { folderProblem, folderVariable, peerFolders } from './control/socket-files.js';
import { FileLock } from './files/file-lock.js';
import type { Machine } from './machine.js';
import { cannotListen, releasePorts } from './node-setup.js';
import { type DatagramPort, type Listening, listen } from './sockets/listen.js';
import { isAlive } from './system/processes.js';
import { system } from './system/system.js';

/** The size of the range. During a reload, twice the number of workers and an entrance must fit. */
const workerPortsMax = 100;

export interface WorkerPort {
  readonly listening: Listening;
  /** The ports of the other workers that were running when this one got its port. */
  readonly siblings: readonly number[];
  release(): void;
}

export async function isClusterWorker(): Promise<boolean> {
  // Only a process with a channel to its parent needs to load the module.
  return process.send !== undefined && (await import('node:cluster')).default.isWorker;
}

/**
 * Throws a `StartError`.
 * @param isReserved whether a port after the given one is meant for another node.
 */
export async function takeWorkerPort(
  given: Address,
  datagramPort: DatagramPort | undefined,
  isReserved: (port: number) => boolean,
  { warn }: Machine,
): Promise<WorkerPort> {
  const locks = new WorkerLocks(given);
  // A closing worker frees its port before its files.
  const taken = await locks.heldPorts();
  const lastPort = Math.min(given.port + workerPortsMax - 1, 65_535);
  const ports = Array.from({ length: lastPort - given.port + 1 }, (_, index) => given.port + index);
  const free = ports.filter((port) => !taken.includes(port) && !isReserved(port));
  const addresses = free.map((port) => ({ ip: given.ip, port }));
  const bound = await listen(addresses, datagramPort);
  if (!bound.ok) {
    const [error = { address: given, code: 'EADDRINUSE' }] = bound.error;
    const isRangeFull = error.datagramPort === undefined || error.datagramPort === 'same';
    const inUseFix = `so are the other ports up to ${lastPort}: run fewer workers`;
    throw cannotListen(isRangeFull ? { inUseFix } : {}, [error]);
  }
  // Workers start together, and one that was refused would try again only after a pause.
  const waiting: Socket[] = [];
  bound.value.server.on('connection', (socket) => waiting.push(socket.on('error', () => {})));
  const listening = { ...bound.value, waiting };
  const { port } = listening.listenAddress;
  const lock = locks.take(port);
  void locks.removeOrphans();
  if (lock === undefined) {
    const risk = 'so a restarted one may be ready before it has found the others';
    warn(`the workers have no private folder, ${risk}: name one with ${folderVariable}`);
  }
  return {
    listening,
    siblings: (await locks.heldPorts()).filter((other) => other !== port),
    release: () => {
      releasePorts(listening);
      lock?.release();
    },
  };
}

/** The locks of all workers that have this parent and this given address. */
class WorkerLocks {
  private readonly folder = privateFolder();
  private readonly prefix: string;

  constructor({ ip, port }: Address) {
    this.prefix = `worker-${process.ppid}-${ip.replaceAll(':', '-')}_${port}_`;
  }

  take(port: number): FileLock | undefined {
    const lock = this.folder === undefined ? undefined : this.lockOf(port);
    lock?.renew();
    return lock?.isHeld ? lock : undefined;
  }

  async heldPorts(): Promise<number[]> {
    const own = this.names().filter((name) => name.startsWith(this.prefix));
    const ports = own.map((name) => Number.parseInt(name.slice(this.prefix.length), 10));
    const areHeld = await Promise.all(ports.map((port) => this.lockOf(port).isUsedByOther()));
    return ports.filter((_, index) => areHeld[index]);
  }

  /** Removes the locks that killed workers of an ended parent have left. */
  async removeOrphans(): Promise<void> {
    for (const name of this.names()) {
      const [, file, parent] = /^(worker-(\d+)-.*)\.new$/.exec(name) ?? [];
      if (file === undefined || isAlive(Number(parent))) continue;
      const lock = new FileLock(join(this.folder as string, file));
      if (!(await lock.isUsedByOther())) lock.release();
    }
  }

  private names(): string[] {
    return attempt(() => readdirSync(this.folder as string)) ?? [];
  }

  private lockOf(port: number): FileLock {
    return new FileLock(join(this.folder as string, `${this.prefix}${port}`));
  }
}

/** This is the folder of the control sockets, if those are files. */
function privateFolder(): string | undefined {
  const folders = system.usesPipes ? [join(tmpdir(), 'hearsay')] : peerFolders();
  return folders.find((folder) => {
    attempt(() => mkdirSync(folder, 0o700));
    return attempt(() => folderProblem(folder) === undefined);
  });
}
