/** Gives a running peer its control socket: for the `peer` command and the library. */
import type { Address } from '@hearsay/common/address';
import { type Result, success } from '@hearsay/common/result';
import { type ControlSocket, listenForControl } from '@hearsay/runtime/control/listen-for-control';
import { isSocketOf, portOrAddress } from '@hearsay/runtime/control/socket-files';
import { realTime } from '@hearsay/runtime/system/real-time';
import { type ControlledPeer, ControlServer } from '../control/control-server.js';

/**
 * Close the socket before the peer stops: until then, clients can call it.
 * @param listen the bound address of the peer.
 * @returns the socket, or a warning. It never rejects.
 */
export async function serveControl(
  listen: Address,
  peer: Omit<ControlledPeer, 'monotonicMs'>,
): Promise<Result<ControlSocket, string>> {
  const server = new ControlServer({ ...peer, monotonicMs: () => realTime.monotonicMs() });
  const owner = { accept: server.accept.bind(server), record: peer.record };
  const main = await listenForControl({ listen }, owner);
  if (!main.ok) return main;
  const sockets = [main.value];
  const { address, name } = peer.agent.self;
  for (const alias of new Set([address, name].map(portOrAddress))) {
    if (alias === undefined || isSocketOf({ listen }, alias)) continue;
    const opened = await listenForControl({ listen, alias }, owner);
    if (opened.ok) sockets.push(opened.value);
    else peer.record({ event: 'control-lost', path: main.value.path, reason: opened.error });
  }
  const close = () => {
    for (const socket of sockets) socket.close();
  };
  return success({ path: main.value.path, close });
}
