/** Opens connections in plain text. tls-transport.ts does the same with TLS. */

import { connect, type Socket, type TcpNetConnectOpts } from 'node:net';
import type { Fingerprint } from '@hearsay/common/fingerprint';
import type { HandshakeFailure } from '@hearsay/common/reasons';
import { type Result, success } from '@hearsay/common/result';

/** A connection that can be used, after the TLS handshake if there is one. */
export interface ReadySocket {
  readonly socket: Socket;
  /** Undefined in plain text. */
  readonly fingerprint?: Fingerprint;
}

/** Called at most once. */
export type ConnectCallback = (result: Result<ReadySocket, HandshakeFailure>) => void;

export interface Transport {
  /**
   * Starts a connection. Errors before the TCP connection exists are events of the returned socket;
   * `onResult` is not called for them.
   *
   * @param onRedial receives a socket that replaces the returned one, which is then destroyed.
   */
  dial(
    options: TcpNetConnectOpts,
    onResult: ConnectCallback,
    onRedial: (socket: Socket) => void,
  ): Socket;
  accept(socket: Socket, onResult: ConnectCallback): void;
  /** Stops watching files, and closes unfinished incoming handshakes without calling `onResult`. */
  close(): void;
}

export const plainTransport: Transport = {
  dial: (options, onResult) => {
    const socket = connect(options);
    return socket.once('connect', () => onResult(success({ socket })));
  },
  accept: (socket, onResult) => onResult(success({ socket })),
  close: () => {},
};
