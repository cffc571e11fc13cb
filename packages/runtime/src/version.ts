/** The version of Hearsay, shared by all programs. scripts/bundle.js makes it a constant. */
import { readFileSync } from 'node:fs';

const packageFile = new URL('../package.json', import.meta.url);

export const version = (JSON.parse(readFileSync(packageFile, 'utf8')) as { version: string })
  .version;
