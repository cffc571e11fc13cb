/** Secrets and certificate authorities, from the options and the files to a connection. */
import { createPrivateKey, X509Certificate } from 'node:crypto';
import { chmodSync, renameSync, rmSync, symlinkSync, writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { connect } from 'node:tls';
import { describe, expect, onTestFinished, test, vi } from 'vitest';
import { followFakeTimers } from '../../../test/kit/fake-time.js';
import { scratchFolder } from '../../../test/kit/folders.js';
import { until } from '../../../test/kit/until.js';
import { trustOfSecret } from '../src/keys/admission.js';
import { type Credentials, makeCredentials, verifyCertificate } from '../src/keys/credentials.js';
import { newSecret } from '../src/keys/secrets.js';
import { realMachine } from '../src/machine.js';
import { credentialsFor } from '../src/node-credentials.js';
import { createIssued, type IssuedCertificate } from './keys/certificates.js';
import { openNode } from './observed-node.js';

followFakeTimers();

type Flags = Partial<Parameters<typeof credentialsFor>[0]>;

const [secret, nextSecret] = [newSecret(), newSecret()];
const patience = { dialMs: 30_000, handshakeMs: 30_000 };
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
    const pointTo = async (content: string) => {
      symlinkSync(fileWith(content), `${secretFile}.new`);
      renameSync(`${secretFile}.new`, secretFile);
      if (vi.isFakeTimers()) await vi.advanceTimersByTimeAsync(5_000);
    };
    await pointTo(secret);
    const { changes, stop } = await watch({ secretFile });
    await pointTo(`${secret}\n${nextSecret}`);
    stop?.();
    await pointTo(nextSecret);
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
    await vi.advanceTimersByTimeAsync(5_000);
    expect(changes()).toEqual([]);
    expect(warnings).toEqual([expect.stringContaining('uses what it has read before')]);
    writeFileSync(secretFile, nextSecret);
    await vi.advanceTimersByTimeAsync(1_000);
    expect(changes()).toHaveLength(1);
  });

  test('that is seen once while it is being written is not used', async () => {
    const secretFile = fileWith(secret);
    const { changes } = await watch({ secretFile });
    writeFileSync(secretFile, secret.slice(0, 40));
    await vi.advanceTimersByTimeAsync(500);
    writeFileSync(secretFile, secret);
    await vi.advanceTimersByTimeAsync(5_000);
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
    expect(outcome).toMatchObject({ kind: 'handshakeFailed', reason: 'unknown-authority' });
  });

  test.each([
    ['lacks its intermediate certificate', intermediate, {}, 'add the missing intermediate'],
    ['has expired', root, { days: [-3, -1] }, 'renew it, or correct the clock'],
    ['is only for servers', root, { usages: ['1.3.6.1.5.5.7.3.1'] }, 'serverAuth and clientAuth'],
  ] as const)('a node does not start if its certificate %s', async (_, issuer, terms, error) => {
    const files = filesOf([await createIssued('EC', 'node', issuer, terms)], root);
    await expect(load(files)).rejects.toThrow(error);
  });

  test('a node starts with a new certificate from an authority whose clock is a minute ahead', async () => {
    const early = await createIssued('EC', 'node', root, { days: [1 / 1_440, 1] });
    await expect(load(filesOf([early], root))).resolves.toHaveProperty('admission');
  });

  /** Dials, and waits for an event at both nodes. */
  async function connectTo(serverCredentials: Credentials, credentials: Credentials) {
    const server = await openNode(() => {}, { credentials: serverCredentials, ...patience });
    const client = await openNode(() => {}, { credentials, ...patience });
    client.runtime.dial(server.runtime.listenAddress);
    await until(() => client.node.received.length > 1 && server.node.received.length > 1);
    return { client: client.node, server: server.node };
  }

  test.each(['RSA', 'EC', 'Ed25519'] as const)(
    'a node with an %s key accepts connections',
    async (kind) => {
      const credentials = await load(filesOf([await createIssued(kind, 'node', root)], root));
      const { client } = await connectTo(credentials, await load(filesOf([member], root)));
      const { fingerprint } = credentials;
      expect(client.received[1]).toMatchObject({ kind: 'opened', info: { fingerprint } });
    },
  );

  describe('and an intermediate authority', async () => {
    const otherTeam = await createIssued('EC', 'other team', root, { isAuthority: true });
    const ours = await createIssued('EC', 'ours', intermediate);
    const theirs = [await createIssued('EC', 'theirs', otherTeam), otherTeam];

    test('a node needs no root, and sends the intermediate to a node that has only that', async () => {
      const warn = vi.fn();
      const withRoot = await load(filesOf([ours, intermediate], root), warn);
      const { client, server } = await connectTo(
        await load(filesOf([ours], intermediate), warn),
        withRoot,
      );
      expect([client.received[1]?.kind, server.received[1]?.kind]).toEqual(['opened', 'opened']);
      expect(warn).not.toHaveBeenCalled();
    });

    test('a node of another branch is refused, and is told why', async () => {
      const { client, server } = await connectTo(
        await load(filesOf([ours], intermediate)),
        await load(filesOf(theirs, root)),
      );
      expect(server.received.slice(1)).toMatchObject([{ reason: 'unknown-authority' }]);
      await until(() => client.text() === 'Certificate Refused:unknown-authority\n');
    });

    test('a file that also holds the root causes a warning at the start', async () => {
      const warn = vi.fn();
      await load(filesOf([ours], intermediate, root), warn);
      const effect = 'CN=root admits the nodes of every authority below it';
      expect(warn.mock.calls).toEqual([[expect.stringContaining(effect)]]);
    });

    test('a root still admits another branch, with one warning', async () => {
      const warn = vi.fn();
      const credentials = await load(filesOf([ours, intermediate], root), warn);
      for (const _ of [1, 2]) {
        const { server } = await connectTo(credentials, await load(filesOf(theirs, root)));
        expect(server.received[1]?.kind).toBe('opened');
      }
      expect(warn.mock.calls).toEqual([[expect.stringContaining('authority (CN=other team)')]]);
    });
  });

  describe('both sides learn the cause if a running node has', async () => {
    const past = { days: [-3, -1] } as const;
    const expired = await createIssued('EC', 'expired', root, { ...past, isAuthority: true });
    const issued = (issuer: IssuedCertificate, terms = {}) =>
      createIssued('EC', 'node', issuer, terms);
    test.each([
      ['certificate-expired', [await issued(root, past)]],
      ['certificate-not-yet-valid', [await issued(root, { days: [1, 2] })]],
      ['authority-expired', [await issued(expired), expired]],
      ['unknown-authority', [await issued(intermediate)]],
      ['certificate-usage', [await issued(root, { usages: ['1.3.6.1.5.5.7.3.3'] })]],
    ])('the problem %s', async (reason, certificates) => {
      const good = await load(filesOf([member], root));
      // A node with these files would not start.
      const identityOf = () => ({
        privateKey: createPrivateKey(certificates[0]?.key ?? ''),
        chain: certificates.map(({ cert }) => cert).join('\n'),
      });
      const trusts = good.admission?.trusts.map((trust) => ({ ...trust, identityOf })) ?? [];
      const bad = { ...good, admission: { trusts } };
      const [dialing, dialed] = [await connectTo(good, bad), await connectTo(bad, good)];
      expect(dialing.server.received.slice(1)).toMatchObject([{ kind: 'handshakeFailed', reason }]);
      expect(dialed.client.received.slice(1)).toMatchObject([{ kind: 'dialFailed', reason }]);
      for (const refused of [dialing.client, dialed.server])
        await until(() => refused.text() === `Certificate Refused:${reason}\n`);
    });
  });

  test('a refused client that is not a node receives nothing', async () => {
    const credentials = await load(filesOf([member], root));
    const { runtime, node } = await openNode(() => {}, { credentials, ...patience });
    const { key, cert } = await createIssued('EC', 'stranger', otherRoot);
    const { ip: host, port } = runtime.listenAddress;
    const names = { servername: 'ca.hearsay.invalid', ALPNProtocols: ['h2'] };
    const socket = connect({ host, port, key, cert, ...names, rejectUnauthorized: false });
    const onData = vi.fn();
    await new Promise((closed) => socket.on('data', onData).on('error', closed).on('end', closed));
    expect(node.received.slice(1)).toMatchObject([{ reason: 'unknown-authority' }]);
    expect(onData).not.toHaveBeenCalled();
  });

  test('a node does not start if its authority has expired, unless the renewed one is there too', async () => {
    const old = await createIssued('EC', 'root', undefined, {
      isAuthority: true,
      days: [-3, -1],
      keys: root.keys,
    });
    await expect(load(filesOf([member], old))).rejects.toThrow('its authority CN=root is only');
    expect(await outcomeOf(await load(filesOf([member], old, root)))).toMatchObject({
      kind: 'opened',
    });
  });

  test('one file may hold the key and the certificates, in any order and with text between', async () => {
    const node = await createIssued('EC', 'node', intermediate);
    const orders = [
      [node.key, node.cert, intermediate.cert],
      [intermediate.cert, node.cert, node.key],
    ];
    for (const blocks of orders) {
      const text = blocks.map((block) => `Bag Attributes\n    localKeyID: 01\n${block}\n`).join('');
      const key = fileWith(`\ufeff${text.replaceAll('\n', '\r\n')}`);
      const ca = fileWith(root.cert);
      for (const flags of [{ cert: key }, {}])
        expect(await outcomeOf(await load({ ca, key, ...flags }))).toMatchObject({
          kind: 'opened',
        });
      await expect(load({ ca, cert: key })).rejects.toThrow(`give ${key} as --key`);
    }
  });

  test('a renewed key and certificate are used once both are written', async () => {
    const files = filesOf([member], root);
    const renewed = await createIssued('Ed25519', 'member', root);
    const { changes } = await watch(files);
    writeFileSync(files.cert, renewed.cert);
    await vi.advanceTimersByTimeAsync(1_000);
    expect(changes()).toEqual([]);
    writeFileSync(files.key, renewed.key);
    await vi.advanceTimersByTimeAsync(1_000);
    await vi.waitUntil(() => changes().length > 0);
    const { privateKey } = await makeCredentials();
    expect(changes()[0]?.[0]?.identityOf(privateKey).chain.trim()).toBe(renewed.cert.trim());
  });
});
