/** Gives a running peer its control socket: for the `peer` command and the library. */
import type { Address } from '@hearsay/common/address';
import type { Result } from '@hearsay/common/result';
import { type ControlSocket, listenForControl } from '@hearsay/runtime/control/listen-for-control';
import { type ControlledPeer, ControlServer } from '../control/control-server.js';

/**
 * Close the socket before the peer stops: until then, clients can call it.
 * @param listen the bound address of the peer.
 * @returns the socket, or a warning. It never rejects.
 */
export function serveControl(
  listen: Address,
  peer: Omit<ControlledPeer, 'monotonicMs'>,
): Promise<Result<ControlSocket, string>> {
  const server = new ControlServer({ ...peer, monotonicMs: () => performance.now() });
  return listenForControl(listen, (channel) => server.accept(channel));
}
