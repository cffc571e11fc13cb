/** Node has codes for only some of the reasons why TLS refuses a certificate. */
import type { TLSSocket } from 'node:tls';

/** Why TLS has not authorized the other side, in OpenSSL's words if the runtime gives them. */
export function verifyMessageOf(socket: TLSSocket): string {
  const { _handle: tls } = socket as { _handle?: { verifyError?(): Error | null } };
  return tls?.verifyError?.()?.message ?? `${socket.authorizationError}`;
}
