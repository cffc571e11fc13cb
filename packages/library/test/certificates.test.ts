/** What a program and an operator learn about certificates, on real sockets. */
import { X509Certificate } from 'node:crypto';
import { writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { expect, onTestFinished, test, vi } from 'vitest';
import { scratchFolder } from '../../../test/kit/folders.js';
import { createIssued, type IssuedCertificate } from '../../runtime/test/keys/certificates.js';
import { createPeer, type PeerOptions } from '../src/index.js';

vi.setConfig({ testTimeout: 90_000 });

const root = await createIssued('EC', 'root', undefined, { isAuthority: true, days: [-1, 90] });
const secondsOf = ({ cert }: IssuedCertificate) =>
  Date.parse(new X509Certificate(cert).validTo) / 1_000;

async function start(own: IssuedCertificate, authority: string, options: PeerOptions = {}) {
  const folder = scratchFolder();
  const [key, ca] = [join(folder, 'node.pem'), join(folder, 'ca.pem')];
  const renew = (next: IssuedCertificate) =>
    writeFileSync(key, next.key + next.cert, { mode: 0o600 });
  renew(own);
  writeFileSync(ca, authority);
  const peer = await createPeer({ profile: 'lan', host: '127.0.0.1', key, ca, ...options });
  onTestFinished(() => peer.close());
  const warnings: string[] = [];
  peer.on('warning', (text) => warnings.push(text));
  return { peer, warnings, renew };
}

test('the first expiry is a figure, which follows a renewal with another type of key', async () => {
  const first = await createIssued('Ed25519', 'node', root);
  const { peer, renew } = await start(first, root.cert);
  const expiry = () => peer.stats().certificateExpiryTimestampSeconds;
  expect(expiry()).toBe(secondsOf(first));
  renew(await createIssued('RSA', 'node', root, { days: [-1, 365] }));
  await expect.poll(expiry).toBe(secondsOf(root));
  const other = await start(first, root.cert, { connect: [peer.address] });
  await other.peer.ready({ members: 2, timeout: '60s' });
});

test.each([undefined, 'shop'])(
  'a refused peer is told why it is not ready, with the network name %s',
  async (network) => {
    const named = network === undefined ? {} : { network };
    const foreign = await createIssued('EC', 'foreign', undefined, { isAuthority: true });
    const member = await start(await createIssued('EC', 'member', root), root.cert, named);
    const { peer, warnings } = await start(
      await createIssued('EC', 'node', foreign),
      `${root.cert}\n${foreign.cert}`,
      { ...named, connect: [member.peer.address] },
    );
    const cause = 'refuses the certificate of this node, which is from an authority';
    const whyNotReady = () => peer.ready({ timeout: '100ms' }).catch(({ message }) => message);
    await expect.poll(whyNotReady).toContain(`(other-secret); the other node ${cause}`);
    expect(warnings).toContainEqual(expect.stringContaining(cause));
    expect(member.warnings).toContainEqual(expect.stringContaining('lacks an intermediate'));
  },
);
