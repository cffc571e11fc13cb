/** Signed messages, and what happens if a relay changes them. */
import { createPrivateKey, generateKeyPairSync } from 'node:crypto';
import * as fc from 'fast-check';
import { expect, test } from 'vitest';
import { fingerprintOf } from '../src/fingerprint.js';
import { readSigned, signerOf } from '../src/signatures.js';

const { privateKey, publicKey } = generateKeyPairSync('ed25519');
const signer = signerOf(privateKey);
const text = '1770000000.100:127.0.0.1:8081:GOSSIP1:hello';
const signedText = text + signer.sign(text);

test('a signed text is parsed again, with the fingerprint of its key', () => {
  const read = readSigned(signedText);
  const der = publicKey.export({ type: 'spki', format: 'der' });
  expect(read).toMatchObject({ text, signer: fingerprintOf(der) });
  expect(read?.isGenuine()).toBe(true);
  expect(signer.fingerprint).toBe(fingerprintOf(der));
});

test('the signature is that of RFC 8032, 7.1, test 2', () => {
  const secret = '4ccd089b28ff96da9db6c346ec114e0f5b8a319f35aba624da8cf6ed4fb8a6fb';
  const der = Buffer.from(`302e020100300506032b657004220420${secret}`, 'hex');
  const key = createPrivateKey({ key: der, type: 'pkcs8', format: 'der' });
  const signature = signerOf(key).sign('r').split(':').at(-1) ?? '';
  expect(Buffer.from(signature, 'base64url').toString('hex')).toBe(
    '92a009a9f0d4cab8720e820b5f642540a2b27b5416503f8fb3762223ebdb69da' +
      '085ac1e43e15996e458f3613d0f11d8c387b2eaeb4302aeeb00d291612bb0c00',
  );
});

test('after a change of any character a signed message is not valid for the same key', {
  tags: 'slow',
}, async () => {
  const change = fc.tuple(
    fc.nat(signedText.length - 1),
    fc.constantFrom(...'0123456789:_-abcXYZ .'),
  );
  await fc.assert(
    fc.property(change, ([at, character]) => {
      const altered = signedText.slice(0, at) + character + signedText.slice(at + 1);
      fc.pre(altered !== signedText);
      expect(readSigned(altered)?.isGenuine() ?? false).toBe(false);
    }),
    { numRuns: 2_000 },
  );
});

test('a text without a signature, or with half of one, counts as unsigned', () => {
  for (const other of ['', text, signedText.slice(0, -1), `${signedText}=`, `${signedText}\n`]) {
    expect(readSigned(other)).toBeUndefined();
  }
});

test('no text makes the parser throw', async () => {
  await fc.assert(
    fc.property(fc.string(), fc.stringMatching(/^[\w-]{43}:[\w-]{86}$/), (before, end) => {
      expect([true, false, undefined]).toContain(
        readSigned(`${before}:Signed:${end}`)?.isGenuine(),
      );
    }),
  );
});
