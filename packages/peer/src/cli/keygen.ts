/** The `peer keygen` command: creates a key and a certificate. */

import { count, file, flag } from '@hearsay/common/options/builders';
import { command } from '@hearsay/runtime/cli/command';
import { orThrow } from '@hearsay/runtime/cli/usage-error';
import { certificateDays, makeCredentials } from '@hearsay/runtime/keys/credentials';
import { writeNewFiles } from '@hearsay/runtime/keys/credentials-file';

const program = {
  name: 'peer keygen',
  summary:
    'Creates a key and its certificate, for a peer or seed with --transport tls, ' +
    'and prints its fingerprint.',
  examples: {
    'peer keygen': 'peer.key and peer.crt',
    'peer keygen --key a.key --cert a.crt': 'other names',
    'peer keygen --days 30': 'valid for a month',
  },
  options: {
    key: file('--key FILE', 'peer.key', {
      help: 'file for the private key, which only you can read',
    }),
    cert: file('--cert FILE', 'peer.crt', {
      help: 'file for the certificate, which other nodes see',
    }),
    days: count('--days N', `${certificateDays}`, [1, 36_500, 365], {
      help: 'days for which the certificate is valid',
    }),
    json: flag('--json', { help: 'print the fingerprint and the names of the files as JSON' }),
  },
};

const keygen = command(program, async ({ key, cert, days, json }, cli) => {
  const { privateKey, certificate, fingerprint } = await makeCredentials(days);
  const keyText = privateKey.export({ type: 'pkcs8', format: 'pem' }) as string;
  const files = [
    { path: key, text: keyText, mode: 0o600, flag: '--key' },
    { path: cert, text: certificate, mode: 0o644, flag: '--cert' },
  ] as const;
  orThrow(writeNewFiles(files));
  cli.printJson({ fingerprint, key, cert });
  if (json) return 0;
  cli.note([`private key: ${key} (only for this node); certificate: ${cert}; fingerprint:`]);
  cli.print([fingerprint]);
  return 0;
});

process.exitCode = await keygen.run(process.argv.slice(3));
