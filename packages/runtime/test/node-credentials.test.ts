/** Secrets and certificate authorities, from the options and the files to a connection. */
import { X509Certificate } from 'node:crypto';
import { chmodSync, renameSync, rmSync, symlinkSync, writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { describe, expect, onTestFinished, test, vi } from 'vitest';
import { trustOfSecret } from '../src/keys/admission.js';
import { type Credentials, makeCredentials, verifyCertificate } from '../src/keys/credentials.js';
import { newSecret } from '../src/keys/secrets.js';
import { realMachine } from '../src/machine.js';
import { credentialsFor } from '../src/node-credentials.js';
import { createIssued, type IssuedCertificate } from './keys/certificates.js';
import { openNode, until } from './observed-node.js';
import { scratchFolder } from './scratch.js';

type Flags = Partial<Parameters<typeof credentialsFor>[0]>;

const [secret, nextSecret] = [newSecret(), newSecret()];
const labelsOf = (...secrets: string[]) => secrets.map((one) => trustOfSecret(one).label);

async function load(flags: Flags, warn: (line: string) => void = () => {}) {
  const all = { transport: 'tcp', key: undefined, cert: undefined, ...flags };
  return (await credentialsFor(all, realMachine(warn))) as Credentials;
}

function fileWith(content: string | Buffer): string {
  const path = join(scratchFolder(), 'file');
  writeFileSync(path, content, { mode: 0o600 });
  return path;
}

/** Loads credentials and watches their files on a fake clock. */
async function watch(flags: Flags) {
  const warnings: string[] = [];
  const { admission } = await load(flags, (line) => warnings.push(line));
  vi.useFakeTimers({ toFake: ['setInterval', 'clearInterval'] });
  onTestFinished(() => void vi.useRealTimers());
  const onChange = vi.fn<Parameters<NonNullable<NonNullable<typeof admission>['watch']>>[0]>();
  const stop = admission?.watch?.(onChange);
  const changes = () => onChange.mock.calls.map(([trusts]) => trusts);
  return { warnings, changes, stop };
}

describe('a secret', () => {
  test.each([
    ['UTF-8 with a byte order mark', Buffer.from(`\ufeff${secret}\r\n`)],
    ['UTF-16, as PowerShell writes it', Buffer.from(`\ufeff${secret}\r\n`, 'utf16le')],
    ['Windows-1252', Buffer.from(`# März\n${secret}`, 'latin1')],
  ])('is read from a file in %s', async (_, content) => {
    const { admission } = await load({ secretFile: fileWith(content) });
    expect(admission?.trusts.map(({ label }) => label)).toEqual(labelsOf(secret));
  });

  test.each([secret, 'q3J/8vXk2LmZ+0pRt7YbN4cWd9HsAe1/GfUo6iKxT5w='])(
    'that is given in place of a file name is not repeated',
    async (secretFile) => {
      const error = `${await load({ secretFile }).catch((thrown: Error) => thrown.message)}`;
      expect(error).toContain('looks like a secret');
      expect(error).not.toContain(secretFile.slice(4, 12));
    },
  );

  test.each<[Flags, string]>([
    [{ secret: '' }, 'HEARSAY_SECRET (or the option secret): it holds no secret'],
    [{ secret, secretFile: 'a' }, 'and --secret-file both say whom to admit'],
    [{ secretFile: 'a', ca: 'b' }, '--secret-file and --ca both say whom to admit'],
    [{ secretFile: '/nowhere/secret' }, '/nowhere/secret: there is no such file'],
    [{ ca: 'b' }, '--ca needs --key and --cert'],
  ])('or an authority is refused if it is unclear (%#)', async (flags, error) => {
    await expect(load(flags)).rejects.toThrow(error);
  });

  test('in a file that its owner lets all users read causes a warning', async () => {
    const secretFile = fileWith(secret);
    chmodSync(secretFile, 0o644);
    const warn = vi.fn();
    await load({ secretFile }, warn);
    expect(warn.mock.calls).toEqual([[expect.stringContaining(`chmod 600 ${secretFile}`)]]);
  });

  test('keeps the fingerprint of a --key', async () => {
    const { privateKey, fingerprint } = await makeCredentials();
    const key = fileWith(privateKey.export({ type: 'pkcs8', format: 'pem' }));
    expect(await load({ secret, key })).toMatchObject({ fingerprint, admission: {} });
  });

  test('gives certificates that are valid whatever the clock says, as temporary ones are', async () => {
    const { certificate, privateKey } = await makeCredentials();
    const { authorities, identityOf } = trustOfSecret(secret);
    for (const pem of [certificate, ...authorities, identityOf(privateKey).chain]) {
      expect(new X509Certificate(pem)).toMatchObject({
        validFrom: 'Jan  1 00:00:00 1950 GMT',
        validTo: 'Dec 31 23:59:59 9999 GMT',
      });
    }
    expect(verifyCertificate(new X509Certificate(certificate), 0).ok).toBe(true);
  });
});

describe('a file of secrets', () => {
  test('is read again when its symbolic link is swapped, until the node ends', async () => {
    const secretFile = join(scratchFolder(), 'link');
    const pointTo = (content: string) => {
      symlinkSync(fileWith(content), `${secretFile}.new`);
      renameSync(`${secretFile}.new`, secretFile);
      if (vi.isFakeTimers()) vi.advanceTimersByTime(5_000);
    };
    pointTo(secret);
    const { changes, stop } = await watch({ secretFile });
    pointTo(`${secret}\n${nextSecret}`);
    stop?.();
    pointTo(nextSecret);
    const labels = changes().map((trusts) => trusts.map(({ label }) => label));
    expect(labels).toEqual([labelsOf(secret, nextSecret)]);
  });

  test.each([
    ['empty', (path: string) => writeFileSync(path, '')],
    ['invalid', (path: string) => writeFileSync(path, `${nextSecret}\nshort`)],
    ['missing', rmSync],
  ])('that becomes %s changes nothing and causes one warning', async (_, spoil) => {
    const secretFile = fileWith(secret);
    const { changes, warnings } = await watch({ secretFile });
    spoil(secretFile);
    vi.advanceTimersByTime(5_000);
    expect(changes()).toEqual([]);
    expect(warnings).toEqual([expect.stringContaining('uses what it has read before')]);
    writeFileSync(secretFile, nextSecret);
    vi.advanceTimersByTime(1_000);
    expect(changes()).toHaveLength(1);
  });

  test('that is seen once while it is being written is not used', async () => {
    const secretFile = fileWith(secret);
    const { changes } = await watch({ secretFile });
    writeFileSync(secretFile, secret.slice(0, 40));
    vi.advanceTimersByTime(500);
    writeFileSync(secretFile, secret);
    vi.advanceTimersByTime(5_000);
    expect(changes()).toEqual([]);
  });
});

describe('with --ca', async () => {
  const root = await createIssued('EC', 'root', undefined, { isAuthority: true });
  const otherRoot = await createIssued('Ed25519', 'other', undefined, { isAuthority: true });
  const intermediate = await createIssued('EC', 'intermediate', root, { isAuthority: true });
  const member = await createIssued('EC', 'member', root);
  const filesOf = (chain: IssuedCertificate[], ...roots: IssuedCertificate[]) => ({
    key: fileWith(chain[0]?.key ?? ''),
    cert: fileWith(chain.map(({ cert }) => cert).join('\n')),
    ca: fileWith(roots.map(({ cert }) => cert).join('\n')),
  });

  /** The first event of a node with the certificate `member` when this node dials it. */
  async function outcomeOf(credentials: Credentials) {
    const server = await openNode(() => {}, { credentials: await load(filesOf([member], root)) });
    const client = await openNode(() => {}, { credentials });
    client.runtime.dial(server.runtime.listenAddress);
    await until(() => server.node.received.length > 1);
    return server.node.received[1];
  }

  test.each(['RSA', 'EC', 'Ed25519'] as const)(
    'a node with an %s key from an intermediate authority is admitted, and can sign',
    async (kind) => {
      const chain = [await createIssued(kind, 'node', intermediate), intermediate];
      const credentials = await load(filesOf(chain, otherRoot, root));
      const { fingerprint, signingKey = credentials.privateKey } = credentials;
      expect(await outcomeOf(credentials)).toMatchObject({ kind: 'opened', info: { fingerprint } });
      expect(signingKey.asymmetricKeyType).toBe('ed25519');
    },
  );

  test('a node with a certificate from another authority is refused', async () => {
    const chain = [await createIssued('EC', 'node', otherRoot), otherRoot];
    const outcome = await outcomeOf(await load(filesOf(chain, otherRoot, root)));
    expect(outcome).toMatchObject({ kind: 'handshakeFailed', reason: 'other-secret' });
  });

  test.each([
    ['lacks its intermediate certificate', intermediate, {}, 'no root certificate in'],
    ['has expired', root, { days: [-3, -1] }, 'renew it, or correct the clock'],
    ['is only for servers', root, { usages: ['1.3.6.1.5.5.7.3.1'] }, 'serverAuth and clientAuth'],
  ] as const)('a node does not start if its certificate %s', async (_, issuer, terms, error) => {
    const files = filesOf([await createIssued('EC', 'node', issuer, terms)], root);
    await expect(load(files)).rejects.toThrow(error);
  });

  test('a renewed key and certificate are used once both are written', async () => {
    const files = filesOf([member], root);
    const renewed = await createIssued('Ed25519', 'member', root);
    const { changes } = await watch(files);
    writeFileSync(files.cert, renewed.cert);
    vi.advanceTimersByTime(1_000);
    expect(changes()).toEqual([]);
    writeFileSync(files.key, renewed.key);
    vi.advanceTimersByTime(1_000);
    const { privateKey } = await makeCredentials();
    expect(changes()[0]?.[0]?.identityOf(privateKey).chain.trim()).toBe(renewed.cert.trim());
  });
});
