/**
 * Tests whether a port is free by listening on it briefly. Another program may still take the port
 * before the node listens, so the caller must check again if the node fails to start.
 */
import { readFileSync } from 'node:fs';
import { createServer } from 'node:net';
import { type Address, portMax } from '@hearsay/common/address';

/**
 * `not-here`: the IP does not belong to this machine. `not-allowed`: the port needs more rights.
 */
export type PortState = 'free' | 'taken' | 'not-here' | 'not-allowed';

/** Rejects if this process can open no more files. */
export function portState(address: Address): Promise<PortState> {
  return new Promise((resolve, reject) => {
    const server = createServer();
    server.once('error', (error: NodeJS.ErrnoException) => {
      if (error.code === 'EMFILE' || error.code === 'ENFILE') reject(error);
      else if (error.code === 'EADDRINUSE') resolve('taken');
      else resolve(error.code === 'EACCES' ? 'not-allowed' : 'not-here');
    });
    server.listen({ host: address.ip, port: address.port, exclusive: true }, () => {
      server.close(() => resolve('free'));
    });
  });
}

/**
 * The ports of all connections of this machine, including those in TIME_WAIT. Programs that do not
 * set SO_REUSEADDR cannot listen there, though {@link portState} can. Empty on systems without
 * /proc.
 */
export function connectionPorts(): Set<number> {
  try {
    const lines = readFileSync('/proc/net/tcp', 'latin1').split('\n').slice(1);
    return new Set(
      lines.map((line) => Number.parseInt(/:\s\w+:(\w+)\s/.exec(line)?.[1] ?? '0', 16)),
    );
  } catch {
    return new Set();
  }
}

/** The first free port from `portFrom` on that is not reserved. */
export async function freePort(
  ip: string,
  portFrom: number,
  reserved: ReadonlySet<number> = new Set(),
): Promise<number | undefined> {
  for (let port = portFrom; port <= portMax; port += 1) {
    if (reserved.has(port)) continue;
    const state = await portState({ ip, port });
    if (state === 'free') return port;
    if (state === 'not-here') return undefined;
  }
  return undefined;
}
