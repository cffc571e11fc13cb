/**
 * Binds a node's ports. Several addresses can be tried: a seed without `--port` uses the first free
 * one of config.txt. Datagrams use the same port or their own.
 */
import { createServer, type Server } from 'node:net';
import { type Address, formatAddress } from '@hearsay/common/address';
import { failure, type Result, success } from '@hearsay/common/result';
import { DatagramSocket } from './datagram-socket.js';
import { socketIp } from './socket-address.js';

type ListenFailure = 'taken' | 'not-this-machine' | 'link-local' | 'not-permitted' | 'failed';

/** `same` as the connections, or another port; 0 chooses a free one. */
export type DatagramPort = 'same' | number;

export interface ListenError {
  readonly address: Address;
  /** Only set if the datagram port has failed. */
  readonly datagramPort?: DatagramPort;
  readonly failure: ListenFailure;
  /** The system's error code, such as `EADDRINUSE`. */
  readonly code: string;
}

export interface Listening {
  readonly server: Server;
  readonly listenAddress: Address;
  /** Only set if requested. */
  readonly datagrams?: DatagramSocket;
}

/** Attempts to find a port that is free for both TCP and UDP. */
const freePortsMax = 16;

/**
 * The queue of incoming connections: the default maximum of Linux, for many peers that start at
 * once.
 */
const backlogMax = 4_096;

/**
 * Listens on the first available address; port 0 chooses a free one.
 *
 * @param datagramPort also receive datagrams at the same IP.
 * @returns the server, or the error of each address.
 */
export async function listen(
  addresses: readonly Address[],
  datagramPort?: DatagramPort,
): Promise<Result<Listening, readonly ListenError[]>> {
  const errors: ListenError[] = [];
  for (const address of addresses) {
    const listening =
      datagramPort === undefined
        ? await listenOn(address)
        : await listenForBoth(address, datagramPort);
    if (listening.ok) return listening;
    errors.push(listening.error);
  }
  return failure(errors);
}

async function listenForBoth(
  address: Address,
  datagramPort: DatagramPort,
): Promise<Result<Listening, ListenError>> {
  for (let portsLeft = freePortsMax; ; portsLeft -= 1) {
    const listening = await listenOn(address);
    if (!listening.ok) return listening;
    const { server, listenAddress } = listening.value;
    const port = datagramPort === 'same' ? listenAddress.port : datagramPort;
    try {
      const datagrams = await DatagramSocket.open({ ip: listenAddress.ip, port });
      return success({ server, listenAddress, datagrams });
    } catch (error) {
      server.close();
      const { code = 'unknown' } = error as NodeJS.ErrnoException;
      if (datagramPort !== 'same' || address.port > 0 || portsLeft === 1) {
        const tried = { ip: listenAddress.ip, port };
        return failure({ address: tried, datagramPort, failure: failureOf(code), code });
      }
    }
  }
}

function listenOn(address: Address): Promise<Result<Listening, ListenError>> {
  const server = createServer({ allowHalfOpen: true });
  return new Promise((resolve) => {
    server.once('error', (error: NodeJS.ErrnoException) => {
      const code = error.code ?? 'unknown';
      resolve(failure({ address, failure: failureOf(code), code }));
    });
    // Exclusive, or the workers of `node:cluster` would share one port, and so one identity.
    const options = { host: address.ip, port: address.port, backlog: backlogMax, exclusive: true };
    server.listen(options, () => {
      server.removeAllListeners('error');
      // Later errors concern single connections, such as EMFILE if the process has too many open
      // files.
      server.on('error', () => {});
      const { address: ip, port } = server.address() as { address: string; port: number };
      resolve(success({ server, listenAddress: { ip: socketIp(ip), port } }));
    });
  });
}

function failureOf(code: string): ListenFailure {
  switch (code) {
    case 'EADDRINUSE':
      return 'taken';
    case 'EADDRNOTAVAIL':
      return 'not-this-machine';
    case 'EINVAL': // `fe80::…` without its interface.
      return 'link-local';
    case 'EACCES':
    case 'EPERM':
      return 'not-permitted';
    default:
      return 'failed';
  }
}

/** One line with all causes and the fix. */
export function describeListenErrors(errors: readonly ListenError[], inUseFix?: string): string {
  const causes = errors.map(({ address, datagramPort, failure, code }) => {
    const use = datagramPort === undefined ? '' : ' for datagrams (UDP)';
    return `${formatAddress(address)} ${causeOf(failure, code)}${use}`;
  });
  return `cannot listen: ${causes.join(', ')}; ${fixFor(errors, inUseFix)}`;
}

function causeOf(failure: ListenFailure, code: string): string {
  switch (failure) {
    case 'taken':
      return 'is in use by another program';
    case 'not-this-machine':
      return 'is not an address of this machine';
    case 'link-local':
      return 'is a link-local address, which is not supported';
    case 'not-permitted':
      return 'requires more permissions';
    case 'failed':
      return `failed (${code})`;
  }
}

function fixFor(errors: readonly ListenError[], inUseFix: string | undefined): string {
  if (errors.every(({ failure }) => failure === 'not-this-machine' || failure === 'link-local')) {
    return 'choose one of its addresses with --host';
  }
  if (inUseFix !== undefined && errors.some(({ failure }) => failure === 'taken')) return inUseFix;
  const isSeparatePort = errors.every(({ datagramPort = 'same' }) => datagramPort !== 'same');
  const flag = isSeparatePort ? '--share-port' : '--port';
  if (errors.every((error) => error.failure === 'not-permitted')) {
    return `choose a port from 1024 on with ${flag}`;
  }
  return `choose another port with ${flag}, or stop the program that uses it`;
}
