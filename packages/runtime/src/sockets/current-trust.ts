/** The secrets or authorities that a node trusts, and the connections that each admitted. */
import type { KeyObject } from 'node:crypto';
import type { Socket } from 'node:net';
import { createSecureContext, type SecureContext, type SecureContextOptions } from 'node:tls';
import type { Fingerprint } from '@hearsay/common/fingerprint';
import type { LogRecord } from '@hearsay/common/log/records';
import { awaitProofs } from '@hearsay/common/node/key-proofs';
import type { Admission, Trust } from '../keys/admission.js';
import { contextOptions } from '../keys/context-options.js';
import type { ExpiryWatch } from '../keys/expiry-watch.js';
import { realTime, type Timer } from '../system/real-time.js';

export interface TrustEvents {
  record(record: LogRecord): void;
  trustReduced(unproven: ReadonlySet<Fingerprint>): void;
}

interface AdmittedKey {
  readonly sockets: Set<Socket>;
  /** What has admitted the key most recently. */
  trust: Trust;
}

export class CurrentTrust {
  private contexts = new Map<Trust, SecureContext>();
  private authorities = new Set<string>();
  private readonly keys = new Map<Fingerprint, AdmittedKey>();
  private readonly stopWatching: (() => void) | undefined;
  private proofTimer: Timer | undefined;

  constructor(
    admission: Admission,
    private readonly privateKey: KeyObject,
    private readonly events: TrustEvents,
    private readonly expiry: ExpiryWatch,
  ) {
    this.use(admission.trusts);
    this.stopWatching = admission.watch?.((trusts, file) => this.change(trusts, file));
  }

  withLabel(label: string | undefined): Trust | undefined {
    return this.contexts.keys().find((trust) => trust.label === label);
  }

  /** All that the node trusts. The one with this label is first, if there is one. */
  startingWith(label: string | undefined): Trust[] {
    const first = this.withLabel(label);
    const others = this.contexts
      .keys()
      .filter((trust) => trust !== first)
      .toArray();
    return first === undefined ? others : [first, ...others];
  }

  contextOf(trust: Trust): SecureContext | undefined {
    return this.contexts.get(trust);
  }

  optionsOf({ identityOf, authorities }: Trust): SecureContextOptions {
    return contextOptions(identityOf(this.privateKey), authorities);
  }

  admit(socket: Socket, fingerprint: Fingerprint, trust: Trust): void {
    const key = this.keys.getOrInsert(fingerprint, { sockets: new Set(), trust });
    key.trust = trust;
    key.sockets.add(socket);
    socket.once('close', () => {
      key.sockets.delete(socket);
      if (key.sockets.size === 0) this.keys.delete(fingerprint);
    });
  }

  close(): void {
    this.stopWatching?.();
    realTime.clearTimeout(this.proofTimer);
  }

  private use(trusts: readonly Trust[]): void {
    const contextOf = (trust: Trust) => createSecureContext(this.optionsOf(trust));
    this.contexts = new Map(trusts.map((trust) => [trust, contextOf(trust)]));
    this.authorities = new Set(trusts.flatMap(({ authorities }) => authorities));
    this.expiry.watch(trusts.flatMap(({ ownChain = [] }) => ownChain));
  }

  private change(trusts: readonly Trust[], file: string): void {
    this.use(trusts);
    this.events.record({ event: 'trust-changed', file, trusted: this.authorities.size });
    realTime.clearTimeout(this.proofTimer);
    const unproven = () =>
      this.keys
        .entries()
        .filter(([, { trust }]) => !this.isCurrent(trust))
        .toArray();
    awaitProofs({
      unprovenKeys: () => new Set(unproven().map(([fingerprint]) => fingerprint)),
      requestProofs: (keys) => this.events.trustReduced(keys),
      disconnectUnproven: () => {
        const sockets = unproven().flatMap(([, key]) => [...key.sockets]);
        for (const socket of sockets) socket.destroy();
        this.events.record({ event: 'trust-ended', connections: sockets.length });
      },
      after: (delayMs, nextRound) => {
        this.proofTimer = realTime.setTimeout(nextRound, delayMs);
      },
    });
  }

  isCurrent({ authorities }: Trust): boolean {
    return authorities.every((authority) => this.authorities.has(authority));
  }
}
