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
/** Key and signature in Base64url (RFC 4648, 5): 32 and 64 bytes. */
const signaturePattern = /:Signed:([\w-]{43}):([\w-]{86})$/;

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
  const [end, keyText = '', signatureText = ''] = signaturePattern.exec(whole) ?? [];
  const [key, signature] = [keyOf(keyText), decodeCanonical(signatureText)];
  if (end === undefined || key === undefined || signature === undefined) return undefined;
  const text = whole.slice(0, -end.length);
  return {
    text,
    signer: key.fingerprint,
    isGenuine: () => {
      // OpenSSL 3 reads a JWK (RFC 8037, 2) much faster than DER.
      const jwk = { kty: 'OKP', crv: 'Ed25519', x: keyText };
      key.publicKey ??= createPublicKey({ key: jwk, format: 'jwk' });
      return verify(undefined, Buffer.from(text), key.publicKey, signature);
    },
  };
}

/** The same few keys sign again and again. */
const recentKeys = new BoundedMap<string, { fingerprint: Fingerprint; publicKey?: KeyObject }>(256);

function keyOf(text: string) {
  const bytes = recentKeys.has(text) ? undefined : decodeCanonical(text);
  if (bytes?.length)
    recentKeys.set(text, { fingerprint: fingerprintOf(Buffer.concat([derHeader, bytes])) });
  return recentKeys.get(text);
}

/**
 * Rejects other encodings of the same bytes: with them, a forwarding peer could turn one message
 * into several.
 */
function decodeCanonical(text: string): Buffer | undefined {
  const bytes = Buffer.from(text, 'base64url');
  return bytes.toString('base64url') === text ? bytes : undefined;
}
