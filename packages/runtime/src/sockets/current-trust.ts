/**
 * The secrets or authorities that a running node trusts, and the connections that each admitted.
 *
 * A connection that was admitted with a removed secret may belong to a node that has the new secret
 * too. So the node first opens another connection to each connected node. A key that is admitted
 * there keeps all its connections, and the connections of the other keys are closed.
 */
import type { KeyObject } from 'node:crypto';
import type { Socket } from 'node:net';
import { createSecureContext, type SecureContext, type SecureContextOptions } from 'node:tls';
import type { Fingerprint } from '@hearsay/common/fingerprint';
import { LIMITS } from '@hearsay/common/limits';
import type { LogRecord } from '@hearsay/common/log/records';
import type { Admission, Trust } from '../keys/admission.js';

export interface TrustEvents {
  record(record: LogRecord): void;
  trustReduced(unproven: ReadonlySet<Fingerprint>): void;
}

interface AdmittedKey {
  readonly sockets: Set<Socket>;
  /** What has admitted the key most recently. */
  trust: Trust;
}

/** A key gets several rounds to be admitted again, because a dial can fail on a busy machine. */
const proofRounds = 3;
/** Milliseconds of one round: the time that a dial may take. */
const proofRoundMs = LIMITS.dialMs;

export class CurrentTrust {
  private contexts = new Map<Trust, SecureContext>();
  private authorities = new Set<string>();
  private readonly keys = new Map<Fingerprint, AdmittedKey>();
  private readonly stopWatching: (() => void) | undefined;
  private proofTimer: NodeJS.Timeout | undefined;

  constructor(
    admission: Admission,
    private readonly privateKey: KeyObject,
    private readonly events: TrustEvents,
  ) {
    this.use(admission.trusts);
    this.stopWatching = admission.watch?.((trusts, file) => this.change(trusts, file));
  }

  withLabel(label: string | undefined): Trust | undefined {
    return [...this.contexts.keys()].find((trust) => trust.label === label);
  }

  /** All that the node trusts. The one with this label is first, if there is one. */
  startingWith(label: string | undefined): Trust[] {
    const first = this.withLabel(label);
    const others = [...this.contexts.keys()].filter((trust) => trust !== first);
    return first === undefined ? others : [first, ...others];
  }

  contextOf(trust: Trust): SecureContext | undefined {
    return this.contexts.get(trust);
  }

  admit(socket: Socket, fingerprint: Fingerprint, trust: Trust): void {
    const key = this.keys.get(fingerprint) ?? { sockets: new Set(), trust };
    this.keys.set(fingerprint, key);
    key.trust = trust;
    key.sockets.add(socket);
    socket.once('close', () => {
      key.sockets.delete(socket);
      if (key.sockets.size === 0) this.keys.delete(fingerprint);
    });
  }

  close(): void {
    this.stopWatching?.();
    clearTimeout(this.proofTimer);
  }

  private use(trusts: readonly Trust[]): void {
    const contextOf = ({ identityOf, authorities }: Trust) =>
      createSecureContext(contextOptions(identityOf(this.privateKey), authorities));
    this.contexts = new Map(trusts.map((trust) => [trust, contextOf(trust)]));
    this.authorities = new Set(trusts.flatMap(({ authorities }) => authorities));
  }

  private change(trusts: readonly Trust[], file: string): void {
    this.use(trusts);
    this.events.record({ event: 'trust-changed', file, trusted: this.authorities.size });
    clearTimeout(this.proofTimer);
    this.proveKeys(proofRounds);
  }

  private proveKeys(roundsLeft: number): void {
    const unproven = new Map([...this.keys].filter(([, { trust }]) => !this.isCurrent(trust)));
    if (unproven.size === 0) return;
    if (roundsLeft > 0) {
      this.proofTimer = setTimeout(() => this.proveKeys(roundsLeft - 1), proofRoundMs);
      return this.events.trustReduced(new Set(unproven.keys()));
    }
    const sockets = [...unproven.values()].flatMap((key) => [...key.sockets]);
    for (const socket of sockets) socket.destroy();
    this.events.record({ event: 'trust-ended', connections: sockets.length });
  }

  isCurrent({ authorities }: Trust): boolean {
    return authorities.every((authority) => this.authorities.has(authority));
  }
}

/** The list of authorities replaces those of the system, also if it is empty. */
export function contextOptions(
  { privateKey, chain }: ReturnType<Trust['identityOf']>,
  authorities: readonly string[],
): SecureContextOptions {
  const key = privateKey.export({ type: 'pkcs8', format: 'pem' });
  return { key, cert: chain, ca: [...authorities], minVersion: 'TLSv1.3' };
}
