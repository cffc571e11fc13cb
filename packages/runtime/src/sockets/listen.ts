/**
 * Binds a node's ports. Several addresses can be tried: a seed without `--port` uses the first free
 * one of config.txt. Datagrams use the same port or their own.
 */
import { once } from 'node:events';
import { type AddressInfo, createServer, type Server, type Socket } from 'node:net';
import { type Address, formatAddress } from '@hearsay/common/address';
import { failure, type Result, success } from '@hearsay/common/result';
import { codeOf } from '../files/system-error.js';
import { closeFirst, listenProblem } from '../system/ports.js';
import { DatagramSocket } from './datagram-socket.js';
import { socketIp } from './socket-address.js';

/** `same` as the connections, or another port; 0 chooses a free one. */
export type DatagramPort = 'same' | number;

export interface ListenError {
  readonly address: Address;
  /** Only set if the datagram port has failed. */
  readonly datagramPort?: DatagramPort;
  /** The system's error code, such as `EADDRINUSE`. */
  readonly code: string;
  /** Whether this process itself has the port. */
  readonly isOwn?: boolean;
}

export interface Listening {
  readonly server: Server;
  readonly listenAddress: Address;
  /** Only set if requested. */
  readonly datagrams?: DatagramSocket;
  /** Connections that have arrived before the node's start, and wait for it. */
  readonly waiting?: Socket[];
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
    const listening = await listenForBoth(address, datagramPort);
    if (listening.ok) return listening;
    errors.push(listening.error);
  }
  return failure(errors);
}

async function listenForBoth(
  address: Address,
  datagramPort: DatagramPort | undefined,
): Promise<Result<Listening, ListenError>> {
  for (let portsLeft = freePortsMax; ; portsLeft -= 1) {
    const listening = await listenOn(address);
    if (!listening.ok || datagramPort === undefined) return listening;
    const { server, listenAddress } = listening.value;
    const port = datagramPort === 'same' ? listenAddress.port : datagramPort;
    try {
      const datagrams = await DatagramSocket.open({ ip: listenAddress.ip, port });
      return success({ server, listenAddress, datagrams });
    } catch (error) {
      server.close();
      if (datagramPort !== 'same' || address.port > 0 || portsLeft === 1) {
        const tried = { ip: listenAddress.ip, port };
        return failure({ address: tried, datagramPort, code: codeOf(error) });
      }
    }
  }
}

async function listenOn(address: Address): Promise<Result<Listening, ListenError>> {
  const server = createServer({ allowHalfOpen: true });
  // Exclusive, or the workers of `node:cluster` would share one port, and so one identity.
  server.listen({ host: address.ip, port: address.port, backlog: backlogMax, exclusive: true });
  const code = await once(server, 'listening').then(() => undefined, codeOf);
  if (code !== undefined) return failure({ address, code });
  // Later errors concern single connections, such as EMFILE if the process has too many open files.
  server.on('error', () => {});
  const { address: ip, port } = server.address() as AddressInfo;
  return success({ server, listenAddress: { ip: socketIp(ip), port } });
}

/** One line with all causes and the fix. */
export function describeListenErrors(errors: readonly ListenError[], inUseFix?: string): string {
  const causes = errors.map(({ address, datagramPort, code, isOwn }) => {
    const use = datagramPort === undefined ? '' : ' for datagrams (UDP)';
    return `${formatAddress(address)} ${listenProblem(code, address, isOwn).cause}${use}`;
  });
  return `cannot listen: ${causes.join(', ')}; ${fixFor(errors, inUseFix)}`;
}

function fixFor(errors: readonly ListenError[], inUseFix: string | undefined): string {
  const problems = errors.map(({ code, address }) => listenProblem(code, address));
  const { choice } = problems.find(({ isOfIp }) => !isOfIp) ?? {};
  if (choice === undefined) return 'choose one of its addresses with --host';
  const isInUse = errors.some(({ code }) => code === 'EADDRINUSE');
  const isSeparatePort = errors.every(({ datagramPort = 'same' }) => datagramPort !== 'same');
  const flag = isSeparatePort ? '--share-port' : '--port';
  const choose = `choose ${choice} with ${flag}`;
  if (errors.some(({ isOwn }) => isOwn)) return `${closeFirst}, or ${inUseFix ?? choose}`;
  return isInUse ? (inUseFix ?? `${choose}, or stop the program that uses it`) : choose;
}
