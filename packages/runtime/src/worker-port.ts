/**
 * The port of a peer in a worker of `node:cluster` or pm2. All workers are given the same port, and
 * each listens on the first free one from there on. If another program has the given port, they
 * fail as any process does.
 */
import type { Socket } from 'node:net';
import type { Address } from '@hearsay/common/address';
import { cannotListen, releasePorts } from './node-setup.js';
import { type DatagramPort, type Listening, listen } from './sockets/listen.js';
import { realTime } from './system/real-time.js';
import type { WorkerLocks } from './worker-locks.js';

/** The size of the range. During a reload, twice the number of workers and an entrance must fit. */
const portsMax = 100;

/** A worker takes its lock right after its port, but a busy machine may delay it in between. */
const lockPollMs = 20;
const lockPollsMax = 150;

export interface WorkerPortOptions {
  readonly given: Address;
  readonly datagramPort: DatagramPort | undefined;
  /** Without locks, a used port is taken for that of another worker. */
  readonly locks: WorkerLocks | undefined;
  /** Whether a port after the given one is meant for another node. */
  isReserved(port: number): boolean;
  /** Whether all else that the worker needs with such a port is free too. */
  isUsable(port: number): Promise<boolean>;
}

export async function isClusterWorker(): Promise<boolean> {
  // Only a process with a channel to its parent needs to load the module.
  return process.send !== undefined && (await import('node:cluster')).default.isWorker;
}

/** Throws a `StartError`. */
export async function takeWorkerPort(options: WorkerPortOptions): Promise<Listening> {
  const { given, locks, isReserved, isUsable } = options;
  const first = await takeGivenPort(options);
  if (first !== undefined) return first;
  // A closing worker frees its port before its files, so its lock counts too.
  const taken = (await locks?.heldPorts()) ?? [];
  const lastPort = Math.min(given.port + portsMax - 1, 65_535);
  let error = { address: given, code: 'EADDRINUSE' };
  for (let port = given.port + 1; port <= lastPort; port += 1) {
    if (taken.includes(port) || isReserved(port)) continue;
    const bound = await bind(port, options);
    if (bound.ok && (await isUsable(port))) {
      locks?.take(port);
      return bound.value;
    }
    if (bound.ok) releasePorts(bound.value);
    else error = bound.error.find(({ datagramPort }) => typeof datagramPort === 'number') ?? error;
  }
  const inUseFix = `so are the other ports up to ${lastPort}: run fewer workers`;
  throw cannotListen(error.address === given ? { inUseFix } : {}, [error]);
}

/** Returns undefined if another worker has the port. Throws a `StartError`. */
async function takeGivenPort(options: WorkerPortOptions): Promise<Listening | undefined> {
  const { given, locks } = options;
  for (let polls = 0; !(await locks?.heldPorts())?.includes(given.port); polls += 1) {
    const bound = await bind(given.port, options);
    if (bound.ok) {
      locks?.take(given.port);
      return bound.value;
    }
    const isInUse = bound.error.every(({ code }) => code === 'EADDRINUSE');
    if (!isInUse || polls === lockPollsMax) throw cannotListen({}, bound.error);
    if (locks === undefined) break;
    await realTime.sleep(lockPollMs);
  }
  return undefined;
}

async function bind(port: number, { given, datagramPort }: WorkerPortOptions) {
  const bound = await listen([{ ip: given.ip, port }], datagramPort);
  if (!bound.ok) return bound;
  // Workers start together, and one that was refused would try again only after a pause.
  const waiting: Socket[] = [];
  bound.value.server.on('connection', (socket) => waiting.push(socket.on('error', () => {})));
  return { ...bound, value: { ...bound.value, waiting } };
}
