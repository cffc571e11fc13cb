/**
 * The workers of one host all have the same port in their options, but only one can listen there.
 * When that worker is gone, another opens the port as an entrance. An entrance is no peer. It
 * refuses a connect request with the address of its worker, which the requester then dials.
 */
import { formatAddress, type NodeId, parseAddress } from '@hearsay/common/address';
import type { Connection, ConnectionHandler } from '@hearsay/common/node/connections';
import { decode, encode } from '@hearsay/common/protocol/codec';
import type { PeerContext } from '../context.js';

const prefix = 'entrance of ';

/** The peer that a refusal names. Undefined if the refusal does not come from an entrance. */
export function peerBehind(reason: string): NodeId | undefined {
  const address = reason.startsWith(prefix) ? parseAddress(reason.slice(prefix.length)) : undefined;
  return address?.ok ? formatAddress(address.value) : undefined;
}

/** Handles the connections that arrive at this peer's entrance. */
export class Entrance implements ConnectionHandler {
  constructor(
    private readonly context: PeerContext,
    private readonly answerWithList: (connection: Connection, from: NodeId) => void,
  ) {}

  messageReceived(connection: Connection, text: string): void {
    const { connections, selfId } = this.context;
    const decoded = decode(text);
    const message = decoded.ok && connection.kind === 'hearsay' ? decoded.value : undefined;
    // The marks of a former member precede a connect request.
    if (message?.kind === 'extensions') return;
    if (message?.kind === 'register')
      return this.answerWithList(connection, formatAddress(message.peer));
    // A liveness request is meant for the worker that is gone, so it gets no reply.
    if (message?.kind !== 'connect-request') return connections.close(connection);
    connections.close(
      connection,
      encode({ kind: 'connect-refused', reason: `${prefix}${selfId}` }),
    );
  }

  closed(): void {}
}
