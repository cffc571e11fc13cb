/**
 * An attempt to connect to a peer whose kind is not known. A peer that answers with a line keeps
 * the connection open. A classic peer answers without a line end, and expects the next message over
 * another connection. A full classic peer does not answer at all.
 *
 * A Hearsay peer follows its acceptance with its extensions and a liveness request, which has its
 * own address. If the dialed address may be a way to another one, the attempt waits for that.
 */
import { type Address, formatAddress, type NodeId } from '@hearsay/common/address';
import type { Connection, ConnectionHandler } from '@hearsay/common/node/connections';
import { isTimeout } from '@hearsay/common/node/one-shot-request';
import type { Timer } from '@hearsay/common/node/timers';
import { decode, encode } from '@hearsay/common/protocol/codec';
import type { CloseReason, ConnectRefusal, RequestFailure } from '@hearsay/common/reasons';
import type { PeerContext } from '../context.js';
import { peerBehind } from './entrance.js';
import { FirstContact, type FirstContactOptions } from './first-contact.js';
import { probeAddress } from './probe.js';

export type ConnectOutcome =
  /** It has accepted. A classic peer does not keep the connection, so there is none. */
  | {
      readonly kind: 'accepted';
      readonly connection?: Connection;
      readonly isTagged?: boolean;
      /** The address that it gives itself, if that is known. */
      readonly peer?: NodeId | undefined;
    }
  /** It is alive but refused. `duplicate`: there is already a connection. */
  | { readonly kind: 'refused'; readonly reason: ConnectRefusal }
  /** No peer is at this address, but its port leads to another one. */
  | { readonly kind: 'entrance'; readonly peer: NodeId }
  /** This peer has answered a probe there. */
  | { readonly kind: 'way'; readonly peer: NodeId }
  /** It could not be reached, or did not answer in time. A stalled dial has found a listener. */
  | { readonly kind: 'failed'; readonly reason: RequestFailure; readonly isStalled?: boolean };

export interface Attempt {
  readonly hasSentRequest: boolean;
  cancel(): void;
}

interface RequestForms extends Pick<FirstContactOptions, 'expectedForm' | 'mayDialAgain'> {
  /** The marks of the member that the request is meant for. former-members.ts explains them. */
  readonly sought?: readonly string[];
}

/** How other programs word the refusal of a request that they cannot read. */
const unreadablePattern = /invalid|malformed|bad|format|error/i;

/** A classic peer that lists this peer already must only show that it listens. */
export function confirmClassic(
  context: PeerContext,
  address: Address,
  done: (outcome: ConnectOutcome) => void,
): Attempt {
  const probe = probeAddress(
    context,
    address,
    (outcome) => done(outcome.kind === 'failed' ? outcome : { kind: 'accepted' }),
    { answerTimeoutMs: context.limits.connectAnswerMs, isLineFramed: false },
  );
  return { hasSentRequest: false, cancel: () => probe.cancel() };
}

export class ConnectAttempt implements Attempt, ConnectionHandler {
  hasSentRequest = false;
  private readonly contact: FirstContact;
  private readonly answerTimer: Timer;
  /** The accepted connection and its lines so far, while the attempt awaits an address. */
  private held: { readonly connection: Connection; readonly lines: string[] } | undefined;

  /** @param done called once, unless the attempt is cancelled. */
  constructor(
    private readonly context: PeerContext,
    address: Address,
    { sought, ...forms }: RequestForms,
    private readonly mayBeWay: boolean,
    private readonly done: (outcome: ConnectOutcome) => void,
  ) {
    const request = encode({ kind: 'connect-request', from: context.self, isTagged: false });
    const text = sought ? `${encode({ kind: 'extensions', names: sought })}\n${request}` : request;
    const options = { to: address, role: 'peer', text, ...forms } as const;
    this.contact = new FirstContact(context, options, this);
    this.answerTimer = context.timers.create(() => {
      if (this.held !== undefined) return this.handOver(this.held);
      this.cancel();
      this.done({ kind: 'failed', reason: 'unanswered', isStalled: this.hasSentRequest });
    });
    // Only the runtime's own timeout can tell a stalled handshake from a silent address.
    if (context.settings.transport !== 'tls')
      this.answerTimer.after(context.limits.connectAnswerMs);
  }

  opened(connection: Connection): void {
    const { context } = this;
    if (connection.fingerprint !== undefined) this.answerTimer.after(context.limits.tlsAnswerMs);
    this.hasSentRequest = true;
  }

  messageReceived(connection: Connection, text: string): void {
    const message = decode(text);
    if (this.held !== undefined) {
      const isFirst = this.held.lines.push(text) === 1;
      if (isFirst && text.startsWith('Extensions:'))
        return this.answerTimer.after(this.context.limits.tlsAnswerMs);
      const { ip, port } =
        message.ok && message.value.kind === 'liveness-request' ? message.value : {};
      return this.handOver(
        this.held,
        !isFirst && ip && port ? formatAddress({ ip, port }) : undefined,
      );
    }
    if (message.ok && message.value.kind === 'connect-accepted') {
      this.answerTimer.clear();
      const isTagged = this.contact.isTagged(connection);
      this.contact.keep(connection);
      if (connection.isLineFramed && isTagged && this.mayBeWay) {
        this.held = { connection, lines: [] };
        return this.answerTimer.after(this.context.limits.reactionMs);
      }
      if (connection.isLineFramed) return this.done({ kind: 'accepted', connection, isTagged });
      this.context.connections.close(connection);
      return this.done({ kind: 'accepted' });
    }
    if (message.ok && message.value.kind === 'connect-refused') {
      const { reason } = message.value;
      const peer = peerBehind(reason);
      if (peer !== undefined || !unreadablePattern.test(text)) {
        this.cancel();
        return this.done(peer ? { kind: 'entrance', peer } : { kind: 'refused', reason });
      }
    }
    this.context.log.recordDropped('unexpected answer to a connect request', text, connection.from);
    this.contact.rejected(connection);
  }

  closed(_connection: Connection, reason: CloseReason): void {
    this.answerTimer.clear();
    const isStalled = ['closed', 'hung-up', 'handshake-timed-out'].includes(reason);
    const isLate =
      this.context.settings.transport === 'tls' && isTimeout({ kind: 'failed', reason });
    this.done({ kind: 'failed', reason: isLate ? 'unanswered' : reason, isStalled });
  }

  cancel(): void {
    this.answerTimer.clear();
    this.contact.cancel();
    if (this.held !== undefined) this.context.connections.close(this.held.connection);
  }

  /** The connection's next handler gets the lines that have followed the acceptance. */
  private handOver({ connection, lines }: NonNullable<typeof this.held>, peer?: NodeId): void {
    this.answerTimer.clear();
    this.held = undefined;
    this.done({ kind: 'accepted', connection, isTagged: true, peer });
    for (const line of lines)
      if (!connection.isClosed) connection.handler.messageReceived(connection, line);
  }
}
