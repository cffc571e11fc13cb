/**
 * Signed gossip and votes (Ed25519, RFC 8032). A node that passes them on can neither change them
 * nor forge others.
 *
 * The signature covers the text before it. The same key is used in TLS; there the signed data
 * starts with 64 spaces (RFC 8446, 4.4.3), gossip with a digit and a vote with a letter, so none
 * can be used as another.
 */
import { createPrivateKey, createPublicKey, hash, type KeyObject, sign, verify } from 'node:crypto';
import { BoundedMap } from './bounded-map.js';
import { type Fingerprint, fingerprintOf } from './fingerprint.js';

export interface Signer {
  readonly fingerprint: Fingerprint;
  /** The suffix that signs the text. */
  sign(text: string): string;
}

export interface SignedText {
  readonly text: string;
  readonly signer: Fingerprint;
  /** Verifies the signature; takes about 100 µs. */
  isGenuine(): boolean;
}

/** Header of an Ed25519 key in a SubjectPublicKeyInfo (RFC 8410, 4). */
const derHeader = Buffer.from('302a300506032b6570032100', 'hex');
/** The PKCS #8 header before the 32 bytes of a private key (RFC 8410, 7). */
const privateDerHeader = Buffer.from('302e020100300506032b657004220420', 'hex');
/**
 * Key and signature in Base64url (RFC 4648, 5): 32 and 64 bytes. The unused bits at their ends must
 * be zero. With other encodings of the same bytes, a peer could turn one message into several.
 */
const signaturePattern = /^:Signed:([\w-]{42}[AEIMQUYcgkosw048]):([\w-]{85}[AQgw])$/;
const signatureLength = ':Signed::'.length + 43 + 86;

/** The same secret gives the same key. */
export function keyFromSecret(secret: string): KeyObject {
  const key = Buffer.concat([privateDerHeader, hash('sha256', secret, 'buffer')]);
  return createPrivateKey({ key, format: 'der', type: 'pkcs8' });
}

export function signerOf(privateKey: KeyObject): Signer {
  const der = createPublicKey(privateKey).export({ type: 'spki', format: 'der' });
  const key = der.subarray(derHeader.length).toString('base64url');
  return {
    fingerprint: fingerprintOf(der),
    sign: (text) =>
      `:Signed:${key}:${sign(undefined, Buffer.from(text), privateKey).toString('base64url')}`,
  };
}

/** Undefined if there is no signature. Never throws. */
export function readSigned(whole: string): SignedText | undefined {
  const match = signaturePattern.exec(whole.slice(-signatureLength));
  if (match === null) return undefined;
  const keyText = match[1] as string;
  const key = recentKeys.get(keyText) ?? addKey(keyText);
  const text = whole.slice(0, -signatureLength);
  return {
    text,
    signer: key.fingerprint,
    isGenuine: () => {
      // OpenSSL 3 reads a JWK (RFC 8037, 2) much faster than DER.
      const jwk = { kty: 'OKP', crv: 'Ed25519', x: keyText };
      key.publicKey ??= createPublicKey({ key: jwk, format: 'jwk' });
      const signature = Buffer.from(match[2] as string, 'base64url');
      return verify(undefined, Buffer.from(text), key.publicKey, signature);
    },
  };
}

type Key = { readonly fingerprint: Fingerprint; publicKey?: KeyObject };

/** The same few keys sign again and again. */
const recentKeys = new BoundedMap<string, Key>(256);

function addKey(text: string): Key {
  const bytes = Buffer.concat([derHeader, Buffer.from(text, 'base64url')]);
  return recentKeys.getOrInsertComputed(text, () => ({ fingerprint: fingerprintOf(bytes) }));
}
