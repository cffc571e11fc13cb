/**
 * Tests whether a port is free by listening on it briefly. Another program may still take the port
 * before the node listens, so the caller must check again if the node fails to start.
 */
import { once } from 'node:events';
import { createServer, type Server } from 'node:net';
import type { Address } from '@hearsay/common/address';
import { readProc } from '../system/files.js';
import { socketsInProc } from '../system/socket-table.js';

/**
 * `not-here`: the IP does not belong to this machine. `not-allowed`: the port needs more rights.
 */
export type PortState = 'free' | 'taken' | 'not-here' | 'not-allowed';

/** Resolves to a server that holds the port, or to the reason why it cannot be had. */
export function holdPort({ ip, port }: Address): Promise<Server | Exclude<PortState, 'free'>> {
  return new Promise((resolve, reject) => {
    const server = createServer((socket) => socket.destroy());
    server.once('error', (error: NodeJS.ErrnoException) => {
      if (error.code === 'EMFILE' || error.code === 'ENFILE') reject(error);
      else if (error.code === 'EADDRINUSE') resolve('taken');
      else resolve(error.code === 'EACCES' ? 'not-allowed' : 'not-here');
    });
    server.listen({ host: ip, port, exclusive: true }, () => resolve(server));
  });
}

/** Rejects if this process can open no more files. */
export async function portState(address: Address): Promise<PortState> {
  const held = await holdPort(address);
  return typeof held === 'string' ? held : once(held.close(), 'close').then(() => 'free');
}

/**
 * The ports of all connections of this machine, including those in TIME_WAIT. Programs that do not
 * set SO_REUSEADDR cannot listen there, though {@link portState} can. On systems without /proc,
 * the set is empty.
 */
export function connectionPorts(): Set<number> {
  return new Set(socketsInProc(readProc('net/tcp'), 'tcp').map(({ port }) => port));
}
