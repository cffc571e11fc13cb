import { randomBytes, randomUUID } from 'node:crypto';
import { expect, test } from 'vitest';
import { trustOfSecret } from '../../src/keys/admission.js';
import { newSecret, parseSecrets } from '../../src/keys/secrets.js';

const secret = '9f2c41d7b86e05a3c1f4e8027d5b96ae30c7f1b2648d0e5a9c3b7f16d2e4a805';

test('new secrets have 64 hexadecimal digits and differ', () => {
  expect(newSecret()).toMatch(/^[\da-f]{64}$/);
  expect(newSecret()).not.toBe(newSecret());
});

test.each([
  ['as it is', secret],
  ['in upper case', `${secret.toUpperCase()}\n`],
  ['between blank lines and comments', `# since May\r\n\r\n \t${secret}  # new\r\n\r\n`],
  ['after a comment that ends with a carriage return', `# since May\r${secret}\r`],
  ['in quotes', `"${secret}"`],
  ['twice, with a byte order mark from joined files', `${secret}\n\ufeff${secret}\n`],
])('a secret is read %s', (_, text) => {
  expect(parseSecrets(text)).toEqual({ ok: true, value: [secret] });
});

test('what other generators of secrets print is accepted, and Base64 keeps its case', () => {
  for (let round = 0; round < 500; round += 1) {
    const base64 = randomBytes(32).toString('base64');
    const secrets = [newSecret(), randomBytes(16).toString('hex'), randomUUID(), base64];
    expect(parseSecrets(secrets.join(','))).toEqual({ ok: true, value: secrets });
  }
});

test.each([
  ['', 'holds no secret'],
  ['# none yet\n', 'holds no secret'],
  ['hunter2', 'fewer than 32 characters'],
  [secret.slice(0, 31), 'fewer than 32 characters'],
  ['0'.repeat(64), 'not random'],
  ['deadbeef'.repeat(8), 'not random'],
  ['0123456789abcdef'.repeat(4), 'not random'],
  ['abcdefghijklmnopqrstuvwxyz0123456789', 'not random'],
  ['please-change-this-before-you-go-to-production', 'not random'],
  [`HEARSAY_SECRET=${secret}`, 'line 1 is not a secret'],
  [`${secret}\n${secret}!`, 'line 2 is not a secret'],
  [Array.from({ length: 9 }, (_, digit) => digit + secret).join('\n'), 'more than 8 secrets'],
])('the text %j is refused, and the error does not repeat it', (text, problem) => {
  const parsed = parseSecrets(text);
  expect(parsed).toEqual({ ok: false, error: expect.stringContaining(problem) });
  expect(JSON.stringify(parsed)).not.toMatch(/9f2c41|hunter|deadbeef|please/);
});

test('a secret gives the same label and authority in every version', () => {
  const { label, authorities } = trustOfSecret(secret);
  expect([label, ...authorities]).toMatchInlineSnapshot(`
    [
      "d09414a9cc08c503",
      "-----BEGIN CERTIFICATE-----
    MIIBCDCBu6ADAgECAhAB3eu5d3J3GAUXtG6RAuAGMAUGAytlcDAbMRkwFwYDVQQD
    DBBkMDk0MTRhOWNjMDhjNTAzMCAXDTUwMDEwMTAwMDAwMFoYDzk5OTkxMjMxMjM1
    OTU5WjAbMRkwFwYDVQQDDBBkMDk0MTRhOWNjMDhjNTAzMCowBQYDK2VwAyEAMCwS
    x6kiH44Qflf4Z8l4CO0CK4f9TeayTOnTOH6lNXqjEzARMA8GA1UdEwEB/wQFMAMB
    Af8wBQYDK2VwA0EA/CtbBqNKwCz8bq+R4hQpN6hMpC9FQF8vfLAeEPD2NPdU1PNT
    tf4XhKU/o6RCoGydXG9KDFWdxFSPrdjDRshIAQ==
    -----END CERTIFICATE-----
    ",
    ]
  `);
});
