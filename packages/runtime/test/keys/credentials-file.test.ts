import { generateKeyPairSync, sign, verify } from 'node:crypto';
import { chmodSync, existsSync, readFileSync, statSync, writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { afterEach, describe, expect, test, vi } from 'vitest';
import { scratchFolder } from '../../../../test/kit/folders.js';
import { makeCredentials } from '../../src/keys/credentials.js';
import { readCredentials, writeNewFiles } from '../../src/keys/credentials-file.js';
import { createTestCertificate } from './certificates.js';

const mount = vi.hoisted(() => ({ isReadOnly: false }));
vi.mock('node:fs', async (importOriginal) => {
  const fs = await importOriginal<typeof import('node:fs')>();
  const accessSync: typeof fs.accessSync = (path, mode) => {
    if (mount.isReadOnly) throw Object.assign(new Error('read-only'), { code: 'EROFS' });
    fs.accessSync(path, mode);
  };
  return { ...fs, accessSync };
});

const good = await createTestCertificate('Ed25519');
const other = await createTestCertificate('Ed25519');

/** Writes the files to a new folder, with a private key file. */
function written({ key, cert }: { key?: string; cert?: string }): [string, string] {
  const folder = scratchFolder();
  const [keyFile, certFile] = [join(folder, 'peer.key'), join(folder, 'peer.crt')];
  if (key !== undefined) writeFileSync(keyFile, key, { mode: 0o600 });
  if (cert !== undefined) writeFileSync(certFile, cert);
  return [keyFile, certFile];
}

test('key, certificate and fingerprint are read as they were written', async () => {
  const made = await makeCredentials(30);
  const key = made.privateKey.export({ type: 'pkcs8', format: 'pem' }) as string;
  const read = readCredentials(...written({ key, cert: made.certificate }));
  if (!read.ok) throw new Error(read.error);
  const { fingerprint, certificate, privateKey, publicKey } = read.value;
  expect({ fingerprint, certificate }).toEqual({
    fingerprint: made.fingerprint,
    certificate: made.certificate,
  });
  const message = Buffer.from('what a node says');
  expect(verify(null, message, made.publicKey, sign(null, message, privateKey))).toBe(true);
  expect(verify(null, message, publicKey, sign(null, message, made.privateKey))).toBe(true);
});

test('files that PowerShell has saved as UTF-16 are accepted', () => {
  const [keyFile, certFile] = written(good);
  const before = readCredentials(keyFile, certFile);
  for (const file of [keyFile, certFile]) {
    writeFileSync(file, `\uFEFF${readFileSync(file, 'utf8')}`, 'utf16le');
  }
  expect(before.ok).toBe(true);
  expect(readCredentials(keyFile, certFile)).toEqual(before);
});

const withPassword = generateKeyPairSync('ed25519', {
  privateKeyEncoding: { type: 'pkcs8', format: 'pem', cipher: 'aes-256-cbc', passphrase: 'x' },
  publicKeyEncoding: { type: 'spki', format: 'pem' },
}).privateKey;

test.each([
  [
    'no key',
    { cert: good.cert },
    /peer\.key: there is no such file: create a pair with .*hearsay peer keygen/,
  ],
  ['no certificate', { key: good.key }, /peer\.crt: there is no such file: .* with --cert$/],
  ['a key that is none', { ...good, key: 'hello' }, /peer\.key: this is not a PEM private key: /],
  [
    'a certificate as a key',
    { ...good, key: good.cert },
    /peer\.key: this is a certificate, not a key: exchange --key and --cert/,
  ],
  [
    'a key as a certificate',
    { ...good, cert: good.key },
    /peer\.crt: this is not a PEM certificate/,
  ],
  ['a key with a password', { ...good, key: withPassword }, /peer\.key: this key has a password,/],
  [
    'an RSA key',
    await createTestCertificate('RSA'),
    /peer\.key: this is not an Ed25519 key \(but rsa\): create a pair/,
  ],
  [
    'another’s certificate',
    { ...good, cert: other.cert },
    /peer\.crt: this certificate does not match the key in .*peer\.key: create a pair/,
  ],
  [
    'a certificate that has run out',
    await createTestCertificate('Ed25519', [-3, -1]),
    /peer\.crt: this certificate is only valid from .* GMT to .* GMT: create a pair/,
  ],
])('%s is reported in one line with a fix', (_, texts, line) => {
  const read = readCredentials(...written(texts));
  expect(read).toEqual({ ok: false, error: expect.stringMatching(line) });
  expect(read).toEqual({ ok: false, error: expect.not.stringContaining('\n') });
});

test.runIf(process.platform !== 'win32').each([0o640, 0o604, 0o620])(
  'a key with mode %o is refused, since other users can access it',
  (mode) => {
    const [key, cert] = written(good);
    chmodSync(key, mode);
    const error = `${key}: other users may read or change this private key: chmod 600 ${key}`;
    expect(readCredentials(key, cert)).toEqual({ ok: false, error });
    chmodSync(key, 0o600);
    expect(readCredentials(key, cert).ok).toBe(true);
  },
);

describe.runIf(process.platform !== 'win32')('a key file that this user cannot change', () => {
  /** Reads a key with this mode that belongs to another user, such as root. */
  function readForeign(mode: number) {
    const [key, cert] = written(good);
    chmodSync(key, mode);
    const { uid } = statSync(key);
    vi.spyOn(process, 'getuid').mockReturnValue(uid + 1);
    const warnings: string[] = [];
    const read = readCredentials(key, cert, (line) => warnings.push(line));
    return { key, read, warnings };
  }

  afterEach(() => {
    vi.restoreAllMocks();
    mount.isReadOnly = false;
  });

  test('is accepted on a read-only mount, even if it belongs to this user', () => {
    const [key, cert] = written(good);
    chmodSync(key, 0o444);
    expect(readCredentials(key, cert).ok).toBe(false);
    mount.isReadOnly = true;
    expect(readCredentials(key, cert).ok).toBe(true);
  });

  test('is accepted with another owner, such as a container secret', () => {
    const { key, read, warnings } = readForeign(0o444);
    expect(read.ok).toBe(true);
    expect(warnings).toEqual([
      `${key}: all users of this machine or container can read this private key`,
    ]);
  });

  test('is accepted without a warning if only a group can read it, as on Kubernetes', () => {
    expect(readForeign(0o440)).toMatchObject({ read: { ok: true }, warnings: [] });
  });

  test.each([0o664, 0o646])('is refused if other users can write it, with mode %o', (mode) => {
    const { key, read } = readForeign(mode);
    const error = expect.stringContaining(`copy it with install -m 600 ${key} my.key`);
    expect(read).toEqual({ ok: false, error });
  });
});

test('new files are written all or not at all, and never overwrite others', () => {
  const [key, cert] = written({ cert: 'mine' });
  const files = [
    { path: key, text: 'secret', mode: 0o600, flag: '--key' },
    { path: cert, text: 'shown', mode: 0o644, flag: '--cert' },
  ] as const;
  expect(writeNewFiles(files)).toEqual({
    ok: false,
    error: `${cert}: it already exists and is not overwritten: use it, or name another with --cert`,
  });
  expect([existsSync(key), readFileSync(cert, 'utf8')]).toEqual([false, 'mine']);
  expect(writeNewFiles(files.slice(0, 1)).ok).toBe(true);
  expect(readFileSync(key, 'utf8')).toBe('secret');
  if (process.platform !== 'win32') expect(statSync(key).mode & 0o777).toBe(0o600);
});
