/**
 * Asks TLS whether a node can use its key and certificates. A TLS library loads many keys that it
 * cannot use, such as those on a curve that TLS 1.3 lacks, and only a handshake shows that. So the
 * node connects to itself in memory, with the options of its real connections.
 */
import { type Duplex, duplexPair } from 'node:stream';
import { connect, createServer, type SecureContextOptions, type TLSSocket } from 'node:tls';
import { failure, type Result, success } from '@hearsay/common/result';
import { realTime } from '../system/real-time.js';
import { verifyMessageOf } from './verify-message.js';

export interface TlsRefusal {
  /** Whether TLS cannot sign with the key, or refuses a certificate of the chain. */
  readonly of: 'key' | 'certificate';
  /** The words of the TLS library. */
  readonly reason: string;
}

type Outcome = Result<void, TlsRefusal>;

/** The dates are checked elsewhere, with an allowance for the clock of the authority. */
const dateErrors = ['CERT_NOT_YET_VALID', 'CERT_HAS_EXPIRED'];

/** A handshake takes milliseconds, but Bun before 1.5 never answers one. */
const patienceMs = 2_000;

/** Fails only if TLS refuses something. Never rejects. */
export async function tryHandshake(options: SecureContextOptions): Promise<Outcome> {
  const ends = duplexPair();
  const unanswered = Promise.withResolvers<Outcome>();
  const timer = realTime.setTimeout(() => unanswered.resolve(success(undefined)), patienceMs);
  try {
    return await Promise.race([handshakeOver(ends, options), unanswered.promise]);
  } catch (error) {
    const { reason, message } = error as Error & { reason?: string };
    const words = reason ?? message;
    // OpenSSL calls the certificates above the node's own "ca", and a signature's hash "md".
    return failure({ of: /\b(ca|md)\b/.test(words) ? 'certificate' : 'key', reason: words });
  } finally {
    realTime.clearTimeout(timer);
    for (const end of ends) end.destroy();
  }
}

function handshakeOver(
  [serverEnd, clientEnd]: readonly [Duplex, Duplex],
  options: SecureContextOptions,
): Promise<Outcome> {
  return new Promise((resolve, reject) => {
    const lenient = { ...options, rejectUnauthorized: false };
    const server = createServer({ ...lenient, requestCert: true });
    const client = connect({ ...lenient, socket: clientEnd, checkServerIdentity: () => undefined });
    client.on('error', reject);
    server.on('tlsClientError', reject);
    server.on('secureConnection', (accepted) => {
      accepted.on('error', reject);
      const refusing = [accepted, client].find(refusesCertificate);
      if (refusing === undefined) return resolve(success(undefined));
      resolve(failure({ of: 'certificate', reason: verifyMessageOf(refusing) }));
    });
    server.emit('connection', serverEnd);
  });
}

function refusesCertificate({ authorized, authorizationError }: TLSSocket): boolean {
  return !authorized && !dateErrors.includes(`${authorizationError}`);
}
