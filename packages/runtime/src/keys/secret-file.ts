/** Reads a `--secret-file`. An error is one line, and never contains a secret. */
import { existsSync } from 'node:fs';
import { dirname } from 'node:path';
import { failure, type Result, success } from '@hearsay/common/result';
import { type FileUse, readTextFile } from '../files/text-file.js';
import { type Trust, trustOfSecret } from './admission.js';
import { parseSecrets, secretHint } from './secrets.js';

/** @param source names the text in an error. */
export function trustsOfSecrets(text: string, source: string): Result<readonly Trust[], string> {
  const secrets = parseSecrets(text);
  return secrets.ok
    ? success(secrets.value.map(trustOfSecret))
    : failure(`${source}: ${secrets.error}`);
}

export function readSecretFile(path: string): Result<readonly Trust[], string> {
  const use: FileUse = { flag: '--secret-file', content: 'secrets', createHint: secretHint() };
  const text = readTextFile(path, use);
  if (text.ok) return trustsOfSecrets(text.value, path);
  if (!mayBeSecret(path)) return text;
  return failure(
    '--secret-file names no file, and its value looks like a secret: ' +
      'give the name of a file that holds the secret, or set HEARSAY_SECRET',
  );
}

/** Base64 has slashes too, so a path is recognized by its folder. */
function mayBeSecret(path: string): boolean {
  if (existsSync(path)) return false;
  const hasFolder = dirname(path).length > 1 && existsSync(dirname(path));
  return /[\da-f]{32}/i.test(path) || (!hasFolder && parseSecrets(path).ok);
}
