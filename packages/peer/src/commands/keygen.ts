/** The `peer keygen` command: creates a key and a certificate. */
import { commandLineOrExit } from '@hearsay/runtime/cli/command-line';
import { integer, path } from '@hearsay/runtime/cli/option-values';
import { setting } from '@hearsay/runtime/cli/settings';
import { certificateDays, makeCredentials } from '@hearsay/runtime/keys/credentials';
import { writeNewFiles } from '@hearsay/runtime/keys/credentials-file';
import { exitWith } from '@hearsay/runtime/start-error';
import { version } from '@hearsay/runtime/version';

const name = 'peer keygen';

const values = commandLineOrExit(
  {
    name,
    version,
    meaning:
      'Creates a key and its certificate, for a peer or seed with --transport tls, ' +
      'and prints its fingerprint.',
    examples: [
      { command: 'npx --no-install peer keygen', does: 'peer.key and peer.crt' },
      { command: 'npx --no-install peer keygen --key a.key --cert a.crt', does: 'other names' },
      { command: 'npx --no-install peer keygen --days 30', does: 'valid for a month' },
    ],
    settings: {
      key: setting({
        flag: '--key',
        value: 'FILE',
        meaning: 'file for the private key, which only you can read',
        parse: path,
        fallback: 'peer.key',
        fallbackText: 'peer.key',
      }),
      cert: setting({
        flag: '--cert',
        value: 'FILE',
        meaning: 'file for the certificate, which other nodes see',
        parse: path,
        fallback: 'peer.crt',
        fallbackText: 'peer.crt',
      }),
      days: setting({
        flag: '--days',
        value: 'N',
        meaning: 'days for which the certificate is valid',
        parse: integer({ min: 1, max: 36_500, example: 365 }),
        fallback: certificateDays,
        fallbackText: `${certificateDays}`,
      }),
      json: { flag: '--json', meaning: 'print the fingerprint and the names of the files as JSON' },
    },
  },
  process.argv.slice(3),
);

const { privateKey, certificate, fingerprint } = await makeCredentials(values.days);
const key = privateKey.export({ type: 'pkcs8', format: 'pem' }) as string;
const written = writeNewFiles([
  { path: values.key, text: key, mode: 0o600, flag: '--key' },
  { path: values.cert, text: certificate, mode: 0o644, flag: '--cert' },
]);
if (!written.ok) exitWith(name, written.error);
if (values.json) {
  const result = { fingerprint, key: values.key, cert: values.cert };
  process.stdout.write(`${JSON.stringify(result)}\n`);
} else {
  process.stderr.write(
    `private key: ${values.key} (only for this node); certificate: ${values.cert}; fingerprint:\n`,
  );
  process.stdout.write(`${fingerprint}\n`);
}
