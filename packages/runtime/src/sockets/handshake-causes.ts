/** Turns the errors of a TLS library into the reasons that a node logs. */
import type { X509Certificate } from 'node:crypto';
import type { TLSSocket } from 'node:tls';
import type { CertificateFailure, HandshakeFailure } from '@hearsay/common/reasons';
import { expiryMsOf } from '../keys/chains.js';
import { verifyMessageOf } from '../keys/verify-message.js';
import { realTime } from '../system/real-time.js';

/** Why an authority of `--ca` has not admitted the certificate of this connection. */
export function certificateFailureOf(
  socket: TLSSocket,
  certificate: X509Certificate,
): CertificateFailure {
  const code = `${socket.authorizationError}`;
  if (code === 'CERT_NOT_YET_VALID') return 'certificate-not-yet-valid';
  if (code === 'CERT_HAS_EXPIRED')
    return expiryMsOf(certificate) <= realTime.wallMs()
      ? 'certificate-expired'
      : 'authority-expired';
  if (/ISSUER|SIGNATURE|SELF_SIGNED|UNTRUSTED/.test(code)) return 'unknown-authority';
  // Node has no code for a weak key, and the same code for a wrong usage and a wrong issuer.
  if (/too weak|too small/.test(verifyMessageOf(socket))) return 'certificate-weak';
  return code === 'INVALID_PURPOSE' ? 'certificate-usage' : 'certificate-invalid';
}

/**
 * Some errors are only described in OpenSSL's message, which differs between versions.
 * @param onAlert the reason if the other side has refused with a TLS alert.
 */
export function handshakeFailureOf(
  { code = '', message }: NodeJS.ErrnoException,
  onAlert: HandshakeFailure,
): HandshakeFailure {
  if (/protocol version|unsupported protocol/.test(message)) return 'old-tls';
  if (/bad ?signature|signature failure/i.test(message)) return 'certificate-forged';
  if (/ alert /.test(message)) return onAlert;
  return code === 'ECONNRESET' || code === 'EPIPE' ? 'hung-up' : 'no-tls';
}
