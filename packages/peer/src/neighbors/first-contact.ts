/**
 * Sends a registration or a connect request to a node of unknown kind, in a form that it reads.
 *
 * The first form ends with the Hearsay tag and a line end. A program that reads bare messages takes
 * both for one further field, so this form suits both framings, however slow the program is. If the
 * program rejects the tag, its reaction shows which form to send next, over a new connection.
 */
import type { Address } from '@hearsay/common/address';
import type { Connection, ConnectionHandler } from '@hearsay/common/node/connections';
import type { OneShotRequest, OneShotRequestOutcome } from '@hearsay/common/node/one-shot-request';
import type { Timer } from '@hearsay/common/node/timers';
import { hearsayTag } from '@hearsay/common/protocol/message';
import type { CloseReason } from '@hearsay/common/reasons';
import type { PeerContext } from '../context.js';
import { probeAddress } from './probe.js';

const forms = {
  taggedLine: { suffix: `:${hearsayTag}`, isLine: true },
  /** After a hang-up: a reader of bare messages hangs up again, and a reader of lines waits. */
  taggedBare: { suffix: `:${hearsayTag}`, isLine: false },
  plainLine: { suffix: '', isLine: true },
  plainBare: { suffix: '', isLine: false },
  /** Some classic seeds demand the number of neighbors. */
  numbered: { suffix: ':0', isLine: false },
} as const;

type Form = keyof typeof forms;

export interface FirstContactOptions {
  readonly to: Address;
  readonly role: 'seed' | 'peer';
  /** The message without the tag. */
  readonly text: string;
  /** The form that the node is expected to read. Its silence then only means that it is slow. */
  readonly expectedForm: 'taggedLine' | 'plainLine' | undefined;
  /** Whether a rate limit allows a connection for another form. */
  readonly mayDialAgain?: () => boolean;
}

/** The handler gets the events of all connections, but `closed` only when no form is left. */
export class FirstContact implements ConnectionHandler {
  private readonly open = new Map<Connection, Form>();
  private readonly tried = new Set<Form>();
  private stepTimer: Timer | undefined;
  private framingProbe: OneShotRequest | undefined;
  private readonly startedAtMs: number;

  constructor(
    private readonly context: PeerContext,
    private readonly options: FirstContactOptions,
    private readonly handler: ConnectionHandler,
  ) {
    this.startedAtMs = context.runtime.monotonicMs();
    this.open.set(context.connections.dial(options.to, this), options.expectedForm ?? 'taggedLine');
  }

  isTagged(connection: Connection): boolean {
    const form = this.open.get(connection);
    return form === 'taggedLine' || form === 'taggedBare';
  }

  /** Gives the handler the connection that has brought the answer. @returns the text sent there. */
  keep(connection: Connection): string {
    const { suffix } = forms[this.open.get(connection) as Form];
    this.open.delete(connection);
    connection.handler = this.handler;
    this.cancel();
    return this.options.text + suffix;
  }

  /** The node has answered with an error. That may also be a greeting, which the answer follows. */
  rejected(connection: Connection): void {
    if (connection.fingerprint !== undefined || !this.isTagged(connection)) return;
    this.stepAfter(this.context.limits.reactionMs, () => this.replace(connection));
  }

  cancel(): void {
    this.stepTimer?.clear();
    this.framingProbe?.cancel();
    for (const connection of this.open.keys()) this.context.connections.close(connection);
    this.open.clear();
  }

  opened(connection: Connection): void {
    const { limits, runtime } = this.context;
    const form = this.open.get(connection) as Form;
    this.handler.opened?.(connection);
    if (form === 'taggedBare') {
      const hangUpMs = runtime.monotonicMs() - this.startedAtMs;
      // A port proxy (`ssh -L`, Docker) also hangs up while the node behind it is down. It does so
      // during this pause, because it does not wait for a text.
      return this.stepAfter(limits.validTextSilenceMs + hangUpMs, () => {
        this.send(connection, form);
        this.stepAfter(limits.reactionMs + hangUpMs, () => this.replace(connection));
      });
    }
    this.send(connection, form);
    // Only Hearsay nodes use TLS.
    const isKnown = this.options.expectedForm !== undefined || connection.fingerprint !== undefined;
    if (form === 'taggedLine' && !isKnown) this.watchSilence(connection);
  }

  isComplete(connection: Connection, text: string): boolean {
    return this.handler.isComplete?.(connection, text) === true;
  }

  messageReceived(connection: Connection, text: string): void {
    this.handler.messageReceived(connection, text);
  }

  emptyLineReceived(connection: Connection): void {
    this.handler.emptyLineReceived?.(connection);
  }

  closed(connection: Connection, reason: CloseReason): void {
    const form = this.open.get(connection) as Form;
    this.open.delete(connection);
    if (this.open.size > 0) return;
    this.cancel();
    const isHangUp = reason === 'closed' && connection.fingerprint === undefined;
    const next = isHangUp ? this.formAfterHangUp(connection, form) : undefined;
    if (next !== undefined) this.tryForm(next);
    // If the check of a hang-up finds the node gone, the hang-up remains the reason.
    if (this.open.size === 0)
      this.handler.closed(connection, form === 'taggedBare' ? 'closed' : reason);
  }

  private formAfterHangUp(connection: Connection, form: Form): Form | undefined {
    if (form === 'plainBare' && this.options.role === 'seed') return 'numbered';
    if (form === 'taggedBare') return this.tried.has(form) ? 'plainBare' : undefined;
    if (form !== 'taggedLine') return undefined;
    return connection.hasReceived ? plainFormFor(connection) : 'taggedBare';
  }

  /** A silent node has ignored the line, or it is slow. So the first connection stays open. */
  private watchSilence(connection: Connection): void {
    const { context } = this;
    const { silentSeedMs, silentPeerMs } = context.limits;
    const tryPlain = () => this.tryForm(plainFormFor(connection));
    if (this.options.role === 'seed') return this.stepAfter(silentSeedMs, tryPlain);
    // A full classic peer is silent too. It answers a bare probe, and then gets no line.
    this.stepAfter(silentPeerMs / 2, () => {
      if (connection.hasReceived) return tryPlain();
      this.stepAfter(silentPeerMs / 2, tryPlain);
      const done = ({ kind }: OneShotRequestOutcome): void => {
        if (kind === 'answered') this.stepTimer?.clear();
      };
      const bare = { answerTimeoutMs: silentPeerMs, isLineFramed: false };
      this.framingProbe = probeAddress(context, this.options.to, done, bare);
    });
  }

  private replace(connection: Connection): void {
    this.tryForm(plainFormFor(connection));
    if (this.open.size < 2) return;
    this.open.delete(connection);
    this.context.connections.close(connection);
  }

  private tryForm(form: Form): void {
    if (this.tried.has(form) || [...this.open.values()].includes(form)) return;
    if (this.options.mayDialAgain?.() === false) return;
    this.open.set(this.context.connections.dial(this.options.to, this), form);
  }

  private send(connection: Connection, form: Form): void {
    const { suffix, isLine } = forms[form];
    this.tried.add(form);
    this.context.connections.send(connection, this.options.text + suffix, isLine);
  }

  private stepAfter(delayMs: number, step: () => void): void {
    this.stepTimer?.clear();
    this.stepTimer = this.context.timers.create(step);
    this.stepTimer.after(delayMs);
  }
}

/** A node reads the framing that it writes. A node that has written nothing gets a line. */
function plainFormFor({ hasReceived, isLineFramed }: Connection): Form {
  return hasReceived && !isLineFramed ? 'plainBare' : 'plainLine';
}
