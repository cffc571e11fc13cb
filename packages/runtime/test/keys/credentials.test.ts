import { X509Certificate } from 'node:crypto';
import { LIMITS } from '@hearsay/common/limits';
import { expect, test } from 'vitest';
import { certificateDays, makeCredentials, verifyCertificate } from '../../src/keys/credentials.js';

const { certificate: pem, fingerprint } = await makeCredentials(certificateDays);
const certificate = new X509Certificate(pem);
const [firstMs, lastMs] = [certificate.validFrom, certificate.validTo].map(Date.parse) as [
  number,
  number,
];

test("a new certificate contains its key's fingerprint and is valid for ten years from yesterday", () => {
  expect(verifyCertificate(certificate, Date.now())).toEqual({ ok: true, value: fingerprint });
  const days = [firstMs, lastMs].map((ms) => Math.round((ms - Date.now()) / 86_400_000));
  expect(days).toEqual([-1, 3_650]);
});

test.each([
  ['before its time', firstMs - LIMITS.clockSkewMs, -1, 'certificate-not-yet-valid'],
  ['after it', lastMs + LIMITS.clockSkewMs, 1, 'certificate-expired'],
])(
  'a certificate is accepted %s its validity by up to the allowed clock skew',
  (_, wallMs, moreMs, error) => {
    expect(verifyCertificate(certificate, wallMs).ok).toBe(true);
    expect(verifyCertificate(certificate, wallMs + moreMs)).toEqual({
      ok: false,
      error,
    });
  },
);

test('a key of an unsupported type is refused without an exception', () => {
  const der = Buffer.from(certificate.raw);
  // The ID of Ed25519 (1.3.101.112) appears for the signature algorithm, the key, and the
  // signature.
  const ed25519 = Buffer.from('06032b6570', 'hex');
  const ofKey = der.lastIndexOf(ed25519, der.lastIndexOf(ed25519) - 1);
  der.writeUInt8(0x11, ofKey + 4);
  const unknown = new X509Certificate(der);
  expect(() => unknown.publicKey).toThrow();
  expect(verifyCertificate(unknown, Date.now())).toEqual({ ok: false, error: 'certificate-unfit' });
});
