/**
 * Decides whether a failed dial shows that no process listens at an address.
 *
 * Usually the machine refuses the connection. A proxy, such as the sidecar of a service mesh,
 * accepts it first, and hangs up when its own dial is refused. A live peer at its limits can hang
 * up too. So a hang-up counts only with `dialsFromBothEnds`, where such a peer dials back.
 */
import type { NodeId } from '@hearsay/common/address';
import type { PeerContext } from '../context.js';

export function isRefusal({ settings }: PeerContext, reason: string | undefined): boolean {
  // With TLS, `closed` follows a handshake, which only a running process can have made.
  const hangUp = settings.transport === 'tls' ? 'hung-up' : 'closed';
  return reason === 'refused' || (reason === hangUp && settings.dialsFromBothEnds);
}

/** Why the last attempt to connect to an address has failed. Each refusal is `refused`. */
export function failureAt(context: PeerContext, id: NodeId): string | undefined {
  const reason = context.connectFailures.get(id);
  return isRefusal(context, reason) ? 'refused' : reason;
}
