/** Keys and certificates as other tools write them, and the commands that the errors suggest. */
import { execSync } from 'node:child_process';
import { readFileSync, writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { expect, onTestFinished, type TestContext, test, vi } from 'vitest';
import { scratchFolder } from '../../../../test/kit/folders.js';
import { skipFor, whyMissing } from '../../../../test/kit/missing-tools.js';
import { until } from '../../../../test/kit/until.js';
import type { Credentials } from '../../src/keys/credentials.js';
import { realMachine } from '../../src/machine.js';
import { credentialsFor } from '../../src/node-credentials.js';
import { openNode } from '../observed-node.js';

interface Files {
  readonly key: string;
  readonly cert?: string | undefined;
  readonly ca?: string | undefined;
}

const issued = { key: 'node.key', cert: 'node.crt', ca: 'ca.crt' };
const onCurve = (curve: string) => `-algorithm ec -pkeyopt ec_paramgen_curve:${curve}`;

/** A folder with an authority, and with a key and its certificate under the names in `issued`. */
class KeyFolder {
  private readonly folder = scratchFolder();

  constructor(context: TestContext) {
    skipFor(context, whyMissing('openssl'));
    this.run(`openssl genpkey ${onCurve('P-256')} -out ca.key`);
    this.run('openssl req -x509 -key ca.key -subj /CN=authority -out ca.crt');
    this.issue(onCurve('P-256'));
  }

  pathOf(name: string): string {
    return join(this.folder, name);
  }

  run(command: string): void {
    execSync(command, { cwd: this.folder, stdio: 'pipe' });
  }

  issue(keyOptions: string, signingOptions = ''): void {
    this.run(`openssl genpkey ${keyOptions} -out node.key`);
    this.certify('node.key', signingOptions);
  }

  /** This needs no signing request, which some keys could not sign. */
  certify(key: string, signingOptions = ''): void {
    this.run(`openssl pkey -in ${key} -pubout -out node.pub`);
    const subject = '-subj /CN=node -force_pubkey node.pub';
    this.run(
      `openssl x509 -new ${subject} -CA ca.crt -CAkey ca.key ${signingOptions} -out node.crt`,
    );
  }

  async load({ key, cert, ca }: Files, warn: (line: string) => void = () => {}) {
    const paths = {
      key: this.pathOf(key),
      cert: cert && this.pathOf(cert),
      ca: ca && this.pathOf(ca),
    };
    return (await credentialsFor({ transport: 'tls', ...paths }, realMachine(warn))) as Credentials;
  }

  errorFor(files: Files): Promise<string> {
    return this.load(files).then(
      () => 'the node starts',
      ({ message }: Error) => message,
    );
  }
}

function commandIn(error: string): string {
  return /`(.+)`/.exec(error)?.[1] ?? expect.unreachable(error);
}

async function expectConnection(first: Credentials, second = first): Promise<void> {
  const server = await openNode(() => {}, { credentials: first });
  const client = await openNode(() => {}, { credentials: second });
  client.runtime.dial(server.runtime.listenAddress);
  await until(() => server.node.received.length > 1);
  expect(server.node.received[1]).toMatchObject({ kind: 'opened' });
}

test.for([
  ['curve secp256k1', onCurve('secp256k1')],
  ['curve secp224r1', onCurve('secp224r1')],
  ['key type x25519', '-algorithm x25519'],
  ['rsa, 512 bits', '-algorithm rsa -pkeyopt rsa_keygen_bits:512'],
] as const)(
  'a key that TLS cannot use is refused by name: %s',
  async ([name, options], context) => {
    const keys = new KeyFolder(context);
    keys.issue(options);
    expect(await keys.errorFor(issued)).toMatch(
      new RegExp(`node\\.key: TLS 1\\.3 cannot use this key \\(.*${name}\\)`),
    );
  },
);

test('the command in the error about such a key creates one that works', async (context) => {
  const keys = new KeyFolder(context);
  keys.issue(onCurve('secp256k1'));
  keys.run(commandIn(await keys.errorFor(issued)));
  keys.run('openssl x509 -req -in new.csr -CA ca.crt -CAkey ca.key -out new.crt');
  await expectConnection(await keys.load({ ...issued, key: 'new.key', cert: 'new.crt' }));
});

test.for([
  ['too weak', onCurve('P-256'), '-sha1'],
  ['explicit ECC parameters', `${onCurve('P-256')} -pkeyopt ec_param_enc:explicit`, ''],
] as const)(
  'a certificate that other nodes would refuse is refused in the words of TLS: %s',
  async ([words, keyOptions, signingOptions], context) => {
    const keys = new KeyFolder(context);
    keys.issue(keyOptions, signingOptions);
    expect(await keys.errorFor(issued)).toMatch(new RegExp(`node\\.crt: TLS refuses .*${words}`));
  },
);

test('a node keeps its key if TLS cannot use the renewed one', async (context) => {
  const keys = new KeyFolder(context);
  const [warn, onChange] = [vi.fn(), vi.fn()];
  const { admission } = await keys.load(issued, warn);
  keys.issue(onCurve('secp256k1'));
  onTestFinished(admission?.watch?.(onChange) ?? expect.unreachable());
  await until(() => warn.mock.calls.length + onChange.mock.calls.length > 0);
  expect(warn.mock.calls).toEqual([[expect.stringMatching(/secp256k1.*has read before/)]]);
});

const exportAll = 'pkcs12 -export -inkey node.key -in node.crt -certfile ca.crt -passout pass:pw';

test.for([
  ['key', 'in DER', 'pkey -in node.key -outform DER'],
  ['key', 'in DER', 'pkcs8 -topk8 -in node.key -outform DER -passout pass:pw'],
  ['key', 'password', 'pkey -in node.key -aes256 -passout pass:pw'],
  ['key', 'password', 'ec -in node.key -aes256 -passout pass:pw'],
  ['key', 'PKCS#12', exportAll],
  ['key', 'PKCS#12', `${exportAll} -legacy`],
  ['cert', 'in DER', 'x509 -in node.crt -outform DER'],
  ['cert', 'PKCS#12', exportAll],
  ['cert', 'PKCS#7', 'crl2pkcs7 -nocrl -certfile node.crt'],
  ['ca', 'in DER', 'x509 -in ca.crt -outform DER'],
  ['ca', 'PKCS#12', exportAll],
  ['ca', 'PKCS#7', 'crl2pkcs7 -nocrl -certfile ca.crt -outform DER'],
] as const)(
  'the error for --%s says "%s", and its command converts the file of: %s',
  async ([flag, format, creation], context) => {
    const keys = new KeyFolder(context);
    keys.run(`openssl ${creation} -out "my file"`);
    const error = await keys.errorFor({ ...issued, [flag]: 'my file' });
    expect(error).toContain(format);
    // A user would type the password when OpenSSL asks for it.
    keys.run(commandIn(error) + (creation.includes('pass:pw') ? ' -passin pass:pw' : ''));
    const converted = new RegExp(`(my file\\.\\w+)['"] as --${flag}`).exec(error)?.[1];
    const cert = error.endsWith('without --cert') ? undefined : issued.cert;
    await expectConnection(await keys.load({ ...issued, cert, [flag]: converted }));
  },
);

test('a PKCS#12 file without --cert gets its command, and no request for --cert', async (context) => {
  const keys = new KeyFolder(context);
  keys.run(`openssl ${exportAll} -out node.p12`);
  expect(await keys.errorFor({ key: 'node.p12', ca: 'ca.crt' })).toContain('openssl pkcs12');
});

test('an OpenSSH key is converted in a copy for --ca, unless ssh-keygen cannot', async (context) => {
  skipFor(context, whyMissing('ssh-keygen'));
  const keys = new KeyFolder(context);
  for (const type of ['ecdsa', 'ed25519']) keys.run(`ssh-keygen -t ${type} -N "" -f id_${type}`);
  expect(await keys.errorFor({ key: 'id_ed25519' })).toMatch(/OpenSSH key.*peer keygen$/);
  expect(await keys.errorFor({ ...issued, key: 'id_ed25519' })).toMatch(/OpenSSH key.*openssl req/);
  keys.run(commandIn(await keys.errorFor({ ...issued, key: 'id_ecdsa' })));
  expect(readFileSync(keys.pathOf('id_ecdsa'), 'utf8')).toContain('OPENSSH');
  keys.certify('id_ecdsa.pem');
  await expectConnection(await keys.load({ ...issued, key: 'id_ecdsa.pem' }));
});

test('self-signed RSA pairs connect with the --ca that their error advises', async (context) => {
  const keys = new KeyFolder(context);
  const pairs = ['a', 'b'].map((name) => ({ key: `${name}.key`, cert: `${name}.crt` }));
  for (const { key, cert } of pairs) {
    keys.run(`openssl req -x509 -newkey rsa:2048 -nodes -subj /CN=x -keyout ${key} -out ${cert}`);
    expect(await keys.errorFor({ key, cert })).toMatch(
      /add --ca FILE .* certificates of all nodes/,
    );
    writeFileSync(keys.pathOf('all.crt'), readFileSync(keys.pathOf(cert)), { flag: 'a' });
  }
  const [first, second] = await Promise.all(
    pairs.map((one) => keys.load({ ...one, ca: 'all.crt' })),
  );
  await expectConnection(first as Credentials, second);
});

test('an issued certificate without --ca is told to add it', async (context) => {
  const keys = new KeyFolder(context);
  keys.issue('-algorithm ed25519');
  expect(await keys.errorFor({ ...issued, ca: undefined })).toContain('add --ca FILE');
});
