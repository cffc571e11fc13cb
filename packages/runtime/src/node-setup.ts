/**
 * A node whose options are checked and whose files are read. It can run as a process (`runNode`),
 * inside another program, or in a simulated network.
 */

import { type Address, formatIp, isWildcardIp, type NodeRole } from '@hearsay/common/address';
import type { Limits } from '@hearsay/common/limits';
import type { Monitor } from '@hearsay/common/node/monitor';
import type { Node, Runtime } from '@hearsay/common/node/runtime';
import type { Endpoint } from '@hearsay/common/options/parsers';
import { success } from '@hearsay/common/result';
import type { Credentials } from './keys/credentials.js';
import {
  type DatagramPort,
  describeListenErrors,
  type ListenError,
  type Listening,
  listen,
} from './sockets/listen.js';
import { StartError } from './start-error.js';
import { isOwnPort } from './system/own-ports.js';

export interface NodeSetup<N extends Node = Node> {
  readonly role: NodeRole;
  /** Tried in order; port 0 chooses a free one. */
  readonly listen: readonly Address[];
  /** Given if the node's ports are bound already. */
  readonly bound?: Listening;
  /** Undefined for nodes without datagrams. */
  readonly datagramPort?: DatagramPort | undefined;
  /** Enables encryption. May change in `open`. */
  readonly credentials?: Credentials | undefined;
  /** Returns the address that other nodes use; undefined if there is none. */
  readonly advertise: (listenAddress: Address) => Address | undefined;
  readonly limits: Limits;
  /** What to do if all addresses are in use, if there is more to say than to choose another. */
  readonly inUseFix?: string | undefined;
  /**
   * @param ownAddress the advertised address.
   * @param logFile the path of the log.
   */
  readonly makeNode: (runtime: Runtime, ownAddress: Address, logFile?: string) => N;
  /** Opens the files that are named after the node's port. Rejects with a {@link StartError}. */
  readonly open?: ((ownAddress: Address) => Promise<void>) | undefined;
  /** Closes the node's files, for a process that outlives the node. */
  readonly close?: () => void;
}

/** Binds the node's ports. Throws a {@link StartError}. */
export async function bindPorts(setup: NodeSetup): Promise<Listening & { ownAddress: Address }> {
  const listening = setup.bound
    ? success(setup.bound)
    : await listen(setup.listen, setup.datagramPort);
  if (!listening.ok) throw cannotListen(setup, listening.error);
  try {
    const ownAddress = ownAddressOf(setup, listening.value.listenAddress);
    const { server, waiting } = listening.value;
    // No node serves the port yet, and the other side will try again.
    if (waiting === undefined) server.on('connection', (socket) => socket.destroy());
    await setup.open?.(ownAddress);
    server.removeAllListeners('connection');
    return { ...listening.value, ownAddress };
  } catch (error) {
    releasePorts(listening.value);
    throw error;
  }
}

/**
 * Binds the port of `--http`. Throws a {@link StartError}. Call it before `bindPorts`, since the
 * node's own port must get its listener without a wait.
 */
export async function bindHttp(endpoint: Endpoint, role: NodeRole, monitor: Monitor) {
  return (await import('./http/serve-http.js')).serveHttp(endpoint, role, monitor);
}

export function releasePorts({ server, datagrams, waiting = [] }: Listening): void {
  for (const socket of waiting) socket.destroy();
  server.close();
  datagrams?.close();
}

export function cannotListen(
  { inUseFix }: Pick<NodeSetup, 'inUseFix'>,
  errors: readonly ListenError[],
): StartError {
  const isTaken = errors.some(({ code }) => code === 'EADDRINUSE');
  const line = describeListenErrors(errors.map(withOwner), inUseFix);
  return new StartError(isTaken ? 'ADDRESS_IN_USE' : 'CANNOT_LISTEN', line);
}

function withOwner(error: ListenError): ListenError {
  const { address, code, datagramPort, isOwn } = error;
  if (code !== 'EADDRINUSE' || isOwn !== undefined) return error;
  return { ...error, isOwn: isOwnPort(address, datagramPort === undefined ? 'tcp' : 'udp') };
}

/** Throws a {@link StartError} if other nodes could not dial the advertised address. */
export function ownAddressOf({ role, advertise }: NodeSetup, listenAddress: Address): Address {
  const ownAddress = advertise(listenAddress);
  if (ownAddress !== undefined && !isWildcardIp(ownAddress.ip)) return ownAddress;
  const ip = formatIp((ownAddress ?? listenAddress).ip);
  const host = 'set an address of this machine with --host';
  const fix =
    role === 'peer' ? `set the public address with --advertise IP:PORT, or ${host}` : host;
  throw new StartError('INVALID_OPTION', `other nodes cannot dial ${ip}: ${fix}`);
}
