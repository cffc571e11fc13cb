/**
 * Admission to a closed network, by the rules of the socket runtime. Labels stand for secrets or
 * authorities, and no certificate is made.
 */
import type { Fingerprint } from '@hearsay/common/fingerprint';
import type { AdmissionFailure } from '@hearsay/common/reasons';

export class SimulatedTrust {
  /** The label that has admitted each key most recently. */
  readonly admittedBy = new Map<Fingerprint | undefined, string>();

  constructor(public labels: readonly string[]) {}

  /** Whether a key was last admitted with a label that has since been removed. */
  isUnproven(key: Fingerprint | undefined): boolean {
    const label = this.admittedBy.get(key);
    return label !== undefined && !this.labels.includes(label);
  }
}

export interface HandshakeSide {
  /** The fingerprint that the other side sees; without it the connection is not encrypted. */
  readonly fingerprint: Fingerprint | undefined;
  /** Given in a closed network. */
  readonly trust?: SimulatedTrust | undefined;
}

/**
 * Admits two nodes to each other if they share a label. On real sockets, a node without TLS reads
 * its refusal from the bytes of the other side; here it is told like a node with TLS.
 *
 * @returns the reason that each side gets, if they are not admitted.
 */
export function shakeHands(
  dialer: HandshakeSide,
  listener: HandshakeSide,
): Record<'dialer' | 'listener', AdmissionFailure> | undefined {
  if (dialer.trust === undefined) return { dialer: 'needs-secret', listener: 'no-secret' };
  if (listener.trust === undefined) return { dialer: 'no-secret', listener: 'needs-secret' };
  const shared = dialer.trust.labels.find((label) => listener.trust?.labels.includes(label));
  if (shared === undefined) return { dialer: 'other-secret', listener: 'other-secret' };
  dialer.trust.admittedBy.set(listener.fingerprint, shared);
  listener.trust.admittedBy.set(dialer.fingerprint, shared);
  return undefined;
}
