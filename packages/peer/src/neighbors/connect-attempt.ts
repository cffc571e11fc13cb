/**
 * An attempt to connect to a peer whose kind is not known. The request is sent without a line end,
 * but with the Hearsay tag. A Hearsay peer answers with a line, and the connection stays open. A
 * classic peer answers without a line end, and expects the next message over another connection. A
 * full classic peer does not answer at all.
 */
import type { Address } from '@hearsay/common/address';
import type { Connection, ConnectionHandler } from '@hearsay/common/node/connections';
import type { Timer } from '@hearsay/common/node/timers';
import { decode, encode } from '@hearsay/common/protocol/codec';
import type { CloseReason, ConnectRefusal } from '@hearsay/common/reasons';
import type { PeerContext } from '../context.js';

export type ConnectOutcome =
  /** It has accepted. A classic peer does not keep the connection, so there is none. */
  | { readonly kind: 'accepted'; readonly connection?: Connection }
  /** It is alive but refused. `duplicate`: there is already a connection. */
  | { readonly kind: 'refused'; readonly reason: ConnectRefusal }
  /** It could not be reached, or did not answer in time. */
  | { readonly kind: 'failed'; readonly reason: CloseReason | 'unanswered' };

export class ConnectAttempt implements ConnectionHandler {
  hasSentRequest = false;
  private readonly connection: Connection;
  private readonly answerTimer: Timer;

  /**
   * @param isTagged whether to add the Hearsay tag. With TLS it is always added, because only
   * Hearsay peers use TLS.
   * @param done called once, unless the attempt is cancelled.
   */
  constructor(
    private readonly context: PeerContext,
    address: Address,
    private readonly isTagged: boolean,
    private readonly done: (outcome: ConnectOutcome) => void,
  ) {
    this.connection = context.connections.dial(address, this);
    this.answerTimer = context.timers.create(() => {
      this.cancel();
      this.done({ kind: 'failed', reason: 'unanswered' });
    });
    this.answerTimer.after(context.limits.connectAnswerMs);
  }

  opened(connection: Connection): void {
    const { context } = this;
    const isTagged = this.isTagged || connection.fingerprint !== undefined;
    const request = { kind: 'connect-request', from: context.self, isTagged } as const;
    context.connections.send(connection, encode(request));
    if (connection.fingerprint !== undefined) this.answerTimer.after(context.limits.tlsAnswerMs);
    this.hasSentRequest = true;
  }

  messageReceived(connection: Connection, text: string): void {
    const message = decode(text);
    if (message.ok && message.value.kind === 'connect-accepted') {
      this.answerTimer.clear();
      if (connection.isLineFramed) return this.done({ kind: 'accepted', connection });
      this.context.connections.close(connection);
      return this.done({ kind: 'accepted' });
    }
    if (message.ok && message.value.kind === 'connect-refused') {
      this.cancel();
      return this.done({ kind: 'refused', reason: message.value.reason });
    }
    this.context.log.recordDropped('unexpected answer to a connect request', text, connection.from);
  }

  closed(_connection: Connection, reason: CloseReason): void {
    this.answerTimer.clear();
    this.done({ kind: 'failed', reason });
  }

  cancel(): void {
    this.answerTimer.clear();
    this.context.connections.close(this.connection);
  }
}
